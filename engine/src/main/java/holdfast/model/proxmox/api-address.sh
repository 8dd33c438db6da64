# Chooses the address to connect to, and the option that selects the source address. Given: PORT, and listeners as ss prints them.
# shellcheck disable=SC2154
choose() {
    address=${4%:*}
    # The interface that ss may append is part of a link-local address.
    case $address in
        '[fe80:'*']%'*) address="${address%%]*}%${address##*%}]" ;;
        '[fe80:'*) ;;
        '['*%*']') address="${address%%%*}]" ;;
        *%*) address=${address%%%*} ;;
    esac
    bound=$address
    case $address in
        '*' | 0.0.0.0) address=127.0.0.1 ;;
        '[::]') address='[::1]' ;;
    esac
}
set -f
# shellcheck disable=SC2086 # its words
choose $listeners
set +f

# If pveproxy's access list rejects that connection, find an address of the node that it accepts. A timeout ends the search.
bind=
is_rejected() {
    timeout -k 1 2 openssl s_client -brief -no-CAfile -no-CApath "$@" </dev/null >/dev/null 2>&1
    [ $? = 1 ]
}
if [ -n "$listeners" ] && [ -s /etc/default/pveproxy ] && is_rejected -connect "$address:$PORT"; then
    for own in $(ip -o addr show | awk '!/ scope link/ && ++n <= 100 { sub("/.*", "", $4); print $4 }'); do
        case $own in *:*) own="[$own]" ;; esac
        # Another program could have the same port in the other address family.
        case "$bound $own" in '* '* | '[::] ['* | '0.0.0.0 '[0-9]*) to=$own ;; *) to=$address ;; esac
        is_rejected -bind "$own:0" -connect "$to:$PORT" && continue
        # shellcheck disable=SC2034 # used by the caller
        address=$to bind=-bind=$own:0
        break
    done
fi
