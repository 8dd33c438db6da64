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
    - "see what the kernel reports: grep -ri vulnerable /sys/devices/system/cpu/vulnerabilities"
    - install intel-microcode or amd64-microcode or update the firmware, remove mitigations=off from the kernel command line, and reboot
  tests:
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Mitigation: PTI" }]
      then: pass
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Mitigation: Retpolines; BHI: Vulnerable" }]
      then: fail
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Mitigation: PTE Inversion; VMX: vulnerable" }]
      then: fail
    - given: [{ file: /sys/devices/system/cpu/vulnerabilities/*, content: "Unknown: No mitigations" }]
      then: unknown
