# The target's end of a tunnel: it waits for one connection to a socket. The arguments are its path and a time limit.
# Without a connection, it prints the settings of sshd that forbid the forwarding for this client.
my ($path, $seconds) = @ARGV;
local $| = 1;
local @SIG{qw(HUP INT PIPE TERM)} = (sub { exit 1 }) x 4;
END { unlink $path }
umask 077;
# 1 is both AF_UNIX and SOCK_STREAM.
socket(my $listener, 1, 1, 0) or exit 1;
bind($listener, pack "S Z*", 1, $path) and listen($listener, 1) or exit 1;
print "tunnel online\n";

sub serve {
    my ($limit) = @_;
    vec(my $ready = "", fileno $listener, 1) = 1;
    select($ready, undef, undef, $limit) > 0 and accept(my $client, $listener) or return;
    syswrite $client, "forwarded\n";
    exit 0;
}
serve($seconds);
my ($from, undef, $to, $port) = split " ", $ENV{SSH_CONNECTION} // "";
open(my $sshd, "-|", "/usr/sbin/sshd", "-T", "-C", "user=root,host=$from,addr=$from,laddr=$to,lport=$port") or exit 1;
my @settings = readline $sshd;
# A slow source may have connected in the meantime.
serve(0);
close $sshd or exit 1;
print map { "setting $_" } grep { /^allow(?:tcp|streamlocal)forwarding (?:no|remote)$/i || /^(?:disableforwarding yes$|permitopen (?!any$))/i } @settings;
