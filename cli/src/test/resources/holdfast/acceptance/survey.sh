# Describes a node in lines of the form KEY VALUE, and changes nothing. The caller appends a call of one function.
set -eu
MARKER=/etc/holdfast-acceptance.conf
RECORD=/var/lib/holdfast-acceptance

connection() {
    read -r client _ server port <<END
$SSH_CONNECTION
END
    printf '%s\n' "controller $client" "address $server" "port $port"
    cut -d ' ' -f 1,2 /etc/ssh/ssh_host_*_key.pub | sed 's/^/host-key /'
}

# A standalone node counts as a cluster with its own name.
membership() {
    name=$(uname -n | cut -d . -f 1)
    echo "name $name"
    getent ahosts "$name" | awk 'NR == 1 { print "cluster-address", $1 }'
    if [ -e /etc/corosync/corosync.conf ]; then
        sed -n -e 's/^\s*cluster_name:\s*/cluster /p' -e 's/^\s*name:\s*/member /p' /etc/corosync/corosync.conf
    else
        printf '%s\n' "cluster $name" "member $name"
    fi
    if [ -s /etc/pve/pve-root-ca.pem ]; then echo "ca $(sha256sum </etc/pve/pve-root-ca.pem)"; fi
}

guests() {
    for file in /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf; do
        [ -e "$file" ] || continue
        id=$(basename "$file" .conf)
        echo "guest $id"
        if grep -qx 'tags: holdfast-acceptance' "$file"; then echo "tagged $id"; fi
    done
    if [ -e "$RECORD/guests" ]; then sed 's/^/recorded /' "$RECORD/guests"; fi
}

# Lists the disks of guests on every active storage. The lab's nodes have no pvesm.
storages() {
    command -v pvesm >/dev/null || return 0
    for storage in $(pvesm status | awk '$3 == "active" { print $1 }'); do
        if volumes=$(pvesm list "$storage"); then
            echo "storage $storage"
            echo "$volumes" | awk '$3 == "images" || $3 == "rootdir" { print "volume", $5, $1 }'
        fi
    done
}

survey() {
    connection
    membership
    guests
    if [ -e "$MARKER" ]; then
        echo "marked yes"
        awk '{ print "marker", $0 }' "$MARKER"
        storages
    fi
}
