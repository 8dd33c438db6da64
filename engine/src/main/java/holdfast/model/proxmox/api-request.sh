# Tests the API from the node itself. Given: PORT, address, listeners, and key if pveproxy's settings name one.
command -v openssl >/dev/null || { echo 'openssl is not installed' >&2; exit 127; }
file=/etc/pve/local/pve-ssl.pem
# shellcheck disable=SC2154
{ [ -z "$key" ] && [ ! -e /etc/pve/local/pveproxy-ssl.key ]; } || file=/etc/pve/local/pveproxy-ssl.pem
# Prints the response. Status 3: the served certificate differs from the file. The directory of CAs has the same
# certificates as the CA file, which is expensive to load.
tls() {
    # shellcheck disable=SC2154 # given
    printf 'GET /api2/json/access/domains HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' |
        { timeout -k 1 "$1" openssl s_client -ign_eof -showcerts -no-CAfile ${bind:+"$bind"} -connect "$address:$PORT" 2>&1; printf '\nstatus %s\n' "$?"; } |
        awk -v file="$file" '
            function leaf(line) { gsub(/[ \r]/, "", line); return line }
            # Session keys must not leave the node. Dropping lines that vary also lets unchanged output be recognized.
            /^ +(Session-ID|Master-Key|Resumption PSK|Start Time):|^ +[0-9a-f]+ - |^(Date|Expires): / { next }
            (size += length($0) + 1) <= 65536 { print }
            size > 65536 { exit }
            !ended { if (/^-----BEGIN CERTIFICATE/) inside = 1; if (inside) served = served leaf($0); ended = /^-----END CERTIFICATE/ }
            END {
                while (!done && (getline line <file) > 0) { if (line ~ /^-----BEGIN CERTIFICATE/) here = 1; if (here) kept = kept leaf(line); done = line ~ /^-----END CERTIFICATE/ }
                if (served != "" && kept != "" && served != kept) exit 3
            }'
}
# Whether one of the workers started just now.
young() {
    # shellcheck disable=SC2154 # given
    ps -o etimes= -p "$(printf '%s\n' "$listeners" | grep -o 'pid=[0-9]*' | sed 's/pid=//' | paste -s -d , -)" |
        awk '$1 < 20 { young = 1 } END { exit !young }'
}
uptime() { read -r now _ </proc/uptime && now=${now%.*}; }
uptime
until=$((now + 8 * ${HOLDFAST_TIME_FACTOR:-1}))
response=$(tls 9)
other=$?
uptime
# The old pveproxy workers still respond for a few seconds after a reload.
while [ "$other" = 3 ] && [ "$now" -lt "$until" ] && young; do
    sleep 1
    response=$(tls 3)
    other=$?
    uptime
done
# A handshake limited to these cipher suites. The node's OpenSSL configuration must not prevent the attempt.
handshake() {
    OPENSSL_CONF=/dev/null timeout -k 1 2 openssl s_client -brief -verify_quiet -no-CAfile -no-CApath ${bind:+"$bind"} -connect "$address:$PORT" "$@" </dev/null 2>&1
}
# Test obsolete protocols only after a handshake has ended, successfully or not: a hung server is not tried again. The
# first offer has every TLS 1.1 suite and every suite without forward secrecy; if it is rejected, no second test is
# needed.
case $response in
    *'-----END CERTIFICATE'* | *'SSL routines'*)
        # After a reload, the old workers also have the old ciphers.
        while
            outdated=$(handshake -min_protocol TLSv1 -max_protocol TLSv1.2 -cipher kRSA:SHA1:@SECLEVEL=0)
            [ "${outdated#*Ciphersuite:}" != "$outdated" ] && uptime && [ "$now" -lt "$until" ] && young
        do sleep 1; done
        static=$outdated
        case $outdated in
            *Ciphersuite:*)
                outdated=$(handshake -min_protocol TLSv1 -max_protocol TLSv1.1 -cipher ALL:@SECLEVEL=0)
                static=$(handshake -tls1_2 -cipher kRSA:@SECLEVEL=0)
                ;;
        esac
        printf '#: outdated\n%s\n#= 0\n#: static-key\n%s\n#= 0\n' "$outdated" "$static"
        ;;
esac
# The last section marks the output as complete.
printf '#: tls\n%s\n#= 0\n' "$response"
