# requires: sections files programs
# Counts failed SSH and Proxmox VE API logins in the journal. Arguments: the number of hours, and an address to ignore.
# A password may have been typed as a user name, so only the names of existing users leave the node.
my ($hours, $test_address) = @ARGV;
my ($most, $many) = (1_000_000, 100);
installed("journalctl") or give_up("journalctl is not installed", 127);
my %known = map { $_ => 1 } map { (split /:/)[0] } split /\n/, slurp("/etc/passwd") // "";

# journalctl applies its limit after the pattern. The newest lines come first and without a buffer, in case time runs out.
# Any user can log a line as sshd, so only lines from root and pveproxy's user count.
my $wanted = "^(?:(?:Accepted|Failed) (?:password|keyboard)|Invalid user|(?:Connection|Disconnect)[a-z ]* (?:invalid|authenticating) user|authentication failure|<root\@pam> successful auth)";
my ($journal, $status) = do {
    local $time_limit = 40;
    output(qw(stdbuf -oL journalctl -q --no-pager -r -o short-unix --since), "-${hours}h", "--grep", $wanted, "-n", $most, "_UID=0", "_UID=33", map { ("-t", $_) } "sshd", "sshd-session", "pvedaemon", "pveproxy");
};
# Status 1 without a message says that no line matches.
give_up("journalctl ended with status $status") if $status && $status != 124 && ($status != 1 || $journal ne "");
my $is_cut = $status == 124 || $journal =~ tr/\n// >= $most;
my $end = rindex($journal, "\n");
# Returns the oldest line that has not been read yet. A list of all lines would take several times their size.
sub next_line {
    return if $end < 0;
    my $start = $end ? rindex($journal, "\n", $end - 1) : -1;
    (my $line, $end) = (substr($journal, $start + 1, $end - $start - 1), $start);
    return $line;
}
my (%failed, $since);
while (defined(my $line = next_line())) { $failed{$1} = 1 if $line =~ /^\S+ \S+ [a-z-]+\[(\d+)\]: Failed (?:password|keyboard)/ }
$end = rindex($journal, "\n");
my (%count, %first, %last, %tried, %row, %broken, %unstopped, %guessed, %unrecognized, $tickets, $has_log);
# The addresses that received a ticket in the three seconds from this time on. The journal has no address for a successful API login.
# The web interface gets status 200 for a failure, too, but a much shorter response.
sub ticket_holders {
    my ($time) = @_;
    if (!$tickets) {
        $tickets = {};
        for my $file (map { "/var/log/pveproxy/access.log$_" } ".1", "") {
            open(my $log, "<", $file) or next;
            $has_log = 1;
            while (my $line = <$log>) {
                next if index($line, "/access/ticket") < 0;
                my ($address, $when, $length) = $line =~ m{^(?:::ffff:)?(\S+) - \S+ \[(\S+) \S+ "POST /api2/\w+/access/ticket[ ?/].*" 200 (\d+)$} or next;
                $tickets->{$when}{$address} = 1 if $length > 300;
            }
        }
    }
    return map {
        my @at = localtime($time + $_);
        keys %{$tickets->{sprintf "%02d/%02d/%04d:%02d:%02d:%02d", $at[3], $at[4] + 1, $at[5] + 1900, @at[2, 1, 0]} // {}};
    } 0 .. 2;
}
while (defined(my $line = next_line())) {
    my ($time, $program, $pid, $printed) = $line =~ /^(\d+)\.\d+ \S+ ([a-z-]+)\[(\d+)\]: (.*)/ or next;
    $since //= $time;
    my ($kind, $user, $address, $worked);
    if ($program =~ /^sshd/) {
        $kind = "ssh";
        # The client chooses the user name, so only the last address in a line is genuine.
        if ($printed =~ /^Accepted (?:password|keyboard-interactive\/pam) for (.*) from (\S+) port \d+(?: ssh2)?$/) { ($user, $address, $worked) = ($1, $2, 1) }
        elsif ($printed =~ /^Failed (?:password|keyboard-interactive\/pam) for (?:invalid user )?(.*) from (\S+) port \d+(?: ssh2)?$/) { ($user, $address) = ($1, $2) }
        # If password logins are disabled, an attempt appears as a connection that closes early.
        elsif ($printed =~ /^(?:Invalid user (.*) from|(?:Connection closed by|Connection reset by|Disconnected from|Disconnecting) (?:invalid|authenticating) user (.*)) (\S+) port \d+(?:: Too many authentication failures)?(?: \[preauth\])?$/) {
            ($user, $address) = ($1 // $2, $3);
            next if $failed{$pid} || $tried{$pid}++;
        } else { $unrecognized{"$program: $1"}++ if $printed =~ /^((?:Accepted|Failed) (?:password|keyboard-interactive))/; next }
    } elsif ($printed =~ /^authentication failure; rhost=(?:::ffff:)?(\S+) user=(.*) msg=/) { ($kind, $address, $user) = ("api", $1, $2) }
    elsif ($printed =~ /^<root\@pam> successful auth for user '(.*)'$/) { ($kind, $address, $user, $worked) = ("api", "-", $1, 1) }
    # A browser with an expired ticket is not guessing. Every other rejection by pveproxy concerns a token or its user.
    elsif ($printed =~ /^authentication failure: /) {
        next if $printed =~ s/'[^']*'//gr =~ /ticket|csrf/i;
        ($kind, $address, $user) = ("token", "-", "-");
    }
    else { $unrecognized{"$program: authentication failure"}++ if $printed =~ /^authentication failure/; next }
    next if $address eq $test_address || $address !~ /^(?:-|[0-9a-fA-F.:]+(?:%\w+)?)$/;
    if ($kind eq "api" && !$known{"root\@pam"}) {
        # Reading the file may hang. User names are then omitted.
        local $time_limit = 4;
        my ($users) = output(sub { print slurp("/etc/pve/user.cfg") // "" });
        $known{$_} = 1 for "root\@pam", $users =~ /^user:([^:]+):/mg;
    }
    $user = "-" unless $known{$user};
    my $who = "$kind\t$address";
    if ($worked && $kind eq "api") {
        my %before = map { $_ => scalar grep { $_ > $time - 3600 } @{$row{"api\t$_"} // []} } keys %guessed;
        my @suspects = grep { $before{$_} >= 10 } keys %before or next;
        # Opening a console logs the same line, but gets no ticket. Without the access log, a success counts for the addresses that failed for the same user.
        my %holders = map { $_ => 1 } ticket_holders($time);
        for (grep { $has_log ? $holders{$_} : $guessed{$_}{$user} } @suspects) {
            $broken{"$user\t$_\t$time"} = $before{$_};
            delete $row{"api\t$_"};
            delete $guessed{$_};
        }
        next;
    }
    if ($worked) {
        # Many failures in the preceding hour suggest that the password was guessed.
        my $before = grep { $_ > $time - 3600 } @{$row{$who} // []};
        $broken{"$user\t$address\t$time"} = $before if $before >= 10;
        delete $row{$who};
        next;
    }
    if ($address ne "-") {
        my $row = $row{$who} //= [];
        push @$row, $time;
        shift @$row while @$row > $many || $row->[0] < $time - 3600;
        $guessed{$address}{$user} = 1 if $kind eq "api" && @$row >= 10;
        # A ten-minute ban after every five failures allows 30 per hour.
        $unstopped{$who} = $row->[0] if @$row == $many;
    }
    my $key = "$kind\t$user\t$address";
    $count{$key}++;
    $first{$key} //= $time;
    $last{$key} = $time;
}
my @keys = sort { $count{$b} <=> $count{$a} || $a cmp $b } keys %count;
my $left = @keys > 500 ? @keys - 500 : 0;
# The omitted rows still count for their users.
my %rest;
$rest{ (split /\t/)[1] } += $count{$_} for $left ? splice @keys, 500 : ();
delete $rest{"-"};
section("failed", join "", map { "$_\t$count{$_}\t$first{$_}\t$last{$_}\n" } @keys);
section("broken", join "", map { "$_\t$broken{$_}\n" } sort keys %broken);
section("unstopped", join "", map { "$_\t$unstopped{$_}\n" } sort keys %unstopped);
section("since", $is_cut ? $since // time : time - $hours * 3600);
section("cut") if $is_cut;
section("left", $left);
section("rest", join "", map { "$_\t$rest{$_}\n" } sort keys %rest);
# Do not print the lines: they can contain a password that was typed as a name.
section("unrecognized", join "", map { "$unrecognized{$_} journal lines of an unknown format start with $_\n" } sort keys %unrecognized);
section("finished");
