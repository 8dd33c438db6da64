# requires: fact-rows lines
# Prints the lines that set a key, in the order in which they take effect. A subject is "SYNTAX FILE DETAIL KEY".
# The parsers in setting-*.pl and the shared readers return entries: the key (undefined if the entry concerns every key), then the row, which is
# its kind, file, line, scope and value. SettingRow describes the kinds. Only the entries of a requested key are printed.

sub without_secrets {
    my ($text) = @_;
    $text =~ s{[^\s/:=,]*:(?!//)\S*@}{(hidden)@}g;
    $text =~ s/((?:pass|secret|token|key|pw|\bpin)[\w-]*=)(?:"[^"]*"|\S+)/$1(hidden)/gi;
    return $text;
}

# Prints all subjects, given the parser of each syntax.
sub print_settings {
    my %parsers = @_;
    my %entries_of;
    return each_subject(sub {
        my ($subject) = @_;
        my ($syntax, $file, $detail, $key) = split / /, $subject;
        for my $entry (@{ $entries_of{"$syntax $file"} //= [$parsers{$syntax}->($file, $detail)] }) {
            my ($name, $kind, $path, $number, $scope, $value, @more) = @$entry;
            next if defined $name && $name ne $key;
            not_understood($path, $number) if $kind eq "invalid";
            row($kind, $path, $number // 0, $scope, without_secrets($value // ""), @more);
        }
    });
}
