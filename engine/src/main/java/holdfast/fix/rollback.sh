#!/bin/sh
# Puts back what a run of holdfast has changed on this node. It stands in the run's own directory below
# /var/lib/holdfast, needs no network and no controller, and may be run again at any time: once the run has given the
# node back, only files that are still as it left them are touched, and none when another run came after it.
#
#   sh rollback            put everything back, unless the run was confirmed
#   sh rollback --anyway   put back what is still as the run left it, also after it was confirmed or another run came
#   sh rollback guard      as the timer and the next boot call it: waits for a cluster file system without quorum
#   sh rollback --services start again what ran before the run and has stopped
#
# files/N/path      the file; files/N/content what was there before; files/N/absent: there was none
# commands/N/undo   what takes a command back          reload   what makes services read the files
# services          what ran before and has to run     later    the run that came after this one
PATH=/usr/sbin:/usr/bin:/sbin:/bin
export PATH
LC_ALL=C
export LC_ALL
case $0 in */*) S=${0%/*} ;; *) S=. ;; esac
S=$(cd "$S" && pwd -P) || exit 1
R=${S##*/}
mode=${1:-now}
umask 077

tell() { if command -v logger >/dev/null; then logger -t holdfast -- "run $R: $1"; fi; }

# Content that damages a node is never restored. The controller fills in the text that identifies it, one marker per line.
withdrawn_markers=
withdrawn() { [ -n "$withdrawn_markers" ] && [ -e "$1/content" ] && grep -qF -e "$withdrawn_markers" -- "$1/content"; }

same() {
    if [ -e "$1/absent" ]; then [ ! -e "$path" ] && [ ! -L "$path" ]; else cmp -s -- "$1/content" "$path"; fi
}

# Whether the file is what this run has made of it.
as_left() {
    [ -e "$1/after" ] || return 1
    now=absent
    if [ -e "$path" ]; then now=$(timeout 15 sha256sum <"$path" | cut -d ' ' -f 1); fi
    [ "$now" = "$(cat "$1/after")" ]
}

# What somebody else has written while the run had the node is set aside, never lost.
set_aside() {
    if [ -e "$path" ] && [ -e "$1/after" ] && ! as_left "$1"; then
        cp -p -- "$path" "$1/superseded" && echo "@note $path was changed by somebody else meanwhile; that text is kept in $1/superseded"
    fi
}

# The directories that were made for a file go with it, unless somebody uses them.
remove_made() {
    [ -s "$1/made" ] || return 0
    IFS= read -r made <"$1/made"
    empty=$dir
    while rmdir -- "$empty" 2>/dev/null && [ "$empty" != "$made" ]; do empty=${empty%/*}; done
}

restore() {
    [ -e "$1/began" ] || return 0
    IFS= read -r path <"$1/path" || return 1
    # Without its mount /etc/pve is an empty directory of the root file system: nothing there is what it seems.
    case $path in /etc/pve/*) [ -L /etc/pve/local ] || return 1 ;; esac
    dir=${path%/*}
    tmp=${dir:-/}/.holdfast-$R.tmp
    rm -f -- "$tmp"
    if withdrawn "$1"; then return 4; fi
    if same "$1"; then
        remove_made "$1"
        return 0
    fi
    # Nobody waits for this run any more: what was written since belongs to whoever wrote it.
    if [ "$2" = given-back ] && ! as_left "$1"; then return 3; fi
    set_aside "$1"
    if [ -e "$1/absent" ]; then
        rm -f -- "$path" || return 1
        remove_made "$1"
    else
        if [ ! -d "$dir" ]; then mkdir -p -- "$dir"; fi
        case $path in
        /etc/pve/*)
            # No owners and modes of its own there (pmxcfs sets them by path).
            cat -- "$1/content" >"$tmp" && mv -T -- "$tmp" "$path" || { rm -f -- "$tmp"; return 1; }
            ;;
        *)
            { cp -p -- "$1/content" "$tmp" && sync "$tmp" && mv -T -- "$tmp" "$path" && sync "$dir"; } || {
                rm -f -- "$tmp"
                # A full disk still has room in the file's own place for what is not larger than what is there.
                [ "$(stat -c %s -- "$path")" -ge "$(stat -c %s -- "$1/content")" ] || return 1
                dd if="$1/content" of="$path" conv=notrunc,fsync 2>/dev/null && truncate -s "$(stat -c %s -- "$1/content")" -- "$path" || return 1
            }
            ;;
        esac
    fi
    same "$1"
}

# One file by itself, so that the caller can give it a deadline: a hung /etc/pve never answers.
if [ "$mode" = --one ]; then
    restore "$2" "$3"
    exit
fi

# Whether what this run wrote is in place again although it was put back: a write that came late, which no boot outlives.
came_back() {
    same_boot || return 1
    for d in "$S"/files/*; do
        if [ -e "$d/began" ] && ! withdrawn "$d"; then
            IFS= read -r path <"$d/path"
            if as_left "$d" && ! same "$d"; then return 0; fi
        fi
    done
    return 1
}
same_boot() { [ ! -r /proc/sys/kernel/random/boot_id ] || grep -qx "boot=$(cat /proc/sys/kernel/random/boot_id)" "$S/holder"; }

# A daemon that was told to read its files while it still did so has died, and what it loaded into the kernel stays there
# (pve-firewall). So whatever ran before is looked after at the end.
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
        tell "$unit does not run any more; starting it"
        timeout 20 systemctl reset-failed "$unit" >/dev/null 2>&1
        if timeout 90 systemctl start "$unit" </dev/null 9>&- && systemctl is-active --quiet "$unit"; then
            echo "@note $unit had stopped and was started again"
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

# The unit for the next boot has nothing left to do.
forget_unit() {
    unit=holdfast-rollback-$R.service
    rm -f "/etc/systemd/system/multi-user.target.wants/$unit" "/etc/systemd/system/$unit"
    if [ -e "/etc/systemd/system/$unit" ]; then
        echo "@note $unit could not be removed: it changes nothing any more, and the next run takes it away"
    fi
}

# Two at a time would write the same temporary files; nor may this come between a decision to write and the writing.
# Not with ":", whose redirection ends the shell where nothing can be written any more.
if command -v flock >/dev/null && true >>"$S/.rolling"; then
    exec 9>>"$S/.rolling"
    if [ "$mode" = guard ]; then
        # Nobody calls the guard a second time.
        flock 9
    elif ! flock -w 20 9; then
        echo '@note the rollback is under way already, and waits'
        echo '@outcome incomplete'
        exit 1
    fi
fi

# What another run found here, and has proved since, is not this run's to take away.
if [ -s "$S/later" ] && [ "$mode" != --anyway ]; then
    former=
    if [ -e "$S/outcome" ]; then IFS= read -r former <"$S/outcome"; fi
    forget_unit
    echo "@note run $(cat "$S/later") came after this one: nothing is put back"
    echo "@outcome ${former:-superseded}"
    exit 0
fi

# The node decides once: whoever links the outcome first wins, the confirmation or the rollback.
if ! ln "$S/.undone" "$S/outcome" 2>/dev/null; then
    former=
    IFS= read -r former <"$S/outcome"
    if [ "$former" = confirmed ] && [ "$mode" != --anyway ]; then
        echo '@outcome confirmed'
        exit 0
    fi
    if [ "$former" = undone ] && [ -e "$S/restored" ] && [ "$mode" != --anyway ] && ! came_back; then
        echo '@outcome undone'
        exit 0
    fi
    rm -f "$S/restored"
fi
tell "putting everything back ($mode)"
hold=given-back
if [ -e "$S/../lock" ] && grep -qx "run=$R" "$S/../lock"; then hold=held; fi
# Space for what is put back, should the disk be full by now.
rm -f "$S/reserve"

restore_all() {
    left=0
    for d in $(ls -d "$S"/files/* 2>/dev/null | sort -r); do
        path='?'
        IFS= read -r path <"$d/path"
        timeout -k 2 30 /bin/sh "$S/rollback" --one "$d" "$hold" 9>&-
        case $? in
        0) if [ -e "$d/began" ]; then echo "@restored $path"; fi ;;
        3) echo "@left-alone $path was changed since this run: it stays as it is" ;;
        4) echo "@note $path is not restored: its previous content damages the node" ;;
        *)
            left=1
            echo "@failed-to-restore $path"
            ;;
        esac
    done
    return "$left"
}

# Without quorum the cluster file system takes no writes; the guard waits for it, a person may not want to.
tries=3
if [ "$mode" = guard ]; then tries=1000000; fi
n=0
until restore_all >"$S/restore.log" 2>&1; do
    # Rules that cannot be taken back at once must not keep anybody out meanwhile.
    if [ -s "$S/rescue" ] && [ ! -e "$S/rescued" ]; then
        true >"$S/rescued"
        tell 'files cannot be put back yet; opening access in another way'
        timeout 60 /bin/sh "$S/rescue" </dev/null 9>&-
    fi
    # What is back already is read already, however long the rest may take.
    if [ "$n" = 0 ] && [ -s "$S/reload" ] && grep -q '^@restored' "$S/restore.log"; then
        timeout 120 /bin/sh "$S/reload" </dev/null 9>&- || tell 'services could not be reloaded yet'
    fi
    n=$((n + 1))
    if [ "$n" -ge "$tries" ]; then break; fi
    # After an hour it is asked less often, and never given up.
    if [ "$n" -lt 1200 ]; then sleep 3; else sleep 60; fi
done
cat "$S/restore.log"
bad=$(grep -c '^@failed-to-restore' "$S/restore.log")

for d in $(ls -d "$S"/commands/* 2>/dev/null | sort -r); do
    if [ -e "$d/began" ] && [ ! -e "$d/undone" ]; then
        if timeout 300 /bin/sh "$d/undo" </dev/null 9>&-; then true >"$d/undone"; else
            bad=$((bad + 1))
            echo "@failed-to-undo $(cat "$d/purpose")"
        fi
    fi
done
# Not only what this run reloaded: a reboot, or somebody else's reload, made services read what was written. Where
# nothing did, a reload that fails (for a mistake in somebody else's file, say) changes nothing and spoils nothing.
if [ -s "$S/reload" ] && { [ -e "$S/activated" ] || grep -q '^@restored' "$S/restore.log"; }; then
    if ! timeout 120 /bin/sh "$S/reload" </dev/null 9>&-; then
        if [ -e "$S/activated" ] || ! same_boot; then
            bad=$((bad + 1))
            echo "@failed-to-reload $(tr '\n' ';' <"$S/reload")"
        else
            echo "@note services could not be reloaded afterwards; this run had not made them read anything"
        fi
    fi
fi
if [ "$bad" = 0 ] && [ -e "$S/rescued" ]; then
    rm -f "$S/rescued"
    if ! timeout 60 /bin/sh "$S/rescue-end" </dev/null 9>&-; then
        bad=1
        echo '@failed-to-undo what had opened access meanwhile'
    fi
fi
# What the rescue has stopped waits for the files. What a command's rollback has stopped is to stay so.
halted=
for d in "$S"/commands/*; do
    if [ -e "$d/began" ]; then halted="$halted $(sed -n 's/.*systemctl stop \([a-z][a-z0-9@-]*\).*/\1.service/p' "$d/undo" | tr '\n' ' ')"; fi
done
if [ ! -e "$S/rescued" ]; then
    look_after "$S/services" "$S/services.before"
    bad=$((bad + $?))
fi
if [ "$bad" = 0 ]; then
    true >"$S/restored"
    rm -f "$S"/guard.*.pid
    if [ -d /run/systemd/system ]; then timeout 20 systemctl stop "holdfast-guard-$R-[0-9].timer"; fi
    forget_unit
    if [ "$hold" = held ]; then rm -f "$S/../lock"; fi
    if grep -q '^@left-alone' "$S/restore.log"; then
        tell 'everything is as it was before, but for what somebody has changed since'
        echo '@outcome incomplete'
        exit 1
    fi
    tell 'everything is as it was before'
    echo '@outcome undone'
else
    tell "NOT everything could be put back; see $S/restore.log"
    echo "@outcome incomplete"
    exit 1
fi
