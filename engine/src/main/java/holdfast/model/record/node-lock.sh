# Prints the node's lock, if it has one. Requires lock-state.sh, and the functions of Sections.SHELL.
BASE=/var/lib/holdfast
# The lock can disappear at any moment, so it is read once.
if [ -e "$BASE/lock" ] && { holder=$(head -c 8000 "$BASE/lock") || [ -e "$BASE/lock" ]; }; then
    run=$(printf '%s\n' "$holder" | sed -n 's/^run=//p')
    state=$(lock_state "$run")
    section holder printf %s "$holder"
    section state printf %s "$state"
    if [ "$state" = waiting ]; then
        small deadline "$BASE/$run/deadline"
        read -r uptime _ </proc/uptime && section uptime printf %s "${uptime%.*}"
    fi
fi
section finished :
