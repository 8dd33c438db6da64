# shellcheck shell=sh
# Reads digests from standard input. Prints those that belong to a token's secret, with the token's id in hexadecimal.
# printf is built in, so no secret becomes the argument of a process.
wanted=$(cat) || exit
tokens=
# The file does not exist before the first token. Without its directory, /etc/pve is not mounted.
if [ -e /etc/pve/priv/token.cfg ] || [ ! -d /etc/pve/priv ]; then
    tokens=$(cat /etc/pve/priv/token.cfg) || exit
fi
printf '%s\n' "$tokens" | while read -r id secret; do
    case $id in *@*'!'*) ;; *) continue ;; esac
    digest=$(printf %s "$secret" | sha256sum) || exit
    digest=${digest%????????????????????????????????  -}
    case $wanted in *"$digest"*)
        printf '%s %s\n' "$digest" "$(printf %s "$id" | od -An -v -tx1 | tr -d ' \n')"
        ;;
    esac
done || exit
echo complete
