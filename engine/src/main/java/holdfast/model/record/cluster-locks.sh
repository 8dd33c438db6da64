# Prints the changes that the members have announced to each other, and the lock of a maintenance. Requires the
# functions of Sections.SHELL. A hung /etc/pve blocks this script, so the node's own lock is read by another one.
for announcement in /etc/pve/priv/holdfast-change-*; do
    if [ -e "$announcement" ]; then small "change ${announcement##*/holdfast-change-}" "$announcement"; fi
done
for lock in /etc/pve/priv/holdfast-maintenance /var/lib/holdfast/maintenance/lock; do
    [ -d "$lock" ] || continue
    section maintenance printf %s "$lock"
    small maintenance-holder "$lock/holder"
    small maintenance-progress "$lock/progress"
    section maintenance-times stat -c %Y "$lock/holder" "$lock/progress"
    section now date +%s
done
section finished :
