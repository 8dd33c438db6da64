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
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, yescrypt, md5]}]}
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, yescrypt]}]}
  - {then: pass, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [sha512, "rounds=65536"]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure, md5]}]}
  - {then: fail, given: [{setting: pam_unix.so, in: pam/common-password, arguments: [obscure]}]}

cis.password-hash:
  - {then: pass, given: [{setting: ENCRYPT_METHOD, in: login.defs, value: YESCRYPT}]}
  - {then: pass, given: [{setting: ENCRYPT_METHOD, in: login.defs, value: SHA512}]}
  - {then: fail, given: [{setting: ENCRYPT_METHOD, in: login.defs, value: MD5}]}
  - {then: fail, given: [{setting: ENCRYPT_METHOD, in: login.defs, exists: false}]}

