# Without pve-cluster, /etc/pve is an empty directory, and one entry in it keeps that service from starting again. The
# service can stop at any moment, so a test before a write is not enough.
PVE_UNMOUNTED="/etc/pve is not mounted; run 'systemctl start pve-cluster' on the node"

# is_unmounted PATH: whether a path is below an unmounted /etc/pve. The kernel caches a link's attributes, not its target.
is_unmounted() { case $1 in /etc/pve/*) timeout -k 2 5 readlink /etc/pve/local >/dev/null; [ $? = 1 ] ;; *) false ;; esac }

# with_pve SECONDS COMMAND...: runs a command with its own mount of /etc/pve. If pve-cluster stops, every access to that
# mount fails, and none reaches the directory below it. Exits with 75 unless the service ran from start to end, because
# the command may have mistaken an unreadable file for a missing one. 0 seconds is no time limit.
with_pve() (
    seconds=$1
    shift
    timeout -k 5 "$seconds" unshare --mount --propagation slave /bin/sh -c '
        mounted() { readlink /etc/pve/local >/dev/null || { echo "$0" >&2; exit 75; }; }
        mount -n --rbind /etc/pve /etc/pve || { mounted; exit 1; }
        mounted
        "$@"
        status=$?
        mounted
        exit "$status"' "$PVE_UNMOUNTED" "$@"
)

# needs_pve FILE: whether a script names /etc/pve, or a program that writes to its top directory. A script that changes
# mounts or restarts the service must see the node's own mounts.
needs_pve() {
    [ -d /etc/pve ] && grep -qwE -e '/etc/pve' -e 'pveum|pvecm +updatecerts|pvesh +(set|create|delete) +.?/(access|cluster|pools)' "$1" &&
        ! grep -qE '(^|[;&|({/]|then|do) *(u?mount |pmxcfs|(systemctl|service) .*pve-cluster)' "$1"
}

# run_script SECONDS FILE
run_script() { if needs_pve "$2"; then with_pve "$1" /bin/sh "$2"; else timeout -k 5 "$1" /bin/sh "$2"; fi; }

# run_on PATH SECONDS COMMAND...: runs a command that writes to PATH or its directory.
run_on() { case $1 in /etc/pve/*) shift && with_pve "$@" ;; *) shift && timeout -k 2 "$@" ;; esac }
