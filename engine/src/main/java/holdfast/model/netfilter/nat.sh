# Functions that read the node's NAT rules.

nat_rules() {
    # Listing a table that is not loaded would load its kernel module.
    for table in nat raw; do
        if grep -qsx "$table" /proc/net/ip_tables_names; then iptables-legacy-save -t "$table"; fi
    done
    if [ -d /sys/module/nf_tables ] || [ ! -e /proc/modules ] ||
        grep -qs '/nf_tables\.ko$' "/lib/modules/$(uname -r)/modules.builtin"; then
        if command -v nft >/dev/null; then nft -t list ruleset 2>/dev/null; fi
    fi
}
# Prints the source NAT rules among these. A rule for marked packets belongs to a VPN such as Tailscale.
source_nat() { printf '%s\n' "$1" | grep -v ' mark ' | grep -E -e '(-j |target "?)(MASQUERADE|SNAT)|(^|[[:space:]])(masquerade|snat)([[:space:]]|$)'; }
bridge_of() { readlink "/sys/class/net/$1/master" | sed 's,.*/,,'; }

# Prints the interfaces whose networks are translated. A rule without one IPv4 source covers all but its own output interface.
nat_interfaces() {
    source_nat "$(nat_rules)" | while IFS= read -r rule; do
        from=$(printf '%s\n' "$rule" | sed -En 's/.*([^!] -s|saddr) ([0-9./]+) .*/\2/p')
        out=$(printf '%s\n' "$rule" | sed -En 's/.*([^!] -o|oif|oifname) "?([^ "]+).*/\2/p')
        { ip -o -4 route show root "${from:-0/0}" && ip -o -4 route show match "${from:-0/0}"; } |
            sed -n '/^default/!s/.* dev \([^ ]*\).*/\1/p' | if [ -n "$from" ]; then cat; else grep -vxF -e "$out"; fi
    done
}

# Prints the running guests that are connected through a firewall bridge to a network behind NAT, or to one of its VLANs.
nat_firewall_guests() {
    translated=$(nat_interfaces | sed 'p; s/\..*//')
    for port in /sys/class/net/fwpr[0-9]*p[0-9]*; do
        port=${port##*/}
        bridge=$(bridge_of "$port")
        if [ -n "$bridge" ] && printf '%s\n' "$translated" | grep -qxF -e "$bridge"; then
            guest=${port#fwpr}
            echo "guest ${guest%p*} on $bridge"
        fi
    done
}
