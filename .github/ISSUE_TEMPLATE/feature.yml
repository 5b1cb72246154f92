name: Feature request
description: Something that the library should be able to do
labels: [enhancement]
body:
  - type: textarea
    id: need
    attributes:
      label: What are you trying to do?
      description: Describe the situation in your application, and how you handle it today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What would you like to write?
      description: An annotation, a property or a few lines of code.
