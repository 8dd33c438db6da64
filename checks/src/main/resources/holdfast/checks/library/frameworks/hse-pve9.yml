name: hse-pve9
title: HomeSecExplorer Proxmox VE 9 Hardening Guide 0.10.1
edition: "0.10.1"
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
  "6": Operations
  "7": Guests
controls:
  "1.1.1":
    status: manual
    title: CIS Level 1
    reason: Scan with --framework cis.
  "1.1.2":
    status: not-covered
    title: CIS Level 2
    reason: holdfast has no check for it.
  "1.1.3": [hse.unattended-upgrades, updates.security]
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
  "1.1.9":
    status: manual
    title: Firmware of the hardware
    reason: Compare the versions of the UEFI, the management controller, the disks and the adapters with your vendors' releases.
  "1.2.1.1": [hse.secure-boot]
  "1.2.1.2": [hse.lockdown]
  "1.2.2":
    status: partly-covered
    reason: Switches and management controllers cannot be read from a node.
    checks: [network.guest-separation]
  "1.2.3":
    status: partly-covered
    title: Update repository
    reason: A test repository fails the check only if updates.channel names another channel.
    checks: [updates.possible]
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
    checks: [access.root-tokens, access.token-privilege-separation]
  "2.2.3":
    status: partly-covered
    title: Storage of token secrets
    reason: Only the nodes are searched. Confirm where the clients keep the secrets.
    checks: [host.plain-secrets]
  "2.2.4":
    status: partly-covered
    reason: The time limits come from the policy.
    checks: [access.token-expiry, access.token-rotation]
  "2.2.5":
    status: partly-covered
    reason: The check needs Proxmox VE 9.3. Whether a token can be extended is not checked.
    checks: [access.token-policy, access.token-expiry, access.token-privilege-separation]
  "2.3.1":
    status: partly-covered
    reason: Whether your browsers trust the issuer is not checked.
    checks: [certificate.names, certificate.served, certificate.expiry]
  "2.3.2": [certificate.renewal]
  "2.3.3":
    status: partly-covered
    reason: The check requires fail2ban only with host.fail2ban in the policy, or after an attack.
    checks: [host.brute-force]
  "2.3.4":
    status: not-covered
    title: HTTP compression of pveproxy
    reason: holdfast has no check for it.
  "2.3.5":
    status: partly-covered
    reason: The check accepts TLS 1.2. It does not compare the cipher suites with a list of your own.
    checks: [pveproxy.tls]
  "2.3.6":
    status: not-covered
    title: Access list of pveproxy
    reason: holdfast has no check that requires it in addition to the firewall.
  "2.3.7":
    status: manual
    title: Reverse proxy
    reason: If you use one, review its TLS connection to the nodes, and which clients may send the header with the client address.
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
  "3.6":
    status: partly-covered
    reason: The check accepts unencrypted migrations on a dedicated network.
    checks: [cluster.migration-encryption]
  "3.7":
    status: partly-covered
    reason: The capabilities of Ceph's clients and the permissions of their keyrings are not checked.
    checks: [ceph.authentication]
  "3.8":
    status: partly-covered
    title: Quorum and fencing
    reason: Whether a removed node can still reach shared storage is not checked.
    checks: [cluster.quorum, cluster.votes, cluster.margin, ha.fencing]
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
    reason: The check sends no notification, and does not cover the jobs of configuration backups.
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
  "5.4":
    status: manual
    title: Documentation
    reason: Confirm that your diagrams, exceptions and recovery procedures are current, and are stored outside the cluster.
  "6.1.1": [updates.possible]
  "6.1.2":
    status: partly-covered
    title: Trusted repositories
    reason: Third-party repositories and options that disable signature verification need a review.
    checks: [updates.possible]
  "6.1.3":
    status: partly-covered
    title: Security advisories
    reason: The comparison with advisories needs vulnerability data. Firmware is not checked.
    checks: [updates.security, updates.running, updates.vulnerabilities]
  "6.1.4":
    status: partly-covered
    reason: The risk of simultaneous multithreading needs a review.
    checks: [host.cpu-vulnerabilities]
  "6.2.1":
    status: partly-covered
    reason: Firewalls and VPN gateways outside the nodes are not checked.
    checks: [firewall.exposure, access.second-factor]
  "6.2.2":
    status: not-covered
    title: Filter for outgoing traffic
    reason: holdfast has no check for it.
  "6.2.3":
    status: partly-covered
    title: Equal protection for IPv6
    reason: Router advertisements and routes are not checked. The check also fails for a port that is open with IPv4.
    checks: [firewall.exposure]
  "6.2.4":
    status: manual
    title: Management controllers
    reason: Review the network, the passwords and the firmware of each one.
  "6.2.5":
    status: partly-covered
    title: Name resolution and time
    reason: The DNS servers are not checked.
    checks: [time.synchronized, time.skew]
  "6.3.1":
    status: manual
    title: Additional packages and services
    reason: Decide which ones each node needs.
  "6.3.2":
    status: manual
    title: Unused ports and devices of the hardware
    reason: Decide which ones to disable in the firmware.
  "6.3.3":
    status: partly-covered
    title: File integrity
    reason: The node itself reports its files. Changes to the configuration are found only after you approve a scan.
    checks: [host.package-integrity, config.drift]
  "6.4.1":
    status: partly-covered
    title: Directory services and OpenID
    reason: The group mappings and the provider's own settings need a review.
    checks: [access.realm-encryption]
  "6.4.2":
    status: manual
    title: Automation systems
    reason: Review the repositories, runners and credentials of the tools that change the nodes.
  "6.5.1":
    status: partly-covered
    title: Vulnerability scans
    reason: The check needs vulnerability data, and compares only package versions. It does not replace a network scan.
    checks: [updates.vulnerabilities]
  "6.5.2":
    status: manual
    title: Incident response
    reason: Confirm that a written procedure exists, and practice it.
  "6.5.3":
    status: manual
    title: Physical access and firmware settings
    reason: Review who can enter the server room, and who can change the boot order.
  "6.5.4":
    status: manual
    title: Retired nodes and disks
    reason: Confirm that their credentials are revoked and their data is erased.
  "7.1.1":
    status: partly-covered
    title: Spoofed guest addresses
    reason: The check requires an IP filter only with guests.ip_filter in the policy. The addresses in the filter are not checked.
    checks: [guest.firewall]
  "7.1.2":
    status: partly-covered
    title: Guests' VLANs
    reason: Switches are not checked. Tenants are compared only if access.tenants lists them.
    checks: [network.guest-separation, guest.tenant-separation]
  "7.1.3":
    status: partly-covered
    reason: What the guests' rules allow is not checked.
    checks: [guest.firewall]
  "7.2.1":
    status: partly-covered
    title: AppArmor for containers
    reason: Only the containers' own options are checked, and not whether AppArmor is active on the node. The check also fails for other access of a guest to its host.
    checks: [guest.isolation]
  "7.2.2":
    status: partly-covered
    title: Privileges of containers
    reason: Nesting is not checked. The check also fails for other access of a guest to its host.
    checks: [guest.isolation]
  "7.2.3":
    status: partly-covered
    title: Host directories and devices in containers
    reason: The exceptions in the policy need a review. The check also fails for other access of a guest to its host.
    checks: [guest.isolation]
  "7.3.1":
    status: partly-covered
    title: Passthrough to virtual machines
    reason: IOMMU groups are not checked. The check also fails for other access of a guest to its host.
    checks: [guest.isolation]
  "7.3.2":
    status: partly-covered
    title: Raw QEMU options
    reason: Who may change these options is not checked. The check also fails for other access of a guest to its host.
    checks: [guest.isolation]
  "7.3.3":
    status: manual
    title: Secure Boot and TPM in guests
    reason: Decide which guests need them, and verify them inside each guest.
  "7.3.4":
    status: manual
    title: Cloud-init
    reason: Review the templates, and the credentials that they pass to new guests.
  "7.3.5":
    status: manual
    title: Guest agent
    reason: Decide which guests need it, and who may use its commands.
  "7.4.1":
    status: partly-covered
    title: Hook scripts
    reason: The content of the scripts needs a review. The check also fails for other access of a guest to its host.
    checks: [guest.isolation]
  "7.4.2":
    status: manual
    title: Storage plugins of other vendors
    reason: Review the origin of each one, and whether you still use it.
  "7.4.3":
    status: manual
    title: Origin of ISO images and templates
    reason: Verify their checksums, and review who may upload them.
  "7.5.1":
    status: partly-covered
    title: Limits on guests' resources
    reason: Only the tenants' limits in access.tenants are checked. Bandwidth and spare capacity are not.
    checks: [guest.tenant-separation]
  "7.5.2":
    status: partly-covered
    title: Side channels between guests
    reason: Simultaneous multithreading, CPU models and the placement of guests need a review.
    checks: [host.cpu-vulnerabilities, hse.ksm]
  "7.5.3":
    status: manual
    title: External storage
    reason: Review the exports, the credentials and the encryption on the storage servers.
  "7.6.1":
    status: manual
    title: Proxmox Datacenter Manager
    reason: If you use it, review its logins, and the permissions of its token in this cluster.
