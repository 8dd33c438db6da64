# Functions shared by all Perl scripts: printing sections, reading files and running programs.
# No modules are used: loading one costs a node more than most probes do.
sub section { my ($name, $text, $status) = @_; print "#: $name\n", $text // "", "\n#= ", $status // 0, "\n" }
# Prints the node's clocks as sections on standard error, which is always sent; on standard output they would make every
# output differ. Call this last, because the first line of standard error is used as the error message.
sub clocks { my $out = select STDERR; print "\n"; contents("uptime", "/proc/uptime"); section("now", time); select $out }
sub absent { print "#: $_[0]\n#= 44\n" }
sub give_up { my ($why, $status) = @_; print STDERR "$why\n"; exit($status // 1) }
# Returns the raw bytes of a file, or nothing if it cannot be read.
sub slurp { my ($file) = @_; open(my $in, "<:raw", $file) or return; local $/; my $text = <$in>; close($in) or return; return $text // "" }
# Like slurp, but a missing file is empty and an unreadable one ends the script.
sub needed { my ($file) = @_; return "" unless -e $file; return slurp($file) // give_up("$file: $!") }
# Prints a file as a section, optionally filtered through a function.
sub contents {
    my ($name, $file, $reduced) = @_;
    return absent($name) unless -e $file;
    my $text = slurp($file);
    return section($name, "$file: $!", 1) unless defined $text;
    section($name, $reduced ? eval { $reduced->($text) } // return section($name, $@, 1) : $text);
}
# For a daily probe, before it prints anything: exits if these files (or texts, given by reference) are unchanged since the cached output.
sub inputs {
    my $sum = 0;
    for my $input (@_) {
        my $state = ref $input ? $$input : join " ", $input, (stat $input)[1, 2, 4, 7, 9, 10];
        $sum = ($sum * 257 + $_) % 35184372088777 for unpack "C*", "$state\n";
    }
    exit 76 if defined $ENV{before} && $ENV{before} =~ s/^inputs=(\d+) ?// && $1 == $sum;
    section("inputs", $sum);
}
# The PIDs of all processes with a matching name, including those in containers.
sub processes {
    my ($named) = @_;
    opendir(my $all, "/proc") or give_up("/proc: $!");
    return grep { /^\d+$/ && (slurp("/proc/$_/comm") // "") =~ /^(?:$named)$/ } readdir $all;
}
sub installed { my ($program) = @_; return grep { -x "$_/$program" } split /:/, $ENV{PATH} // "" }
# Returns the combined output and status of a program, or of a function run in a child process. After $time_limit seconds
# the child is killed and not waited for: a process on a hung file system cannot exit.
our $time_limit;
sub output {
    my @command = @_;
    pipe(my $in, my $out) or give_up("cannot create a pipe: $!");
    my $child = fork() // give_up("cannot fork: $!");
    if (!$child) {
        close($in);
        open(STDOUT, ">&", $out);
        open(STDERR, ">&", $out);
        if (ref $command[0]) { $command[0]->(); exit 0 }
        no warnings "exec";
        exec { $command[0] } @command;
        print "$command[0]: not found\n";
        exit 127;
    }
    close($out);
    my ($text, $until) = ("", time + ($time_limit // 0));
    while (1) {
        if ($time_limit) {
            vec(my $ready = "", fileno($in), 1) = 1;
            if (time > $until || !select($ready, undef, undef, $until - time + 1)) { kill KILL => $child; return ($text, 124) }
        }
        sysread($in, $text, 65536, length $text) or last;
    }
    waitpid($child, 0);
    return ($text, $? & 127 ? 128 + ($? & 127) : $? >> 8);
}
# Prints a program's output as a section.
sub command_section { my ($name, @command) = @_; section($name, output(@command)) }
# Returns all rows of a name service database such as passwd, and whether the list is complete: getent may not enumerate
# a directory service.
sub rows_of {
    my ($database) = @_;
    my ($sources) = (slurp("/etc/nsswitch.conf") // "") =~ /^$database:\s*(.*)/m;
    my $local = ($sources // "files") =~ /^(?:(?:files|compat|systemd|mymachines|\[[^\]]*\])\s*)+$/;
    my ($rows, $failed) = $local && defined $sources ? (slurp("/etc/$database"), 0) : output("getent", $database);
    return ($rows, $local) if defined $rows && !$failed;
    return (slurp("/etc/$database") // "", 0);
}
# All addresses of the node itself, IPv6 ones in their short form.
sub own_addresses {
    my @own = (slurp("/proc/net/fib_trie") // "") =~ /\|-- (\S+)\n\s+\/32 host LOCAL/g;
    for ((slurp("/proc/net/if_inet6") // "") =~ /^([0-9a-f]{32}) /mg) {
        my $address = join ":", map { sprintf "%x", hex } /(....)/g;
        my ($zeros) = sort { length $b <=> length $a } $address =~ /(?:^|:)(0(?::0)+)(?=:|$)/g;
        $address =~ s/(?:^|:)\Q$zeros\E(?::|$)/::/ if defined $zeros;
        push @own, $address;
    }
    return @own;
}
