# requires: sections files directories programs units
# Reads whether a forwarder sends logs to another host. Arguments: the collector's host and port, or two empty words;
# the transport; and whether to write the marked line even if no known forwarder runs.
# Only states and peer addresses leave the node: a forwarder's configuration can contain credentials.
my ($host, $port, $transport, $always) = @ARGV;
my $stamp = "/run/holdfast-log-marker";
my $drop_in = "/etc/rsyslog.d/00-holdfast-forward.conf";
my $inputs = "/etc/rsyslog.d/zz-holdfast-inputs.conf";
my $ca = "/etc/rsyslog.d/holdfast-ca.pem";
local $time_limit = 5;

sub active_lines { my ($file) = @_; return needed($file) =~ s/^\s*#.*//mgr }

my @names = qw(rsyslog syslog-ng systemd-journal-upload vector fluent-bit alloy promtail filebeat);
my ($shown, $failed) = show_units("Id,LoadState,ActiveState,UnitFileState,MainPID", map { "$_.service" } @names);
give_up("systemctl show failed: $shown") if $failed;
my @units = unit_properties($shown);
my @running = grep { $_->{ActiveState} eq "active" && $_->{MainPID} } @units;

sub open_files {
    my %open;
    for my $unit (@running) { $open{readlink($_) // ""} = $unit for paths_in("/proc/$unit->{MainPID}/fd") }
    return %open;
}

# A forwarder opens the journal's files or runs journalctl. Otherwise it depends on what journald passes to a syslog
# daemon: it is that daemon, or reads its files.
sub sources {
    my ($connections) = @_;
    my %open = open_files();
    my @senders = grep { $connections !~ / sending / || $connections =~ / sending \Q$_->{Id}\E / } @running;
    my @files = map { readlink($_) // "" } map { paths_in("/proc/$_->{MainPID}/fd") } @senders;
    my @children = map { split " ", needed("$_/children") } map { paths_in("/proc/$_->{MainPID}/task") } @senders;
    my $journal = active_lines($drop_in) =~ /imjournal/ || grep({ /[.]journal$/ } @files)
        || grep { needed("/proc/$_/comm") eq "journalctl\n" } @children;
    my $syslog = grep { $_->{Id} =~ /syslog/ } grep({ m{/log/(?:syslog|auth[.]log|messages)$} } @files) ? @running : @senders;
    return (map { "unread $_\n" } grep { -s && !$open{$_} } "/var/log/pveproxy/access.log", "/var/log/pve/tasks/index"),
        !@running || $journal ? () : $syslog ? "through-syslog\n" : "unread /var/log/journal\n";
}

my $config = active_lines($drop_in);
my $configured = $config =~ /\bprotocol\s*=\s*"udp"/i ? "udp" : $config =~ /\bstreamDriver[.]?Mode\s*=\s*"1"/i ? "tls" : "tcp";
my $named = $host ne "" && $config =~ /\btarget="\Q$host\E"/ && $config =~ /\bport="$port"/;
my %protection = (udp => 0, tcp => 1, tls => 2);
my $is_stricter = $host ne "" && $config ne "" && $protection{$configured} > $protection{$transport};
$transport = $configured if $named && $is_stricter;
my $is_current = $named && $configured eq $transport;
my %collector = $host eq "" || $named || !@running ? () : map { $_ => 1 } $host, (output("getent", "ahosts", $host))[0] =~ /^(\S+)/mg;

my $written = (stat $stamp)[9] // 0;
if ((@running || $always) && abs(time - $written) >= 86_400) {
    $written = time;
    my $line = "holdfast-marker-$written-$$";
    open(my $out, ">", $stamp) or give_up("$stamp: $!");
    print {$out} $line;
    close($out) or give_up("$stamp: $!");
    my ($error, $status) = output("logger", "-p", "auth.info", "-t", "holdfast-marker", $line);
    give_up("logger failed: $error") if $status;
    sleep 2 if $always;
}
my ($marker) = needed($stamp) =~ /^(holdfast-marker-\d+-\d+)/;

# The kernel's counters show whether the peer acknowledges data, for any forwarder.
my %acknowledged;
sub connections {
    # UDP has no connection. Only the record of the marked line shows that rsyslog sends.
    return map { "connection $host:$port sending $_->{Id} $_->{UnitFileState}\n" } grep { $_ == $units[0] } @running if $is_current && $transport eq "udp";
    my %open = open_files();
    my ($sockets, $status) = output("ss", "-tineH", "state", "established", $port ? ("dport", "=", ":$port") : ());
    give_up("ss failed: $sockets") if $status;
    my @found;
    for my $socket (split /\n(?=\S)/, $sockets) {
        my (undef, $queued, undef, $peer) = split " ", $socket;
        my %counter = $socket =~ /\b(\w+):(\d+)/g;
        my $unit = $open{"socket:[$counter{ino}]"} or next;
        my $address = $peer =~ s/:\d+$|[\[\]]//gr;
        next if $host eq "" ? $address =~ /^(?:127[.]|::1$)/ : !$named && !$collector{$address};
        my $bytes = $counter{bytes_acked} // 0;
        my $state = "sending";
        $state = "idle" if $bytes < 2 || time - ($counter{lastsnd} // 0) / 1000 < $written - 1;
        $state = "plain" if $host ne "" && $transport eq "tls" && !$counter{bytes_received};
        $state = "stalled" if $queued && $bytes == ($acknowledged{$counter{ino}} //= $bytes);
        push @found, "connection $peer $state $unit->{Id} $unit->{UnitFileState}\n";
    }
    return @found;
}

sub observe {
    my ($connections, $sent) = ("", 0);
    for my $attempt (0 .. (@running ? $always && $config eq "" ? 1 : 6 : -1)) {
        sleep 1 if $attempt;
        $connections = join "", connections();
        $sent = defined $marker && ($config eq "" || needed("/var/spool/rsyslog/holdfast-sent") =~ /\Q$marker\E$/m);
        last if $sent && $connections =~ / sending /;
    }
    return ($connections, $sent);
}
my ($links, $has_sent) = observe();

# Rows for the operator's own inputs. A module can be loaded only once, before its inputs, and a file feeds only one input.
sub own_inputs {
    my $main = active_lines("/etc/rsyslog.conf");
    my $all = join "", $main, map { active_lines($_) } grep { /[.]conf$/ && $_ ne $drop_in && $_ ne $inputs } paths_in("/etc/rsyslog.d");
    my $load = qr/(?:load\s*=\s*"|ModLoad\s+)/i;
    my $logs = qr{pveproxy/(?:access[.]log|[*][.log]*)|pve/tasks/(?:index|[*])};
    my @read = $all =~ m{(?:file\s*=\s*"|InputFileName\s+)(/var/log/$logs)["\s]}gi;
    return (map { "module $_\n" } grep { $all =~ /$load$_\b/ } qw(imfile imjournal)), (map { "own-input $_\n" } @read),
        $main =~ /(?:IncludeConfig|include\s*[(]).*${load}imfile\b/si ? "late-module\n" : ();
}
# Rows for what the drop-in protects better than a new one would.
sub protections {
    my $same_host = $host ne "" && $config =~ /\btarget="\Q$host\E"/;
    return $is_stricter ? "stricter $configured\n" : (),
        $same_host && $config =~ /\Q$ca\E/ && !$is_current ? "same-host\n" : (),
        $same_host && $config =~ m{AuthMode\s*=\s*"x509/fingerprint"}i ? "pinned\n" : ();
}

my $library = $transport eq "tls" ? "lmnsd_ossl.so" : "imfile.so";
sub driver { return (grep { -e "$_/rsyslog/$library" } paths_in("/usr/lib")) ? "driver\n" : () }
section("state", join "",
    "rsyslog @{$units[0]}{qw(LoadState ActiveState UnitFileState)}\n",
    -l "/etc/systemd/system/multi-user.target.wants/rsyslog.service" ? "linked\n" : (),
    driver(),
    -e $inputs ? "inputs\n" : (),
    $config eq "" ? () : $is_current ? "drop-in current\n" : "drop-in other\n",
    protections(), own_inputs(),
    (map { "running $_->{Id}\n" } @running),
    sources($links),
    $links,
    join(" ", "marker", $has_sent ? "sent" : "pending", $marker // ()) . "\n");
section("ca", $config =~ /\Q$ca\E/ ? join "\n", needed($ca) =~ /-BEGIN CERTIFICATE-+\n([^-]+)\n/g : "");
section("finished");
