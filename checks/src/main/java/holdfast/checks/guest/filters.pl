# requires: sections files directories programs etc-pve
# Prints which interfaces of running guests the kernel filters, and the firewall options of this node's guests.
mounted();
sub options { my ($text) = @_; return $text =~ /^\s*\[options\][^\n]*\n(.*?)(?:^\s*\[|\z)/msi ? $1 : "" }
sub enabled { my ($key, $text) = @_; my @values = options($text) =~ /^\s*$key:\s*(\d+)\s*(?:#.*)?$/mgi; return @values && $values[-1] > 0 }
sub listing { my @command = @_; my ($text, $status) = output(@command); give_up("@command: $text") if $status; return $text }

# proxmox-firewall ignores an IP set ipfilter-netN without the option ipfilter.
my $nftables = enabled("nftables", needed("/etc/pve/local/host.fw")) && -x "/usr/libexec/proxmox/proxmox-firewall";
my $configured = "";
if (enabled("enable", needed("/etc/pve/firewall/cluster.fw"))) {
    for my $id (sort map { /^(\d{1,9})\.fw$/ } needed_entries("/etc/pve/firewall")) {
        next unless -e "/etc/pve/local/qemu-server/$id.conf" || -e "/etc/pve/local/lxc/$id.conf";
        my $text = needed("/etc/pve/firewall/$id.fw");
        next unless enabled("enable", $text);
        $configured .= join(" ", $id, enabled("ipfilter", $text) ? "all" : $nftables ? () : map { lc } $text =~ /^\s*\[ipset\s+ipfilter-(net\d+)\]/mgi) . "\n";
    }
    section("configured", $configured);
} else {
    absent("configured");
}

my @links = grep { /^(?:tap|veth)\d+i\d+\z/ } needed_entries("/sys/class/net");
my (%filtered, %sources);
# iptables sees a guest's packets only on its firewall bridge. It has chains for a guest whose firewall is off, too: only
# those of an enabled one clear the mark (pve-firewall, PVE/Firewall.pm, ruleset_create_vm_chain).
if (@links && (slurp("/proc/sys/net/bridge/bridge-nf-call-iptables") // "") =~ /^1/) {
    my $rules = listing("iptables-save");
    if ($rules =~ /^-A FORWARD -j PVEFW-FORWARD$/m && $rules =~ /^-A PVEFW-FORWARD .*-j PVEFW-FWBR-IN$/m && $rules =~ /^-A PVEFW-FORWARD .*-j PVEFW-FWBR-OUT$/m) {
        my %jumps = map { $_ => 1 } $rules =~ /^-A PVEFW-FWBR-(?:IN|OUT) .*-j (\S+)$/mg;
        for my $link ($rules =~ m{^-A (\w+)-OUT -j MARK --set-xmark 0x0/}mg) {
            $filtered{$link} = $jumps{"$link-IN"} && $jumps{"$link-OUT"} && (readlink("/sys/class/net/$link/master") // "") =~ m{/fwbr\d+i\d+\z};
        }
        $sources{$_} = 1 for $rules =~ /^-A (\w+)-OUT -m set ! --match-set \S+ src -j DROP$/mg;
    }
}
# proxmox-firewall, resources/proxmox-firewall.nft and src/rule.rs.
if (@links && enabled("nftables", needed("/etc/pve/local/host.fw")) && installed("nft") && listing("nft", "list", "tables") =~ /^table bridge proxmox-firewall-guests$/m) {
    my $rules = listing("nft", "list", "table", "bridge", "proxmox-firewall-guests");
    if ($rules =~ /\biifname vmap \@vm-map-out$/m && $rules =~ /\boifname vmap \@vm-map-in$/m && $rules !~ /^\s*flags dormant/m) {
        my %incoming = map { $_ => 1 } $rules =~ /"(\w+)" : (?:goto|jump) guest-\d+-in\b/g;
        $filtered{$_} ||= $incoming{$_} for $rules =~ /"(\w+)" : (?:goto|jump) guest-\d+-out\b/g;
        $sources{$_} = 1 for $rules =~ /^\s*iifname "(\w+)" ip saddr != \@\S*ipfilter-net\S* drop$/mg;
    }
}
section("links", join "", map { "$_ " . (!$filtered{$_} ? "NONE" : $sources{$_} ? "IP_FILTER" : "FIREWALL") . "\n" } @links);
section("finished");
