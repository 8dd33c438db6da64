# Prints why the backup script would refuse the directory $1, or "usable". The template backup/copy.sh has the same tests.
database='/var/lib/pve-cluster/config.db'
bounded() { timeout -k 1 3 "$@"; }
disks() {
    bounded findmnt -n -v -o FSTYPE,SOURCE -T "$1" | while read -r type source; do
        case $type in
        zfs) bounded zpool list -v -H -P -L "${source%%/*}" | awk '$1 ~ "^/dev/" { print $1 }' ;;
        *) printf '%s\n' "$source" ;;
        esac
    done | xargs -r lsblk -n -s -r -o NAME,TYPE 2>/dev/null | awk '$2 == "disk" { print $1 }' | sort -u
}

# The final dot triggers an automount.
at=$1/.
# After a timeout, the state is unknown.
bounded test -d "$at"
case $? in 0) ;; 1) at=$(dirname "$1")/. ;; *) exit 1 ;; esac
device=$(bounded stat -c %d "$at")
case $? in 0) ;; 1) echo missing && exit ;; *) exit 1 ;; esac
if [ "$device" = "$(stat -c %d "$database")" ] || { disks "$database"; disks "$at"; } | sort | uniq -d | grep -q .; then
    echo system-disk
else
    echo usable
fi
