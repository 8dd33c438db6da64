# requires: sections files programs apt-query ./config-files
# Reads which package ships a file, and where a package is from.
require Digest::MD5;

sub in_usr { my ($path) = @_; return $path =~ s{^/lib/}{/usr/lib/}r }

# Returns the versions of the installed packages, and for each matching path its package and MD5 sum. Links have no sum.
sub shipped_files {
    my ($watched) = @_;
    my (%version, %shipped, %diverted);
    my @diversions = split /\n/, needed("/var/lib/dpkg/diversions");
    while (my ($from, @to) = splice @diversions, 0, 3) { $diverted{$from} = \@to }
    for my $entry (split /\n\n/, needed("/var/lib/dpkg/status")) {
        my ($name) = $entry =~ /^Package: (\S+)/m or next;
        next if $entry =~ /\nStatus: \S+ \S+ not-installed/;
        $version{$name} = $entry =~ /\nStatus: \S+ \S+ config-files/ ? "removed" : $entry =~ /\nVersion: (\S+)/ ? $1 : "0";
        my $info = "/var/lib/dpkg/info/$name" . ($entry =~ /\nArchitecture: (\S+)\nMulti-Arch: same/ ? ":$1" : "");
        my @paths = (slurp("$info.list") // "") =~ /\n($watched.*)/g or next;
        my %sum = $entry =~ m{^ (/\S+) ([0-9a-f]{32})}mg;
        my $sums = needed("$info.md5sums");
        for my $path (@paths) {
            my $at = $sum{$path} ? -1 : index $sums, "  " . substr($path, 1) . "\n";
            my $place = $diverted{$path} && $diverted{$path}[1] ne $name ? $diverted{$path}[0] : $path;
            $shipped{ in_usr($place) } = [$name, $at < 32 ? $sum{$path} : substr $sums, $at - 32, 32];
        }
    }
    return (\%version, { ucf_files($watched), %shipped });
}

sub ucf_files {
    my ($watched) = @_;
    my ($owner, $sum) = map { +{ reverse needed("/var/lib/ucf/$_") =~ /^(\S+)[ \t]+($watched\S*)/mg } } qw(registry hashfile);
    return map { $_ => [$owner->{$_}, $sum->{$_}] } grep { $sum->{$_} } keys %$owner;
}

sub is_unmodified {
    my ($path, $sum) = @_;
    return -l $path ? !$sum : $sum && -f _ && -s _ < 2**25 && Digest::MD5::md5_hex(needed($path)) eq $sum;
}

# Returns those of the packages that a repository offers in the installed version or, as Debian drops old ones, a later one.
# Returns nothing if apt fails.
sub offered {
    my @names = @_;
    local $time_limit = 8;
    local $ENV{HOLDFAST_EXPECTS_TIMEOUT} = 1;
    my ($text, $failed) = apt_query("apt-cache", "policy", "--", @names);
    return if $failed;
    my %table = $text =~ /^([^\s:]+)\S*:\n((?: .*\n)*)/mg;
    return { map { $_ => 1 } grep { ($table{$_} // "") =~ s/(\n \*{3} .*?\n) {5}\S.*/$1/sr =~ / Packages$/m } @names };
}

# The text of a log and of its rotated copies, the oldest first.
sub package_log {
    my ($log) = @_;
    my @files = grep { -f } (map { ("$log.$_.gz", "$log.$_") } reverse 1 .. 12), $log;
    return join "", map { slurp($_) // "" } @files if !grep { /\.gz\z/ } @files;
    local $time_limit = 4;
    return (output("gzip", "-dcf", "--", @files))[0];
}

# For each "PACKAGE VERSION" in apt's history, whether the last command that installed it names a package file.
sub installed_by_apt {
    my ($history) = @_;
    my %names_file;
    for my $entry (split /\n\n/, $history) {
        my $has_file = $entry =~ /^Commandline: .*\.deb(?: |$)/m;
        my $list = join " ", $entry =~ /^(?:Install|Upgrade|Reinstall|Downgrade): (.*)/mg;
        while ($list =~ /([^\s:]+)\S* \((?:[^,)]*, (?=\d))?([^,)]*)(, automatic)?\)/g) { $names_file{"$1 $2"} = $has_file && !$3 }
    }
    return %names_file;
}

# For each "PACKAGE VERSION", whether it was last installed from a file: with "dpkg -i", by such an apt command, or without
# apt at a time that apt's history covers.
sub installed_from_files {
    my $history = package_log("/var/log/apt/history.log");
    my %by_apt = installed_by_apt($history);
    my $covered_since = join " ", $history =~ /^Start-Date: (\S+) +(\S+)/m;
    my $actions = package_log("/var/log/dpkg.log");
    my (%by_dpkg, $is_direct);
    my $unpacking = qr/(?:install|upgrade) ([^\s:]+)\S* \S+ (\S+)/;
    while ($actions =~ /^(\S+ \S+) (?:startup \S+ (\S+)|$unpacking)$/mg) {
        if (defined $2) { $is_direct = $2 eq "install" }
        else { $by_dpkg{"$3 $4"} = $is_direct || ($by_apt{"$3 $4"} // ($covered_since && $1 ge $covered_since)) }
    }
    return { %by_apt, %by_dpkg };
}

# Returns the sets of the packages that are offered, and of those that were installed from a file.
# The section is the next scan's "before": a digest of the question, and one bit for each package and set.
sub package_sources {
    my ($version, @names) = @_;
    my $question = Digest::MD5::md5_hex(join " ", @names, @$version{@names}, inside("/var/lib/apt/lists"), (stat "/var/lib/dpkg/status")[9] // ());
    my ($bits) = ($ENV{before} // "") =~ /^$question ([0-9a-f]+)\z/;
    if (!defined $bits && @names) {
        my $from_file = installed_from_files();
        my @from_file = grep { $from_file->{"$_ $version->{$_}"} } @names;
        my $offered = offered(@names) // return ({}, { map { $_ => 1 } @from_file });
        $bits = unpack "H*", pack "B*", join "", map { $_ ? 1 : 0 } @$offered{@names}, map { $from_file->{"$_ $version->{$_}"} } @names;
    }
    section("offered", "$question " . ($bits //= ""));
    my @flags = split //, unpack "B*", pack "H*", $bits;
    my (%offered, %from_file);
    @offered{@names} = splice @flags, 0, scalar @names;
    @from_file{@names} = @flags;
    return (\%offered, \%from_file);
}
