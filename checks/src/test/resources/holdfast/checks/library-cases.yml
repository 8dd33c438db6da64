# The value of "tests:" for checks of the library. They are kept here so that a scan does not have to load them.

cis.shell-timeout:
  - {then: pass, given: [{session: timeout, value: 900, readonly: true, exported: true}]}
  - {then: pass, given: [{session: timeout, value: 60, readonly: true, exported: true}]}
  - {then: fail, given: [{session: timeout, value: 901, readonly: true, exported: true}]}
  - {then: fail, given: [{session: timeout, value: unlimited, readonly: true, exported: true}]}
  - {then: fail, given: [{session: timeout, value: 900, readonly: false, exported: true}]}
  - {then: fail, given: [{session: timeout, value: 900, readonly: true, exported: false}]}
  - {then: fail, given: [{session: timeout, exists: false}, {file: [/etc/profile, "/etc/profile.d/*.sh"], content: "# typeset -xr TMOUT=900"}]}

cis.root-path:
  - {then: pass, given: [&safe {file: [/usr/local/sbin, /usr/local/bin, /usr/sbin, /usr/bin], type: directory, owner: root, mode: "0755"}, &path {setting: ENV_SUPATH, in: login.defs, value: "PATH=/usr/sbin:/usr/bin"}]}
  - {then: pass, given: [*safe, {setting: ENV_SUPATH, in: login.defs, value: "/usr/sbin:/usr/bin"}]}
  - {then: fail, given: [*safe, {setting: ENV_SUPATH, in: login.defs, value: "PATH=/usr/bin:"}]}
  - {then: fail, given: [*safe, {setting: ENV_SUPATH, in: login.defs, value: "PATH=/usr/bin::/bin"}]}
  - {then: fail, given: [*safe, {setting: ENV_SUPATH, in: login.defs, value: "PATH=.:/usr/bin"}]}
  - {then: fail, given: [*safe, {setting: ENV_SUPATH, in: login.defs, value: ".:/usr/bin"}]}
  - {then: fail, given: [*safe, {setting: ENV_SUPATH, in: login.defs, value: ":/usr/bin"}]}
  - {then: fail, given: [*safe, *path, {file: /usr/local/bin, type: directory, owner: root, mode: "2775"}]}

cis.core-limit:
  - {then: pass, given: [&zero {file: /etc/security/limits.conf, content: "* hard core 0 # none"}, &no-limits {file: "/etc/security/limits.d/*.conf", exists: false}, {session: core, domain: "*", value: 0}, &sshd-limits {setting: pam_limits.so, in: pam/sshd}, &login-limits {setting: pam_limits.so, in: pam/login}]}
  - {then: pass, given: [&comment {file: /etc/security/limits.conf, content: "#* hard core 0"}, {file: "/etc/security/limits.d/*.conf", content: "*\t-\tcore\t0"}, {session: core, domain: "*", value: 0}, *sshd-limits, *login-limits]}
  - {then: fail, given: [*comment, *no-limits, {session: core, exists: false}, *sshd-limits, *login-limits]}
  - {then: fail, given: [{file: /etc/security/limits.conf, content: "* soft core 0"}, *no-limits, {session: core, exists: false}, *sshd-limits, *login-limits]}
  - {then: fail, given: [*zero, &debian {file: "/etc/security/limits.d/*.conf", content: "* hard core infinity"}, {file: "/etc/security/limits.d/[a-z]*.conf", exists: false}, {session: core, domain: "*", value: unlimited}, *sshd-limits, *login-limits]}
  - {then: pass, given: [*comment, *debian, &later {file: ["/etc/security/limits.d/*.conf", "/etc/security/limits.d/[a-z]*.conf"], content: "* hard core 0"}, {session: core, domain: "*", value: 0}, *sshd-limits, *login-limits]}
  - {then: fail, given: [*comment, *debian, *later, {file: "/etc/security/limits.d/[a-z]*.conf", content: " * - core 100"}, {session: core, domain: "*", value: 100}, *sshd-limits, *login-limits]}
  - {then: pass, given: [*comment, *debian, {file: "/etc/security/limits.d/*.conf", content: "* hard core 0"}, {session: core, domain: "*", value: 0}, *sshd-limits, *login-limits]}
  - {then: fail, given: [*zero, *no-limits, {session: core, domain: "*", value: 0}, {session: core, domain: ops, value: unlimited}, *sshd-limits, *login-limits]}
  - {then: fail, given: [*zero, *no-limits, {session: core, domain: "*", value: 0}, {setting: pam_limits.so, in: pam/sshd, exists: false}, *login-limits]}

cis.banner-motd:
  - {then: pass, given: [&no-motd {file: /etc/motd, exists: false}, &no-parts {file: ["/etc/motd.d/*", "/run/motd.d/*", "/usr/lib/motd.d/*"], exists: false}, &no-script {file: "/etc/update-motd.d/*", path: /etc/update-motd.d/10-uname, type: file, mode: "0644", content: uname -snrvm}, &no-output {file: /run/motd.dynamic, content: ""}]}
  - {then: fail, given: [{file: /etc/motd, content: The programs included with the Debian GNU/Linux system}, *no-parts, *no-script, *no-output]}
  - {then: fail, given: [*no-motd, *no-parts, {file: "/etc/update-motd.d/*", path: /etc/update-motd.d/10-uname, type: file, mode: "0755", content: uname -snrvm}, *no-output]}
  - {then: fail, given: [*no-motd, *no-parts, *no-script, {file: /run/motd.dynamic, content: "Linux pve1 6.8.12-9"}]}

cis.banner-network:
  - {then: fail, given: [{file: /etc/issue.net, content: "Proxmox VE 9.1, Linux 6.17"}]}
  - {then: pass, given: [{file: /etc/issue.net, content: 'Authorized use of \n only'}]}
  - {then: pass, given: [{file: /etc/issue.net, content: 'pve.example.com: authorized use only, see policy 4.2'}]}
  - {then: fail, given: [{file: /etc/issue.net, content: 'Welcome to Proxmox VE 8.4.21'}]}
  - {then: fail, given: [{file: /etc/issue.net, content: 'Kernel \r'}]}
  - {then: fail, given: [{file: /etc/issue.net, content: " \n"}]}
  - {then: fail, given: [{file: /etc/issue.net, exists: false}]}

cis.banner-console:
  - {then: pass, given: [{file: /etc/issue, content: Authorized use only}, {file: "/etc/issue.d/*.issue", exists: false}]}
  - {then: skip, given: [{file: /etc/issue, content: Welcome to the Proxmox Virtual Environment}, {unit: pvebanner.service, enabled: true}]}
  - {then: skip, given: [&issue {file: /etc/issue, content: Debian 13}, {unit: pvebanner.service, enabled: true}]}
  - {then: fail, given: [*issue, {unit: pvebanner.service, enabled: false}]}

cis.rsyslog-file-mode:
  - {then: pass, given: [{unit: rsyslog.service, active: true, enabled: true}, {file: /etc/rsyslog.conf, content: "module(load=\"builtin:omfile\" fileCreateMode=\"0640\")"}, {file: "/etc/rsyslog.d/*.conf", exists: false}]}
  - {then: pass, given: [&on {unit: rsyslog.service, active: true}, &mode {file: /etc/rsyslog.conf, content: "$FileCreateMode 0640"}, &no-rules {file: "/etc/rsyslog.d/*.conf", exists: false}]}
  - {then: pass, given: [*on, {file: /etc/rsyslog.conf, content: "# $FileCreateMode 0644"}, {file: "/etc/rsyslog.d/*.conf", content: "$filecreatemode 0600"}]}
  - {then: fail, given: [*on, {file: /etc/rsyslog.conf, content: "$FileCreateMode 0644"}, *no-rules]}
  - {then: fail, given: [*on, {file: /etc/rsyslog.conf, content: "$Umask 0022"}, *no-rules]}
  - {then: fail, given: [*on, *mode, {file: "/etc/rsyslog.d/*.conf", content: 'action(type="omfile" fileCreateMode="0660")'}]}
  - {then: skip, given: [{unit: rsyslog.service, active: false}]}

cis.rsyslog-receiver:
  - {then: pass, given: [&running {unit: rsyslog.service, active: true}, &closed {listening: "*", exists: false}, &none {file: "/etc/rsyslog.d/*.conf", exists: false}, {file: /etc/rsyslog.conf, content: '#module(load="imudp")'}]}
  - {then: fail, given: [*running, *closed, *none, {file: /etc/rsyslog.conf, content: 'input(type="imtcp" port="50514")'}]}
  - {then: fail, given: [*running, *closed, *none, {file: /etc/rsyslog.conf, content: "$ModLoad imudp"}]}

cis.sshd-pending-logins:
  - {then: pass, given: [{sshd: MaxStartups, value: "10:30:60"}]}
  - {then: pass, given: [{sshd: MaxStartups, value: "5:100:9"}]}
  - {then: fail, given: [{sshd: MaxStartups, value: "10:30:100"}]}
  - {then: fail, given: [{sshd: MaxStartups, value: "11:30:60"}]}
  - {then: fail, given: [{sshd: MaxStartups, value: "10:29:60"}]}
  - {then: fail, given: [{sshd: MaxStartups, value: "10:30:61"}]}

cis.module-sctp:
  - {then: skip, given: [&sctp {module: sctp, loaded: true, loadable: true}, {file: /etc/corosync/corosync.conf, content: "  knet_transport: sctp"}]}
  - {then: fail, given: [*sctp, {file: /etc/corosync/corosync.conf, content: "  knet_transport: udp"}]}
  - {then: fail, given: [*sctp, {file: /etc/corosync/corosync.conf, exists: false}]}

cis.ip-forwarding:
  - {then: skip, given: [&forwards {sysctl: [net.ipv4.ip_forward, net.ipv4.conf.all.forwarding], value: 1}, {routing: ipv4, used: true}]}
  - {then: fail, given: [*forwards, {routing: ipv4, used: false}]}
  - {then: unknown, given: [*forwards, {routing: ipv4, unreadable: true}]}

cis.ipv6-router-advertisements:
  - {then: pass, given: [{sysctl: net.ipv6.conf.all.accept_ra, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.all.accept_ra, value: 1}, {routing: ipv6, advertisements: unused}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.all.accept_ra, value: 1}, {routing: ipv6, advertisements: unexpected}]}
  - {then: skip, given: [{sysctl: net.ipv6.conf.all.accept_ra, value: 1}, {routing: ipv6, advertisements: configured}]}

cis.cron-users:
  - {then: pass, given: [&cron {package: cron, installed: true}, &no-deny {file: /etc/cron.deny, exists: false}, {file: /etc/cron.allow, owner: root, group: root, mode: "0640", content: "# only\nroot\n"}]}
  - {then: pass, given: [*cron, *no-deny, {file: /etc/cron.allow, owner: root, group: crontab, mode: "0640", content: "root\nrootbackup"}]}
  - {then: fail, given: [*cron, *no-deny, {file: /etc/cron.allow, owner: root, group: root, mode: "0640", content: "root\nrootbackup"}]}
  - {then: fail, given: [*cron, *no-deny, {file: /etc/cron.allow, owner: root, group: crontab, mode: "0600", content: "deploy"}]}

cis.ipv6-router-advertisements-default:
  - {then: pass, given: [{sysctl: net.ipv6.conf.default.accept_ra, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.default.accept_ra, value: 1}, {routing: ipv6, advertisements: unused}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.default.accept_ra, value: 1}, {routing: ipv6, advertisements: unexpected}]}
  - {then: skip, given: [{sysctl: net.ipv6.conf.default.accept_ra, value: 1}, {routing: ipv6, advertisements: configured}]}

cis.ipv4-send-redirects:
  - {then: pass, given: [{sysctl: net.ipv4.conf.all.send_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.all.send_redirects, value: 1}]}

cis.ipv4-accept-redirects:
  - {then: pass, given: [{sysctl: net.ipv4.conf.all.accept_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.all.accept_redirects, value: 1}]}

cis.ipv4-gateway-redirects:
  - {then: pass, given: [{sysctl: net.ipv4.conf.all.secure_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv4.conf.all.secure_redirects, value: 1}]}

cis.ipv6-accept-redirects:
  - {then: pass, given: [{sysctl: net.ipv6.conf.all.accept_redirects, value: 0}]}
  - {then: fail, given: [{sysctl: net.ipv6.conf.all.accept_redirects, value: 1}]}

cis.su-restricted:
  - {then: pass, given: [{setting: pam_wheel.so, in: pam/su, type: auth, arguments: use_uid group=sugroup}, {pam: su, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_wheel.so, in: pam/su, type: auth, arguments: use_uid group=sugroup}, {pam: su, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_wheel.so, in: pam/su, exists: false}, {pam: su, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.pam-pwquality:
  - {then: pass, given: [{package: libpam-pwquality, installed: true}, {setting: pam_pwquality.so, in: pam/common-password, type: password}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{package: libpam-pwquality, installed: true}, {setting: pam_pwquality.so, in: pam/common-password, type: password}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{package: libpam-pwquality, installed: true}, {setting: pam_pwquality.so, in: pam/common-password, exists: false}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.pam-faillock:
  - {then: pass, given: [{setting: pam_faillock.so, in: pam/common-auth, arguments: preauth}, {setting: pam_faillock.so, in: pam/common-account, type: account}, {file: /usr/share/pam-configs/holdfast-faillock-check, exists: false}, {setting: pam_faillock.so, in: pam/common-auth, arguments: authfail}, {pam: lockout, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_faillock.so, in: pam/common-auth, arguments: preauth}, {setting: pam_faillock.so, in: pam/common-account, type: account}, {file: /usr/share/pam-configs/holdfast-faillock-check, exists: false}, {setting: pam_faillock.so, in: pam/common-auth, arguments: authfail}, {pam: lockout, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_faillock.so, in: pam/common-auth, arguments: preauth}, {setting: pam_faillock.so, in: pam/common-account, type: account}, {file: /usr/share/pam-configs/holdfast-faillock-check, exists: false}, {setting: pam_faillock.so, in: pam/common-auth, arguments: authsucc}, {pam: lockout, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.pam-pwhistory:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {pam: history, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {pam: history, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, exists: false}, {pam: history, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.pam-nullok:
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-auth, arguments: try_first_pass}, {pam: empty-passwords, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-auth, arguments: try_first_pass}, {pam: empty-passwords, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-auth, arguments: nullok_secure}, {pam: empty-passwords, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.lockout-attempts:
  - {then: pass, given: [{setting: deny, in: faillock, value: 5}, {pam: lockout, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: deny, in: faillock, value: 5}, {pam: lockout, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: deny, in: faillock, value: 6}, {pam: lockout, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.lockout-time:
  - {then: pass, given: [{setting: unlock_time, in: faillock, value: 900}, {pam: lockout, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: unlock_time, in: faillock, value: 900}, {pam: lockout, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: unlock_time, in: faillock, value: 600}, {pam: lockout, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-difference:
  - {then: pass, given: [{setting: difok, in: pwquality, value: 2}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: difok, in: pwquality, value: 2}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: difok, in: pwquality, value: 1}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-length:
  - {then: pass, given: [{setting: minlen, in: pwquality, value: 14}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: minlen, in: pwquality, value: 14}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: minlen, in: pwquality, value: 13}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-repeats:
  - {then: pass, given: [{setting: maxrepeat, in: pwquality, value: 3}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: maxrepeat, in: pwquality, value: 3}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: maxrepeat, in: pwquality, value: 4}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-sequences:
  - {then: pass, given: [{setting: maxsequence, in: pwquality, value: 3}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: maxsequence, in: pwquality, value: 3}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: maxsequence, in: pwquality, value: 4}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-dictionary:
  - {then: pass, given: [{setting: dictcheck, in: pwquality, value: 1}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: dictcheck, in: pwquality, value: 1}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: dictcheck, in: pwquality, value: 0}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-enforced:
  - {then: pass, given: [{setting: enforcing, in: pwquality, value: 1}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: enforcing, in: pwquality, value: 1}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: enforcing, in: pwquality, value: 0}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.password-root:
  - {then: pass, given: [{setting: enforce_for_root, in: pwquality, value: "yes"}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: enforce_for_root, in: pwquality, value: "yes"}, {pam: quality, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: enforce_for_root, in: pwquality, value: "no"}, {pam: quality, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.history-length:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: remember, in: pwhistory, value: 24}, {pam: history, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: remember, in: pwhistory, value: 24}, {pam: history, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: remember, in: pwhistory, value: 5}, {pam: history, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.history-root:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: enforce_for_root, in: pwhistory, value: "yes"}, {pam: history, enforced: true, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: enforce_for_root, in: pwhistory, value: "yes"}, {pam: history, enforced: false, accepted_in: /etc/pam.d/login}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: enforce_for_root, in: pwhistory, value: "no"}, {pam: history, enforced: true, accepted_in: /etc/pam.d/login}]}

cis.stored-hashes:
  - {then: pass, given: [{accounts: users, name: alice, password: set, password_algorithm: yescrypt}, {accounts: users, name: alice, password: locked, password_algorithm: md5}]}
  - {then: fail, given: [{accounts: users, name: alice, password: set, password_algorithm: sha256}]}

cis.shadow-permissions:
  - {then: pass, given: [{file: /etc/shadow, owner: root, group: shadow, mode: "0640", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/shadow, owner: root, group: shadow, mode: "0644", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/shadow, owner: root, group: shadow, mode: "0640", shared_by_acl: true}]}

cis.shadow-backup-permissions:
  - {then: pass, given: [{file: /etc/shadow-, owner: root, group: shadow, mode: "0640", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/shadow-, owner: root, group: shadow, mode: "0644", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/shadow-, owner: root, group: shadow, mode: "0640", shared_by_acl: true}]}

cis.gshadow-permissions:
  - {then: pass, given: [{file: /etc/gshadow, owner: root, group: shadow, mode: "0640", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/gshadow, owner: root, group: shadow, mode: "0644", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/gshadow, owner: root, group: shadow, mode: "0640", shared_by_acl: true}]}

cis.gshadow-backup-permissions:
  - {then: pass, given: [{file: /etc/gshadow-, owner: root, group: shadow, mode: "0640", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/gshadow-, owner: root, group: shadow, mode: "0644", shared_by_acl: false}]}
  - {then: fail, given: [{file: /etc/gshadow-, owner: root, group: shadow, mode: "0640", shared_by_acl: true}]}

cis.sshd-config-permissions:
  - {then: pass, given: [{file: [/etc/ssh/sshd_config, "/etc/ssh/sshd_config.d/*.conf"], owner: root, group: root, mode: "0600"}, {file: "sshd:Include", path: /etc/ssh/extra/a.conf, owner: root, group: root, mode: "0600"}]}
  - {then: fail, given: [{file: [/etc/ssh/sshd_config, "/etc/ssh/sshd_config.d/*.conf"], owner: root, group: root, mode: "0600"}, {file: "sshd:Include", path: /etc/ssh/extra/a.conf, owner: root, group: root, mode: "0666"}]}

cis.ssh-host-keys:
  - {then: pass, given: [{file: "/etc/ssh/ssh_host_*_key", owner: root, group: root, mode: "0600"}, {file: "sshd:HostKey", path: /etc/ssh/keys/host, owner: root, group: root, mode: "0600"}]}
  - {then: fail, given: [{file: "/etc/ssh/ssh_host_*_key", owner: root, group: root, mode: "0600"}, {file: "sshd:HostKey", path: /etc/ssh/keys/host, owner: root, group: root, mode: "0644"}]}

cis.sshd-users:
  - {then: pass, given: [{sshd: AllowUsers, value: "root ops"}, {sshd: [AllowGroups, DenyUsers, DenyGroups], exists: false}]}
  - {then: pass, given: [{sshd: AllowUsers, value: "*@192.0.2.0/24"}, {sshd: [AllowGroups, DenyUsers, DenyGroups], exists: false}]}
  - {then: fail, given: [{sshd: AllowUsers, value: "*"}, {sshd: [AllowGroups, DenyUsers, DenyGroups], exists: false}]}
  - {then: fail, given: [{sshd: AllowUsers, value: "root *@*"}, {sshd: [AllowGroups, DenyUsers, DenyGroups], exists: false}]}
  - {then: fail, given: [{sshd: AllowUsers, exists: false}, {sshd: [AllowGroups, DenyUsers, DenyGroups], exists: false}]}
  - {then: fail, given: [{sshd: AllowUsers, value: ops}, {sshd: AllowUsers, value: ""}, {sshd: [AllowGroups, DenyUsers, DenyGroups], exists: false}]}

cis.sshd-banner:
  - {then: pass, given: [{sshd: Banner, value: /etc/ssh/notice}, {file: "sshd:Banner", content: Authorized use only}]}
  - {then: fail, given: [{sshd: Banner, value: /etc/ssh/notice}, {file: "sshd:Banner", exists: false}, {package: libpve-storage-perl, version: 9.0.0}]}
  - {then: fail, given: [{sshd: Banner, value: none}, {file: "sshd:Banner", exists: false}, {package: libpve-storage-perl, version: 9.0.0}]}

cis.server-rsync:
  - {then: pass, given: [{unit: rsync.service, active: false, enabled: false}, {listening: [tcp/873, "*"], exists: false}]}
  - {then: fail, given: [{unit: rsync.service, active: false, enabled: false}, {listening: [tcp/873, "*"], port: 873, program: inetd}]}
  - {then: fail, given: [{unit: rsync.service, active: false, enabled: false}, {listening: tcp/873, exists: false}, {listening: "*", port: 8730, program: rsync}]}
