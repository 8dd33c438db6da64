# sshd and sudo.

- id: cis.sshd-config-permissions
  title: Permissions of the sshd configuration are at most 0600
  problem: Wrong owner or excessive permissions on the sshd configuration
  severity: low
  tags: [permissions]
  why: &ssh-files-why These files decide who can log in, and identify the node.
  require:
    - {file: [/etc/ssh/sshd_config, "/etc/ssh/sshd_config.d/*.conf"], owner: root, group: root, max_mode: "0600", if_missing: pass}
    - {file: "sshd:Include", where: {path: {not_matches: {pattern: '^/etc/ssh/sshd_config\.d/[^/]*\.conf$', meaning: 'a name in sshd_config.d'}}}, owner: root, group: root, max_mode: "0600", if_missing: pass}
  # No reload, because it could activate someone's pending edit, which a rollback cannot revert.
  warning: the sshd checks are unknown until you run 'systemctl reload ssh', unless another fix reloads sshd
  fix: auto

- id: cis.ssh-host-keys
  title: Permissions of the private host keys are at most 0600
  problem: Wrong owner or excessive permissions on the private host keys
  severity: high
  tags: [permissions]
  why: *ssh-files-why
  require:
    - {file: "/etc/ssh/ssh_host_*_key", owner: root, group: root, max_mode: "0600", if_missing: skip}
    - {file: "sshd:HostKey", where: {path: {not_matches: {pattern: '^/etc/ssh/ssh_host_[^/]*_key$|\.pub$', meaning: 'the name of a default or public host key'}}}, owner: root, group: root, max_mode: "0600", if_missing: skip}
  fix: auto

- id: cis.ssh-public-host-keys
  title: Permissions of the public host keys are at most 0644
  problem: Wrong owner or excessive permissions on the public host keys
  severity: low
  tags: [permissions]
  why: *ssh-files-why
  require:
    - {file: "/etc/ssh/ssh_host_*_key.pub", owner: root, group: root, max_mode: "0644", if_missing: skip}
  fix: auto

- id: cis.sshd-users
  title: SSH logins are limited to listed users or groups
  problem: SSH has no list of allowed or denied users
  severity: low
  tags: [sshd]
  why: Without a list, every account with a key or password can log in.
  require:
    - any:
        - {sshd: AllowUsers, not_matches: &everyone {pattern: '^$|(^|\s)\??\*+(@(\*+|0\.0\.0\.0/0|::/0))?(\s|$)', meaning: 'an entry for everyone'}}
        - {sshd: AllowGroups, not_matches: *everyone}
        - {sshd: DenyUsers, not_equals: ""}
        - {sshd: DenyGroups, not_equals: ""}
      failure: none of AllowUsers, AllowGroups, DenyUsers and DenyGroups restricts logins
  advice: set AllowUsers or AllowGroups; include root from the cluster members, every administrator, the break-glass users and the account that holdfast uses

- id: cis.sshd-banner
  title: SSH shows a banner before the login
  problem: SSH shows no banner
  severity: low
  tags: [sshd]
  why: A banner states the conditions of use.
  require:
    - any: [{sshd: Banner, equals: /etc/issue.net}, {sshd: Banner, matches: {pattern: '^/', meaning: 'an absolute path'}}]
      failure: sshd has no Banner file
    - any: [{file: "sshd:Banner", matches: {pattern: '\S', meaning: 'any text'}}, {sshd: Banner, not_matches: {pattern: '^/', meaning: 'an absolute path'}}]
      failure: the Banner file of sshd is missing or empty
  deviation:
    reason: before Proxmox VE 8.2, a banner breaks the insecure migration and replication of local disks
    when:
      - {package: libpve-storage-perl, max_version: 8.1.5}
  warning: the banner also appears in the task logs of migrations and replications
  advice: set Banner in sshd_config to a file that exists and contains the notice, such as /etc/issue.net
  fix:
    - only_if: grep -q '[^[:space:]]' /etc/issue.net
      problem: /etc/issue.net is missing or empty
      advice: fix cis.banner-network first
    - auto

- id: cis.sshd-post-quantum
  title: SSH offers a post-quantum key exchange
  problem: SSH offers no post-quantum key exchange
  severity: low
  tags: [sshd]
  why: Recorded sessions could be decrypted by a future quantum computer.
  require:
    - {sshd: KexAlgorithms, matches: {pattern: 'mlkem768x25519|mlkem768nistp256|sntrup761x25519', meaning: 'a post-quantum key exchange'}}
  advice: add mlkem768x25519-sha256 and sntrup761x25519-sha512 to KexAlgorithms

- id: cis.sshd-keepalive
  title: SSH closes connections to unresponsive clients
  problem: SSH keeps connections to unresponsive clients open
  severity: low
  tags: [sshd]
  why: A connection whose client has gone keeps its session and privileges.
  require:
    - {sshd: ClientAliveInterval, at_most: 300}
    - {sshd: ClientAliveCountMax, at_most: 3}
  fix: auto

- id: cis.sshd-host-based
  title: SSH does not trust other hosts to authenticate users
  problem: SSH allows host-based authentication
  severity: medium
  tags: [sshd]
  why: One compromised host would give access to all that trust it.
  require:
    - {sshd: HostbasedAuthentication, equals: "no"}
  fix:
    - ends: host-based SSH logins from the hosts in
      for: in_homes '.shosts .rhosts' mentions '\S' /etc/ssh/shosts.equiv /etc/hosts.equiv
    - auto

- id: cis.sshd-rhosts
  title: SSH ignores users' .rhosts files
  problem: SSH reads users' .rhosts files
  severity: low
  tags: [sshd]
  why: They let users grant access to other hosts.
  require:
    - {sshd: IgnoreRhosts, equals: "yes"}
  fix:
    - ends: host-based SSH logins from the hosts in
      for: in_homes '.shosts .rhosts' mentions '\S'
    - auto

- id: cis.sshd-login-time
  title: SSH allows at most a minute to log in
  problem: SSH allows more than a minute to log in
  severity: low
  tags: [sshd]
  why: Unauthenticated connections occupy the slots for new logins.
  require:
    - {sshd: LoginGraceTime, at_most: 60}
  fix: auto

- id: cis.sshd-log-level
  title: SSH logs every login
  problem: The SSH log level is unsuitable
  severity: low
  tags: [sshd]
  why: Lower levels omit logins, and debug levels expose private data.
  require:
    - {sshd: LogLevel, one_of: [INFO, VERBOSE]}
  fix: auto

- id: cis.sshd-attempts
  title: SSH allows at most four attempts per connection
  problem: SSH allows more than four attempts per connection
  severity: low
  tags: [sshd]
  why: A low limit slows down password guessing.
  require:
    - {sshd: MaxAuthTries, at_most: 4}
  advice: "change the policy, so that the fix of sshd.max-auth-tries sets it: sshd: {max_auth_tries: 4}"

- id: cis.sshd-sessions
  title: SSH allows at most ten sessions per connection
  problem: SSH allows more than ten sessions per connection
  severity: low
  tags: [sshd]
  why: One connection could otherwise exhaust resources.
  require:
    - {sshd: MaxSessions, at_most: 10}
  fix: auto

- id: cis.sshd-pending-logins
  title: SSH limits unauthenticated connections
  problem: SSH allows too many unauthenticated connections
  severity: low
  tags: [sshd]
  why: Each unauthenticated connection uses a process.
  require:
    - any:
        - {sshd: MaxStartups, equals: "10:30:60"}
        - {sshd: MaxStartups, matches: {pattern: '^([1-9]|10):([3-9]\d|100):([1-5]?\d|60)$', meaning: 'limits of at most 10:30:60'}}
      failure: MaxStartups allows more than 10:30:60
  fix: auto

- id: cis.sshd-empty-passwords
  title: SSH rejects empty passwords
  problem: SSH accepts empty passwords
  severity: high
  tags: [sshd]
  why: An account without a password would be open to everyone.
  require:
    - {sshd: PermitEmptyPasswords, equals: "no"}
  fix:
    - ends: SSH logins with an empty password
      for: awk -F':' '$2 == "" { print $1 }' /etc/passwd /etc/shadow
    - auto

- id: cis.sshd-user-environment
  title: SSH ignores environment variables in key files
  problem: SSH lets users set their environment
  severity: low
  tags: [sshd]
  why: Variables such as LD_PRELOAD can bypass restrictions.
  require:
    - {sshd: PermitUserEnvironment, equals: "no"}
  fix:
    - unless_used: |
        in_homes .ssh/environment mentions '^\w+=' || exit
        in_homes '.ssh/authorized_keys .ssh/authorized_keys2' mentions '(?i)(^\s*|,)environment="'
      problem: these files set environment variables for SSH sessions
      advice: move the variables to SetEnv in sshd_config, or waive the check for this node
    - auto

- id: cis.sshd-pam
  title: SSH applies the PAM account and session rules
  problem: SSH does not use PAM
  severity: low
  tags: [sshd]
  why: Without PAM, account expiry and limits are not enforced.
  require:
    - {sshd: UsePAM, equals: "yes"}
  advice: set UsePAM yes in sshd_config, and test a login before you close the session

- id: cis.sudo-installed
  title: Administrators can use sudo
  problem: sudo is missing
  severity: low
  tags: [sudo]
  why: sudo lets administrators use their own accounts, and logs their commands.
  require:
    - {package: sudo, installed: true}
  advice: list an administrator in host.admins, and holdfast fix installs sudo with that account

- id: cis.sudo-terminal
  title: sudo runs commands in their own terminal
  problem: sudo shares the user's terminal
  severity: low
  tags: [sudo]
  why: A command could otherwise inject input into the terminal after it ends.
  applies_to:
    when:
      - {package: sudo, installed: true}
  require:
    - {setting: use_pty, in: sudoers, equals: "yes"}
  fix: auto

- id: cis.sudo-log
  title: sudo has its own log file
  problem: sudo has no log file of its own
  severity: low
  tags: [sudo]
  why: A separate file makes privileged commands easy to review.
  applies_to:
    when:
      - {package: sudo, installed: true}
  require:
    - any: [{setting: logfile, in: sudoers, equals: /var/log/sudo.log}, {setting: logfile, in: sudoers, matches: {pattern: '^/', meaning: 'an absolute path'}, not_equals: /dev/null}]
      failure: sudoers sets no log file
  fix:
    - unless_used: |
        for file in /etc/logrotate.conf /etc/logrotate.d/*; do
          case $file in */holdfast-sudo) pattern='^\s*(monthly|yearly|rotate\s+(-1|1[3-9]|[2-9][0-9]|[0-9]{3,}))' ;; *) pattern='^[^#]*/var/log/sudo\.log' ;; esac
          if grep -qsE "$pattern" "$file"; then echo "$file"; fi
        done
      problem: the fix would delete old copies of /var/log/sudo.log after 12 weeks, and these files have a rotation of their own
      advice: "add this line with visudo: Defaults logfile=/var/log/sudo.log"
    - auto
    - write: /etc/logrotate.d/holdfast-sudo
      template: |
        # Written by holdfast for the check cis.sudo-log.
        /var/log/sudo.log {
            weekly
            rotate 12
            compress
            missingok
            notifempty
        }

- id: cis.sudo-authentication
  title: sudo authenticates users by default
  problem: sudo authentication is turned off by a Defaults line
  severity: medium
  tags: [sudo]
  why: Without authentication, any process of the user can become root.
  applies_to:
    when:
      - {package: sudo, installed: true}
  require:
    - {setting: authenticate, in: sudoers, equals: "yes"}
  advice: remove !authenticate with visudo, after you have confirmed that those users have passwords

- id: cis.sudo-timeout
  title: sudo remembers a password for at most 15 minutes
  problem: sudo remembers a password for too long
  severity: low
  tags: [sudo]
  why: An unattended session keeps its privileges for that time.
  applies_to:
    when:
      - {package: sudo, installed: true}
  require:
    - {setting: timestamp_timeout, in: sudoers, at_most: 15}
  fix: auto
