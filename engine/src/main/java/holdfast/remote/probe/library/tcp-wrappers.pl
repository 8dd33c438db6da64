# requires: files
# Returns the rules of TCP wrappers in their order: file, line number, daemons, clients and the deciding option, separated by
# tabs. Commands stay on the node. A file that cannot be read, or the rest of a very long one, is one rule for unknown clients.
sub tcp_wrappers {
    my $rules = "";
    my $address = qr{(?:\d{1,3}\.){1,3}|(?:\d{1,3}\.){3}\d{1,3}(?:/[\d.]+)?};
    for my $file (grep { -e "/etc/$_" } "hosts.allow", "hosts.deny") {
        my ($text, $next) = (slurp("/etc/$file") // "ALL: UNREADABLE\n", 1);
        # libwrap skips a last line without a line feed.
        for my $line ($text =~ /^((?:.*\\\n)*.*\n)/mg) {
            my $number = $next;
            $next += $line =~ tr/\n//;
            next if $line =~ /^#/;
            my ($daemons, $clients, @options) = split /:(?![^\[]*\])/, $line =~ s/\\\n//gr =~ s/\s+/ /gr;
            next unless defined $clients;
            if (length $rules > 50_000) { $rules .= "$file\t$number\tALL\tUNREAD\t-\n"; last }
            # There are no comments within a rule: libwrap also matches the addresses after a #.
            $clients =~ s/#(.*)/join " ", "", grep { m{^(?:$address|\[.*:.*|all|except)$}i } split m{[ ,]+}, $1/e;
            $daemons =~ s/#(.*)/join " ", "", grep { m{^(?:sshd|all|except)$}i } split m{[ ,]+}, $1/e;
            next if $daemons !~ /\S/;
            my ($option) = map { /^ ?(allow|deny|twist|aclexec)\b/i ? lc $1 : () } @options;
            $rules .= join("\t", $file, $number, $daemons, $clients, $option // "-") . "\n";
        }
    }
    return $rules;
}
