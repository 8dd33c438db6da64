# requires: sections files directories programs own-addresses processes
# Lists the sockets at which the node's tunnels end. Each line has the tunnel, its need, the protocol, the port, the program
# and the peers, separated by tabs. A tunnel is an interface, the remote network of an IPsec policy, or "login" for a
# local program that relays this login. No key and no command line is printed.
#
# The needs: "needed" (peers connect to this port), "possible", "outward" (the node connects), "idle" (the node connects
# from a random port, but only when it has something to send), "unsaved" (needed, but possibly random) and "unknown"
# (no socket).
local $time_limit = 5;
my @rows;
my %own = map { ($_ => 1) } own_addresses();
my ($ephemeral) = (slurp("/proc/sys/net/ipv4/ip_local_port_range") // "32768") =~ /(\d+)/;
sub is_loopback { my ($address) = @_; return $address =~ /^(?:127\.|::1$)/ }
sub endpoint { my ($text) = @_; return $text =~ s/[][]|%[^:]*//gr =~ /^(?:::ffff:)?(.*):([\d*]+)$/ }
sub row { my @fields = @_; return push @rows, [@fields] }
sub unknown { my ($tunnel) = @_; return row($tunnel, "unknown", "-", 0, "-") }

my @sockets;
sub sockets {
    return @sockets if @sockets;
    for my $line (split /\n/, (output(qw(ss -H -tunap)))[0]) {
        my ($protocol, $state, $local, $remote) = $line =~ /^(tcp|udp)\s+(\S+)\s+\d+\s+\d+\s+(\S+)\s+(\S+)/ or next;
        my %socket = (protocol => $protocol, listens => scalar($state =~ /LISTEN|UNCONN/), pids => {map { ($_ => 1) } $line =~ /,pid=(\d+),/g});
        @socket{qw(address port peer peer_port)} = (endpoint($local), endpoint($remote));
        push @sockets, \%socket if defined $socket{peer_port};
    }
    return @sockets;
}
sub same_port { my ($socket) = @_; return grep { $_->{port} eq $socket->{port} && $_->{protocol} eq $socket->{protocol} } sockets() }

# Whether a program is known to connect outward. A client of OpenVPN has the same UDP socket as a server.
sub dials {
    my ($pid, $program, @words) = @_;
    return $program =~ /^(?:tailscaled|zerotier-one|netbird|cloudflared)$/ if $program ne "openvpn";
    my ($file) = @words == 2 ? $words[1] : "@words" =~ /--config (\S+)/;
    my $options = join "\n", (map { /^--(.*)/ } @words), defined $file ? slurp(($file =~ m{^/} ? "" : "/proc/$pid/cwd/") . $file) // "" : ();
    return $options =~ /^\s*remote(?:\s|$)/m && "$options @words" !~ /^[^#;\n]*tcp\d?-server/m;
}
# The sockets of a process that accept connections. A server may fork, or close its listener for its only client.
sub entrances {
    my ($is_fixed, @own) = @_;
    my %seen;
    return grep { !$seen{"$_->{protocol} $_->{port}"}++ } grep { $is_fixed->($_) || grep { $_->{listens} } same_port($_) } @own;
}
sub of_process {
    my ($tunnel, $pid, $need) = @_;
    my $program = (slurp("/proc/$pid/comm") // "-") =~ s/[^\w.-]//gr || "-";
    my @words = split /\0/, slurp("/proc/$pid/cmdline") // "";
    my $is_fixed = sub { my ($socket) = @_; return $socket->{port} < $ephemeral || "@words" =~ /\b$socket->{port}\b/ };
    my @own = grep { $_->{pids}{$pid} && !is_loopback($_->{address}) && !$own{$_->{peer}} } sockets();
    # Another program, such as stunnel, carries its packets.
    return unknown($tunnel) if !@own;
    return map { row($tunnel, "outward", @{$_}{qw(protocol port)}, $program) } @own if dials($pid, $program, @words);
    $is_fixed = sub { 1 } if $program eq "openvpn";
    my @entrances = entrances($is_fixed, @own);
    my %ports = map { ($_->{port} => 1) } @entrances;
    for my $socket (@entrances) {
        my $is_certain = keys %ports == 1 && ($socket->{protocol} eq "tcp" || $is_fixed->($socket));
        row($tunnel, $is_certain ? $need : "possible", @{$socket}{qw(protocol port)}, $program, map { $_->{peer} } grep { !$_->{listens} && %{$_->{pids}} } same_port($socket));
    }
    return;
}
# NetBird reaches its peers through its own servers. With a kernel device, only the name shows that it owns the device.
sub netbird_port {
    my ($link) = @_;
    return if -e "/etc/wireguard/$link.conf" || !processes("netbird");
    my @files = ("/etc/netbird/config.json", map { "/var/lib/netbird/$_" } grep { /\.json$/ } entries("/var/lib/netbird"));
    my ($profile) = grep { /"WgIface":\s*"\Q$link\E"/ } map { slurp($_) // "" } @files;
    return if !defined $profile && $link ne "wt0";
    return ($profile // "") =~ /"WgPort":\s*([1-9]\d{0,4})\b/ ? $1 : 51_820;
}

# An Endpoint is resolved once, so a peer whose address has changed connects to a fixed port. A peer reaches a random
# port only while the firewall tracks the node's own packets, which it does for 30 seconds without a reply.
sub wireguard {
    my ($link) = @_;
    my ($port) = (output("wg", "show", $link, "listen-port"))[0] =~ /^(\d+)$/;
    if (my $configured = netbird_port($link)) {
        for my $pid (processes("netbird")) {
            row($link, "outward", "udp", $_->{port}, "netbird") for grep { $_->{pids}{$pid} && $_->{protocol} eq "udp" && !is_loopback($_->{address}) } sockets();
        }
        return row($link, "outward", "udp", $port // $configured, "netbird");
    }
    return unknown($link) if !defined $port;
    my $file = (slurp("/etc/wireguard/$link.conf") // "") =~ s/#.*//gr;
    my (undef, @peers) = split /^\s*\[Peer\]/mi, $file;
    # SaveConfig stores the present port.
    my $is_fixed = $port < $ephemeral || $port == 51_820 || $file =~ /listen-?port[ \t=]+(?!0\s)[^\s=]|^\s*SaveConfig\s*=\s*true/mi;
    my @intervals = map { /^\s*Endpoint\s*=/mi && /^\s*PersistentKeepalive\s*=\s*(\d+)/mi ? $1 : 0 } @peers;
    my @active = map { /^\S+\t(\d+)$/ ? $1 : 0 } split /\n/, (output("wg", "show", $link, "persistent-keepalive"))[0];
    my $is_kept_open = @active && !grep { $_ < 1 || $_ >= 30 } @intervals, @active;
    return row($link, $is_fixed ? "needed" : !@peers ? "unsaved" : $is_kept_open ? "outward" : "idle", "udp", $port, "WireGuard");
}

my %holders;
sub holders {
    my ($link) = @_;
    for my $pid (%holders ? () : grep { /^\d+$/ } entries("/proc")) {
        for my $file (grep { (readlink("/proc/$pid/fd/$_") // "") =~ m{/tun$} } entries("/proc/$pid/fd")) {
            $holders{$_}{$pid} = 1 for (slurp("/proc/$pid/fdinfo/$file") // "") =~ /^iff:\s*(\S+)/mg;
        }
    }
    return keys %{$holders{$link} //= {}};
}
sub of_link {
    my ($link) = @_;
    my $path = "/sys/class/net/$link";
    my $kind = slurp("$path/uevent") // "";
    return wireguard($link) if $kind =~ /^DEVTYPE=wireguard$/m;
    if (-e "$path/tun_flags") {
        # Other hosts reach a bridge without the tunnel.
        my ($bridge) = (readlink("$path/master") // "") =~ m{([^/]+)$};
        my @pids = grep { (slurp("/proc/$_/comm") // "") !~ /^(?:kvm|qemu)/ } holders($link);
        return wireguard($link) if installed("wg") && grep { (slurp("/proc/$_/comm") // "") =~ /^(?:wireguard|boringtun)/ } @pids;
        of_process($bridge // $link, $_, $bridge ? "possible" : "needed") for @pids;
        return @pids || $bridge ? () : unknown($link);
    }
    # Point-to-point devices (ARPHRD_NONE and ARPHRD_PPP), such as those of OpenVPN's kernel module.
    return if (slurp("$path/type") // "") !~ /^(?:65534|512)$/;
    my @pids = (output(qw(ip -d -o link show dev), $link))[0] =~ /\\\s+ovpn/ ? processes("openvpn") : ();
    return @pids ? map { of_process($link, $_, "needed") } @pids : unknown($link);
}
sub of_login {
    my ($address, $port) = split ' ', $ENV{SSH_CONNECTION} // "";
    return if !$port || !(is_loopback($address) || $own{$address});
    # An SSH client on the node has no other socket.
    for my $pid (map { keys %{$_->{pids}} } grep { $_->{protocol} eq "tcp" && $_->{port} eq $port && $_->{address} eq $address } sockets()) {
        of_process("login", $pid, "needed") if 1 < grep { $_->{pids}{$pid} } sockets();
    }
    return;
}
# Without the module there are no policies, and a query would load it.
sub of_ipsec {
    for my $policy (-d "/sys/module/xfrm_user" ? split /\n/, (output(qw(ip -o xfrm policy list)))[0] : ()) {
        my ($network, $peer) = $policy =~ /^src (\S+).*\bdir in\b.*tmpl src (\S+) .*proto esp/ or next;
        row($network, "needed", @$_, "IPsec", $peer =~ /^[0.:]+$/ ? () : $peer) for ["udp", 500], ["udp", 4500], [50, 0];
    }
    return;
}
# A UDP socket does not show its peers. Raw sockets get the headers of their packets, and this login's output causes some.
sub udp_peers {
    my ($ipv4, $ipv6, $raw, $udp, $do_not_wait) = (2, 10, 3, 17, 0x40);
    my (%taps, %peers);
    socket($taps{$_}, $_, $raw, $udp) or delete $taps{$_} for $ipv4, $ipv6;
    syswrite STDOUT, "\n";
    sleep 1;
    for my $family (keys %taps) {
        for (1 .. 1000) {
            my $from = recv($taps{$family}, my $header, 64, $do_not_wait) or last;
            my $start = $family == $ipv4 ? 4 * (ord($header) & 15) : 0;
            my $address = $family == $ipv4 ? join ".", unpack "x4 C4", $from : join ":", unpack "x8 (H4)8", $from;
            $peers{unpack "x$start x2 n", "$header\0\0\0\0"}{$address} = 1;
        }
    }
    return %peers;
}

of_link($_) for grep { !/^(?:tap|veth|fwbr|fwpr|fwln)\d+[ip]\d+$/ } entries("/sys/class/net");
of_login();
of_ipsec();
my @udp = grep { $_->[2] eq "udp" && $_->[1] ne "outward" } @rows;
my %peers = @udp ? udp_peers() : ();
push @$_, sort keys %{$peers{$_->[3]} // {}} for @udp;
section("tunnels", join "", map { join("\t", @{$_}[0 .. 4], join(" ", grep { !$own{$_} && !is_loopback($_) } @{$_}[5 .. $#$_]) || "-") . "\n" } @rows);
