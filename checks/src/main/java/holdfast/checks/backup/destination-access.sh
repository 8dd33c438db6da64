# Prints why the backup script could not write to the directory $2 on the SSH host $1, or on this node if $1 is empty: a
# keyword, and then the error. Prints nothing if it could. Changes nothing on either machine.
host=$1
place=$2
above=$(dirname "$place")
# Neither path has a character that is special to a shell.
writable="test -d '$place' && test -w '$place' && exit 0; test -e '$place' && exit 71; test -d '$above' || exit 72; test -w '$above' || exit 71"

if [ -z "$host" ]; then
    # The scan has examined whether the directory exists.
    timeout -k 1 20 sh -c "$writable"
    [ $? != 71 ] || echo read-only
    exit 0
fi

# With StrictHostKeyChecking=accept-new, ssh adds a new key to the first file.
known=$(ssh -G "$host" 2>/dev/null | sed -n 's/^userknownhostsfile //p')
output=$(timeout -k 1 25 ssh -o BatchMode=yes -o ConnectTimeout=15 -o ControlPath=none -o UpdateHostKeys=no \
    -o "UserKnownHostsFile=/dev/null $known" "$host" "cat /etc/machine-id; $writable" 2>&1 </dev/null)
status=$?
case $status:$output in
0:*) ! printf '%s\n' "$output" | grep -qsxFf /etc/machine-id || echo same-machine ;;
71:*) echo read-only ;;
72:*) echo missing ;;
124:* | 137:*) printf 'unreachable\ntimed out\n' ;;
*)
    case $status:$output in
    255:*'IDENTIFICATION HAS CHANGED'*) echo changed-key ;;
    255:*'Host key verification failed'* | 255:*'Permission denied'*) echo login ;;
    255:*) echo unreachable ;;
    *) echo shell ;;
    esac
    printf '%s\n' "$output" | tail -n 1 | cut -c 1-300
    ;;
esac
exit 0
