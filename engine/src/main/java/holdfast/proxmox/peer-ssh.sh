# Root's login to another member, as Proxmox VE itself does it (pve-cluster, PVE/SSHInfo.pm); without a published key, through
# the known hosts of all. Twice, since an sshd that is being reloaded refuses for a moment.
peer_ssh() { # NAME ADDRESS COMMAND [OPTION]
    if [ -e "/etc/pve/nodes/$1/ssh_known_hosts" ]; then
        timeout 15 ssh ${4:+"$4"} -e none -o BatchMode=yes -o ConnectTimeout=6 -o ConnectionAttempts=2 -o HostKeyAlias="$1" -o UserKnownHostsFile="/etc/pve/nodes/$1/ssh_known_hosts" -o GlobalKnownHostsFile=none "root@$2" -- "$3" </dev/null
    else
        timeout 15 ssh ${4:+"$4"} -e none -o BatchMode=yes -o ConnectTimeout=6 -o ConnectionAttempts=2 -o HostKeyAlias="$1" "root@$2" -- "$3" </dev/null
    fi
}
