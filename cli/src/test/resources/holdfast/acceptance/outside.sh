# A client in a network namespace of its own, with an address that is reserved for documentation. Its packets pass the
# node's firewall as those of an untrusted network do. The caller appends a call of one function.
set -eu

# connect PORT
connect() {
    # The namespace and both interfaces end with this process.
    unshare --net sleep 30 >/dev/null 2>&1 &
    client=$!
    link=outside$$
    trap 'ip link delete "$link"; kill "$client"' EXIT
    while [ "$(readlink "/proc/$client/ns/net")" = "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
    ip link add "$link" type veth peer name eth0 netns "$client"
    ip address add 198.51.100.1/30 dev "$link"
    ip link set "$link" up
    nsenter -t "$client" -n sh -ec 'ip address add 198.51.100.2/30 dev eth0; ip link set eth0 up'
    if nsenter -t "$client" -n timeout 3 bash -c 'exec 3<>"/dev/tcp/198.51.100.1/$0"' "$1"; then
        echo connected
    else
        echo blocked
    fi
}
