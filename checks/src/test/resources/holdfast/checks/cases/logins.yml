# The value of "tests:" for the checks in library/checks/logins.yml.

cis.ssh-public-host-keys:
  - {then: pass, given: [{file: "/etc/ssh/ssh_host_*_key.pub", owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: "/etc/ssh/ssh_host_*_key.pub", owner: root, group: root, mode: "0666"}]}
  - {then: fail, given: [{file: "/etc/ssh/ssh_host_*_key.pub", owner: deploy, group: root, mode: "0644"}]}

cis.sshd-post-quantum:
  - {then: pass, given: [{sshd: KexAlgorithms, value: "mlkem768x25519-sha256,curve25519-sha256"}]}
  - {then: pass, given: [{sshd: KexAlgorithms, value: "curve25519-sha256,sntrup761x25519-sha512@openssh.com"}]}
  - {then: fail, given: [{sshd: KexAlgorithms, value: "curve25519-sha256,diffie-hellman-group16-sha512"}]}

cis.sshd-keepalive:
  - {then: pass, given: [{sshd: ClientAliveInterval, value: 15}, {sshd: ClientAliveCountMax, value: 3}]}
  - {then: pass, given: [{sshd: ClientAliveInterval, value: 300}, {sshd: ClientAliveCountMax, value: 1}]}
  - {then: fail, given: [{sshd: ClientAliveInterval, value: 0}, {sshd: ClientAliveCountMax, value: 3}]}
  - {then: fail, given: [{sshd: ClientAliveInterval, value: 300}, {sshd: ClientAliveCountMax, value: 0}]}
  - {then: fail, given: [{sshd: ClientAliveInterval, value: 3600}, {sshd: ClientAliveCountMax, value: 3}]}

cis.sshd-host-based:
  - {then: pass, given: [{sshd: HostbasedAuthentication, value: "no"}]}
  - {then: fail, given: [{sshd: HostbasedAuthentication, value: "yes"}]}

cis.sshd-rhosts:
  - {then: pass, given: [{sshd: IgnoreRhosts, value: "yes"}]}
  - {then: fail, given: [{sshd: IgnoreRhosts, value: "no"}]}
  - {then: fail, given: [{sshd: IgnoreRhosts, value: shosts-only}]}

cis.sshd-login-time:
  - {then: pass, given: [{sshd: LoginGraceTime, value: 60}]}
  - {then: fail, given: [{sshd: LoginGraceTime, value: 120}]}
  - {then: fail, given: [{sshd: LoginGraceTime, value: 0}]}

cis.sshd-log-level:
  - {then: pass, given: [{sshd: LogLevel, value: INFO}]}
  - {then: pass, given: [{sshd: LogLevel, value: VERBOSE}]}
  - {then: fail, given: [{sshd: LogLevel, value: ERROR}]}
  - {then: fail, given: [{sshd: LogLevel, value: DEBUG}]}

cis.sshd-attempts:
  - {then: pass, given: [{sshd: MaxAuthTries, value: 4}]}
  - {then: fail, given: [{sshd: MaxAuthTries, value: 6}]}

cis.sshd-sessions:
  - {then: pass, given: [{sshd: MaxSessions, value: 10}]}
  - {then: pass, given: [{sshd: MaxSessions, value: 2}]}
  - {then: fail, given: [{sshd: MaxSessions, value: 50}]}

cis.sshd-empty-passwords:
  - {then: pass, given: [{sshd: PermitEmptyPasswords, value: "no"}]}
  - {then: fail, given: [{sshd: PermitEmptyPasswords, value: "yes"}]}

cis.sshd-user-environment:
  - {then: pass, given: [{sshd: PermitUserEnvironment, value: "no"}]}
  - {then: fail, given: [{sshd: PermitUserEnvironment, value: "yes"}]}
  - {then: fail, given: [{sshd: PermitUserEnvironment, value: "LANG,LC_*"}]}

cis.sshd-pam:
  - {then: pass, given: [{sshd: UsePAM, value: "yes"}]}
  - {then: fail, given: [{sshd: UsePAM, value: "no"}]}

cis.sudo-installed:
  - {then: pass, given: [{package: sudo, installed: true}]}
  - {then: fail, given: [{package: sudo, installed: false}]}

cis.sudo-terminal:
  - {then: pass, given: [{package: sudo, installed: true}, {setting: use_pty, in: sudoers, value: "yes"}]}
  - {then: fail, given: [{package: sudo, installed: true}, {setting: use_pty, in: sudoers, value: "no"}]}

cis.sudo-log:
  - {then: fail, given: [{package: sudo, installed: true}, {setting: logfile, in: sudoers, value: /dev/null}]}
  - {then: pass, given: [{package: sudo, installed: true}, {setting: logfile, in: sudoers, value: /var/log/sudo/commands.log}]}
  - {then: fail, given: [{package: sudo, installed: true}, {setting: logfile, in: sudoers, exists: false}]}

cis.sudo-authentication:
  - {then: pass, given: [{package: sudo, installed: true}, {setting: authenticate, in: sudoers, value: "yes"}]}
  - {then: fail, given: [{package: sudo, installed: true}, {setting: authenticate, in: sudoers, value: "yes"}, {setting: authenticate, in: sudoers, scope: ":alice", value: "no"}]}

cis.sudo-timeout:
  - {then: pass, given: [{package: sudo, installed: true}, {setting: timestamp_timeout, in: sudoers, value: 15}]}
  - {then: pass, given: [{package: sudo, installed: true}, {setting: timestamp_timeout, in: sudoers, value: 0}]}
  - {then: pass, given: [{package: sudo, installed: true}, {setting: timestamp_timeout, in: sudoers, value: "2.5"}]}
  - {then: fail, given: [{package: sudo, installed: true}, {setting: timestamp_timeout, in: sudoers, value: 60}]}
  - {then: fail, given: [{package: sudo, installed: true}, {setting: timestamp_timeout, in: sudoers, value: -1}]}

