# requires: sections files programs processes root-cas
# Reads the certificates that reverse proxies on the node serve.
# Other ports are left alone: a connection can end a migration, take a console, or be forwarded to a guest's database.
local $time_limit = 2;
my $programs = "nginx|openresty|haproxy|apache2|caddy|traefik|lighttpd|stunnel4?|hitch|pound|envoy|proxmox-backup-";
my $has_https = grep { (slurp("/proc/net/$_") // "") =~ /:(?:01BB|20FB) 0+:0000 0A / } qw(tcp tcp6);
my (%tested, %has_tls, %roots, %names);

sub first_name {
    my ($file) = @_;
    return (output(qw(openssl x509 -noout -ext subjectAltName -in), $file))[0] =~ /DNS:([\w*-]+[.][\w.-]+)/;
}

# The node's name, then up to nine from the proxy's configuration, starting with the files that mention the API port.
sub server_names {
    my ($program) = @_;
    my @files = map { (output("grep", $_, "--exclude-dir=*-available", ":8006", "/etc/$program"))[0] =~ /(.+)/g } $program ? qw(-Rsl -RsL) : ();
    my $text = join("\n", map { slurp($_) // "" } @files) =~ s/#.*|["']//gr;
    my @lists = $program eq "caddy" ? $text =~ /^([\w*].*[.].*)/mg : $text =~ /(?|\bserver_name\s([^;]+)|ServerName\s(.+)|Host\(`([^`]+))/g;
    my @paths = map { -d $_ ? glob("$_/*") : $_ } $text =~ m{(?:\bcrt(?:-base)?\s+|^(?=\S+[.]pem))(/\S+)}mg;
    my ($own) = grep { -e } map { "/etc/pve/local/$_-ssl.pem" } qw(pveproxy pve);
    my ($host) = needed("/proc/sys/kernel/hostname") =~ /^([\w-]*)/;
    my %seen;
    my @all = grep { /^[a-z\d][\w.-]*$/i && !$seen{$_}++ } map { s/^[*]/$host/r } (first_name($own // ""))[0] // $host,
        (map { s{^https://|^[.]|:\d+$}{}gr } split /[\s,]+/, "@lists"), map { first_name($_) } splice @paths, 0, 18;
    return [splice @all, 0, 10];
}

# Returns the chain for each name ("-" for none), and a status: 1 if a TLS server gave no certificate, or 124 after a timeout.
sub handshakes {
    my ($endpoint, $expects_tls, @names) = @_;
    my ($served, $rejected) = ("", 0);
    # The caller decides whether a timeout counts.
    local $ENV{HOLDFAST_EXPECTS_TIMEOUT} = 1;
    for my $name ("-", @names) {
        my ($text, $status) = output(qw(openssl s_client -showcerts -no-CAfile -no-CApath -connect), $endpoint,
            $name eq "-" ? "-noservername" : ("-servername", $name));
        my @chain = pem_blocks($text);
        $served .= join "", "name $name\n", @chain, "roots:\n", $roots{"@chain"} //= root_cas(@chain) if @chain;
        $rejected ||= $text =~ /SSL alert number/ || ($expects_tls && $text !~ /wrong version number|packet length too long/);
        return ($served, 124) if $status == 124;
    }
    return ($served, $rejected && !$served ? 1 : 0);
}

# Prints a section for one line of ss.
sub proxy {
    my ($socket) = @_;
    my ($address, $port) = (split " ", $socket)[3] =~ /^(.*):(\d+)$/ or return;
    my ($program, $pid) = $socket =~ /\(\("([^"]+)",pid=(\d+)/ or return;
    my $is_proxy = $program =~ /^(?:$programs)$/ && ($port =~ /443$|^800[67]$/ || $has_tls{$port});
    return if $program =~ /^(?:pveproxy|sshd)/ || !($is_proxy || $port =~ /^8?443$/);
    my %loopback = ("*" => "127.0.0.1", "0.0.0.0" => "127.0.0.1", "[::]" => "[::1]");
    my $endpoint = ($loopback{$address} // $address =~ s/%[^]]*//r) . ":$port";
    return if $tested{$endpoint}++;
    my ($unit) = (slurp("/proc/$pid/cgroup") // "") =~ m{/([\w@.-]+[.]service)$}m;
    $names{$program} //= server_names($is_proxy ? $program : "");
    my $expects_tls = $is_proxy && ($port == 443 || $has_tls{$port});
    my ($served, $status) = handshakes($endpoint, $expects_tls, @{ $names{$program} });
    # Another program may be waiting for a different protocol.
    $status = 0 if $status == 124 && !($served || $expects_tls || "$program $port" eq "docker-proxy 443");
    section(join(" ", "proxy", $endpoint, $program =~ tr/ /_/r, $unit // "-"), $served, $status);
    return;
}

if ($has_https || processes($programs)) {
    my ($sockets, $failed) = output("ss", "-ltnpH");
    give_up("ss cannot list the listening sockets") if $failed;
    my ($lines) = output("grep", "-RshE", "^[^#]*(listen|bind)[[:space:]].*ssl", "/etc/nginx", "/etc/haproxy");
    %has_tls = map { $_ => 1 } $lines =~ /(?:listen|bind)\s+(?:\S*:)?(\d+)\s[^;\n]*\bssl/g;
    proxy($_) for split /\n/, $sockets;
}
section("tested", scalar keys %tested);
