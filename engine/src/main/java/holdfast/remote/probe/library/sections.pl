# Prints the results of a script, which Sections.java parses, or ends the script with an error.

sub section { my ($name, $text, $status) = @_; return print "#: $name\n", $text // "", "\n#= ", $status // 0, "\n" }

sub absent { my ($name) = @_; return print "#: $name\n#= 44\n" }

sub give_up { my ($why, $status) = @_; print STDERR "$why\n"; exit($status // 1) }
