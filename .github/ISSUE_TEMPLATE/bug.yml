name: Bug report
description: A wrong result, a failed fix, or a message that does not help
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report a vulnerability as SECURITY.md describes, not here.
        Output can contain host names, addresses and user names. Remove what must stay private.
  - type: input
    id: holdfast
    attributes:
      label: holdfast version
      description: The output of `holdfast --version`
    validations:
      required: true
  - type: input
    id: proxmox
    attributes:
      label: Proxmox VE version
      description: The output of `pveversion` on the node, and whether the node is in a cluster
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Command and output
      description: For a check, run `holdfast scan --checks ID -v`. For a fix, run `holdfast history RUN`.
      render: console
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: Expected result
      description: What you expected, and what the node itself shows
    validations:
      required: true
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The relevant lines of the policy and of the node's files
      render: text
