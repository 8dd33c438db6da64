# requires: sections files directories programs corosync-conf interfaces own-addresses
# Reads the host name, mounts and network that the next boot sets up.
$time_limit = 3;
sub first_line { my ($file) = @_; return ((slurp($file) // "") =~ /^([^\n]*)/)[0] // "" }

sub name_sections {
    my ($me) = @_;
    section("name", $me);
    section("next-name", (needed("/etc/hostname") =~ /^\s*([^#.\s]+)/m)[0]);
    my $named = join "", map { /^\s*([0-9a-fA-F:.]+)\s(?:[^#]*\s)?\Q$me\E(?=[\s#]|$)/i ? "$1\n" : () } split /\n/, needed("/etc/hosts");
    section("hosts", $named);
    command_section("resolved", "getent", "ahosts", $me) unless $named;
    section("fallback", "", needed("/etc/nsswitch.conf") =~ /^hosts:.*\bmyhostname\b/m ? 0 : 1);
    return section("own", join "\n", own_addresses());
}

# The rest of a line may contain a password, and so may a source that is not a device.
sub mounts {
    my %mounted = map { (split / /)[1] => 1 } split /\n/, slurp("/proc/1/mounts") // give_up("/proc/1/mounts: $!");
    my $rows = "";
    for (split /\n/, needed("/etc/fstab")) {
        next if /^\s*(?:#|$)/;
        my ($what, $where, $type, $options) = split;
        my $path = $what;
        if ($what =~ /^(UUID|LABEL|PARTUUID|PARTLABEL)="?([^"]*)/) {
            my ($by, $value) = (lc $1, $2);
            # Encode the value as udev does (systemd, encode_devnode_name).
            $value =~ s/\\040/ /g;
            $value =~ s/([^A-Za-z0-9#+.:=\@_\x80-\xff-])/sprintf "\\x%02x", ord $1/ge;
            $path = "/dev/disk/by-$by/$value";
        }
        $path =~ s/\\([0-7]{3})/chr oct $1/ge;
        my $relaxed = join ",", grep { /^(?:noauto|nofail|_netdev|x-systemd\.automount)$/ } split /,/, $options // "";
        my $there = $path !~ m{^/[^:*]*$} || ($type // "") =~ /^fuse/ || -e $path;
        $rows .= join("\t", $there ? "there" : "missing", $mounted{ ($where // "") =~ s{(?<=.)/+$}{}r } ? "mounted" : "apart", $relaxed, $type // "", $there ? "-" : $what, $where // "none") . "\n";
    }
    return $rows;
}

# Rows: an existing interface that the configuration names, and its kind.
sub links {
    my ($interfaces) = @_;
    my %named = map { ($_ => 1, s/[.:].*//r => 1) } split " ", $interfaces;
    my %links = map { ($_ => -d "/sys/class/net/$_/bridge" ? "bridge" : -d "/sys/class/net/$_/bonding" ? "bond" : "other") } grep { $named{$_} } needed_entries("/sys/class/net");
    # Only netlink knows alternative names.
    if (grep { !$links{$_} } $interfaces =~ / (e(?:n|th)\w+)/g) {
        $links{$_} = "other" for grep { $named{$_} } (output("ip", "-o", "link"))[0] =~ /\baltname (\S+)/g;
    }
    return join "", map { "$_ $links{$_}\n" } sort keys %links;
}

# Corosync needs a key of at least 128 bytes if it encrypts or authenticates (corosync.conf(5)).
sub key_state {
    my ($text) = @_;
    my $key = corosync_key_file($text) // return "no key needed";
    return (-s $key || 0) >= 128 ? "key present" : "missing $key";
}

# Rows: an address of corosync, or a name that does not resolve, and the interface that has it now. An address that a VPN,
# FRR or systemd-networkd sets is left out.
sub rings {
    my ($interfaces, @names) = @_;
    my %device = reverse((output("ip", "-o", "addr", "show"))[0] =~ /^\d+: ([^\s@]+)\S*\s+inet6? ([0-9a-f.:]+)/mg);
    my $others = join "\n", map { slurp($_) // "" } "/etc/frr/frr.conf", map { matching_files($_) } "/etc/systemd/network/*.network", "/run/systemd/network/*.network";
    my $rows = "";
    for my $name (@names) {
        my @found = $name =~ /^[\d.]+$/ ? () : (output("getent", "ahosts", $name))[0] =~ /^([0-9a-f.:]+)\s/mg;
        my ($address) = ((grep { $device{$_} } @found), @found, $name);
        my $link = $device{$address} // "-";
        my $is_foreign = -e "/sys/class/net/$link/tun_flags" || first_line("/sys/class/net/$link/type") eq "65534" || $others =~ m{\baddress[ =]+\Q$address\E/}i;
        $rows .= "$address\t$link\n" if !$is_foreign || $interfaces =~ m{^address \Q$address\E\b}m;
    }
    return $rows;
}

sub cluster_sections {
    my ($me, $interfaces) = @_;
    section("interfaces", $interfaces);
    section("links", links($interfaces));
    contents("corosync", "/etc/corosync/corosync.conf", \&key_state);
    my $corosync = slurp("/etc/corosync/corosync.conf") // "";
    section("qdevice") if corosync_sections($corosync, "quorum.device");
    my %is_mine = map { $_ => 1 } $me, own_addresses();
    my ($node) = grep { grep { $is_mine{$_} } $_->{name}, @{ $_->{addresses} } } corosync_nodes($corosync);
    section("rings", rings($interfaces, @{ $node->{addresses} })) if $node && $interfaces =~ /^address | dhcp$/m;
    return;
}

contents("container", "/run/systemd/container");
section("proxmox", "", -e "/usr/bin/pmxcfs" ? 0 : 1);
my ($own_name) = first_line("/proc/sys/kernel/hostname") =~ /^([^.\s]+)/ or give_up("the node has no host name");
name_sections($own_name);
section("fstab", mounts());
# At the next boot, a Proxmox VE service replaces /etc/network/interfaces with this file.
my $pending = "/etc/network/interfaces.new";
cluster_sections($own_name, interface_lines(-e $pending ? $pending : "/etc/network/interfaces", 0)) if -e "/usr/bin/pmxcfs";
if (-e $pending) { section("network", needed($pending) eq needed("/etc/network/interfaces") ? "same" : "other") } else { absent("network") }
