# requires: sections programs
# Summarizes sshd's recent logins. Arguments: "accepted" or "refused", the number of days, and the seconds that reading may
# take. Only the names of accounts that have logged in leave the node.
my ($kind, $days, $seconds) = @ARGV;
my @journal = (qw(journalctl -q --no-pager -o short-unix --since), "-${days}d");
my ($pattern, $most_lines, $most_logins) = ($kind eq "accepted" ? "^Accepted " : "^ROOT LOGIN REFUSED ", 400_000, 5000);
local $time_limit = $seconds;
# journalctl applies its limit after the pattern, so failed attempts do not use it up. Any user can log a line as sshd, so
# only those of root count. The newest come first and without a buffer, in case time runs out.
my ($log, $status) = output(qw(stdbuf -oL), @journal, "-r", "--grep", $pattern, "-n", $most_lines, qw(_UID=0 -t sshd -t sshd-session));
# This is how journalctl reports that no line matches.
$status = 0 if $status == 1 && $log eq "";
my ($lines, $oldest, %newest, %first) = (0, time);
while (keys %newest < $most_logins && $log =~ /^(\d+)\.\d+ \S+ sshd\S*: (.*)\n/mg) {
    ($lines, $oldest, my $message) = ($lines + 1, $1, $2);
    my $login = login_in($message);
    $newest{$login} //= $oldest if defined $login;
    $first{$login} = $oldest if defined $login;
}
sub login_in {
    my ($message) = @_;
    # sshd logs this only after it has verified a key that is authorized for root.
    return ($message =~ /^ROOT LOGIN REFUSED FROM ([0-9a-f.:]+)/)[0] if $kind eq "refused";
    my ($method, $user, $address) = $message =~ /^Accepted (\S+) for (\S+) from ([0-9a-f.:]+)/ or return;
    # The last fingerprint of a certificate is that of its authority.
    my $key = $method =~ /^(?:password|keyboard-interactive)/ ? "password" : ($message =~ /.* (SHA256:\S+)/)[0];
    return join "\t", $user, $address, $key // "-";
}
# The time of the journal's first entry in the period.
sub first_entry {
    open(my $in, "-|", @journal) or return;
    my $line = <$in> // "";
    close($in);
    return $line =~ /^(\d+)\./;
}
my $failed = $status && $status != 124 && !$lines ? $status : 0;
my $is_cut = $status || $lines >= $most_lines || keys %newest >= $most_logins;
section("logins", join("", map { $kind eq "accepted" ? "$_\t$newest{$_}\n" : "$_\n" } sort keys %newest), $failed);
section("cut") if $is_cut;
print_coverage() if $kind eq "accepted";
sub print_coverage {
    my ($since) = sort { $a <=> $b } $oldest, $is_cut ? () : first_entry();
    # The seconds since the first login of each kind. Only a log that covers the period, or begins with the installation, has that login.
    my $is_complete = !$is_cut && ($since <= time - ($days - 1) * 86_400 || $since <= ((stat "/etc/machine-id")[9] // 0) + 3600);
    section("ages", join "", map { "$_\t" . (time - $first{$_}) . "\n" } sort keys %first) if $is_complete;
    section("since", $since);
    section("short") if !$is_complete && !$is_cut;
    return;
}
section("finished");
