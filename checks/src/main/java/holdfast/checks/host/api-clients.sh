# Prints what indicates a reverse proxy before the API. ApiProxies.java describes the lines.
if [ -e /etc/default/pveproxy ]; then
    # pveproxy also reads this file with bash.
    # shellcheck disable=SC2016 # the variables of that file
    bash -c 'set -f; . /etc/default/pveproxy >/dev/null 2>&1
        case $LISTEN_IP in 127.* | ::1) echo "proxy $LISTEN_IP" ;; esac
        if [ -n "$PROXY_REAL_IP_HEADER" ]; then
            echo header
            for address in ${PROXY_REAL_IP_ALLOW_FROM//,/ }; do echo "proxy $address"; done
        fi' || exit
fi
for log in /var/log/pveproxy/access.log.1 /var/log/pveproxy/access.log; do
    if [ -e "$log" ]; then cat "$log"; fi
done | awk '
    # An offboarding tests sessions with this call. The user of a proxy makes others too.
    $1 ~ /^(::ffff:)?127[.]/ && $7 == "/api2/json/version" { next }
    # One integration can have several tokens, so only users count.
    $3 ~ /^[^!]+@[^!]+$/ { sub(/^::ffff:/, "", $1); if (!seen[$1, $3]++) users[$1]++ }
    END { for (address in users) print "client", address, users[address] }' | sort
