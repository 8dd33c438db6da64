# requires: sections files directories programs own-addresses processes
# Lists the clients of the node's services. Each line has "allowed" (by the service's configuration) or "seen"
# (by the service), the protocol, the port, the client and the origin. A client that is no network is printed as written.
$time_limit = 3;
my %rows;

sub networks {
    my ($word) = @_;
    $word =~ tr/[]"//d;
    if ($word =~ m{^([\d.]+)(?:/([\d.]+))?$}) {
        my ($address, $mask) = ($1, $2);
        # chrony and Samba accept the first octets of a network.
        my @octets = split /\./, $address;
        $mask = unpack "%32b*", pack "C4", split /\./, $mask if ($mask // "") =~ /\./;
        return $address if @octets == 4 && !defined $mask;
        return join(".", (@octets, 0, 0, 0)[0 .. 3]) . "/" . ($mask // 8 * @octets);
    }
    return $word if $word !~ /^\w[\w.-]*$/ || $word =~ /^(?:all|any|default)$/i;
    my @addresses = (output("getent", "ahosts", $word))[0] =~ /^([0-9a-f.:]+)\s+STREAM/mg;
    return @addresses ? @addresses : $word;
}
sub add {
    my ($kind, $ports, $origin, @words) = @_;
    for my $client (grep { !/^(?:(?:::ffff:)?127\.|::1(?:\/128)?$)/ } map { networks($_) } map { split /[\s,]+/ } @words) {
        $rows{"$kind $_ $client $origin\n"} = 1 for $client eq "" ? () : split /,/, $ports;
    }
    return;
}
sub text { my ($patterns) = @_; return join "\n", map { (slurp($_) // "") =~ s/#.*//gr } map { files($_) } split ' ', $patterns }
sub files {
    my ($pattern) = @_;
    my ($directory, $suffix) = $pattern =~ m{^(.*)/\*(.*)} or return $pattern;
    return grep { /\Q$suffix\E$/ } paths_in($directory);
}

# Samba and rsync serve any host unless each share has a list, and the hosts in neither list if there are two.
sub shares {
    my ($config) = @_;
    my $allow = qr/^\h*(?:hosts allow|allow hosts)\h*=\h*(\S.*?)(?:EXCEPT.*)?$/mi;
    my ($top, @sections) = split /^[ \t]*\[/m, "\n$config";
    my $listed = grep { /$allow/ } $top, grep { /^global\]/i } @sections;
    my @shares = grep { !/^global\]/i } @sections;
    $listed ||= @shares && @shares == grep { /$allow/ } @shares;
    my $partly = grep { !m{\bALL\b|\*\s*$|/0\b}i } $config =~ /^[ \t]*(?:hosts deny|deny hosts)[ \t]*=[ \t]*(\S.*)/mgi;
    return ($config =~ /$allow/g, $listed && !$partly ? () : "any");
}
sub or_any { my @listed = @_; return @listed ? @listed : "any" }

# The caller ignores the services that do not listen.
add("allowed", "tcp 445", "Samba", shares(text("/etc/samba/smb.conf")));
add("allowed", "tcp 873", "rsync", shares(text("/etc/rsyncd.conf")));
add("allowed", "tcp 25", "Postfix", text("/etc/postfix/main.cf") =~ /^mynetworks\s*=(.*(?:\n[ \t].*)*)/mg);
add("allowed", "udp 53,tcp 53", "Unbound", text("/etc/unbound/unbound.conf /etc/unbound/unbound.conf.d/*.conf") =~ /^\s*access-control:\s*(\S+)\s+"?allow/mg);
add("allowed", "tcp 5666", "NRPE", or_any(text("/etc/nagios/nrpe.cfg /etc/nagios/nrpe_local.cfg /etc/nagios/nrpe.d/*.cfg") =~ /^\s*allowed_hosts=(.+)/mg));
add("allowed", "tcp 10050", "the Zabbix agent", or_any(text("/etc/zabbix/*.conf") =~ /^\s*Server=(.+)/mg));
add("allowed", "$_ 514", "rsyslog", or_any(text("/etc/rsyslog.conf /etc/rsyslog.d/*.conf") =~ /^\s*\$AllowedSender\s+$_,(.*)/mgi)) for "udp", "tcp";
# Munin's "allow" takes a regular expression, which usually matches one address.
my @munin = text("/etc/munin/munin-node.conf") =~ /^\s*(?:cidr_)?allow\s+(\S+)/mg;
add("allowed", "tcp 4949", "Munin", or_any(map { /^\^([\da-f:.\\]+)\$$/ && !/\\d/ ? tr/^$\\//dr : $_ } @munin));
# A community's source is optional, and a user has none.
my $snmp = text("/etc/snmp/snmpd.conf /etc/snmp/snmpd.conf.d/*.conf");
my $community = qr/r[ow]community6?[ \t]+(?>"[^"\n]*"|'[^'\n]*'|\S+)/i;
my $mapping = qr/com2sec6?[ \t]+(?:-Cn[ \t]+\S+[ \t]+)?+\S+/i;
my @sources = map { $_ // "any" } $snmp =~ /^\s*(?:$community|$mapping)(?:[ \t]+([\w:\[]\S*))?/mg;
push @sources, "any" if $snmp =~ /^\s*(?:r[ow]user|authuser|authcommunity|group\s+\S+\s+usm)\s/mi;
add("allowed", "udp 161", "snmpd", or_any(@sources));

my %own = map { ($_ => 1) } own_addresses();
add("allowed", "tcp 2049", "NFS-Ganesha", "any") if installed("ganesha.nfsd");
my @exported = text("/var/lib/nfs/etab") =~ /^\S+\s+([^\s(]+)\(/mg;
my @fixed = (
    text("/etc/nfs.conf /etc/nfs.conf.d/*.conf") =~ /^\s*(?:udp-)?port\s*=\s*(\d{1,5})\b/mgi,
    text("/etc/default/nfs-kernel-server /etc/default/nfs-common") =~ /(?:-p|--port)[ =]*(\d{1,5})\b/g,
    text("/proc/sys/fs/nfs/nlm_tcpport /proc/sys/fs/nfs/nlm_udpport") =~ /^([1-9]\d*)/mg,
);
add("allowed", join(",", map { "tcp $_,udp $_" } 2049, 111, @fixed), "the NFS exports", @exported);
add("seen", "tcp 2049", "rmtab", map { tr/;/:/r } text("/var/lib/nfs/rmtab") =~ /^([^:\s]+):/mg);
# Proxmox VE tests a server with showmount unless the storage has version 4. The node's own traffic is not filtered.
my ($node) = text("/proc/sys/kernel/hostname") =~ /^([\w-]*)/;
for (-e "/etc/pve/corosync.conf" ? split /^(?=\S)/m, text("/etc/pve/storage.cfg") : ()) {
    my ($id, $server) = /\Anfs:\s*(\S+).*^\s+server\s+(\S+)/ms or next;
    next if /vers=4|^\s+disable(?:[ \t]+1)?\s*$/m || /^\s+nodes\s+\Q$node\E\s*$/m || !grep { $own{$_} && !/^127\./ } networks($server);
    add("seen", "tcp 2049", /vers=3/ ? "storage" : "showmount", "storage:$id");
}
add("allowed", "udp $_", "WireGuard", "any") for text("/etc/wireguard/*.conf") =~ /^\s*ListenPort\s*=\s*([1-9]\d{0,4})\b/mgi;
# The standalone plugin listens only during a renewal.
my @domains = text("/etc/pve/local/config") =~ /^(acme:.*domains=.*|acmedomain\d+:.*)/mg;
add("allowed", "tcp 80", "ACME", "any") if grep { !/plugin=(?!standalone\b)/ } @domains;
# The same applies to other ACME clients, unless they use DNS. certbot's other plugins use the port of a web server.
my $lego = join "\n", text("/etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/* /etc/systemd/system/*.service") =~ s/\\\n/ /gr =~ /(\blego\s.*)/g;
my $acme_sh = join "\n", map { text("$_/*.conf") =~ /^Le_Webroot='?([^'\n]*)/mg } map { files("$_/.acme.sh/*") } "/root", files("/home/*");
my $dehydrated = text("/etc/dehydrated/domains.txt") !~ /\S/ ? "" : (text("/etc/dehydrated/config /etc/dehydrated/conf.d/*.sh") =~ /^\s*CHALLENGETYPE=\W?(\w+)/mg)[-1] // "http";
my @certbot = grep { /^authenticator\s*=\s*(?:standalone|webroot|nginx|apache)\b/m } map { text($_) } files("/etc/letsencrypt/renewal/*.conf");
add("allowed", "tcp 80", "ACME", "any") if @certbot || $lego =~ /--http\b(?!-)/ || $acme_sh =~ /(?:^|,)(?!dns|alpn)\S/m || $dehydrated eq "http";
add("allowed", "tcp 443", "ACME", "any") if $lego =~ /--tls\b(?!-)/ || $acme_sh =~ /(?:^|,)alpn/m || $dehydrated eq "tls";

my $sockets = join "", map { slurp("/proc/net/$_") // "" } "udp", "udp6";
if ($sockets =~ /^\s*\d+: \w+:007B /m) {
    my ($config, $failed) = installed("chronyd") ? output("chronyd", "-p") : ("", 0);
    give_up("chronyd -p failed") if $failed;
    add("allowed", "udp 123", "chrony", $config =~ /^allow(?:[ \t]+all)?[ \t]+(?!all$)(\S+)/mgi);
    # Hosts that have sent several requests, the last one within a day.
    my @chrony = map { [(split /,/)[0, 1, 5]] } grep { /^[0-9a-f.:]+(?:,-?\d+){5}/ } split /\n/, (output(qw(chronyc -c -n clients)))[0];
    my @ntpd = map { [(split ' ')[-1, 6, 0]] } grep { /^\s*\d+\s+\S+\s+\S+\s+\S\s+3\s+\d\s+\d+\s/ } split /\n/, (output(qw(ntpq -n -c mrulist)))[0];
    add("seen", "udp 123", "NTP", map { $_->[0] } grep { $_->[1] > 1 && $_->[2] < 86_400 } @chrony, @ntpd);
}
# Debian starts dnsmasq for the directly connected networks, unless it is bound to some interfaces, as in an SDN zone.
if ($sockets =~ /^\s*\d+: \w+:0035 /m && grep { (slurp("/proc/$_/cmdline") // "") =~ /--local-service/ } processes("dnsmasq")) {
    my %bound = map { (pack("L*", map { hex } /(\w{8})/g) => 1) } $sockets =~ /^\s*\d+: (\w+):0035 /mg;
    my @routes = map { split /\n/, (output("ip", $_, qw(route show proto kernel)))[0] } "-4", "-6";
    my %served = map { ($_ => 1) } (map { / dev (\S+) .*src (\d\S+)/ && $bound{pack "C4", split /\./, $2} ? $1 : () } @routes),
        map { /^(\w{32}) .* (\S+)$/ && $bound{pack "H32", $1} ? $2 : () } split /\n/, slurp("/proc/net/if_inet6") // "";
    my $everywhere = grep { !/[^\0]/ } keys %bound;
    my @connected = map { /^(?!fe80)([0-9a-f.:]+\/\d+) dev (\S+)/ && ($everywhere || $served{$2}) ? $1 : () } @routes;
    add("allowed", "udp 53,tcp 53", "dnsmasq", @connected) if installed("dnsmasq");
}
# The kernel remembers a closed connection for a minute.
my %clients;
for (split /\n/, (output(qw(ss -H -tn state time-wait)))[0]) {
    my ($port, $address) = /:(\d+)\s+\[?(?:::ffff:)?([0-9a-f.:]+)\]?(?:%\S+)?:\d+\s*$/ or next;
    add("seen", "tcp $port", "TCP", $address) if $port < 32_768 && !$own{$address} && keys %{$clients{$port}} < 50 && !$clients{$port}{$address}++;
}
print sort keys %rows;
