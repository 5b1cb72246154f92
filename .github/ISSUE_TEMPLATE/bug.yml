name: Bug
description: Something does not work as the manual says
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report a vulnerability privately instead, as SECURITY.md describes.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the annotation or the code that takes the lock, and your `lock.*` properties without passwords.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of this library, Spring Boot and Java.
    validations:
      required: true
  - type: input
    id: store
    attributes:
      label: Store
      description: Its version and topology.
      placeholder: Redis 7.0 with three Sentinels
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: Log
      description: With `logging.level.io.distributedlock=debug`. If two instances ran at once, include both logs.
      render: text
