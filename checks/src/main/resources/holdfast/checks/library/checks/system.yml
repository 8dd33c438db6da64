# File systems, package sources, boot, AppArmor, core dumps and banners.

- id: cis.mount-tmp
  title: /tmp has its own file system
  problem: /tmp has no file system of its own
  severity: low
  tags: [mounts]
  why: &separate-why Every user can write there. A separate file system limits the space and allows stricter mount options.
  require:
    - {mount: /tmp, exists: true}
  advice: add /tmp to /etc/fstab, for example as a tmpfs

- id: cis.mount-dev-shm
  title: /dev/shm has its own file system
  problem: /dev/shm has no file system of its own
  severity: low
  tags: [mounts]
  why: *separate-why
  require:
    - {mount: /dev/shm, exists: true}
  advice: add /dev/shm to /etc/fstab, for example as a tmpfs

- id: cis.mount-tmp-nodev
  title: /tmp is mounted with nodev
  problem: /tmp allows device files
  severity: low
  tags: [mounts]
  why: &option-why The option keeps an attacker from using this file system to run code or gain privileges. The check applies if the path is a mount point.
  require:
    - {mount: /tmp, options: {contains: nodev}, if_missing: skip}
  advice: add nodev to the options of /tmp in /etc/fstab, and remount it

- id: cis.mount-tmp-nosuid
  title: /tmp is mounted with nosuid
  problem: /tmp allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /tmp, options: {contains: nosuid}, if_missing: skip}
  advice: add nosuid to the options of /tmp in /etc/fstab, and remount it

- id: cis.mount-tmp-noexec
  title: /tmp is mounted with noexec
  problem: /tmp allows running programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /tmp, options: {contains: noexec}, if_missing: skip}
  advice: add noexec to the options of /tmp in /etc/fstab, and remount it

- id: cis.mount-dev-shm-nodev
  title: /dev/shm is mounted with nodev
  problem: /dev/shm allows device files
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /dev/shm, options: {contains: nodev}, if_missing: skip}
  advice: add nodev to the options of /dev/shm in /etc/fstab, and remount it

- id: cis.mount-dev-shm-nosuid
  title: /dev/shm is mounted with nosuid
  problem: /dev/shm allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /dev/shm, options: {contains: nosuid}, if_missing: skip}
  advice: add nosuid to the options of /dev/shm in /etc/fstab, and remount it

- id: cis.mount-dev-shm-noexec
  title: /dev/shm is mounted with noexec
  problem: /dev/shm allows running programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /dev/shm, options: {contains: noexec}, if_missing: skip}
  advice: add noexec to the options of /dev/shm in /etc/fstab, and remount it

- id: cis.mount-home-nodev
  title: /home is mounted with nodev
  problem: /home allows device files
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /home, options: {contains: nodev}, if_missing: skip}
  advice: first move the directories that containers mount from /home, because they inherit the option; then add nodev to the options of /home in /etc/fstab, and remount it

- id: cis.mount-home-nosuid
  title: /home is mounted with nosuid
  problem: /home allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /home, options: {contains: nosuid}, if_missing: skip}
  advice: first move the directories that containers mount from /home, because they inherit the option; then add nosuid to the options of /home in /etc/fstab, and remount it

- id: cis.mount-var-nodev
  title: /var is mounted with nodev
  problem: /var allows device files
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var, options: {contains: nodev}, if_missing: skip}
  advice: first move the directories that containers mount from /var, because they inherit the option; then add nodev to the options of /var in /etc/fstab, and remount it

- id: cis.mount-var-nosuid
  title: /var is mounted with nosuid
  problem: /var allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var, options: {contains: nosuid}, if_missing: skip}
  advice: first move the directories that containers mount from /var, because they inherit the option; then add nosuid to the options of /var in /etc/fstab, and remount it

- id: cis.mount-var-tmp-nodev
  title: /var/tmp is mounted with nodev
  problem: /var/tmp allows device files
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/tmp, options: {contains: nodev}, if_missing: skip}
  advice: add nodev to the options of /var/tmp in /etc/fstab, and remount it

- id: cis.mount-var-tmp-nosuid
  title: /var/tmp is mounted with nosuid
  problem: /var/tmp allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/tmp, options: {contains: nosuid}, if_missing: skip}
  advice: add nosuid to the options of /var/tmp in /etc/fstab, and remount it

- id: cis.mount-var-tmp-noexec
  title: /var/tmp is mounted with noexec
  problem: /var/tmp allows running programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/tmp, options: {contains: noexec}, if_missing: skip}
  advice: add noexec to the options of /var/tmp in /etc/fstab, and remount it

- id: cis.mount-var-log-nodev
  title: /var/log is mounted with nodev
  problem: /var/log allows device files
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/log, options: {contains: nodev}, if_missing: skip}
  advice: add nodev to the options of /var/log in /etc/fstab, and remount it

- id: cis.mount-var-log-nosuid
  title: /var/log is mounted with nosuid
  problem: /var/log allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/log, options: {contains: nosuid}, if_missing: skip}
  advice: add nosuid to the options of /var/log in /etc/fstab, and remount it

- id: cis.mount-var-log-noexec
  title: /var/log is mounted with noexec
  problem: /var/log allows running programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/log, options: {contains: noexec}, if_missing: skip}
  advice: add noexec to the options of /var/log in /etc/fstab, and remount it

- id: cis.mount-var-log-audit-nodev
  title: /var/log/audit is mounted with nodev
  problem: /var/log/audit allows device files
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/log/audit, options: {contains: nodev}, if_missing: skip}
  advice: add nodev to the options of /var/log/audit in /etc/fstab, and remount it

- id: cis.mount-var-log-audit-nosuid
  title: /var/log/audit is mounted with nosuid
  problem: /var/log/audit allows setuid programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/log/audit, options: {contains: nosuid}, if_missing: skip}
  advice: add nosuid to the options of /var/log/audit in /etc/fstab, and remount it

- id: cis.mount-var-log-audit-noexec
  title: /var/log/audit is mounted with noexec
  problem: /var/log/audit allows running programs
  severity: low
  tags: [mounts]
  why: *option-why
  require:
    - {mount: /var/log/audit, options: {contains: noexec}, if_missing: skip}
  advice: add noexec to the options of /var/log/audit in /etc/fstab, and remount it

- id: cis.apt-keys
  title: Permissions of the repository keys are at most 0644
  problem: Wrong owner or excessive permissions on the repository keys
  severity: low
  tags: [permissions]
  why: &apt-why A user who can change the sources or keys of apt can install any code as root.
  require:
    - {file: ["/usr/share/keyrings/*", "/etc/apt/trusted.gpg.d/*"], where: {type: file}, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: &readable-by-apt
    - unless_used: |
        for path in /usr/share/keyrings /etc/apt/trusted.gpg.d; do
          [ ! -e "$path" ] || find "$path" -maxdepth 1 ! -type l \( ! -user root -o ! -group root \) ! -perm -004 || exit
        done
      problem: apt verifies signatures as the user _apt, which could no longer read
      advice: make them readable for all users with chmod a+rX, then run the fix again
    - auto

- id: cis.apt-trusted-directory
  title: Permissions of /etc/apt/trusted.gpg.d are at most 0755
  problem: Wrong owner or excessive permissions on /etc/apt/trusted.gpg.d
  severity: low
  tags: [permissions]
  why: *apt-why
  require:
    - {file: /etc/apt/trusted.gpg.d, owner: root, group: root, max_mode: "0755", if_missing: pass}
  fix: *readable-by-apt

- id: cis.apt-credentials-directory
  title: Permissions of /etc/apt/auth.conf.d are at most 0755
  problem: Wrong owner or excessive permissions on /etc/apt/auth.conf.d
  severity: low
  tags: [permissions]
  why: *apt-why
  require:
    - {file: /etc/apt/auth.conf.d, owner: root, group: root, max_mode: "0755", if_missing: pass}
  fix: auto

- id: cis.apt-credentials
  title: Permissions of the repository credentials are at most 0640
  problem: Wrong owner or excessive permissions on the repository credentials
  severity: low
  tags: [permissions]
  why: These files contain passwords or subscription keys.
  require:
    - {file: "/etc/apt/auth.conf.d/*", where: {type: file}, owner: root, group: root, max_mode: "0640", if_missing: pass}
  fix: auto

- id: cis.apt-keyrings-directory
  title: Permissions of /usr/share/keyrings are at most 0755
  problem: Wrong owner or excessive permissions on /usr/share/keyrings
  severity: low
  tags: [permissions]
  why: *apt-why
  require:
    - {file: /usr/share/keyrings, owner: root, group: root, max_mode: "0755", if_missing: pass}
  fix: *readable-by-apt

- id: cis.apt-sources-directory
  title: Permissions of /etc/apt/sources.list.d are at most 0755
  problem: Wrong owner or excessive permissions on /etc/apt/sources.list.d
  severity: low
  tags: [permissions]
  why: *apt-why
  require:
    - {file: /etc/apt/sources.list.d, owner: root, group: root, max_mode: "0755", if_missing: pass}
  fix: auto

- id: cis.apt-sources
  title: Permissions of the source lists are at most 0644
  problem: Wrong owner or excessive permissions on the source lists
  severity: low
  tags: [permissions]
  why: *apt-why
  require:
    - {file: "/etc/apt/sources.list.d/*", where: {type: file}, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: auto

- id: cis.apparmor-packages
  title: AppArmor and its tools are installed
  problem: AppArmor or its tools are missing
  severity: low
  why: &apparmor-why AppArmor confines containers and some services.
  require:
    - {package: [apparmor, apparmor-utils], installed: true}
  advice: apt install apparmor apparmor-utils

- id: cis.apparmor-enabled
  title: The kernel runs with AppArmor
  problem: The kernel runs without AppArmor
  severity: medium
  why: *apparmor-why
  require:
    - {file: /sys/module/apparmor/parameters/enabled, equals: "Y"}
  advice: remove apparmor=0 from the kernel command line, and reboot

- id: cis.apparmor-profiles
  title: All AppArmor profiles are loaded
  problem: AppArmor profiles are disabled or not loaded
  severity: low
  why: *apparmor-why
  require:
    - {unit: apparmor.service, active: true, enabled: true}
    - {file: "/etc/apparmor.d/disable/*", exists: false}
  advice: enable apparmor.service, and remove the links in /etc/apparmor.d/disable

- id: cis.grub-password
  title: Editing the boot menu needs a password
  problem: The boot menu can be edited without a password
  severity: low
  why: With console access, a changed kernel command line gives a root shell. A node with ZFS and UEFI usually boots with systemd-boot, which ignores GRUB's password. Such a node has the UEFI variable LoaderEntries, and fails because this check does not read its boot partitions.
  applies_to:
    when:
      - {file: /boot/grub/grub.cfg, exists: true}
  require:
    - command: grep -Ec '^\s*(set superusers=|password_pbkdf2 )' /boot/grub/grub.cfg
      exit_code: {at_most: 1}
      at_least: 2
      failure: grub.cfg has no superuser with a password
    - {file: /sys/firmware/efi/efivars/LoaderEntries-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f, exists: false}
  advice: >-
    for GRUB, set a superuser and password in /etc/grub.d/40_custom, and mark the menu entries --unrestricted so that the node still boots unattended;
    for systemd-boot, which sets the variable LoaderEntries, add 'editor no' to loader/loader.conf on each boot partition, and waive this check

- id: cis.grub-config
  title: Permissions of grub.cfg are at most 0600
  problem: Wrong owner or excessive permissions on grub.cfg
  severity: low
  tags: [permissions]
  why: The file contains the kernel command line and the hash of the boot password.
  require:
    - {file: /boot/grub/grub.cfg, owner: root, group: root, max_mode: "0600", if_missing: skip}
  fix: auto

- id: cis.prelink
  title: The prelink package is absent
  problem: The prelink package is installed
  severity: low
  why: It rewrites programs, which defeats integrity checks and address randomization.
  require:
    - {package: prelink, installed: false}
  advice: run prelink -ua, then remove the package

- id: cis.crash-reports
  title: No crash reporter is running
  problem: The crash reporter apport is running
  severity: low
  why: Crash reports can contain passwords and keys.
  require:
    - {unit: apport.service, active: false, enabled: false}
  fix: auto

- id: cis.core-limit
  title: Users' login sessions write no core dumps
  problem: Login sessions can write core dumps
  severity: low
  why: &core-why A core dump can contain passwords, keys and the memory of guests.
  require:
    - any:
        - {file: /etc/security/limits.conf, matches: &core {pattern: '^\s*\*\s+(hard|-)\s+core\s+0\s*(#.*)?$', meaning: 'a hard core limit of 0 for all users'}}
        - {file: "/etc/security/limits.d/*.conf", where: {matches: *core}, exists: true}
      failure: no hard core limit of 0 is set for all users
    - any:
        - {session: core, where: {domain: "*", equals: 0}, equals: 0, if_missing: skip}
        - {file: [/etc/security/limits.conf, "/etc/security/limits.d/*.conf"], not_matches: &dumps {pattern: '^\s*\*\s+(hard|-)\s+core\s+[^0\s]', meaning: 'a hard core limit above 0 for all users'}, if_missing: pass}
        # The last file wins. Debian 13 allows core dumps in 10-coredump-debian.conf.
        - all:
            - {file: "/etc/security/limits.d/[a-z]*.conf", where: {matches: *core}, exists: true}
            - {file: "/etc/security/limits.d/[a-z]*.conf", not_matches: *dumps}
      failure: a later setting raises the hard core limit above 0
    - {session: core, where: {domain: {not_equals: "*"}}, equals: 0, if_missing: pass}
    - {setting: pam_limits.so, in: pam/sshd, exists: true}
    - {setting: pam_limits.so, in: pam/login, exists: true}
  fix:
    - unless_used: mentions '^\s*\*\s+(hard|-)\s+core\s+[^0\s]' /etc/security/limits.d/[a-z]*.conf
      problem: these lines allow core dumps for all users
      advice: remove them and run the fix again, or waive the check for this node
    - unless_used: mentions '^\s*(?!root\s)[^*\s]\S*\s+(-\s*$|(hard|-)\s+core\s+[^0\s])' /etc/security/limits.conf /etc/security/limits.d/*.conf
      problem: these lines allow core dumps for a user or group
      advice: remove them and run the fix again, or waive the check for this node
    - only_if: grep -qE '^\s*session\s.*pam_limits\.so' /etc/pam.d/common-session || ! grep -LE '^\s*session\s.*pam_limits\.so' /etc/pam.d/sshd /etc/pam.d/login | grep -q .
      problem: the PAM service sshd or login does not apply limits
      advice: "add this rule to its file in /etc/pam.d: session required pam_limits.so"
    - write: /etc/security/limits.d/holdfast-core.conf
      template: |
        # Written by holdfast for the check cis.core-limit.
        * hard core 0

- id: cis.coredump-size
  title: systemd-coredump processes no dumps
  problem: systemd-coredump processes core dumps
  severity: low
  why: *core-why
  applies_to:
    when:
      - {package: systemd-coredump, installed: true}
  require:
    - {setting: ProcessSizeMax, in: coredump, equals: 0}
  fix: auto

- id: cis.coredump-storage
  title: systemd-coredump stores no dumps
  problem: systemd-coredump stores core dumps
  severity: low
  why: *core-why
  applies_to:
    when:
      - {package: systemd-coredump, installed: true}
  require:
    - {setting: Storage, in: coredump, equals: none}
  fix: auto

- id: cis.banner-motd
  title: The message of the day reveals no system details
  problem: The message of the day reveals system details
  severity: low
  tags: [banners]
  why: &banner-why A banner should state the conditions of use, and should not reveal the system or its version.
  vars: {cis_banner: Authorized use only. Activity may be logged and reported.}
  require:
    - file: /etc/motd
      not_matches: &details {pattern: '(?i)debian|proxmox|pve-manager|-pve\b|\bPVE +v?\d|GNU/Linux|\b(linux|kernel)\b.*\d\.\d|\b(bookworm|trixie)\b|\\[mrsv]', meaning: 'a name or version of the system'}
      if_missing: pass
      template: "${cis_banner}"
    - {file: ["/etc/motd.d/*", "/run/motd.d/*", "/usr/lib/motd.d/*"], where: {type: file}, not_matches: *details, if_missing: pass}
    # pam_motd runs these scripts at every login, and shows their output from /run/motd.dynamic.
    - file: "/etc/update-motd.d/*"
      where: &script {type: file, path: {matches: {pattern: '/[\w-]+$', meaning: 'a name that run-parts runs'}}, min_mode: "0100", matches: {pattern: '^[^#\n]*\b(uname +-\w*[arsv]|pveversion|lsb_release|os-release|(neo|fast|screen)fetch)', meaning: 'a command that prints system details'}}
      max_mode: "0666"
      if_missing: pass
    - any:
        - {file: /run/motd.dynamic, not_matches: *details, if_missing: pass}
        - {file: "/etc/update-motd.d/*", where: *script, min_mode: "0100", if_missing: skip}
      failure: /run/motd.dynamic names the system, and an executable script in /etc/update-motd.d writes it
  warning: &replaced a banner fix replaces the entire text of its file with vars.cis_banner; --diff shows what it removes
  advice: remove the details from the file; /run/motd.dynamic is the output of the scripts in /etc/update-motd.d
  fix:
    - unless_used: |
        for script in /etc/update-motd.d/*; do
          case ${script##*/} in *.*) continue ;; esac
          [ ! -x "$script" ] || grep -qE '^[^#]*\b(uname +-\w*[arsv]|pveversion|lsb_release|os-release|(neo|fast|screen)fetch)' "$script" ||
            ! grep -qiE '^[^#]*(debian|proxmox|/proc/version|osrelease|hostnamectl)' "$script" || echo "$script"
        done
      problem: these scripts may also print system details
      advice: change them or turn them off with chmod -x, then run the fix again
    - auto
    - {reload: rm -f /run/motd.dynamic, keeps_vote: true}

- id: cis.banner-motd-permissions
  title: Permissions of /etc/motd are at most 0644
  problem: Wrong owner or excessive permissions on /etc/motd
  severity: low
  tags: [permissions]
  why: &banner-permissions-why A user who can change a banner can mislead everyone who logs in.
  require:
    - {file: /etc/motd, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: auto

- id: cis.banner-console
  title: The console banner reveals no system details
  problem: The console banner reveals system details or is missing
  severity: low
  tags: [banners]
  why: *banner-why
  vars: {cis_banner: Authorized use only. Activity may be logged and reported.}
  require:
    - file: /etc/issue
      not_matches: *details
      matches: {pattern: '\S', meaning: 'any text'}
      template: "${cis_banner}"
    - {file: "/etc/issue.d/*.issue", not_matches: *details, if_missing: pass}
  deviation:
    reason: pvebanner rewrites /etc/issue at every boot with the address of the web interface
    when:
      - {unit: pvebanner.service, enabled: true}
  warning: *replaced
  fix: auto

- id: cis.banner-console-permissions
  title: Permissions of /etc/issue are at most 0644
  problem: Wrong owner or excessive permissions on /etc/issue
  severity: low
  tags: [permissions]
  why: *banner-permissions-why
  require:
    - {file: /etc/issue, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: auto

- id: cis.banner-network
  title: The network banner reveals no system details
  problem: The network banner reveals system details or is missing
  severity: low
  tags: [banners]
  why: *banner-why
  vars: {cis_banner: Authorized use only. Activity may be logged and reported.}
  require:
    - file: /etc/issue.net
      not_matches: *details
      matches: {pattern: '\S', meaning: 'any text'}
      template: "${cis_banner}"
  warning:
    - *replaced
    - an upgrade may prompt whether to keep the edited configuration files of Debian packages, such as /etc/login.defs and /etc/issue.net; keep them, or run the fix again afterwards
  fix: auto

- id: cis.banner-network-permissions
  title: Permissions of /etc/issue.net are at most 0644
  problem: Wrong owner or excessive permissions on /etc/issue.net
  severity: low
  tags: [permissions]
  why: *banner-permissions-why
  require:
    - {file: /etc/issue.net, owner: root, group: root, max_mode: "0644", if_missing: pass}
  fix: auto
