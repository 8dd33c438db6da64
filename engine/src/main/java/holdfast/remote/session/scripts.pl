# requires: files programs
# Runs the Perl probes in forks of one interpreter, because starting Perl costs a node more than most of the probes do.
# Arguments: the output directory, the word that ends a script's arguments; then for each script its name, timeout in
# seconds, $before, body, "--", arguments, and that word. The parts of the library that the scripts require precede this
# text. A script sees none of the variables below.
sub run { eval $_[0]; if ($@) { print STDERR $@; exit 255 } exit 0 }
my ($folder, $end, @rest) = @ARGV;

# A section on the script's standard error reports that a program reached its time limit, unless that is expected.
my $errors;
sub note_timeout {
    my @result = @_;
    syswrite $errors, "\n#: limit\n#= 124\n" if $result[1] == 124 && !$ENV{HOLDFAST_EXPECTS_TIMEOUT};
    return @result[0, 1];
}

# Several scripts run the same sshd, systemctl or ss command. The first runs it, and the others wait for its output.
my $output = \&output;
local *output = sub {
    my @command = @_;
    # A function that runs with a limit may call output again, and finds that limit already scaled.
    my $limit = $::time_limit && $::time_limit != ($::scaled // 0) ? $::time_limit * ($ENV{HOLDFAST_TIME_FACTOR} // 1) : $::time_limit;
    local ($::time_limit, $::scaled) = ($limit, $limit);
    return note_timeout($output->(@command)) if $::time_limit || "@command" !~ /^(?:sshd -T|systemctl show|ss) /;
    my $name = join("\n", @command) =~ s{([/%])}{sprintf "%%%x", ord $1}ger;
    open(my $shared, "+>>", "$folder/$name.shared") or return $output->(@command);
    flock($shared, 2) or return $output->(@command);
    my @result = (slurp("$folder/$name.shared") // "") =~ /\A(.*)\0(\d+)\z/s;
    syswrite $shared, join "\0", @result = $output->(@command) unless @result;
    close $shared;
    return @result[0, 1];
};

my (%name, %limit, %over);
while (@rest) {
    my ($name, $limit, $before, $text) = splice @rest, 0, 5;
    my @arguments;
    while (($_ = shift @rest) ne $end) { push @arguments, $_ }
    open(my $out, ">", "$folder/$name.o") && open(my $err, ">", "$folder/$name.e") or next;
    my $child = fork;
    if (!defined $child) { print $err "cannot fork: $!\n"; close $err; status($name, 1); next }
    if (!$child) {
        open(STDOUT, ">&", $out) && open(STDERR, ">&", $err) or exit 1;
        close $out;
        $errors = $err;
        $ENV{before} = $before if $before ne "";
        @ARGV = @arguments;
        run($text);
    }
    ($name{$child}, $limit{$child}) = ($name, time + $limit);
}

sub status {
    my ($name, $status) = @_;
    open(my $file, ">", "$folder/$name.r") or return;
    print $file "$status\n";
}

# Kills timed-out scripts and their descendants, parents first. Abandons those that cannot be killed (as with a hung
# /etc/pve).
sub look {
    for my $child (keys %name) {
        next if time < $limit{$child};
        if ($over{$child}++) { delete $name{$child}; next }
        my @all = $child;
        for (my $i = 0; $i < @all; $i++) {
            open(my $in, "<", "/proc/$all[$i]/task/$all[$i]/children") or next;
            push @all, split ' ', <$in> // "";
        }
        kill KILL => @all;
    }
    exit 0 unless %name;
    alarm 1;
}
$SIG{ALRM} = \&look;
alarm 1;
while (%name) {
    my $child = waitpid -1, 0;
    last if $child < 0;
    my $name = $name{$child} // next;
    # Write the status first, because look exits once no script remains.
    status($name, $? & 127 ? 128 + ($? & 127) : $? >> 8);
    delete $name{$child};
}
