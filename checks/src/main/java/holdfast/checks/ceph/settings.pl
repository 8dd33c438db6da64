# requires: sections directories programs
# Queries each running Ceph daemon of this node for the settings that are named as arguments.
# The ceph command would cost 0.2 s for each query, so this speaks the protocol of the admin socket: a JSON command that
# ends with a zero byte, and a response after its length (Ceph, src/common/admin_socket.cc).
my @keys = @ARGV;
local $time_limit = 5;

sub query {
    my ($path, $key) = @_;
    # AF_UNIX and SOCK_STREAM.
    socket(my $daemon, 1, 1, 0) or give_up("cannot create a socket: $!");
    if (!connect($daemon, pack "S Z108", 1, $path)) {
        # A killed daemon leaves its socket behind, which refuses connections.
        return if $! == 111;
        give_up("$path: $!");
    }
    syswrite $daemon, qq({"prefix":"config get","var":"$key","format":"json"}\0);
    my ($length, $response) = ("", "");
    read($daemon, $length, 4) == 4 or give_up("$path did not respond");
    read $daemon, $response, unpack "N", $length;
    return $response =~ /"$key":\s*"([\w ,;-]*)"/ ? $1 : "?";
}

# Rows: DAEMON KEY VALUE
sub settings {
    for my $daemon (sort map { /^ceph-((?:mon|mgr|osd|mds)[.].+)[.]asok$/ } entries("/run/ceph")) {
        for my $key (@keys) {
            print "$daemon $key $_\n" for query("/run/ceph/ceph-$daemon.asok", $key);
        }
    }
    return;
}
section("settings", -d "/run/ceph" ? output(\&settings) : "");
section("finished");
