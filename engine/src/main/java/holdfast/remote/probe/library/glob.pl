# requires: directories
# Expands wildcards as glob(3) does. Perl's glob loads a module, splits a pattern at spaces, and expands braces.

# The files that match a wildcard path, in the order of glob(3).
sub glob_files {
    my ($path) = @_;
    my @found = ("");
    for my $name (split m{/+}, substr($path, 1)) {
        if ($name !~ /[*?[\\]/) { $_ .= "/$name" for @found; next }
        my $wanted = glob_regex($name);
        my @deeper;
        for my $folder (@found) {
            push @deeper, map { "$folder/$_" } grep { (!/^\./ || $name =~ /^\./) && /$wanted/ } @{ read_directory("$folder/") // [] };
        }
        @found = @deeper;
    }
    return grep { -f } @found;
}

sub glob_regex {
    my ($pattern) = @_;
    my $regex = "";
    while ($pattern =~ /\G(?:\[([!^]?)(\]?(?:\[:[a-z]+:\]|[^]])*)\]|(\\?.))/gs) {
        my ($not, $class, $one) = ($1, $2, $3);
        if (defined $one) { $regex .= $one eq "*" ? ".*" : $one eq "?" ? "." : quotemeta substr $one, -1; next }
        $class =~ s/(\[:[a-z]+:\])|([\\\[\]^])/$1 \/\/ "\\$2"/ge;
        $regex .= "[" . ($not ? "^" : "") . "$class]";
    }
    return qr/^$regex\z/s;
}
