# requires: sections files programs ./daemon
# Fails unless the node's rules in the kernel are those of the present files.
sub verify_nftables {
    # An update that is in progress may have read the previous files.
    sleep 2;
    my $since = time;
    my $error = next_update($since) // give_up("proxmox-firewall does not update its rules; see journalctl -u proxmox-firewall");
    give_up("proxmox-firewall rejects its configuration: $error") if $error;
    my (undef, $skipped) = logged("proxmox-firewall", $since, qr/.*?skipping rule .*"holdfast.*\}: (.+)/);
    give_up("proxmox-firewall skips a rule of the fix: $skipped") if $skipped;
    return;
}
sub verify_iptables {
    my ($text, $status) = output(qw(pve-firewall compile));
    give_up("pve-firewall compile: $text") if $status;
    my @pending = $text =~ /^(?:create|update) ((?:PVEFW-HOST|GROUP)-\S+)/mg;
    # A set with an entry such as 192.0.2.5/24 always counts as changed, so its entries are looked up instead.
    for my $name ($text =~ /^(?:create|update) (PVEFW-0-management-v[46]) /mg) {
        push @pending, $name if grep { (output("ipset", "test", $name, $_))[1] } $text =~ /^\tadd $name (\S+)$/mg;
    }
    return unless @pending;
    my (undef, $error) = logged("pve-firewall", time - 20, qr/status update error: (.+)/);
    give_up("pve-firewall has not loaded $pending[0]: $error") if $error;
    # The daemon determines the local network only once. A reload starts it again, while its rules stay active.
    return give_up("pve-firewall has not loaded $pending[0], and logs no error. It may use a former address of the node; run there: systemctl reload-or-restart pve-firewall");
}
sub enable { my ($file) = @_; my @values = needed($file) =~ /^[ \t]*enable:[ \t]*(\d+)/mgi; return $values[-1] }
# A node's own file is changed before the datacenter's firewall is enabled.
exit 0 if (enable("/etc/pve/firewall/cluster.fw") // 0) != 1 || !(enable("/etc/pve/local/host.fw") // 1);
uses_nftables() ? verify_nftables() : verify_iptables();
