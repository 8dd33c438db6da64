# Prints the accounts other than root that depend on SSH password logins. Given: $keyed (the accounts that have a key
# or keep their password). No hash is printed.
# shellcheck disable=SC2154
# The built-in SFTP server also serves accounts without a shell.
sftp=$(grep -Ehrs '^[^#]*internal-sftp' /etc/ssh/sshd_config /etc/ssh/sshd_config.d | head -n 1)
awk -F: -v keyed=" $keyed " -v sftp="${sftp:+1}" -v today="$(($(date +%s) / 86400))" '
    NR == FNR { if ($2 ~ /^[^!*]/ && ($8 == "" || $8 > today)) usable[$1] = 1; next }
    !usable[$1] || index(keyed, " " $1 " ") || $1 == "root" { next }
    sftp || $7 !~ /\/(nologin|false|sync)$/ { print $1 " (has a password and no key)" }
' /etc/shadow /etc/passwd || exit
if grep -Eqs '^passwd:.*[[:space:]](sss|ldap|winbind|nis)' /etc/nsswitch.conf; then echo 'the users of the directory service that have no key'; fi
