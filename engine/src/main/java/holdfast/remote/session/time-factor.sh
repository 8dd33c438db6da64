# timeout [OPTION VALUE]... SECONDS COMMAND...: multiplies SECONDS, if it is an integer, by $HOLDFAST_TIME_FACTOR.
# shellcheck shell=sh
timeout() {
    case $1 in
        -k | -s) timeout_options="${timeout_options:-} $1 $2" && shift 2 && timeout "$@"; return ;;
        '' | 0* | *[!0-9]*) ;;
        *) timeout_seconds=$(($1 * HOLDFAST_TIME_FACTOR)) && shift && set -- "$timeout_seconds" "$@" ;;
    esac
    # shellcheck disable=SC2086 # several words
    set -- ${timeout_options:-} "$@"
    timeout_options=
    command timeout "$@"
}
