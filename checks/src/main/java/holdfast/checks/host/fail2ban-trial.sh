# Runs fail2ban-client on a copy of its configuration that has holdfast's two jails. It starts nothing.
# The option -d prints the configuration. With -t, the last line names the error, and the file of a jail that it concerns.
trial() { # OPTION
    copy=$(mktemp -d) || return
    # A link in the copy would lead the write below to the real directory.
    cp -rL /etc/fail2ban/. "$copy" 2>"$copy/.errors"
    mkdir -p "$copy/jail.d"
    # The port shows whether an action blocks the ports of its jail (Bans.TRIAL_PORT).
    printf '[%s]\nenabled = true\nbackend = systemd\nfilter = sshd\nport = 64999\n' sshd holdfast-proxmox >"$copy/jail.d/zz-holdfast.local"
    output=$(fail2ban-client -c "$copy" "$1" 2>&1)
    status=$?
    rm -rf "$copy"
    if [ "$status" = 0 ] || [ "$1" = -d ]; then
        printf '%s\n' "$output"
        return "$status"
    fi
    # An error can quote a setting, which may contain an API key.
    error=$(printf '%s\n' "$output" | sed -n "s,$copy,/etc/fail2ban,g; s/ Raw value:.*//; s/, found: .*//; s/.* ERROR  *//p" | head -n 1)
    jail=$(printf '%s\n' "$error" | sed -n 's/.* for \([A-Za-z0-9_.-]*\) jail$/\1/p')
    files=$(grep -lsxF "[$jail]" /etc/fail2ban/jail.local /etc/fail2ban/jail.d/* | grep -v holdfast | tr '\n' ' ')
    echo "${error#Failed during configuration: }${files:+ (set in ${files% })}"
    return "$status"
}
