# requires: sections files programs units ./unit-graph
# Prints whether a boot would start the services in @ARGV. BootUnits.java describes the rows. Only names and paths leave
# the node, because a unit's arguments and environment can have secrets.
$time_limit = 8;
my %has_boot_job;

sub states {
    my (@units) = @_;
    my ($printed, $status) = show_units("Id,ActiveState,UnitFileState", "--", @units);
    give_up("systemctl show: " . ($printed || "timed out"), $status) if $status;
    my %states;
    @states{@units} = unit_properties($printed);
    return %states;
}

# Returns the unit's files that have a line with this key and value, which are patterns.
sub files_with {
    my ($unit, $key, $value) = @_;
    return grep { (slurp($_) // "") =~ s/\\\n/ /gr =~ /^[ \t]*(?:$key)[ \t]*=[ \t]*$value/m } unit_files($unit);
}

sub is_local { my ($file) = @_; return index($file, "/etc/") == 0 }

# A fault is probably in an administrator's file, if there is one among these.
sub suspects {
    my (@files) = @_;
    my @local = grep { is_local($_) } @files;
    return @local ? @local : @files;
}

# A path below /run may be created during the boot.
sub is_absent { my ($path) = @_; return $path =~ m{^/(?!(?:var/)?run/)[^*?\[\$]+$} && !-e $path }

# Returns the program, its interpreter, or the script that it is to run, if one of them is missing.
sub missing_program {
    my ($program, @arguments) = @_;
    my @places = $program =~ m{^/} ? $program : map { "$_/$program" } qw(/usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /sbin /bin);
    my ($found) = grep { -f && -x } @places or return $program;
    if ($program =~ m{(?:^|/)(?:sh|bash|perl|python3|env)$}) {
        my ($first) = grep { !/^-/ } @arguments;
        # Only a single command certainly fails.
        return grep { is_absent($_) } ($first // "") =~ m{^(/[\w./-]+)(?: [^;|&]*)?$};
    }
    open(my $in, "<", $found) or return;
    read $in, my $head, 200;
    close $in;
    return grep { is_absent($_) } $head =~ m{\A#! *(/\S+)};
}

# The messages of verify do not suffice here: they include the commands that stop or reload a unit, and systemd 252 tests
# only the first command of each setting.
sub command_faults {
    my ($unit) = @_;
    my @faults;
    for my $key (qw(ExecCondition ExecStartPre ExecStart ExecStartPost)) {
        for my $command (setting($unit, $key)) {
            my @words = map { s/^"|"$//gr } $command =~ /("(?:\\.|[^"])*"|\S+)/g;
            my ($missing) = missing_program(@words) or next;
            my $named = index($command, $missing) < 0 ? $words[0] : $missing;
            # The prefix "-" lets a command fail. A path with a specifier such as %h is not in the file literally.
            my @files = files_with($unit, $key, qr/(?!["']?[+!:]*[-@]|[ \t])(?:.*?\Q$named\E|\S*%)/);
            push @faults, ["program", $missing, $files[-1]] if @files;
        }
    }
    return @faults;
}

# What systemd needs before it can run a unit's commands.
sub environment_faults {
    my ($unit) = @_;
    my @faults;
    # systemd creates these directories itself.
    my $creates_directories = setting($unit, qw(StateDirectory CacheDirectory LogsDirectory));
    for my $key (qw(EnvironmentFile WorkingDirectory ReadWritePaths ReadOnlyPaths InaccessiblePaths StandardOutput StandardError)) {
        my @paths = map { $key =~ /Paths$/ ? split : $_ } setting($unit, $key);
        push @paths, map { s{/[^/]*$}{}r } setting($unit, "${key}File", "${key}FileToAppend", "${key}FileToTruncate");
        for my $path (grep { is_absent($_) && !($creates_directories && m{^/var/(?:lib|cache|log)/}) } @paths) {
            # The prefix "-" makes a path optional.
            my @files = files_with($unit, $key, qr{(?:.*[ \t:])?(?:\Q$path\E|(?:/\S*)?%)}) or next;
            push @faults, ["file", $path, $files[-1]];
        }
    }
    return @faults if grep { $_ eq "yes" } setting($unit, "DynamicUser");
    my @accounts = ((grep { !defined getpwnam $_ } setting($unit, "User")), grep { !defined getgrnam $_ } setting($unit, "Group"));
    return @faults, map { ["account", $_, files_with($unit, "User|Group", qr/\Q$_\E/)] } grep { /\D/ } @accounts;
}

# Returns the first unmet condition or assertion. Each costs a process, so this is called only where it matters.
sub unmet {
    my ($unit, $kind) = @_;
    my @conditions = grep { /^$kind/ } setting($unit, "Conditions") or return;
    my ($printed, $status) = output("systemd-analyze", "condition", @conditions);
    return if !$status;
    return ($printed =~ /: ($kind.*) failed\.$/m)[0] // give_up("systemd-analyze condition failed for $unit", $status);
}

# An unmet condition is normal, unless it would skip a service that runs now. An unmet assertion is always a failure.
# The files in /run say nothing about the next boot.
sub condition_faults {
    my ($unit, $must_run) = @_;
    my @faults;
    for my $kind ("Assert", $must_run ? "Condition" : ()) {
        my @files = grep { is_local($_) } files_with($unit, qr/$kind\w+/, "") or next;
        push @faults, map { ["condition", $_, @files] } grep { !m{=[|!]*/(?:var/)?run/} } unmet($unit, $kind);
    }
    return @faults;
}

sub dependency_faults {
    my ($unit) = @_;
    my %kinds = ("not found" => "unit-missing", "is masked" => "unit-masked");
    my @faults;
    for my $other (required($unit)) {
        # At boot, systemd 252 keeps the job of a unit whose requirement cannot be loaded, and starts it.
        my $kind = !$has_boot_job{$unit} && $kinds{ load_error($other) };
        if ($other =~ /\.device$/ && !-e "/run/systemd/container") {
            my %states = states($other);
            $kind = "unit-missing" if $states{$other}{ActiveState} ne "active";
        }
        elsif (!$has_boot_job{$other} && grep { $_ eq $other } related($unit, "Requisite")) {
            $kind ||= "unit-not-started" if !load_error($other) && grep { $_ eq $other } related($unit, "After");
        }
        next if !$kind;
        my @files = (files_with($unit, "Requires|Requisite|BindsTo", qr/.*\Q$other\E/), grep { -l } "/etc/systemd/system/$unit.requires/$other");
        push @faults, [$kind, $other, (setting($unit, "Source Path"), suspects(@files ? @files : unit_files($unit)))[0] // ()];
    }
    return @faults;
}

# Returns the faults of one unit, each as its kind, its subject and its files.
sub unit_faults {
    my ($unit, $must_run) = @_;
    # The other reasons for which systemd refuses a job are reported where they originate.
    my $is_rejected = load_error($unit) =~ /^has a bad|^failed/ || refusal($unit) =~ /^(?!Unit |Transaction order is cyclic)./;
    return ["rejected", refusal($unit) || "it has an invalid setting", suspects(unit_files($unit))] if $is_rejected;
    my $has_own_paths = grep { $_ ne "/" } setting($unit, qw(RootDirectory RootImage BindPaths BindReadOnlyPaths ExecSearchPath));
    my @faults = (dependency_faults($unit), $has_own_paths ? () : (command_faults($unit), environment_faults($unit)));
    @faults = () if @faults && !$must_run && unmet($unit, "Condition");
    return @faults, condition_faults($unit, $must_run);
}

# Which job systemd deletes to break a cycle differs from boot to boot, so every unit in the cycle is at risk.
sub cycle_faults {
    my ($unit, $booted) = @_;
    my @cycle = cycle_through($unit, $booted) or return;
    my $members = join "|", map { quotemeta } @cycle;
    my @files = map { files_with($_, "After|Before", qr/.*(?:$members)/) } @cycle;
    @files = map { (setting($_, "Source Path"), unit_files($_)) } @cycle if !grep { is_local($_) } @files;
    return ["cycle", join(" ", @cycle), sort { $a cmp $b } suspects(@files)];
}

# The standard targets want nearly every unit of the node, so only an administrator's own targets are followed.
sub dependencies {
    my ($unit) = @_;
    my $is_standard_target = $unit =~ /\.target$/ && !grep { is_local($_) } setting($unit, "Fragment Path");
    return required($unit), $is_standard_target ? () : pulled_in($unit);
}

# A unit can also fail for a reason that no file shows. Its present state is the only evidence of that.
sub failed_units {
    my (@units) = @_;
    my @own = grep { /\.mount$|@/ || is_local((suspects(unit_files($_)))[0] // "") } @units or return;
    my %states = states(@own);
    return grep { $states{$_}{ActiveState} eq "failed" } @own;
}

sub fault_rows {
    my ($services, $states, $cyclic_boot) = @_;
    my (%required_by, %wanted_by);
    my @units = closure(\&dependencies, @$services);
    for my $service (@$services) {
        push @{ $required_by{$_} }, $service for closure(\&required, $service);
    }
    for my $unit (@units) {
        $wanted_by{$_} //= $unit for dependencies($unit);
    }
    my %has_failed = map { $_ => 1 } failed_units(grep { $required_by{$_} && !$states->{$_} } @units);
    # systemd never deletes a job that the boot target requires.
    my %is_essential = map { $_ => 1 } $cyclic_boot ? closure(\&required, "default.target") : ();
    my @rows;
    for my $unit (@units) {
        my @faults = unit_faults($unit, $states->{$unit} && $states->{$unit}{ActiveState} eq "active");
        @faults = ["failed", "", suspects(setting($unit, "Source Path"), unit_files($unit))] if !@faults && $has_failed{$unit};
        my $may_be_deleted = $cyclic_boot && !$is_essential{$unit} && ($required_by{$unit} || $unit !~ /\.target$/);
        push @faults, cycle_faults($unit, $cyclic_boot) if $may_be_deleted;
        for my $fault (@faults) {
            my ($kind, $subject, @files) = @$fault;
            push @rows, join "\t", map { tr/\t\n/  /r } $unit, $kind, $subject, join(", ", @files), join(" ", @{ $required_by{$unit} // [] }), $wanted_by{$unit} // "-";
        }
    }
    return @rows;
}

# Naming the usual dependencies at once saves further runs of verify. It does not affect the result.
my @usual = qw(sysinit.target network.target network-online.target time-sync.target time-set.target tmp.mount sshd-keygen.service
    ifupdown2-pre.service systemd-udevd.service rrdcached.service pve-storage.target remote-fs.target pvefw-logger.service
    spiceproxy.service lxc.service lxc-net.service lxcfs.service);
my %state = states(@ARGV);
my $log = load_units(@ARGV, @usual);
my ($boot) = $log =~ m{Creating \S+/start job\n(.*?)(?:Creating \S+/start job\n|\z)}ms or give_up("systemd-analyze verify planned no boot");
my $has_cycle = $boot =~ /: Found ordering cycle/ && $boot =~ /: Enqueued job /;
%has_boot_job = map { $_ => 1 } $boot =~ m{Installed new job (\S+)/start}g;
my %booted = $has_cycle ? map { $_ => 1 } closure(\&pulled_in, "default.target") : %has_boot_job;
my %is_started = map { $_ => scalar grep { $booted{$_} } setting($_, "Id"), related($_, "TriggeredBy") } @ARGV;
my ($target) = setting("default.target", "Id") or give_up("systemd cannot load default.target");

# An enabled service whose unit has an error gets no job.
my @in_use = grep { $is_started{$_} || $state{$_}{ActiveState} eq "active" || $state{$_}{UnitFileState} eq "enabled" } @ARGV;
$state{$_}{UnitFileState} = "masked" for grep { load_error($_) eq "is masked" } @ARGV;
section("target", $target);
section("services", join "\n", map { join "\t", $_, @{ $state{$_} }{qw(ActiveState UnitFileState)}, $is_started{$_} ? "started" : "omitted" } @ARGV);
section("faults", join "\n", fault_rows(\@in_use, \%state, $has_cycle && \%booted));
section("finished");
