# requires: sections files directories programs pam
# Lists the administrators whom pam_faillock has locked out.
# The module counts an attempt whenever it is asked, so this applies its rules to its records (pam_faillock(8)).
$time_limit = 15;
my %locks;
for my $arguments (map { module_uses($_, 0) } qw(proxmox-ve-auth other sshd login)) {
    my %setting = lock_settings(@$arguments);
    for my $user (grep { /^\w[\w.@-]*\z/a && !exists $locks{$_} && -s "$setting{dir}/$_" } entries($setting{dir})) {
        my $seconds = remaining_lock($user, %setting) // next;
        $locks{$user} = "$user\t$seconds\t$setting{dir}";
    }
}
# Only the first accounts are examined. An attack also locks system accounts, so those come last.
my %rank = map { $_ => $_ eq "root" ? 0 : getpwnam($_) >= 1000 ? 1 : 2 } keys %locks;
my @locked = sort { $rank{$a} <=> $rank{$b} || $a cmp $b } keys %locks;
section("locked", join "\n", map { $locks{$_} } grep { is_administrator($_) } splice @locked, 0, 10);
section("finished");

# Returns the arguments of each use of the module that can refuse a login of a service.
sub module_uses {
    my ($service, $depth) = @_;
    my $file = pam_file($service);
    return if !defined $file || $depth > 8;
    my @uses;
    for my $rule (pam_rules($file)) {
        my (undef, $type, $control, $module, @arguments) = @$rule;
        next if $type ne "auth" && $type ne "\@include";
        push @uses, module_uses($module, $depth + 1) if $control =~ /^(?:include|substack)\z/;
        push @uses, \@arguments if $module =~ /\bpam_faillock\.so\z/ && !grep { $_ eq "authfail" } @arguments;
    }
    return @uses;
}

# The arguments override the file.
sub lock_settings {
    my @arguments = @_;
    my ($file) = map { /^conf=(.*)/ } @arguments;
    my @lines = map { s/#.*//r } split /\n/, needed($file // "/etc/security/faillock.conf");
    my %setting = (dir => "/var/run/faillock", deny => 3, fail_interval => 900, unlock_time => 600);
    for my $line (@lines, @arguments) {
        my ($name, $value) = $line =~ /^\s*(\w+)\s*=?\s*(.*?)\s*\z/ or next;
        $value = 0 if $name =~ /unlock_time/ && $value eq "never";
        $setting{$name} = $value if $name !~ /^deny\z|_time\z|_interval\z/ || $value =~ /^\d+\z/;
    }
    return %setting;
}

sub groups_of { my ($user) = @_; return split ' ', (output("id", "-Gn", "--", $user))[0] }

# Returns the seconds until the lock ends, "never", or nothing if the user is not locked.
sub remaining_lock {
    my ($user, %setting) = @_;
    # A record has the source, flags and the time. The lowest flag marks a valid record.
    my @records = map { [unpack "x54 S Q"] } needed("$setting{dir}/$user") =~ /(.{64})/gs;
    my @times = sort { $b <=> $a } map { $_->[0] & 1 ? $_->[1] : () } @records;
    return if !$setting{deny} || $setting{deny} > grep { $times[0] - $_ < $setting{fail_interval} } @times;
    my $uid = getpwnam($user) // return;
    my $counts_as_root = $uid == 0 || ($setting{admin_group} && grep { $_ eq $setting{admin_group} } groups_of($user));
    return if $counts_as_root && !exists $setting{even_deny_root};
    my $duration = ($counts_as_root ? $setting{root_unlock_time} : undef) // $setting{unlock_time};
    return "never" if !$duration;
    my $remaining = $times[0] + $duration - time;
    return $remaining >= 0 ? $remaining : ();
}

# An administrator may run every command with sudo, or change the node through Proxmox VE.
sub is_administrator {
    my ($user) = @_;
    local $ENV{LC_ALL} = "C";
    return 1 if getpwnam($user) == 0;
    return 1 if installed("sudo") && (output("sudo", "-l", "-U", $user))[0] =~ /^\s+\((?:ALL|root)\b.* ALL$/m;
    return installed("pveum") && (output("pveum", "user", "permissions", "$user\@pam", "--output-format", "json"))[0] =~ /"Sys\.Modify"/;
}
