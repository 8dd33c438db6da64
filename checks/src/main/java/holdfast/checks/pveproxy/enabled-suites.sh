# Lists the cipher suites that CIPHERS enables. The first line is "unset", "invalid", "enabled" before the suites, or
# "failed" before the error. Proxmox VE also reads the file with bash, whose errors can quote any line of it.
if ! list=$(bash -c '. "$0" >/dev/null && echo "=$CIPHERS"' '/etc/default/pveproxy' 2>/dev/null) || [ -z "$list" ]; then
    printf 'failed\nbash cannot read the file\n'
elif [ "$list" = = ]; then
    echo unset
elif printed=$(openssl ciphers -- "${list#=}" 2>&1); then
    printf 'enabled\n%s\n' "$printed" | tr : '\n'
else
    case $printed in
        *'Error in cipher list'*) echo invalid ;;
        *) printf 'failed\n%s\n' "${printed:-openssl ciphers has failed}" ;;
    esac
fi
