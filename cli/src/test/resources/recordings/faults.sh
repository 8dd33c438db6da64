#!/bin/sh
# Turns a healthy node of a TEST cluster into the node of a faulty recording. Run it as root on each of the three nodes, in order.
set -eu

# Password logins, also for root.
printf 'PasswordAuthentication yes\nPermitRootLogin yes\n' >/etc/ssh/sshd_config.d/00-0-faults.conf
systemctl reload ssh

systemctl stop pve-firewall chrony

# A repository that apt has never fetched, and a changed program.
echo 'deb http://apt.example.invalid/debian stable main' >/etc/apt/sources.list.d/faults.list
echo '# changed' >>/usr/bin/zless

# A journal that is kept for a day, and notifications that go nowhere.
mkdir -p /etc/systemd/journald.conf.d
printf '[Journal]\nMaxRetentionSec=1day\n' >/etc/systemd/journald.conf.d/faults.conf
case $(hostname) in *1) printf 'matcher: default-matcher\n\tdisable true\n' >/etc/pve/notifications.cfg ;; esac

case $(hostname) in
    *1) # A token that has expired, and one that never does and has all of root's privileges.
        if [ -e /etc/pve/datacenter.cfg ]; then sed -i '/^token-policy:/d' /etc/pve/datacenter.cfg; fi
        pveum user token add root@pam old --expire 1700000000 >/dev/null
        pveum user token add root@pam forever --privsep 0 >/dev/null
        echo 'migration: insecure' >>/etc/pve/datacenter.cfg
        ;;
    *3) systemctl stop corosync ;;
esac
