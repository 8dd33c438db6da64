# requires: sections programs processes
# Counts the SSH logins from the controller's address that sshd refused recently.
my ($address) = split ' ', $ENV{SSH_CONNECTION} // "";
# sshd's own penalties (PerSourcePenalties) expire within seconds. These tools count failures for ten minutes by
# default.
my $seconds = processes("fail2ban-server|sshguard|crowdsec") ? 600 : 30;
$time_limit = 5;
my ($log, $status) = output("journalctl", "--quiet", "--output=cat", "--since=-${seconds}s", "_COMM=sshd", "_COMM=sshd-session");
give_up("journalctl failed: $log") if $status;
my $user = qr/(?:invalid|authenticating) user/;
my %ports = map { $_ => 1 } defined $address ? $log =~ /(?:$user|^Failed).* \Q$address\E port (\d+)/mg : ();
# This message has no address.
my $denied = () = $log =~ /Access denied for user \S+ by PAM account/g;
print $denied + keys %ports, "\n";
