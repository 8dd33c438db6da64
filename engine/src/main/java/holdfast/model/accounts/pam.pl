# requires: files directories pam
# Finds what may refuse a login without holdfast being able to predict it.

# "SERVICE TYPE MODULE" for each PAM module that can refuse a user and is not part of Debian's default configuration.
sub pam_modules {
    my ($service, $file, $only, $depth) = @_;
    my $path = $depth < 8 ? pam_file($file) : undef;
    return $depth ? "$service account $file" : $file eq "other" ? () : pam_modules($service, "other", "", 0) if !defined $path;
    my @found;
    for my $rule (pam_rules($path)) {
        my (undef, $type, $control, $module, @arguments) = @$rule;
        if (!is_pam_rule($type, $control, $module)) { push @found, "$service account $file"; next }
        if ($type eq "\@include") { push @found, pam_modules($service, $module, $only, $depth + 1); next }
        next if $type eq "password" || ($only && $type ne $only) || $control =~ /^(?:optional|sufficient)$/;
        if ($control =~ /^(?:include|substack)$/) { push @found, pam_modules($service, $module, $type, $depth + 1); next }
        my $name = $module =~ s{.*/|\.so$}{}gr;
        push @found, "$service $type $name" if pam_may_refuse($name, $control, "@arguments", $file);
    }
    return @found;
}

sub pam_may_refuse {
    my ($name, $control, $arguments, $file) = @_;
    # The common files reach pam_deny only after another module has failed.
    return $file !~ /^common-/ if $name eq "pam_deny";
    return grep { (slurp($_) // "") =~ /^[^#\n]*\bmax(?:sys)?logins\b/m } "/etc/security/limits.conf", paths_in("/etc/security/limits.d") if $name eq "pam_limits";
    return $arguments =~ /file=/ if $name eq "pam_nologin";
    return (slurp("/etc/security/access.conf") // "-") =~ /^\s*-/m || paths_in("/etc/security/access.d") || $arguments =~ /accessfile=/ if $name eq "pam_access";
    return grep { -s } faillock_files($arguments) if $name eq "pam_faillock";
    return !grep { $name eq "pam_$_" } qw(unix permit env loginuid selinux keyinit umask motd mail systemd faildelay mkhomedir lastlog lastlog2 cap);
}

# The failed-login records of the requested users. They are empty after a successful login.
sub faillock_files {
    my ($arguments) = @_;
    my $settings = (slurp("/etc/security/faillock.conf") // "") =~ s/#.*//gr;
    my ($directory) = "$arguments\n$settings" =~ /\bdir\s*=\s*(\S+)/;
    return map { ($directory // "/var/run/faillock") . "/$_" } @ARGV;
}

# A checksum that changes whenever a file that affects logins changes.
sub login_inputs {
    my @paths = map { "/etc/$_" } qw(passwd shadow group shells profile bash.bashrc hosts.allow hosts.deny ssh/sshrc);
    push @paths, map { paths_in("/etc/$_") } qw(pam.d profile.d security security/access.d security/limits.d);
    my %homes = (slurp("/etc/passwd") // "") =~ /^([^:\n]+)(?::[^:\n]*){4}:([^:\n]+)/mg;
    for my $home (grep { defined } @homes{@ARGV}) {
        push @paths, map { "$home/$_" } qw(.profile .bash_profile .bashrc .ssh/rc);
    }
    my $sum = 0;
    $sum = ($sum * 31 + $_) % 2**32 for map { (stat)[1, 7, 10] } @paths;
    return $sum;
}
