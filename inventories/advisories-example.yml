# An example of the format, with invented advisories. It is not a list of Proxmox's advisories.
advisories:
  - id: EXAMPLE-1
    package: libpve-access-control
    link: https://example.com/advisories/1
    published: 2026-03-31
    releases:
      8: { affected: "7.0-7", fixed: "8.0.4" }
      9: unaffected
  - id: EXAMPLE-2
    aliases: [EXAMPLE-CVE-2]
    package: proxmox-kernel # the running kernel, with one range for each series
    releases:
      8:
        - { fixed: "6.8.12-4" }
        - { fixed: "6.11.11-1" }
      9:
        - { fixed: "6.14.8-1" }
        - { fixed: "6.17.2-1" }
