# Shared by all benchmarks: messages, the clock, and the resource usage of a process tree.

say() { printf '%s\n' "$*"; }
die() {
    printf 'bench: %s\n' "$*" >&2
    exit 2
}
now() { cut -d' ' -f1 /proc/uptime; }

# Converts a line of "times" output to seconds, user plus system.
seconds_of() { sed -n 2p "$1" | tr 'ms' '  ' | awk '{ print $1 * 60 + $2 + $3 * 60 + $4 }'; }

# Prints the peak total resident size of a process tree in MB, sampled twice a second.
peak_of() {
    page=$(getconf PAGESIZE)
    while grep -q "^State:[[:space:]]*[^ZX[:space:]]" "/proc/$1/status" 2>/dev/null; do
        cat /proc/[0-9]*/stat 2>/dev/null | awk -v root="$1" -v page="$page" '
            { id = $1; sub(/.*\) /, ""); parent[id] = $2; size[id] = $22 }
            END {
                for (id in parent) { p = id; while (p > 1 && p != root) p = parent[p]; if (p == root) sum += size[id] }
                print sum * page / 1e6
            }'
        sleep 0.5
    done | sort -n | tail -n 1
}
