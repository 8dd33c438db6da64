# Creates and removes tiny guests, from nothing but the node's own files. The caller appends a call of one function.
set -eu
TAG=holdfast-acceptance

# A boot sector that enables the ACPI power button, waits for it, and powers off.
boot_disk() {
    perl -e 'print pack "H1020 H4", "ba0206b80001effbf4ba0006eda9000174f5ba0406b80020efebfe", "55aa"' >"$1"
    truncate -s 1M "$1"
}

# create_vm VMID STORAGE
create_vm() {
    work=$(mktemp -d)
    trap 'rm -r "$work"' EXIT
    boot_disk "$work/disk.raw"
    qm create "$1" --tags $TAG --kvm 0 --cpu kvm64 --memory 32 --balloon 0 --vga none --tablet 0 --startup down=30 \
        --ide0 "$2:0.00390625,format=raw" --boot order=ide0
    volume=$(sed -n 's/^ide0: \([^,]*\).*/\1/p' "/etc/pve/qemu-server/$1.conf")
    disk=$(pvesm path "$volume")
    # A block device may not be active yet.
    case $disk in
        /dev/*) perl -MPVE::Storage -e 'PVE::Storage::activate_volumes(PVE::Storage::config(), [@ARGV])' "$volume" ;;
    esac
    qemu-img convert -n -f raw -O raw "$work/disk.raw" "$disk"
    qm start "$1"
}

# The container's init is a shell that waits for the signal to shut down.
template() {
    root=$1/root
    mkdir -p "$root/sbin" "$root/etc" "$root/proc" "$root/sys" "$root/dev"
    for file in /bin/sh /bin/sleep $(ldd /bin/sh /bin/sleep | grep -o '/[^ :]*'); do cp -L --parents "$file" "$root"; done
    printf '#!/bin/sh\ntrap exit PWR TERM\nwhile :; do /bin/sleep 1; done\n' >"$root/sbin/init"
    chmod -R 755 "$1"
    tar -czf "$1/template.tar.gz" -C "$root" .
}

# create_container VMID STORAGE
create_container() {
    work=$(mktemp -d)
    trap 'rm -r "$work"' EXIT
    template "$work"
    pct create "$1" "$work/template.tar.gz" --tags $TAG --ostype unmanaged --arch "$(dpkg --print-architecture)" \
        --unprivileged 1 --memory 32 --swap 0 --rootfs "$2:0.125"
    pct start "$1"
}

# Removes the guest if it is on this node and has the suite's tag. Only the disks in its configuration are deleted.
remove() {
    # Without /etc/pve, the guest would seem to be gone.
    [ -e /etc/pve/.members ]
    for kind in qm:qemu-server pct:lxc; do
        program=${kind%:*}
        file=/etc/pve/${kind#*:}/$1.conf
        if grep -qsx "tags: $TAG" "$file"; then
            if grep -q '^lock:' "$file"; then $program unlock "$1"; fi
            $program stop "$1" || :
            $program destroy "$1"
        fi
    done
}

# Waits until no member has a migration of the guest.
await_migrations() {
    for _ in $(seq 300); do
        grep -qsx 'lock: migrate' /etc/pve/nodes/*/qemu-server/"$1".conf /etc/pve/nodes/*/lxc/"$1".conf || break
        sleep 1
    done
}
