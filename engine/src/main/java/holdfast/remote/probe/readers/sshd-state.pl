# Reads sshd's process, options and settings. Requires sections.pl.

# Returns the process that listens, given the main process of ssh.service if it has one. The second value is a file that
# the listener rewrites whenever it loads its configuration; it is missing if another process wrote that file.
sub sshd_listener {
    my ($main_process) = @_;
    my $file = "/run/sshd.pid";
    my ($writer) = (slurp($file) // "") =~ /(\d+)/;
    return $writer && $writer == ($main_process || $writer) ? ($writer, $file) : $main_process || ();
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
