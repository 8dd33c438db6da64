# Waits until pveproxy has ended the workers from before its last reload, which answer with the earlier settings.
loaded=$(systemctl show --timestamp=unix --value -p StateChangeTimestamp pveproxy.service)
main=$(systemctl show --value -p MainPID pveproxy.service)
[ "${main:-0}" != 0 ] || exit 0
n=0
while [ "$n" -lt $((40 * ${HOLDFAST_TIME_FACTOR:-1})) ] && pgrep -P "$main" --older "$(($(date +%s) - ${loaded#@} + 1))" -fx 'pveproxy worker'; do
    n=$((n + 1))
    sleep 1
done
