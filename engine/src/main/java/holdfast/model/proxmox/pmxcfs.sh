# Without pve-cluster, /etc/pve is an empty directory, and one entry in it keeps that service from starting again. The
# service can stop at any moment, so a test before a write is not enough.
PVE_UNMOUNTED="/etc/pve is not mounted; on the node, run 'systemctl start pve-cluster'"

has_pve() { [ -e /usr/bin/pmxcfs ] || [ -d /etc/pve ]; }

# is_unmounted PATH: whether a path is below an unmounted /etc/pve. The kernel caches a link's attributes, not its target.
is_unmounted() {
    case $1 in /etc/pve/*) has_pve || return ;; *) return 1 ;; esac
    timeout -k 2 5 readlink /etc/pve/local >/dev/null
    [ $? = 1 ]
}

# with_pve SECONDS COMMAND...: runs a command with its own mount of /etc/pve. If pve-cluster stops, every access to that
# mount fails, and none reaches the directory below it. Exits with 75 unless the service ran from start to end, because
# the command may have mistaken an unreadable file for a missing one. 0 seconds is no time limit.
with_pve() (
    seconds=$1
    shift
    timeout -k 5 "$seconds" unshare --mount --propagation slave /bin/sh -c '
        mounted() { readlink /etc/pve/local >/dev/null || { echo "$1" >&2; exit 75; }; }
        mount -n --rbind /etc/pve /etc/pve || { mounted "$0"; exit 1; }
        mounted "$0"
        # The trap waits for the command, so that timeout can still kill it.
        trap "exit 124" TERM
        "$@"
        status=$?
        mounted "pve-cluster stopped during the command; see journalctl -u pve-cluster"
        exit "$status"' "$PVE_UNMOUNTED" "$@"
)

# needs_pve FILE: whether a script names /etc/pve or a program that writes there, and does not itself control the service.
needs_pve() {
    grep -qE -e '/etc/pve'"(\$|[^[:alnum:]_.-])" -e '\b(pveum|pvesh|pvesm|pvenode|pvecm +updatecerts)\b' "$1" && has_pve &&
        ! grep -qE '(start|stop) [^;&|]*pve-cluster|pve-cluster (re)?start|\bpmxcfs( |$)' "$1"
}

# run_script SECONDS FILE. What a script mounts must reach the node, so such a script gets only a test of /etc/pve.
run_script() {
    if needs_pve "$2"; then
        if ! grep -qE '\b(u?mount|zfs|zpool|pvesm|pct|qm) |pvesh .*/(nodes|storage)' "$2" || grep -qw pveum "$2"; then
            with_pve "$1" /bin/sh "$2"
            return
        fi
        if is_unmounted /etc/pve/; then echo "$PVE_UNMOUNTED" >&2 && return 75; fi
    fi
    timeout -k 5 "$1" /bin/sh "$2"
}

# run_on PATH SECONDS COMMAND...: runs a command that writes to PATH or its directory.
run_on() { case $1 in /etc/pve/*) shift && with_pve "$@" ;; *) shift && timeout -k 2 "$@" ;; esac }
