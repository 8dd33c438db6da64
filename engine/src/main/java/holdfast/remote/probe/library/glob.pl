# requires: directories
# Expands wildcards as glob(3) does. Perl's glob loads a module, splits a pattern at spaces, and expands braces.

# The regular files that match an absolute path with wildcards, sorted by their entire paths.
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
    @found = sort grep { -f } @found;
    return @found;
}

# An invalid range such as [z-a] matches nothing.
sub glob_regex {
    my ($pattern) = @_;
    my $regex = "";
    while ($pattern =~ /\G(?:\[([!^]?)(\]?(?:\[:[a-z]+:\]|[^]])*)\]|(\\?.))/gs) {
        my ($not, $class, $one) = ($1, $2, $3);
        if (defined $one) { $regex .= $one eq "*" ? ".*" : $one eq "?" ? "." : quotemeta substr $one, -1; next }
        $class =~ s/(\[:[a-z]+:\])|([\\\[\]^])/$1 \/\/ "\\$2"/ge;
        $regex .= "[" . ($not ? "^" : "") . "$class]";
    }
    return eval { qr/^$regex\z/s } // qr/(?!)/;
}
