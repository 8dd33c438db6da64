# requires: sections files programs login-agents name-service processes ssh-config sshd-state
# Lists the SSH keys of all accounts, and the keys of the open SSH sessions.
# Argument: the accounts whose own key pairs are listed too (space-separated).
# Only fingerprints and comments leave the node: a key's options can contain a password.
my ($accounts) = @ARGV;
$time_limit = 10;
my ($passwd, $is_complete) = rows_of("passwd");
# A directory service may find an account that it does not list.
$passwd .= "\n" . (output("getent", "passwd", "--", split ' ', $accounts))[0] if !$is_complete && $accounts ne "";
my %row = map { /^([^:\s]+)(?::[^:]*){6}$/ ? ($1 => [split /:/, $_, -1]) : () } reverse split /\n/, $passwd;
my ($gaps, $unread, $limits, @keys) = ("", "", "");
$limits .= "the accounts of a directory service cannot be listed\n" if !$is_complete;

sub printable { my ($text) = @_; return $text =~ tr/\0-\x1f/?/r }

# Root's files must be readable. Another account's may never be, as on a network share that denies root.
sub not_read {
    my ($file, $users, $why) = @_;
    ${$users =~ /(?:^| )root(?: |$)/ ? \$gaps : \$unread} .= printable($file) . " $why\n";
    return;
}

sub values_of {
    my ($keyword, $text) = @_;
    return map { tr/"//dr } map { /"[^"]*"|\S+/g } $text =~ /^[ \t]*$keyword[ \t=]+(.*)$/mgi;
}

# The words of a keyword in the output of sshd -T and in the lines of sshd's files.
sub all_values {
    my ($keyword, $settings, @lines) = @_;
    return values_of($keyword, $settings), map { ssh_words($_->{value}) } grep { $_->{keyword} eq $keyword } @lines;
}

# The accounts for which a Match block selects a file. All of them if that depends on more than the account.
my %settings_of;
sub users_of {
    my ($name) = @_;
    my @all = sort keys %row;
    my @some = grep {
        $settings_of{$_} //= (sshd_settings("-C", "user=$_,host=localhost,addr=127.0.0.1"))[0];
        $settings_of{$_} =~ /^authorizedkeysfile(?: .*)? \Q$name\E(?: |$)/m;
    } @all > 100 ? () : @all;
    return @some ? @some : @all;
}

# Returns pairs of an account and a file.
sub key_files {
    my ($settings, $failed) = sshd_settings();
    $gaps .= "sshd -T failed\n" if $failed;
    my %is_general = map { $_ => 1 } ".ssh/authorized_keys", values_of("authorizedkeysfile", $settings);
    # sshd -T does not show the settings in Match blocks.
    my @lines = sshd_config_lines("/etc/ssh/sshd_config");
    $limits .= "sshd also gets keys from an AuthorizedKeysCommand\n" if grep { $_ ne "none" } all_values("authorizedkeyscommand", $settings, @lines);
    my %names = (%is_general, map { $_ => 1 } all_values("authorizedkeysfile", $settings, @lines));
    my @found = (["root", "/etc/pve/priv/authorized_keys"]);
    for my $name (grep { $_ ne "none" } sort keys %names) {
        for my $user ($is_general{$name} || $name !~ m{^/[^%]*$} ? sort keys %row : users_of($name)) {
            my %token = ("%" => "%", h => $row{$user}[5], u => $user, U => $row{$user}[2]);
            my $file = ($name =~ m{^(?:/|%h)} ? $name : "%h/$name") =~ s/%([%huU])/$token{$1}/gr;
            push @found, map { [$user, $_] } $name =~ /[*?[]/ ? glob qq("$file") : $file;
        }
    }
    return @found;
}

# The real path of a regular file, or nothing.
sub resolved {
    my ($file, $user) = @_;
    if (!stat $file) {
        # Anything but ENOENT and ENOTDIR.
        not_read($file, $user, "cannot be read") if $! != 2 && $! != 20;
        return;
    }
    return -f _ ? (output("readlink", "-f", "--", $file))[0] =~ s/\n\z//r : ();
}

sub add_keys {
    my ($file, $users, $fixed_kind) = @_;
    my $text = -f $file && -s _ <= 1_000_000 ? slurp($file) : undef;
    my @lines = grep { /^\s*[^#\s]/ } split /\n/, $text // "";
    not_read($file, $users, "cannot be read") if !defined $text;
    not_read($file, $users, "has more than 2000 keys") if splice @lines, @lines > 2000 ? 2000 : @lines;
    my $word = qr/(?>\\"?|"(?>\\"?|[^"\\]+)*"|[^ \t"\\]+)++/;
    for (@lines) {
        my ($options, $key, $comment) = /^\s*(?:($word)[ \t]+)??([\w@.-]+[ \t]+AAAA\S*)\s*(.*)/ or next;
        $comment = substr($comment, 0, 100) =~ s/[ \t\r]+$//r;
        my ($node) = $comment =~ /^root\@([\w-]+)[\w.-]*$/;
        my $kind = defined $node && -d "/etc/pve/nodes/$node" ? "member" : "plain";
        $kind = "authority" if ($options // "") =~ /(?:^|,)cert-authority(?:,|$)/i;
        push @keys, [$key, printable($file), $users, $fixed_kind // $kind, printable($comment)];
    }
    return;
}

# Lists the fingerprint if the file is a private key. The OpenSSH format gives it without the passphrase.
my $private = "";
sub add_private_key {
    my ($file, $user) = @_;
    return if !-s $file || -s _ > 100_000;
    my $text = slurp($file) // return not_read($file, $user, "cannot be read");
    return if $text !~ /\A.*PRIVATE KEY/;
    # Given the name, ssh-keygen would prefer NAME.pub, which may be another key or a FIFO.
    my ($line) = output(sub { open(STDIN, "<", $file) or exit 1; exec "ssh-keygen", "-lf", "/dev/stdin" });
    my ($fingerprint) = $line =~ /^\d+ (SHA256:\S+) /m or return -f "$file.pub" || not_read($file, $user, "is a private key whose fingerprint cannot be read");
    $private .= join("\t", $fingerprint, printable($file), $user, "identity", "\n");
    return;
}

# Resolve first: the account could redirect the name to a secret file after the read.
my %users_at;
for my $pair (key_files()) { $users_at{$_}{$pair->[0]} = 1 for resolved($pair->[1], $pair->[0]) }
add_keys($_, join(" ", sort keys %{$users_at{$_}})) for sort keys %users_at;
add_keys($_, "root", "identity") for resolved("/root/.ssh/id_rsa.pub", "root");
for my $user (grep { $row{$_} } split ' ', $accounts) {
    for my $name (map { glob qq("$row{$user}[5]/.ssh/$_") } "*", "*/*") {
        my ($file) = resolved($name, $user) or next;
        if ($name =~ /\.pub\z/) { add_keys($file, $user, $name =~ m{/id_[^/]*\z} ? "identity" : "stored") }
        # A link to another account's private key does not give that key.
        elsif ($file eq $name || ((stat $file)[4] // -1) == $row{$user}[2]) { add_private_key($file, $user) }
    }
}

# One ssh-keygen for all keys. Each key's comment is its index.
sub fingerprints {
    open(my $keygen, "|-", "ssh-keygen", "-lf", "-") or die "ssh-keygen: $!\n";
    print {$keygen} map { "$keys[$_][0] $_\n" } 0 .. $#keys;
    close $keygen or exit 1;
    return;
}
my ($printed, $failed) = @keys ? output(\&fingerprints) : ("", 0);
give_up("ssh-keygen failed") if $failed && $printed !~ /is not a public key file/;
my %fingerprint = reverse $printed =~ /^\d+ (SHA256:\S+) (\d+) /mg;

# Only the log has the key of a session.
sub sessions {
    my @pids = grep { (slurp("/proc/$_/status") // "") !~ /^NSpid:\t\d+\t/m } processes("sshd|sshd-session");
    return "" if !@pids;
    my ($log, $status) = output("journalctl", "-q", "-b", "-o", "short-unix", map { "_PID=$_" } @pids);
    $gaps .= "the journal cannot be read, so the keys of open SSH sessions are unknown\n" if $status;
    my %session;
    # A PID can be reused, so its last login counts.
    for (split /\n/, $log) {
        my ($pid, $user, $rest) = /^\S+ \S+ sshd[\w-]*\[(\d+)\]: Accepted \S+ for (\S+) (.*)/ or next;
        $session{$pid} = $rest =~ /^from \S+ port \d+ ssh2: \S+ (SHA256:\S+)/ ? "$pid\t$user\t$1\n" : "";
    }
    return join "", @session{sort keys %session};
}

section("keys", join "", $private, map { join("\t", $fingerprint{$_} // "-", @{$keys[$_]}[1 .. 4]) . "\n" } 0 .. $#keys);
section("sessions", sessions());
section("gaps", $gaps);
section("unread", $unread);
section("limits", $limits);
login_agents();
section("finished");
