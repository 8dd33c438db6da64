# Logs in through a private instance of the API server that pvedaemon runs. Argument: a Linux account. Input: its password.
# The account is a Proxmox VE user only in this process, so the configuration of the cluster does not change.
require AnyEvent;
require IO::Socket::IP;
require PVE::API2::AccessControl;
require PVE::APIServer::Formatter::Standard;
require PVE::HTTPServer;
require URI::Escape;

# Loading the complete API would take three times as long.
push @PVE::API2::ISA, "PVE::RESTHandler";
PVE::API2->register_method({ subclass => "PVE::API2::AccessControl", path => "access" });

my $user = "$ARGV[0]\@pam";
chomp(my $password = readline STDIN);
PVE::SafeSyslog::initlog("holdfast");

my $get_config = \&PVE::Cluster::get_config;
local *PVE::Cluster::get_config = sub {
    my ($file) = @_;
    # Proxmox VE would add an enabled root@pam.
    return "user:root\@pam:0:0::::::\nuser:$user:1:0::::::\n" if $file eq "user.cfg";
    my $text = $get_config->($file);
    # The account has no second factor, which the realm may require.
    return $file eq "domains.cfg" && defined $text ? $text =~ s/^[ \t]+tfa[ \t].*\n?//mgr : $text;
};

# Other local programs can connect too, so only logins are served. The client's address is not passed on.
my $auth_handler = \&PVE::HTTPServer::auth_handler;
local *PVE::HTTPServer::auth_handler = sub {
    my ($self, $method, $path) = @_;
    die "only logins are served\n" if "$method $path" ne "POST /access/ticket";
    return $auth_handler->($self, $method, $path);
};

my $listener = IO::Socket::IP->new(LocalHost => "127.0.0.1", Listen => 1) or die "cannot listen on loopback: $@\n";
my $client = IO::Socket::IP->new(PeerHost => "127.0.0.1", PeerPort => $listener->sockport) or die "cannot connect: $@\n";
my $server = PVE::HTTPServer->new(socket => $listener, lockfh => IO::File->new_tmpfile, lockfile => "private", trusted_env => 1);

my $form = sprintf "username=%s&password=%s", map { URI::Escape::uri_escape($_) } $user, $password;
printf {$client} "POST /api2/json/access/ticket HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
    . "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: %d\r\n\r\n%s", length $form, $form;

# The server runs while this waits. The body of the response is never printed, because it contains the ticket.
my ($response, $complete) = ("", AnyEvent->condvar);
my $reader = AnyEvent->io(fh => $client, poll => "r", cb => sub { sysread($client, $response, 65_536, length $response) or $complete->send });
$complete->recv;
my ($status) = $response =~ m{\AHTTP/\S+ ([^\r\n]*)} or die "the API server did not respond\n";
die "HTTP status $status\n" if $status !~ /^200/ || $response !~ /"ticket":"PVE:\Q$user\E:/;
