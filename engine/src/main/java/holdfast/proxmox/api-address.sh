# Chooses the address to connect to. Given: listeners, as ss prints them.
# shellcheck disable=SC2154
choose() {
    ask=${4%:*}
    # The interface that ss may append is part of a link-local address.
    case $ask in
        '[fe80:'*']%'*) ask="${ask%%]*}%${ask##*%}]" ;;
        '[fe80:'*) ;;
        '['*%*']') ask="${ask%%%*}]" ;;
        *%*) ask=${ask%%%*} ;;
    esac
    case $ask in
        '*' | 0.0.0.0) ask=127.0.0.1 ;;
        '[::]') ask='[::1]' ;;
    esac
}
set -f
# shellcheck disable=SC2086 # its words
choose $listeners
set +f
