# Prints the changes that the members have announced to each other, and the lock of a maintenance. Requires the
# functions of Sections.SHELL. A hung /etc/pve blocks this script, so the node's own lock is read by another one.
for announcement in /etc/pve/priv/holdfast-change-*; do
    if [ -e "$announcement" ]; then small "change ${announcement##*/holdfast-change-}" "$announcement"; fi
done
if [ -d /etc/pve ]; then lock=/etc/pve/priv/holdfast-maintenance; else lock=/var/lib/holdfast/maintenance/lock; fi
if [ -d "$lock" ]; then
    section maintenance printf %s "$lock"
    small maintenance-holder "$lock/holder"
    # The progress lists every guest, and the shell would read it one byte at a time.
    contents maintenance-progress "$lock/progress"
    section maintenance-times stat -c %Y "$lock/holder" "$lock/progress"
    section now date +%s
fi
if [ -d /etc/pve ] && ! [ -L /etc/pve/local ]; then section unmounted :; fi
section finished :
