# The queries of the time fix. They change nothing. Given: $servers (the policy's), $estimate (the seconds by which the
# clock is behind the controller's; empty if unknown), and the function sntp (sntp.pl).
# shellcheck disable=SC2154

has_chrony() { command -v chronyd >/dev/null; }
is_member() { [ -e /etc/corosync/corosync.conf ]; }

# Before the installation: what a removed chrony has left, or the package's defaults.
configuration() {
    if has_chrony; then
        chronyd -p
    else
        cat /etc/chrony/chrony.conf 2>/dev/null ||
            printf '%s\n' 'pool 2.debian.pool.ntp.org' 'sourcedir /run/chrony-dhcp' 'sourcedir /etc/chrony/sources.d' 'makestep 1 3'
    fi
}

# Sets $threshold to the offset above which chrony steps the clock. Fails if it never does. On a member, the fix disables
# steps once chrony runs.
may_step() {
    threshold=$(configuration | awk 'tolower($1) == "makestep" { t = $3 ? $2 : "" } END { print t }')
    [ -n "$threshold" ] && ! { is_member && has_chrony; }
}

# Sets $offset to the seconds by which the clock is behind its sources. Fails if none of them responds.
measure() {
    offset=$estimate measured=
    lines=$(
        for server in $servers; do echo "server $server"; done
        configuration
        for directory in $(configuration | sed -n 's/^sourcedir //p'); do cat "$directory"/*.sources 2>/dev/null; done
    )
    printf '%s\n' "$lines" | grep -qi '^refclock ' && return 0
    lines=$(printf '%s\n' "$lines" | grep -Ei '^(server|pool|peer|authselectmode|minsources|keyfile|ntstrustedcerts|nocerttimecheck|bindacq[a-z]*) ')
    if has_chrony; then
        # Each line is an argument.
        # shellcheck disable=SC2086
        printed=$(set -f; IFS='
'; chronyd -Q -t 20 'maxsamples 1' $lines 2>&1)
    else
        printed=$(printf '%s\n' "$lines" | grep -Ei '^(server|pool|peer) ' | sntp)
    fi
    case $printed in
    *'clock wrong by '*) offset=${printed##*clock wrong by } offset=${offset%% *} measured=1 ;;
    *'Timeout reached'* | *'No suitable source'*) return 1 ;;
    esac
}

exceeds() { awk -v offset="$offset" -v limit="$1" 'BEGIN { exit !(offset > limit || -offset > limit) }'; }
size() { awk -v offset="$offset" 'BEGIN { s = offset < 0 ? -offset : offset; printf "%.1f s", s; if (s >= 3600) printf " (%.1f hours)", s / 3600 }'; }

sources() { printf '%s\n' "$lines" | awk -v option="$1" 'tolower($0) ~ "^(server|pool|peer) .*" option { printf "%s%s", n++ ? " " : "", $2 }'; }

# Prints why measure has failed. chrony also times out if it may not select a source that responds.
no_source() {
    nts=$(sources ' nts( |$)')
    condition=$(printf '%s\n' "$lines" | grep -Eiow 'minsources [2-9]|require' | head -n 1)
    if [ -n "$nts" ] && printf '%s\n' "$printed" | grep -Eq 'NTS-KE|TLS|Could not connect'; then
        echo "the NTS key exchange with $nts on TCP port 4460 fails, and plain servers do not help while an NTS source is configured"
    elif [ -n "$nts" ]; then
        echo "the NTS source $nts does not resolve or respond, and plain servers do not help while it is configured"
    elif [ -n "$condition" ]; then
        echo "too few of its time sources respond ($(sources '')) to satisfy '$condition' in chrony's configuration"
    else
        echo "none of its time sources responds ($(sources ''))"
    fi
}

# Prints why the clock would not be synchronized in time. chrony slews by at most 5 seconds per minute.
obstacle() {
    if ! measure; then
        no_source
    elif { is_member || ! may_step || ! exceeds "$threshold"; } && [ -n "$measured" ] && exceeds 15; then
        printf 'it is wrong by %s, and chrony only slews it, by at most 5 seconds per minute' "$(size)"
        if is_member; then echo ', because the node is a cluster member'; else echo ', because its configuration has no makestep for that offset'; fi
    fi
}

# Prints the step that chrony will make, and who shares this clock.
step() {
    may_step || return 0
    measure
    if is_member; then will=may; else will=will; fi
    if [ -z "$offset" ]; then
        echo "chrony $will step it by an unknown amount if it is wrong by more than $threshold s"
    elif exceeds "$threshold"; then
        case $offset in -*) direction=back ;; *) direction=forward ;; esac
        if [ -n "$measured" ]; then echo "chrony $will step it $direction by $(size)"; else echo "chrony $will step it $direction by about $(size), compared with this machine's clock"; fi
    else
        return 0
    fi
    for container in /sys/fs/cgroup/lxc/[0-9]*; do
        if [ -d "$container" ]; then echo "running container ${container##*/} shares it"; fi
    done
    chronyc -c -n clients 2>/dev/null | awk -F, '$2 > 0 && $1 !~ /^(127\.|::1$)/ { print "NTP client " $1 " follows it" }'
}

# Prints the hosts that get their time from ntpd or openntpd, unless chrony is configured to serve time too.
other_clients() {
    if has_chrony && chronyd -p | grep -qi '^allow'; then return 0; fi
    if systemctl is-active -q openntpd.service; then sed -n 's/^[[:space:]]*listen on /the clients on /p' /etc/openntpd/ntpd.conf; fi
    if systemctl is-active -q ntpsec.service || systemctl is-active -q ntp.service; then
        recent=$(ntpq -n -c mrulist) || return
        printf '%s\n' "$recent" | awk '$5 == 3 && $1 < 86400 && $NF !~ /^(127\.|::1$)/ { print $NF }'
    fi
}
