name: Question
description: Something that the manual does not answer
labels: [question]
body:
  - type: textarea
    id: question
    attributes:
      label: What would you like to know?
    validations:
      required: true
  - type: input
    id: pages
    attributes:
      label: Where did you look?
      description: We will add the answer there.
