# Collects everything from a node. Inputs: N, the word that marks our lines; BLOCKS, the output limit per probe in
# 512-byte blocks; probes, which calls run for each command; repeats, which calls again for some of them; deadlines,
# which calls after for each timeout. Everything before the last line is a function, so a truncated copy does nothing.
#
# Starting a process costs a node more than the work itself, so commands run in forks of this shell and a single
# watchdog supervises them all. "own" is the PID of one of our processes, whose /proc directory is read with shell
# builtins.
# shellcheck disable=SC2154
main() {
    umask 077
    user=$(id -u)
    printf '\n%s hello %s %s\n' "$N" "$user" "$(date +%s.%N)"
    [ "$user" = 0 ] || exit 0
    d='' w='' p='' late=''
    trap 'late=1' USR1
    # Set the trap before creating the directory, so that no signal can arrive in between. Retry the removal in case a
    # probe that was just starting created a file meanwhile. A signal arrives twice, for this process and for its group:
    # ignore the second, which would abort the removal.
    trap 'trap "" TERM HUP INT PIPE; [ -z "$d" ] || rm -rf "$d" 2>/dev/null || { sleep 0.2; rm -rf "$d"; }' EXIT
    trap 'trap "" TERM HUP INT PIPE; leave; exit 143' TERM HUP INT
    # The reader has gone. Without its own trap, this signal would skip the EXIT trap.
    trap 'trap "" TERM HUP INT PIPE; leave; exit 141' PIPE
    for t in /run /dev/shm /tmp; do
        d=$t/holdfast.${N#holdfast-}
        mkdir "$d" 2>/dev/null && break
        d=
    done
    [ -n "$d" ] || {
        printf '\n%s nowhere\n' "$N"
        exit 0
    }
    probes
    (
        trap 'kill $s 2>/dev/null; exit 0' TERM
        deadlines
        # Anything still running now cannot be killed, as happens with a hung /etc/pve.
        after 4
        # A signal that arrives before the trap above is lost. This script has then ended, and its PID may be reused.
        [ ! -d "$d" ] || kill -USR1 $$
    ) >/dev/null 2>&1 </dev/null &
    w=$!
    for t in $p; do
        own=${t##*=}
        [ -z "$late" ] || ! runs || continue
        wait "$own" 2>/dev/null
        r=$?
        if [ -n "$late" ] && [ "$r" -gt 128 ]; then
            # The wait was interrupted; the command is still running or exited at the same moment.
            runs && continue
            wait "$own" 2>/dev/null
            r=$?
        fi
        echo "$r" >"$d/${t%%=*}.r"
    done
    repeats
    kill $w 2>/dev/null
    cd "$d" || exit 0
    printf '\n%s index\n' "$N"
    set -- *.o *.e *.r
    stat -c '%s %n' -- "$@" 2>/dev/null
    printf '%s data\n' "$N"
    cat -- "$@" 2>/dev/null
    printf '\n%s end\n' "$N"
}

# NAME COMMAND. The command has no arguments, no input, and none of our traps; its $$ is this script.
run() {
    (
        ulimit -f "$BLOCKS"
        command=$2
        shift 2
        eval "$command"
    ) >"$d/$1.o" 2>"$d/$1.e" </dev/null &
    p="$p $1=$!"
}

# NAME COMMAND: appends to the output of a command that has succeeded. The watchdog ends the wait.
again() {
    [ -z "$late" ] && read -r r <"$d/$1.r" && [ "$r" = 0 ] || return 0
    (
        ulimit -f "$BLOCKS"
        eval "shift 2; $2"
    ) >>"$d/$1.o" 2>>"$d/$1.e" </dev/null &
    wait $! 2>/dev/null
}

# SCRIPT (NAME SECONDS BEFORE TEXT -- ARGUMENT… N)…: runs all Perl probes in one interpreter.
scripts() {
    (
        ulimit -f "$BLOCKS"
        script=$1
        shift
        command -v perl >/dev/null || {
            while [ $# -gt 0 ]; do
                : >"$d/$1.o"
                echo 'perl is not installed' >"$d/$1.e"
                echo 127 >"$d/$1.r"
                while [ "$1" != "$N" ]; do shift; done
                shift
            done
            exit
        }
        exec perl -e "$script" -- "$d" "$N" "$@"
    ) >/dev/null 2>"$d/perl.e" </dev/null &
    p="$p perl=$!"
}

# SECONDS NAME…: after this delay, kills these commands and their descendants.
after() {
    sleep "$1" &
    s=$!
    wait $s
    shift
    for name; do
        for t in $p; do
            own=${t##*=}
            [ "${t%%=*}" != "$name" ] || ! runs || end
        done
    done
}

# Whether own is still one of our running commands: its PID may have been reused.
runs() {
    read -r _ _ state parent _ 2>/dev/null <"/proc/$own/stat" && [ "$parent" = $$ ] && [ "$state" != Z ]
}

# Kills own and its descendants, parents first, so that none continues with its next step.
end() {
    all=
    family "$own"
    # shellcheck disable=SC2086 # one word for each process
    kill -KILL $all 2>/dev/null
}
family() {
    all="$all $1"
    own=$1 children=
    read -r children 2>/dev/null <"/proc/$own/task/$own/children"
    for own in $children; do family "$own"; done
}

# Kills all our commands, including processes that have left our group or whose shell would continue.
leave() {
    for t in $p; do
        own=${t##*=}
        ! runs || end
    done
    [ -z "$w" ] || kill $w 2>/dev/null
}
