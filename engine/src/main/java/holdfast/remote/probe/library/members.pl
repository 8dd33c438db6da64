# Parses /etc/pve/.members (pve-cluster, src/pmxcfs/status.c). The caller reads the file, because /etc/pve can hang.
# Membership.java parses it on the controller.

# Returns the node's own name, or nothing if the text lacks it.
sub own_member_name {
    my ($text) = @_;
    return $text =~ /"nodename":\s*"([^"]+)"/ ? $1 : ();
}

sub is_cluster_member {
    my ($text) = @_;
    return scalar $text =~ /"cluster":/;
}

# Returns the members in the order of the file, each with the text of its entry. A member has no address until it has sent
# one, and keeps it while it is offline. A standalone node lists no members.
sub listed_members {
    my ($text) = @_;
    my @members;
    while ($text =~ /("([^"]+)":\s*[{]\s*"id":\s*(\d+)[^}]*)/g) {
        my %member = (entry => $1, name => $2, id => $3);
        $member{is_online} = $member{entry} =~ /"online":\s*1/;
        ($member{address}) = $member{entry} =~ /"ip":\s*"([0-9a-fA-F.:]+)"/;
        push @members, \%member;
    }
    return @members;
}

sub member_addresses {
    my ($text) = @_;
    return map { $_->{address} // () } listed_members($text);
}

# pmxcfs accepts any host name, but Proxmox VE only these. They are safe in a shell command.
sub is_node_name {
    my ($name) = @_;
    return scalar $name =~ /^[A-Za-z0-9-]+\z/;
}

# Returns the members that a login can reach, including this node.
sub reachable_members {
    my ($text) = @_;
    return grep { $_->{is_online} && $_->{address} && is_node_name($_->{name}) } listed_members($text);
}
