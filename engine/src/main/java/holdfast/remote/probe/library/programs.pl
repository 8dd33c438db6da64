# requires: sections
# Runs programs.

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
        open(STDOUT, ">&", $out) or exit 127;
        open(STDERR, ">&", $out) or exit 127;
        if (ref $command[0]) { $command[0]->(); exit 0 }
        exec { $command[0] } @command or print "$command[0]: not found\n";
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
sub command_section { my ($name, @command) = @_; return section($name, output(@command)) }
