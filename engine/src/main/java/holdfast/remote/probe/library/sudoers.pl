# requires: files
# Finds the files that a sudoers file includes (sudoers(5)).

# Returns the path that a line of this file includes, and whether it is a directory; nothing for another line.
sub sudoers_included {
    my ($file, $line) = @_;
    my ($is_directory, $name) = $line =~ /^\s*[\@#]include(dir)?\s+(.*\S)/ or return;
    my $host = (slurp("/proc/sys/kernel/hostname") // "") =~ s/[.\n].*//sr;
    my $path = $name =~ s/^"|"\z|\\//gr =~ s/%h/$host/gr =~ s{(?<=.)/+\z}{}r;
    return ($path =~ m{^/} ? $path : $file =~ s{[^/]*\z}{}r . $path, $is_directory // "");
}

# Returns the names in an included directory that sudo reads.
sub sudoers_names {
    my @names = @_;
    return grep { !/\.|~\z/ } @names;
}
