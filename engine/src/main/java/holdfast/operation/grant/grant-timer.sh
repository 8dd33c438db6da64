#!/bin/sh
# Written by holdfast access grant. Ends a temporary grant by deleting its role, and then removes itself.
# Every cluster member runs this, so the first one that reaches the end and has quorum ends the grant.
# Arguments: the role, the end in seconds since 1970, and the name of the service.
role=$1 end=$2 unit=$3
# The controller inserts pmxcfs.sh and flush.sh here.

uptime_seconds() { cut -d. -f1 /proc/uptime; }

# The installation creates this file empty. It keeps the end as an uptime, which no clock step moves, until a reboot.
deadline_file=/run/$unit.deadline
deadline=$(($(uptime_seconds) + end - $(date +%s)))
if [ -s "$deadline_file" ]; then
    read -r deadline <"$deadline_file"
elif [ -e "$deadline_file" ]; then
    echo "$deadline" >"$deadline_file"
fi
while left=$((deadline - $(uptime_seconds))) && [ "$left" -gt 0 ]; do
    # After a reboot, only the clock shows how much time has passed, and it may be corrected later.
    [ -e "$deadline_file" ] || [ "$(date +%s)" -lt "$end" ] || break
    sleep $((left < 10 ? left : 10))
done

ended() {
    # Without quorum, the local user.cfg is read-only and may be outdated.
    if [ ! -L /etc/pve/local ] || grep -q '"quorate": *0' /etc/pve/.members; then return 1; fi
    if grep -qF "role:$role:" /etc/pve/user.cfg; then
        with_pve 0 pveum role delete "$role" || return 1
        logger -t holdfast "ended the temporary grant $role"
    fi
    LC_ALL=C grep -qE "^acl:([^:]*:){3}([^:]*,)?$role(,|:|\$)" /etc/pve/user.cfg
    case $? in
    # Proxmox VE ignores the entries of a deleted role, and drops them with its next write.
    0) with_pve 0 pveum user modify root@pam; return 1 ;;
    1) return 0 ;;
    # A node on which nothing was ever configured has no user.cfg.
    *) with_pve 0 test ! -e /etc/pve/user.cfg ;;
    esac
}
# Without the flush, a power failure could restore the role and still remove this service.
until ended && flush_files /etc/pve/; do sleep 2; done

rm -f "/etc/systemd/system/multi-user.target.wants/$unit" "/etc/systemd/system/$unit" "$deadline_file" "$0"
rmdir "${0%/*}" 2>/dev/null
systemctl daemon-reload
