# requires: sections directories programs fact-rows units
# Arguments: unit names. Prints the state of each, and of the units that starting or stopping it would affect.
my @stops = qw(RequiredBy RequisiteOf BoundBy ConsistsOf PropagatesStopTo);
my @conflicts = qw(Conflicts ConflictedBy);
my @shown = qw(Id LoadState ActiveState UnitFileState FragmentPath WantedBy);
my %unit;

sub show {
    my @names = @_;
    my ($text, $status) = show_units(join(",", @shown, @stops, @conflicts), "--", @names);
    my @blocks = unit_properties($text);
    give_up("systemctl: $text") if $status || @blocks != @names;
    @unit{@names} = @blocks;
    return;
}

# systemctl quotes names that contain a backslash.
sub listed {
    my ($name, @properties) = @_;
    return map { /^"(.*)"\z/ ? $1 =~ s/\\\\/\\/gr : $_ } map { split " ", $unit{$name}{$_} // "" } @properties;
}

# No fix changes units of the other types, so their state is not needed.
sub changeable { my @names = @_; return grep { /\.(?:service|socket|timer|path)\z/ && !/@\./ } @names }

# The units that a stop propagates to, as far as they have been read.
sub stopped_with {
    my ($name) = @_;
    my (@found, %seen);
    my @next = changeable($name);
    $seen{$name} = 1;
    while (defined(my $one = shift @next)) {
        my @new = $unit{$one} ? grep { !$seen{$_}++ } listed($one, @stops) : ();
        push @found, @new;
        push @next, changeable(@new);
    }
    return @found;
}

sub affected {
    my ($name) = @_;
    my @found = map { ["stops", $_] } stopped_with($name);
    return @found if ($unit{$name}{ActiveState} // "") eq "active";
    return (@found, map { ["conflicts", $_] } changeable(listed($name, @conflicts)));
}

# Showing a unit costs a tenth of starting systemctl. It is not needed for one that has no file and is not in memory.
sub unknown_units {
    my @directories;
    for my $parent (map { "$_/systemd" } "/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib") {
        push @directories, map { "$parent/$_" } grep { /^(?:system|transient|generator)(?:\.\w+)?\z/ } entries($parent);
    }
    my @names = grep { my $name = $_; !/@/ && !grep { lstat "$_/$name" } @directories } changeable(@ARGV);
    return if @names < 12;
    my ($text, $status) = output("systemctl", "list-units", "--all", "--full", "--plain", "--", @names);
    return $status ? () : grep { index($text, $_) < 0 } @names;
}

$unit{$_} = { Id => $_, LoadState => "not-found", ActiveState => "inactive" } for unknown_units();
if (my @names = grep { !$unit{$_} } @ARGV) { show(@names) }
for (1 .. 4) {
    my %missing = map { $_ => 1 } grep { !$unit{$_} } changeable(map { $_->[1] } map { affected($_) } @ARGV);
    last if !%missing || keys %missing > 100;
    show(sort keys %missing);
}
each_subject(sub {
    my ($name) = @_;
    my $at_boot = grep { /\.target\z/ } listed($name, "WantedBy", "RequiredBy");
    row("unit", @{ $unit{$name} }{qw(Id LoadState ActiveState UnitFileState FragmentPath)}, $at_boot ? "wanted" : "");
    row(@$_, ($unit{ $_->[1] } // {})->{ActiveState}) for affected($name);
});
