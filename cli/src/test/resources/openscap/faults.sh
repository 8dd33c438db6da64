#!/bin/sh
# Violates many controls on a container node, so that a check that always passes disagrees with OpenSCAP.
set -eu

chmod 666 /etc/motd /etc/issue /etc/issue.net /etc/crontab /etc/shells /etc/passwd- /etc/group- /etc/security/opasswd
chmod 664 /etc/passwd /etc/group /etc/ssh/ssh_host_*_key.pub
chmod 644 /etc/shadow /etc/shadow- /etc/gshadow /etc/gshadow- /etc/cron.allow /etc/at.allow /etc/ssh/sshd_config
chmod 755 /etc/cron.*ly /etc/cron.d /home/plain
chmod 777 /usr/local/sbin
install -o 4242 -g 4242 /dev/null /opt/unowned
touch /home/plain/.rhosts /home/plain/.forward
printf '%s\n' 'Kernel \r' | tee /etc/motd /etc/issue >/etc/issue.net
echo 'TMOUT=0' >/etc/profile.d/zz.sh
rm /etc/profile.d/holdfast-timeout.sh /etc/security/limits.d/holdfast-core.conf
systemctl disable -q --now cron

useradd -o -u 0 -g 0 -M -p "$(openssl passwd -6 test)" toor
groupadd -o -g 0 wheel0
useradd -r -s /bin/bash service
useradd -m -s /usr/sbin/nologin -p "$(openssl passwd -6 test)" noshell
useradd -m -s /bin/bash -G shadow empty
passwd -q -d empty
chage -d 2099-01-01 -W 1 carl
printf '%s\n' 'twice:x:4300:4399::/nonexistent:/bin/false' 'twice:unshadowed:4301:4399::/nonexistent:/bin/false' >>/etc/passwd
printf '%s\n' 'twice:x:4300:' 'twice:x:4301:' >>/etc/group
sed -i -E 's/^(PASS_MAX_DAYS).*/\1 400/; s/^(PASS_WARN_AGE).*/\1 1/; s/^(ENCRYPT_METHOD).*/\1 MD5/' /etc/login.defs
useradd -D -f 90

printf '%s\n' 'difok = 1' 'minlen = 8' 'maxrepeat = 9' 'maxsequence = 0' 'dictcheck = 0' 'enforcing = 0' >/etc/security/pwquality.conf
rm -f /etc/security/pwquality.conf.d/*
printf '%s\n' 'deny = 20' 'unlock_time = 10' >/etc/security/faillock.conf
sed -i -E '/pam_unix/s/yescrypt/md5 remember=3/; s/ use_authtok//; s/remember=24 enforce_for_root/remember=2/' /etc/pam.d/common-password
echo 'Defaults !use_pty, !authenticate, timestamp_timeout=60' >/etc/sudoers.d/zzz
sed -i /use_pty/d /etc/sudoers

mkdir -p /etc/systemd/journald.conf.d
rm -f /etc/systemd/journald.conf.d/*
printf '%s\n' 'Storage=volatile' 'Compress=no' >>/etc/systemd/journald.conf
sed -i 's/^.FileCreateMode.*/$''FileCreateMode 0644/' /etc/rsyslog.conf

rm -f /etc/ssh/sshd_config.d/*holdfast*
cat >/etc/ssh/sshd_config.d/00-faults.conf <<EOF
ClientAliveInterval 0
HostbasedAuthentication yes
IgnoreRhosts no
LoginGraceTime 600
LogLevel ERROR
MaxSessions 50
MaxStartups 100:30:200
PermitEmptyPasswords yes
PermitUserEnvironment yes
Ciphers +aes128-cbc
KexAlgorithms curve25519-sha256,diffie-hellman-group14-sha1
MACs +hmac-md5
EOF
systemctl restart ssh
