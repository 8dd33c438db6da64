# requires: sections files programs datacenter key-files sshd-state ./load
# Asks sshd what its files mean for each login, if they have changed since it loaded them. Arguments: the scope (see
# LoadScope.java), then the policy's logins as USER/METHOD/ADDRESS.
my ($scope, @listed) = @ARGV;
my $keywords = join "|", qw(port listenaddress addressfamily hostkey hostcertificate hostkeyalgorithms kexalgorithms ciphers macs
    (?:allow|deny)(?:users|groups) usedns permitrootlogin \w+authentication authenticationmethods usepam maxauthtries maxsessions
    refuseconnection chrootdirectory authorizedkeysfile strictmodes revokedkeys trustedusercakeys pubkeyaccepted\w+ requiredrsasize);
# The arguments of these programs may contain a password.
my $setting = qr/(?:$keywords) .*|(?:force|authorizedkeys)command \S+/i;
my $defaults = "/etc/default/ssh";

my ($service) = sshd_units();
give_up("systemd did not report the state of ssh.service") if !$service->{ActiveState};
my ($pid) = sshd_listener($service->{MainPID});
finish("stopped") if !$pid || !process_title($pid);
my ($has_new_options, @options) = options();

# The debug output names each file that sshd reads, and each line that it applies.
my ($general, $error) = ask();
my ($main) = $general =~ /load_server_config: filename (.*)/;
my @files = ($general =~ /load_server_config: filename (.*)/g, $general =~ /^hostkey (.*)/mg);
my @changed = (unloaded(@files), $has_new_options ? $defaults : ());
# Only its directory shows that a file was removed.
my @directories = map { m{^/} ? $_ : "/etc/ssh/$_" } $general =~ m{: new include (.*)/[^/\n]*[*?]}g;
@changed = map { "$_/" } unloaded(@directories) if !@changed;
finish("loaded") if !@changed && !defined $error;
section("changed", join "\n", @changed);
if (defined $error) { section("rejected", $error) } else { report_logins() }
finish("examined");

# If the time of the last load is unknown, any file can be newer.
sub unloaded {
    my @paths = @_;
    my $known = $scope eq "all" ? undef : sshd_unloaded_files($service, @paths);
    return $known ? @$known : grep { -e } @paths;
}

# Returns whether the next start has other options than the running daemon, and those options.
sub options {
    my @running = sshd_running_options($pid);
    my @next = sshd_next_options();
    return (0, @next) if "@next" eq "@running";
    # systemd creates this directory when it starts the unit. Without a later edit, the unit itself has the options.
    return (1, @next) if -d "/run/sshd" && found([$defaults], "-newercm", "/run/sshd");
    return (0, @running);
}

# Returns the output of sshd -T, and its error if it fails.
sub ask {
    my @connection = @_;
    # The last -E wins, so the debug output never reaches the daemon's log file.
    my ($text, $status) = sshd_settings("-ddd", @options, "-E", "/dev/stderr", @connection);
    $text =~ tr/\r//d;
    my ($first) = grep { /\S/ && !/^debug\d|(?:Deprecated|Unsupported) option|^@/ } split /\n/, $text;
    return ($text, $status ? substr($first // "exit status $status", 0, 300) : undef);
}

sub report_logins {
    my @sockets = sockets_of($pid);
    # With socket activation, systemd binds the addresses.
    my %of_systemd = map { $_ => 1 } sockets_of(1);
    section("sockets", join "\n", @sockets) if !grep { $of_systemd{$_} } @sockets;
    section("host-keys", join "\n", $general =~ /host key #\d+: (\S+ SHA256:\S+)/g);
    my ($client, undef, $local, $port) = split ' ', $ENV{SSH_CONNECTION} // "";
    my $me = $ENV{SUDO_USER} // $ENV{USER} // "root";
    section("controller", $client);
    section("forced") if is_forced($$);
    my @logins;
    my $holders = $port ? must_run("ss", "-ltnpH", "sport = :$port") : "";
    my $is_other_server = $holders ne "" && $holders !~ /,pid=$pid,/;
    push @logins, ["controller", $me, "key", $client, $port, $local] if $port && !$is_other_server;
    push @logins, member_logins();
    for my $entry (@listed) {
        my ($user, $method, $from) = split m{/}, $entry;
        $user ||= $me;
        $from ||= $client;
        next if !$from;
        push @logins, ["policy", $user, $method, $from, $port // 22, $local // (), address_for($from)];
    }
    section("login $_", login(@{$logins[$_]})) for 0 .. $#logins;
    return;
}

# Whether a process runs below a forced command. sudo removes the variable, so only an ancestor may have it.
sub is_forced {
    my ($process) = @_;
    return 1 if (slurp("/proc/$process/environ") // "") =~ /(?:^|\0)SSH_ORIGINAL_COMMAND=/;
    my ($parent) = (slurp("/proc/$process/status") // "") =~ /^PPid:\s*(\d+)/m;
    return $parent && is_forced($parent);
}

# Returns the logins of the other members, and prints the host key that they expect.
sub member_logins {
    my ($own, @members) = members();
    return if !@members;
    section("pinned", join "\n", map { (split ' ', fingerprint($_))[1] } cluster_file("local/ssh_known_hosts") =~ /^\S+ (\S+ \S+)/mg);
    # This node's address in a migration network represents those of the members.
    my @further = map { (output("ip", "-o", "addr", "show", "to", $_))[0] =~ / inet6? ([0-9a-f.:]+)/ } datacenter_networks(cluster_file("datacenter.cfg"));
    return ((map { ["member", "root", "key", $_, 22, $own] } @members), map { ["member", "root", "key", $_, 22, $_] } grep { $_ ne $own } @further);
}

# Returns the rows that SshdLogin.java describes; none for an account that does not exist.
sub login {
    my @login = @_;
    my (undef, $user, undef, $from, $port, $local) = map { s/%.*//r } @login;
    my (undef, $password, $uid, $gid, undef, undef, undef, $home) = getpwnam $user or return "";
    my ($host) = $general =~ /^usedns yes/m ? (output("getent", "hosts", $from))[0] =~ /^\S+\s+(\S+)/ : ();
    my ($text, $failure) = ask("-C", join ",", "user=$user", "addr=$from", "host=" . ($host // $from), "lport=$port", "laddr=" . ($local // "127.0.0.1"));
    give_up($failure) if defined $failure;
    my @rows = (join("\t", "client", map { s/%.*//r } @login), "groups\t" . (output("id", "-Gn", "--", $user))[0] =~ s/\s+\z//r =~ s/.*\n//gr);
    push @rows, "locked" if $password =~ /^!/;
    push @rows, map { "setting\t$_" } $text =~ /^($setting)/mg;
    while ($text =~ /^debug3: (.*):(\d+) setting ($setting)/mg) {
        push @rows, join "\t", "line", { "reprocess config" => $main, "command-line" => $defaults }->{$1} // $1, $2, $3 =~ tr/\t/ /r;
    }
    local $time_limit = 10;
    my ($keys, $status) = output(sub { print key_rows($text, $user, $home, $uid, $gid) });
    give_up("the SSH keys of $user could not be read") if $status;
    return join "\n", @rows, $keys;
}

# Returns a row for each key of a user, with the keyword that keeps sshd from using it.
sub key_rows {
    my ($text, $user, $home, $uid, $gid) = @_;
    my %value = $text =~ /^(\w+) (.*)/mg;
    my $names = $value{authorizedkeysfile} =~ s/%([%huU])/{ "%" => "%", h => $home, u => $user, U => $uid }->{$1}/ger;
    # sshd -T does not quote a name that contains spaces.
    my %is_listed = map { $_ => 1 } map { /[*?]/ ? glob : $_ } map { m{^/} ? $_ : "$home/$_" } $names, split ' ', $names;
    $is_listed{"$home/.ssh/$_"} //= 0 for "authorized_keys", "authorized_keys2";
    my $rows = "";
    for my $file (sort keys %is_listed) {
        my $state = key_file_state($file, $home, $uid, $gid, $value{strictmodes} eq "yes");
        my $obstacle = !$is_listed{$file} || $state =~ /^unreadable/ ? "authorizedkeysfile" : $state =~ /^unsafe/ ? "strictmodes" : "";
        for my $line (map { key_candidates($_) } split /\n/, key_file_text($file, $uid, $gid) // "") {
            my ($flags, $key) = @$line;
            my ($bits, $print) = split ' ', fingerprint($key) or next;
            my $type = $flags =~ /cert-authority/i ? "authority" : $key =~ s/ .*//r;
            $rows .= join("\t", "key", $type, $bits, $print, $obstacle || ((grep { is_revoked($key, $_) } revoked_key_files($text)) ? "revokedkeys" : "-")) . "\n";
        }
    }
    return $rows;
}

sub keygen { my @words = @_; return output("sh", "-c", 'echo "$0" | ssh-keygen "$@"', @words) }
sub fingerprint { my ($key) = @_; return (keygen($key, "-lf", "-"))[0] =~ /^(\d+ SHA256:\S+)/ ? $1 : "" }

# sshd refuses every key if it cannot read the file.
sub is_revoked {
    my ($key, $file) = @_;
    my $list = slurp($file) // return 1;
    return $list =~ /^SSHKRL/ ? (keygen($key, "-Qf", $file, "/dev/stdin"))[1] : $list =~ /^\s*\Q$key\E/m;
}
