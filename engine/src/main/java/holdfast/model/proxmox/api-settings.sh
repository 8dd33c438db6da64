# Prints the listeners on the API port and the access settings. Given: listeners, section.
section listeners printf '%s\n' "$listeners"
printf '#: settings\n'
key=
# shellcheck disable=SC2034 # key is used by api-request.sh
if [ -e /etc/default/pveproxy ]; then
    while read -r line || [ -n "$line" ]; do
        case $line in
            export[[:space:]]*) set -f; set -- $line; set +f; name=${2:-} ;;
            *) name=$line ;;
        esac
        case $name in
            LISTEN_IP=* | ALLOW_FROM=* | DENY_FROM=* | POLICY=* | CIPHERS=*) printf '%s\n' "$line" ;;
            TLS_KEY_FILE=?*) key=named ;;
        esac
    done </etc/default/pveproxy
fi
printf '\n#= 0\n'
[ -n "$listeners" ] || exit 0
