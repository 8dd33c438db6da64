# requires: sections files programs
# Finds the login sessions that a process belongs to. Arguments: "pid" and its ID, or "port" and the local port of its TCP
# connection.
my ($kind, $number) = @ARGV;
$time_limit = 10;
my (%accounts, @sessions);

sub name_of { my ($pid) = @_; return (slurp("/proc/$pid/comm") // "") =~ s/\n\z//r }
sub title_of { my ($pid) = @_; return (slurp("/proc/$pid/cmdline") // "") =~ tr/\0/ /r }
sub status_of { my ($pid, $field) = @_; return (slurp("/proc/$pid/status") // "") =~ /^$field:\s*(\d+)/m ? $1 : 0 }
sub variable_of { my ($pid, $name) = @_; return (slurp("/proc/$pid/environ") // "") =~ /(?:^|\0)$name=([^\0]*)/ ? $1 : "" }

# Returns the process and its ancestors, without init.
sub ancestors {
    my ($pid) = @_;
    my @chain;
    while ($pid > 1 && @chain < 100) { push @chain, $pid; $pid = status_of($pid, "PPid") }
    return @chain;
}

# Only the processes decide. Variables such as SSH_CONNECTION are missing under sudo, and outdated in tmux.
sub trace {
    my ($pid, $depth) = @_;
    my @chain = ancestors($pid);
    for my $i (0 .. $#chain) {
        my ($process, $child) = ($chain[$i], $chain[$i ? $i - 1 : 0]);
        my $name = name_of($process);
        $accounts{getpwuid(status_of($process, "Uid")) // ""} = 1;
        return add_tmux_clients($process, $child, $depth) if $name eq "tmux: server" && $depth < 3;
        return add_ssh($child, @chain[$i .. $#chain]) if $name =~ /^sshd(?:-session)?$/;
        my ($started, $user) = title_of($process) =~ /^task UPID:[^:]+:\w+:\w+:([0-9A-F]{8}):vncshell::([^:\s]+):/;
        return add_web_shell(hex $started, $user) if defined $user;
        return add("console") if $name eq "login" && $i == $#chain;
    }
    return add("unknown");
}

sub add { my @fields = @_; push @sessions, join "\t", map { tr/\t\n/  /r } @fields; return }

# The clients that show the pane now. Another user's socket is not opened as root.
sub add_tmux_clients {
    my ($server, $pane, $depth) = @_;
    my ($socket) = split /,/, variable_of($pane, "TMUX");
    my @command = (readlink("/proc/$server/exe") // "tmux", "-S", $socket // "", "list-clients", "-F", '#{client_pid}', "-t", variable_of($pane, "TMUX_PANE"));
    my ($uid, $gid) = (status_of($server, "Uid"), status_of($server, "Gid"));
    my ($clients) = output("setpriv", "--reuid=$uid", "--regid=$gid", "--clear-groups", @command);
    trace($_, $depth + 1) for $clients =~ /^(\d+)$/mg;
    return;
}

# Only the log has the key. A PID can be reused, so its last login counts.
sub add_ssh {
    my ($shell, @servers) = @_;
    my ($log) = output(qw(journalctl -q -b -o cat _UID=0), map { "_PID=$_" } @servers);
    my @accepted = $log =~ /^(Accepted .*)/mg;
    return add("ssh", scalar getpwuid(status_of($shell, "Uid")) // "", variable_of($shell, "SSH_CONNECTION"), $accepted[-1] // "");
}

# pveproxy logs the request that starts the shell once the task runs.
sub add_web_shell {
    my ($started, $user) = @_;
    my %is_close = map { log_time($started + $_) => 1 } -1 .. 10;
    my ($log) = output("grep", "-hsE", '"POST [^ ]*/(termproxy|vncshell) ', "/var/log/pveproxy/access.log.1", "/var/log/pveproxy/access.log");
    my $request = qr{"POST /api2/\w+/nodes/[^/]+/\w+ [^"]*" 200 };
    my %addresses;
    for (split /\n/, $log) {
        my ($address, $time) = /^(\S+) - \Q$user\E \[(\S+) [^]]*\] $request/ or next;
        $addresses{$address} = 1 if $is_close{$time};
    }
    return add("web", keys %addresses == 1 ? keys %addresses : ());
}

sub log_time {
    my ($time) = @_;
    my @parts = localtime $time;
    return sprintf "%02d/%02d/%d:%02d:%02d:%02d", $parts[3], $parts[4] + 1, $parts[5] + 1900, @parts[2, 1, 0];
}

my ($start) = $kind eq "pid" ? $number : (output(qw(ss -Htnp state established), "sport = :$number"))[0] =~ /,pid=(\d+),/;
if ($start) {
    trace($start, 0);
    # A tmux server that was started with sudo still ends with the account's session.
    $accounts{getpwuid($_) // ""} = 1 for (slurp("/proc/$start/cgroup") // "") =~ m{/user-(\d+)\.slice/}g;
}
section("sessions", join "\n", @sessions);
section("accounts", join "\n", sort keys %accounts);
section("finished");
