# Linux accounts. No fix changes an existing account: an expired password also blocks logins with a key.

- id: cis.password-age-default
  title: Passwords of new accounts expire within a year
  problem: Passwords of new accounts are valid for more than a year
  severity: low
  tags: [accounts]
  why: &expiry-why A password that never expires stays valid after it is stolen.
  require:
    - {setting: PASS_MAX_DAYS, in: login.defs, at_most: 365, not_equals: 0}
  warning: &conffiles an upgrade may prompt whether to keep the edited configuration files of Debian packages, such as /etc/login.defs and /etc/issue.net; keep them, or run the fix again afterwards
  fix: auto

- id: cis.password-age
  title: Existing passwords expire within a year
  problem: An existing password is valid for more than a year
  severity: low
  tags: [accounts]
  why: *expiry-why
  vars: {cis_accounts_without_expiry: [root]}
  require:
    - {accounts: users, where: {password: set, name: {not_one_of: "${cis_accounts_without_expiry}"}}, password_max_days: {at_most: 365}, if_missing: pass}
  advice: set it with chage for people who log in with a password; list break-glass and automation accounts in vars.cis_accounts_without_expiry instead, because an expired password also blocks key logins

- id: cis.password-warning
  title: Users are warned a week before their password expires
  problem: Users are warned less than a week before their password expires
  severity: low
  tags: [accounts]
  why: A warning gives users time to choose a good password. An account that logs in only with a key also stops working when its locked password expires, so it is reported 30 days before.
  require:
    - {setting: PASS_WARN_AGE, in: login.defs, at_least: 7}
    - {accounts: users, where: {password: set}, password_warn_days: {at_least: 7}, if_missing: pass}
    - {accounts: users, where: {password: locked, login_shell: true, expired: false}, password_days_left: {at_least: 30}, if_missing: pass}
  warning: *conffiles
  fix: auto

- id: cis.inactivity-default
  title: New accounts are locked 45 days after their password expires
  problem: New accounts stay usable long after their password expires
  severity: low
  tags: [accounts]
  why: &inactivity-why An account whose expired password is not renewed is probably no longer used.
  require:
    - {setting: INACTIVE, in: useradd, at_most: 45}
  warning: *conffiles
  fix: auto

- id: cis.inactivity
  title: Existing accounts are locked 45 days after their password expires
  problem: An existing account stays usable long after its password expires
  severity: low
  tags: [accounts]
  why: *inactivity-why
  vars: {cis_accounts_without_expiry: [root]}
  require:
    - {accounts: users, where: {password: set, name: {not_one_of: "${cis_accounts_without_expiry}"}}, password_inactive_days: {at_most: 45}, if_missing: pass}
  advice: set it with chage for people who log in with a password; list break-glass and automation accounts in vars.cis_accounts_without_expiry instead, because an expired password also blocks key logins

- id: cis.password-dates
  title: No password has a change date in the future
  problem: A password has a change date in the future
  severity: low
  tags: [accounts]
  why: A future date bypasses password expiry.
  require:
    - {accounts: users, where: {password_changed_in_future: true}, exists: false}
  advice: correct the date with chage -d

- id: cis.uid-zero
  title: No account shares the user ID of root
  problem: An account shares the user ID of root
  severity: high
  tags: [accounts]
  why: &root-why Such an entry has root's privileges under another name.
  require:
    - {accounts: users, where: {uid: 0}, name: root}
  advice: remove the account, or give it another ID

- id: cis.primary-group-zero
  title: No other account has root as its primary group
  problem: An account has root as its primary group
  severity: medium
  tags: [accounts]
  why: *root-why
  require:
    - {accounts: users, where: {gid: 0, name: {not_one_of: [sync, shutdown, halt, operator]}}, name: root}
  advice: give the account its own group with usermod -g

- id: cis.gid-zero
  title: No group shares the group ID of root
  problem: A group shares the group ID of root
  severity: medium
  tags: [accounts]
  why: *root-why
  require:
    - {accounts: groups, where: {gid: 0}, name: root}
  advice: remove the group, or give it another ID

- id: cis.root-password
  title: Root's password is set or locked
  problem: Root's password is empty
  severity: critical
  tags: [accounts]
  why: Anyone at the console could log in as root.
  require:
    - {accounts: users, where: {name: root}, password: {one_of: [set, locked]}}
  advice: set a password with passwd root

- id: cis.root-path
  title: Only root can change the directories in root's default path
  problem: Root's default path is unsafe
  severity: high
  tags: [accounts]
  why: A user who can place a program in the path can run code as root.
  require:
    - {file: [/usr/local/sbin, /usr/local/bin, /usr/sbin, /usr/bin], type: directory, owner: root, max_mode: "2755"}
    - {setting: ENV_SUPATH, in: login.defs, not_matches: {pattern: '[=:]($|[^/])|^[^/=]+(:|/|$)|^:', meaning: 'an empty or relative directory'}, if_missing: pass}
  advice: make root the owner, remove write access for others, and keep only absolute paths in ENV_SUPATH

- id: cis.system-shells
  title: System accounts have no login shell
  problem: A system account has a login shell
  severity: medium
  tags: [accounts]
  why: A service account needs no interactive login.
  require:
    - {accounts: users, where: {system: true, login_shell: true, name: {not_equals: root}}, exists: false}
  advice: set the shell to /usr/sbin/nologin with usermod -s, unless a service or an SSH login needs one

- id: cis.service-passwords
  title: Accounts without a shell have no usable password
  problem: An account without a shell has a usable password
  severity: low
  tags: [accounts]
  why: The password still works for other services, such as the web interface.
  require:
    - {accounts: users, where: {login_shell: false, name: {not_equals: root}}, password: locked, if_missing: pass}
  advice: lock the password with passwd -l, unless the account is used for the web interface

- id: cis.shell-timeout
  title: Users' idle login shells end after at most 15 minutes
  problem: Idle login shells stay open, or users can turn the timeout off
  severity: low
  tags: [accounts]
  why: An unattended shell keeps its privileges.
  require:
    - any:
        - {session: timeout, at_least: 1, if_missing: skip}
        - {file: /etc/profile, matches: &timeout {pattern: '^[^#\n]*\bTMOUT\b', meaning: 'a line about TMOUT'}}
        - {file: "/etc/profile.d/*.sh", where: {matches: *timeout}, exists: true}
      failure: no timeout is set for login shells
    - {session: timeout, at_most: 900, readonly: true, exported: true, if_missing: pass}
  warning: shells in the web interface and in tmux also end after 15 idle minutes at the prompt, and bash scripts that they start wait no longer for input
  fix:
    # A second definition would print an error at every login, or would keep the first one from taking effect.
    - unless_used: |
        found=$(in_homes '.profile .bash_profile .bash_login .bashrc .bash_aliases' mentions '\bTMOUT=|\b(unset|readonly|declare|typeset)\s[^;&|]*\bTMOUT\b' \
          /etc/profile /etc/profile.d/*.sh /etc/bash.bashrc /etc/skel) || exit
        printf '%s\n' "$found" | sed '\,^/etc/profile.d/holdfast-timeout.sh:,d'
      problem: these startup files already set or unset TMOUT
      advice: "keep one definition in a file of /etc/profile.d that all users can read, or remove them all and run the fix again; the definition is: typeset -xr TMOUT=900"
    - unless_used: mentions '\bTMOUT=([1-9]\d?|[1-8]\d\d)\b' /etc/profile.d/holdfast-timeout.sh
      problem: the fix would replace a shorter timeout
      advice: "keep that value, and define it in this form: typeset -xr TMOUT=SECONDS"
    - unless_used: find /etc/profile.d -maxdepth 1 \( -name profile.d -o -name holdfast-timeout.sh \) ! -perm -004
      problem: users cannot read
      advice: make it readable with chmod a+rX
    - write: /etc/profile.d/holdfast-timeout.sh
      template: |
        # Written by holdfast for the check cis.shell-timeout.
        case $- in *i*)
            if command -v typeset >/dev/null && ! readonly -p | grep -q " TMOUT="; then
                typeset -xr TMOUT=900
            fi
        esac

- id: cis.passwd-permissions
  title: Permissions of /etc/passwd are at most 0644
  problem: Wrong owner or excessive permissions on /etc/passwd
  severity: medium
  tags: [permissions]
  why: &files-why These files define the accounts, and some hold their password hashes.
  require:
    - {file: /etc/passwd, owner: root, group: root, max_mode: "0644"}
  fix: auto

- id: cis.passwd-backup-permissions
  title: Permissions of /etc/passwd- are at most 0644
  problem: Wrong owner or excessive permissions on /etc/passwd-
  severity: medium
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/passwd-, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: auto

- id: cis.group-permissions
  title: Permissions of /etc/group are at most 0644
  problem: Wrong owner or excessive permissions on /etc/group
  severity: medium
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/group, owner: root, group: root, max_mode: "0644"}
  fix: auto

- id: cis.group-backup-permissions
  title: Permissions of /etc/group- are at most 0644
  problem: Wrong owner or excessive permissions on /etc/group-
  severity: medium
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/group-, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: auto

- id: cis.shadow-permissions
  title: Permissions of /etc/shadow are at most 0640
  problem: Wrong owner or excessive permissions on /etc/shadow
  severity: high
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/shadow, owner: root, group: {one_of: [shadow, root]}, max_mode: "0640", shared_by_acl: false}
  fix: auto

- id: cis.shadow-backup-permissions
  title: Permissions of /etc/shadow- are at most 0640
  problem: Wrong owner or excessive permissions on /etc/shadow-
  severity: high
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/shadow-, owner: root, group: {one_of: [shadow, root]}, max_mode: "0640", shared_by_acl: false, if_missing: pass}
  fix: auto

- id: cis.gshadow-permissions
  title: Permissions of /etc/gshadow are at most 0640
  problem: Wrong owner or excessive permissions on /etc/gshadow
  severity: high
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/gshadow, owner: root, group: {one_of: [shadow, root]}, max_mode: "0640", shared_by_acl: false}
  fix: auto

- id: cis.gshadow-backup-permissions
  title: Permissions of /etc/gshadow- are at most 0640
  problem: Wrong owner or excessive permissions on /etc/gshadow-
  severity: high
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/gshadow-, owner: root, group: {one_of: [shadow, root]}, max_mode: "0640", shared_by_acl: false, if_missing: pass}
  fix: auto

- id: cis.shells-permissions
  title: Permissions of /etc/shells are at most 0644
  problem: Wrong owner or excessive permissions on /etc/shells
  severity: medium
  tags: [permissions]
  why: *files-why
  require:
    - {file: /etc/shells, owner: root, group: root, max_mode: "0644"}
  fix: auto

- id: cis.old-passwords-permissions
  title: Permissions of the password history are at most 0600
  problem: Wrong owner or excessive permissions on the password history
  severity: medium
  tags: [permissions]
  why: *files-why
  require:
    - {file: [/etc/security/opasswd, /etc/security/opasswd.old], owner: root, group: root, max_mode: "0600", if_missing: pass}
  fix: auto

- id: cis.world-writable
  title: No system file is writable by every user
  problem: Files or directories are writable by every user
  severity: medium
  tags: [permissions]
  why: Any user can replace the content of such a file, or the files in such a directory.
  require:
    - {search: world_writable, exists: false}
  advice: unless a guest or a client of a share writes there, remove the permission with chmod o-w, or set the sticky bit on a shared directory; then scan with --deep

- id: cis.unowned-files
  title: Every system file has a known owner and group
  problem: Files belong to an unknown user or group
  severity: low
  tags: [permissions]
  why: The next account that gets this ID will own them.
  require:
    - {search: unowned, exists: false}
  advice: find out what created the files; the data of a guest or of a client of a share must keep its owner, so create an account with that ID or waive the check; give other files an owner, then scan with --deep

- id: cis.shadowed-passwords
  title: Password hashes are kept out of /etc/passwd
  problem: /etc/passwd contains a password field
  severity: high
  tags: [accounts]
  why: Every user can read /etc/passwd.
  require:
    - {accounts: users, where: {shadowed: false}, exists: false}
  advice: run pwconv

- id: cis.empty-passwords
  title: Every account has a password or is locked
  problem: An account has an empty password
  severity: critical
  tags: [accounts]
  why: The account may be usable without a password.
  require:
    - {accounts: users, where: {password: empty}, exists: false}
  advice: set a password if the account is used to log in or for sudo; otherwise lock the password with passwd -l

- id: cis.primary-groups
  title: The primary group of every account exists
  problem: An account has an unknown primary group
  severity: low
  tags: [accounts]
  why: &tables-why Inconsistent account files give permissions to the wrong user or group.
  require:
    - {accounts: users, primary_group_exists: true}
  advice: create the group, or change it with usermod -g

- id: cis.shadow-group
  title: No user is in the group shadow
  problem: A user can read the password hashes
  severity: high
  tags: [accounts]
  why: Members of this group can read all password hashes.
  require:
    - {accounts: groups, where: {name: shadow}, member_count: 0, if_missing: pass}
  advice: remove the members with gpasswd -d

- id: cis.unique-user-ids
  title: Every user ID is unique
  problem: A user ID is used twice
  severity: medium
  tags: [accounts]
  why: *tables-why
  require:
    - {accounts: users, where: {duplicate_id: true}, exists: false}
  advice: remove or change one of the entries with vipw

- id: cis.unique-group-ids
  title: Every group ID is unique
  problem: A group ID is used twice
  severity: medium
  tags: [accounts]
  why: *tables-why
  require:
    - {accounts: groups, where: {duplicate_id: true}, exists: false}
  advice: remove or change one of the entries with vigr

- id: cis.unique-user-names
  title: Every user name is unique
  problem: A user name is used twice
  severity: medium
  tags: [accounts]
  why: *tables-why
  require:
    - {accounts: users, where: {duplicate_name: true}, exists: false}
  advice: remove or change one of the entries with vipw

- id: cis.unique-group-names
  title: Every group name is unique
  problem: A group name is used twice
  severity: medium
  tags: [accounts]
  why: *tables-why
  require:
    - {accounts: groups, where: {duplicate_name: true}, exists: false}
  advice: remove or change one of the entries with vigr

- id: cis.home-directories
  title: Users' home directories are private
  problem: A home directory is missing, foreign or open to others
  severity: low
  tags: [accounts]
  why: Home directories hold keys and shell histories.
  require:
    - {accounts: users, where: {system: false, login_shell: true}, home_exists: true, home_owned: true, max_home_mode: "0750", if_missing: pass}
  advice: make the user the owner, and run chmod 750 on the directory, unless a container mounts it

- id: cis.dot-files
  title: Users' startup files are protected
  problem: A user's startup file is unsafe
  severity: low
  tags: [accounts]
  why: Write access to these files allows running code as the user, and some hold passwords.
  require:
    - {file: ["/root/.*", "/home/*/.*"], where: {type: file}, max_mode: "0644", if_missing: pass}
    - {file: [/root/.netrc, /root/.bash_history, "/home/*/.netrc", "/home/*/.bash_history"], where: {type: file}, max_mode: "0600", if_missing: pass}
    - {file: [/root/.rhosts, "/home/*/.rhosts", "/home/*/.forward"], exists: false}
  advice: correct the modes with chmod, and remove .rhosts and .forward files
