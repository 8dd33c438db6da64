# The queries of the fix of hse.unattended-upgrades. UnattendedUpgrades.java describes the output of survey.
export LC_ALL=C

# Prints the packages that need a maintenance although Debian offers them: those of the cluster, storage and network
# stack by their source package, and those that Proxmox builds itself.
excluded() {
    stack='?source-package("^(ceph|corosync|corosync-qdevice|kronosnet|libqb|zfs-linux|openvswitch|frr)$")'
    found=$(apt-cache policy "$stack" '?origin("^Proxmox$") ?origin("^Debian$")' '?narrow(?installed,?version("pve|pmx"))') || exit
    printf '%s\n' "$found" | sed -n 's/^\([^ :]*\):$/\1/p'
}

# Prints the lines of a file that the fix could override. It adds to a blacklist, and leaves the settings for mail alone.
overridable() {
    [ -f "$1" ] || return 0
    sed -E 's,(^|[[:space:]])//.*,,; s/[[:space:]]+//g; /^$/d
        /^Unattended-Upgrade::Package-Blacklist\{$/I,/^\};/d; /^Unattended-Upgrade::(Package-Blacklist|Mail|Sender)/Id' "$1"
}

survey() { # OWN_FILE
    for file in /etc/apt/apt.conf /etc/apt/apt.conf.d/*; do
        # apt reads only these names.
        printf '%s\n' "${file##*/}" | grep -qE '^([[:alnum:]_-]+|[[:alnum:]_.-]+\.conf)$' || continue
        lines=$(overridable "$file") || exit
        if [ "$file" = "$1" ] || [ "$lines" = "$(overridable "/usr/share/unattended-upgrades/${file##*/}")" ]; then continue; fi
        if printf '%s\n' "$lines" | grep -qiE '^[^/#]*(Unattended-Upgrade|Periodic)'; then
            echo "settings $file"
        fi
    done
    for timer in apt-daily.timer apt-daily-upgrade.timer; do
        echo "timer $timer $(systemctl is-active "$timer") $(systemctl is-enabled "$timer")"
    done
    if dpkg-query -W -f '${db:Status-Status}' unattended-upgrades 2>/dev/null | grep -qx installed; then echo installed; fi
    if apt-cache policy | grep -q '^ *release .*\bl=Debian-Security\b'; then echo security; fi
    names=$(excluded) || exit
    printf '%s\n' "$names" | sort -u | sed -n 's/^./excluded &/p'
}

# Fails unless the program would use only Debian security updates, and would leave the excluded packages alone.
dry_run() {
    # The program also fails if it holds back a package whose configuration file was edited.
    if ! log=$(unattended-upgrade --dry-run --verbose --no-minimal-upgrade-steps 2>&1) && ! printf '%s\n' "$log" | grep -q 'has conffile prompt'; then
        printf '%s\n' "$log" | tail -n 5
        exit 1
    fi
    origins=$(printf '%s\n' "$log" | sed -n 's/^Allowed origins are: //p')
    if printf '%s\n' "$origins" | sed 's/, /\n/g' | grep -qv 'label=Debian-Security'; then
        echo "unattended-upgrades is not limited to Debian security updates: its origins are $origins"
        exit 1
    fi
    names=$(excluded) || exit
    for name in $(printf '%s\n' "$log" | sed -n 's/^Packages that will be upgraded: //p'); do
        if printf '%s\n' "$names" | grep -qxF "$name" || printf '%s\n' "$name" | grep -qE '^(linux|proxmox|pve)-'; then
            echo "unattended-upgrades would upgrade $name, which needs a maintenance"
            exit 1
        fi
    done
}
