# requires: sections programs key-files sshd-state
# Lists the public keys that sshd reads for some accounts, with the options that restrict them.
# Arguments: the accounts.
# Commands, environment variables and unknown options stay on the node, because they can contain a password.
$time_limit = 4;
my ($source, undef, $local, $port) = map { s/%.*//r } split ' ', $ENV{SSH_CONNECTION} // "127.0.0.1 0 127.0.0.1 22";

my %is_restriction = map { $_ => 1 } qw(
    from expiry-time permitopen permitlisten tunnel restrict pty user-rc
    port-forwarding agent-forwarding x11-forwarding touch-required verify-required
);

# Returns the kind of a line, and its restrictions. A line that authorizes no login with the key itself has no kind.
sub restrictions {
    my ($options) = @_;
    my ($kind, @kept) = ("shell");
    for my $option ($options =~ /((?>"(?>\\"|[^"])*"|[^,"])+)/g) {
        # Cloud images disable root's keys with such a command.
        return if $option =~ /^cert-authority$|^command="echo 'Please login as the user /i;
        next if $option =~ /^environment=/i;
        my ($name) = $option =~ m{^([\w-]+)(?:="[\w.:*?!/,%\@\[\] -]+")?$};
        if ($is_restriction{lc($name // "") =~ s/^no-//r}) { push @kept, $option }
        else { $kind = "limited" }
    }
    return ($kind, join(",", @kept) || "-");
}

sub print_keys {
    my ($user, $names, $uid, $gid, $home) = @_;
    my %token = ("%" => "%", h => $home, u => $user, U => $uid);
    # sshd -T does not quote a name that contains spaces.
    my @files = map { m{^/} ? $_ : "$home/$_" } map { s/%([%huU])/$token{$1}/gr } (split ' ', $names), $names;
    my %is_read;
    for my $file (grep { !$is_read{real_path($_)}++ } map { /[*?[]/ ? glob qq("$_") : $_ } @files) {
        # Without pmxcfs, the link to the cluster's file shows no keys.
        exit 1 if -l $file && !-e $file && real_path($file) =~ m{/etc/pve/} && !-e "/etc/pve/local";
        for my $line (map { key_candidates($_) } split /\n/, key_file_text($file, $uid, $gid) // exit 1) {
            my ($options, $key, $comment) = @$line;
            my @kind = $key =~ m{^[\w@.-]+ [A-Za-z0-9+/=]+$} ? restrictions($options) : () or next;
            print join("\t", $user, @kind, "$key " . substr($comment, 0, 100) =~ tr/\0-\x1f/ /r), "\n";
        }
    }
    return;
}

my ($keys, $gaps) = ("", "");
for my $user (@ARGV) {
    my ($row, $lookup) = output("getent", "passwd", "--", $user);
    # 2: there is no such account.
    next if $lookup == 2;
    my ($settings, $failed) = $lookup ? ("", 1) : sshd_settings("-C", "user=$user,host=$source,addr=$source,laddr=$local,lport=$port");
    my ($names) = $failed ? () : $settings =~ /^authorizedkeysfile (.*)/m;
    my ($lines, $status) = defined $names ? output(sub { print_keys($user, $names, (split /:/, $row)[2, 3, 5]) }) : ("", 1);
    if ($status) { $gaps .= "$user\tunread\n"; next }
    $gaps .= "$user\texternal\n" if $settings =~ /^authorizedkeyscommand (?!none$)/m;
    $keys .= $lines;
}
section("keys", $keys);
section("gaps", $gaps);
section("finished");
