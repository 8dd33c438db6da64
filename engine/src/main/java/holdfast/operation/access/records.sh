# Prints the runs in the order of their start. Each has its record of access, or its plan if that may change any.
[ -d /var/lib/holdfast ] || exit 0
cd /var/lib/holdfast || exit
set --
for holder in [0-9]*/holder other/[0-9]*/holder; do
    if [ -f "$holder" ]; then set -- "$@" "$holder"; fi
done
[ $# != 0 ] || exit 0
ls -tr -- "$@" || exit
set --
for record in [0-9]*/access other/[0-9]*/access; do
    if [ -f "$record" ]; then set -- "$@" "$record"; fi
done
grep -aH '' /dev/null "$@"
[ $? -le 1 ] || exit 2
set --
for plan in [0-9]*/plan; do
    if [ -f "$plan" ] && [ ! -f "${plan%/plan}/access" ]; then set -- "$@" "$plan"; fi
done
grep -aHE "authorized_keys|chage -E|\"user='|pveum " /dev/null "$@"
[ $? -le 1 ]
