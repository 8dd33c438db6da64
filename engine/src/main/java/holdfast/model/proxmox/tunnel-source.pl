# The source's end of a tunnel. It reads the output of ssh, and connects to the forwarded socket in @ARGV, if there is one.
# MigrationTunnel.java describes the rows. It exits with 9 if it has printed any, and with 124 if the result is unknown.
my ($path) = @ARGV;
my (@faults, $is_online);
local @SIG{qw(HUP INT TERM)} = (sub { exit 124 }) x 3;
END { unlink $path if $path }

# Proxmox VE requires this to be the first line of the output.
while (my $line = readline STDIN) {
    @faults = ("output") if $line ne "tunnel online\n";
    $is_online = $line =~ /tunnel online$/ and last;
}
exit 124 if !$is_online;
if ($path && !-S $path) {
    push @faults, "not-requested";
} elsif ($path) {
    # 1 is both AF_UNIX and SOCK_STREAM. A connection fails only if ssh has ended, because the target's time limit has passed.
    socket(my $socket, 1, 1, 0) or exit 124;
    connect($socket, pack "S Z*", 1, $path) or exit 124;
    push @faults, "refused", map { /^(setting .*)/ } readline STDIN if !defined readline $socket;
}
print "tunnel $_\n" for @faults;
exit(@faults ? 9 : 0);
