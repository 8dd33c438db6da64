# Saves the state of a container node and restores it between tests. SharedCluster appends a call of one function.
# A function fails if the node cannot be restored.
set -eu
export LC_ALL=C
S=/var/lab-snapshot
ROOTS='/etc /root /home /mnt /usr/local /var/log/pveproxy /var/log/pve'
# The members share the content of /etc/pve, so only the first member saves and restores it.
if [ "$(uname -n)" = pve1 ]; then ROOTS="$ROOTS /var/lib/pve-cluster/shared/tree"; fi

files() {
    find $(ls -d $ROOTS 2>/dev/null) \( -path /etc/pve -o -name 'lrm_status*' -o -name 'manager_status*' \) -prune \
        -o -type f -printf '%p\t%m %U:%G %s %T@\n' -o -printf '%p\t%y %m %U:%G %l\n' | sort
}
packages() { dpkg-query -W -f '${Package}\n' | sort; }
units() {
    systemctl list-units --plain --no-legend --state=active,activating --type=service,socket,timer |
        awk '$1 !~ /^(systemd-|dbus)/ { print $1 }' | sort
}
tables() { nft list tables | sort; }
# Prints the state that cannot be restored.
fixed() {
    findmnt -rno TARGET | grep -v '^/run/credentials/' | sort
    ls /sys/class/net
    cat /etc/corosync/corosync.conf
    find "/proc/$(cat /run/pve-cluster.pid)/fd" -lname '*config.db* (deleted)' -printf '%l\n' 2>/dev/null || :
}
added() { "$1" | comm -13 "$S/$1" -; }
missing() { "$1" | comm -23 "$S/$1" -; }

await() {
    for _ in $(seq 600); do
        if "$@" >/dev/null 2>&1; then return; fi
        sleep 0.1
    done
    echo "timed out: $*" >&2
    return 1
}

# HA's daemons write every five seconds, but not without quorum. A scan reports an old status as a stopped daemon.
ha_is_current() {
    for file in /etc/pve/ha/manager_status /etc/pve/local/lrm_status; do
        written=$(sed -n 's/.*"timestamp":\([0-9]*\).*/\1/p' "$file")
        [ $(($(date +%s) - ${written:-0})) -le 10 ] || return 1
    done
}

save() {
    await all_members
    await ls /etc/pve/ha/manager_status /etc/pve/local/lrm_status
    mkdir -p "$S"
    for list in files packages units tables fixed; do "$list" >"$S/$list"; done
    cut -f 1 "$S/files" | tar -cf "$S/files.tar" --format=posix --no-recursion -P -T -
}

restore_files() {
    systemctl kill -s CONT pve-cluster ssh pveproxy 2>/dev/null || :
    added units | xargs -r systemctl stop 2>/dev/null || [ -z "$(added units)" ]
    findmnt -rno TARGET | grep '^/mnt/' | xargs -r umount -l
    fixed | diff "$S/fixed" -
    missing packages | diff /dev/null -
    added packages | xargs -r dpkg --purge --force-unsafe-io >/dev/null 2>&1
    added files | cut -f 1 >"$S/changed"
    # A file with changed content is overwritten in place: some are mount points.
    cut -f 1 "$S/files" | sort >"$S/paths"
    sort "$S/changed" | comm -23 - "$S/paths" | xargs -r -d '\n' rm -rf
    missing files | cut -f 1 | tee -a "$S/changed" | xargs -r -d '\n' tar -xf "$S/files.tar" --overwrite --no-recursion -P
    rm -rf /var/lib/holdfast /var/lib/holdfast-backup /var/lib/fail2ban
    find /tmp -mindepth 1 -maxdepth 1 ! -name 'systemd-private-*' -exec rm -rf {} +
}

synchronized() { chronyc -c -n sources | grep -q '^^,\*'; }
all_members() {
    corosync-quorumtool -s | grep -cE '^(Expected|Total) votes: +3$' | grep -qx 2 &&
        grep -q '"quorate": 1' /etc/pve/.members && ! grep -q '"online": 0' /etc/pve/.members
}
serves_certificate() {
    timeout 5 openssl s_client -connect 127.0.0.1:8006 </dev/null | grep -qF -e "$(sed -n 2p /etc/pve/local/pve-ssl.pem)"
}
accepts_ssh() { ss -ltnH sport = :22 | grep -q .; }

restore_services() {
    if grep -q ^/etc/systemd/ "$S/changed"; then systemctl daemon-reload; fi
    systemctl reset-failed
    if iptables-legacy -S | grep -q '^-[AN]' || [ -n "$(added tables)" ]; then
        systemctl stop pve-firewall proxmox-firewall
        iptables-legacy -F
        added tables | sed 's/^/delete /' | nft -f -
    fi
    # Checks and tests count the logins in the journal.
    journalctl -q --rotate --vacuum-size=1 2>/dev/null
    if [ -e /var/log/auth.log ]; then : >/var/log/auth.log; fi
    # The workers keep the certificate, the ciphers and the log file that they started with.
    systemctl try-reload-or-restart pveproxy
    # This also clears the penalties of OpenSSH 10.
    systemctl restart ssh || { journalctl -q -o cat -n 10 -u ssh; return 1; }
    if grep -q ^/etc/chrony/ "$S/changed" || ! synchronized 2>/dev/null; then systemctl restart chrony; fi
    missing units | xargs -r systemctl start
    for condition in all_members synchronized serves_certificate accepts_ssh; do await "$condition"; done
    await ha_is_current
}
