# Reads everything from a node. Given: N, the word that marks our lines; BLOCKS, the most that an answer may have, in blocks
# of 512 bytes; probes, which calls run for each command; deadlines, which calls after for each time limit.
# All of it is functions until the last line, so that a cut-off copy does nothing at all.
#
# Each process that is started costs a node more than what it does there: commands run in forks of this shell, and one
# process watches over all of them. "own" is a process of ours, whose folder below /proc is read with the shell's own means.
# shellcheck disable=SC2154
main() {
    umask 077
    user=$(id -u)
    printf '\n%s hello %s %s\n' "$N" "$user" "$(date +%s.%N)"
    [ "$user" = 0 ] || exit 0
    d='' w='' p='' late=''
    trap 'late=1' USR1
    # Before there is anything to remove, so that no signal can come in between; again, when a probe that was just starting
    # put its answer where the first attempt had already looked. A signal comes twice, to this process and to its group: the
    # second one would end the removal.
    trap 'trap "" TERM HUP INT PIPE; [ -z "$d" ] || rm -rf "$d" 2>/dev/null || { sleep 0.2; rm -rf "$d"; }' EXIT
    trap 'trap "" TERM HUP INT PIPE; leave; exit 143' TERM HUP INT
    # Nobody reads any more: without a trap of its own this signal would skip the one above.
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
        # What still runs now cannot be ended: a hung /etc/pve does that.
        after 4
        kill -USR1 $$
    ) >/dev/null 2>&1 </dev/null &
    w=$!
    for t in $p; do
        own=${t##*=}
        [ -z "$late" ] || ! runs || continue
        wait "$own" 2>/dev/null
        r=$?
        if [ -n "$late" ] && [ "$r" -gt 128 ]; then
            # The waiting was ended, not the command; or both at the same moment.
            runs && continue
            wait "$own" 2>/dev/null
            r=$?
        fi
        echo "$r" >"$d/${t%%=*}.r"
    done
    kill $w 2>/dev/null
    cd "$d" || exit 0
    printf '\n%s index\n' "$N"
    set -- *.o *.e *.r
    stat -c '%s %n' -- "$@" 2>/dev/null
    printf '%s data\n' "$N"
    cat -- "$@" 2>/dev/null
    printf '\n%s end\n' "$N"
}

# NAME COMMAND. It has no arguments, no input, and none of our traps; $$ is this script in it.
run() {
    (
        ulimit -f "$BLOCKS"
        command=$2
        shift 2
        eval "$command"
    ) >"$d/$1.o" 2>"$d/$1.e" </dev/null &
    p="$p $1=$!"
}

# SCRIPT COMMON (NAME SECONDS BEFORE TEXT -- ARGUMENT… N)…: all that is written in Perl, by one perl.
scripts() {
    (
        ulimit -f "$BLOCKS"
        script=$1
        shift
        command -v perl >/dev/null || {
            shift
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

# SECONDS NAME…: so much later these commands are over, with whatever they have started.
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

# Whether own is a command of ours that has not ended: its number may belong to somebody else by now.
runs() {
    read -r _ _ state parent _ 2>/dev/null <"/proc/$own/stat" && [ "$parent" = $$ ] && [ "$state" != Z ]
}

# Ends own and what it has started, the eldest first, so that none of them goes on to its next step.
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

# Takes every process along that is not in our group any more, or whose shell would go on.
leave() {
    for t in $p; do
        own=${t##*=}
        ! runs || end
    done
    [ -z "$w" ] || kill $w 2>/dev/null
}
