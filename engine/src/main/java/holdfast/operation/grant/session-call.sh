# Calls the local API with a session ticket of a user. The ticket is in no argument or file, and never leaves the node.
# Requires pmxcfs.sh, $listeners, $address, $port, $user (hexadecimal Latin-1), $path, and $suffix, which invalidates the ticket.
# shellcheck disable=SC2154
# The port is above 1023: with pveproxy down, any local user could bind it and capture the ticket.
case $listeners in *'("pveproxy'*) ;; *) echo "pveproxy is not listening on port $port" >&2; exit 1 ;; esac
ticket=$(with_pve 0 perl -MPVE::AccessControl -e 'PVE::Cluster::cfs_update();
    print PVE::AccessControl::assemble_ticket(pack "H*", shift) =~ s/([^A-Za-z0-9])/sprintf "%%%02X", ord $1/ger' "$user") || exit 1
printf 'GET /api2/json%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nCookie: PVEAuthCookie=%s\r\n\r\n' "$path" "$ticket$suffix" |
    timeout -k 1 12 openssl s_client -quiet -ign_eof ${bind:+"$bind"} -connect "$address:$port" 2>/dev/null |
    sed -n '1p; /^{"data":{"\//p' | head -c 65536
