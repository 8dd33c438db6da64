# Tests what a login to the web interface needs, without logging in. Given: PORT, address, listeners, bind, section.
# Prints the status line of the login page, and whether the page loads the web interface's script.
page() {
    # shellcheck disable=SC2154 # given
    printf 'GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' |
        timeout -k 1 9 openssl s_client -quiet -no-CAfile -no-CApath ${bind:+"$bind"} -connect "$address:$PORT" 2>&1 |
        awk '
            { sub(/\r$/, "") }
            !status && /^HTTP\// { status = 1; print substr($0, 1, 300) }
            /pvemanagerlib[.]js/ { script = 1 }
            NR > 5000 { exit }
            END { print (!status ? "no response" : script ? "with script" : "without script") }'
}
# Prints each script of the web interface that its package has installed, but that is now missing or empty.
lost_scripts() {
    sums=/var/lib/dpkg/info
    if [ -d /usr/share/pve-manager ] && [ ! -s $sums/pve-manager.md5sums ]; then
        echo "$sums/pve-manager.md5sums is missing; reinstall the package pve-manager"
        return 1
    fi
    grep -hsE ' usr/share/.*/(pvemanagerlib|proxmoxlib)[.]js$' $sums/pve-manager.md5sums $sums/proxmox-widget-toolkit.md5sums |
        while read -r digest file; do
            [ -s "/$file" ] || [ "$digest" = d41d8cd98f00b204e9800998ecf8427e ] || echo "/$file"
        done
}
# Proxmox VE creates a missing key at the next login.
ticket_key() {
    if [ -e /etc/pve/authkey.pub ]; then
        find /etc/pve/authkey.pub -newermt '5 minutes' -printf 'ahead %TY-%Tm-%Td %TH:%TM\n' -o -printf 'current\n'
    else
        echo missing
    fi
}
# Whether the clock is within a minute of a real time source.
is_synchronized() {
    if command -v chronyc >/dev/null; then
        chronyc waitsync 1 60 >/dev/null
    else
        [ "$(timedatectl show -p NTPSynchronized --value)" = yes ]
    fi
}
# Prints the time and text of a service's last error since it last started or stopped normally. Perl's warnings explain no
# failure, and other messages can name users and clients.
last_error() {
    not_compiled="syntax error|Can't (locate|find string)|Global symbol|(Missing|Unmatched) right|[^ ]+ did not return a true"
    not_started="start failed - |(/[^ ]+: )?(unable|failed) to |'[^']*' was not accepted as a valid cipher"
    boundary='(re)?starting server|server stopped'
    # The tasks of pvedaemon log their own errors under its name.
    [ "$1" = pveproxy ] || not_started='start failed - '
    journalctl -q -b -t "$1" -o short-unix | sed -n 's/^\([0-9.]*\) [^ ]* [^ ]*: /\1 /p' |
        grep -avE '^[^ ]+ (authentication failure|problem with client)' | tail -n 30 |
        grep -aE "^[^ ]+ ($not_started|$not_compiled|$boundary)" | tail -n 1 | grep -avE "^[^ ]+ ($boundary)" | cut -c 1-320
}
# Also prints the settings' file, and the files in the error, if they have changed since.
report_error() {
    error=$(last_error "$1")
    [ -n "$error" ] || return 0
    section last-error printf '%s' "${error#* }"
    named=$(printf '%s\n' "$error" | sed -E "s,(^[^ ]+|locate) PVE/, /usr/share/perl5/PVE/," | grep -oE '/(usr/share/perl5|var/log/pveproxy)/[A-Za-z0-9_/.]+')
    for file in "$settings" $named; do
        [ ! -e "$file" ] || find "$file" -maxdepth 0 -newerct "@${error%% *}"
    done | section changed-since-error cat
}
own_addresses() { ip -o addr show | awk '{ sub("/.*", "", $4); print $4 }'; }
settings=/etc/default/pveproxy
response='no response'
# shellcheck disable=SC2154 # given
[ -z "$listeners" ] || response=$(page)
section page printf '%s' "$response"
if [ "$response" = 'no response' ]; then
    report_error pveproxy
elif [ ! -e /run/pvedaemon.pid ]; then
    report_error pvedaemon
fi
# Only the names of the settings leave the node here.
if [ -s "$settings" ]; then
    assigned=$(awk '{ sub(/^[ \t]*(export[ \t]+)?/, "") } /^[A-Z0-9_]+=/ { sub(/=.*/, ""); print NR, $0 }' "$settings")
    section setting-lines printf '%s' "$assigned"
    case $assigned in *LISTEN_IP*) section own-addresses own_addresses ;; esac
fi
[ -z "$(lost_scripts)" ] || section lost-scripts lost_scripts
key=$(ticket_key 2>&1)
section ticket-key printf '%s' "$key"
case $key in ahead*) section synchronized is_synchronized ;; esac
