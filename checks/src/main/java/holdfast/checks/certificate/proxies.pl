# Reads the certificates that reverse proxies on the node serve. Requires sections.pl and etc-pve.pl.
# Other ports are left alone: a connection can end a migration, take a console, or be forwarded to a guest's database.
local $time_limit = 2;
my $programs = "nginx|openresty|haproxy|apache2|caddy|traefik|lighttpd|stunnel4?|hitch|pound|envoy|proxmox-backup-";
my $has_https = grep { (slurp("/proc/net/$_") // "") =~ /:(?:01BB|20FB) 0+:0000 0A / } qw(tcp tcp6);
my (%tested, %has_tls);

# Prints a section for one line of ss, with the certificates for clients with and without a server name.
sub proxy {
    my ($socket, $name) = @_;
    my ($address, $port) = (split " ", $socket)[3] =~ /^(.*):(\d+)$/ or return;
    my ($program, $pid) = $socket =~ /\(\("([^"]+)",pid=(\d+)/ or return;
    my $is_proxy = $program =~ /^(?:$programs)$/ && ($port =~ /443$|^800[67]$/ || $has_tls{$port});
    return if $program =~ /^(?:pveproxy|sshd)/ || !($is_proxy || $port =~ /^8?443$/);
    my %loopback = ("*" => "127.0.0.1", "0.0.0.0" => "127.0.0.1", "[::]" => "[::1]");
    my $endpoint = ($loopback{$address} // $address =~ s/%[^]]*//r) . ":$port";
    return if $tested{$endpoint}++;
    my ($unit) = (slurp("/proc/$pid/cgroup") // "") =~ m{/([\w@.-]+[.]service)$}m;
    my ($served, $timed_out) = ("", 0);
    for my $option (["-noservername"], ["-servername", $name]) {
        my ($text, $status) = output(qw(openssl s_client -showcerts -no-CAfile -no-CApath -connect), $endpoint, @$option);
        $served .= certificates($text);
        last if $timed_out = $status == 124;
    }
    # On another port, the program may be waiting for a different protocol.
    section(join(" ", "proxy", $endpoint, $program =~ tr/ /_/r, $unit // "-"), $served, $timed_out && $port == 443 ? 124 : 0);
    return;
}

if ($has_https || processes($programs)) {
    my ($sockets, $failed) = output("ss", "-ltnpH");
    give_up("ss cannot list the listening sockets") if $failed;
    my ($lines) = output("grep", "-RshE", "^[^#]*(listen|bind)[[:space:]].*ssl", "/etc/nginx", "/etc/haproxy");
    %has_tls = map { $_ => 1 } $lines =~ /(?:listen|bind)\s+(?:\S*:)?(\d+)\s[^;\n]*\bssl/g;
    my ($file) = grep { -e } map { "/etc/pve/local/$_-ssl.pem" } qw(pveproxy pve);
    my ($host) = needed("/proc/sys/kernel/hostname") =~ /^([\w-]*)/;
    my ($name) = (output(qw(openssl x509 -noout -ext subjectAltName -in), $file // ""))[0] =~ /DNS:([\w*-]+[.][\w.-]+)/;
    proxy($_, ($name // $host) =~ s/[*]/$host/r) for split /\n/, $sockets;
}
section("tested", scalar keys %tested);
