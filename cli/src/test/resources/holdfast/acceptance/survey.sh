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
# Proxmox VE takes a foreign disk for a VM's, so it hides that disk unless the storage allows the content "images".
storages() {
    command -v pvesm >/dev/null || return 0
    for storage in $(pvesm status --content images | awk '$3 == "active" { print $1 }'); do
        if volumes=$(pvesm list "$storage"); then
            echo "storage $storage"
            echo "$volumes" | awk '($3 == "images" || $3 == "rootdir") && $5 != "" { print "volume", $5, $1 }'
        fi
    done
}

# The owner may have changed the recorded files since then.
old_record() {
    if [ -d "$RECORD" ]; then find "$RECORD" -maxdepth 0 -mmin +1440 -printf 'old-record %p\n'; fi
}

# Restores sshd's configuration after a killed run, unless the admission would refuse the cluster for its guests or its
# record. The first step of every scenario saves that configuration. The lock shows that the run has ended.
reopen_logins() {
    [ -e "$MARKER" ] && [ -e /etc/pve/.members ] && [ -z "$(old_record)" ] || exit 1
    [ "$(guests | grep -c '^guest ')" = "$(guests | grep -c '^tagged ')" ] || exit 1
    flock -w 5 "$MARKER" sh "$RECORD/steps/0001/undo"
}

survey() {
    connection
    membership
    guests
    old_record
    if [ -e "$MARKER" ]; then
        echo "marked yes"
        awk '{ print "marker", $0 }' "$MARKER"
        storages
    fi
}
