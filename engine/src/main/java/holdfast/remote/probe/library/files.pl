# requires: sections
# Reads files.

# Returns the raw bytes of a file, or nothing if it cannot be read.
sub slurp { my ($file) = @_; open(my $in, "<:raw", $file) or return; local $/ = undef; my $text = <$in>; close($in) or return; return $text // "" }

# Like slurp, but a missing file is empty and an unreadable one ends the script.
sub needed { my ($file) = @_; return "" unless -e $file; return slurp($file) // give_up("$file: $!") }

# Prints a file as a section, optionally filtered through a function.
sub contents {
    my ($name, $file, $reduced) = @_;
    return absent($name) unless -e $file;
    my $text = slurp($file);
    return section($name, "$file: $!", 1) unless defined $text;
    return section($name, $reduced ? eval { $reduced->($text) } // return section($name, $@, 1) : $text);
}
