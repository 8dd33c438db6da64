# Checks for the HomeSecExplorer guide that no other check covers.

- id: hse.unattended-upgrades
  title: Security updates are installed automatically
  problem: Security updates are not installed automatically
  severity: low
  why: Automatic updates shorten the time during which a known vulnerability is open.
  require:
    - {package: unattended-upgrades, installed: true}
    - {unit: apt-daily-upgrade.timer, active: true, enabled: true}
    - {command: apt-config dump APT::Periodic::Unattended-Upgrade, matches: {pattern: '"([1-9]|always)', meaning: an interval other than 0}, failure: apt does not run unattended upgrades periodically}
    - {command: apt-config dump APT::Periodic::Enable, not_matches: {pattern: '"0+"', meaning: the value 0}, failure: 'APT::Periodic::Enable is "0", so the daily jobs of apt do nothing'}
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
      failure: no microcode package is installed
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

- id: hse.disk-encryption
  title: The root file system is encrypted
  problem: The root file system is not encrypted
  severity: low
  why: A stolen or returned disk would otherwise reveal the cluster's keys and password hashes.
  require:
    - command: 'source=$(findmnt -nvo SOURCE /) && case $source in /dev/*) lsblk -nlso TYPE "$source" ;; *) zfs get -Ho value encryption "$source" && zpool status -P "$(echo "$source" | cut -d/ -f1)" | grep -o "/dev/[^ ]*" | xargs lsblk -nlso TYPE ;; esac'
      matches: {pattern: '^(crypt|aes-\S+)$', meaning: a dm-crypt device or ZFS encryption}
      failure: the root file system is on neither a dm-crypt device nor an encrypted ZFS dataset
  advice: reinstall the node on LUKS or an encrypted ZFS dataset, and plan how it is unlocked after a reboot

- id: hse.firmware-repository
  title: Debian's firmware repository is enabled
  problem: The component non-free-firmware is not available to apt
  severity: low
  why: It contains the updates of CPU microcode.
  require:
    # Without these options, apt rewrites an outdated cache, which exceeds the file size limit of a scan.
    - command: 'apt-get -o Dir::Cache=/proc/none -o Dir::Cache::pkgcache=none -o Dir::Cache::srcpkgcache=/var/cache/apt/srcpkgcache.bin indextargets --format "\$(COMPONENT)" "Component: non-free-firmware"'
      timeout: 30s
      matches: {pattern: '^non-free-firmware$', meaning: the component non-free-firmware}
      failure: apt has no package list of the component non-free-firmware
  advice: "add non-free-firmware to the components of Debian's repositories if it is missing, then run: apt-get update"

- id: hse.secure-boot
  title: The node has booted with Secure Boot
  problem: Secure Boot is not enabled
  severity: low
  why: Secure Boot refuses a boot loader or kernel that is not signed.
  require:
    - command: 'set -- /sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c; if [ -e "$1" ]; then od -An -tu1 "$1"; else echo no Secure Boot variable; fi'
      matches: {pattern: '\s1$', meaning: the value 1 of the UEFI variable SecureBoot}
      failure: the firmware does not report Secure Boot as enabled
  advice: follow Secure Boot Setup in the Proxmox VE wiki, and enable it in the firmware

- id: hse.subscription
  title: The node has an active subscription
  problem: The node has no active subscription
  severity: low
  why: A subscription gives access to the enterprise repository and to support.
  applies_to: {proxmox: true}
  require:
    - command: 'pvesubscription get | grep ^status:'
      timeout: 20s
      matches: {pattern: '(?i)^status: active$', meaning: the status active}
      failure: the status of the subscription is not active
  advice: "buy a subscription, and enter its key: pvesubscription set KEY"

- id: hse.forward-policy
  title: The firewall drops forwarded traffic by default
  problem: The firewall does not drop forwarded traffic by default
  severity: low
  why: Guests and routed networks can otherwise reach each other without a rule. Only the nftables firewall applies this policy.
  applies_to: {proxmox: true}
  require:
    - command: 'pvesh get /cluster/firewall/options --output-format json'
      timeout: 20s
      matches: {pattern: '"policy_forward":"DROP"', meaning: the option policy_forward DROP}
      failure: the datacenter's forward policy is not DROP
    - command: 'pvesh get /cluster/firewall/options --output-format json'
      timeout: 20s
      matches: {pattern: '"enable":"?[1-9]', meaning: the option enable}
      failure: the datacenter's firewall is disabled
    - command: 'pvesh get /nodes/localhost/firewall/options --output-format json'
      timeout: 20s
      matches: {pattern: '"nftables":"?1', meaning: the option nftables}
      failure: the host firewall does not use nftables
    - command: 'pvesh get /nodes/localhost/firewall/options --output-format json'
      timeout: 20s
      not_matches: {pattern: '"enable":"?0', meaning: a disabled host firewall}
      failure: the host firewall is disabled
    - {unit: proxmox-firewall.service, active: true}
  advice: first add the admin networks, the members and your own address to the IP set 'management'; switch the node to the nftables firewall, add rules for the forwarded traffic that you need, and then set the datacenter's forward policy to DROP; keep your session open until a new login works

- id: hse.osd-encryption
  title: Ceph's OSDs are encrypted
  problem: A Ceph OSD is not encrypted
  severity: low
  why: A stolen or returned disk would otherwise reveal the guests' data.
  applies_to:
    when: [{file: /var/lib/ceph/osd/ceph-*/whoami, type: file}]
  require:
    - command: 'lsblk -ndo TYPE /var/lib/ceph/osd/ceph-*/block'
      matches: {pattern: '\A(crypt\s*)+\z', meaning: a dm-crypt device for every OSD}
      failure: an OSD is not on a dm-crypt device
  advice: destroy and create one OSD at a time with the option --encrypted, and wait until Ceph is healthy in between

- id: hse.backup-encryption
  title: Configuration backups are encrypted
  problem: No encrypted configuration backup was found
  severity: low
  why: A configuration backup contains the cluster's keys and the passwords of its storages.
  require:
    - any:
        - {command: 'grep -qs "^recipients [^ ]" /var/lib/holdfast-backup/last', exit_code: 0}
        - {command: 'grep -qs "^[^#]*--keyfile" /etc/systemd/system/pbc-host-backup.service', exit_code: 0}
        - {command: 'grep -qs "^[^#]*--keyfile" /usr/local/sbin/pbs-host-backup', exit_code: 0}
      failure: none of holdfast's backup, pbs-host-backup and pbc-host-backup.service encrypts the configuration
  advice: "set backup.to and backup.recipients in the policy, then run: holdfast fix --checks backup.cluster-config"

- id: hse.audit-rules
  title: auditd has a rule for changes in /etc/pve
  problem: auditd has no rule for changes in /etc/pve
  severity: low
  why: The audit log shows which user and program on this node changed the cluster's configuration.
  require:
    - {unit: auditd.service, active: true, enabled: true}
    - {command: auditctl -l, matches: {pattern: '(-w |-F dir=)/etc/pve/? (-p |-F perm=)r?wx?a', meaning: a rule for writes and attribute changes in /etc/pve}, failure: auditd has loaded no rule for writes and attribute changes in /etc/pve}
    - {file: /etc/audit/audit.rules, matches: {pattern: '^[^#\n]*(-w |dir=)/etc/pve/?\s', meaning: a rule for /etc/pve}}
  advice:
    - "install auditd, write the rule '-w /etc/pve -p wa' to a file in /etc/audit/rules.d, then run: augenrules --load"
    - a rule does not cover a later mount, so also add ExecStartPost=-/sbin/augenrules --load to pve-cluster.service
