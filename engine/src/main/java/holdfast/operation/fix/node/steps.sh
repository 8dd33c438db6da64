# The steps that the controller runs on a node, one function each; $R is the run ID, $BASE is /var/lib/holdfast.
# Requires pmxcfs.sh, exposed.sh, flush.sh, flush-run.sh, announce.sh and lock-state.sh.
S=$BASE/$R

# fail KIND TEXT: reports an unmounted /etc/pve as the cause instead, if $path is below it.
fail() {
    if is_unmounted "${path:-}"; then set -- io "$PVE_UNMOUNTED"; fi
    printf '@failed %s %s\n' "$1" "$2"
    exit 1
}
# fail_file KIND TEXT: as fail, for an error that concerns only the file $path.
fail_file() {
    printf '@failed-file %s\n' "$path"
    fail "$1" "$path $2"
}
# fail_write DIRECTORY [TEXT]: as fail, after a failed write. The program has printed its error, but the shell's own
# commands report a full disk as "I/O error".
fail_write() {
    text=${2:-$1 cannot be written}
    if [ "$(timeout 5 stat -f -c %a -- "$1" 2>/dev/null)" = 0 ]; then fail space "$text: the disk is full"; fi
    fail io "$text"
}
fail_if_linked() { [ "$(readlink -m -- "$path")" = "$path" ] || fail_file io "cannot be changed: its path has a symbolic link"; }
log_step() { if command -v logger >/dev/null; then logger -t holdfast -- "run $R: $1"; fi; }

# The SHA-256 of a file, or "absent".
digest() {
    if [ -e "$1" ]; then
        sum=$(timeout 15 sha256sum -- "$1") || return 1
        sum=${sum#\\}
        printf '%s\n' "${sum%% *}"
    else
        case $1 in /etc/pve/*) with_pve 15 test ! -e "$1" 2>/dev/null || return 1 ;; esac
        echo absent
    fi
}

# ------------------------------------------------------------------ planning

# Prints the real path, type, mode, owner and digest of a path, and its content if that may leave the node.
look() {
    real=$(readlink -f -- "$1") || real=$1
    printf '@look %s\n@real %s\n' "$1" "$real"
    if top=$(exposed "$1") && [ -e "$real" ] && [ "$real" != "$(readlink -f -- "${top%/*}/" | sed 's,/$,,')${1#"${top%/*}"}" ]; then
        printf '@kind a symbolic link in %s, which another account controls\n' "$top"
    elif [ ! -e "$real" ]; then
        if is_unmounted "$(readlink -m -- "$1")"; then printf '@kind %s\n' "$PVE_UNMOUNTED"; else printf '@kind absent\n'; fi
    elif [ ! -f "$real" ]; then
        printf '@kind %s\n' "$(stat -c %F -- "$real")"
    else
        size=$(stat -c %s -- "$real")
        if [ "$size" -gt 1048576 ]; then
            printf '@kind too large, %s bytes\n' "$size"
            return
        fi
        sum=$(digest "$real") || { printf '@kind unreadable\n'; return; }
        printf '@kind file\n@attributes %s\n@digest %s\n' "$(stat -c '%a %U:%G' -- "$real")" "$sum"
        if [ "$2" = shown ]; then
            printf '@content '
            if exposed "$real" >/dev/null; then read_exposed "$real" | base64 -w 0; else base64 -w 0 -- "$real"; fi
            printf '\n'
        fi
    fi
}

# own PATH: like look, for a file that exists. For each confirmed run that wrote it, also prints the digest that the run
# left, whether it was an undo, and its custom templates. It adds their plans, which have the earlier contents, unless a
# fix has created the file as it is now.
own() {
    [ -e "$1" ] || return 0
    look "$1" shown
    created=
    set --
    for record in $(cd "$BASE" 2>/dev/null && grep -lsxF -- "$real" ./*/files/*/path); do
        record=$BASE/$record
        d=${record%/files/*}
        [ -s "${record%/path}/after" ] || continue
        if grep -qs '^undoes=.' "$d/holder"; then kind=undo; else kind=fix; fi
        custom=$(sed -n '/^person=/d; /^why=/d; s/=custom$//p' "$d/holder" | tr '\n' ' ')
        if ! grep -qsx confirmed "$d/outcome"; then
            # A rollback that has kept a retention has written the file too.
            if [ -e "${record%/path}/retained" ]; then printf '@written %s %s %s\n' "$(digest "${record%/path}/retained")" "$kind" "$custom"; fi
            continue
        fi
        printf '@written %s %s %s\n' "$(cat "${record%/path}/after")" "$kind" "$custom"
        if [ "$kind" = fix ] && [ -e "${record%/path}/absent" ] && grep -qxF "${sum:-}" "${record%/path}/after"; then created=yes; fi
        if [ -s "$d/plan" ]; then set -- "$@" "$kind" "$d/plan"; fi
    done
    if [ -n "$created" ]; then echo '@created yes' && return; fi
    while [ $# -gt 0 ]; do
        printf '@plan %s %s\n' "$1" "$(cat "$2")"
        shift 2
    done
}

# ------------------------------------------------------------------ the lock

# Allows one run at a time. The lock is a hard link to the holder's file.
take_lock() {
    # Early versions of the scheduled scan stored their state here, and systemd made the service user its owner.
    if [ -e "$BASE/history.db" ] || [ -e "$BASE/history-heads" ]; then
        fail io "$BASE contains the history of a scheduled scan: run 'holdfast schedule install' on this node to move it"
    fi
    if [ -L "$BASE" ]; then fail io "$BASE is a symbolic link: remove it"; fi
    mkdir -p "$BASE" && chmod 0700 "$BASE" || fail io "$BASE cannot be created"
    [ -O "$BASE" ] || fail io "$BASE is not owned by root"
    umask 077
    printed=$(mkdir "$S" 2>&1) || {
        # Run IDs are unique, so this run must have reached the machine under another name.
        if [ -e "$S" ]; then fail busy "run $R already reached this machine under another inventory name ($S exists): exclude one of the names with --limit"; fi
        fail io "$S cannot be created: $printed"
    }
    { base64 -d && printf 'since=%s\nboot=%s\n' "$(date +%s)" "$(boot)"; } >"$S/holder" && [ -s "$S/holder" ] || { rm -rf "$S"; fail_write "$BASE"; }
    # Checking a stale lock and taking it over must be atomic: another run may be doing the same.
    if command -v flock >/dev/null && true >>"$BASE/.taking"; then
        exec 8>>"$BASE/.taking"
        flock -w 60 8 || { rm -rf "$S"; fail busy 'timed out after 60 s waiting for another run to acquire the lock; try again'; }
    fi
    tries=0
    until ln "$S/holder" "$BASE/lock" 2>/dev/null; do
        if [ ! -e "$BASE/lock" ]; then
            [ "$tries" -lt 3 ] || { rm -rf "$S"; fail io "$BASE/lock cannot be created"; }
            tries=$((tries + 1))
            continue
        fi
        other=$(sed -n 's/^run=//p' "$BASE/lock")
        state=$(lock_state "$other")
        case $state in
        finished)
            # The other run is about to unlock, or was interrupted before it could.
            if [ "$tries" -lt 4 ]; then tries=$((tries + 1)); sleep 1; continue; fi
            printf '@note took over the stale lock of finished run %s\n' "$other"
            ;;
        abandoned) printf '@note took over the lock of run %s, which was interrupted before it changed anything\n' "$other" ;;
        *) rm -rf "$S"; fail locked "another run holds the lock of this node ($state); try again" ;;
        esac
        mv -T "$BASE/lock" "$S/lock.of-$other" 2>/dev/null
        if [ -e "$S/lock.of-$other" ] && ! grep -qx "run=$other" "$S/lock.of-$other"; then
            # Another run took the lock first: restore its lock.
            ln "$S/lock.of-$other" "$BASE/lock"
        fi
    done
    exec 8>&-
}

# From here until "sealed", a failure cleans up everything.
unless_sealed_abandon() { trap abandon EXIT; }
sealed() { trap - EXIT; }

# ------------------------------------------------------------------ saving

# keep NUMBER PATH EXPECTED: backs up a file that will be replaced.
keep() {
    path=$2
    mkdir -p "$S/files/$1" && printf '%s\n' "$2" >"$S/files/$1/path" || fail_write "$S"
    now=$(digest "$2") || fail io "$2 cannot be read"
    [ "$now" = "$3" ] || fail changed "$2 has been modified since the plan was created"
    if [ "$now" = absent ]; then
        true >"$S/files/$1/absent"
    else
        if exposed "$2" >/dev/null; then
            copy_exposed "$2" "$S/files/$1/content" || { fail_if_linked; fail_write "$S" "$2 cannot be copied to $S"; }
        else
            timeout 15 cp -p -- "$2" "$S/files/$1/content" || fail_write "$S" "$2 cannot be copied to $S"
        fi
        [ "$(digest "$S/files/$1/content")" = "$3" ] || fail io "the backup of $2 does not match the original"
    fi
}

# retain NUMBER: stores the Base64 content on standard input, which a rollback restores instead of the backup.
retain() {
    copy=$S/files/$1/retained
    if [ -e "$S/files/$1/content" ]; then cp -p -- "$S/files/$1/content" "$copy"; else (umask 022 && true >"$copy"); fi &&
        base64 -d >"$copy" || fail_write "$S"
}

# keep_undo NUMBER PURPOSE: stores the undo command from standard input.
keep_undo() {
    mkdir -p "$S/commands/$1" && printf '%s\n' "$2" >"$S/commands/$1/purpose" && cat >"$S/commands/$1/undo" || fail_write "$S"
}

# store NAME: stores a script of this run from standard input.
store() { cat >"$S/.$1.new" && mv -T "$S/.$1.new" "$S/$1" || fail_write "$S"; }

# renew NAME: replaces a stored script. The old one stays if the disk is full or read-only.
renew() {
    rm -f "$S/reserve"
    { cat >"$S/.$1.new" && flush "$S/.$1.new" && mv -T "$S/.$1.new" "$S/$1"; } || { rm -f "$S/.$1.new"; [ -s "$S/$1" ]; }
}

# Lists the running services that this run's scripts mention. Words that are not services are never active.
running() { # FILE...
    for unit in $(cat "$@" 2>/dev/null | grep -o 'systemctl [^;&|]*' | tr ' ' '\n' | sed -n 's/^\([a-z][a-z0-9@-]*\)\(\.service\)\{0,1\}$/\1.service/p' | sort -u); do
        if systemctl is-active --quiet "$unit"; then printf '%s\n' "$unit"; fi
    done
}

# Retires the rollbacks of earlier runs, because this run builds on the current state. A leftover unit would revert
# confirmed changes at the next boot. Their scripts are replaced, so that a manual rollback has today's safeguards.
close_former() {
    for d in "$BASE"/*; do
        former=${d##*/}
        if [ "$former" = "$R" ] || [ -L "$d" ] || [ ! -e "$d/rollback" ]; then continue; fi
        rm -f "$d/reserve"
        [ -s "$d/later" ] || { printf '%s\n' "$R" >"$d/later" && flush_step flush "$d/later" "$d"; } || fail_write "$d"
        if ! cmp -s "$S/rollback" "$d/rollback"; then
            cp "$S/rollback" "$d/.rollback.new" && flush_step flush "$d/.rollback.new" && mv -T "$d/.rollback.new" "$d/rollback" || fail_write "$d"
        fi
    done
    for file in /etc/systemd/system/holdfast-rollback-*.service; do
        unit=${file##*/}
        if [ ! -e "$file" ] || [ "$unit" = "holdfast-rollback-$R.service" ]; then continue; fi
        rm -f "/etc/systemd/system/multi-user.target.wants/$unit" "$file" || fail io "cannot remove $file, which a finished run left behind"
        former=${unit#holdfast-rollback-}
        printf '@note removed the boot-time rollback unit that run %s left enabled\n' "${former%.service}"
    done
}

# seal: ensures that the rollback is on disk and enabled for the next boot before anything is changed.
seal() {
    running "$S/reload" "$S/rescue" >"$S/services" && running "$S"/commands/*/undo >"$S/services.before" || fail_write "$S"
    close_former
    echo confirmed >"$S/.confirmed" && echo undone >"$S/.undone" || fail_write "$S"
    total=$(du -sk "$S" | cut -f 1)
    head -c "$(((total + 64) * 1024))" /dev/urandom >"$S/reserve" || fail_write "$S" "disk space for the rollback cannot be reserved in $S"
    if [ -d /run/systemd/system ]; then
        mkdir -p /etc/systemd/system/multi-user.target.wants
        cat >"/etc/systemd/system/holdfast-rollback-$R.service" <<UNIT || fail space "the boot-time rollback unit cannot be written"
[Unit]
Description=holdfast: roll back run $R unless it was confirmed
After=local-fs.target network.target ssh.service pve-cluster.service
ConditionPathExists=$S/rollback

[Service]
ExecStart=/bin/sh $S/rollback guard

[Install]
WantedBy=multi-user.target
UNIT
        ln -sf "../holdfast-rollback-$R.service" "/etc/systemd/system/multi-user.target.wants/holdfast-rollback-$R.service" || fail space "the boot-time rollback unit cannot be enabled"
        flush_step flush "/etc/systemd/system/holdfast-rollback-$R.service" /etc/systemd/system/multi-user.target.wants /etc/systemd/system ||
            fail io "the boot-time rollback unit cannot be written to disk"
    fi
    [ -s "$S/rollback" ] || fail_write "$S" "$S/rollback cannot be written"
    set -- "${BASE%/*}" "$BASE" "$S"
    for name in "$S"/.confirmed "$S"/.undone "$S"/* "$S"/*/* "$S"/*/*/*; do
        if [ -e "$name" ]; then set -- "$@" "$name"; fi
    done
    flush_step flush "$@" || fail io "$S cannot be written to disk"
}

# ------------------------------------------------------------------ the rollback timer

# arm SECONDS LONGEST: starts the timer. No later step can move its deadline beyond LONGEST seconds from now.
arm() {
    read -r uptime _ </proc/uptime || fail arm 'the rollback timer needs /proc/uptime'
    set_deadline "$((${uptime%.*} + $1))" "$((${uptime%.*} + $2))"
    if under_systemd; then
        # This is a service, because each daemon-reload would restart a timer unit. An incomplete rollback exits with 1.
        timeout 20 systemd-run --quiet --collect --unit="holdfast-guard-$R-1" --description="holdfast: rollback of run $R" \
            --property=Restart=on-failure --property=RestartSec=1 --property=SuccessExitStatus=1 \
            /bin/sh "$S/timer" || fail arm 'systemd-run did not start the rollback timer'
    else
        setsid /bin/sh "$S/timer" </dev/null >/dev/null 2>&1 &
    fi
    n=0
    until [ -s "$S/guard.1.pid" ]; do
        n=$((n + 1))
        [ "$n" -lt 400 ] || fail arm 'the rollback timer did not start'
        sleep 0.05
    done
    printf '@armed %s\n' "$1"
}

# rearm SECONDS: moves the deadline to this many seconds from now, as far as arm has allowed.
rearm() {
    decided
    read -r _ latest <"$S/deadline" && read -r uptime _ </proc/uptime || fail arm 'the deadline of the rollback timer cannot be read'
    deadline=$((${uptime%.*} + $1))
    [ "$deadline" -lt "$latest" ] || deadline=$latest
    set_deadline "$deadline" "$latest"
    printf '@armed %s\n' "$((deadline - ${uptime%.*}))"
}

set_deadline() { printf '%s %s\n' "$1" "$2" >"$S/.deadline.new" && mv -T "$S/.deadline.new" "$S/deadline" || fail_write "$S"; }

# Blocks the rollback from the decision to write until the write completes; otherwise it would miss the write.
hold_back() {
    if command -v flock >/dev/null && true >>"$S/.rolling"; then
        exec 9>>"$S/.rolling"
        flock -w 30 9 || fail undone 'a rollback is in progress'
    fi
}
let_go() { exec 9>&-; }

decided() {
    former=
    if [ -e "$S/outcome" ]; then IFS= read -r former <"$S/outcome"; fi
    [ "$former" != undone ] || fail undone 'the rollback timer expired and the node has rolled back'
}

# ------------------------------------------------------------------ changing

# The locks that Proxmox VE uses (PVE/Cluster.pm, cfs_lock): directories that only one process can create.
pve_lock=
pve_unlock() { if [ -n "$pve_lock" ]; then rmdir "$pve_lock" 2>/dev/null; pve_lock=; fi; }
pve_take() {
    [ -n "$1" ] || return 0
    [ -d /etc/pve/priv/lock ] || with_pve 15 mkdir -p /etc/pve/priv/lock
    n=0
    until printed=$(mkdir "/etc/pve/priv/lock/$1" 2>&1); do
        writable
        case $printed in *'Input/output error') fail io 'pve-cluster refuses every write to /etc/pve; the check cluster.filesystem shows the repair' ;; esac
        # The cluster file system expires only directories.
        if [ -f "/etc/pve/priv/lock/$1" ]; then
            fail io "the lock $1 is a regular file, which never expires and also blocks Proxmox VE; on the node, run 'rm /etc/pve/priv/lock/$1'"
        fi
        n=$((n + 1))
        [ "$n" -lt 15 ] || fail busy "Proxmox VE is holding the lock $1; try again in two minutes, when an abandoned lock has expired"
        # Request that the cluster file system release the lock if its holder has died. The lock may be gone by now.
        touch -c -d @0 "/etc/pve/priv/lock/$1" 2>/dev/null
        sleep 1
    done
    pve_lock=/etc/pve/priv/lock/$1
    trap pve_unlock EXIT
}
writable() {
    [ -L /etc/pve/local ] || fail io "$PVE_UNMOUNTED"
    case $(stat -c %A /etc/pve/local) in lr-x*) fail no-quorum 'this node has no quorum: /etc/pve cannot be written' ;; esac
}

# Removes $dir and its parents if they are empty and a confirmed run created them.
remove_created() {
    for record in "$BASE"/*/files/*/made; do
        [ -s "$record" ] && grep -qsx confirmed "${record%/files/*}/outcome" || continue
        IFS= read -r made <"$record"
        case $dir/ in "$made"/*) ;; *) continue ;; esac
        empty=$dir
        while rmdir -- "$empty" 2>/dev/null && [ "$empty" != "$made" ]; do empty=${empty%/*}; done
        [ -d "$made" ] || rm -f "$record"
    done
}

# put NUMBER EXPECTED DIGEST MODE LOCK: replaces a file with the Base64 content on standard input.
put() {
    hold_back
    decided
    IFS= read -r path <"$S/files/$1/path" || fail io "$S/files/$1/path cannot be read"
    dir=${path%/*}
    dir=${dir:-/}
    tmp=$dir/.holdfast-$R.tmp
    case $path in /etc/pve/*) writable; pve_take "$5" ;; esac
    now=$(digest "$path") || fail_file io "cannot be read"
    [ "$now" = "$2" ] || fail_file changed "has been modified since the plan was created"
    printf '%s\n' "$3" >"$S/files/$1/after" && flush_step flush "$S/files/$1/after" &&
        true >"$S/files/$1/began" && flush_step flush "$S/files/$1" || fail_write "$S"
    if [ "$3" = absent ]; then
        if exposed "$path" >/dev/null; then remove_exposed "$path"; else rm -f -- "$path"; fi || fail_file io "cannot be removed"
        remove_created
    elif [ "$2" != absent ] && exposed "$path" >/dev/null; then
        new=$S/files/$1/new
        copy_exposed "$path" "$new" && [ "$(digest "$new")" = "$2" ] || fail_file changed "has been modified since the plan was created"
        base64 -d >"$new" && [ "$(digest "$new")" = "$3" ] || fail_write "$S"
        replace_exposed "$path" "$new" || { fail_if_linked; fail_file io "cannot be replaced"; }
        rm -f -- "$new"
    else
        if [ ! -d "$dir" ]; then
            # Record the topmost missing directory: the rollback removes nothing above it.
            made=$dir
            while parent=${made%/*} && [ -n "$parent" ] && [ "$parent" != /etc/pve ] && [ ! -d "$parent" ]; do made=$parent; done
            printf '%s\n' "$made" >"$S/files/$1/made" && flush_step flush "$S/files/$1/made" "$S/files/$1" || fail_write "$S"
            ( umask 022 && run_on "$path" 0 mkdir -p -- "$dir" ) || fail io "$dir cannot be created"
        fi
        rm -f -- "$tmp"
        run_on "$path" 0 /bin/sh -c 'base64 -d >"$1"' sh "$tmp" || { rm -f -- "$tmp"; fail_write "$dir"; }
        [ "$(digest "$tmp")" = "$3" ] || { rm -f -- "$tmp"; fail_write "$dir" "$tmp does not match the uploaded content"; }
        case $path in
        /etc/pve/*) ;;
        *)
            if [ -e "$path" ]; then
                cp --attributes-only --preserve=all -- "$path" "$tmp" && touch -- "$tmp"
            else
                chmod "$4" "$tmp"
            fi || { rm -f -- "$tmp"; fail_file io "cannot keep its owner and mode"; }
            flush_step flush "$tmp" || { rm -f -- "$tmp"; fail space "$path cannot be written to disk"; }
            ;;
        esac
        timeout 15 mv -T -- "$tmp" "$path" || { rm -f -- "$tmp"; fail_file io "cannot be replaced"; }
        case $path in /etc/pve/*) ;; *) flush_step flush "$dir" || fail space "$path cannot be written to disk" ;; esac
    fi
    now=$(digest "$path")
    [ "$now" = "$3" ] || fail_file io "does not match the written content"
    pve_unlock
    let_go
    log_step "wrote $path"
    printf '@wrote %s\n' "$path"
}

# validate LIMIT PURPOSE: runs the command on standard input, which must exit with 0 before anything takes effect.
validate() {
    cat >"$S/validate" || fail_write "$S"
    out=$(run_script "$1" "$S/validate" 2>&1 </dev/null)
    status=$?
    if [ "$status" != 0 ]; then
        printf '%s\n' "$out" | head -c 4000
        [ "$status" != 124 ] || fail invalid "the validation of $2 timed out after $1 s; if the node is only slow, increase --time-factor"
        fail invalid "$2 (exit status $status)"
    fi
    printf '@valid %s\n' "$2"
}

# perform NUMBER LIMIT PURPOSE: runs the command on standard input, which changes the node.
perform() {
    hold_back
    decided
    mkdir -p "$S/commands/$1" && cat >"$S/commands/$1/command" || fail_write "$S"
    if needs_pve "$S/commands/$1/command" && is_unmounted /etc/pve/; then fail io "$PVE_UNMOUNTED"; fi
    true >"$S/commands/$1/began" && flush_step flush "$S/commands/$1/command" "$S/commands/$1" || fail_write "$S"
    for n in $4; do true >"$S/files/$n/began" && flush_step flush "$S/files/$n" || fail_write "$S"; done
    log_step "$3"
    run_script "$2" "$S/commands/$1/command" >"$S/commands/$1/output" 2>&1 </dev/null 9>&-
    status=$?
    # Record the resulting digests, so that an undo does not overwrite later changes.
    for n in $4; do
        IFS= read -r path <"$S/files/$n/path"
        digest "$path" >"$S/files/$n/after" && flush_step flush "$S/files/$n/after" "$S/files/$n"
    done
    # Services that the command stopped stay stopped until a rollback.
    for unit in $(cat "$S/services"); do
        if grep -qF "${unit%.service}" "$S/commands/$1/command" && ! systemctl is-active --quiet "$unit"; then
            printf '%s\n' "$unit" >>"$S/services.before"
            grep -vxF "$unit" "$S/services" >"$S/.services.new"
            flush_step flush "$S/services.before" "$S/.services.new"
            mv -T "$S/.services.new" "$S/services"
        fi
    done
    let_go
    if [ "$status" != 0 ]; then
        true >"$S/commands/$1/failed"
        [ "$status" != 124 ] || fail command "$3: timed out after $2 s; if the node is only slow, increase --time-factor"
        tail -c 4000 "$S/commands/$1/output"
        fail command "$3: exit status $status"
    fi
    grep '^@note ' "$S/commands/$1/output"
    printf '@performed %s\n' "$3"
}

# activate LIMIT: reloads the services.
activate() {
    hold_back
    decided
    true >"$S/activated" && flush_step flush "$S/activated" "$S" || fail_write "$S"
    [ -s "$S/reload" ] || { let_go; return 0; }
    log_step 'reloading'
    timeout -k 5 "$1" /bin/sh "$S/reload" 2>&1 </dev/null 9>&-
    case $? in
    0) ;;
    124) fail reload "the services could not be reloaded within $1 s; see 'systemctl list-jobs' and the load of the node, or allow more time with --time-factor" ;;
    *) fail reload "the services could not be reloaded" ;;
    esac
    let_go
    echo '@reloaded'
}

# ------------------------------------------------------------------ confirmation and status

confirm() {
    decided
    # Every reloaded service must still be running.
    printed=$(/bin/sh "$S/rollback" --services) || fail service "a service stopped and failed to restart: $(printf '%s\n' "$printed" | sed -n 's/^@failed-to-start //p' | tr '\n' ' ')"
    if [ -n "$printed" ]; then printf '%s\n' "$printed"; fi
    # The timer waits, so that it cannot see a confirmation that is withdrawn below.
    hold_back
    decided
    flush_or_record flush_run || fail io 'the change cannot be written to disk'
    if ! ln "$S/.confirmed" "$S/outcome" 2>/dev/null; then decided; fi
    [ "$(cat "$S/outcome")" = confirmed ] || fail io "$S/outcome cannot be written"
    # Otherwise a power failure could lose the confirmation, and the next boot would roll back a change reported as applied.
    flush_or_record flush "$S" || { rm -f "$S/outcome"; fail io 'the confirmation cannot be written to disk'; }
    let_go
    disarm
    # The boot unit is removed last, because it releases a lock that a power failure has left.
    unlock
    rm -f "/etc/systemd/system/multi-user.target.wants/holdfast-rollback-$R.service" "/etc/systemd/system/holdfast-rollback-$R.service" "$S/reserve"
    log_step 'confirmed'
    show_unflushed
    echo '@outcome confirmed'
}
show_unflushed() { if [ -e "$S/unflushed" ]; then printf '@unflushed %s\n' "$(head -n 1 "$S/unflushed")"; fi; }
unlock() { if [ -e "$BASE/lock" ] && grep -qx "run=$R" "$BASE/lock"; then rm -f "$BASE/lock"; fi; }

# abandon: removes the state of a run that has not changed anything yet.
abandon() {
    disarm
    rm -f "/etc/systemd/system/multi-user.target.wants/holdfast-rollback-$R.service" "/etc/systemd/system/holdfast-rollback-$R.service"
    unlock
    rm -rf "$S"
}

# roll_back: runs the rollback script, as an operator would.
roll_back() { /bin/sh "$S/rollback"; }

# status: prints the state of the run on this node, and the digest of every file that it started to change.
status() {
    [ -d "$S" ] || { echo '@outcome none'; return; }
    former=open
    if [ -e "$S/outcome" ]; then IFS= read -r former <"$S/outcome"; fi
    if [ "$former" = undone ] && [ ! -e "$S/restored" ]; then former=incomplete; fi
    printf '@outcome %s\n' "$former"
    show_unflushed
    former=
    if [ -s "$S/later" ]; then former=$(cat "$S/later"); fi
    if [ -n "$former" ]; then printf '@later %s\n' "$former"; fi
    for d in "$S"/files/*; do
        # Skip files that this run never started to change, and those that do not return to their previous content.
        [ -e "$d/path" ] && [ -e "$d/began" ] && [ ! -e "$d/retained" ] || continue
        IFS= read -r path <"$d/path"
        printf '@file %s %s\n' "${d##*/}" "$(digest "$path")"
    done
    if guard_alive "$R"; then echo '@guard alive'; fi
}

# recorded: prints the run's plan, and the files that no longer have the content that the run left.
recorded() {
    for d in "$S"/files/*; do
        [ -s "$d/after" ] && IFS= read -r path <"$d/path" || continue
        [ "$(digest "$path")" = "$(cat "$d/after")" ] || printf '@modified %s\n' "$path"
    done
    printf '@plan %s\n' "$(cat "$S/plan")"
}
