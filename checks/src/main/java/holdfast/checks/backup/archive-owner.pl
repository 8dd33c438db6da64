# requires: files programs
# Determines whether a backup belongs to another guest with the same ID, such as that of a second host on the same share.

# The node's backup tasks, each guest's latest creation, restore or destruction, and the start of the oldest task.
my (@backup_tasks, %guest_event, $first_task);
sub read_tasks {
    for my $line (map { split /\n/, slurp($_) // "" } "/var/log/pve/tasks/index.1", "/var/log/pve/tasks/index") {
        my ($task, $end, $result) = $line =~ m{^(UPID:[^\s/]+) ([0-9A-F]{8}) (.*)} or next;
        my ($start, $kind, $guest) = $task =~ /^(?:[^:]+:){4}([0-9A-F]{8}):(\w+):(\d*):/ or next;
        $first_task //= hex $start;
        push @backup_tasks, { start => hex $start, end => hex $end, log => "/var/log/pve/tasks/" . substr($start, -1) . "/$task" } if $kind eq "vzdump";
        $guest_event{$guest} = { time => hex $start, kind => $kind } if $kind =~ /^(?:vz|qm)(?:create|restore|destroy)$/ && $result =~ /^(?:OK|WARNINGS)/;
    }
    return;
}

# Whether this node has logged that it wrote the backup (pve-manager, PVE/VZDump.pm).
my %archives_in_log;
sub is_logged {
    my ($backup) = @_;
    my @tasks = grep { $_->{start} <= $backup->{time} && $backup->{time} <= $_->{end} } @backup_tasks;
    for my $log ("/var/log/vzdump/$backup->{type}-$backup->{guest}.log", map { $_->{log} } @tasks) {
        $archives_in_log{$log} //= [(slurp($log) // "") =~ /INFO: creating .*archive '(.*)'/g];
        my $name = $backup->{volume} =~ s{^[^:]*:backup/}{}r;
        return 1 if grep { $_ eq $name || substr($_, -1 - length $name) eq "/$name" } @{ $archives_in_log{$log} };
    }
    return 0;
}

# What identifies the guest in a configuration. The hardware is its MAC addresses and its SMBIOS UUID.
sub identity {
    my ($text) = @_;
    $text =~ s/^\[.*//ms;
    my @hardware = map { /\b((?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?<=uuid=)[0-9a-f-]{36})\b/gi } $text =~ /^(?:net\d+|smbios1):(.*)/mg;
    return {
        name => ($text =~ /^(?:host)?name:\s*(\S+)/m)[0] // "",
        created => ($text =~ /^meta:.*\bctime=(\d+)/m)[0] // 0,
        hardware => { map { (lc, 1) } @hardware },
    };
}

my $factor = $ENV{HOLDFAST_TIME_FACTOR} // 1;
my $deadline = time + 25 * $factor;

# The identity of the guest in a backup, or nothing if it cannot be read in time. pvesm is expensive, so tar is preferred.
sub archived_identity {
    my ($backup) = @_;
    # output multiplies the limit by the factor.
    local $time_limit = ($deadline - time) / $factor;
    return if $time_limit <= 0;
    my @command = $backup->{type} eq "lxc" && $backup->{file}
        ? ("tar", "-xOf", $backup->{file}, "--occurrence", "./etc/vzdump/pct.conf")
        : ("pvesm", "extractconfig", $backup->{volume});
    my ($text, $failed) = output(@command);
    return $failed ? () : identity($text);
}

# Whether the node's logs or the backup's notes show that it is the guest's own, so that it need not be opened.
sub is_known_own {
    my ($backup, $guest) = @_;
    my $event = $guest_event{ $backup->{guest} };
    # A restore can give the guest a new name and new hardware.
    return scalar $event->{kind} =~ /restore/ if $event && $event->{time} > $backup->{time};
    # The log of a migrated guest's backup is on another member.
    return is_logged($backup) || (-e "/etc/pve/corosync.conf" && $guest->{name} ne "" && $backup->{notes} eq $guest->{name});
}

# Returns nothing if the backup cannot be opened. A new name alone is no evidence, and neither is new hardware alone.
sub is_foreign {
    my ($backup, $guest) = @_;
    my $archived = archived_identity($backup) or return;
    my @hardware = keys %{ $archived->{hardware} };
    return 0 if grep { $guest->{hardware}{$_} } @hardware;
    return 0 if !@hardware && !%{ $guest->{hardware} };
    return 1 if $archived->{name} ne $guest->{name};
    return $archived->{created} != $guest->{created} if $archived->{created} && $guest->{created};
    # A standalone node whose tasks go back far enough would have logged its own backup.
    return !-e "/etc/pve/corosync.conf" && defined $first_task && $first_task < $backup->{time};
}
