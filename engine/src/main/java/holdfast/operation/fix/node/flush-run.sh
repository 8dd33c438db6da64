# Flushes the changes of the run in $S. Requires flush.sh and exposed.sh.

# flush_or_record FUNCTION ARGUMENT...: a rollback and a revocation set $despite_flush, because they must go on after an
# error. They record it instead.
flush_or_record() {
    if [ -z "${despite_flush:-}" ]; then "$@"; return; fi
    flush_error=$("$@") || printf '%s\n' "$flush_error" >"$S/unflushed"
    return 0
}

# flush_step FUNCTION ARGUMENT...: flushes one step. After a recorded error, only the end of the run waits for the disk.
flush_step() { [ -n "${despite_flush:-}" ] && [ -e "$S/unflushed" ] || flush_or_record "$@"; }

# Flushes what the commands and reloads have written. The file "writes" exists only if those files are known.
flush_commands() (
    if [ ! -e "$S/writes" ]; then flush_file_systems "$S"/commands/*/command "$S/reload" "$S"/files/*/path; exit; fi
    while IFS= read -r name; do set -- "$@" "$name"; done <"$S/writes"
    flush_files "$@"
)

# Flushes everything that the run or its rollback has written, including the steps whose flush has failed.
flush_run() (
    if [ -e "$S/unflushed" ]; then flush_file_systems "$S"/commands/*/command "$S"/files/*/path || exit; fi
    for record in "$S"/files/*; do
        [ -e "$record/began" ] && IFS= read -r name <"$record/path" || continue
        # Another account could replace the file with a link to a device. Its step has flushed it.
        exposed "$name" >/dev/null || set -- "$@" "$name"
    done
    flush_files "$@" && flush_commands && rm -f "$S/unflushed"
)
