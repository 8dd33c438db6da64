# requires: files programs units
# Reads sshd's process, options and settings, and whether it has loaded its files.

# Returns the properties of ssh.service and ssh.socket. Both are empty if systemd did not respond, or does not run.
sub sshd_units {
    my ($text, $status) = show_units("MainPID,ActiveState,ExecMainStartTimestampMonotonic,ExecReload", "--timestamp=unix", "ssh.service", "ssh.socket");
    my ($service, $socket) = $status ? () : unit_properties($text);
    return ({ ActiveState => "unmanaged" }, {}) if $status && $text =~ /not been booted with systemd|not found/;
    # On Debian, a reload starts with "sshd -t". If that fails, no signal is sent and nothing is loaded.
    $service->{reloads} = [($text =~ s/\n\n.*//sr) =~ m{path=\S*/kill ;[^\}]*start_time=\[\@(\d+)}g] if $service;
    return ($service // {}, $socket // {});
}

# Returns the process that listens, given the main process of ssh.service if it has one. The second value is a file that
# the listener rewrites whenever it loads its configuration; it is missing if another process wrote that file.
sub sshd_listener {
    my ($main_process) = @_;
    my $file = "/run/sshd.pid";
    my ($writer) = (slurp($file) // "") =~ /(\d+)/;
    return $writer && $writer == ($main_process || $writer) ? ($writer, $file) : $main_process || ();
}

# Returns a list of those files that the running daemon has not loaded, the newest first; undef if that cannot be determined.
# A file that was moved or copied into place may have an old mtime, so its ctime counts.
sub sshd_unloaded_files {
    my ($service, @files) = @_;
    my ($process, $load_mark) = sshd_listener($service->{MainPID});
    my %changed = map { $_ => (stat)[10] } grep { -e } @files;
    my $loaded = $load_mark && process_title($process) ? (stat $load_mark)[9] : undef;
    # Perl's times have no fractions of a second, so find compares those of the same second.
    my @unloaded = defined $loaded ? grep { $changed{$_} > $loaded || ($changed{$_} == $loaded && (output("find", "-H", $_, "-maxdepth", 0, "-newercm", $load_mark))[0]) } keys %changed : ();
    # Without that file, or after the clock was set back, only systemd's times remain.
    if (!defined $loaded || $loaded > time + 1) {
        # A socket-activated sshd reads its files when it starts.
        return [] if !defined $loaded && ($service->{ActiveState} // "") =~ /^(?:unmanaged|inactive|failed|(?:de)?activating)$/;
        my $since = last_load_by_systemd($service) // return;
        push @unloaded, grep { $changed{$_} > $since && (!defined $loaded || $changed{$_} <= time + 1) } keys %changed;
    }
    # A new file has the same time as its directory.
    return [sort { $changed{$b} <=> $changed{$a} || $b cmp $a } @unloaded];
}

# systemd discards the times of reloads at each daemon-reload. The monotonic start time is unaffected by steps of the clock.
sub last_load_by_systemd {
    my ($service) = @_;
    my ($start) = ($service->{ExecMainStartTimestampMonotonic} // "") =~ /^(\d+)$/ or return;
    my ($uptime) = (slurp("/proc/uptime") // "") =~ /^([\d.]+)/ or return;
    my @times = sort { $b <=> $a } time - $uptime + $start / 1e6, grep { $_ <= time + 1 } @{$service->{reloads}};
    # These times are accurate to one second.
    return $times[0] + 1;
}

sub process_title {
    my ($process) = @_;
    return (slurp("/proc/$process/cmdline") // "") =~ tr/\0/ /r;
}

# Returns the options of a running daemon. Its title has no quotes, so a value extends to the next option.
sub sshd_running_options {
    my ($process) = @_;
    my ($options) = process_title($process) =~ m{/sshd (.*)}s or return;
    $options =~ s/ *(?:\[listener\].*)?\z//s;
    return grep { $_ ne "-D" } map { /^(-[46Deq]*\w) (.*)/s ? ($1, $2) : $_ } split / (?=-)/, $options;
}

# Returns the options of the next start. systemd uses the last assignment.
sub sshd_next_options {
    my $value = (needed("/etc/default/ssh") =~ /^[ \t]*SSHD_OPTS=(.*)/mg)[-1] // "";
    return map { s/["']//gr } $value =~ s/^(["'])(.*)\1\s*$/$2/r =~ /(?:"[^"]*"|'[^']*'|\S)+/g;
}

# Returns the output and exit status of sshd -T, with keywords in lower case. OpenSSH 10.4 and later use mixed case.
sub sshd_settings {
    my @arguments = @_;
    my ($text, $status) = output("sshd", "-T", @arguments);
    $text =~ s/^([A-Z][A-Za-z0-9]+)(?= )/\L$1/mg if !$status;
    return ($text, $status);
}

# Returns the files of RevokedKeys in those settings. Since OpenSSH 10.3, there can be several.
sub revoked_key_files {
    my ($settings) = @_;
    return grep { $_ ne "none" } map { -e $_ ? $_ : split / (?=\/)/ } $settings =~ /^revokedkeys (.*)/mg;
}
