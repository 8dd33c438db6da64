# requires: sections files programs corosync-conf
# Tests whether corosync would start, and reads what must equal that of the other members.
# $ENV{before} is a salt.
$time_limit = 3;
my ($local_file, $shared_file) = ("/etc/corosync/corosync.conf", "/etc/pve/corosync.conf");

# "corosync -t" exits before it takes its lock, opens a socket or changes its scheduling (exec/main.c), but it logs that
# corosync is exiting. These settings keep that line out of the logs. They hide no invalid value of the file.
sub quiet_logging {
    my ($text) = @_;
    my %quiet = (to_syslog => "no", to_stderr => "yes", logfile_priority => "err");
    return join "", "\nlogging {\n", (map { "$_: $quiet{$_}\n" } grep { $text !~ /^\s*$_\s*:(?!\s*(?:yes|no)\s*$)/m } sort keys %quiet), "}\n";
}

# Returns "accepted", or "rejected" with corosync's error, and the status of the test.
sub tested {
    my ($text) = @_;
    my ($printed, $status) = output(sub {
        pipe(my $in, my $out) or give_up("cannot create a pipe: $!", 127);
        print $out $text, quiet_logging($text);
        close $out;
        open(STDIN, "<&", $in) or give_up("cannot read the pipe: $!", 127);
        # corosync's black box exceeds a probe's limit on file size. If that killed corosync, its files would stay in /dev/shm.
        local $SIG{XFSZ} = "IGNORE";
        exec("corosync", "-t", "-c", "/dev/stdin") or give_up("corosync: $!", 127);
    });
    return ($printed, $status) if $status == 124 || $status == 127;
    return "accepted" if !$status;
    my ($error) = grep { /\S/ && !/^[^\[]* (?:debug|info|notice|warning) +\[/ } split /\n/, $printed;
    my $lines = split /\n/, $text;
    $error = ($error // "exit status $status") =~ s/^[^\[]* (?:error|crit) +\[[A-Z ]+\] //r;
    return "rejected " . substr($error =~ s{/dev/stdin:(\d+)}{"line " . ($1 < $lines ? $1 : $lines)}er, 0, 300);
}

# corosync reads its key when it starts, and at each reload. Returns "loaded" if it has done so since the file's last change,
# "changed" if it has not, and otherwise "touched": a new mode and a restored older file look the same.
sub key_age {
    my ($file, $text) = @_;
    my ($written, $touched) = (stat $file)[9, 10];
    my $started = (stat "/var/run/corosync.pid")[9] // return "changed";
    return "loaded" if $touched <= $started;
    return "touched" if $written <= $started || $text =~ /^\s*to_syslog\s*:\s*no/m;
    # journald cannot always determine a message's unit. Any user can choose an identifier, so that counts only for root.
    my @sender = qw(_SYSTEMD_UNIT=corosync.service + SYSLOG_IDENTIFIER=corosync _UID=0);
    my ($reloads) = output(qw(journalctl -q -o cat -n 1 --grep), "Config reload requested", "--since", "\@$written", @sender);
    return $reloads =~ /^\s*\[CFG/m ? "loaded" : "changed";
}

# A row: the key's file, and if corosync can use the key, its salted digest and its age.
sub key_row {
    my ($file, $text) = @_;
    my $key = slurp($file) // "";
    return $file if length $key < 128;
    require Digest::SHA;
    return join "\t", $file, Digest::SHA::hmac_sha256_hex($key, $ENV{before}), key_age($file, $text);
}

# Rows: a link address that is a name, and what it resolves to.
sub names_section {
    my ($text) = @_;
    my %names = map { $_ => 1 } grep { !/^[\d.]+$|:/ } corosync_addresses($text);
    my $rows = "";
    for my $name (sort keys %names) {
        my ($printed, $status) = output("getent", "ahosts", "--", $name);
        # Status 2: the name is not known.
        return section("names", $printed, $status) if $status && $status != 2;
        $rows .= join("\t", $name, $printed =~ /^([0-9a-f.:]+)\s+STREAM/mg) . "\n";
    }
    return section("names", $rows);
}

# Returns the ports of a file's UDP links on which nothing listens. A reload reports success, but keeps the old ports.
sub unused_ports {
    my ($text) = @_;
    my $sockets = join "", map { slurp("/proc/net/$_") // "" } qw(udp udp6);
    my %has_address = map { %{ $_->{links} } } corosync_nodes($text);
    my @ports;
    for my $option (corosync_sections($text, "totem.interface")) {
        my $link = $option->{linknumber} // $option->{ringnumber} // 0;
        my $is_used = $has_address{$link} && ($option->{knet_transport} // "udp") eq "udp";
        push @ports, $option->{mcastport} if $is_used && ($option->{mcastport} // "") =~ /^\d{1,5}$/;
    }
    return grep { my $port = sprintf "%04X", $_; $sockets !~ /^\s*\d+: \w+:$port /m } @ports;
}

sub version_of { my ($text) = @_; return ($text =~ /config_version\s*:\s*(\d+)/)[0] // 0 }

my $local = slurp($local_file);
# /etc/pve may hang, so another process reads it.
my ($shared, $unread) = output(sub {
    -e "/etc/pve/local" or give_up("/etc/pve is not mounted");
    print needed($shared_file);
});
my $has_shared = !$unread && $shared ne "";
if (-e "/usr/bin/pmxcfs" && (defined $local || $has_shared)) {
    my @local_result = defined $local ? tested($local) : ("", 44);
    section("local", @local_result);
    section("shared", !$has_shared ? ($shared, $unread || 44) : $shared eq ($local // "") ? @local_result : tested($shared));
    # When pmxcfs starts, it replaces the local file unless that is newer (pve-cluster, dcdb_sync_corosync_conf).
    my $uses_shared = $has_shared && version_of($shared) && version_of($shared) >= version_of($local // "");
    section("at-boot", $uses_shared ? "shared" : "local");
    my $text = $uses_shared ? $shared : $local // "";
    my $key = corosync_key_file($text);
    if (defined $key) { section("key", key_row($key, $text)) } else { absent("key") }
    names_section($text);
    section("unused-ports", join "\n", unused_ports($text));
    # After "transport" is removed from the file, a reload makes corosync report knet although it still uses UDP.
    my ($links, $status) = output(qw(corosync-cmapctl -m stats stats.knet.node));
    section("transport", $links eq "" ? "udp" : "as reported", $status == 124 ? 124 : 0);
}
section("finished");
