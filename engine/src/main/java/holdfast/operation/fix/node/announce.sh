# Tells the other members that the run in $S is changing this one. Requires pmxcfs.sh.
# Each member has a file of its own. A run writes it before it reads those of the others, and the cluster file system
# orders all writes, so of two runs at least one sees the other.

# announce MEMBER URGENCY: without quorum nothing can be written, and the run goes on. So does an urgent run.
announce() {
    printf '%s\n' "/etc/pve/priv/holdfast-change-$1" >"$S/announced" || return
    # shellcheck disable=SC2016 # the inner shell's variables
    with_pve 10 /bin/sh -c 'cat "$1" >"$2" && mv -T "$2" "$3"' sh \
        "$S/holder" "/etc/pve/priv/.holdfast-$1.tmp" "/etc/pve/priv/holdfast-change-$1" 2>/dev/null
    [ "$?" = 124 ] && [ "$2" != urgent ] && pve_writable || return 0
    fail io '/etc/pve did not accept the announcement of the change within 10 s; try again'
}

pve_writable() { timeout -k 2 15 stat -c %A /etc/pve/local 2>/dev/null | grep -q '^lrw'; }

# Removes this run's announcement, and fails if it remains.
withdraw_announcement() {
    [ -s "$S/announced" ] || return 0
    IFS= read -r announcement <"$S/announced"
    # shellcheck disable=SC2016 # the inner shell's variables
    with_pve 10 /bin/sh -c '! grep -qsx "run=$1" "$2" || rm -f "$2"' sh "$R" "$announcement" 2>/dev/null 9>&- || return
    rm -f "$S/announced"
}

# Stops the timer of a run that has ended. If the announcement remains, the timer fires at once instead, because the
# rollback script then keeps trying to remove it.
disarm() {
    withdraw_announcement || { rm -f "$S/deadline"; return 0; }
    rm -f "$S"/guard.*.pid
    if [ -d /run/systemd/system ]; then timeout 20 systemctl stop "holdfast-guard-$R-[0-9].*"; fi
}
