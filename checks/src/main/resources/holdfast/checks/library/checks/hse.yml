# Checks for the HomeSecExplorer guide that no other check covers.

- id: hse.unattended-upgrades
  title: Security updates are installed automatically
  problem: Security updates are not installed automatically
  severity: low
  why: Automatic updates shorten the time during which a known vulnerability is open.
  require:
    - {package: unattended-upgrades, installed: true}
    - {unit: apt-daily-upgrade.timer, active: true, enabled: true}
    - {command: apt-config dump APT::Periodic::Unattended-Upgrade, matches: {pattern: '"([1-9]|always)', meaning: an interval other than 0}}
  advice: install unattended-upgrades, and limit it to Debian's security updates

- id: hse.local-storage
  title: The local storage has its own file system
  problem: The local storage is on the root file system
  severity: low
  why: Images and backups could otherwise fill the root file system.
  require:
    - {mount: /var/lib/vz, options: {contains: [nodev, nosuid]}}
  advice: with its guests stopped, move /var/lib/vz to its own volume; mount it with nodev and nosuid unless a container uses a plain directory there

- id: hse.microcode
  title: CPU microcode updates are installed
  problem: CPU microcode updates are missing
  severity: medium
  why: Microcode fixes vulnerabilities that let one guest read the memory of another.
  require:
    - any: [{package: intel-microcode, installed: true}, {package: amd64-microcode, installed: true}]
  advice: enable the component non-free-firmware, and install intel-microcode or amd64-microcode

- id: hse.lockdown
  title: The kernel is in lockdown mode
  problem: The kernel is not in lockdown mode
  severity: low
  why: Lockdown keeps even root from changing the running kernel.
  require:
    - {file: /sys/kernel/security/lockdown, matches: {pattern: '\[(integrity|confidentiality)\]', meaning: the selected mode integrity or confidentiality}}
  advice: enable Secure Boot, or add lockdown=integrity to the kernel command line

- id: hse.ksm
  title: Guests' memory pages are not merged
  problem: Kernel samepage merging is active
  severity: low
  why: Shared pages let a guest infer the memory content of another.
  require:
    - {unit: ksmtuned.service, active: false, enabled: false}
    - {file: /sys/kernel/mm/ksm/run, not_equals: 1, if_missing: pass}
  advice: confirm that the node has enough memory, then disable ksmtuned
