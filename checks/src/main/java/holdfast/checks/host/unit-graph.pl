# requires: sections programs
# Lets "systemd-analyze verify" load units from their files and plan a boot. It starts nothing.

# The directories that a boot reads. Those for runtime changes are left out, because a reboot empties them. The units that
# were generated from /etc/fstab are used as they are, because running the generators again could change the node.
my @unit_path = qw(/etc/systemd/system.control /run/systemd/generator.early /etc/systemd/system /etc/systemd/system.attached
    /run/systemd/generator /usr/local/lib/systemd/system /lib/systemd/system /usr/lib/systemd/system /run/systemd/generator.late);

# By the name of a unit: its settings, each with a list of values, and why it could not be loaded or queued.
my (%settings, %load_error, %refusal);

sub setting { my ($unit, @keys) = @_; return map { @{ $settings{$unit}{$_} // [] } } @keys }
sub load_error { my ($unit) = @_; return $load_error{$unit} // "" }
sub refusal { my ($unit) = @_; return $refusal{$unit} // "" }

# At the log level "debug", verify prints the effective settings of each named unit, indented with tabs.
sub store_settings {
    my ($printed) = @_;
    my ($unit, $commands) = ({}, "");
    for (split /\n/, $printed) {
        if (/^\t\S+ Unit (\S+):$/) { $unit = $settings{$1} = { Id => [$1] }; next }
        if (/^\t\t\S+ (Exec\w+):$/) { $commands = $1; next }
        my ($key, $value) = /^\t\t+([\w ]+): (.*)/ or next;
        $settings{$value} = $unit if $key eq "Alias";
        if ($key =~ /^(?:Condition|Assert)\w+$/) { push @{ $unit->{Conditions} }, "$key=$value" =~ s/ untested$//r }
        else { push @{ $unit->{ $key eq "Command Line" ? $commands : $key } }, $value }
    }
    return;
}

# Loads the units that are not loaded yet. Returns the output of verify, which begins with the jobs of a boot.
# Its exit status 1 says nothing, because a mere warning or a service that is not installed also causes it.
sub load_units {
    my (@units) = @_;
    my @new = grep { !setting($_, "Id") && !load_error($_) } @units;
    return "" if !@new;
    # A unit's order also depends on the files of the other units that a boot loads.
    unshift @new, "default.target";
    local @ENV{qw(SYSTEMD_LOG_LEVEL SYSTEMD_LOG_TARGET SYSTEMD_UNIT_PATH)} = ("debug", "console", join ":", @unit_path);
    # verify prefers a unit file in the working directory. Line buffering keeps its two output streams apart.
    chdir "/" or give_up("/: $!");
    my ($printed, $status) = output(qw(stdbuf -oL systemd-analyze verify --man=no --), @new);
    give_up("systemd-analyze verify timed out", 124) if $status == 124;
    give_up("systemd-analyze verify failed: " . (($printed =~ /(.+)/g)[-1] // "no output")) if $status > 1;
    store_settings($printed);
    %load_error = (%load_error, $printed =~ /^Unit (\S+) (not found|is masked|has a bad|failed to load)/mg);
    %refusal = (%refusal, $printed =~ /^(\S+): (.+)[.,] [Rr]efusing\.$/mg, $printed =~ m{^(\S+): Failed to create \S+/start: (.+?)\.?$}mg);
    for my $unit (grep { !load_error($_) } @new) {
        setting($unit, "Unit Load State") or give_up("the output of systemd-analyze verify for $unit was not recognized");
    }
    return $printed;
}

sub related {
    my ($unit, @relations) = @_;
    my @units = sort grep { !/\.slice$|^-\.mount$/ } map { /^(\S+)/ } setting($unit, @relations);
    return @units;
}

sub required { my ($unit) = @_; return related($unit, qw(Requires Requisite BindsTo)) }
sub pulled_in { my ($unit) = @_; return related($unit, qw(Requires BindsTo Wants Upholds)) }

# Returns these units and all that the function leads to, and loads them.
sub closure {
    my ($next, @units) = @_;
    my (%seen, @all);
    while (@units = grep { !$seen{$_}++ } @units) {
        load_units(@units);
        push @all, @units;
        @units = map { $next->($_) } @units;
    }
    return @all;
}

# verify prints no settings for a unit that it rejects, so the files of such a unit are looked up.
sub unit_files {
    my ($unit) = @_;
    return setting($unit, "Fragment Path", "DropIn Path") if !load_error($unit);
    my $template = $unit =~ s/@.*\./@./r;
    my @places = map { ("$_/$unit", $template eq $unit ? () : "$_/$template") } @unit_path;
    return grep { -f } map { ($_, glob quotemeta($_) . ".d/*.conf") } @places;
}

# Returns the shortest chain of units among these by which a unit is ordered after itself, or nothing.
sub cycle_through {
    my ($unit, $among) = @_;
    my %seen;
    my @chains = ([$unit]);
    while (my $chain = shift @chains) {
        for my $earlier (grep { $among->{$_} && !$seen{$_}++ } related($chain->[-1], "After")) {
            return @$chain if $earlier eq $unit;
            push @chains, [@$chain, $earlier];
        }
    }
    return;
}
