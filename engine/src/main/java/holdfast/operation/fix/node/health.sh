# The tests of the health check that runs before and after a guarded change. Each opens new connections and ends with
# status 0 (works), 124 (timed out) or another one (fails, with the reason as its last line). Given: peer-ssh.sh,
# network-ssh.sh, nat.sh, pmxcfs.sh.

# ------------------------------------------------------------------ discovery

translates() { source_nat "$1" >/dev/null; }
default_route() { ip -o -4 route show default | sed -n "s/.* $1 \([^ ]*\).*/\1/p" | head -n 1; }

discover() {
    printf '@came-in-by %s\n' "${SSH_CONNECTION##* }"
    listening=$(ss -H -ltnp) || return
    printf '%s\n' "$listening" | sed -n 's/^[^ ]* *[0-9]* *[0-9]* *\([^ ]*\) .*(("\([^" ]*\).*/@listens \1 \2/p'
    ports=$(printf '%s\n' "$listening" | awk '{ sub(/.*:/, "", $4); printf " %s ", $4 }')
    ss -H -tn state established | awk -v ports="$ports" '{
        port = $3; sub(/.*:/, "", port); sub(/:[0-9]*$/, "", $4)
        if (index(ports, " " port " ") && !seen[$3, $4]++ && ++n <= 2000) print "@client", $3, $4 }'
    if command -v ceph >/dev/null && grep -qs '^[[:space:]]*mon[ _]host' /etc/pve/ceph.conf; then echo '@ceph'; fi
    # test_writable reports a hung /etc/pve.
    timeout -k 2 10 perl -0777 -n -e "${networks_text:?}" /etc/pve/datacenter.cfg 2>/dev/null
    translates "$(nat_rules)" || return 0
    echo '@nat'
    [ -n "$(default_route via)" ] || return 0
    # Containers whose bridge is routed by this node. With its firewall on, a guest is connected through a bridge of its own.
    for link in /sys/class/net/veth[0-9]*i[0-9]*; do
        link=${link##*/}
        bridge=$(bridge_of "$link")
        case $bridge in fwbr*) bridge=$(bridge_of "$(echo "$link" | sed 's/^veth/fwpr/; s/i/p/')") ;; esac
        if [ -n "$bridge" ] && [ "$bridge" != "$(default_route dev)" ] && ip -o -4 addr show dev "$bridge" | grep -q inet; then
            echo "@guest $link"
        fi
    done
}

# ------------------------------------------------------------------ the tests

test_quorum() {
    state=$(timeout 10 corosync-quorumtool -s)
    [ $? != 124 ] || return 124
    printf '%s\n' "$state" | grep -q '^Quorate: *Yes' || { echo 'corosync reports no quorum'; return 1; }
}

test_writable() { with_pve 10 sh -c 'mkdir -p "$1" && rmdir "$1"' sh "/etc/pve/priv/holdfast-health-$(uname -n)"; }

test_ssh() { peer_ssh "$1" "$2" true; } # NAME ADDRESS

# The script reaches sh encoded, so the result is that of the two logins, whatever shell root has on the other member.
test_ssh_both_directions() { # NAME ADDRESS OWN-NAME OWN-ADDRESS
    # shellcheck disable=SC2154 # the text of peer-ssh.sh is given
    encoded=$(printf '%s\n' "$peer_ssh_text" "HOLDFAST_TIME_FACTOR=${HOLDFAST_TIME_FACTOR:-1}" "peer_ssh $3 $4 true" | base64 -w 0)
    peer_ssh "$1" "$2" "echo $encoded | base64 -d | sh"
}

# Without a session on the other member, its login can only be reached through the opposite one.
test_ssh_from_peer() { test_ssh_both_directions "$@"; }

test_network() { # NETWORK NAME ADDRESS [OWN-NAME OWN-ADDRESS]
    if [ $# = 3 ]; then network_ssh "$2" "$3" "$1"; return; fi
    peer_ssh "$2" "$3" "$peer_ssh_text
HOLDFAST_TIME_FACTOR=${HOLDFAST_TIME_FACTOR:-1}
network_ssh $4 $5 $1"
}

# An ordinary API ticket, valid for two hours. It is sent only to members, and only to one that presents its own certificate.
# PVE::AccessControl takes five times as long to load as PVE::Ticket. It is needed to replace the signing key in /etc/pve,
# which is due after a day.
make_ticket() {
    ticket=$(with_pve 20 perl -MCrypt::OpenSSL::RSA -MPVE::Ticket -e '
        my $days = -M "/etc/pve/authkey.pub" // exit 1;
        $days >= 0 && $days < 0.9 && open(my $key, "<", "/etc/pve/priv/authkey.key") or exit 1;
        print PVE::Ticket::assemble_rsa_ticket(Crypt::OpenSSL::RSA->new_private_key(join "", <$key>), "PVE", q(root@pam))' 2>"$work/.ticket")
    ticket_status=$?
    case $ticket_status in 0 | 124) return ;; esac
    ticket=$(with_pve 20 perl -MPVE::AccessControl -MPVE::Cluster -e 'PVE::Cluster::cfs_update(); print PVE::AccessControl::assemble_ticket(q(root@pam))' 2>"$work/.ticket")
    ticket_status=$?
}

test_proxy() { # NAME ADDRESS:PORT NAME-BEHIND-IT
    [ "$ticket_status" = 0 ] || { head -n 1 "$work/.ticket"; return "$ticket_status"; }
    certificate=/etc/pve/nodes/$1/pveproxy-ssl.pem
    [ -e "$certificate" ] || certificate=/etc/pve/nodes/$1/pve-ssl.pem
    pinned=$work/.$1.$3
    sed '/-----END CERTIFICATE/q' "$certificate" >"$pinned" || return
    printf 'GET /api2/json/nodes/%s/version HTTP/1.1\r\nHost: %s\r\nCookie: PVEAuthCookie=%s\r\nConnection: close\r\n\r\n' "$3" "$1" "$ticket" |
        timeout -k 1 12 openssl s_client -quiet -connect "$2" -CAfile "$pinned" -no-CApath -no-CAstore -partial_chain \
            -no_check_time -verify_return_error >"$pinned.response" 2>"$pinned.errors"
    [ $? != 124 ] || return 124
    if head -n 1 "$pinned.response" | grep -q '^HTTP/1.1 200'; then return 0; fi
    if grep -q '^verify error' "$pinned.errors"; then echo "$1 does not serve the certificate in $certificate"; return 1; fi
    cat "$pinned.response" "$pinned.errors" | grep -v '^depth=\|^verify return\|^Can.t use SSL\|^Connecting to ' | head -n 1
    return 1
}

test_ceph() { timeout -k 2 15 ceph --connect-timeout 10 osd stat; }

# The kernel completes a TCP handshake however busy the node is, so a timeout here is a definite result.
test_tcp() { # NAME ADDRESS OWN-ADDRESS PORT
    peer_ssh "$1" "$2" "timeout 4 bash -c 'exec 3<>/dev/tcp/$3/$4' || { [ \$? != 124 ] || echo 'the packets are dropped'; false; }"
}

# A packet that a guest's firewall bridge has passed through conntrack is not masqueraded later, unless that bridge has a
# conntrack zone of its own (Proxmox VE Administration Guide, Masquerading).
test_nat() {
    rules=$(nat_rules)
    translates "$rules" || { echo 'there is no MASQUERADE or SNAT rule'; return 1; }
    grep -qx 1 /proc/sys/net/ipv4/ip_forward || { echo 'net.ipv4.ip_forward is 0'; return 1; }
    if [ -n "$(nat_firewall_guests)" ] && grep -qsx 1 /proc/sys/net/bridge/bridge-nf-call-iptables && ! printf '%s\n' "$rules" | grep -q 'fwbr.*zone'; then
        echo 'bridge-nf-call-iptables is 1, and the fwbr bridges have no conntrack zone'
        return 1
    fi
}

test_guest() { # INTERFACE
    peer=$(ip -o link show dev "$1" | sed -n 's/.* link-netns\(id\)\{0,1\} \([^ \\]*\).*/\2/p')
    namespace=/run/netns/$peer
    if [ ! -f "$namespace" ]; then
        namespace=/proc/$(lsns -n -t net -o NETNSID,PID | awk -v id="$peer" '$1 == id { print $2; exit }')/ns/net
    fi
    nsenter --net="$namespace" ping -n -q -c 1 -w 4 "$(default_route via)" >/dev/null 2>"$work/.$1" && return
    grep . "$work/.$1" || echo 'the gateway does not reply to ping'
    return 1
}

# ------------------------------------------------------------------ parallel execution

begin() { work=$(mktemp -d) || exit 1; }

start() { # NUMBER TEST ARGUMENT...
    number=$1
    shift
    (
        output=$("$@" 2>&1)
        printf '@result %s %s %s\n' "$number" "$?" "$(printf '%s\n' "$output" | tail -n 1 | cut -c 1-300)" >"$work/$number"
    ) &
}

finish() {
    wait
    cat "$work"/*
    rm -rf "$work"
}
