# The value of "tests:" for the checks in library/checks/pam.yml.

cis.pam-runtime-version:
  - {then: pass, given: [{package: libpam-runtime, version: "1.5.2-6+deb12u1"}]}
  - {then: pass, given: [{package: libpam-runtime, version: "1.7.0-5"}]}
  - {then: fail, given: [{package: libpam-runtime, version: "1.4.0-9+deb11u1"}]}

cis.pam-modules-version:
  - {then: pass, given: [{package: libpam-modules, version: "1.5.2-6+deb12u1"}]}
  - {then: pass, given: [{package: libpam-modules, version: "1.7.0-5"}]}
  - {then: fail, given: [{package: libpam-modules, version: "1.4.0-9+deb11u1"}]}

cis.pam-pwquality-installed:
  - {then: pass, given: [{package: [libpam-pwquality, cracklib-runtime], installed: true}]}
  - {then: fail, given: [{package: libpam-pwquality, installed: false}, {package: cracklib-runtime, installed: true}]}
  - {then: fail, given: [{package: libpam-pwquality, installed: true}, {package: cracklib-runtime, installed: false}]}

cis.pam-unix:
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-auth, type: auth}, {setting: pam_unix.so, in: pam/common-account, type: account}, {setting: pam_unix.so, in: pam/common-password, type: password}, {setting: pam_unix.so, in: pam/common-session, type: session}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-auth, exists: false}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-account, exists: false}]}

cis.history-token:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, earlier_modules: [pam_pwquality.so], arguments: ["remember=24", use_authtok]}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, earlier_modules: [pam_pwquality.so], arguments: ["remember=24"]}]}

cis.unix-token:
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-password, earlier_modules: [pam_pwquality.so], arguments: [obscure, use_authtok, yescrypt]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, earlier_modules: [pam_pwquality.so], arguments: [obscure, yescrypt]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, earlier_modules: [pam_pwhistory.so], arguments: [try_first_pass]}]}

cis.unix-history:
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, yescrypt]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, yescrypt, "remember=5"]}]}

cis.unix-hash:
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, yescrypt]}]}
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [sha512, "rounds=65536"]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, md5]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure]}]}

cis.password-hash:
  - {then: pass, given: [{setting: ENCRYPT_METHOD, in: login.defs, value: YESCRYPT}]}
  - {then: pass, given: [{setting: ENCRYPT_METHOD, in: login.defs, value: SHA512}]}
  - {then: fail, given: [{setting: ENCRYPT_METHOD, in: login.defs, value: MD5}]}
  - {then: fail, given: [{setting: ENCRYPT_METHOD, in: login.defs, exists: false}]}

# Checks that also have cases elsewhere.

cis.su-restricted:
  - {then: pass, given: [{setting: pam_wheel.so, in: pam/su, type: auth, control: required, arguments: [use_uid, "group=sugroup"]}]}
  - {then: fail, given: [{setting: pam_wheel.so, in: pam/su, exists: false}]}
  - {then: fail, given: [{setting: pam_wheel.so, in: pam/su, type: auth, control: sufficient, arguments: [trust, use_uid]}]}

cis.pam-pwquality:
  - {then: pass, given: [{package: libpam-pwquality, installed: true}, {setting: pam_pwquality.so, in: pam/common-password, type: password, control: requisite}]}
  - {then: fail, given: [{package: libpam-pwquality, installed: true}, {setting: pam_pwquality.so, in: pam/common-password, exists: false}]}

cis.pam-faillock:
  - {then: pass, given: [{setting: pam_faillock.so, in: pam/common-auth, arguments: [preauth]}, {setting: pam_faillock.so, in: pam/common-auth, arguments: [authfail]}, {setting: pam_faillock.so, in: pam/common-account, type: account}, {file: /usr/share/pam-configs/holdfast-faillock-check, exists: false}]}
  - {then: fail, given: [{setting: pam_faillock.so, in: pam/common-auth, exists: false}]}
  - {then: fail, given: [{setting: pam_faillock.so, in: pam/common-auth, arguments: [preauth]}]}

cis.lockout-attempts:
  - {then: pass, given: [{setting: deny, in: faillock, value: 5}]}
  - {then: fail, given: [{setting: deny, in: faillock, value: 10}]}
  - {then: fail, given: [{setting: deny, in: faillock, value: 0}]}

cis.lockout-time:
  - {then: pass, given: [{setting: unlock_time, in: faillock, value: 900}]}
  - {then: pass, given: [{setting: unlock_time, in: faillock, value: 0}]}
  - {then: fail, given: [{setting: unlock_time, in: faillock, value: 600}]}

cis.password-difference:
  - {then: pass, given: [{setting: difok, in: pwquality, value: 2}]}
  - {then: fail, given: [{setting: difok, in: pwquality, value: 1}]}

cis.password-length:
  - {then: pass, given: [{setting: minlen, in: pwquality, value: 14}]}
  - {then: fail, given: [{setting: minlen, in: pwquality, value: 8}]}

cis.password-repeats:
  - {then: pass, given: [{setting: maxrepeat, in: pwquality, value: 3}]}
  - {then: fail, given: [{setting: maxrepeat, in: pwquality, value: 0}]}

cis.password-sequences:
  - {then: pass, given: [{setting: maxsequence, in: pwquality, value: 3}]}
  - {then: fail, given: [{setting: maxsequence, in: pwquality, value: 0}]}

cis.password-dictionary:
  - {then: pass, given: [{setting: dictcheck, in: pwquality, value: 1}]}
  - {then: fail, given: [{setting: dictcheck, in: pwquality, value: 0}]}

cis.password-enforced:
  - {then: pass, given: [{setting: enforcing, in: pwquality, value: 1}]}
  - {then: fail, given: [{setting: enforcing, in: pwquality, value: 0}]}

cis.password-root:
  - {then: pass, given: [{setting: enforce_for_root, in: pwquality, value: "yes"}]}
  - {then: fail, given: [{setting: enforce_for_root, in: pwquality, value: "no"}]}

cis.pam-pwhistory:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, exists: false}]}

cis.history-length:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: remember, in: pwhistory, value: 24}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: remember, in: pwhistory, value: 10}]}

cis.history-root:
  - {then: pass, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: enforce_for_root, in: pwhistory, value: "yes"}]}
  - {then: fail, given: [{setting: pam_pwhistory.so, in: pam/common-password, type: password}, {setting: enforce_for_root, in: pwhistory, value: "no"}]}

cis.pam-nullok:
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-auth, arguments: [try_first_pass]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-auth, arguments: [nullok]}]}
