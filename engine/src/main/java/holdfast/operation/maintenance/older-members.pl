# requires: sections files
# Prints the members to which this one migrates no guest, because of their version. OlderMember.java describes the rows.
sub older_members {
    return if needed("/usr/share/perl5/PVE/AbstractConfig.pm") !~ /PVE::GuestIdentity/;
    require PVE::GuestIdentity;
    require PVE::INotify;
    PVE::Cluster::cfs_update(1);
    my $own = PVE::INotify::nodename();
    my @rows;
    for my $member (sort grep { $_ ne $own } @{ PVE::Cluster::get_nodelist() }) {
        my $refusal = PVE::GuestIdentity::node_identity_unsupported($member) or next;
        push @rows, join "\t", $own, $member, @{$refusal}{qw(version required-version)};
    }
    return @rows;
}
section("older", join "\n", older_members());
section("finished");
