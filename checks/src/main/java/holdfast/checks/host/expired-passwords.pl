# requires: sections files programs account-files
# Lists root and the enabled pam administrators whose password PAM would reject as expired (shadow(5)).
# No password hash leaves the node.
$time_limit = 15;
my $today = int(time / 86_400);
# The PAM of Debian 12 accepts a password one day longer than later versions do.
my $extra_day = needed("/etc/debian_version") =~ /^1[12]\./ ? 1 : 0;
my %shadow = by_account(account_entries("/etc/shadow"));
my @rows;
for my $user (sort { $a cmp $b } keys %shadow) {
    my ($kind, $day) = expiry($shadow{$user}) or next;
    my $is_locked = ($shadow{$user}[2] // "") =~ /^[!*]/;
    # Another user with a locked password cannot log in to the web interface anyway.
    next if $user ne "root" && ($is_locked || $kind eq "account" || !is_web_administrator($user));
    push @rows, "$user\t$kind\t$day" . ($is_locked ? "\tlocked" : "");
    last if @rows == 10;
}
section("expired", join "\n", @rows);
section("finished");

# Returns what has expired, and on which day. PAM ignores the hash for this (pam_unix, check_shadow_expiry).
sub expiry {
    my ($entry) = @_;
    my ($changed, $lasts, $ends) = map { $_ // "" } @$entry[3, 5, 8];
    return ("account", $ends) if $ends =~ /^\d+\z/ && $ends <= $today;
    return ("change", 0) if $changed eq "0";
    return if "$changed $lasts" !~ /^\d+ \d+\z/;
    my $day = $changed + $lasts + $extra_day;
    return $day > $today ? () : ("password", $day);
}

# Whether the user is enabled in Proxmox VE, and may change a node or the permissions.
sub is_web_administrator {
    my ($user) = @_;
    give_up("the password of $user has expired, and /etc/pve is not mounted to show whether that is an administrator")
        if -e "/etc/pve" && !-e "/etc/pve/local";
    my ($ends) = needed("/etc/pve/user.cfg") =~ /^\s*user:\Q$user\E\@pam:1:(\d*):/m or return 0;
    return 0 if $ends && $ends < time;
    my ($permissions, $failed) = output("pveum", "user", "permissions", "$user\@pam", "--output-format", "json");
    give_up("the permissions of $user\@pam, whose password has expired, could not be read: $permissions") if $failed;
    return $permissions =~ /"(?:Sys|Permissions)\.Modify"/;
}
