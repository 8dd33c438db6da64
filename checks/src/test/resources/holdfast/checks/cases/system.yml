# The value of "tests:" for the checks in library/checks/system.yml.

cis.mount-tmp:
  - {then: pass, given: [{mount: /tmp, type: tmpfs}]}
  - {then: fail, given: [{mount: /tmp, exists: false}]}

cis.mount-dev-shm:
  - {then: pass, given: [{mount: /dev/shm, type: tmpfs}]}
  - {then: fail, given: [{mount: /dev/shm, exists: false}]}

cis.mount-tmp-nodev:
  - {then: pass, given: [{mount: /tmp, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /tmp, options: [rw, nosuid, noexec]}]}

cis.mount-tmp-nosuid:
  - {then: pass, given: [{mount: /tmp, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /tmp, options: [rw, nodev, noexec]}]}

cis.mount-tmp-noexec:
  - {then: pass, given: [{mount: /tmp, options: [rw, noexec]}]}
  - {then: fail, given: [{mount: /tmp, options: [rw, nodev, nosuid]}]}

cis.mount-dev-shm-nodev:
  - {then: pass, given: [{mount: /dev/shm, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /dev/shm, options: [rw, nosuid, noexec]}]}

cis.mount-dev-shm-nosuid:
  - {then: pass, given: [{mount: /dev/shm, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /dev/shm, options: [rw, nodev, noexec]}]}

cis.mount-dev-shm-noexec:
  - {then: pass, given: [{mount: /dev/shm, options: [rw, noexec]}]}
  - {then: fail, given: [{mount: /dev/shm, options: [rw, nodev, nosuid]}]}

cis.mount-home-nodev:
  - {then: pass, given: [{mount: /home, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /home, options: [rw, nosuid]}]}

cis.mount-home-nosuid:
  - {then: pass, given: [{mount: /home, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /home, options: [rw, nodev]}]}

cis.mount-var-nodev:
  - {then: pass, given: [{mount: /var, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /var, options: [rw, nosuid]}]}

cis.mount-var-nosuid:
  - {then: pass, given: [{mount: /var, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /var, options: [rw, nodev]}]}

cis.mount-var-tmp-nodev:
  - {then: pass, given: [{mount: /var/tmp, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /var/tmp, options: [rw, nosuid, noexec]}]}

cis.mount-var-tmp-nosuid:
  - {then: pass, given: [{mount: /var/tmp, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /var/tmp, options: [rw, nodev, noexec]}]}

cis.mount-var-tmp-noexec:
  - {then: pass, given: [{mount: /var/tmp, options: [rw, noexec]}]}
  - {then: fail, given: [{mount: /var/tmp, options: [rw, nodev, nosuid]}]}

cis.mount-var-log-nodev:
  - {then: pass, given: [{mount: /var/log, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /var/log, options: [rw, nosuid, noexec]}]}

cis.mount-var-log-nosuid:
  - {then: pass, given: [{mount: /var/log, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /var/log, options: [rw, nodev, noexec]}]}

cis.mount-var-log-noexec:
  - {then: pass, given: [{mount: /var/log, options: [rw, noexec]}]}
  - {then: fail, given: [{mount: /var/log, options: [rw, nodev, nosuid]}]}

cis.mount-var-log-audit-nodev:
  - {then: pass, given: [{mount: /var/log/audit, options: [rw, nodev]}]}
  - {then: fail, given: [{mount: /var/log/audit, options: [rw, nosuid, noexec]}]}

cis.mount-var-log-audit-nosuid:
  - {then: pass, given: [{mount: /var/log/audit, options: [rw, nosuid]}]}
  - {then: fail, given: [{mount: /var/log/audit, options: [rw, nodev, noexec]}]}

cis.mount-var-log-audit-noexec:
  - {then: pass, given: [{mount: /var/log/audit, options: [rw, noexec]}]}
  - {then: fail, given: [{mount: /var/log/audit, options: [rw, nodev, nosuid]}]}

cis.apt-keys:
  - {then: pass, given: [{file: ["/usr/share/keyrings/*", "/etc/apt/trusted.gpg.d/*"], type: file, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: "/usr/share/keyrings/*", type: file, owner: root, group: root, mode: "0664"}]}
  - {then: fail, given: [{file: "/etc/apt/trusted.gpg.d/*", type: file, owner: deploy, group: root, mode: "0644"}]}

cis.apt-trusted-directory:
  - {then: pass, given: [{file: /etc/apt/trusted.gpg.d, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/apt/trusted.gpg.d, owner: root, group: root, mode: "0775"}]}
  - {then: fail, given: [{file: /etc/apt/trusted.gpg.d, owner: deploy, group: root, mode: "0755"}]}

cis.apt-credentials-directory:
  - {then: pass, given: [{file: /etc/apt/auth.conf.d, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/apt/auth.conf.d, owner: root, group: root, mode: "0775"}]}
  - {then: fail, given: [{file: /etc/apt/auth.conf.d, owner: deploy, group: root, mode: "0755"}]}

cis.apt-keyrings-directory:
  - {then: pass, given: [{file: /usr/share/keyrings, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /usr/share/keyrings, owner: root, group: root, mode: "0775"}]}
  - {then: fail, given: [{file: /usr/share/keyrings, owner: deploy, group: root, mode: "0755"}]}

cis.apt-sources-directory:
  - {then: pass, given: [{file: /etc/apt/sources.list.d, owner: root, group: root, mode: "0755"}]}
  - {then: fail, given: [{file: /etc/apt/sources.list.d, owner: root, group: root, mode: "0775"}]}
  - {then: fail, given: [{file: /etc/apt/sources.list.d, owner: deploy, group: root, mode: "0755"}]}

cis.apt-credentials:
  - {then: pass, given: [{file: "/etc/apt/auth.conf.d/*", type: file, owner: root, group: root, mode: "0600"}]}
  - {then: fail, given: [{file: "/etc/apt/auth.conf.d/*", type: file, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: "/etc/apt/auth.conf.d/*", type: file, owner: deploy, group: root, mode: "0600"}]}

cis.apt-sources:
  - {then: pass, given: [{file: "/etc/apt/sources.list.d/*", type: file, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: "/etc/apt/sources.list.d/*", type: file, owner: root, group: root, mode: "0666"}]}
  - {then: fail, given: [{file: "/etc/apt/sources.list.d/*", type: file, owner: deploy, group: root, mode: "0644"}]}

cis.apparmor-packages:
  - {then: pass, given: [{package: [apparmor, apparmor-utils], installed: true}]}
  - {then: fail, given: [{package: apparmor, installed: true}, {package: apparmor-utils, installed: false}]}

cis.apparmor-enabled:
  - {then: pass, given: [{file: /sys/module/apparmor/parameters/enabled, content: "Y\n"}]}
  - {then: fail, given: [{file: /sys/module/apparmor/parameters/enabled, content: "N\n"}]}
  - {then: fail, given: [{file: /sys/module/apparmor/parameters/enabled, exists: false}]}

cis.apparmor-profiles:
  - {then: pass, given: [{unit: apparmor.service, active: true, enabled: true}, {file: "/etc/apparmor.d/disable/*", exists: false}]}
  - {then: fail, given: [{unit: apparmor.service, active: false, enabled: false}, {file: "/etc/apparmor.d/disable/*", exists: false}]}
  - {then: fail, given: [{unit: apparmor.service, active: true, enabled: true}, {file: "/etc/apparmor.d/disable/*", type: file}]}

cis.grub-password:
  - {then: pass, given: [{file: /boot/grub/grub.cfg, type: file}, {command: "grep -Ec '^\\s*(set superusers=|password_pbkdf2 )' /boot/grub/grub.cfg", output: "2"}, &grub {file: &loader /sys/firmware/efi/efivars/LoaderEntries-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f, exists: false}]}
  - {then: fail, given: [{file: /boot/grub/grub.cfg, type: file}, {command: "grep -Ec '^\\s*(set superusers=|password_pbkdf2 )' /boot/grub/grub.cfg", output: "0", exit_code: 1}, *grub]}
  - {then: fail, given: [{file: /boot/grub/grub.cfg, type: file}, {command: "grep -Ec '^\\s*(set superusers=|password_pbkdf2 )' /boot/grub/grub.cfg", output: "1"}, *grub]}
  - {then: fail, given: [{file: /boot/grub/grub.cfg, type: file}, {command: "grep -Ec '^\\s*(set superusers=|password_pbkdf2 )' /boot/grub/grub.cfg", output: "2"}, {file: *loader, type: file}]}

cis.grub-config:
  - {then: pass, given: [{file: /boot/grub/grub.cfg, owner: root, group: root, mode: "0400"}]}
  - {then: fail, given: [{file: /boot/grub/grub.cfg, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /boot/grub/grub.cfg, owner: deploy, group: root, mode: "0400"}]}

cis.prelink:
  - {then: pass, given: [{package: prelink, installed: false}]}
  - {then: fail, given: [{package: prelink, installed: true}]}

cis.crash-reports:
  - {then: pass, given: [{unit: apport.service, active: false, enabled: false}]}
  - {then: fail, given: [{unit: apport.service, active: true, enabled: true}]}

cis.coredump-size:
  - {then: pass, given: [{package: systemd-coredump, installed: true}, {setting: ProcessSizeMax, in: coredump, value: 0}]}
  - {then: fail, given: [{package: systemd-coredump, installed: true}, {setting: ProcessSizeMax, in: coredump, value: "2G"}]}
  - {then: fail, given: [{package: systemd-coredump, installed: true}, {setting: ProcessSizeMax, in: coredump, exists: false}]}

cis.coredump-storage:
  - {then: pass, given: [{package: systemd-coredump, installed: true}, {setting: Storage, in: coredump, value: none}]}
  - {then: fail, given: [{package: systemd-coredump, installed: true}, {setting: Storage, in: coredump, value: external}]}
  - {then: fail, given: [{package: systemd-coredump, installed: true}, {setting: Storage, in: coredump, value: journal}]}

cis.banner-motd-permissions:
  - {then: pass, given: [{file: /etc/motd, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/motd, owner: root, group: root, mode: "0666"}]}
  - {then: fail, given: [{file: /etc/motd, owner: deploy, group: root, mode: "0644"}]}

cis.banner-console-permissions:
  - {then: pass, given: [{file: /etc/issue, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/issue, owner: root, group: root, mode: "0666"}]}
  - {then: fail, given: [{file: /etc/issue, owner: deploy, group: root, mode: "0644"}]}

cis.banner-network-permissions:
  - {then: pass, given: [{file: /etc/issue.net, owner: root, group: root, mode: "0644"}]}
  - {then: fail, given: [{file: /etc/issue.net, owner: root, group: root, mode: "0666"}]}
  - {then: fail, given: [{file: /etc/issue.net, owner: deploy, group: root, mode: "0644"}]}

