# requires: files directories programs fact-rows
# Arguments: module names with underscores. Prints for each what modprobe would do, the lines that configure it, and
# whether it is loaded and in use.
my $tree = "/lib/modules/" . ((slurp("/proc/sys/kernel/osrelease") // "") =~ s/\n//r);
my $loaded = slurp("/proc/modules");
my $index = slurp("$tree/modules.builtin");
my $options = (slurp("/proc/cmdline") // "") =~ tr/-/_/r;
my %asked = map { $_ => 1 } @ARGV;
my %built_in = map { tr/-/_/r => 1 } ($index // "") =~ m{([^/\n]+)\.ko$}mg;

sub configuration {
    my %file = ("modules.softdep" => "$tree/modules.softdep");
    for my $directory ("/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib") {
        $file{$_} //= "$directory/modprobe.d/$_" for grep { /\.conf\z/ } entries("$directory/modprobe.d");
    }
    my %lines;
    for my $file (grep { -f } map { $file{$_} } sort keys %file) {
        my $number = 0;
        for (split /\n/, needed($file)) {
            $number++;
            my ($command, $name) = /^\s*(install|blacklist|softdep)\s+(\S+)/ or next;
            push @{ $lines{ $name =~ tr/-/_/r } }, [$command, $file, $number];
        }
    }
    return %lines;
}

# One modprobe resolves all names. Its output does not say where a module ends, so a built-in module separates them.
sub resolution {
    my ($mark) = grep { !$asked{$_} } ($index // "") =~ m{^kernel/(?:fs|net|mm)/(?:\S+/)?(\w+)\.ko$}mg;
    return "$tree has no list of modules: the running kernel may have been removed" unless $mark;
    my ($text) = output("modprobe", "--show-depends", "--all", "--", map { ($_, $mark) } @ARGV);
    $text =~ s/modprobe: WARNING: Module \S+ not found.*\n//g;
    $text =~ s/libkmod: .* ignoring bad line.*\n//g;
    my @parts = split /^builtin $mark\n/m, $text, -1;
    return "unexpected output from modprobe: " . substr $text, 0, 200 if @parts != @ARGV + 1 || $parts[-1] ne "";
    return ("", map { $ARGV[$_] => $parts[$_] } 0 .. $#ARGV);
}

# A driver has no reference count for the devices that it serves.
sub has_devices {
    my ($name) = @_;
    for my $driver (map { "/sys/module/$name/drivers/$_" } entries("/sys/module/$name/drivers")) {
        return 1 if grep { $_ ne "module" && -l "$driver/$_" } entries($driver);
    }
    return 0;
}

my %lines = configuration();
my ($failure, %steps) = resolution();
each_subject(sub {
    my ($name) = @_;
    die "/proc/modules cannot be read\n" unless defined $loaded;
    die "$failure\n" if $failure;
    row("built-in") if $built_in{$name};
    if (my @use = $loaded =~ /^\Q$name\E \d+ (\S+) (\S+)/m) { row("loaded", @use, has_devices($name)) }
    row(@$_) for @{ $lines{$name} // [] };
    row("blacklist", "/proc/cmdline", 1) if $options =~ /(?:^|\s)modprobe\.blacklist=(?:\S*,)?\Q$name\E(?:[,\s]|$)/;
    row("forbidden") if $options =~ /(?:^|\s)module_blacklist=(?:\S*,)?\Q$name\E(?:[,\s]|$)/;
    # Module options can contain passwords.
    row("step", s/^(insmod \S+).*/$1/r) for split /\n/, $steps{$name};
});
