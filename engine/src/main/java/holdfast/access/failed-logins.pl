# Counts failed logins in the journal: over SSH, and through Proxmox VE's API. Arguments: how many hours back, and an address to ignore. Given: sections.pl.
# Somebody may have typed his password where a name is asked for: only names of users that exist leave the node.
my ($hours, $test_address) = @ARGV;
my ($most, $many) = (100_000, 100);
installed("journalctl") or give_up("journalctl is not installed", 127);
my %known = map { $_ => 1 } map { (split /:/)[0] } split /\n/, slurp("/etc/passwd") // "";

# Newest first, since Debian 12's journalctl gives the oldest ones otherwise (systemd issue 26657). Anybody may write a line in the name
# of sshd: those of root and of pveproxy's user count.
open(my $in, "-|", "journalctl", "-q", "--no-pager", "-r", "-o", "short-unix", "--since", "-${hours}h", "-n", $most, "_UID=0", "_UID=33", map { ("-t", $_) } "sshd", "sshd-session", "pvedaemon", "pveproxy")
    or give_up("journalctl: $!");
my ($lines, $since, @words) = (0, 0);
while (<$in>) {
    $lines++;
    my ($time, $program, $pid, $said) = /^(\d+)\.\d+ \S+ ([a-z-]+)\[(\d+)\]: (.*)/ or next;
    $since = $time;
    push @words, [$time, $program, $pid, $said] if $said =~ /^(?:Accepted|Failed|Invalid|Connection|Disconnected|authentication failure)/;
}
close($in) or give_up("journalctl ended with status " . ($? >> 8));
my %failed = map { $_->[2] => 1 } grep { $_->[3] =~ /^Failed (?:password|keyboard)/ } @words;
my (%count, %first, %last, %tried, %row, %broken, %unstopped);
for (reverse @words) {
    my ($time, $program, $pid, $said) = @$_;
    my ($kind, $user, $address, $worked);
    if ($program =~ /^sshd/) {
        $kind = "ssh";
        # Names are what a stranger typed: the last address of a line is the real one.
        if ($said =~ /^Accepted (?:password|keyboard-interactive\/pam) for (.*) from (\S+) port \d+(?: ssh2)?$/) { ($user, $address, $worked) = ($1, $2, 1) }
        elsif ($said =~ /^Failed (?:password|keyboard-interactive\/pam) for (?:invalid user )?(.*) from (\S+) port \d+(?: ssh2)?$/) { ($user, $address) = ($1, $2) }
        # Where no password is taken, a guess is a connection that ends too soon.
        elsif ($said =~ /^(?:Invalid user (.*) from|(?:Connection closed by|Connection reset by|Disconnected from) (?:invalid|authenticating) user (.*)) (\S+) port \d+(?: \[preauth\])?$/) {
            ($user, $address) = ($1 // $2, $3);
            next if $failed{$pid} || $tried{$pid}++;
        } else { next }
    } elsif ($said =~ /^authentication failure; rhost=(?:::ffff:)?(\S+) user=(.*) msg=/) { ($kind, $address, $user) = ("api", $1, $2) }
    elsif ($said =~ /^authentication failure: (?:invalid token|token )/) { ($kind, $address, $user) = ("token", "-", "-") }
    else { next }
    next if $address eq $test_address || $address !~ /^(?:-|[0-9a-fA-F.:]+(?:%\w+)?)$/;
    if ($kind eq "api" && !$known{"root\@pam"}) {
        # It may hang; whom it would tell stays nameless then.
        local $patience = 4;
        my ($users) = output(sub { print slurp("/etc/pve/user.cfg") // "" });
        $known{$_} = 1 for "root\@pam", $users =~ /^user:([^:]+):/mg;
    }
    $user = "-" unless $known{$user};
    my $who = "$kind\t$address";
    if ($worked) {
        # Many failures within the hour before it: somebody may have guessed right.
        my $before = grep { $_ > $time - 3600 } @{$row{$who} // []};
        $broken{"$user\t$address\t$time"} = $before if $before >= 10;
        delete $row{$who};
        next;
    }
    if ($address ne "-") {
        my $row = $row{$who} //= [];
        push @$row, $time;
        shift @$row while @$row > $many || $row->[0] < $time - 3600;
        # A ban of ten minutes after every five failures leaves thirty in an hour.
        $unstopped{$who} = $row->[0] if @$row == $many;
    }
    my $key = "$kind\t$user\t$address";
    $count{$key}++;
    $first{$key} //= $time;
    $last{$key} = $time;
}
my @keys = sort { $count{$b} <=> $count{$a} || $a cmp $b } keys %count;
my $left = @keys > 500 ? @keys - 500 : 0;
$#keys = 499 if $left;
section("failed", join "", map { "$_\t$count{$_}\t$first{$_}\t$last{$_}\n" } @keys);
section("broken", join "", map { "$_\t$broken{$_}\n" } sort keys %broken);
section("unstopped", join "", map { "$_\t$unstopped{$_}\n" } sort keys %unstopped);
section("since", $lines >= $most ? $since : time - $hours * 3600);
section("left", $left);
section("finished");
