# requires: sections files directories etc-pve
# Prints the configuration that is compared with the approved run: each file's path, then its lines after a tab. Only
# allowed parts of allowed files are printed, and the rest as digests.
mounted();
require Digest::SHA;
# The digests are keyed, so that they cannot be used to guess a password. The key is the same on all members.
# Without the CA's key, the key for tickets keeps them secret.
my $key = Digest::SHA::sha256("holdfast config.drift" . (needed("/etc/pve/priv/pve-root-ca.key") || needed("/etc/pve/priv/authkey.key")));
sub hidden { my ($text) = @_; return "(hidden, " . substr(Digest::SHA::hmac_sha256_hex($text, $key), 0, 16) . ")" }
sub lines { my ($text) = @_; return grep { length } map { s/^\s+|\s+$//gr =~ s/\s+/ /gr } split /\n/, $text }
sub options { my ($allowed, $text) = @_; return map { /^#/ ? () : /^(?:$allowed)(?: |$)/ ? $_ : (/^([a-z][a-z_-]{0,19}) / ? "$1 " : "") . hidden($_) } lines($text) }

sub firewall { my ($text) = @_; return lines($text =~ s/#.*//gr) }
sub storage {
    my ($text) = @_;
    my $places = join "|", qw(path server portal target export share volume pool namespace datastore vgname thinpool base monhost subdir mountpoint fs-name data-pool);
    my $others = join "|", qw(content content-dirs nodes shared disable username domain fingerprint port krbd sparse format is_mountpoint prune-backups maxfiles bwlimit);
    # Proxmox VE writes these lists in random order.
    $text =~ s{^(\s+(?:content|nodes)[ \t]+)(\S+)}{$1 . join ",", sort split /,/, $2}mge;
    return options(qr/[a-z][a-z0-9_-]*: [\w.-]+$|$places|$others/, $text);
}
sub interfaces {
    my ($text) = @_;
    my $plain = join "|", qw(auto allow-\S+ iface source source-directory address netmask gateway mtu hwaddress vrf ip6?-forward);
    my $switch = join "|", qw(type bridge ports bonds mtu options);
    return options(qr/$plain|(?:bridge|bond|vlan|vxlan|dns)[_-]\S+|ovs_(?:$switch)/, $text =~ s/^\s*#.*//mgr =~ s/\\\n//gr);
}
sub users {
    my ($text) = @_;
    my %fields = (user => 8, token => 5, group => 4, pool => 5, role => 3, acl => 5);
    my $line = sub {
        my @parts = split /:/, $_[0], -1;
        my $count = $fields{ $parts[0] } or return hidden($_[0]);
        my $rest = join ":", @parts > $count ? splice @parts, $count : ();
        return join ":", @parts, $rest =~ /^x?:*$/ ? $rest : hidden($rest);
    };
    return map { $line->($_) } lines($text);
}
sub sudoers {
    my ($text) = @_;
    # "#" followed by a number is a user ID in a rule. The digest covers what this does not parse as sudo would.
    my @lines = lines($text =~ s/(?:^|[ \t])#(?!\d+\s+\S+\s*=|include).*//mgr =~ s/\\\n//gr);
    return ((map { /^Defaults\b.*env_/ ? "Defaults " . hidden($_) : s{(/[^\s,]*) ((?:[^,\\]|\\.)+)}{"$1 " . hidden($2)}ger } @lines), "entire file: " . hidden($text));
}
sub item { my ($path, @lines) = @_; return join "", ($path =~ tr/ -~/?/cr) . "\n", map { "\t$_\n" } @lines }
sub files {
    my ($reduce, @paths) = @_;
    my $printed = "";
    for my $path (grep { -f } @paths) {
        my @lines = -s $path > 2**20 ? "(more than 1 MiB, " . join(" ", (stat _)[7, 9]) . ")" : $reduce->(needed($path));
        $printed .= item($path, @lines);
    }
    return $printed;
}
sub inside { my ($path) = @_; return map { "$path/$_" } -d $path ? needed_entries($path) : () }

my @own = grep { m{/(\d+)\.fw\z} && (-e "/etc/pve/local/qemu-server/$1.conf" || -e "/etc/pve/local/lxc/$1.conf") } inside("/etc/pve/firewall");
section("guests", files(\&firewall, @own));
section("shared", join "", files(\&firewall, "/etc/pve/firewall/cluster.fw", inside("/etc/pve/sdn/firewall")),
    files(\&storage, "/etc/pve/storage.cfg"), files(\&users, "/etc/pve/user.cfg"));
section("own", join "", files(\&firewall, "/etc/pve/local/host.fw"),
    files(\&interfaces, "/etc/network/interfaces", inside("/etc/network/interfaces.d")),
    files(\&sudoers, "/etc/sudoers", inside("/etc/sudoers.d")),
    files(\&hidden, "/etc/crontab", map { inside($_) } "/var/spool/cron/crontabs", map { "/etc/cron.$_" } qw(d hourly daily weekly monthly yearly)));
