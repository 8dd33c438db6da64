# Describes the software of a node, without its name or address. The caller appends a call of one function.
set -eu
LISTS=/var/lib/apt/lists
# The IDs of Proxmox's release keys for Debian 12 and 13.
RELEASE_KEYS='1140af8f639e0c39|a7bcd1420bfe778e'

# apt has verified the signature. Anyone can name a repository "Proxmox", so only the key shows who has signed it.
is_signed_by_proxmox() {
    sed -n '/^-----BEGIN PGP SIGNATURE/,$p' "$1" | grep -v -e '^[-=]' -e : | base64 -d | od -An -v -tx1 | tr -d ' \n' |
        grep -Eq "$RELEASE_KEYS"
}

# is_published PACKAGE VERSION INSTALLED-SIZE
is_published() {
    for release in "$LISTS"/*_InRelease; do
        [ -e "$release" ] && is_signed_by_proxmox "$release" || continue
        if cat "${release%InRelease}"*_Packages | awk -v RS= -v name="$1" -v version="$2" -v size="$3" '
            function has(line) { return index("\n" $0 "\n", "\n" line "\n") }
            has("Package: " name) && has("Version: " version) && has("Installed-Size: " size) { found = 1 }
            END { exit !found }'; then return 0; fi
    done
    return 1
}

versions() {
    echo "kernel $(uname -r)"
    echo "machine $(systemd-detect-virt || :)"
    for package in pve-manager pve-cluster qemu-server pve-firewall pve-ha-manager corosync openssh-server; do
        installed=$(dpkg-query -W -f '${Version} ${Installed-Size}' "$package" 2>/dev/null) || installed=
        version=${installed% *}
        echo "package $package ${version:-missing}"
        # OpenSSH is Debian's.
        if [ "$package" != openssh-server ] && ! is_published "$package" "$version" "${installed#* }"; then
            echo "unpublished $package"
        fi
    done
}
