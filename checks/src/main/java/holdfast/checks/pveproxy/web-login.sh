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
# Perl's warnings explain no failure, and other messages can name users and clients.
last_error() {
    not_compiled="syntax error|Can't (locate|find string)|Global symbol|(Missing|Unmatched) right|[^ ]+ did not return a true"
    journalctl -q -b -t pveproxy -o cat | grep -avE '^(authentication failure|problem with client)' | tail -n 30 |
        grep -E "^((unable|failed) to |$not_compiled)" | tail -n 1 | cut -c 1-300
}
response='no response'
# shellcheck disable=SC2154 # given
[ -z "$listeners" ] || response=$(page)
section page printf '%s' "$response"
[ "$response" != 'no response' ] || section last-error last_error
[ -z "$(lost_scripts)" ] || section lost-scripts lost_scripts
key=$(ticket_key 2>&1)
section ticket-key printf '%s' "$key"
case $key in ahead*) section synchronized is_synchronized ;; esac
