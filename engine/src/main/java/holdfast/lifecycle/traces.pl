# Finds what a departing user has on this node. Requires sections.pl.
# Arguments: the Proxmox VE user, the Linux accounts and the Base64 public keys (both space-separated).
my ($pve_user, $accounts, $keys) = @ARGV;
$time_limit = 10;
my ($passwd, $is_complete) = rows_of("passwd");
my %row = map { /^([^:\s]+):/ ? ($1 => [split /:/, $_, -1]) : () } reverse split /\n/, $passwd;
my %expiry = map { (split /:/, $_, -1)[0, 7] } grep { tr/:// >= 8 } split /\n/, needed("/etc/shadow");
my ($found, $uses, $files, $gaps) = ("") x 4;

sub account {
    my ($name) = @_;
    my ($row, $status) = output("getent", "passwd", "--", $name);
    return if $status == 2;
    give_up("the lookup of account $name failed") if $status;
    $row{$name} = [split /:/, $row =~ s/\n.*//sr, -1];
    my $uid = $row{$name}[2];
    $found .= "$name\t$uid\t" . (($expiry{$name} // "directory") =~ s/^$/-1/r) . "\n";
    $uses .= "crontab\t$name\n" if -s "/var/spool/cron/crontabs/$name";
    $uses .= "processes\t$name\n" if grep { (slurp("/proc/$_/status") // "") =~ /^Uid:\t\Q$uid\E\t/m } processes(".*");
    return;
}
account($_) for split ' ', $accounts;

# Notification targets name the user, and backup jobs name the user or the email address.
my ($email) = needed("/etc/pve/user.cfg") =~ /^user:\Q$pve_user\E:(?:[^:\n]*:){4}([^:\n]+)/m;
my $recipient = join "|", map { quotemeta } $pve_user, $email // ();
for my $kind (["target", "notifications.cfg"], ["job", "jobs.cfg"]) {
    for (split /\n\s*\n/, needed("/etc/pve/$kind->[1]")) {
        my ($name) = /^\s*[\w-]+: (\S+)/ or next;
        $uses .= "$kind->[0]\t$name\n" if /^\s+mailto\S*(?:\s.*)?[\s,;](?:$recipient)(?:[\s,;]|$)/m;
    }
}

my $wanted = join "|", map { quotemeta } split ' ', $keys;
my $has_key = qr/^(?![ \t]*#).*[ \t](?:$wanted)(?:\s|$)/m;

sub key_files {
    my ($settings, $failed) = output("sshd", "-T");
    $gaps .= "sshd -T failed\n" if $failed;
    $gaps .= "sshd also gets keys from an AuthorizedKeysCommand\n" if $settings =~ /^authorizedkeyscommand (?!none$)/m;
    $gaps .= "the accounts of a directory service cannot be listed\n" if !$is_complete;
    # sshd -T does not show the settings in Match blocks.
    my @configs = "/etc/ssh/sshd_config";
    if (opendir(my $drop_ins, "/etc/ssh/sshd_config.d")) { push @configs, map { "/etc/ssh/sshd_config.d/$_" } grep { /\.conf$/ } readdir $drop_ins }
    my $text = join "\n", $settings, map { slurp($_) // "" } @configs;
    my %names = map { $_ => 1 } ".ssh/authorized_keys", map { split " ", tr/"//dr } $text =~ /^[ \t]*authorizedkeysfile[ \t=]+(.*)$/mgi;
    $gaps .= "AuthorizedKeysFile $_ has a wildcard\n" for grep { /[*?[]/ } sort keys %names;
    my @found = (["root", "/etc/pve/priv/authorized_keys"]);
    for my $user (sort keys %row) {
        my %token = ("%" => "%", h => $row{$user}[5], u => $user, U => $row{$user}[2]);
        push @found, map { [$user, m{^/} ? $_ : "$token{h}/$_"] } map { s/%([%huU])/$token{$1}/gr } sort keys %names;
    }
    return @found;
}

# The members log in to each other with these keys, which no person holds.
sub is_member_key {
    my ($line) = @_;
    my ($own) = (slurp("/root/.ssh/id_rsa.pub") // "") =~ /^\S+ (\S+)/;
    my ($node) = $line =~ /\sroot\@([\w-]+)[\w.-]*\s*$/;
    return (defined $own && index($line, $own) >= 0) || (defined $node && -d "/etc/pve/nodes/$node");
}

sub search {
    my ($user, $file) = @_;
    if (!stat $file) {
        # Anything but ENOENT and ENOTDIR, as on a network share that denies root.
        $gaps .= "$file cannot be read\n" if $! != 2 && $! != 20;
        return;
    }
    return if !-f _;
    my $is_large = -s _ > 1_000_000;
    # Resolve first: the account could redirect the name to a secret file after the read.
    my ($real) = output("readlink", "-f", "--", $file);
    $real =~ s/\n\z//;
    my $text = $is_large ? undef : slurp($real);
    $gaps .= "$file cannot be read\n" if !defined $text;
    return if ($text // "") !~ $has_key;
    my $others = grep { /^\s*[^#\s]/ && $_ !~ $has_key && !is_member_key($_) } split /\n/, $text;
    $files .= join("\t", $user, $others, $real =~ tr/\t\n/?/r) . "\n";
    return;
}
search(@$_) for $wanted eq "" ? () : key_files();
$uses .= "node-key\troot\n" if $wanted ne "" && (slurp("/root/.ssh/id_rsa.pub") // "") =~ $has_key;

section("accounts", $found);
section("uses", $uses);
section("files", $files);
section("gaps", $gaps);
section("finished");
