# keeping_data MARK PACKAGES COMMAND...: runs a command that purges the packages. A purge also deletes their logs and
# edited settings, so this restores the files that were written since the installation, which is the time of MARK.
keeping_data() (
    mark=$1 packages=$2
    shift 2
    [ -e "$mark" ] || { "$@"; exit; }
    # The archive is appended to, because an interrupted undo can have left the only copy in it.
    for one in $packages; do
        # shellcheck disable=SC2016 # dpkg's variable
        dpkg-query -W -f '${Conffiles}\n' "$one" 2>/dev/null | awk 'NF { print $1 }'
        # dpkg does not list the configuration files that ucf manages.
        awk -v package="$one" '$1 == package { print $2 }' "/var/lib/ucf/registry" 2>/dev/null
        printf '%s\n' "/etc/$one" "/var/lib/$one" "/var/log/$one" "/var/log/$one".log*
    done | while read -r path; do
        [ ! -e "$path" ] || find "$path" -type f -newer "$mark" -printf '%h\0%p\0'
    done | (umask 077 && tar -rPf "$mark.tar" --no-recursion --null -T -) || [ $? = 1 ] || exit
    sync "$mark.tar" || exit
    ("$@")
    status=$?
    tar -xPf "$mark.tar" --skip-old-files && rm "$mark.tar" && [ "$status" = 0 ] && rm "$mark"
)
