# requires: sections files programs etc-pve
# Prints what ties a guest to this member's hardware and mounts, and how its guests start.
my ($processor) = split /\n\n/, needed("/proc/cpuinfo");
my %cpu = ($processor // "") =~ /^(\w+(?: \w+)?)[ \t]*: (.*)/mg;
section("model", join " ", map { $cpu{$_} // () } "vendor_id", "cpu family", "model", "CPU implementer", "CPU part");
section("flags", $cpu{flags} // $cpu{Features});
my %types = needed("/proc/self/mounts") =~ /^\S+ (\S+) (\S+)/mg;

# The mount point that contains a path, or nothing if the path does not exist. A network mount is not entered, because it may hang.
sub mount_of {
    my ($path) = @_;
    my $mount = $path;
    $mount =~ s{/[^/]*$}{} while length $mount && !$types{$mount};
    return $mount if ($types{$mount} // "") =~ /^(?:nfs|cifs|smb|ceph|fuse|autofs)/;
    return -e ($path =~ s/\\040/ /gr) ? $mount || "/" : ();
}

# The lines of a configuration file, without snapshots and pending changes. A migration can move the file at any time (ENOENT).
sub current {
    my ($file) = @_;
    my ($text) = split /^\[/m, slurp($file) // ($! == 2 ? "" : give_up("$file: $!")), 2;
    return split /\n/, $text // "";
}

# The paths that a container needs on any member: raw mount entries, and bind mounts that are marked as shared.
sub sources {
    my (@lines) = @_;
    my @entries = grep { !/\boptional\b/ } map { m{^lxc\.mount\.entry\s*[:=]\s*(/.*)} } @lines;
    return (map { (split)[0] } @entries), map { /\bshared=1\b/ && m{^mp\d+:(?:\s*|.*\bvolume=)(/[^,]*)} ? $1 =~ s/ /\\040/gr : () } @lines;
}

sub configured {
    mounted();
    my %paths = map { ($_ => 1) } map { sources(current($_)) } glob "/etc/pve/nodes/*/lxc/*.conf";
    my $rows = "";
    for my $path (sort keys %paths) { $rows .= "$path $_\n" for mount_of($path) }
    section("paths", $rows);
    my %like_host = map { /^cpu-model:\s*(\S+).*^\s+reported-model\s+(?:host|max)\s*$/ms ? ("custom-$1" => 1) : () } split /\n\s*\n/, needed("/etc/pve/virtual-guest/cpu-models.conf");
    $rows = "";
    for my $file (glob "/etc/pve/local/qemu-server/*.conf /etc/pve/local/lxc/*.conf") {
        my ($directory, $number) = $file =~ m{([^/]+)/(\d+)\.conf$} or next;
        my $guest = ($directory eq "lxc" ? "ct:" : "vm:") . $number;
        my @lines = current($file);
        $rows .= "$guest mount $_\n" for sources(@lines);
        for (@lines) {
            if (my ($key, $value) = /^(startup|onboot|template|lock):\s*(\S+)/) { $rows .= "$guest $key $value\n" }
            my ($type) = /^cpu:\s*(?:\S*,)?(?:cputype=)?([\w.-]+)(?:,|\s*$)/ or next;
            $rows .= "$guest cpu host\n" if $type =~ /^(?:host|max)$/ || $like_host{$type};
        }
    }
    section("guests", $rows);
    return section("finished");
}
$time_limit = 2;
# Without buffering, an error follows the last complete section.
my ($text, $status) = output(sub { local $| = 1; configured() });
give_up($status == 124 ? "timed out" : $text =~ s/.*^#= \d+\n//msr) if $status;
print $text;
