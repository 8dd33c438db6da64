# requires: sections fact-rows
# Runs commands, a few at a time. Each subject is a time limit in seconds, a space, and shell text.
# Row: exit status, standard output, standard error.
my $factor = $ENV{HOLDFAST_TIME_FACTOR} // 1;
my ($parallel, $last_start, $most) = (8, time + 30 * $factor, 65_536);
my @waiting = @ARGV;
my %running;

# Results are printed in the order of the subjects, so that nodes with equal results have identical output.
my @unprinted = @ARGV;
my %ended;

sub print_results {
    while (@unprinted && $ended{ $unprinted[0] }) {
        my $subject = shift @unprinted;
        subject($subject, $ended{$subject});
    }
    return;
}

# Reports a time limit with the status of timeout(1), and returns the message.
sub late {
    my ($why) = @_;
    print {*STDERR} "\n#: limit\n#= 124\n";
    return $why;
}

sub start_command {
    my ($subject) = @_;
    my ($limit, $command) = split / /, $subject, 2;
    $limit *= $factor;
    pipe(my $out, my $child_out) or give_up("cannot create a pipe: $!");
    pipe(my $err, my $child_err) or give_up("cannot create a pipe: $!");
    my $pid = fork() // give_up("cannot fork: $!");
    if (!$pid) {
        # Its own process group, so that a timeout also ends the programs that it started.
        setpgrp;
        chdir "/";
        open(STDOUT, ">&", $child_out) or exit 127;
        open(STDERR, ">&", $child_err) or exit 127;
        exec "/bin/sh", "-c", $command or exit 127;
    }
    $running{$pid} = { subject => $subject, limit => $limit, until => time + $limit, pipes => [$out, $err], texts => ["", ""] };
    return;
}

sub end_command {
    my ($pid, $why, $status) = @_;
    my $job = delete $running{$pid};
    $job->{pipes} = [];
    kill KILL => -$pid, $pid if $why;
    $ended{ $job->{subject} } = sub { die "$why\n" if $why; row($status, $job->{texts}[0], substr $job->{texts}[1], 0, 2000) };
    return;
}

sub advance {
    my ($pid, $ready) = @_;
    my ($pipes, $texts, $until, $limit) = @{ $running{$pid} }{qw(pipes texts until limit)};
    for my $i (grep { $pipes->[$_] && vec $ready, fileno $pipes->[$_], 1 } 0, 1) {
        sysread($pipes->[$i], $texts->[$i], $most, length $texts->[$i]) or $pipes->[$i] = undef;
    }
    return end_command($pid, "the output exceeds 64 KiB") if grep { length > $most } @$texts;
    # The flag 1 is WNOHANG.
    return end_command($pid, "", $? & 127 ? 128 + ($? & 127) : $? >> 8) if !grep({ $_ } @$pipes) && waitpid($pid, 1);
    return end_command($pid, late("it timed out after $limit s")) if time > $until;
    return;
}

while (@waiting || %running) {
    start_command(shift @waiting) while @waiting && keys %running < $parallel && time <= $last_start;
    $ended{ shift @waiting } = sub { die late("it was not started, because other commands took too long") . "\n" } while @waiting && time > $last_start;
    my ($ready, $pause) = ("", 0.2);
    for my $job (values %running) {
        my @open = grep { $_ } @{ $job->{pipes} };
        vec($ready, fileno $_, 1) = 1 for @open;
        $pause = 0.002 unless @open;
    }
    $ready = "" if %running && select($ready, undef, undef, $pause) < 1;
    advance($_, $ready) for keys %running;
    print_results();
}
