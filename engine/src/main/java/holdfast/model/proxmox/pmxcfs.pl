# requires: sections files directories programs members units
# Tests whether pmxcfs serves /etc/pve and accepts writes. Only after a failure does it look for the cause.
my $state = test();
if ($state =~ /^(?:refuses|hung)/) {
    # After a change of the membership, or on a busy disk, requests fail or stall for a moment.
    sleep 2;
    $state = test();
}
section("state", $state);
diagnose() if $state !~ /^(?:works|no-quorum|unconnected)$/;
section("finished");

# After a failed database write, a standalone pmxcfs refuses every change with an I/O error, before it examines the request
# (pve-cluster, src/pmxcfs/memdb.c). Removing a directory that is not empty can never succeed, so it tests that and changes nothing.
sub test {
    local $time_limit = 3;
    my ($text, $status) = output(sub {
        if (!defined readlink "/etc/pve/local") { print "unmounted"; return }
        if (!((lstat "/etc/pve/local")[2] & oct 200)) { print "no-quorum"; return }
        my $members = needed("/etc/pve/.members");
        if (is_cluster_member($members)) { print member_state($members); return }
        give_up("/etc/pve/nodes: is empty") if !needed_entries("/etc/pve/nodes");
        exec "rmdir", "/etc/pve/nodes";
    });
    return "hung" if $status == 124;
    return $text if !$status;
    my ($error) = $text =~ /^rmdir: .*: (.*)/ or give_up($text);
    return $error eq "Directory not empty" ? "works" : "refuses $error";
}

# On a member, pmxcfs instead leaves corosync's group for the database, and stays in that for the status (dfsm.c). A write
# then blocks until the restart, and so does every access to its directory. This test must therefore not write.
sub member_state {
    my ($members) = @_;
    my ($name) = own_member_name($members) or return "unconnected";
    my ($id) = map { $_->{id} } grep { $_->{name} eq $name } listed_members($members) or return "unconnected";
    my ($groups, $status) = output("corosync-cpgtool");
    give_up("corosync-cpgtool is missing, so writes to /etc/pve cannot be tested; reinstall the package corosync") if $status == 127;
    my %has_joined = map { $_ => scalar $groups =~ /^pve_${_}_v1.*\n(?:\t.*\n)*?\s+\d+\s+$id\s/m } "dcdb", "kvstore";
    return $has_joined{dcdb} ? "works" : $has_joined{kvstore} ? "refuses it no longer synchronizes with the cluster" : "unconnected";
}

sub diagnose {
    local $time_limit = 4;
    my ($shown) = show_units("LoadState,ActiveState,MainPID", "pve-cluster.service");
    my ($unit) = unit_properties($shown);
    section("unit", ($unit->{LoadState} // "") eq "masked" ? "masked" : $unit->{ActiveState});
    section("log", last_error($unit));
    my $is_member = -e "/etc/corosync/corosync.conf";
    my $is_armed = -e "/run/watchdog-mux.active";
    section("ha", $is_member ? ($is_armed ? "armed" : ha_resources()) : ($is_armed ? "armed-standalone" : "none"));
    my ($failed) = output("systemctl", "list-units", "--failed", "--plain", "--no-legend", "pve*", "spiceproxy*");
    section("failed", join " ", $failed =~ /^(\S+)[.]service /mg);
    section("obstacles", join " ", obstacles());
    return;
}

# The error of the running process, or of a start that failed. A service that was stopped on purpose has none.
sub last_error {
    my ($unit) = @_;
    my @journal = ("journalctl", "-q", "-b", "-o", "cat", "-p", "crit", "-t", "pmxcfs", $unit->{MainPID} ? "_PID=$unit->{MainPID}" : ());
    return "" if ($unit->{ActiveState} // "inactive") eq "inactive";
    my ($database) = $unit->{MainPID} ? (output(@journal, "-n", 2, "-g", '^\[database\](?!.*rollback)'))[0] =~ /^(\[.*)/m : ();
    # These errors are normal while corosync starts.
    my @lines = grep { !/_initialize failed|can't initialize service/ } (output(@journal, "-n", 3))[0] =~ /^(\[.*)/mg;
    return ($database // $lines[-1] // "") =~ s/^\[\w+\] crit: |#0\d\d$//gr;
}

sub ha_resources {
    my ($text, $status) = $state =~ /^refuses/ ? output(sub { print needed("/etc/pve/ha/resources.cfg") }) : ("", 1);
    return $status ? "unknown" : $text =~ /^\w+:/m ? "configured" : "none";
}

# What would keep pmxcfs from starting, or from writing after its start.
sub obstacles {
    my @found;
    my ($blocks, $inodes, $all_inodes) = split ' ', (output("stat", "-f", "-c", "%f %d %c", "/var/lib/pve-cluster"))[0];
    push @found, "full" if ($blocks // "") =~ /^\d+$/ && ($blocks < 256 || ($all_inodes && !$inodes));
    my $name = (slurp("/proc/sys/kernel/hostname") // "") =~ s/[.\n].*//sr;
    push @found, "name" if !grep { !/^(?:127[.]|::1$)/ } (output("getent", "ahosts", $name))[0] =~ /^([0-9a-f.:]+) /mg;
    if (my $names = $state eq "unmounted" && read_directory("/etc/pve")) {
        # The service may have started since the test.
        push @found, "not-empty" if @$names && !-l "/etc/pve/local";
    }
    return @found;
}
