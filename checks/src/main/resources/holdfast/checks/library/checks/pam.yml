# PAM and the password policy. They apply to Linux accounts, which includes the realm pam of the web interface.

- id: cis.su-restricted
  title: Ordinary users cannot use su
  problem: Every user can try passwords with su
  severity: low
  tags: [pam]
  why: su needs a shared password and does not log commands.
  # A stack that cannot be followed makes the check unknown, because its fix could not be verified.
  applies_to:
    when:
      - {pam: su, where: {enforced: true}, enforced: true, if_missing: pass}
  require:
    - {setting: pam_wheel.so, in: pam/su, type: auth, arguments: {contains: use_uid, not_contains: [deny, trust]}}
    - {pam: su, enforced: true, if_missing: pass}
  fix:
    - unless_used: mentions '^\s*-?auth\s.*pam_wheel\.so' /etc/pam.d/su
      problem: su already has a pam_wheel rule, which the fix does not change
      advice: "make it the only such rule, with the group that may use su: auth required pam_wheel.so use_uid group=GROUP"
    - unless_used: mentions '^\s*-?auth\s+(sufficient|\[)(?!.*pam_rootok)' /etc/pam.d/su /etc/pam.d/su-l
      problem: these rules can let a user past pam_wheel
      advice: remove them, then run the fix again
    # Those who have used su, and every account if su is the only route to root.
    - unless_used: |
        all=$(people) && log=$(journalctl -q -o cat -t su) || exit
        printf '%s\n' "$log" | sed -n 's/^(to [^)]*) \([^ ]*\) on .*/\1/p' | without_sudo
        lacking=$(printf '%s\n' "$all" | without_sudo)
        if [ "$lacking" = "$(printf '%s\n' "$all" | sort -u)" ] && grep -q '^root:[^!*]' /etc/shadow; then echo "$lacking"; fi
      problem: these accounts cannot use sudo, and would lose su as their route to root
      advice: install sudo and give it to the administrators among them, then run the fix again; or waive the check for this node
    - ends: su, which leaves only sudo as a route to root
      for: people
    - {line: auth required pam_wheel.so use_uid group=root, in: /etc/pam.d/su, replaces: '^#\s*auth\s+required\s+pam_wheel\.so\s*$'}

- id: cis.pam-runtime-version
  title: libpam-runtime supports the current modules
  problem: libpam-runtime is outdated
  severity: low
  tags: [pam]
  why: &version-why Older versions lack the options of the lockout and history modules.
  require:
    - {package: libpam-runtime, min_version: 1.5.2-6}
  advice: upgrade the node

- id: cis.pam-modules-version
  title: libpam-modules supports the current modules
  problem: libpam-modules is outdated
  severity: low
  tags: [pam]
  why: *version-why
  require:
    - {package: libpam-modules, min_version: 1.5.2-6}
  advice: upgrade the node

- id: cis.pam-pwquality
  title: New passwords are checked for quality
  problem: New passwords are not checked for quality
  severity: medium
  tags: [pam]
  why: &quality-why Weak passwords can be guessed through SSH or the web interface.
  applies_to:
    when:
      - {package: libpam-pwquality, installed: true}
  require:
    - {setting: pam_pwquality.so, in: pam/common-password, type: password}
    - {pam: quality, enforced: true, if_missing: pass}
  advice: "put pam_pwquality before pam_unix, with the control requisite: pam-auth-update --enable pwquality"

- id: cis.pam-pwquality-installed
  title: The password quality module is available
  problem: The password quality module or its dictionary is missing
  severity: medium
  tags: [pam]
  why: *quality-why
  require:
    # Only recommended by the module, which rejects every password without this dictionary.
    - {package: cracklib-runtime, installed: true}
    - {package: libpam-pwquality, installed: true}
  warning: the password rules apply to passwd and chpasswd, but not to the web interface and pveum passwd, which bypass PAM and store a SHA-256 hash
  fix: auto

- id: cis.pam-unix
  title: Local accounts are handled by pam_unix
  problem: pam_unix is missing from a PAM stack
  severity: medium
  tags: [pam]
  why: Without it, local accounts cannot log in when a directory service is down.
  require:
    - {setting: pam_unix.so, in: pam/common-auth, exists: true}
    - {setting: pam_unix.so, in: pam/common-account, exists: true}
    - {setting: pam_unix.so, in: pam/common-password, exists: true}
    - {setting: pam_unix.so, in: pam/common-session, exists: true}
  advice: pam-auth-update --enable unix

- id: cis.pam-faillock
  title: Repeated wrong passwords lock an account
  problem: Wrong passwords never lock an account
  severity: medium
  tags: [pam]
  why: &lockout-why A temporary lockout slows down password guessing. It does not affect root or SSH keys.
  applies_to:
    when:
      - {pam: lockout, where: {enforced: true}, enforced: true, if_missing: pass}
  require:
    - {setting: pam_faillock.so, in: pam/common-auth, where: {arguments: {contains: preauth}}, exists: true, failure: common-auth does not call pam_faillock before the password is checked}
    - {setting: pam_faillock.so, in: pam/common-auth, where: {arguments: {contains: authfail}}, exists: true, failure: common-auth does not call pam_faillock after a wrong password}
    - {setting: pam_faillock.so, in: pam/common-account, exists: true}
    # Without a condition, every cron job of a user lifts that user's lock.
    - {file: /usr/share/pam-configs/holdfast-faillock-check, contains: pam_succeed_if.so, if_missing: pass}
    - {pam: lockout, enforced: true, if_missing: pass}
  warning: >-
    unless faillock.conf sets otherwise, three wrong passwords, also at the web interface, lock any account but root,
    including a break-glass user. The account can then use its password neither for logins nor for sudo.
    Its next SSH login with a key lifts the lock, as does 'faillock --user NAME --reset'
  fix:
    # pam-auth-update has no dry run, and succeeds even if it skips modified files. This calls its own test for them.
    - &managed
      only_if: >-
        perl -e 'open my $in, "<", "/usr/sbin/pam-auth-update" or die "$!\n"; join("", <$in>) =~ /^(sub diff_profiles\b.*?^})/ms and eval $1;
        exit !diff_profiles("/etc/pam.d", "/var/lib/pam")'
      problem: pam-auth-update does not manage /etc/pam.d/common-*, because they have local modifications
      advice: "add the module to those files manually, or discard the modifications: pam-auth-update --force"
    - unless_used: |
        for profile in /usr/share/pam-configs/holdfast-faillock-*; do
          if grep -qsx "${profile##*/}" /var/lib/pam/seen && ! grep -qsx "Module: ${profile##*/}" /var/lib/pam/auth; then echo "${profile##*/}"; fi
        done
      problem: these profiles were turned off with pam-auth-update
      advice: "enable them again, or waive the check: pam-auth-update --enable PROFILE"
    - unless_used: |
        mentions '^\s*-?auth\s.*pam_(unix|permit)\.so' /etc/pam.d/login /etc/pam.d/sshd /etc/pam.d/proxmox-ve-auth || exit
        [ -e /usr/share/pam-configs/holdfast-faillock-check ] || mentions '^\s*-?auth\s.*pam_faillock\.so' /etc/pam.d/common-auth
      problem: these rules would bypass or repeat the lockout that the fix adds
      advice: remove them and run the fix again, or put pam_faillock.so preauth before pam_unix.so, and authfail directly after it
    - unless_used: mentions 'pam_faillock\.so\s+\w+[ \t]+\S' /usr/share/pam-configs/holdfast-faillock-*
      problem: the fix would discard the options that were added to these profiles
      advice: move the options to /etc/security/faillock.conf, then run the fix again
    - write: /usr/share/pam-configs/holdfast-faillock-check
      template: |
        Name: Deny locked accounts (holdfast)
        Default: yes
        Priority: 1024
        Auth-Type: Primary
        Auth:
          requisite pam_faillock.so preauth
        Account-Type: Primary
        Account:
          [success=1 default=ignore] pam_succeed_if.so quiet service != sshd
          required pam_faillock.so
    - write: /usr/share/pam-configs/holdfast-faillock-count
      template: |
        Name: Count wrong passwords (holdfast)
        Default: yes
        Priority: 0
        Auth-Type: Primary
        Auth:
          [default=die] pam_faillock.so authfail
    - write: /usr/share/pam-configs/holdfast-faillock-reset
      template: |
        Name: Reset the count after a correct password (holdfast)
        Default: yes
        Priority: 0
        Auth-Type: Additional
        Auth:
          required pam_faillock.so authsucc
    # With the umask of a fix, only root could read debconf's database afterwards.
    - &update {reload: umask 022; DEBIAN_FRONTEND=noninteractive pam-auth-update --package, keeps_vote: true}

- id: cis.lockout-attempts
  title: The lockout is set to at most five wrong passwords
  problem: The lockout is not active, or allows more than five attempts
  severity: low
  tags: [pam]
  why: *lockout-why
  require:
    - {setting: deny, in: faillock, at_most: 5}
    - {pam: lockout, enforced: true, if_missing: pass}
  fix: auto

- id: cis.lockout-time
  title: The lockout is set to last at least 15 minutes
  problem: The lockout is not active, or lasts less than 15 minutes
  severity: low
  tags: [pam]
  why: *lockout-why
  require:
    - {setting: unlock_time, in: faillock, at_least: 900}
    - {pam: lockout, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-difference
  title: The quality rules require two changed characters
  problem: A new password can be almost the old one
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: difok, in: pwquality, at_least: 2}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-length
  title: The quality rules require at least 14 characters
  problem: Passwords can be shorter than 14 characters
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: minlen, in: pwquality, at_least: 14}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-repeats
  title: The quality rules allow at most three repeated characters
  problem: Passwords can consist of repeated characters
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: maxrepeat, in: pwquality, at_most: 3}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-sequences
  title: The quality rules forbid long sequences such as 1234
  problem: Passwords can contain long sequences
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: maxsequence, in: pwquality, at_most: 3}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-dictionary
  title: The quality rules include a dictionary check
  problem: Passwords are not compared with a dictionary
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: dictcheck, in: pwquality, at_least: 1}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-enforced
  title: The quality rules are set to reject weak passwords
  problem: Weak passwords only cause a warning
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: enforcing, in: pwquality, at_least: 1}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.password-root
  title: The quality rules are set to apply to root
  problem: Root can set weak passwords
  severity: low
  tags: [pam]
  why: *quality-why
  require:
    - {setting: enforce_for_root, in: pwquality, equals: "yes"}
    - {pam: quality, enforced: true, if_missing: pass}
  fix: auto

- id: cis.pam-pwhistory
  title: Old passwords cannot be reused
  problem: Old passwords can be reused
  severity: low
  tags: [pam]
  why: &history-why An old password may have been disclosed.
  applies_to:
    when:
      - {pam: history, where: {enforced: true}, enforced: true, if_missing: pass}
  require:
    - {setting: pam_pwhistory.so, in: pam/common-password, type: password}
    - {pam: history, enforced: true, if_missing: pass}
  warning: passwd and chpasswd reject an account's current and earlier passwords, also for root, so a script that sets the same password again fails
  fix:
    - *managed
    - only_if: "! grep -qsx holdfast-pwhistory /var/lib/pam/seen"
      problem: the profile holdfast-pwhistory was turned off with pam-auth-update
      advice: "enable it again, or waive the check: pam-auth-update --enable holdfast-pwhistory"
    - unless_used: mentions '^\s*-?password\s.*pam_pwhistory\.so' /etc/pam.d/common-password && mentions '^\s*-?password\s.*pam_unix\.so' /etc/pam.d/passwd /etc/pam.d/chpasswd
      problem: these rules would bypass or repeat the history check that the fix adds
      advice: remove them and run the fix again, or put pam_pwhistory.so before pam_unix.so, with the control requisite
    - unless_used: mentions '\bremember\s*=\s*(2[5-9]|[3-9]\d|[1-9]\d\d+)\b' /etc/pam.d/common-password /etc/security/pwhistory.conf
      problem: the fix would shorten the password history to 24 entries, and these settings keep more
      advice: put pam_pwhistory.so before pam_unix.so, with the control requisite and your own value of remember
    - write: /usr/share/pam-configs/holdfast-pwhistory
      template: |
        Name: Reject old passwords (holdfast)
        Default: yes
        Priority: 512
        Password-Type: Primary
        Password:
          requisite pam_pwhistory.so remember=24 enforce_for_root use_authtok
        Password-Initial:
          requisite pam_pwhistory.so remember=24 enforce_for_root
    - *update

- id: cis.history-length
  title: The last 24 passwords are remembered
  problem: Fewer than 24 passwords are remembered
  severity: low
  tags: [pam]
  why: *history-why
  applies_to:
    when:
      - {setting: pam_pwhistory.so, in: pam/common-password, exists: true}
  require:
    - {setting: remember, in: pwhistory, at_least: 24}
    - {pam: history, enforced: true, if_missing: pass}
  advice: add remember=24 to the arguments of pam_pwhistory

- id: cis.history-root
  title: The password history also applies to root
  problem: Root can reuse old passwords
  severity: low
  tags: [pam]
  why: *history-why
  applies_to:
    when:
      - {setting: pam_pwhistory.so, in: pam/common-password, exists: true}
  require:
    - {setting: enforce_for_root, in: pwhistory, equals: "yes"}
    - {pam: history, enforced: true, if_missing: pass}
  advice: add enforce_for_root to the arguments of pam_pwhistory

- id: cis.history-token
  title: The history check uses the password that passed the quality check
  problem: The history check prompts for its own password
  severity: low
  tags: [pam]
  why: &token-why Otherwise the module prompts again, and the password that is stored may not be the one that was checked.
  require:
    - {setting: pam_pwhistory.so, in: pam/common-password, where: {earlier_modules: {contains: pam_pwquality.so}}, arguments: {contains: use_authtok}, if_missing: skip}
  advice: add use_authtok to the arguments of pam_pwhistory

- id: cis.unix-token
  title: pam_unix stores the password that was checked
  problem: pam_unix prompts for its own password
  severity: low
  tags: [pam]
  why: *token-why
  require:
    - {setting: pam_unix.so, in: pam/common-password, where: {earlier_modules: {matches: {pattern: 'pam_pw(quality|history)', meaning: 'pam_pwquality or pam_pwhistory'}}}, arguments: {contains: use_authtok}, if_missing: skip}
  advice: add use_authtok to the arguments of pam_unix in common-password

- id: cis.pam-nullok
  title: PAM rejects empty passwords
  problem: PAM accepts empty passwords
  severity: medium
  tags: [pam]
  why: An account whose password is removed would be open at the console and in the web interface.
  applies_to:
    when:
      - {pam: empty-passwords, where: {enforced: true}, enforced: true, if_missing: pass}
  require:
    - {setting: pam_unix.so, in: pam/common-auth, arguments: {not_contains: [nullok, nullok_secure]}, if_missing: skip}
    - {pam: empty-passwords, where: {accepted_in: {not_equals: /etc/pam.d/common-auth}}, enforced: true, if_missing: pass}
  fix:
    - only_if: grep -qE '^\s*auth.*pam_unix\.so.*\snullok(_secure)?\b' /etc/pam.d/common-auth
      problem: the rule that accepts empty passwords is in another file or on a continued line
      advice: remove nullok from the pam_unix rule that the finding names
    - unless_used: mentions '^\s*-?auth\s.*pam_(unix\.so.*\snullok|permit\.so)' /etc/pam.d/login /etc/pam.d/sshd /etc/pam.d/proxmox-ve-auth /etc/pam.d/su /etc/pam.d/su-l /etc/pam.d/sudo
      problem: these rules also accept empty passwords
      advice: remove nullok or the rule, then run the fix again
    - ends: logins with an empty password
      for: awk -F':' '$2 == "" { print $1 }' /etc/passwd /etc/shadow
    - only_if: "! grep -qE '^\\s*auth.*pam_unix\\.so.*\\snullok_secure' /etc/pam.d/common-auth"
      problem: pam_unix has the former argument nullok_secure, which the fix does not change
      advice: remove nullok_secure from the pam_unix rule in /etc/pam.d/common-auth
    - name: remove nullok from pam_unix in /etc/pam.d/common-auth
      run: sed -i -E '/^\s*auth.*pam_unix\.so/s/\snullok\b//g' /etc/pam.d/common-auth
      keeps_vote: true
      changes: {files: /etc/pam.d/common-auth}
      undo: sed -i -E '/^\s*auth.*pam_unix\.so/{/nullok/!s/pam_unix\.so/& nullok/}' /etc/pam.d/common-auth

- id: cis.unix-history
  title: pam_unix keeps no password history of its own
  problem: pam_unix stores old passwords as MD5 hashes
  severity: low
  tags: [pam]
  why: pam_unix stores old passwords with a weak hash. pam_pwhistory does not.
  require:
    - {setting: pam_unix.so, in: pam/common-password, arguments: {not_matches: {pattern: 'remember=', meaning: 'the option remember'}}, if_missing: skip}
  advice: remove remember= from the arguments of pam_unix

- id: cis.unix-hash
  title: pam_unix hashes passwords with yescrypt or SHA-512
  problem: pam_unix uses a weak or unspecified hash
  severity: low
  tags: [pam]
  why: &hash-why A slow hash makes stolen password files harder to crack.
  require:
    - {setting: pam_unix.so, in: pam/common-password, arguments: {matches: {pattern: '\b(yescrypt|sha512)\b', meaning: 'yescrypt or sha512'}, not_contains: [md5, bigcrypt, sha256, blowfish]}, if_missing: skip}
  advice: add yescrypt to the arguments of pam_unix in common-password

- id: cis.password-hash
  title: The account tools hash passwords with yescrypt or SHA-512
  problem: The account tools use a weak hash
  severity: medium
  tags: [pam]
  why: *hash-why
  require:
    - {setting: ENCRYPT_METHOD, in: login.defs, one_of: [YESCRYPT, SHA512]}
  warning: an upgrade may prompt whether to keep the edited configuration files of Debian packages, such as /etc/login.defs and /etc/issue.net; keep them, or run the fix again afterwards
  fix: auto

- id: cis.stored-hashes
  title: Stored passwords are hashed with yescrypt or SHA-512
  problem: A stored password has a weaker hash
  severity: low
  tags: [pam]
  why: *hash-why
  require:
    - {accounts: users, where: {password: set}, password_algorithm: {one_of: [yescrypt, gost-yescrypt, scrypt, bcrypt, sha512]}, if_missing: pass}
  advice: set the password again with passwd, because the web interface and pveum passwd store a SHA-256 hash
