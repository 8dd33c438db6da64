# Checks that run without a framework. Each one is listed in Catalogue, and has a page in its area's package.
- id: host.cpu-vulnerabilities
  title: The kernel mitigates all known CPU vulnerabilities
  problem: The kernel reports an unmitigated CPU vulnerability
  severity: medium
  tags: [guests]
  references: ["Linux kernel documentation, Hardware vulnerabilities", "Proxmox VE Administration Guide, Firmware Updates"]
  applies_to: { proxmox: true }
  require:
    - file: /sys/devices/system/cpu/vulnerabilities/*
      not_matches: {pattern: "Vulnerable|VMX: vulnerable", meaning: the state Vulnerable}
  recognized:
    - file: /sys/devices/system/cpu/vulnerabilities/*
      matches: {pattern: "^(Not affected|(KVM: )?Mitigation: )", meaning: the state Not affected or Mitigation}
  advice:
    - remove mitigations=off and similar options from the kernel command line
    - for missing microcode, add the component non-free-firmware to Debian's base and security repositories, unless they have it
    - "then install it, on AMD as amd64-microcode, or update the firmware: apt-get update && apt-get install intel-microcode"
    - reboot the node
  tests:
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Mitigation: PTI" }]
      then: pass
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Mitigation: Retpolines; BHI: Vulnerable" }]
      then: fail
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Mitigation: PTE Inversion; VMX: vulnerable" }]
      then: fail
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Unknown: No mitigations" }]
      then: unknown
