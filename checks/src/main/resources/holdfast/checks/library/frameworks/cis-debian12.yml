name: cis-debian12
title: CIS Debian Linux 12 Benchmark 1.1.0, Level 1 Server
debian: 12
notice: Control numbers refer to the benchmark of the Center for Internet Security. The descriptions and checks are holdfast's own. This is not a certification.
sections:
  "1.1": File systems
  "1.2": Package sources
  "1.3": AppArmor
  "1.4": Boot loader
  "1.5": Process protection
  "1.6": Banners
  "1.7": Desktop
  "2.1": Servers
  "2.2": Clients
  "2.3": Time
  "2.4": Scheduled jobs
  "3": Network
  "4": Firewall
  "5.1": SSH
  "5.2": sudo and su
  "5.3": PAM
  "5.4": Account settings
  "6.1": Logging
  "6.3": File integrity
  "7.1": File permissions
  "7.2": Users and groups
controls:
  "1.1.1.1": [cis.module-cramfs]
  "1.1.1.2": [cis.module-freevxfs]
  "1.1.1.3": [cis.module-hfs]
  "1.1.1.4": [cis.module-hfsplus]
  "1.1.1.5": [cis.module-jffs2]
  "1.1.1.9": [cis.module-usb-storage]
  "1.1.1.10":
    status: manual
    title: Other file system drivers
    reason: Decide for each driver. Keep fuse, which carries /etc/pve, and the drivers of your storages.
  "1.1.2.1.1": [cis.mount-tmp]
  "1.1.2.1.2": [cis.mount-tmp-nodev]
  "1.1.2.1.3": [cis.mount-tmp-nosuid]
  "1.1.2.1.4": [cis.mount-tmp-noexec]
  "1.1.2.2.1": [cis.mount-dev-shm]
  "1.1.2.2.2": [cis.mount-dev-shm-nodev]
  "1.1.2.2.3": [cis.mount-dev-shm-nosuid]
  "1.1.2.2.4": [cis.mount-dev-shm-noexec]
  "1.1.2.3.2": [cis.mount-home-nodev]
  "1.1.2.3.3": [cis.mount-home-nosuid]
  "1.1.2.4.2": [cis.mount-var-nodev]
  "1.1.2.4.3": [cis.mount-var-nosuid]
  "1.1.2.5.2": [cis.mount-var-tmp-nodev]
  "1.1.2.5.3": [cis.mount-var-tmp-nosuid]
  "1.1.2.5.4": [cis.mount-var-tmp-noexec]
  "1.1.2.6.2": [cis.mount-var-log-nodev]
  "1.1.2.6.3": [cis.mount-var-log-nosuid]
  "1.1.2.6.4": [cis.mount-var-log-noexec]
  "1.1.2.7.2": [cis.mount-var-log-audit-nodev]
  "1.1.2.7.3": [cis.mount-var-log-audit-nosuid]
  "1.1.2.7.4": [cis.mount-var-log-audit-noexec]
  "1.2.1.1":
    status: manual
    title: Signing keys of the repositories
    reason: Compare the keys with those that Debian and Proxmox publish, and bind each source to its key.
  "1.2.1.2":
    status: manual
    title: Package repositories
    reason: Confirm that every configured repository is one that you trust.
  "1.2.2.1":
    status: partly-covered
    reason: Only updates from security and Proxmox repositories are checked, and only on Proxmox VE.
    checks: [updates.security]
  "1.3.1.1": [cis.apparmor-packages]
  "1.3.1.2":
    status: partly-covered
    reason: The running kernel is checked, not the boot loader configuration.
    checks: [cis.apparmor-enabled]
  "1.3.1.3":
    title: AppArmor profiles are loaded
    checks: [cis.apparmor-enabled, cis.apparmor-profiles]
  "1.4.1":
    status: partly-covered
    reason: Only /boot/grub/grub.cfg is read, not the boot partitions of proxmox-boot-tool.
    checks: [cis.grub-password]
  "1.4.2": [cis.grub-config]
  "1.5.1": [cis.address-randomization]
  "1.5.2": [cis.ptrace-scope]
  "1.5.3":
    title: Core dumps are limited
    checks: [cis.setuid-core-dumps, cis.core-limit, cis.coredump-size, cis.coredump-storage]
  "1.6.1": [cis.banner-motd]
  "1.6.2": [cis.banner-console]
  "1.6.3": [cis.banner-network]
  "1.6.4": [cis.banner-motd-permissions]
  "1.6.5": [cis.banner-console-permissions]
  "1.6.6": [cis.banner-network-permissions]
  "1.7.2":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.3":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.4":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.5":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.6":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.7":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.8":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.9":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "1.7.10":
    status: not-applicable
    title: Graphical login
    reason: Proxmox VE has no desktop.
  "2.1.1": [cis.server-automounter]
  "2.1.2": [cis.server-avahi]
  "2.1.3": [cis.server-dhcp]
  "2.1.4": [cis.server-dns]
  "2.1.5": [cis.server-dnsmasq]
  "2.1.6": [cis.server-ftp]
  "2.1.7": [cis.server-ldap]
  "2.1.8": [cis.server-imap]
  "2.1.9": [cis.server-nfs]
  "2.1.10": [cis.server-nis]
  "2.1.11": [cis.server-printing]
  "2.1.12":
    status: deviation
    title: No rpcbind
    reason: The storage library depends on it through nfs-common, so removing it removes Proxmox VE. NFSv3 storages need the service. firewall.exposure reports whether its port is reachable.
  "2.1.13":
    status: deviation
    title: No rsync
    reason: pve-manager depends on the package, so removing it removes Proxmox VE. Only its daemon is checked.
    checks: [cis.server-rsync]
  "2.1.14": [cis.server-samba]
  "2.1.15": [cis.server-snmp]
  "2.1.16": [cis.server-tftp]
  "2.1.17": [cis.server-proxy]
  "2.1.18": [cis.server-web]
  "2.1.19": [cis.server-xinetd]
  "2.1.21": [cis.mail-local]
  "2.1.22":
    status: manual
    title: Listening services
    reason: Confirm that every listening service is needed.
  "2.2.1": [cis.client-nis]
  "2.2.2": [cis.client-rsh]
  "2.2.3": [cis.client-talk]
  "2.2.4": [cis.client-telnet]
  "2.2.5": [cis.client-ldap]
  "2.2.6": [cis.client-ftp]
  "2.3.1.1":
    title: One time daemon keeps the clock synchronized
    checks: [time.synchronized]
  "2.3.2.1": [cis.timesyncd-servers]
  "2.3.2.2": [cis.timesyncd-service]
  "2.3.3.1":
    status: manual
    title: Time servers of chrony
    reason: Confirm that chronyc sources lists only approved servers.
  "2.3.3.2": [cis.chrony-user]
  "2.3.3.3": [cis.chrony-service]
  "2.4.1.1": [cis.cron-service]
  "2.4.1.2": [cis.crontab-permissions]
  "2.4.1.3": [cis.cron-hourly-permissions]
  "2.4.1.4": [cis.cron-daily-permissions]
  "2.4.1.5": [cis.cron-weekly-permissions]
  "2.4.1.6": [cis.cron-monthly-permissions]
  "2.4.1.7": [cis.cron-d-permissions]
  "2.4.1.8": [cis.cron-users]
  "2.4.2.1": [cis.at-users]
  "3.1.1":
    status: manual
    title: Use of IPv6
    reason: Record whether the node uses IPv6.
  "3.1.2": [cis.wireless]
  "3.1.3": [cis.bluetooth]
  "3.3.1": [cis.ip-forwarding, cis.ip-forwarding-v6]
  "3.3.2": [cis.ipv4-send-redirects, cis.ipv4-send-redirects-default]
  "3.3.3": [cis.ipv4-invalid-icmp]
  "3.3.4": [cis.ipv4-broadcast-ping]
  "3.3.5": [cis.ipv4-accept-redirects, cis.ipv4-accept-redirects-default, cis.ipv6-accept-redirects, cis.ipv6-accept-redirects-default]
  "3.3.6": [cis.ipv4-gateway-redirects, cis.ipv4-gateway-redirects-default]
  "3.3.7":
    status: deviation
    title: Strict reverse path filter
    reason: Proxmox VE sets the loose mode (2), because the strict mode drops asymmetric traffic. EVPN with several exit nodes needs 0.
  "3.3.8": [cis.ipv4-source-routes, cis.ipv4-source-routes-default, cis.ipv6-source-routes, cis.ipv6-source-routes-default]
  "3.3.9": [cis.ipv4-log-martians, cis.ipv4-log-martians-default]
  "3.3.10": [cis.syn-cookies]
  "3.3.11": [cis.ipv6-router-advertisements, cis.ipv6-router-advertisements-default]
  "4.1.1": [cis.single-firewall]
  "4.2.1":
    status: deviation
    title: A host firewall is installed (the Proxmox VE firewall in place of ufw)
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
    checks: [cis.firewall-installed]
  "4.2.2":
    status: deviation
    title: ufw rules
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.2.3":
    status: deviation
    title: A host firewall is active (the Proxmox VE firewall in place of ufw)
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
    checks: [firewall.enabled]
  "4.2.4":
    status: deviation
    title: ufw rules
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.2.5":
    status: deviation
    title: ufw rules
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.2.6":
    status: deviation
    title: ufw rules
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.2.7":
    status: deviation
    title: A host firewall is active (the Proxmox VE firewall in place of ufw)
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
    checks: [firewall.enabled]
  "4.3.1":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.2":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.3":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.4":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.5":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.6":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.7":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.8":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.9":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.3.10":
    status: deviation
    title: nftables.service as the host firewall
    reason: The Proxmox VE firewall manages the rules. A second firewall would overwrite them or block cluster traffic.
  "4.4.1.1":
    title: iptables tools for the Proxmox VE firewall
    checks: [cis.firewall-installed]
  "4.4.1.2":
    title: No nftables.service next to iptables
    checks: [cis.firewall-nftables]
  "4.4.1.3":
    title: No ufw next to iptables
    checks: [cis.firewall-ufw]
  "4.4.2.1":
    title: Input is denied by default (one Proxmox VE policy for IPv4 and IPv6)
    checks: [firewall.enabled]
  "4.4.2.2":
    status: deviation
    title: Custom loopback rules
    reason: The Proxmox VE firewall creates the loopback rule, and the kernel drops loopback addresses on other interfaces.
  "4.4.2.3":
    status: manual
    title: Rules for outgoing connections
    reason: Compare the output policy and rules with your requirements.
  "4.4.2.4":
    title: Rules for the open ports (one Proxmox VE rule set for IPv4 and IPv6)
    status: partly-covered
    reason: The check reports ports that untrusted networks can reach, not whether each port has a rule.
    checks: [firewall.exposure]
  "4.4.3.1":
    title: Input is denied by default (one Proxmox VE policy for IPv4 and IPv6)
    checks: [firewall.enabled]
  "4.4.3.2":
    status: deviation
    title: Custom loopback rules
    reason: The Proxmox VE firewall creates the loopback rule, and the kernel drops loopback addresses on other interfaces.
  "4.4.3.3":
    status: manual
    title: Rules for outgoing connections
    reason: Compare the output policy and rules with your requirements.
  "4.4.3.4":
    title: Rules for the open ports (one Proxmox VE rule set for IPv4 and IPv6)
    status: partly-covered
    reason: The check reports ports that untrusted networks can reach, not whether each port has a rule.
    checks: [firewall.exposure]
  "5.1.1": [cis.sshd-config-permissions]
  "5.1.2": [cis.ssh-host-keys]
  "5.1.3": [cis.ssh-public-host-keys]
  "5.1.4": [cis.sshd-users]
  "5.1.5": [cis.sshd-banner]
  "5.1.6":
    title: SSH ciphers
    checks: [cis.sshd-ciphers]
  "5.1.7": [cis.sshd-keepalive]
  "5.1.10": [cis.sshd-host-based]
  "5.1.11": [cis.sshd-rhosts]
  "5.1.12":
    title: SSH key exchange algorithms
    checks: [cis.sshd-key-exchange]
  "5.1.13": [cis.sshd-login-time]
  "5.1.14": [cis.sshd-log-level]
  "5.1.15":
    title: SSH message authentication codes
    status: partly-covered
    reason: The check accepts umac-128-etm@openssh.com.
    checks: [cis.sshd-macs]
  "5.1.16": [cis.sshd-attempts]
  "5.1.17": [cis.sshd-sessions]
  "5.1.18": [cis.sshd-pending-logins]
  "5.1.19": [cis.sshd-empty-passwords]
  "5.1.20":
    status: deviation
    title: No SSH login for root
    reason: Members log in to each other as root for migration, replication and consoles. sshd.root-login limits root to the members instead.
    checks: [sshd.root-login]
  "5.1.21": [cis.sshd-user-environment]
  "5.1.22": [cis.sshd-pam]
  "5.2.1": [cis.sudo-installed]
  "5.2.2": [cis.sudo-terminal]
  "5.2.3": [cis.sudo-log]
  "5.2.5": [cis.sudo-authentication]
  "5.2.6": [cis.sudo-timeout]
  "5.2.7":
    status: partly-covered
    reason: The group that may use su is not checked for members.
    checks: [cis.su-restricted]
  "5.3.1.1": [cis.pam-runtime-version]
  "5.3.1.2": [cis.pam-modules-version]
  "5.3.1.3": [cis.pam-pwquality-installed]
  "5.3.2.1": [cis.pam-unix]
  "5.3.2.2": [cis.pam-faillock]
  "5.3.2.3": [cis.pam-pwquality, cis.pam-pwquality-installed]
  "5.3.2.4": [cis.pam-pwhistory]
  "5.3.3.1.1": [cis.lockout-attempts, cis.pam-faillock]
  "5.3.3.1.2": [cis.lockout-time, cis.pam-faillock]
  "5.3.3.2.1": [cis.password-difference, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.2.2": [cis.password-length, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.2.3":
    status: manual
    title: Character classes in passwords
    reason: Set minclass or the credit options of pwquality as your policy requires.
  "5.3.3.2.4": [cis.password-repeats, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.2.5": [cis.password-sequences, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.2.6": [cis.password-dictionary, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.2.7": [cis.password-enforced, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.2.8": [cis.password-root, cis.pam-pwquality-installed, cis.pam-pwquality]
  "5.3.3.3.1": [cis.history-length, cis.pam-pwhistory]
  "5.3.3.3.2": [cis.history-root, cis.pam-pwhistory]
  "5.3.3.3.3": [cis.history-token, cis.pam-pwhistory]
  "5.3.3.4.1": [cis.pam-nullok]
  "5.3.3.4.2": [cis.unix-history]
  "5.3.3.4.3": [cis.unix-hash]
  "5.3.3.4.4": [cis.unix-token]
  "5.4.1.1":
    status: deviation
    title: Password expiry for all accounts
    reason: Root is exempt, because an expired password would block the logins between members.
    checks: [cis.password-age-default, cis.password-age]
  "5.4.1.3": [cis.password-warning]
  "5.4.1.4": [cis.password-hash, cis.stored-hashes]
  "5.4.1.5":
    status: deviation
    title: Inactivity lock for all accounts
    reason: Root is exempt, because a locked account would block the logins between members.
    checks: [cis.inactivity-default, cis.inactivity]
  "5.4.1.6": [cis.password-dates]
  "5.4.2.1": [cis.uid-zero]
  "5.4.2.2": [cis.primary-group-zero]
  "5.4.2.3": [cis.gid-zero]
  "5.4.2.4": [cis.root-password]
  "5.4.2.5":
    status: partly-covered
    reason: The default path is checked, not changes that root's own shell files make.
    checks: [cis.root-path]
  "5.4.2.6":
    status: deviation
    title: A umask of 027
    reason: Containers that are created with this umask get an /etc that only root can read, and lose name resolution.
  "5.4.2.7": [cis.system-shells]
  "5.4.2.8": [cis.service-passwords]
  "5.4.3.2": [cis.shell-timeout]
  "5.4.3.3":
    status: deviation
    title: A umask of 027
    reason: Containers that are created with this umask get an /etc that only root can read, and lose name resolution.
  "6.1.1.1": [cis.journal-service]
  "6.1.1.2":
    status: manual
    title: Who can read the journal
    reason: Review the members of the groups adm and systemd-journal.
  "6.1.1.3":
    status: manual
    title: Size and retention of the journal
    reason: Compare SystemMaxUse and MaxRetentionSec with your requirements.
  "6.1.1.4": [cis.single-syslog]
  "6.1.2.1.1": [cis.journal-upload-installed]
  "6.1.2.1.2":
    status: manual
    title: Certificates for the journal upload
    reason: Confirm the collector and the certificates in journal-upload.conf.
  "6.1.2.1.3": [cis.journal-upload]
  "6.1.2.1.4": [cis.journal-receiver]
  "6.1.2.2": [cis.journal-no-forwarding]
  "6.1.2.3": [cis.journal-compressed]
  "6.1.2.4": [cis.journal-persistent]
  "6.1.3.1":
    status: manual
    title: rsyslog as the logging system
    reason: Install rsyslog only if you have chosen it in place of the journal.
  "6.1.3.2": [cis.rsyslog-service]
  "6.1.3.3": [cis.rsyslog-input]
  "6.1.3.4": [cis.rsyslog-file-mode]
  "6.1.3.5":
    status: manual
    title: What rsyslog records
    reason: Compare its rules with your requirements.
  "6.1.3.6":
    status: manual
    title: Forwarding by rsyslog
    reason: Confirm that messages arrive at your collector.
  "6.1.3.7": [cis.rsyslog-receiver]
  "6.1.3.8":
    status: manual
    title: Log rotation
    reason: Compare the retention in /etc/logrotate.d with your requirements.
  "6.1.4.1":
    status: partly-covered
    reason: Only the modes in the first two levels of /var/log are checked.
    checks: [cis.log-permissions]
  "6.3.1": [cis.aide]
  "6.3.2": [cis.aide-schedule]
  "7.1.1": [cis.passwd-permissions]
  "7.1.2": [cis.passwd-backup-permissions]
  "7.1.3": [cis.group-permissions]
  "7.1.4": [cis.group-backup-permissions]
  "7.1.5": [cis.shadow-permissions]
  "7.1.6": [cis.shadow-backup-permissions]
  "7.1.7": [cis.gshadow-permissions]
  "7.1.8": [cis.gshadow-backup-permissions]
  "7.1.9": [cis.shells-permissions]
  "7.1.10": [cis.old-passwords-permissions]
  "7.1.11":
    status: partly-covered
    reason: Only the system directories are searched, not /mnt, guest storage or other mounts.
    checks: [cis.world-writable]
  "7.1.12":
    status: partly-covered
    reason: Only the system directories are searched, not /mnt, guest storage or other mounts.
    checks: [cis.unowned-files]
  "7.1.13":
    status: manual
    title: Setuid and setgid programs
    reason: Confirm that each one belongs to a package that you need.
  "7.2.1": [cis.shadowed-passwords]
  "7.2.2": [cis.empty-passwords]
  "7.2.3": [cis.primary-groups]
  "7.2.4": [cis.shadow-group]
  "7.2.5": [cis.unique-user-ids]
  "7.2.6": [cis.unique-group-ids]
  "7.2.7": [cis.unique-user-names]
  "7.2.8": [cis.unique-group-names]
  "7.2.9": [cis.home-directories]
  "7.2.10":
    status: partly-covered
    reason: Only /root and /home are searched, and owners are not compared. Proxmox VE needs /root/.forward for its notifications.
    checks: [cis.dot-files]
