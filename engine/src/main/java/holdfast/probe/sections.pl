# What scripts of ours in Perl have in common: sections as the shell's function prints them, files, and other programs.
# Modules are left out: to load one costs a node more than most of what is asked there.
sub section { my ($name, $text, $status) = @_; print "#: $name\n", $text // "", "\n#= ", $status // 0, "\n" }
# The node's clocks as sections on standard error, which is always sent: with them the output would never be as before. Last of all,
# since what stands there first is taken for a script's complaint.
sub clocks { my $out = select STDERR; print "\n"; contents("uptime", "/proc/uptime"); section("now", time); select $out }
sub absent { print "#: $_[0]\n#= 44\n" }
sub give_up { my ($why, $status) = @_; print STDERR "$why\n"; exit($status // 1) }
# A file as it stands there, a character for each byte; nothing where it cannot be read.
sub slurp { my ($file) = @_; open(my $in, "<:raw", $file) or return; local $/; my $text = <$in>; close($in) or return; return $text // "" }
# The same for a file that may be absent, and then is empty; one that cannot be read ends the script.
sub needed { my ($file) = @_; return "" unless -e $file; return slurp($file) // give_up("$file: $!") }
# A file as a section, or what a function makes of its text.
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
# The numbers of all processes with such a name, those of containers among them.
sub processes {
    my ($named) = @_;
    opendir(my $all, "/proc") or give_up("/proc: $!");
    return grep { /^\d+$/ && (slurp("/proc/$_/comm") // "") =~ /^(?:$named)$/ } readdir $all;
}
sub installed { my ($program) = @_; return grep { -x "$_/$program" } split /:/, $ENV{PATH} // "" }
# What a program says, its complaints included, and its status; or what a function prints in a process of its own. After
# $patience seconds it is ended, and not waited for: a hung file system lets nobody go.
our $patience;
sub output {
    my @command = @_;
    pipe(my $in, my $out) or give_up("no pipe: $!");
    my $child = fork() // give_up("no process: $!");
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
    my ($text, $until) = ("", time + ($patience // 0));
    while (1) {
        if ($patience) {
            vec(my $ready = "", fileno($in), 1) = 1;
            if (time > $until || !select($ready, undef, undef, $until - time + 1)) { kill KILL => $child; return ($text, 124) }
        }
        sysread($in, $text, 65536, length $text) or last;
    }
    waitpid($child, 0);
    return ($text, $? & 127 ? 128 + ($? & 127) : $? >> 8);
}
# A program's words as a section.
sub told { my ($name, @command) = @_; section($name, output(@command)) }
# All rows of a database of names, such as passwd, and whether these are all that there are: getent need not list what a directory keeps.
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
