# requires: files programs
# Prints the node's tasks and the cluster log. Error messages and the values of options can contain secrets, so they stay
# on the node.
sub row {
    my @fields = @_;
    # A name is in Latin-1, or in UTF-8 if it came from a directory.
    for (@fields) { tr/\x00-\x1f//d; utf8::decode($_); utf8::encode($_) }
    print join("\t", @fields), "\n";
    return;
}

sub task {
    my ($upid, $result) = @_;
    my (undef, $node, $pid, undef, $start, $type, $id, $user) = split /:/, $upid;
    return if !defined $user || $start !~ /^[[:xdigit:]]{8}$/;
    my $status = $result eq "" ? "" : $result eq "OK" ? "OK" : $result =~ /^WARNINGS/ ? "warnings" : "failed";
    return row("task", hex $start, $node, $pid, $user, $id eq "" ? $type : "$type $id", $status);
}

sub message {
    my ($entry) = @_;
    my %field = map { s/^"|"$//gr =~ s/\\u([[:xdigit:]]{4})|\\(.)/defined $1 ? chr hex $1 : $2/ger } $entry =~ /("\w+"): ?(\d+|"(?:[^"\\]|\\.)*")/g;
    my ($time, $node, $uid, $user, $text) = @field{qw(time node uid user msg)};
    return if grep { !defined } $time, $node, $uid, $user, $text;
    if (my ($upid, $result) = $text =~ /^(?:starting|end) task (UPID:\S+) ?(.*)/) { return task($upid, $result) }
    if (my ($name) = $text =~ /^successful (?:openid )?auth for user '(.*)'$/) { return row("cluster", $time, $node, $uid, $name, "login", "") }
    # Proxmox VE logs the other messages that are not about a guest as root@pam, regardless of the caller.
    $user = "" if $user eq 'root@pam' && $text !~ /^[a-z ]+ (?:VM|CT|LXC|container) \d+:/;
    # A value can look like an option, so only the first option is certain to be one.
    $text =~ s/:\s*(-[a-z_]+\d*(?= ))?.*/defined $1 ? ": $1 ..." : ""/se;
    return row("cluster", $time, $node, $uid, $user, substr($text, 0, 200), "");
}

for my $name (qw(index.1 index active)) {
    my @lines = split /\n/, needed("/var/log/pve/tasks/$name");
    # Proxmox VE rotates the index at 50 kB; the limit only protects the output.
    my $is_cut = splice(@lines, 0, @lines > 3000 ? @lines - 3000 : 0) || $name eq "index.1";
    my ($oldest) = map { /^UPID:\S+ ([[:xdigit:]]{8}) / } @lines;
    row("begins", hex $oldest) if $is_cut && $oldest;
    for (@lines) {
        my ($upid, $result) = /^(UPID:\S+)(?: \d\b)?(?: [[:xdigit:]]{8} (.*))?/ or next;
        task($upid, $result // "");
    }
}

# The file has only the latest 50 entries.
my ($log, $failed) = output("perl", "-MPVE::Cluster", "-e", 'print PVE::Cluster::get_cluster_log("", 2000)');
$log = slurp("/etc/pve/.clusterlog") if $failed;
row("unreadable") unless defined $log;
message($_) for reverse split /\n/, $log // "";
print "end\n";
