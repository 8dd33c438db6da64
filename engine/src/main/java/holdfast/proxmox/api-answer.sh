# What the API answers on the node itself. Given: PORT, ask, listeners, and key where pveproxy's settings name one.
command -v openssl >/dev/null || { echo 'openssl is not installed' >&2; exit 127; }
file=/etc/pve/local/pve-ssl.pem
# shellcheck disable=SC2154
{ [ -z "$key" ] && [ ! -e /etc/pve/local/pveproxy-ssl.key ]; } || file=/etc/pve/local/pveproxy-ssl.pem
# The answer. Status 3: another certificate than the file's is served.
tls() {
    # shellcheck disable=SC2154 # given
    printf 'GET /api2/json/access/domains HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' |
        { timeout -k 1 "$1" openssl s_client -ign_eof -showcerts -connect "$ask:$PORT" 2>&1; printf '\nstatus %s\n' "$?"; } |
        awk -v file="$file" '
            function leaf(line) { gsub(/[ \r]/, "", line); return line }
            # The keys of this session stay here; and without what differs each time, the answer can be as before.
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
until=$((now + 8))
answer=$(tls 9)
other=$?
uptime
# For some seconds after a reload pveproxy's old workers still answer.
while [ "$other" = 3 ] && [ "$now" -lt "$until" ] && young; do
    sleep 1
    answer=$(tls 3)
    other=$?
    uptime
done
# A handshake of a client that knows these suites alone. The node's own configuration of OpenSSL must not keep it from asking.
handshake() {
    OPENSSL_CONF=/dev/null timeout -k 1 2 openssl s_client -brief -verify_quiet -no-CAfile -no-CApath -connect "$ask:$PORT" "$@" </dev/null 2>&1
}
# What a server of today refuses is asked where a handshake has just ended, well or not: who hangs is not asked again. The first
# offer holds every suite that TLS 1.1 knows, and every one without forward secrecy: who takes none of them needs no second.
case $answer in
    *'-----END CERTIFICATE'* | *'SSL routines'*)
        outdated=$(handshake -min_protocol TLSv1 -max_protocol TLSv1.2 -cipher kRSA:SHA1:@SECLEVEL=0)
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
# The last one: without it the answer is not whole.
printf '#: tls\n%s\n#= 0\n' "$answer"
