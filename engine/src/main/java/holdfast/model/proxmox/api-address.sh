# Chooses the address to connect to. Given: listeners, as ss prints them.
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
    case $address in
        '*' | 0.0.0.0) address=127.0.0.1 ;;
        '[::]') address='[::1]' ;;
    esac
}
set -f
# shellcheck disable=SC2086 # its words
choose $listeners
set +f
