# requires: files glob
# Reads the configuration files of sshd and ssh, and follows Include as they do (OpenSSH, servconf.c and readconf.c).
#
# Each line is a hash with its file, number, keyword in lower case, and value as written. "match" is the value of the Match
# line that applies, if any: an included file inherits it, and cannot change it for the file that includes it.
# After the lines of each file follows one with the number 0 and no keyword. If the file cannot be read, it has "error".

# sshd resolves a relative path in /etc/ssh, wherever its main file is. It does not expand a tilde.
sub sshd_config_lines {
    my ($file) = @_;
    return included_lines($file, 0, undef, { resolve => sub { $_[0] =~ m{^[/~]} ? $_[0] =~ s{^~}{/~}r : "/etc/ssh/$_[0]" } });
}

# ssh resolves a relative path in the given directory.
sub ssh_config_lines {
    my ($file, $directory) = @_;
    my $resolve = sub {
        my $path = $_[0] =~ s{^~([^/]*)}{($1 eq "" && $ENV{HOME}) || (getpwnam($1 || "root"))[7] // "/~$1"}er;
        return $path =~ m{^/} ? $path : "$directory/$path";
    };
    return included_lines($file, 0, undef, { resolve => $resolve });
}

# OpenSSH refuses a configuration with more than 16 levels. From then on, no file is read twice, so that a loop ends soon.
sub included_lines {
    my ($file, $depth, $match, $walk) = @_;
    $walk->{is_refused} ||= $depth > 16;
    return if $depth > 16 || ($walk->{seen}{$file}++ && $walk->{is_refused});
    my %end = (file => $file, number => 0, keyword => "", value => "");
    my $text = slurp($file) // return { %end, error => $! };
    my ($number, @lines) = (0);
    for my $line (split /\n/, $text =~ tr/\r//dr) {
        $number++;
        my ($keyword, $value) = $line =~ /^[ \t]*"?([A-Za-z0-9]+)(?![^ \t="])"?[ \t]*=?[ \t]*(.*)/ or next;
        $keyword = lc $keyword;
        $match = $value if $keyword eq "match";
        push @lines, { file => $file, number => $number, keyword => $keyword, value => $value, match => $match };
        next if $keyword ne "include";
        push @lines, map { included_lines($_, $depth + 1, $match, $walk) } map { glob_files($walk->{resolve}->($_)) } ssh_words($value);
    }
    return @lines, \%end;
}

# Splits a value as argv_split of misc.c does. Both kinds of quotes preserve spaces, a backslash escapes a quote, a
# backslash or an unquoted space, and # starts a comment only at the start of a word.
sub ssh_words {
    my ($value) = @_;
    my $escaped = qr/\\["'\\]/;
    my $quoted = qr/"(?:$escaped|[^"])*+"?|'(?:$escaped|[^'])*+'?/;
    my @words = $value =~ s/[ \t\f]+\z//r =~ /\G[ \t]*+(?!\#)((?:$escaped|\\[ ]|$quoted|[^ \t])++)/g;
    return map { s{\\(["'\\ ])|(["'])((?:$escaped|(?!\2).)*+)\2?}{$1 // $3 =~ s/\\(["'\\])/$1/gr}ger } @words;
}
