# The value of "tests:" for the checks in library/checks/hse.yml.

hse.unattended-upgrades:
  - {then: pass, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "0";'}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: ''}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: false, enabled: false}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: false}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}]}

hse.local-storage:
  - {then: pass, given: [{mount: /var/lib/vz, options: [rw, nodev, nosuid]}]}
  - {then: fail, given: [{mount: /var/lib/vz, exists: false}]}
  - {then: fail, given: [{mount: /var/lib/vz, options: [rw, relatime]}]}

hse.microcode:
  - {then: pass, given: [{package: intel-microcode, installed: true}, {package: amd64-microcode, installed: false}]}
  - {then: pass, given: [{package: intel-microcode, installed: false}, {package: amd64-microcode, installed: true}]}
  - {then: fail, given: [{package: [intel-microcode, amd64-microcode], installed: false}]}

hse.lockdown:
  - {then: pass, given: [{file: /sys/kernel/security/lockdown, content: "none [integrity] confidentiality"}]}
  - {then: fail, given: [{file: /sys/kernel/security/lockdown, content: "[none] integrity confidentiality"}]}

hse.ksm:
  - {then: pass, given: [{unit: ksmtuned.service, active: false, enabled: false}, {file: /sys/kernel/mm/ksm/run, content: "0\n"}]}
  - {then: pass, given: [{unit: ksmtuned.service, active: false, enabled: false}, {file: /sys/kernel/mm/ksm/run, content: "2\n"}]}
  - {then: fail, given: [{unit: ksmtuned.service, active: true, enabled: true}, {file: /sys/kernel/mm/ksm/run, content: "0\n"}]}
  - {then: fail, given: [{unit: ksmtuned.service, active: false, enabled: false}, {file: /sys/kernel/mm/ksm/run, content: "1\n"}]}
