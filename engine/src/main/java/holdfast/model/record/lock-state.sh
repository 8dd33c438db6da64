# The state of a node's lock, for the probe that reports it and for the run that wants to take it. $BASE is
# /var/lib/holdfast.

under_systemd() { [ -d /run/systemd/system ] && command -v systemd-run >/dev/null; }

boot() { if [ -r /proc/sys/kernel/random/boot_id ]; then cat /proc/sys/kernel/random/boot_id; else echo unknown; fi; }

# guard_alive RUN: whether a run's timer is still pending or its rollback is in progress.
guard_alive() {
    if under_systemd; then
        # After a reboot, the second unit performs the rollback, and it may be waiting for quorum.
        systemctl list-units --all --plain --no-legend --state=active,activating,waiting \
            "holdfast-guard-$1-[0-9].*" "holdfast-rollback-$1.service" | grep -q .
        return
    fi
    for p in "$BASE/$1"/guard.*.pid; do
        [ -e "$p" ] || continue
        IFS= read -r pid <"$p"
        case $pid in '' | *[!0-9]*) continue ;; esac
        if kill -0 "$pid" 2>/dev/null; then return 0; fi
    done
    return 1
}

began() {
    for mark in "$BASE/$1"/files/*/began "$BASE/$1"/commands/*/began; do
        if [ -e "$mark" ]; then return 0; fi
    done
    return 1
}

has_ended() { grep -qsx confirmed "$BASE/$1/outcome" || [ -e "$BASE/$1/restored" ]; }

# lock_state RUN: prints the state of the run that holds the lock.
lock_state() {
    case $1 in '' | *[!A-Za-z0-9-]*) echo invalid && return ;; esac
    # A run stops its timer only after it has recorded its end, so the timer is examined first.
    timer=stopped
    if guard_alive "$1"; then timer=running; fi
    if has_ended "$1"; then
        echo finished
    elif [ "$timer" = running ]; then
        if [ -e "$BASE/$1/outcome" ]; then echo rolling-back; else echo waiting; fi
    elif began "$1"; then
        echo stalled
    else
        # A run takes the lock a moment before it starts its timer.
        age=$(($(date +%s) - $(stat -c %Y "$BASE/lock" || echo 0)))
        if [ "$age" -lt 60 ] && [ "$age" -ge 0 ] && grep -qx "boot=$(boot)" "$BASE/lock"; then echo waiting; else echo abandoned; fi
    fi
}
