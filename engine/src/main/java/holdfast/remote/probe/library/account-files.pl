# requires: files lines
# Reads the files of local accounts. The callers keep password hashes on the node.

# The entries of a file such as /etc/passwd, each as its line number and fields.
sub account_entries {
    my ($file) = @_;
    my $number = 0;
    return grep { join(":", @$_[1 .. $#$_]) !~ /^\s*(?:#|\z)/ }
        map { [++$number, split /:/, $_, -1] } split /\n/, slurp($file) // die "$file: $!\n";
}

# Returns such entries by name. The first entry of a name applies.
sub by_account {
    my @entries = @_;
    return map { $_->[1] => $_ } reverse @entries;
}

# As lib/getdef.c of shadow: the last line wins, and "#" starts a comment only at the start of a line. PAM modules read
# some of the keys too, and use the first line.
sub login_defs {
    my ($file) = @_;
    my (@entries, %seen);
    for my $line (numbered_lines($file)) {
        my ($number, $text) = @$line;
        my ($key, $value) = $text =~ s/\s+\z//r =~ /^[ \t]*([^#\s]\S*)[ \t][ \t"]*([^"]*)/ or next;
        push @entries, [$key, "set", $file, $number, "", $value];
        next if $key !~ /^(?:UMASK|ENCRYPT_METHOD|FAIL_DELAY|\w+_COST_FACTOR)\z/ || $seen{$key}++;
        push @entries, [$key, "first", $file, $number, "", $value];
    }
    return @entries, [undef, "target", $file];
}

# A limit in login.defs, such as UID_MIN. It can be octal or hexadecimal.
sub login_number {
    my ($key, $default) = @_;
    my @lines = grep { ($_->[0] // "") eq $key } login_defs("/etc/login.defs");
    my $value = @lines ? $lines[-1][5] : $default;
    die "$key in /etc/login.defs is not a number\n" if $value !~ /^(?:\d{1,10}|0x[0-9a-f]{1,8})\z/i;
    return $value =~ /^0/ ? oct $value : $value;
}
