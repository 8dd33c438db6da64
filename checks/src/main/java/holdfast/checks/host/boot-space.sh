# Tests /boot and the partitions of proxmox-boot-tool, and changes nothing. Arguments: the free space that each needs, as
# a number of copies of the largest initramfs and as megabytes. Runs in its own mount namespace.
fail() { echo "$*"; exit 1; }
largest=0
for file in /boot/initrd.img-*; do
    [ -f "$file" ] || continue
    size=$(($(stat -L -c %s "$file") / 1000000))
    if [ "$size" -gt "$largest" ]; then largest=$size; fi
done
needed=$(($1 * largest + $2))

require_space() { # DIRECTORY NAME
    free=$(df -P -B 1000000 "$1" | awk 'NR == 2 { print $4 }')
    [ -n "$free" ] || fail "the free space of $2 could not be read"
    [ "$free" -ge "$needed" ] || fail "$2 has $free MB free, and needs $needed MB"
}

require_space /boot /boot
[ -e /etc/kernel/proxmox-boot-uuids ] || exit 0
for uuid in $(tr -cd 'A-Za-z0-9\n-' </etc/kernel/proxmox-boot-uuids); do
    device=/dev/disk/by-uuid/$uuid
    # proxmox-boot-tool skips a partition that is gone.
    [ -e "$device" ] || continue
    directory=$(findmnt -nfo TARGET --source "$device") || {
        directory=/mnt
        mount -o ro "$device" /mnt || fail "the boot partition $uuid could not be mounted"
    }
    require_space "$directory" "the boot partition $uuid"
    # A failed copy is only a warning for proxmox-boot-tool.
    for copy in "$directory"/initrd.img-* "$directory"/EFI/proxmox/*/initrd.img-*; do
        original=/boot/${copy##*/}
        if [ -e "$copy" ] && [ -e "$original" ] && ! cmp -s "$copy" "$original"; then
            fail "the boot partition $uuid has an outdated or incomplete copy of $original; to renew it: proxmox-boot-tool refresh"
        fi
    done
done
