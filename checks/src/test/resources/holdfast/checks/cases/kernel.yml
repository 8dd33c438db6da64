# The value of "tests:" for the checks in library/checks/kernel.yml.

cis.module-cramfs:
  - {then: pass, given: [{module: cramfs, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: cramfs, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: cramfs, loaded: true, loadable: false}]}

cis.module-freevxfs:
  - {then: pass, given: [{module: freevxfs, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: freevxfs, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: freevxfs, loaded: true, loadable: false}]}

cis.module-hfs:
  - {then: pass, given: [{module: hfs, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: hfs, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: hfs, loaded: true, loadable: false}]}

cis.module-hfsplus:
  - {then: pass, given: [{module: hfsplus, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: hfsplus, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: hfsplus, loaded: true, loadable: false}]}

cis.module-jffs2:
  - {then: pass, given: [{module: jffs2, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: jffs2, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: jffs2, loaded: true, loadable: false}]}

cis.module-firewire-core:
  - {then: pass, given: [{module: firewire-core, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: firewire-core, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: firewire-core, loaded: true, loadable: false}]}

cis.module-usb-storage:
  - {then: pass, given: [{module: usb-storage, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: usb-storage, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: usb-storage, loaded: true, loadable: false}]}

cis.module-atm:
  - {then: pass, given: [{module: atm, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: atm, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: atm, loaded: true, loadable: false}]}

cis.module-can:
  - {then: pass, given: [{module: can, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: can, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: can, loaded: true, loadable: false}]}

cis.module-dccp:
  - {then: pass, given: [{module: dccp, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: dccp, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: dccp, loaded: true, loadable: false}]}

cis.module-rds:
  - {then: pass, given: [{module: rds, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: rds, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: rds, loaded: true, loadable: false}]}

cis.module-tipc:
  - {then: pass, given: [{module: tipc, loaded: false, loadable: false}]}
  - {then: fail, given: [{module: tipc, loaded: false, loadable: true, blacklisted: true}]}
  - {then: fail, given: [{module: tipc, loaded: true, loadable: false}]}

cis.module-sctp:
  - {then: pass, given: [{module: sctp, loaded: false, loadable: false}, {file: /etc/corosync/corosync.conf, exists: false}]}

cis.protected-hardlinks:
  - {then: pass, given: [{sysctl: fs.protected_hardlinks, value: 1}]}
  - {then: fail, given: [{sysctl: fs.protected_hardlinks, value: 0}]}

cis.ptrace-scope:
  - {then: pass, given: [{sysctl: kernel.yama.ptrace_scope, value: 1}]}
  - {then: pass, given: [{sysctl: kernel.yama.ptrace_scope, value: 3}]}
  - {then: fail, given: [{sysctl: kernel.yama.ptrace_scope, value: 0}]}

cis.setuid-core-dumps:
  - {then: pass, given: [{sysctl: fs.suid_dumpable, value: 0}]}
  - {then: fail, given: [{sysctl: fs.suid_dumpable, value: 1}]}
  - {then: fail, given: [{sysctl: fs.suid_dumpable, value: 2}]}

cis.kernel-log-access:
  - {then: pass, given: [{sysctl: kernel.dmesg_restrict, value: 1}]}
  - {then: fail, given: [{sysctl: kernel.dmesg_restrict, value: 0}]}

cis.kernel-pointers:
  - {then: pass, given: [{sysctl: kernel.kptr_restrict, value: 1}]}
  - {then: pass, given: [{sysctl: kernel.kptr_restrict, value: 2}]}
  - {then: fail, given: [{sysctl: kernel.kptr_restrict, value: 0}]}

cis.address-randomization:
  - {then: pass, given: [{sysctl: kernel.randomize_va_space, value: 2}]}
  - {then: fail, given: [{sysctl: kernel.randomize_va_space, value: 0}]}
  - {then: fail, given: [{sysctl: kernel.randomize_va_space, value: 1}]}

cis.apparmor-unconfined:
  - {then: pass, given: [{sysctl: kernel.apparmor_restrict_unprivileged_unconfined, value: 1}]}
  - {then: fail, given: [{sysctl: kernel.apparmor_restrict_unprivileged_unconfined, value: 0}]}

cis.ip-forwarding:
  - {then: pass, given: [{sysctl: [net.ipv4.ip_forward, net.ipv4.conf.all.forwarding], value: 0}, {routing: ipv4, used: false}]}

cis.ip-forwarding-default:
  - {then: pass, given: [{routing: ipv4, used: false}, {sysctl: net.ipv4.conf.default.forwarding, value: 0}]}
  - {then: fail, given: [{routing: ipv4, used: false}, {sysctl: net.ipv4.conf.default.forwarding, value: 1}]}
  - {then: skip, given: [{routing: ipv4, used: true}, {sysctl: net.ipv4.conf.default.forwarding, value: 1}]}

cis.ip-forwarding-v6:
  - {then: pass, given: [{routing: ipv6, used: false}, {sysctl: net.ipv6.conf.all.forwarding, value: 0}]}
  - {then: fail, given: [{routing: ipv6, used: false}, {sysctl: net.ipv6.conf.all.forwarding, value: 1}]}
  - {then: skip, given: [{routing: ipv6, used: true}, {sysctl: net.ipv6.conf.all.forwarding, value: 1}]}

cis.ip-forwarding-v6-default:
  - {then: pass, given: [{routing: ipv6, used: false}, {sysctl: net.ipv6.conf.default.forwarding, value: 0}]}
  - {then: fail, given: [{routing: ipv6, used: false}, {sysctl: net.ipv6.conf.default.forwarding, value: 1}]}
  - {then: skip, given: [{routing: ipv6, used: true}, {sysctl: net.ipv6.conf.default.forwarding, value: 1}]}

cis.ipv4-send-redirects-default:
  - {then: pass, given: [{sysctl: net.ipv4.conf.default.send_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.default.send_redirects, value: 1}]}

cis.ipv4-accept-redirects-default:
  - {then: pass, given: [{sysctl: net.ipv4.conf.default.accept_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.default.accept_redirects, value: 1}]}

cis.ipv4-gateway-redirects-default:
  - {then: pass, given: [{sysctl: net.ipv4.conf.default.secure_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.default.secure_redirects, value: 1}]}

cis.ipv4-source-routes:
  - {then: pass, given: [{sysctl: net.ipv4.conf.all.accept_source_route, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.all.accept_source_route, value: 1}]}

cis.ipv4-source-routes-default:
  - {then: pass, given: [{sysctl: net.ipv4.conf.default.accept_source_route, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.default.accept_source_route, value: 1}]}

cis.ipv4-log-martians:
  - {then: pass, given: [{sysctl: net.ipv4.conf.all.log_martians, value: 1}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.all.log_martians, value: 0}]}

cis.ipv4-log-martians-default:
  - {then: pass, given: [{sysctl: net.ipv4.conf.default.log_martians, value: 1}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.default.log_martians, value: 0}]}

cis.ipv6-accept-redirects-default:
  - {then: pass, given: [{sysctl: net.ipv6.conf.default.accept_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.default.accept_redirects, value: 1}]}

cis.ipv6-source-routes:
  - {then: pass, given: [{sysctl: net.ipv6.conf.all.accept_source_route, value: 0}]}
  - {then: pass, given: [{sysctl: net.ipv6.conf.all.accept_source_route, value: -1}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.all.accept_source_route, value: 1}]}

cis.ipv6-source-routes-default:
  - {then: pass, given: [{sysctl: net.ipv6.conf.default.accept_source_route, value: 0}]}
  - {then: pass, given: [{sysctl: net.ipv6.conf.default.accept_source_route, value: -1}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.default.accept_source_route, value: 1}]}

cis.ipv4-invalid-icmp:
  - {then: pass, given: [{sysctl: net.ipv4.icmp_ignore_bogus_error_responses, value: 1}]}
  - {then: fail, given: [{sysctl: net.ipv4.icmp_ignore_bogus_error_responses, value: 0}]}

cis.ipv4-broadcast-ping:
  - {then: pass, given: [{sysctl: net.ipv4.icmp_echo_ignore_broadcasts, value: 1}]}
  - {then: fail, given: [{sysctl: net.ipv4.icmp_echo_ignore_broadcasts, value: 0}]}

cis.syn-cookies:
  - {then: pass, given: [{sysctl: net.ipv4.tcp_syncookies, value: 1}]}
  - {then: fail, given: [{sysctl: net.ipv4.tcp_syncookies, value: 0}]}

cis.wireless:
  - {then: pass, given: [{file: "/sys/class/net/*/wireless", exists: false}]}
  - {then: fail, given: [{file: "/sys/class/net/*/wireless", type: directory}]}

