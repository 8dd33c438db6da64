# requires: sections files etc-pve root-cas ./without-secrets
# The certificates that a node may serve.
mounted();
my $folder = readlink "/etc/pve/local";
section("local", $folder, defined $folder ? 0 : 1);
my $config = needed("/etc/pve/local/config");
my $acme = $config =~ /^(?:acme:.*domains=|acmedomain[0-9]+:)/m;
section("acme", "", $acme ? 0 : 1);
contents("pve-ssl.pem", "/etc/pve/local/pve-ssl.pem", \&certificates);
contents("pveproxy-ssl.pem", "/etc/pve/local/pveproxy-ssl.pem", \&certificates);
contents("pve-root-ca.pem", "/etc/pve/pve-root-ca.pem", \&certificates);
# With ACME: the result of the last order. The task lists record a task's end only when the next
# one starts; its log has it earlier (pve-common, PVE::UPID).
if ($acme) {
    # Without these, a renewal ends before it starts a task (pve-manager, PVE/NodeConfig.pm, get_acme_conf).
    my %plugins = map { $_ => 1 } "standalone", needed("/etc/pve/priv/acme/plugins.cfg") =~ /^[a-z]+:\s*(\S+)\s*$/mg;
    my $account = $config =~ /^acme:.*\baccount=([\w.-]+)/m ? $1 : "default";
    section("missing", join "", (map { "plugin $_\n" } grep { !$plugins{$_} } $config =~ /^acmedomain\d+:.*\bplugin=([\w.-]+)/mg),
        -e "/etc/pve/priv/acme/$account" ? () : "account $account\n");
    my ($started, $task, $ended, $unread) = ("", "", "");
    $unread = "/var/log/pve/tasks does not exist" unless -d "/var/log/pve/tasks";
    for my $list (map { "/var/log/pve/tasks/$_" } "index.1", "index", "active") {
        next unless -e $list;
        my $text = slurp($list);
        $unread = "$list: $!" unless defined $text;
        for (split /\n/, $text // "") {
            next unless /^(UPID:[^:\s]+:[0-9A-F]+:[0-9A-F]+:([0-9A-F]{8}):acme(?:renew|newcert):\S*)(?: [01])?(?: [0-9A-F]{8}(?: (.*))?)?$/;
            ($started, $task, $ended) = ($2, $1, $3 // "") if $2 ge $started;
        }
    }
    if ($task ne "" && $ended eq "") {
        my $log = slurp("/var/log/pve/tasks/" . substr($started, 7) . "/$task") // "";
        $ended = $1 if $log =~ /^TASK (?:ERROR: )?(.*)\n*\z/m;
    }
    # A URL may contain a secret in its query string.
    $ended =~ s/\?\S*//g;
    section("order", $unread // ($task eq "" ? "" : join("\n", hex $started, $task, substr($ended, 0, 500))), $unread ? 1 : 0);
}
# The node's names: only the relevant lines of each file.
my $name = ($folder // "") =~ m{([^/]+)$} ? $1 : "";
sub lines { my ($wanted) = @_; return sub { join "\n", grep { $_ =~ $wanted } split /\n/, $_[0] } }
contents("members", "/etc/pve/.members");
contents("hosts", "/etc/hosts", lines(qr/\s\Q$name\E(?:\s|$)/i));
contents("resolv.conf", "/etc/resolv.conf", lines(qr/^(?:search|domain)\s/));
my $named = ((slurp("/etc/default/pveproxy") // "") =~ /^[ \t]*(?:export[ \t]+)?TLS_KEY_FILE=["']*([^"'\s]*)/mg)[-1];

# The root CAs that OpenSSL finds for a chain from another CA.
my @chain = map { pem_blocks(slurp("/etc/pve/local/$_-ssl.pem") // "") } qw(pveproxy pve);
section("roots", root_cas(@chain)) if @chain > 1;

# The last section marks the output as complete.
section("pveproxy-ssl.key", "", $named || -e "/etc/pve/local/pveproxy-ssl.key" ? 0 : 1);
