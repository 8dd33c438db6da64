# Logs in to another member as root, as Proxmox VE does (pve-cluster, PVE/SSHInfo.pm); without a published key, uses the
# shared known hosts. Tries twice, because sshd briefly refuses connections during a reload.
peer_ssh() { # NAME ADDRESS COMMAND [OPTION]
    peer_factor=${HOLDFAST_TIME_FACTOR:-1}
    if [ -e "/etc/pve/nodes/$1/ssh_known_hosts" ]; then
        command timeout $((15 * peer_factor)) ssh ${4:+"$4"} -e none -o BatchMode=yes -o ConnectTimeout=$((6 * peer_factor)) -o ConnectionAttempts=2 -o HostKeyAlias="$1" -o UserKnownHostsFile="/etc/pve/nodes/$1/ssh_known_hosts" -o GlobalKnownHostsFile=none "root@$2" -- "$3" </dev/null
    else
        command timeout $((15 * peer_factor)) ssh ${4:+"$4"} -e none -o BatchMode=yes -o ConnectTimeout=$((6 * peer_factor)) -o ConnectionAttempts=2 -o HostKeyAlias="$1" "root@$2" -- "$3" </dev/null
    fi
}
