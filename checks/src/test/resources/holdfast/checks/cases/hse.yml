# The value of "tests:" for the checks in library/checks/hse.yml.

hse.unattended-upgrades:
  - {then: pass, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}, {command: apt-config dump APT::Periodic::Enable, output: ''}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}, {command: apt-config dump APT::Periodic::Enable, output: 'APT::Periodic::Enable "0";'}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "0";'}, {command: apt-config dump APT::Periodic::Enable, output: ''}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: ''}, {command: apt-config dump APT::Periodic::Enable, output: ''}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: true}, {unit: apt-daily-upgrade.timer, active: false, enabled: false}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}, {command: apt-config dump APT::Periodic::Enable, output: ''}]}
  - {then: fail, given: [{package: unattended-upgrades, installed: false}, {unit: apt-daily-upgrade.timer, active: true, enabled: true}, {command: apt-config dump APT::Periodic::Unattended-Upgrade, output: 'APT::Periodic::Unattended-Upgrade "1";'}, {command: apt-config dump APT::Periodic::Enable, output: ''}]}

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

hse.disk-encryption:
  - {then: pass, given: [{command: 'source=$(findmnt -nvo SOURCE /) && case $source in /dev/*) lsblk -nlso TYPE "$source" ;; *) zfs get -Ho value encryption "$source" && zpool status -P "$(echo "$source" | cut -d/ -f1)" | grep -o "/dev/[^ ]*" | xargs lsblk -nlso TYPE ;; esac', output: "lvm\ncrypt\npart\ndisk"}]}
  - {then: pass, given: [{command: 'source=$(findmnt -nvo SOURCE /) && case $source in /dev/*) lsblk -nlso TYPE "$source" ;; *) zfs get -Ho value encryption "$source" && zpool status -P "$(echo "$source" | cut -d/ -f1)" | grep -o "/dev/[^ ]*" | xargs lsblk -nlso TYPE ;; esac', output: "aes-256-gcm\npart\ndisk"}]}
  - {then: fail, given: [{command: 'source=$(findmnt -nvo SOURCE /) && case $source in /dev/*) lsblk -nlso TYPE "$source" ;; *) zfs get -Ho value encryption "$source" && zpool status -P "$(echo "$source" | cut -d/ -f1)" | grep -o "/dev/[^ ]*" | xargs lsblk -nlso TYPE ;; esac', output: "lvm\npart\ndisk"}]}
  - {then: fail, given: [{command: 'source=$(findmnt -nvo SOURCE /) && case $source in /dev/*) lsblk -nlso TYPE "$source" ;; *) zfs get -Ho value encryption "$source" && zpool status -P "$(echo "$source" | cut -d/ -f1)" | grep -o "/dev/[^ ]*" | xargs lsblk -nlso TYPE ;; esac', output: "off\npart\ndisk"}]}

hse.firmware-repository:
  - {then: pass, given: [{command: 'apt-get -o Dir::Cache=/proc/none -o Dir::Cache::pkgcache=none -o Dir::Cache::srcpkgcache=/var/cache/apt/srcpkgcache.bin indextargets --format "\$(COMPONENT)" "Component: non-free-firmware"', output: "non-free-firmware\nnon-free-firmware"}]}
  - {then: fail, given: [{command: 'apt-get -o Dir::Cache=/proc/none -o Dir::Cache::pkgcache=none -o Dir::Cache::srcpkgcache=/var/cache/apt/srcpkgcache.bin indextargets --format "\$(COMPONENT)" "Component: non-free-firmware"', output: ""}]}

hse.secure-boot:
  - {then: pass, given: [{command: 'set -- /sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c; if [ -e "$1" ]; then od -An -tu1 "$1"; else echo no Secure Boot variable; fi', output: "6   0   0   0   1"}]}
  - {then: fail, given: [{command: 'set -- /sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c; if [ -e "$1" ]; then od -An -tu1 "$1"; else echo no Secure Boot variable; fi', output: "6   0   0   0   0"}]}
  - {then: fail, given: [{command: 'set -- /sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c; if [ -e "$1" ]; then od -An -tu1 "$1"; else echo no Secure Boot variable; fi', output: no Secure Boot variable}]}

hse.subscription:
  - {then: pass, given: [{command: 'pvesubscription get | grep ^status:', output: "status: active"}]}
  - {then: fail, given: [{command: 'pvesubscription get | grep ^status:', output: "status: notfound"}]}
  - {then: fail, given: [{command: 'pvesubscription get | grep ^status:', output: "status: expired"}]}

hse.forward-policy:
  - {then: pass, given: [{command: 'pvesh get /cluster/firewall/options --output-format json', output: '{"enable":1,"policy_forward":"DROP"}'}, {command: 'pvesh get /nodes/localhost/firewall/options --output-format json', output: '{"digest":"0","nftables":1}'}, {unit: proxmox-firewall.service, active: true}]}
  - {then: fail, given: [{command: 'pvesh get /cluster/firewall/options --output-format json', output: '{"enable":0,"policy_forward":"DROP"}'}, {command: 'pvesh get /nodes/localhost/firewall/options --output-format json', output: '{"digest":"0","nftables":1}'}, {unit: proxmox-firewall.service, active: true}]}
  - {then: fail, given: [{command: 'pvesh get /cluster/firewall/options --output-format json', output: '{"enable":1}'}, {command: 'pvesh get /nodes/localhost/firewall/options --output-format json', output: '{"digest":"0","nftables":1}'}, {unit: proxmox-firewall.service, active: true}]}
  - {then: fail, given: [{command: 'pvesh get /cluster/firewall/options --output-format json', output: '{"enable":1,"policy_forward":"DROP"}'}, {command: 'pvesh get /nodes/localhost/firewall/options --output-format json', output: '{"digest":"0"}'}, {unit: proxmox-firewall.service, active: true}]}

hse.osd-encryption:
  - {then: pass, given: [{file: /var/lib/ceph/osd/ceph-*/whoami, type: file}, {command: 'lsblk -ndo TYPE /var/lib/ceph/osd/ceph-*/block', output: "crypt\ncrypt"}]}
  - {then: fail, given: [{file: /var/lib/ceph/osd/ceph-*/whoami, type: file}, {command: 'lsblk -ndo TYPE /var/lib/ceph/osd/ceph-*/block', output: "crypt\nlvm"}]}
  - {then: skip, given: [{file: /var/lib/ceph/osd/ceph-*/whoami, exists: false}, {command: 'lsblk -ndo TYPE /var/lib/ceph/osd/ceph-*/block', exit_code: 32}]}

hse.backup-encryption:
  - {then: pass, given: [{command: 'grep -qs "^recipients [^ ]" /var/lib/holdfast-backup/last', exit_code: 0}, {command: 'grep -qs "^[^#]*--keyfile" /etc/systemd/system/pbc-host-backup.service', exit_code: 2}, {command: 'grep -qs "^[^#]*--keyfile" /usr/local/sbin/pbs-host-backup', exit_code: 2}]}
  - {then: pass, given: [{command: 'grep -qs "^recipients [^ ]" /var/lib/holdfast-backup/last', exit_code: 2}, {command: 'grep -qs "^[^#]*--keyfile" /etc/systemd/system/pbc-host-backup.service', exit_code: 0}, {command: 'grep -qs "^[^#]*--keyfile" /usr/local/sbin/pbs-host-backup', exit_code: 2}]}
  - {then: pass, given: [{command: 'grep -qs "^recipients [^ ]" /var/lib/holdfast-backup/last', exit_code: 1}, {command: 'grep -qs "^[^#]*--keyfile" /etc/systemd/system/pbc-host-backup.service', exit_code: 2}, {command: 'grep -qs "^[^#]*--keyfile" /usr/local/sbin/pbs-host-backup', exit_code: 0}]}
  - {then: fail, given: [{command: 'grep -qs "^recipients [^ ]" /var/lib/holdfast-backup/last', exit_code: 1}, {command: 'grep -qs "^[^#]*--keyfile" /etc/systemd/system/pbc-host-backup.service', exit_code: 2}, {command: 'grep -qs "^[^#]*--keyfile" /usr/local/sbin/pbs-host-backup', exit_code: 2}]}

hse.audit-rules:
  - {then: pass, given: [{unit: auditd.service, active: true, enabled: true}, {command: auditctl -l, output: -w /etc/pve -p wa -k pve}, {file: /etc/audit/audit.rules, content: "-D\n-w /etc/pve -p wa -k pve\n"}]}
  - {then: fail, given: [{unit: auditd.service, active: true, enabled: true}, {command: auditctl -l, output: No rules}, {file: /etc/audit/audit.rules, content: "-w /etc/pve -p wa -k pve\n"}]}
  - {then: fail, given: [{unit: auditd.service, active: true, enabled: true}, {command: auditctl -l, output: -w /etc/pve -p wa -k pve}, {file: /etc/audit/audit.rules, content: "-D\n"}]}
