#!/bin/sh
# Builds the hosts of the traffic matrix inside a node, as network namespaces. Every set-up has an uplink and bridged guests.
# Argument: the set-up. traffic.pl must be in the same directory.
set -eu
traffic=${0%/*}/traffic.pl

serve() {
    prefix=$1
    shift
    # shellcheck disable=SC2086 # several words
    $prefix setsid perl "$traffic" serve "$@" </dev/null >/dev/null 2>&1
}
addresses() {
    prefix=$1 link=$2
    shift 2
    for address; do
        case $address in *:*) flag=nodad ;; *) flag= ;; esac
        # shellcheck disable=SC2086 # several words
        $prefix ip address add "$address" dev "$link" $flag
    done
}
bridge() {
    ip link add "$1" up type bridge
    addresses "" "$@"
}
# Arguments: the name, its interface on the node, the bridge of that interface or -, and its addresses.
host() {
    name=$1 link=$2 master=$3
    shift 3
    ip netns add "$name"
    ip link add "$link" up type veth peer name eth0 netns "$name"
    [ "$master" = - ] || ip link set "$link" master "$master"
    ip -n "$name" link set eth0 up
    ip -n "$name" link set lo up
    addresses "ip netns exec $name" eth0 "$@"
    serve "ip netns exec $name" tcp:9000 udp:9001
}
# A container, connected as PVE::Network::tap_plug does it. Arguments: the ID, the bridge, firewall=, and its addresses.
guest() {
    id=$1 parent=$2 firewall=$3
    shift 3
    printf 'hostname: guest%s\nnet0: name=eth0,bridge=%s,firewall=%s,hwaddr=02:00:00:00:0%s,type=veth\n' \
        "$id" "$parent" "$firewall" "1:${id#1}" >"/etc/pve/local/lxc/$id.conf"
    if [ "$firewall" = 1 ]; then
        bridge "fwbr${id}i0"
        echo 1 >"/proc/sys/net/ipv6/conf/fwbr${id}i0/disable_ipv6"
        echo 1 >"/proc/sys/net/ipv4/conf/fwbr${id}i0/arp_ignore"
        ip link add "fwln${id}i0" up master "fwbr${id}i0" type veth peer name "fwpr${id}p0"
        ip link set "fwpr${id}p0" up master "$parent"
        parent=fwbr${id}i0
    fi
    host "guest$id" "veth${id}i0" "$parent" "$@"
    ip -n "guest$id" link set eth0 address "02:00:00:00:01:${id#1}"
}
gateways() {
    name=$1
    shift
    for gateway; do ip -n "$name" route add default via "$gateway" dev eth0 onlink; done
}

echo 0 >/proc/sys/net/ipv6/conf/default/disable_ipv6

# The provider's router also has the addresses of a neighbor, an administrator and any other host.
host internet wan0 - 198.51.100.1/24 198.51.100.66/24 203.0.113.9/32 192.0.2.77/32 192.0.2.51/32 192.0.2.52/32 \
    2001:db8:5::1/64 2001:db8:a::9/128 2001:db8:f::77/128 fe80::51/64 fe80::52/64
addresses "" wan0 198.51.100.10/24 2001:db8:5::10/64 fe80::10/64
serve "ip netns exec internet" udp:9001,192.0.2.77
gateways internet 198.51.100.10 2001:db8:5::10
ip route replace default via 198.51.100.1
ip route replace default via 2001:db8:5::1
serve "" tcp:9000 udp:9001 udp:546 ip:253

bridge vmbr1
host lan enp2s0 vmbr1 192.168.77.3/24 fd77::3/64
guest 100 vmbr1 0 192.168.77.100/24 fd77::100/64
guest 101 vmbr1 1 192.168.77.101/24 fd77::101/64
guest 102 vmbr1 1 192.168.77.102/24 fd77::102/64
mkdir -p /etc/pve/firewall
printf '[OPTIONS]\nenable: 1\n\n[RULES]\nIN ACCEPT -p tcp -dport 9000\n' >/etc/pve/firewall/102.fw

case $1 in
routed)
    # A rented server: its name resolves to the public address. Guests have routed addresses, or are behind NAT.
    { echo "198.51.100.10 $(hostname).example.com $(hostname)" && grep -vw "$(hostname)" /etc/hosts; } >/run/hosts
    cat /run/hosts >/etc/hosts
    echo 1 >/proc/sys/net/ipv4/ip_forward
    echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
    bridge vmbr2 198.51.100.10/32 2001:db8:6::1/64
    for id in 103 104; do
        guest $id vmbr2 $((id - 103)) 192.0.2.$id/32 2001:db8:6::$id/64
        ip route add 192.0.2.$id dev vmbr2
        gateways guest$id 198.51.100.10 2001:db8:6::1
    done
    bridge vmbr3 10.10.10.1/24
    for id in 105 106; do
        guest $id vmbr3 $((id - 105)) 10.10.10.$id/24
        gateways guest$id 10.10.10.1
        iptables-legacy -t nat -A PREROUTING -i wan0 -p tcp --dport 2$id -j DNAT --to 10.10.10.$id:9000
    done
    iptables-legacy -t nat -A POSTROUTING -s 10.10.10.0/24 -o wan0 -j MASQUERADE
    # The provider does not route private addresses.
    ip -n internet route add blackhole 10.10.10.0/24
    ;;
sdn)
    # Unless Proxmox VE has already set up the zone, with dnsmasq.
    if [ ! -e /sys/class/net/vnet0 ]; then
        bridge vnet0 10.20.0.1/24
        serve "" dhcp:vnet0 udp:53,10.20.0.1 tcp:53,10.20.0.1
    fi
    guest 107 vnet0 0
    guest 108 vnet0 1 10.20.0.8/24
    ;;
docker)
    # Docker's rules publish the container's port 9000 as 8080, and a program of this name holds that port.
    echo 1 >/proc/sys/net/ipv4/ip_forward
    [ -e /sys/class/net/docker0 ] || bridge docker0 172.17.0.1/16
    host container veth0 docker0 172.17.0.2/16
    gateways container 172.17.0.1
    ln -s /usr/bin/perl /root/docker-proxy
    setsid /root/docker-proxy "$traffic" serve tcp:8080 </dev/null >/dev/null 2>&1
    ;;
esac
