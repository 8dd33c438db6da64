# Sends and answers the packets of the traffic matrix.
#   traffic.pl serve SERVICE...   answers on each, such as tcp:9000, udp:9001, ip:253 or dhcp:INTERFACE
#   traffic.pl send ROUND         reads lines "HOST SOURCE PROTOCOL DESTINATION PORT", and prints those that get a reply
use strict;
use warnings;
use Socket qw(:DEFAULT inet_pton IPPROTO_IPV6 IPV6_V6ONLY getaddrinfo);

my $BIND_TO_DEVICE = 25;
my %types = (tcp => SOCK_STREAM, udp => SOCK_DGRAM, dhcp => SOCK_DGRAM, ip => SOCK_RAW);

sub address {
    my ($host, $port) = @_;
    my ($error, $found) = getaddrinfo($host, $port, {flags => Socket::AI_NUMERICHOST(), socktype => SOCK_DGRAM});
    die "$host: $error\n" if $error;
    return $found->{addr};
}

sub bound {
    my ($protocol, $host, $port, $number) = @_;
    socket(my $socket, ($host =~ /:/ ? AF_INET6 : AF_INET), $types{$protocol}, $protocol eq "ip" ? $number : 0) or die "socket: $!\n";
    setsockopt($socket, SOL_SOCKET, $_, 1) for SO_REUSEADDR, SO_BROADCAST;
    setsockopt($socket, IPPROTO_IPV6, IPV6_V6ONLY, 1) if $host =~ /:/;
    bind($socket, address($host, $protocol eq "ip" ? 0 : $port)) or die "bind $host $port: $!\n";
    return $socket;
}

sub serve {
    my ($protocol, $port, $host) = @_;
    my $socket = bound($protocol, $host, $protocol eq "dhcp" ? 67 : $port, $port);
    if ($protocol eq "tcp") {
        listen($socket, 128);
        # The client closes first, so that the node does not remember it as a recent client.
        while (accept(my $client, $socket)) { sysread($client, my $data, 1) }
    }
    setsockopt($socket, SOL_SOCKET, $BIND_TO_DEVICE, $port) if $protocol eq "dhcp";
    while (my $sender = recv($socket, my $data, 2000, 0)) {
        send($socket, "reply", 0, $protocol eq "dhcp" ? address("255.255.255.255", 68) : $sender) if $data !~ /reply/;
    }
    return;
}

sub request {
    my ($protocol, $port) = @_;
    # A DHCPDISCOVER that asks for a broadcast reply, and a DNS query for the server's version.
    return pack("C4 N n n x16 H12 x202 N C3 C x60", 1, 1, 6, 0, $$, 0, 0x8000, "020000000107", 0x63825363, 53, 1, 1, 255) if $protocol eq "dhcp";
    return $port == 53 ? pack("n6 (C/a)2 C n2", 1, 0x100, 1, 0, 0, 0, "version", "bind", 0, 16, 3) : "request";
}

sub replies {
    my ($round, $source, $protocol, $to, $port) = @_;
    if ($protocol eq "ping") { return system("ping -q -n -c 1 -i 0.5 -w 4 -I $source $to >/dev/null 2>&1") == 0 }
    # Without a new source port, each round needs its own address. Otherwise its packets continue a tracked connection.
    $source .= $round if $port == 546 || $protocol eq "ip";
    ($source, $to) = ("$source%eth0", "$to%eth0") if $port == 546;
    my $socket = bound($protocol, $source, {67 => 68, 546 => 547}->{$port} // 0, $port);
    setsockopt($socket, SOL_SOCKET, $BIND_TO_DEVICE, "eth0") if $protocol eq "dhcp";
    alarm 6;
    return connect($socket, address($to, $port)) if $protocol eq "tcp";
    while (1) {
        send($socket, request($protocol, $port), 0, address($to, $protocol eq "ip" ? 0 : $port));
        vec(my $ready = "", fileno $socket, 1) = 1;
        while (select(my $set = $ready, undef, undef, 0.5) > 0) {
            recv($socket, my $data, 2000, 0);
            return 1 if length $data && $data ne request($protocol, $port);
        }
    }
    return;
}

my ($verb, @arguments) = @ARGV;
if ($verb eq "serve") {
    for my $service (@arguments) {
        my ($protocol, $port, @hosts) = split /[:,]/, $service;
        for my $host (@hosts ? @hosts : ($port eq "546" ? () : "0.0.0.0", $protocol =~ /tcp|udp/ ? "::" : ())) {
            if (!fork()) { serve($protocol, $port, $host); exit 0 }
        }
    }
    exit 0;
}
for my $line (<STDIN>) {
    next if fork();
    my ($host, @path) = split ' ', $line;
    print $line if replies(@arguments, @path);
    exit 0;
}
1 while wait > 0;
