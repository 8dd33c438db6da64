# Prints the lines that set a key, in the order in which they take effect. A subject is "SYNTAX FILE DETAIL KEY".
# The parsers in setting-*.pl return entries: the key (undefined if the entry concerns every key), then the row, which is
# its kind, file, line, scope and value. SettingRow describes the kinds. Only the entries of a requested key are printed.
my %parsers = (
    login_defs => \&login_defs,
    useradd    => \&useradd_defaults,
    systemd    => \&systemd_settings,
    pwquality  => \&pwquality_settings,
    faillock   => \&faillock_settings,
    pwhistory  => \&pwhistory_settings,
    pam        => \&pam_modules,
    stack      => \&service_rules,
    sudoers    => \&sudoers_settings,
    colon      => \&colon_settings,
    sections   => \&section_settings,
);
my %entries_of;

# The lines of a file, each with its number. A missing file has none.
sub numbered_lines {
    my ($file) = @_;
    if (!-e $file) { return if $! == 2; die "$file: $!\n" }
    die "$file is not a regular file of at most 1 MB\n" if (!-f _ && !-c _) || -s _ > 1_000_000;
    return if -c _;
    my $number = 0;
    return map { [++$number, $_] } split /\n/, slurp($file) // die "$file: $!\n";
}

# Joins each line that ends with a backslash to the next one.
sub continued {
    my @lines = @_;
    my (@joined, $is_open);
    for my $line (@lines) {
        if ($is_open) { $joined[-1][1] .= $line->[1] } else { push @joined, [@$line] }
        $is_open = $joined[-1][1] =~ s/(?<!\\)((?:\\\\)*)\\[ \t\r]*\z/$1 /;
    }
    return @joined;
}

sub names_in {
    my ($directory) = @_;
    opendir(my $all, $directory) or do { return if $! == 2; die "$directory: $!\n" };
    my @names = sort grep { !/^\.\.?\z/ } readdir $all;
    return @names;
}

# The line itself is not shown: it may contain a password.
sub not_understood {
    my ($file, $number) = @_;
    die "$file:$number is not understood: check the syntax of that line\n";
}

sub without_secrets {
    my ($text) = @_;
    $text =~ s{[^\s/:=,]*:(?!//)\S*@}{(hidden)@}g;
    $text =~ s/((?:pass|secret|token|key|pw|\bpin)[\w-]*=)(?:"[^"]*"|\S+)/$1(hidden)/gi;
    return $text;
}

each_subject(sub {
    my ($subject) = @_;
    my ($syntax, $file, $detail, $key) = split / /, $subject;
    for my $entry (@{ $entries_of{"$syntax $file"} //= [$parsers{$syntax}->($file, $detail)] }) {
        my ($name, $kind, $path, $number, $scope, $value, @more) = @$entry;
        next if defined $name && $name ne $key;
        not_understood($path, $number) if $kind eq "invalid";
        row($kind, $path, $number // 0, $scope, without_secrets($value // ""), @more);
    }
});
