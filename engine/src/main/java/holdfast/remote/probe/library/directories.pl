# requires: sections
# Lists directories. All lists are sorted, because the order of readdir differs between nodes. The functions differ in
# whether they include hidden names, and in what they do after an error.
# A script that stops early in a directory of any size calls readdir itself.

# Returns a reference to all names but "." and "..". After an error it returns nothing, and $! has the cause.
sub read_directory {
    my ($directory) = @_;
    opendir(my $all, $directory) or return;
    return [sort grep { !/^[.][.]?\z/ } readdir $all];
}

# All names. A missing directory has none, and any other error dies.
sub names_in {
    my ($directory) = @_;
    return @{ read_directory($directory) // ($! == 2 ? [] : die "$directory: $!\n") };
}

# The names that are not hidden. A directory that cannot be read has none.
sub entries {
    my ($directory) = @_;
    return grep { !/^[.]/ } @{ read_directory($directory) // [] };
}

# Like entries, but returns paths.
sub paths_in {
    my ($directory) = @_;
    return map { "$directory/$_" } entries($directory);
}

# Like entries, but a directory that is missing or cannot be read ends the script.
sub needed_entries {
    my ($directory) = @_;
    return grep { !/^[.]/ } @{ read_directory($directory) // give_up("$directory: $!") };
}
