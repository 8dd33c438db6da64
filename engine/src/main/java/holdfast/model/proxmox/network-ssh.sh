# Logs in to another member through a migration or replication network. As Proxmox VE does, it first queries that member
# for its address there (pve-cluster, PVE/SSHInfo.pm). Given: peer-ssh.sh.

# Sets $addresses to the member's addresses in the network, one per line, and $address to the first.
network_addresses() { # NAME ADDRESS NETWORK
    listed=$(peer_ssh "$1" "$2" "ip -o addr show to $3 up") || return
    addresses=$(printf '%s\n' "$listed" | sed -n 's/.* inet6\{0,1\} \([0-9a-f.:]*\).*/\1/p' | awk '!seen[$0]++')
    address=$(printf '%s\n' "$addresses" | head -n 1)
    [ -n "$address" ] || { echo "$1 has no address in that network"; return 1; }
}

network_ssh() { # NAME ADDRESS NETWORK
    network_addresses "$@" || return
    printed=$(peer_ssh "$1" "$address" true -oConnectionAttempts=1 2>&1) && return
    ended=$?
    # The kernel completes a TCP handshake however busy the member is, so this timeout is a definite result.
    printf '%s\n' "$printed" | sed 's/^\(ssh: connect to .*\)Connection timed out/\1the packets are dropped/'
    return "$ended"
}
