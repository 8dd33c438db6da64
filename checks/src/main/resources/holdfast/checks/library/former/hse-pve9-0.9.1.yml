# Only for the reports of stored runs. Do not change its controls.
name: hse-pve9
title: HomeSecExplorer Proxmox VE 9 Hardening Guide 0.9.1
edition: "0.9.1"
debian: 13
notice: Section numbers refer to https://github.com/HomeSecExplorer/Proxmox-Hardening-Guide (CC BY 4.0). The descriptions and checks are holdfast's own.
sections:
  "1.1": Operating system
  "1.2": Proxmox VE
  "1.3": SDN
  "2.1": Users
  "2.2": API tokens
  "2.3": Web interface
  "3": Cluster and Ceph
  "4": Backups
  "5": Logs and monitoring
controls:
  "1.1.1":
    status: manual
    title: CIS Level 1
    reason: Scan with --framework cis.
  "1.1.2":
    status: not-covered
    title: CIS Level 2
    reason: holdfast has no check for it.
  "1.1.3": [hse.unattended-upgrades]
  "1.1.4":
    status: partly-covered
    reason: The SSH client configuration is not checked.
    checks: [sshd.crypto]
  "1.1.5":
    status: partly-covered
    reason: Only the root file system is checked.
    checks: [hse.disk-encryption]
  "1.1.6": [hse.local-storage]
  "1.1.7": [hse.firmware-repository]
  "1.1.8": [hse.microcode]
  "1.2.1.1": [hse.secure-boot]
  "1.2.1.2": [hse.lockdown]
  "1.2.2":
    status: partly-covered
    reason: Switches and management controllers cannot be read from a node.
    checks: [network.guest-separation]
  "1.2.3": [hse.subscription]
  "1.2.4": [firewall.enabled, firewall.exposure]
  "1.2.5":
    status: partly-covered
    reason: The guests' own firewall settings are not checked.
    checks: [hse.forward-policy]
  "1.2.6": [hse.ksm]
  "1.2.7":
    status: manual
    title: Container platforms in virtual machines
    reason: Decide which workloads may run as containers.
  "1.2.8": [guest.isolation]
  "1.3.1":
    status: manual
    title: SDN zones and address plan
    reason: Review it against your network design if you use SDN.
  "1.3.2":
    status: manual
    title: VNet firewall defaults
    reason: Review it against your network design if you use SDN.
  "1.3.3":
    status: manual
    title: DHCP and router advertisements in VNets
    reason: Review it against your network design if you use SDN.
  "1.3.4":
    status: manual
    title: VXLAN transport
    reason: Review it against your network design if you use SDN.
  "1.3.5":
    status: manual
    title: BGP peers
    reason: Review it against your network design if you use SDN.
  "1.3.6":
    status: not-covered
    title: Kernel settings for SDN
    reason: holdfast has no check for it.
  "2.1.1": [access.shared-accounts, access.root-daily-use]
  "2.1.2":
    status: partly-covered
    reason: Whether a role fits a task needs a review.
    checks: [access.administrators, access.self-elevation]
  "2.1.3":
    status: partly-covered
    reason: The check covers the users that access.second_factor selects, by default only administrators.
    checks: [access.second-factor]
  "2.1.4":
    status: partly-covered
    reason: How the emergency password is stored needs a review.
    checks: [sshd.break-glass]
  "2.1.5":
    status: partly-covered
    reason: The access tiers need a review.
    checks: [host.privileged-users, sshd.root-login, access.root-daily-use]
  "2.2.1": [access.scripted-passwords, access.token-privilege-separation]
  "2.2.2":
    status: partly-covered
    reason: Whether a role fits a task needs a review.
    checks: [access.root-tokens]
  "2.2.3":
    status: manual
    title: Storage of token secrets
    reason: Confirm where the clients keep them.
  "2.2.4":
    status: partly-covered
    reason: The time limits come from the policy.
    checks: [access.token-expiry, access.token-rotation]
  "2.3.1":
    status: partly-covered
    reason: Whether your browsers trust the issuer is not checked.
    checks: [certificate.names, certificate.served, certificate.expiry]
  "2.3.2": [certificate.renewal]
  "2.3.3":
    status: partly-covered
    reason: The check requires fail2ban only with host.fail2ban in the policy, or after an attack.
    checks: [host.brute-force]
  "3.1":
    status: partly-covered
    reason: The check requires a second link only if cluster.min_links does.
    checks: [cluster.links]
  "3.2": [cluster.encryption]
  "3.3":
    status: partly-covered
    reason: The failure domains of the CRUSH rules are not checked.
    checks: [ceph.health]
  "3.4": [hse.osd-encryption]
  "3.5":
    status: partly-covered
    reason: The check requires encryption only if storage.ceph_encryption does.
    checks: [ceph.authentication]
  "4.1":
    status: partly-covered
    reason: The number and kinds of media are not checked.
    checks: [backup.guests]
  "4.2.1": [backup.cluster-config]
  "4.2.2": [hse.backup-encryption]
  "4.3": [backup.guests, backup.jobs]
  "4.4":
    status: partly-covered
    reason: Only off-site storages are checked.
    checks: [backup.encryption]
  "4.5":
    status: partly-covered
    reason: The notification settings of each backup job are not checked.
    checks: [notify.delivery]
  "4.6":
    status: manual
    title: Restore tests
    reason: Test restores regularly, and record the results.
  "5.1.1": [logging.forwarding]
  "5.1.2":
    status: partly-covered
    reason: Whether the rule was loaded after /etc/pve was mounted is not checked. It records nothing otherwise.
    checks: [hse.audit-rules]
  "5.2.1":
    status: manual
    title: Central metrics
    reason: Confirm that your monitoring collects them.
  "5.2.2":
    status: manual
    title: Alerts
    reason: Confirm that alerts reach the person on call.
  "5.3.1":
    status: manual
    title: Regular audits
    reason: Schedule scans, and review their results.
  "5.3.2":
    status: not-covered
    title: Rootkit scanner
    reason: holdfast has no check for it.
