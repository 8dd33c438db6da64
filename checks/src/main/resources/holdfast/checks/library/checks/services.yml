# Servers, clients, time and scheduled jobs. No fix stops a server that guests or storages may depend on.

- id: cis.server-automounter
  title: The node runs no automounter
  problem: The node runs an automounter
  severity: medium
  tags: [services]
  why: &server-why Every server on a hypervisor is a possible route to all of its guests.
  require:
    - {unit: autofs.service, active: false, enabled: false}
  advice: first move the storages and bind mounts that it provides to /etc/fstab, then disable it, or waive the check

- id: cis.server-avahi
  title: The node runs no Avahi daemon
  problem: The node runs an Avahi daemon
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: [avahi-daemon.socket, avahi-daemon.service], active: false, enabled: false}
  fix:
    - unless_used: |
        mentions '^\s*enable-reflector\s*=\s*yes|<service>' /etc/avahi/avahi-daemon.conf /etc/avahi/services || exit
        mentions '/avahi-daemon\b' /etc/pve/nodes/*/lxc || exit
        # A name in .local that only Avahi resolves.
        grep -qs '^hosts:.*mdns' /etc/nsswitch.conf || exit 0
        grep -hsv '^\s*#' /etc/pve/storage.cfg /etc/pve/corosync.conf /etc/fstab /etc/chrony/chrony.conf |
          grep -oE '\b[A-Za-z0-9-]+\.local\b' | sort -u | while read -r name; do
            getent -s 'files dns' ahosts "$name" >/dev/null || echo "the name $name"
          done
      problem: Avahi publishes services or resolves names for
      advice: replace it with DNS entries, or waive the check for this node
    - auto

- id: cis.server-dhcp
  title: The node runs no DHCP server
  problem: The node runs a DHCP server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: [isc-dhcp-server.service, isc-dhcp-server6.service, kea-dhcp4-server.service, kea-dhcp6-server.service, kea-dhcp-ddns-server.service], active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-dns
  title: The node runs no BIND server
  problem: The node runs a BIND server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: named.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-dnsmasq
  title: The node runs no dnsmasq server outside SDN
  problem: The node runs a dnsmasq server outside SDN
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: dnsmasq.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-ftp
  title: The node runs no FTP server
  problem: The node runs an FTP server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: [vsftpd.service, proftpd.service, pure-ftpd.service], active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-ldap
  title: The node runs no LDAP server
  problem: The node runs an LDAP server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: slapd.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-imap
  title: The node runs no IMAP or POP3 server
  problem: The node runs an IMAP or POP3 server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: [dovecot.socket, dovecot.service], active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-nfs
  title: The node runs no NFS server
  problem: The node runs an NFS server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: nfs-server.service, active: false, enabled: false}
  advice: &storage-advice guests whose disks or mounts are on its shares lose them when it stops, so move those and all other clients first, or waive the check

- id: cis.server-nis
  title: The node runs no NIS server
  problem: The node runs a NIS server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: ypserv.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-printing
  title: The node runs no CUPS server
  problem: The node runs a CUPS server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: [cups.socket, cups.service], active: false, enabled: false}
  fix:
    - unless_used: "[ ! -e /etc/cups/printers.conf ] || sed -n 's/^<\\(Default\\)\\?Printer \\(.*\\)>$/\\2/p' /etc/cups/printers.conf"
      problem: CUPS serves these printers
      advice: move the printers to a guest, or waive the check for this node
    - auto

- id: cis.server-samba
  title: The node runs no Samba server
  problem: The node runs a Samba server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: smbd.service, active: false, enabled: false}
  advice: *storage-advice

- id: cis.server-snmp
  title: The node runs no SNMP agent
  problem: The node runs an SNMP agent
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: snmpd.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-tftp
  title: The node runs no TFTP server
  problem: The node runs a TFTP server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: tftpd-hpa.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-proxy
  title: The node runs no Squid proxy
  problem: The node runs a Squid proxy
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: squid.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-web
  title: The node runs no Apache or nginx server
  problem: The node runs an Apache or nginx server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: [apache2.service, nginx.service], active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-xinetd
  title: The node runs no xinetd server
  problem: The node runs an xinetd server
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: xinetd.service, active: false, enabled: false}
  advice: move the service to a guest and disable it here, or waive the check

- id: cis.server-telnet
  title: The node runs no telnet server
  problem: The node runs a telnet server
  severity: high
  tags: [services]
  why: Telnet sends passwords unencrypted.
  require:
    - {package: [telnetd, inetutils-telnetd, telnetd-ssl], installed: false}
    - {listening: tcp/23, exists: false}
  advice: remove the telnet server, and use SSH

- id: cis.bluetooth
  title: The Bluetooth service is off
  problem: The Bluetooth service is on
  severity: low
  tags: [services]
  why: *server-why
  require:
    - {unit: bluetooth.service, active: false, enabled: false}
  fix:
    - unless_used: |
        for device in /var/lib/bluetooth/*/*:*/info; do [ ! -e "$device" ] || echo "the device $(basename "${device%/info}")"; done
        mentions '/run/dbus\b' /etc/pve/nodes/*/lxc
      problem: paired devices, or containers that share the node's D-Bus, need the Bluetooth service
      advice: remove them, or waive the check for this node
    - auto

- id: cis.server-rsync
  title: The node runs no rsync daemon
  problem: The node runs an rsync daemon
  severity: medium
  tags: [services]
  why: *server-why
  require:
    - {unit: rsync.service, active: false}
    - any: [{unit: rsync.service, enabled: false}, {file: /etc/rsyncd.conf, exists: false}]
      failure: rsync.service is enabled, and has a configuration
    - {listening: tcp/873, exists: false}
    - {listening: "*", where: {program: rsync, port: {not_equals: 873}}, exists: false}
  advice: "stop the unit or inetd entry that starts it, usually with: systemctl disable --now rsync"

- id: cis.mail-local
  title: The mail server accepts local connections only
  problem: The mail server listens on the network
  severity: medium
  tags: [services]
  why: A node only sends notifications and has no reason to receive mail.
  require:
    - {listening: [tcp/25, tcp/465, tcp/587], where: {loopback: false}, exists: false}
  advice: set inet_interfaces = loopback-only in /etc/postfix/main.cf, and restart postfix

- id: cis.client-nis
  title: The node has no NIS client
  problem: The NIS client is installed
  severity: low
  tags: [services]
  why: &client-why A node does not need this client, and its protocol can send passwords unencrypted.
  require:
    - {package: nis, installed: false}
  advice: apt remove nis

- id: cis.client-rsh
  title: The node has no rsh client
  problem: The rsh client is installed
  severity: low
  tags: [services]
  why: *client-why
  require:
    - {package: rsh-client, installed: false}
  fix: auto

- id: cis.client-talk
  title: The node has no talk client
  problem: The talk client is installed
  severity: low
  tags: [services]
  why: *client-why
  require:
    - {package: talk, installed: false}
  fix: auto

- id: cis.client-telnet
  title: The node has no telnet client
  problem: The telnet client is installed
  severity: low
  tags: [services]
  why: *client-why
  require:
    - {package: [telnet, inetutils-telnet], installed: false}
  advice: apt remove telnet inetutils-telnet

- id: cis.client-ldap
  title: The node has no LDAP client
  problem: The LDAP client is installed
  severity: low
  tags: [services]
  why: *client-why
  require:
    - {package: ldap-utils, installed: false}
  fix:
    # Such a command can be a compiled program, so a search of its text is not enough.
    - unless_used: mentions '(?i)^\s*Authorized(Keys|Principals)Command[\s=]+(?!none\b|"?/usr/bin/sss_ssh_)[^\s=]' /etc/ssh/sshd_config /etc/ssh/sshd_config.d
      problem: sshd looks up keys with a command that may need ldap-utils
      advice: if that command does not use ldapsearch, remove the package manually; otherwise waive the check for this node
    - auto

- id: cis.client-ftp
  title: The node has no FTP client
  problem: The FTP client is installed
  severity: low
  tags: [services]
  why: *client-why
  require:
    - {package: [ftp, tnftp], installed: false}
  advice: apt remove ftp tnftp

- id: cis.timesyncd-servers
  title: systemd-timesyncd has explicit servers
  problem: systemd-timesyncd uses default servers
  severity: low
  tags: [time]
  why: &time-why Logs, tickets, certificates and Ceph depend on correct clocks.
  applies_to:
    when:
      - {package: systemd-timesyncd, installed: true}
  require:
    - {setting: NTP, in: timesyncd, matches: {pattern: '\S', meaning: 'any text'}}
  advice: set NTP in /etc/systemd/timesyncd.conf, or install chrony as Proxmox VE recommends

- id: cis.timesyncd-service
  title: systemd-timesyncd runs and starts at boot
  problem: systemd-timesyncd is stopped or disabled
  severity: low
  tags: [time]
  why: *time-why
  applies_to:
    when:
      - {package: systemd-timesyncd, installed: true}
  require:
    - {unit: systemd-timesyncd.service, active: true, enabled: true}
  advice: systemctl enable --now systemd-timesyncd

- id: cis.chrony-user
  title: chronyd runs without root privileges
  problem: chronyd runs as another user than _chrony
  severity: low
  tags: [time]
  why: chronyd processes packets from the network.
  applies_to:
    when:
      - {unit: chrony.service, active: true}
  require:
    - {file: /run/chrony/chronyd.sock, owner: _chrony}
  advice: remove the user directive from chrony.conf and the option -u from /etc/default/chrony

- id: cis.chrony-service
  title: chrony runs and starts at boot
  problem: chrony is stopped or disabled
  severity: low
  tags: [time]
  why: *time-why
  applies_to:
    when:
      - {package: chrony, installed: true}
  require:
    - {unit: chrony.service, active: true, enabled: true}
  advice: systemctl enable --now chrony

- id: cis.cron-service
  title: cron runs and starts at boot
  problem: cron is stopped or disabled
  severity: low
  tags: [cron]
  why: Maintenance jobs such as ZFS scrubs are started by cron.
  applies_to:
    when:
      - {package: cron, installed: true}
  require:
    - {unit: cron.service, active: true, enabled: true}
  fix: auto

- id: cis.crontab-permissions
  title: Permissions of /etc/crontab are at most 0600
  problem: Wrong owner or excessive permissions on /etc/crontab
  severity: low
  tags: [permissions]
  why: &cron-why These jobs run as root, and their commands can contain credentials.
  require:
    - {file: /etc/crontab, owner: root, group: root, max_mode: "0600", if_missing: skip}
  fix: auto

- id: cis.cron-hourly-permissions
  title: Permissions of /etc/cron.hourly are at most 0700
  problem: Wrong owner or excessive permissions on /etc/cron.hourly
  severity: low
  tags: [permissions]
  why: *cron-why
  require:
    - {file: /etc/cron.hourly, owner: root, group: root, max_mode: "0700", if_missing: skip}
  fix: auto

- id: cis.cron-daily-permissions
  title: Permissions of /etc/cron.daily are at most 0700
  problem: Wrong owner or excessive permissions on /etc/cron.daily
  severity: low
  tags: [permissions]
  why: *cron-why
  require:
    - {file: /etc/cron.daily, owner: root, group: root, max_mode: "0700", if_missing: skip}
  fix: auto

- id: cis.cron-weekly-permissions
  title: Permissions of /etc/cron.weekly are at most 0700
  problem: Wrong owner or excessive permissions on /etc/cron.weekly
  severity: low
  tags: [permissions]
  why: *cron-why
  require:
    - {file: /etc/cron.weekly, owner: root, group: root, max_mode: "0700", if_missing: skip}
  fix: auto

- id: cis.cron-monthly-permissions
  title: Permissions of /etc/cron.monthly are at most 0700
  problem: Wrong owner or excessive permissions on /etc/cron.monthly
  severity: low
  tags: [permissions]
  why: *cron-why
  require:
    - {file: /etc/cron.monthly, owner: root, group: root, max_mode: "0700", if_missing: skip}
  fix: auto

- id: cis.cron-yearly-permissions
  title: Permissions of /etc/cron.yearly are at most 0700
  problem: Wrong owner or excessive permissions on /etc/cron.yearly
  severity: low
  tags: [permissions]
  why: *cron-why
  require:
    - {file: /etc/cron.yearly, owner: root, group: root, max_mode: "0700", if_missing: skip}
  fix: auto

- id: cis.cron-d-permissions
  title: Permissions of /etc/cron.d are at most 0700
  problem: Wrong owner or excessive permissions on /etc/cron.d
  severity: low
  tags: [permissions]
  why: *cron-why
  require:
    - {file: /etc/cron.d, owner: root, group: root, max_mode: "0700", if_missing: skip}
  fix: auto

- id: cis.cron-users
  title: Only listed users can schedule cron jobs
  problem: The list of users who can schedule cron jobs is missing or unprotected
  severity: low
  tags: [cron]
  why: &jobs-why A scheduled job lets an intruder keep access.
  applies_to:
    when:
      - {package: cron, installed: true}
  require:
    - {file: /etc/cron.allow, owner: root, group: {one_of: [crontab, root]}, max_mode: "0640", template: "root"}
    - {file: /etc/cron.deny, owner: root, group: {one_of: [crontab, root]}, max_mode: "0640", if_missing: pass}
    # crontab reads the list with this group, and refuses every user but root if it cannot.
    - {file: /etc/cron.allow, where: {matches: &others {pattern: '^\s*([^#r\s]|r[^o]|ro[^o]|roo[^t]|root\S)', meaning: 'a user other than root'}}, group: crontab, min_mode: "0040", if_missing: pass}
  fix:
    - unless_used: |
        [ -e /etc/cron.allow ] || for file in /var/spool/cron/crontabs/*; do
          name=${file##*/}
          if [ "$name" != root ] && getent passwd "$name" >/dev/null && ! grep -qsxF "$name" /etc/cron.deny; then echo "$name"; fi
        done
      problem: a new /etc/cron.allow would keep these users from listing and editing their crontabs
      advice: create /etc/cron.allow with root and these users, one per line, then run the fix again
    - unless_used: |
        [ -z "$(find /etc/cron.allow ! -perm -004 \( ! -group crontab -o ! -perm -040 \) 2>/dev/null)" ] || sed -E '/^\s*(#|root\s*$|$)/d' /etc/cron.allow
      problem: /etc/cron.allow has no effect now, so the fix would let these users schedule jobs
      advice: "remove them from the file, or admit them: chgrp crontab /etc/cron.allow && chmod 640 /etc/cron.allow"
    - ends: scheduling of cron jobs
      for: '[ -e /etc/cron.allow ] || people'
    - auto

- id: cis.at-users
  title: Only listed users can schedule at jobs
  problem: The list of users who can schedule at jobs is missing or unprotected
  severity: low
  tags: [cron]
  why: *jobs-why
  applies_to:
    when:
      - {package: at, installed: true}
  require:
    - {file: /etc/at.allow, owner: root, group: {one_of: [daemon, root]}, max_mode: "0640", template: "root"}
    - {file: /etc/at.deny, owner: root, group: {one_of: [daemon, root]}, max_mode: "0640", if_missing: pass}
    - {file: /etc/at.allow, where: {matches: *others}, group: daemon, min_mode: "0040", if_missing: pass}
  fix:
    - unless_used: "[ -e /etc/at.allow ] || find /var/spool/cron/atjobs -type f ! -name '.*' ! -user root -printf '%u\\n'"
      problem: a new /etc/at.allow would keep these users from listing and removing their jobs
      advice: create /etc/at.allow with root and these users, one per line, then run the fix again
    - unless_used: |
        [ -z "$(find /etc/at.allow ! -perm -004 \( ! -group daemon -o ! -perm -040 \) 2>/dev/null)" ] || sed -E '/^\s*(#|root\s*$|$)/d' /etc/at.allow
      problem: /etc/at.allow has no effect now, so the fix would let these users schedule jobs
      advice: "remove them from the file, or admit them: chgrp daemon /etc/at.allow && chmod 640 /etc/at.allow"
    - ends: scheduling of at jobs
      for: '[ -e /etc/at.allow ] || people'
    - auto

- id: cis.single-firewall
  title: No second firewall manages the rules
  problem: A second firewall service is active or enabled
  severity: medium
  tags: [firewall]
  why: Two services that manage the packet filter overwrite each other's rules.
  applies_to:
    when:
      - {package: pve-firewall, installed: true}
  require:
    - {unit: [ufw.service, firewalld.service, nftables.service, netfilter-persistent.service], active: false, enabled: false}
  advice: first add the admin networks, the members and your own address to the IP set 'management'; then copy the service's rules to the Proxmox VE firewall and its NAT rules for guests to /etc/network/interfaces; then disable the service without deleting its rules, and keep your session open until a new login works
