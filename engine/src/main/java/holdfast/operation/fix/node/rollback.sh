#!/bin/sh
# Rolls back the changes that a holdfast run made on this node. This script is stored in the run's directory under
# /var/lib/holdfast, needs no network or controller, and is safe to run again. Once the run has released its lock, it
# restores only files that have not changed since, and none if a later run exists. The same applies to a file that it
# has already restored once.
#
#   sh rollback            roll back, unless the run was confirmed
#   sh rollback --anyway   restore unmodified files even if the run was confirmed or a later run exists
#   sh rollback guard      used by the timer and at boot: waits until /etc/pve is mounted and has quorum
#   sh rollback --services start the services that were running before the run and have stopped
#
# files/N/path      the file; files/N/content: its previous content; files/N/absent: it did not exist
# files/N/retained  is restored instead, if the previous content would delete backups or logs
# commands/N/undo   reverses a command                 reload   reloads the services
# services          services that must be running      later    the run that followed this one
PATH=/usr/sbin:/usr/bin:/sbin:/bin
export PATH
LC_ALL=C
export LC_ALL
case $0 in */*) S=${0%/*} ;; *) S=. ;; esac
S=$(cd "$S" && pwd -P) || exit 1
R=${S##*/}
mode=${1:-now}
umask 077
# The files are restored even if they cannot be flushed.
# shellcheck disable=SC2034 # used by flush-run.sh
despite_flush=yes

# The controller inserts the shared functions here.
log_step() { if command -v logger >/dev/null; then logger -t holdfast -- "run $R: $1"; fi; }

# Content that damages a node is never restored. The controller fills in the text that identifies it, one marker per line.
withdrawn_markers=
withdrawn() { [ -n "$withdrawn_markers" ] && [ -e "$1/content" ] && grep -qF -e "$withdrawn_markers" -- "$1/content"; }

# Whether the file has the content to restore. Sets $content to the copy with that content, or to nothing for a removal.
same() {
    content=$1/content
    if [ -e "$1/retained" ]; then content=$1/retained; elif [ -e "$1/absent" ]; then content=; fi
    if [ -z "$content" ]; then [ ! -e "$path" ] && [ ! -L "$path" ]; else cmp -s -- "$content" "$path"; fi
}

# Whether the file has the content that this run wrote.
as_left() {
    [ -e "$1/after" ] || return 1
    now=absent
    if [ -e "$path" ]; then now=$(timeout 15 sha256sum <"$path" | cut -d ' ' -f 1); fi
    [ "$now" = "$(cat "$1/after")" ]
}

# Saves a copy of any content that another process wrote while this run held the lock.
set_aside() {
    if [ -e "$path" ] && [ -s "$1/after" ] && ! as_left "$1"; then
        if exposed "$path" >/dev/null; then copy_exposed "$path" "$1/superseded"; else cp -p -- "$path" "$1/superseded"; fi &&
            echo "@note $path was modified outside this run; that version is saved in $1/superseded"
    fi
}

# Removes the directories that were created for a file, if they are empty.
remove_made() {
    [ -s "$1/made" ] || return 0
    IFS= read -r made <"$1/made"
    empty=$dir
    while rmdir -- "$empty" 2>/dev/null && [ "$empty" != "$made" ]; do empty=${empty%/*}; done
}

restore() {
    IFS= read -r path <"$1/path" || return 1
    dir=${path%/*}
    tmp=${dir:-/}/.holdfast-$R.tmp
    if exposed "$path" >/dev/null; then (enter "$dir" && rm -rf -- "${tmp##*/}"); else rm -f -- "$tmp"; fi
    if withdrawn "$1"; then return 4; fi
    if same "$1"; then
        remove_made "$1"
        return 0
    fi
    # Do not overwrite what was changed after the run released its lock, or after an earlier attempt restored the file.
    if { [ "$2" = given-back ] || [ -e "$1/restored" ]; } && ! as_left "$1"; then return 3; fi
    set_aside "$1"
    if exposed "$path" >/dev/null; then
        # The other account has removed or redirected the directory, so waiting would not help.
        (enter "$dir") || return 3
        if [ -z "$content" ]; then remove_exposed "$path" && remove_made "$1"; else replace_exposed "$path" "$content"; fi || return 1
    elif [ -z "$content" ]; then
        rm -f -- "$path" || return 1
        remove_made "$1"
    else
        if [ ! -d "$dir" ]; then (umask 022 && mkdir -p -- "$dir"); fi
        case $path in
        /etc/pve/*)
            # pmxcfs sets owners and modes by path.
            cat -- "$content" >"$tmp" && mv -T -- "$tmp" "$path" || { rm -f -- "$tmp"; return 1; }
            ;;
        *)
            { cp -p -- "$content" "$tmp" && flush_step flush "$tmp" && mv -T -- "$tmp" "$path"; } || {
                rm -f -- "$tmp"
                # On a full disk, overwrite the file in place if the old content is not larger.
                [ "$(stat -c %s -- "$path")" -ge "$(stat -c %s -- "$content")" ] || return 1
                dd if="$content" of="$path" conv=notrunc 2>/dev/null && truncate -s "$(stat -c %s -- "$content")" -- "$path" || return 1
            }
            ;;
        esac
    fi
    same "$1"
}

# Restores a single file, so that the caller can use run_on: /etc/pve may hang or be unmounted.
if [ "$mode" = --one ]; then
    # A slow disk must not delay the other files. The rollback flushes everything again at its end.
    # shellcheck disable=SC2034 # used by flush.sh
    flush_seconds=5
    restore "$2" "$3" || exit
    exposed "$path" >/dev/null || flush_step flush_files "$path"
    true >"$2/restored"
    exit 0
fi

# Whether this run's content reappeared after the rollback because a write arrived late. This cannot happen across a
# reboot.
came_back() {
    same_boot || return 1
    for d in "$S"/files/*; do
        if [ -e "$d/began" ] && ! withdrawn "$d"; then
            IFS= read -r path <"$d/path"
            if as_left "$d" && ! same "$d" && ! is_unmounted "$path"; then return 0; fi
        fi
    done
    return 1
}
same_boot() { [ ! -r /proc/sys/kernel/random/boot_id ] || grep -qx "boot=$(cat /proc/sys/kernel/random/boot_id)" "$S/holder"; }

# A daemon that is reloaded during a reload dies, and what it loaded into the kernel stays active (pve-firewall). So at
# the end, start every service that was running before.
halted=
look_after() { # FILE...
    dead=0
    for unit in $(cat "$@" 2>/dev/null); do
        case " $halted " in *" $unit "*) continue ;; esac
        n=0
        while [ "$n" -lt 60 ]; do
            case $(systemctl show -p ActiveState "$unit") in *=activating | *=deactivating | *=reloading) sleep 0.5 ;; *) break ;; esac
            n=$((n + 1))
        done
        if systemctl is-active --quiet "$unit"; then continue; fi
        log_step "$unit is no longer running; starting it"
        timeout 20 systemctl reset-failed "$unit" >/dev/null 2>&1
        if timeout 90 systemctl start "$unit" </dev/null 9>&- && systemctl is-active --quiet "$unit"; then
            echo "@note $unit had stopped and was restarted"
        else
            dead=$((dead + 1))
            echo "@failed-to-start $unit"
        fi
    done
    return "$dead"
}
if [ "$mode" = --services ]; then
    look_after "$S/services"
    exit
fi

# Removes the boot-time rollback unit, which is no longer needed.
forget_unit() {
    unit=holdfast-rollback-$R.service
    rm -f "/etc/systemd/system/multi-user.target.wants/$unit" "/etc/systemd/system/$unit"
    if [ -e "/etc/systemd/system/$unit" ]; then
        echo "@note $unit could not be removed: it has no effect, and the next run will remove it"
    fi
}

unlock() { if [ -e "$S/../lock" ] && grep -qx "run=$R" "$S/../lock"; then rm -f "$S/../lock"; fi; }

# Ends the timer and the announcement. The timer itself has the time to wait for /etc/pve, as after a reboot.
release() {
    if [ "$mode" != guard ]; then disarm; return; fi
    rm -f "$S"/guard.*.pid
    withdraw_announcement || trap withdraw_later EXIT
}
withdraw_later() {
    exec 9>&-
    n=0
    until withdraw_announcement || [ "$((n += 1))" -gt 600 ]; do sleep 1; done
}

# Removes what a finished run leaves if the power fails at its very end.
tidy() {
    release
    unlock
    rm -f "$S/reserve"
    if [ -e "/etc/systemd/system/holdfast-rollback-$R.service" ] && flush "$S"; then forget_unit; fi
}

# Concurrent rollbacks would write the same temporary files, and a rollback must not run between the decision to write
# and the write. Do not use ":" here: its redirection exits the shell on a read-only file system.
if command -v flock >/dev/null && true >>"$S/.rolling"; then
    exec 9>>"$S/.rolling"
    if [ "$mode" = guard ]; then
        # The timer fires only once, so wait without a timeout.
        flock 9
    elif ! flock -w 20 9; then
        if is_unmounted /etc/pve/; then echo "@failed-to-finish the rollback: $PVE_UNMOUNTED"; else echo '@note a rollback is already in progress and is waiting'; fi
        echo '@outcome incomplete'
        exit 1
    fi
fi

# Do not overwrite the state that a later run found and verified.
if [ -s "$S/later" ] && [ "$mode" != --anyway ]; then
    former=
    if [ -e "$S/outcome" ]; then IFS= read -r former <"$S/outcome"; fi
    release
    forget_unit
    echo "@note run $(cat "$S/later") followed this run: nothing was rolled back"
    echo "@outcome ${former:-superseded}"
    exit 0
fi

# The outcome is decided once: the confirmation or the rollback, depending on which creates the link first.
if ! ln "$S/.undone" "$S/outcome" 2>/dev/null; then
    former=
    IFS= read -r former <"$S/outcome"
    if [ "$former" = confirmed ] && [ "$mode" != --anyway ]; then
        tidy
        echo '@outcome confirmed'
        exit 0
    fi
    if [ "$former" = undone ] && [ -e "$S/restored" ] && [ "$mode" != --anyway ] && ! came_back; then
        tidy
        echo '@outcome undone'
        exit 0
    fi
    rm -f "$S/restored"
fi
log_step "rolling back ($mode)"
hold=given-back
if [ -e "$S/../lock" ] && grep -qx "run=$R" "$S/../lock"; then hold=held; fi
# Free the reserved space in case the disk is now full.
rm -f "$S/reserve"

restore_all() {
    left=0
    for d in $(ls -d "$S"/files/* 2>/dev/null | sort -r); do
        [ -e "$d/began" ] || continue
        path='?'
        IFS= read -r path <"$d/path"
        run_on "$path" 30 /bin/sh "$S/rollback" --one "$d" "$hold" 9>&-
        case $? in
        0)
            echo "@restored $path"
            if [ -e "$d/retained" ]; then echo "@note $path keeps the higher retention, because the former one would delete data"; fi
            ;;
        3) echo "@left-alone $path has been modified since this run and was not restored" ;;
        4) echo "@note $path is not restored: its previous content damages the node" ;;
        75)
            left=1
            echo "@failed-to-restore $path: $PVE_UNMOUNTED"
            ;;
        *)
            left=1
            echo "@failed-to-restore $path"
            ;;
        esac
    done
    return "$left"
}

# The cluster file system is read-only without quorum. The timer waits for quorum; a manual rollback does not.
tries=3
if [ "$mode" = guard ]; then tries=1000000; fi
n=0
until restore_all >"$S/restore.log" 2>&1; do
    # Rules that cannot be restored immediately must not block access in the meantime.
    if [ -s "$S/rescue" ] && [ ! -e "$S/rescued" ]; then
        true >"$S/rescued"
        log_step 'files cannot be restored yet; enabling emergency access'
        timeout 60 /bin/sh "$S/rescue" </dev/null 9>&-
    fi
    # Reload the files that are already restored, however long the rest takes.
    if [ "$n" = 0 ] && [ -s "$S/reload" ] && grep -q '^@restored' "$S/restore.log"; then
        timeout 120 /bin/sh "$S/reload" </dev/null 9>&- || log_step 'services could not be reloaded yet'
    fi
    n=$((n + 1))
    if [ "$n" -ge "$tries" ]; then break; fi
    # After an hour, retry less often, but never give up.
    if [ "$n" -lt 1200 ]; then sleep 3; else sleep 60; fi
done
cat "$S/restore.log"
bad=$(grep -c '^@failed-to-restore' "$S/restore.log")

postponed=
unmarked=
for d in $(ls -d "$S"/commands/* 2>/dev/null | sort -r); do
    if [ -e "$d/failed" ] && [ ! -e "$d/undone" ] && grep -qx '# skip if the step failed' "$d/undo"; then
        true >"$d/undone"
        echo "@note the failed step was not undone; check that it left nothing behind: $(cat "$d/purpose")"
    elif [ -e "$d/began" ] && [ ! -e "$d/undone" ]; then
        log=$d/undo.log
        true >"$log" || log=/dev/null
        run_script 300 "$d/undo" </dev/null >"$log" 2>&1 9>&-
        status=$?
        cat "$log"
        if [ "$status" = 0 ]; then
            # Otherwise a power failure could keep the mark and lose what the command wrote.
            flush_step flush_commands
            if [ -e "$S/unflushed" ]; then unmarked="$unmarked ${d##*/}"; else true >"$d/undone"; fi
        elif is_unmounted /etc/pve/; then
            # The remaining commands may remove what this one needs.
            bad=$((bad + 1)) postponed=1
            echo "@failed-to-finish the rollback: $PVE_UNMOUNTED"
            break
        elif needs_pve "$d/undo" && { [ "$status" = 75 ] || ! pve_writable; }; then
            # The remaining commands may restore quorum.
            bad=$((bad + 1)) postponed=1
            echo "@failed-to-undo $(cat "$d/purpose")"
        elif [ -e "$d/failed" ] && grep -qx '# may fail if the step failed' "$d/undo"; then
            true >"$d/undone"
            echo "@note the undo of the failed step also failed; check that the step left nothing behind: $(cat "$d/purpose")"
        else
            bad=$((bad + 1))
            echo "@failed-to-undo $(cat "$d/purpose")"
            echo "@undo-error exit status $status: $(grep -av '^(Reading database' "$log" | tail -n 8 | tr -s '\r\n ' ' ' | tail -c 600)"
        fi
    fi
done
# Reload even if this run did not: a reboot or another reload may have loaded the new files. If nothing did, a failed
# reload (for example, because of an error in an unrelated file) is harmless.
if [ -s "$S/reload" ] && { [ -e "$S/activated" ] || grep -q '^@restored' "$S/restore.log"; }; then
    if ! timeout 120 /bin/sh "$S/reload" </dev/null 9>&-; then
        if [ -e "$S/activated" ] || ! same_boot; then
            bad=$((bad + 1))
            echo "@failed-to-reload services, which you can retry with: sh $S/reload"
        else
            echo "@note services could not be reloaded after the rollback; this run had not reloaded them"
        fi
    fi
fi
if [ "$bad" = 0 ] && [ -e "$S/rescued" ]; then
    rm -f "$S/rescued"
    if ! timeout 60 /bin/sh "$S/rescue-end" </dev/null 9>&-; then
        bad=1
        echo '@failed-to-undo the emergency access'
    fi
fi
# Services that the rescue stopped wait for the files. Services that an undo command stopped stay stopped.
halted=
for d in "$S"/commands/*; do
    if [ -e "$d/began" ]; then halted="$halted $(sed -n 's/.*systemctl stop \([a-z][a-z0-9@-]*\).*/\1.service/p' "$d/undo" | tr '\n' ' ')"; fi
done
if [ ! -e "$S/rescued" ]; then
    look_after "$S/services" "$S/services.before"
    bad=$((bad + $?))
fi
is_flushed=
if error=$(flush_run); then is_flushed=yes; fi
# Even without the flush, a command is not undone twice: by then, it could revert a later change.
for n in $unmarked; do true >"$S/commands/$n/undone"; done
if [ "$bad" = 0 ]; then
    if [ -n "$is_flushed" ]; then error=$(true >"$S/restored" && flush "$S") || is_flushed=; fi
    release
    unlock
    if [ -z "$is_flushed" ]; then
        # The boot unit stays. It restores only a file that has this run's content again.
        rm -f "$S/restored"
        log_step 'rolled back, but not written to disk'
        echo "@failed-to-flush $error"
        echo '@outcome incomplete'
        exit 1
    fi
    forget_unit
    if grep -q '^@left-alone' "$S/restore.log"; then
        log_step 'rolled back, except for files that were modified after the run'
        echo '@outcome incomplete'
        exit 1
    fi
    log_step 'rollback complete'
    echo '@outcome undone'
else
    log_step "rollback INCOMPLETE; see $S/restore.log"
    echo "@outcome incomplete"
    # Try again when /etc/pve is back. The number of attempts is limited, because a command may itself interrupt it.
    [ "$mode" = guard ] || exit 1
    [ "${2:-1}" -lt 3 ] && { [ -n "$postponed" ] || is_unmounted /etc/pve/; } || { withdraw_announcement; exit 1; }
    exec 9>&-
    until sleep 3 && pve_writable; do :; done
    exec /bin/sh "$S/rollback" guard "$((${2:-1} + 1))"
fi
