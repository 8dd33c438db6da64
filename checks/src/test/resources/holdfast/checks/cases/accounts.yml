# The value of "tests:" for the checks in library/checks/accounts.yml.

cis.password-age-default:
  - {then: fail, given: [{setting: PASS_MAX_DAYS, in: login.defs, value: 0}]}
  - {then: pass, given: [{setting: PASS_MAX_DAYS, in: login.defs, value: 365}]}
  - {then: pass, given: [{setting: PASS_MAX_DAYS, in: login.defs, value: 90}]}
  - {then: fail, given: [{setting: PASS_MAX_DAYS, in: login.defs, value: 99999}]}
  - {then: fail, given: [{setting: PASS_MAX_DAYS, in: login.defs, value: -1}]}
  - {then: fail, given: [{setting: PASS_MAX_DAYS, in: login.defs, exists: false}]}

cis.password-age:
  - {then: pass, given: [{accounts: users, name: root, password: set, password_max_days: 99999}, {accounts: users, name: alice, password: set, password_max_days: 365}]}
  - {then: pass, given: [{accounts: users, name: deploy, password: locked, password_max_days: 99999}]}
  - {then: fail, given: [{accounts: users, name: alice, password: set, password_max_days: 99999}]}

cis.password-warning:
  - {then: fail, given: [{setting: PASS_WARN_AGE, in: login.defs, value: 7}, {accounts: users, name: deploy, password: locked, login_shell: true, expired: false, password_days_left: 29}]}
  - {then: pass, given: [{setting: PASS_WARN_AGE, in: login.defs, value: 7}, {accounts: users, name: deploy, password: locked, login_shell: true, expired: false, password_days_left: 30}]}
  - {then: pass, given: [{setting: PASS_WARN_AGE, in: login.defs, value: 7}, {accounts: users, name: alice, password: set, password_warn_days: 14}]}
  - {then: fail, given: [{setting: PASS_WARN_AGE, in: login.defs, value: 3}, {accounts: users, name: alice, password: set, password_warn_days: 7}]}
  - {then: fail, given: [{setting: PASS_WARN_AGE, in: login.defs, value: 7}, {accounts: users, name: alice, password: set, password_warn_days: 0}]}

cis.inactivity-default:
  - {then: pass, given: [{setting: INACTIVE, in: useradd, value: 45}]}
  - {then: pass, given: [{setting: INACTIVE, in: useradd, value: 30}]}
  - {then: fail, given: [{setting: INACTIVE, in: useradd, value: 90}]}
  - {then: fail, given: [{setting: INACTIVE, in: useradd, value: -1}]}

cis.inactivity:
  - {then: pass, given: [{accounts: users, name: alice, password: set, password_inactive_days: 30}]}
  - {then: pass, given: [{accounts: users, name: root, password: set, password_inactive_days: 90}]}
  - {then: fail, given: [{accounts: users, name: alice, password: set, password_inactive_days: 90}]}

cis.password-dates:
  - {then: pass, given: [{accounts: users, name: alice, password_changed_in_future: false}]}
  - {then: fail, given: [{accounts: users, name: alice, password_changed_in_future: true}]}

cis.uid-zero:
  - {then: pass, given: [{accounts: users, name: root, uid: 0, gid: 0}, {accounts: users, name: alice, uid: 1000}]}
  - {then: fail, given: [{accounts: users, name: root, uid: 0, gid: 0}, {accounts: users, name: toor, uid: 0}]}
  - {then: fail, given: [{accounts: users, name: root, uid: 1000}]}

cis.primary-group-zero:
  - {then: pass, given: [{accounts: users, name: root, uid: 0, gid: 0}, {accounts: users, name: alice, gid: 1000}]}
  - {then: fail, given: [{accounts: users, name: root, uid: 0, gid: 0}, {accounts: users, name: admin, gid: 0}]}
  - {then: fail, given: [{accounts: users, name: root, gid: 100}]}

cis.gid-zero:
  - {then: pass, given: [{accounts: groups, name: root, gid: 0}, {accounts: groups, name: sudo, gid: 27}]}
  - {then: fail, given: [{accounts: groups, name: root, gid: 0}, {accounts: groups, name: wheel, gid: 0}]}

cis.root-password:
  - {then: pass, given: [{accounts: users, name: root, password: set}]}
  - {then: pass, given: [{accounts: users, name: root, password: locked}]}
  - {then: fail, given: [{accounts: users, name: root, password: empty}]}

cis.system-shells:
  - {then: pass, given: [{accounts: users, name: root, system: true, login_shell: true}, {accounts: users, name: www-data, system: true, login_shell: false}, {accounts: users, name: alice, system: false, login_shell: true}]}
  - {then: fail, given: [{accounts: users, name: www-data, system: true, login_shell: true}]}

cis.service-passwords:
  - {then: pass, given: [{accounts: users, name: backup, login_shell: false, password: locked}, {accounts: users, name: alice, login_shell: true, password: set}]}
  - {then: fail, given: [{accounts: users, name: backup, login_shell: false, password: set}]}
  - {then: fail, given: [{accounts: users, name: backup, login_shell: false, password: empty}]}

cis.passwd-permissions:
  - {then: pass, given: [{file: /etc/passwd, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/passwd, owner: root, group: root, mode: "0664"}]}
  - {then: fail, given: [{file: /etc/passwd, owner: deploy, group: root, mode: "0644"}]}

cis.passwd-backup-permissions:
  - {then: pass, given: [{file: /etc/passwd-, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/passwd-, owner: root, group: root, mode: "0664"}]}
  - {then: fail, given: [{file: /etc/passwd-, owner: deploy, group: root, mode: "0644"}]}

cis.group-permissions:
  - {then: pass, given: [{file: /etc/group, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/group, owner: root, group: root, mode: "0664"}]}
  - {then: fail, given: [{file: /etc/group, owner: deploy, group: root, mode: "0644"}]}

cis.group-backup-permissions:
  - {then: pass, given: [{file: /etc/group-, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/group-, owner: root, group: root, mode: "0664"}]}
  - {then: fail, given: [{file: /etc/group-, owner: deploy, group: root, mode: "0644"}]}

cis.shells-permissions:
  - {then: pass, given: [{file: /etc/shells, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/shells, owner: root, group: root, mode: "0664"}]}
  - {then: fail, given: [{file: /etc/shells, owner: deploy, group: root, mode: "0644"}]}

cis.old-passwords-permissions:
  - {then: pass, given: [{file: /etc/security/opasswd, owner: root, group: root, mode: "0600"}, {file: /etc/security/opasswd.old, exists: false}]}
  - {then: fail, given: [{file: /etc/security/opasswd, owner: root, group: root, mode: "0644"}, {file: /etc/security/opasswd.old, exists: false}]}
  - {then: fail, given: [{file: /etc/security/opasswd, owner: root, group: root, mode: "0600"}, {file: /etc/security/opasswd.old, owner: root, group: root, mode: "0644"}]}

cis.world-writable:
  - {then: pass, given: [{search: world_writable, exists: false}]}
  - {then: fail, given: [{search: world_writable, path: /usr/local/bin/backup.sh}]}

cis.unowned-files:
  - {then: pass, given: [{search: unowned, exists: false}]}
  - {then: fail, given: [{search: unowned, path: /home/former}]}

cis.shadowed-passwords:
  - {then: pass, given: [{accounts: users, name: alice, shadowed: true}]}
  - {then: fail, given: [{accounts: users, name: alice, shadowed: false}]}

cis.empty-passwords:
  - {then: pass, given: [{accounts: users, name: alice, password: set}]}
  - {then: pass, given: [{accounts: users, name: alice, password: locked}]}
  - {then: fail, given: [{accounts: users, name: alice, password: empty}]}

cis.primary-groups:
  - {then: pass, given: [{accounts: users, name: alice, primary_group_exists: true}]}
  - {then: fail, given: [{accounts: users, name: alice, primary_group_exists: false}]}

cis.shadow-group:
  - {then: pass, given: [{accounts: groups, name: shadow, member_count: 0}, {accounts: groups, name: sudo, member_count: 2}]}
  - {then: fail, given: [{accounts: groups, name: shadow, member_count: 1}]}

cis.unique-user-ids:
  - {then: pass, given: [{accounts: users, name: ops, duplicate_id: false, duplicate_name: true}]}
  - {then: fail, given: [{accounts: users, name: ops, duplicate_id: true, duplicate_name: false}]}

cis.unique-group-ids:
  - {then: pass, given: [{accounts: groups, name: ops, duplicate_id: false, duplicate_name: true}]}
  - {then: fail, given: [{accounts: groups, name: ops, duplicate_id: true, duplicate_name: false}]}

cis.unique-user-names:
  - {then: pass, given: [{accounts: users, name: ops, duplicate_name: false, duplicate_id: true}]}
  - {then: fail, given: [{accounts: users, name: ops, duplicate_name: true, duplicate_id: false}]}

cis.unique-group-names:
  - {then: pass, given: [{accounts: groups, name: ops, duplicate_name: false, duplicate_id: true}]}
  - {then: fail, given: [{accounts: groups, name: ops, duplicate_name: true, duplicate_id: false}]}

cis.home-directories:
  - {then: pass, given: [{accounts: users, name: alice, system: false, login_shell: true, home_exists: true, home_owned: true, home_mode: "0700"}]}
  - {then: fail, given: [{accounts: users, name: alice, system: false, login_shell: true, home_exists: true, home_owned: true, home_mode: "0755"}]}
  - {then: fail, given: [{accounts: users, name: alice, system: false, login_shell: true, home_exists: true, home_owned: false, home_mode: "0750"}]}
  - {then: fail, given: [{accounts: users, name: alice, system: false, login_shell: true, home_exists: false, home_owned: false, home_mode: "0000"}]}

cis.dot-files:
  - {then: pass, given: [{file: ["/root/.*", "/home/*/.*"], type: file, mode: "0644"}, {file: [/root/.netrc, /root/.bash_history, "/home/*/.netrc", "/home/*/.bash_history"], type: file, mode: "0600"}, {file: [/root/.rhosts, "/home/*/.rhosts", "/home/*/.forward"], exists: false}]}
  - {then: fail, given: [{file: ["/root/.*", "/home/*/.*"], type: file, mode: "0664"}]}
  - {then: fail, given: [{file: "/home/*/.netrc", type: file, mode: "0644"}]}
  - {then: fail, given: [{file: /root/.rhosts, type: file}]}

