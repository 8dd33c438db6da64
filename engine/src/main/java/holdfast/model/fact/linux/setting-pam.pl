# requires: files directories lines pam
# Parsers for setting.pl: PAM stacks, and the files of PAM modules together with the arguments that override them.

# The rules of a file and of the files that it includes, each preceded by its file.
sub pam_stack {
    my ($file, $only, $depth) = @_;
    my @stack;
    for my $rule (pam_rules($file)) {
        my ($number, $type, $control, $module) = @$rule;
        not_understood($file, $number) if !is_pam_rule($type, $control, $module);
        next if $only && $type ne $only && $type ne "\@include";
        push @stack, [$file, @$rule] if $control ne "include";
        next if $control ne "include" && $control ne "substack";
        my $included = pam_file($module) // die "the file that $file:$number includes does not exist\n";
        die "$file:$number includes files more than 16 levels deep\n" if $depth >= 16;
        push @stack, pam_stack($included, $type eq "\@include" ? $only : $type, $depth + 1);
    }
    return @stack;
}

sub pam_modules {
    my ($service) = @_;
    my (@entries, %before);
    for my $rule (pam_stack(pam_file($service) // return, "", 0)) {
        my ($file, $number, $type, $control, $path, @arguments) = @$rule;
        next if $control eq "substack";
        my $module = $path =~ s{.*/}{}r;
        # The arguments of a program may be anything.
        my ($program) = grep { $arguments[$_] =~ m{^/} } 0 .. $#arguments - 1;
        splice @arguments, $program + 1, @arguments, "(hidden)" if $module eq "pam_exec.so" && defined $program;
        push @entries, [$module, "rule", $file, $number, $type, "@arguments", $control, $before{$type} // ""];
        $before{$type} .= $before{$type} ? " $module" : $module;
    }
    return @entries;
}

sub module_paths {
    my ($module) = @_;
    return grep { -f } $module =~ m{^/} ? $module : map { ("/usr/lib/$_/$module", "/lib/$_/$module") }
        "security", map { "$_/security" } grep { /-linux-/ } names_in("/usr/lib");
}

# The rules that run for "SERVICE/TYPE", with the arguments that change their result. "other" is used if there are none.
sub service_rules {
    my ($name) = @_;
    my ($service, $wanted) = split m{/}, $name;
    my %is_relevant = map { $_ => 1 } qw(nullok nullok_secure authfail authsucc deny trust use_authtok use_first_pass remember=0);
    for my $file (grep { defined } map { pam_file($_) } $service, "other") {
        my @entries;
        for my $rule (pam_stack($file, $wanted, 0)) {
            my ($place, $number, $type, $control, $path, @arguments) = @$rule;
            my @known = grep { $is_relevant{$_} } @arguments;
            push @entries, [undef, "rule", $place, $number, $type, "@known", $control, $path =~ s{.*/}{}r, module_paths($path) ? "installed" : "missing"];
        }
        return @entries if @entries;
    }
    die "PAM has no $wanted rule for $service\n";
}

# Each use of a module in any service, and its arguments.
sub module_arguments {
    my ($wanted) = @_;
    my @entries;
    for my $name (grep { !/\.(?:pam-old|dpkg-\w+|ucf-\w+|bak|orig|old|swp)\z|~\z/ } names_in("/etc/pam.d")) {
        my $file = "/etc/pam.d/$name";
        next if !-f $file || index(slurp($file) // die("$file: $!\n"), $wanted) < 0;
        for my $rule (pam_rules($file)) {
            my ($number, $type, undef, $module, @arguments) = @$rule;
            # In the account stack, pam_faillock only resets the count.
            next if $module =~ s{.*/}{}r ne $wanted || $type eq "account";
            die "$file:$number gives $wanted another configuration file, which is not read\n" if grep { /^conf=/ } @arguments;
            push @entries, [undef, "module", $file, $number, $name];
            push @entries, map { /^([^=]+)=?(.*)/ ? [lc $1, "argument", $file, $number, $name, $2] : () } @arguments;
        }
    }
    return @entries;
}

# Lines of the form "key = value", "key value" or "key".
sub module_file {
    my ($file) = @_;
    return map { $_->[1] =~ s/#.*//r =~ /^\s*([^\s=]+)\s*=?\s*(.*?)\s*\z/ ? [$1, "set", $file, $_->[0], "", $2] : () } numbered_lines($file);
}

# libpwquality reads the drop-ins first, so the main file wins. It stops at the first invalid line.
sub pwquality_settings {
    my ($file) = @_;
    my %is_number = map { $_ => 1 } qw(difok minlen dcredit ucredit lcredit ocredit minclass maxrepeat maxclassrepeat
        maxsequence gecoscheck dictcheck usercheck usersubstr enforcing retry);
    my %drop_ins = map { $_ => 1 } "zz-holdfast.conf", grep { /\.conf\z/ && !/\.conf./s } names_in("$file.d");
    my @entries;
    for my $path ((map { "$file.d/$_" } sort keys %drop_ins), $file) {
        for my $entry (module_file($path)) {
            my $key = $entry->[0] = lc $entry->[0];
            my $is_valid = $is_number{$key} ? $entry->[5] =~ /^[+-]?\d{1,9}\z/ : $key =~ /^(?:badwords|dictpath|enforce_for_root|local_users_only)\z/;
            die "$path:$entry->[3] is invalid, so libpwquality ignores all later settings: correct that line\n" if !$is_valid;
            push @entries, $entry;
        }
        push @entries, [undef, "target", $path] if $path eq "$file.d/zz-holdfast.conf";
    }
    return @entries, module_arguments("pam_pwquality.so");
}

sub faillock_settings {
    my ($file) = @_;
    return module_file($file), [undef, "target", $file], module_arguments("pam_faillock.so");
}

# The first line wins. The module reads the file since Linux-PAM 1.5.3, so not in Debian 12.
sub pwhistory_settings {
    my ($file) = @_;
    my @modules = module_paths("pam_pwhistory.so");
    my @entries;
    if (@modules && index(slurp($modules[0]) // die("$modules[0]: $!\n"), "pwhistory.conf") >= 0) {
        @entries = ((map { [lc $_->[0], @$_[1 .. 5]] } reverse module_file($file)), [undef, "target", $file]);
    }
    return @entries, module_arguments("pam_pwhistory.so");
}
