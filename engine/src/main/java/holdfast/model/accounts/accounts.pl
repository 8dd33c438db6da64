# requires: sections files programs account-files name-service ./pam
# Lists all accounts. Arguments: users that are looked up individually, because a directory may not list them.
# No password hash leaves the node.

# A lookup can hang indefinitely if the directory service is down.
$time_limit = 4;
my ($rows, $is_complete) = rows_of("passwd");
give_up("the account database is empty") if $rows eq "";
my %rows = map { /^([^:\t]+):/ ? ($1 => $_) : () } reverse split /\n/, $rows;
my (%queried, %unresolved);
for my $user (@ARGV) {
    $queried{$user} = 1;
    next if $rows{$user};
    my ($row, $status) = output("getent", "passwd", "--", $user);
    if ($status == 0) { $rows{$user} = $row =~ s/\n.*//sr }
    # Exit status 2 means that the user does not exist.
    elsif ($status != 2) { $unresolved{$user} = 1 }
}
section("silent", join " ", sort keys %unresolved);

# Writing to disks or starting containers is equivalent to root access.
my %powers;
my ($groups) = rows_of("group");
for (split /\n/, $groups) {
    my ($group, undef, $gid, $members) = split /:/;
    next unless ($group // "") =~ /^(?:disk|docker|lxd|incus-admin)$/;
    $powers{$_}{$group} = 1 for split(/,/, $members // ""), grep { (split /:/, $rows{$_})[3] eq $gid } keys %rows;
}

my %shadow = by_account(account_entries("/etc/shadow"));
my %hashes;
push @{$hashes{$shadow{$_}[2]}}, $_ for grep { ($shadow{$_}[2] // "") =~ /^[^!*]../ } sort keys %shadow;
my $today = int(time / 86400);
# useradd also uses its default for a limit that is not a number.
my $first_uid = eval { login_number("UID_MIN", 1000) } // 1000;
my $last_uid = eval { login_number("UID_MAX", 60_000) } // 60_000;
my @lines;
# The PAM of Debian 12 accepts a password one day longer than later versions do.
my $extra_day = needed("/etc/debian_version") =~ /^1[12]\./ ? 1 : 0;
for my $user (sort keys %rows) {
    my (undef, $password, $uid, undef, undef, undef, $shell) = split /:/, $rows{$user}, -1;
    $shell = "/bin/sh" if ($shell // "") eq "";
    my $opens = -x $shell && $shell !~ m{/(?:nologin|false|sync)$} ? 1 : 0;
    my (undef, undef, $hash, $changed, undef, $lasts, undef, undef, $expires) = map { $_ // "" } @{$shadow{$user} // []};
    # The password of an account that is stored elsewhere is unknown.
    $password = $hash if $shadow{$user};
    my $kind = !$shadow{$user} && $password =~ /^[x*]$/ ? "unknown" : $password eq "" ? "empty" : $password =~ /^!/ ? "locked" : $password =~ /^\*/ ? "none" : "set";
    my @same = $kind eq "set" ? grep { $_ ne $user } @{$hashes{$password} // []} : ();
    # In days since 1970 (shadow(5)). PAM checks these for key logins too.
    my $over = ($expires // "") =~ /^\d+$/ && $expires <= $today ? 1 : 0;
    my $old = ($changed // "") eq "0" || (($changed // "") =~ /^\d+$/ && ($lasts // "") =~ /^\d+$/ && $today - $changed >= $lasts + $extra_day) ? 1 : 0;
    # Warnings precede the groups.
    my $member = $queried{$user} ? (split /\n/, (output("id", "-Gn", "--", $user))[0])[-1] // "" : "";
    my $system = !$opens || $uid < $first_uid || $uid > $last_uid ? 1 : 0;
    push @lines, join "\t", $user, $uid, $opens ? $shell : "", $kind, $over, $old, $system, "@same", join(" ", sort keys %{$powers{$user} // {}}), $member, ($expires // "") eq "" ? -1 : $expires;
    last if @lines > 500;
}
section("accounts", join("\n", @lines), $is_complete && @lines <= 500 ? 0 : 1);
# The accounts and passwords that expire within 14 days, and on which day.
my @expiring;
for my $user (sort keys %shadow) {
    my (undef, undef, undef, $changed, undef, $lasts, undef, undef, $expires) = map { $_ // "" } @{$shadow{$user}}[0 .. 8];
    my %day = (account => $expires, password => "$changed $lasts" =~ /^\d+ \d+$/ ? $changed + $lasts : "");
    push @expiring, map { "$user\t$_\t$day{$_}" } grep { $day{$_} =~ /^\d+$/ && $day{$_} >= $today && $day{$_} <= $today + 14 } sort keys %day;
}
section("expiring", join "\n", @expiring) if @expiring;
if (@ARGV) {
    my %listed;
    section("pam", join "\n", grep { !$listed{$_}++ } map { pam_modules($_, $_, "", 0) } "sshd", installed("sudo") ? "sudo" : ());
    section("nologin", join " ", grep { -e } "/etc/nologin", "/run/nologin");
    section("login-inputs", login_inputs());
}
section("finished");
