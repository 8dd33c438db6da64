# Kernel modules and parameters.

- id: cis.module-cramfs
  title: The kernel cannot load cramfs
  problem: The kernel can load cramfs
  severity: low
  tags: [kernel]
  why: &module-why A device, a mount or a socket can make the kernel load a rarely used driver, including its vulnerabilities.
  require:
    - {module: cramfs, loaded: false, loadable: false}
  fix: auto

- id: cis.module-freevxfs
  title: The kernel cannot load freevxfs
  problem: The kernel can load freevxfs
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: freevxfs, loaded: false, loadable: false}
  fix: auto

- id: cis.module-hfs
  title: The kernel cannot load hfs
  problem: The kernel can load hfs
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: hfs, loaded: false, loadable: false}
  fix: auto

- id: cis.module-hfsplus
  title: The kernel cannot load hfsplus
  problem: The kernel can load hfsplus
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: hfsplus, loaded: false, loadable: false}
  fix: auto

- id: cis.module-jffs2
  title: The kernel cannot load jffs2
  problem: The kernel can load jffs2
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: jffs2, loaded: false, loadable: false}
  fix: auto

- id: cis.module-firewire-core
  title: The kernel cannot load firewire-core
  problem: The kernel can load firewire-core
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: firewire-core, loaded: false, loadable: false}
  fix: auto

- id: cis.module-usb-storage
  title: The kernel cannot load usb-storage
  problem: The kernel can load usb-storage
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: usb-storage, loaded: false, loadable: false}
  warning: USB disks and the virtual media of management controllers will no longer work
  fix:
    # An attached USB disk refuses the fix anyway. One that is unplugged, such as for rotation, cannot be identified.
    - unless_used: |
        awk '$1 !~ /^#/ { print $1; print $2 }' /etc/fstab $(find /etc -maxdepth 1 -name crypttab) |
          cat - $(find /etc/systemd/system -maxdepth 1 -type f -name '*.mount') | sed 's/^What=//' |
          grep -E '^((PART)?(UUID|LABEL)=|/dev/(disk/|sd))' | tr -d '"' | while read -r disk; do
            device=$(findfs "$disk" 2>/dev/null) && [ -e "$device" ] || echo "$disk"
          done
        mentions '(ID_BUS\}|SUBSYSTEMS|DRIVERS)=="usb.*(KERNEL=="sd|SUBSYSTEM=="block)|(KERNEL=="sd|SUBSYSTEM=="block).*=="usb' /etc/udev/rules.d
      problem: the node is set up for disks that may be USB disks and are not attached now
      advice: remove those entries if they are no longer needed, or waive the check for this node
    - auto

- id: cis.module-atm
  title: The kernel cannot load atm
  problem: The kernel can load atm
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: atm, loaded: false, loadable: false}
  fix: auto

- id: cis.module-can
  title: The kernel cannot load can
  problem: The kernel can load can
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: can, loaded: false, loadable: false}
  fix: auto

- id: cis.module-dccp
  title: The kernel cannot load dccp
  problem: The kernel can load dccp
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: dccp, loaded: false, loadable: false}
  fix: auto

- id: cis.module-rds
  title: The kernel cannot load rds
  problem: The kernel can load rds
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: rds, loaded: false, loadable: false}
  fix: auto

- id: cis.module-sctp
  title: The kernel cannot load sctp
  problem: The kernel can load sctp
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: sctp, loaded: false, loadable: false}
  deviation:
    reason: corosync uses SCTP as its transport
    when:
      - {file: /etc/corosync/corosync.conf, matches: {pattern: '^\s*knet_transport:\s*sctp', meaning: 'a link that uses SCTP'}}
  fix: auto

- id: cis.module-tipc
  title: The kernel cannot load tipc
  problem: The kernel can load tipc
  severity: low
  tags: [kernel]
  why: *module-why
  require:
    - {module: tipc, loaded: false, loadable: false}
  fix: auto

- id: cis.protected-hardlinks
  title: Users cannot create hard links to other users' files
  problem: Hard link protection is not enabled persistently
  severity: medium
  tags: [kernel]
  why: A hard link in a writable directory can trick a privileged program into changing another file.
  require:
    - {sysctl: fs.protected_hardlinks, equals: 1}
  fix: auto

- id: cis.ptrace-scope
  title: Processes can trace only their descendants
  problem: Process tracing is not restricted persistently
  severity: medium
  tags: [kernel]
  why: A compromised process could otherwise read the memory of its user's other processes.
  require:
    - {sysctl: kernel.yama.ptrace_scope, at_least: 1}
  fix: auto

- id: cis.setuid-core-dumps
  title: Setuid programs write no core dumps
  problem: Core dumps of setuid programs are not disabled persistently
  severity: low
  tags: [kernel]
  why: The memory of a privileged program can contain passwords and keys.
  require:
    - {sysctl: fs.suid_dumpable, equals: 0}
  fix: auto

- id: cis.kernel-log-access
  title: Only root can read the kernel log
  problem: Access to the kernel log is not restricted persistently
  severity: low
  tags: [kernel]
  why: The kernel log reveals addresses and details that help to exploit the kernel.
  require:
    - {sysctl: kernel.dmesg_restrict, equals: 1}
  fix: auto

- id: cis.kernel-pointers
  title: Kernel addresses are hidden from users
  problem: Kernel addresses are not hidden persistently
  severity: low
  tags: [kernel]
  why: Known kernel addresses make exploits more reliable.
  require:
    - {sysctl: kernel.kptr_restrict, at_least: 1}
  fix: auto

- id: cis.address-randomization
  title: Process memory layouts are randomized
  problem: Address space randomization is not enabled persistently
  severity: medium
  tags: [kernel]
  why: Random addresses make memory corruption harder to exploit.
  require:
    - {sysctl: kernel.randomize_va_space, equals: 2}
  fix: auto

- id: cis.apparmor-unconfined
  title: Unconfined users cannot choose an AppArmor profile
  problem: Unconfined users can switch to a permissive AppArmor profile
  severity: low
  tags: [kernel]
  why: A permissive profile can be used to bypass the restrictions on user namespaces.
  require:
    - {sysctl: kernel.apparmor_restrict_unprivileged_unconfined, equals: 1, if_missing: skip}
  advice: set the parameter in /etc/sysctl.d on a test node first, and confirm that unprivileged containers still start

- id: cis.ip-forwarding
  title: IPv4 forwarding is off
  problem: IPv4 forwarding is not disabled persistently
  severity: medium
  tags: [ip]
  why: &forwarding-why A node that forwards packets connects networks that should be separate, such as those of guests and management.
  require:
    - {sysctl: [net.ipv4.ip_forward, net.ipv4.conf.all.forwarding], equals: 0}
  deviation:
    reason: the node routes or translates IPv4 traffic for its guests
    when:
      - {routing: ipv4, used: true}
  warning: routed or NAT networks with IPv4 that are added later do not work until you remove the setting from /etc/sysctl.d/zz-holdfast.conf and turn forwarding on
  fix: auto

- id: cis.ip-forwarding-default
  title: IPv4 forwarding is off for new interfaces
  problem: IPv4 forwarding is not disabled persistently for new interfaces
  severity: low
  tags: [ip]
  why: *forwarding-why
  require:
    - {sysctl: net.ipv4.conf.default.forwarding, equals: 0}
  deviation:
    reason: the node routes or translates IPv4 traffic for its guests
    when:
      - {routing: ipv4, used: true}
  fix: auto

- id: cis.ip-forwarding-v6
  title: IPv6 forwarding is off
  problem: IPv6 forwarding is not disabled persistently
  severity: medium
  tags: [ip]
  why: *forwarding-why
  require:
    - {sysctl: net.ipv6.conf.all.forwarding, equals: 0, if_missing: skip}
  deviation:
    reason: the node routes IPv6 traffic for its guests
    when:
      - {routing: ipv6, used: true}
  warning: routed or NAT networks with IPv6 that are added later do not work until you remove the setting from /etc/sysctl.d/zz-holdfast.conf and turn forwarding on
  fix: auto

- id: cis.ip-forwarding-v6-default
  title: IPv6 forwarding is off for new interfaces
  problem: IPv6 forwarding is not disabled persistently for new interfaces
  severity: low
  tags: [ip]
  why: *forwarding-why
  require:
    - {sysctl: net.ipv6.conf.default.forwarding, equals: 0, if_missing: skip}
  deviation:
    reason: the node routes IPv6 traffic for its guests
    when:
      - {routing: ipv6, used: true}
  fix: auto

- id: cis.ipv4-send-redirects
  title: The node sends no ICMP redirects
  problem: Sending ICMP redirects is not disabled persistently
  severity: low
  tags: [ip]
  why: &redirects-why A forged ICMP redirect changes a host's routes and can divert its traffic.
  require:
    - {sysctl: net.ipv4.conf.all.send_redirects, interfaces: true, equals: 0}
  fix: auto

- id: cis.ipv4-send-redirects-default
  title: The node sends no ICMP redirects on new interfaces
  problem: Sending ICMP redirects is not disabled persistently on new interfaces
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv4.conf.default.send_redirects, equals: 0}
  fix: auto

- id: cis.ipv4-accept-redirects
  title: ICMP redirects are ignored
  problem: ICMP redirects are not ignored persistently
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv4.conf.all.accept_redirects, interfaces: true, equals: 0}
  fix: auto

- id: cis.ipv4-accept-redirects-default
  title: ICMP redirects are ignored on new interfaces
  problem: ICMP redirects are not ignored persistently on new interfaces
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv4.conf.default.accept_redirects, equals: 0}
  fix: auto

- id: cis.ipv4-gateway-redirects
  title: ICMP redirects from gateways are ignored
  problem: ICMP redirects from gateways are not ignored persistently
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv4.conf.all.secure_redirects, interfaces: true, equals: 0}
  fix: auto

- id: cis.ipv4-gateway-redirects-default
  title: ICMP redirects from gateways are ignored on new interfaces
  problem: ICMP redirects from gateways are not ignored persistently on new interfaces
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv4.conf.default.secure_redirects, equals: 0}
  fix: auto

- id: cis.ipv4-source-routes
  title: IPv4 source routes are rejected
  problem: IPv4 source routes are not rejected persistently
  severity: low
  tags: [ip]
  why: &source-why A source route lets the sender choose a path around filters.
  require:
    - {sysctl: net.ipv4.conf.all.accept_source_route, equals: 0}
  fix: auto

- id: cis.ipv4-source-routes-default
  title: IPv4 source routes are rejected on new interfaces
  problem: IPv4 source routes are not rejected persistently on new interfaces
  severity: low
  tags: [ip]
  why: *source-why
  require:
    - {sysctl: net.ipv4.conf.default.accept_source_route, equals: 0}
  fix: auto

- id: cis.ipv4-log-martians
  title: Packets with impossible addresses are logged
  problem: Logging of impossible addresses is not enabled persistently
  severity: low
  tags: [ip]
  why: &martians-why Such packets indicate address spoofing or a routing error.
  require:
    - {sysctl: net.ipv4.conf.all.log_martians, equals: 1}
  warning: &martians the kernel can also log ordinary ARP requests as 'martian source', for each guest interface with firewall=1
  fix: auto

- id: cis.ipv4-log-martians-default
  title: Packets with impossible addresses are logged on new interfaces
  problem: Logging of impossible addresses is not enabled persistently on new interfaces
  severity: low
  tags: [ip]
  why: *martians-why
  require:
    - {sysctl: net.ipv4.conf.default.log_martians, equals: 1}
  warning: *martians
  fix: auto

- id: cis.ipv6-accept-redirects
  title: ICMPv6 redirects are ignored
  problem: ICMPv6 redirects are not ignored persistently
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv6.conf.all.accept_redirects, interfaces: true, equals: 0, if_missing: skip}
  fix: auto

- id: cis.ipv6-accept-redirects-default
  title: ICMPv6 redirects are ignored on new interfaces
  problem: ICMPv6 redirects are not ignored persistently on new interfaces
  severity: low
  tags: [ip]
  why: *redirects-why
  require:
    - {sysctl: net.ipv6.conf.default.accept_redirects, equals: 0, if_missing: skip}
  fix: auto

- id: cis.ipv6-source-routes
  title: IPv6 source routes are rejected
  problem: IPv6 source routes are not rejected persistently
  severity: low
  tags: [ip]
  why: *source-why
  require:
    - {sysctl: net.ipv6.conf.all.accept_source_route, at_most: 0, if_missing: skip}
  fix: auto

- id: cis.ipv6-source-routes-default
  title: IPv6 source routes are rejected on new interfaces
  problem: IPv6 source routes are not rejected persistently on new interfaces
  severity: low
  tags: [ip]
  why: *source-why
  require:
    - {sysctl: net.ipv6.conf.default.accept_source_route, at_most: 0, if_missing: skip}
  fix: auto

- id: cis.ipv6-router-advertisements
  title: Router advertisements are ignored
  problem: Router advertisements are not ignored persistently
  severity: low
  tags: [ip]
  why: &advertisements-why Any host on the link, including a guest, can advertise itself as the node's router.
  require:
    - {sysctl: net.ipv6.conf.all.accept_ra, interfaces: true, equals: 0, if_missing: skip}
  deviation:
    reason: an interface is configured for router advertisements
    when:
      - {routing: ipv6, advertisements: configured}
  fix: auto

- id: cis.ipv6-router-advertisements-default
  title: Router advertisements are ignored on new interfaces
  problem: Router advertisements are not ignored persistently on new interfaces
  severity: low
  tags: [ip]
  why: *advertisements-why
  require:
    - {sysctl: net.ipv6.conf.default.accept_ra, equals: 0, if_missing: skip}
  deviation:
    reason: an interface is configured for router advertisements
    when:
      - {routing: ipv6, advertisements: configured}
  fix: auto

- id: cis.ipv4-invalid-icmp
  title: Invalid ICMP errors are not logged
  problem: Invalid ICMP errors are not ignored persistently
  severity: low
  tags: [ip]
  why: They could fill the log.
  require:
    - {sysctl: net.ipv4.icmp_ignore_bogus_error_responses, equals: 1}
  fix: auto

- id: cis.ipv4-broadcast-ping
  title: Pings to broadcast addresses get no reply
  problem: Pings to broadcast addresses are not ignored persistently
  severity: low
  tags: [ip]
  why: Replies to a forged broadcast amplify an attack on another host.
  require:
    - {sysctl: net.ipv4.icmp_echo_ignore_broadcasts, equals: 1}
  fix: auto

- id: cis.syn-cookies
  title: SYN cookies protect against connection floods
  problem: SYN cookies are not enabled persistently
  severity: medium
  tags: [ip]
  why: Without them, half-open connections can block SSH and the API.
  require:
    - {sysctl: net.ipv4.tcp_syncookies, equals: 1}
  fix: auto

- id: cis.wireless
  title: The node has no wireless interface
  problem: The node has a wireless interface
  severity: low
  tags: [ip]
  why: A wireless link bypasses the wired network and its filters.
  require:
    - {file: /sys/class/net/*/wireless, exists: false}
  advice: disable the adapter in the firmware, or block its driver in /etc/modprobe.d
