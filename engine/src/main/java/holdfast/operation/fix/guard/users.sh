# Functions for the commands that list the users of something. Each prints one user per line, and fails if it cannot.

mentions() { perl -e "${mentions_text:?}" -- "$@"; } # PATTERN PATH...

# The accounts from UID 1000 on that have a login shell.
people() {
    rows=$(getent passwd) || return
    printf '%s\n' "$rows" | awk -F: '$3 >= 1000 && $7 !~ /\/(nologin|false|true)$/ { print $1 }'
}

# Runs a command with those of the files that exist in any account's home directory.
in_homes() { # 'NAME...' COMMAND...
    rows=$(getent passwd) || return
    names=$1
    shift
    while IFS= read -r home; do
        for name in $names; do if [ -f "$home/$name" ]; then set -- "$@" "$home/$name"; fi; done
    done <<END
$(printf '%s\n' "$rows" | cut -d: -f6 | sort -u)
END
    "$@"
}

# The addresses that are connected to a TCP port on which one of these units listens.
clients() { # UNIT...
    listening=$(ss -H -ltnp) && connected=$(ss -H -tn state established) || return
    for unit; do
        pids=$(grep -lsF "/$unit" /proc/[0-9]*/cgroup | cut -d / -f 3 | paste -sd '|')
        ports=$({ printf '%s\n' "$listening" | grep -E "pid=(${pids:-0})," | awk '{ print $4 }'
            systemctl show --value -p Listen "$unit" | sed -n 's/ (Stream)$//p'; } | sed 's/.*://; s/.*/ & /' | tr -d '\n')
        # The kernel holds the socket of the NFS server.
        case $unit in nfs-server.service | nfs-kernel-server.service) ports="$ports 2049 " ;; esac
        printf '%s\n' "$connected" | awk -v ports="$ports" '{
            sub(/.*:/, "", $3); sub(/:[0-9]*$/, "", $4); gsub(/^\[(::ffff:)?|\]$/, "", $4)
            if (index(ports, " " $3 " ")) print $4 " on port " $3 }'
    done
}

# Of the names on standard input, the accounts that cannot get a root shell with sudo.
without_sudo() {
    sort -u | while read -r name; do
        case $(id -u -- "$name" 2>/dev/null) in '' | 0) continue ;; esac
        if ! sudo -l -U "$name" /bin/sh >/dev/null 2>&1 ||
            { grep -q "^$name:[!*]" /etc/shadow && ! sudo -l -U "$name" | grep -qE 'NOPASSWD|!authenticate|rootpw|targetpw'; }; then
            printf '%s\n' "$name"
        fi
    done
}

# The cron jobs of other users than root that match.
unprivileged_jobs() { # PATTERN
    for file in /var/spool/cron/crontabs/*; do
        if [ -f "$file" ] && [ "${file##*/}" != root ]; then mentions "$1" "$file" || return; fi
    done
    [ ! -d /etc/cron.d ] || mentions '^\s*(@\w+|[\d*]\S*(\s+\S+){4})\s+(?!root\s)\w\S*\s.*'"$1" /etc/crontab /etc/cron.d
}
