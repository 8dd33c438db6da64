# requires: files programs
# Finds the hooks of apt that must fail, without running them.

# The missing file, if a program cannot be started.
sub missing_program {
    my ($name) = @_;
    my ($file) = $name =~ m{/} ? $name : map { "$_/$name" } installed($name), grep { -x "$_/$name" } "/usr/local/sbin", "/usr/local/bin";
    return $name if !defined $file || !-f $file || !-x _;
    open(my $in, "<:raw", $file) or return;
    read($in, my $start, 200);
    close($in);
    my ($interpreter) = ($start // "") =~ m{^#![ \t]*(/[^ \t\n]+)};
    return defined $interpreter && !-x $interpreter ? $name : ();
}

my %is_builtin = map { $_ => 1 } qw(. alias break cd command continue echo eval exit export false getopts hash kill printf pwd read
    readonly return set shift times trap type ulimit umask unset wait);

# Returns "ok", "unknown" or the file for whose lack a simple command fails.
sub command_result {
    my @words = @_;
    shift @words while @words && $words[0] =~ /^(?:\w+=|(?:exec|(?:\/usr\/bin\/)?env|nice|nohup)$)/;
    my ($program, @arguments) = map { s/^(["'])(.*)\1\z/$2/sr } @words;
    return "unknown" if !defined $program;
    return "ok" if $program =~ m{^(?:(?:/usr)?/bin/)?true$|^:$};
    if ($program eq "test" || $program eq "[") {
        my ($not, $file) = "@arguments" =~ m{^(! )?-[efx] (/[\w./+-]+)(?: \])?\z} or return "unknown";
        return -e $file ? "unknown" : $not ? "ok" : $file;
    }
    return "unknown" if $is_builtin{$program} || $program !~ m{^(?:/[\w./+-]+|\w[\w.+-]*)\z};
    my ($missing) = missing_program($program);
    return $missing if defined $missing;
    return "unknown" if $program !~ m{(?:^|/)(?:(?:ba|da)?sh|perl|python3?)$} || !@arguments;
    return hook_result($arguments[1]) if $program =~ /sh$/ && $arguments[0] eq "-c" && @arguments > 1;
    return $arguments[0] =~ m{^/[\w./+-]+\z} && !-e $arguments[0] ? $arguments[0] : "unknown";
}

# Like command_result, for commands that are joined by ";", "|", "&&" and "||". Any other syntax is unknown.
sub hook_result {
    my ($hook) = @_;
    my @words = $hook =~ /(&&|\|\|?|;|(?:'[^']*'|"[^"]*"|[<>]&|[^\s'";|&])+|\S)/g;
    return "unknown" if grep { /^(?:if|for|while|until|case|exit|eval|[.&'"])$|^#|^PATH=/ || s/'[^']*'|"[^"]*"//gr =~ /[(){}`\\]/ } @words;
    pop @words while @words && $words[-1] eq ";";
    my ($result, $operator, @command) = ("ok", ";");
    for my $word (@words, ";") {
        if ($word eq "|") { @command = (); next }
        if ($word !~ /^(?:&&|\|\||;)$/) { push @command, $word; next }
        my $own = command_result(splice @command);
        my $has_failed = $result ne "ok" && $result ne "unknown";
        if ($operator eq ";") { $result = $own }
        elsif ($operator eq "&&") { $result = $result eq "unknown" && $own eq "ok" ? "unknown" : $own if !$has_failed }
        elsif ($has_failed || $own eq "ok") { $result = $own }
        $operator = $word;
    }
    return $result;
}

# Returns a row for each failing hook in the output of "apt-config dump". BrokenHook.java describes it. A hook can contain a
# secret, so only its program is printed.
sub broken_hooks {
    my ($dump, @files) = @_;
    my $stage = qr/Pre-Invoke|Pre-Install-Pkgs|Post-Invoke(?:-Success)?/i;
    my @rows;
    for my $line (split /\n/, $dump) {
        my ($option, $hook) = $line =~ /^((?:DPkg|APT::Update|APT::Install)::$stage)::\S* "(.+)";$/i or next;
        my $result = hook_result($hook);
        my $is_invalid = $hook =~ /[;(){}'`]/ && (output("sh", "-n", "-c", $hook))[1];
        next if !$is_invalid && ($result eq "ok" || $result eq "unknown");
        my ($file) = grep { index((slurp($_) // "") =~ s{^\s*(?://|#).*}{}mgr, $hook) >= 0 } @files;
        push @rows, join "\t", $option, ($file // "/etc/apt/apt.conf.d") =~ tr/!-~/?/cr, $is_invalid ? "-" : $result;
    }
    return @rows;
}

# The state of the files that hooks name, so that a cached result ends when one of them is removed or restored.
sub hook_inputs {
    my @files = @_;
    my @named = map { m{(?<![\w:/])(/\w[\w./+-]+)}g } grep { /Invoke|Pre-Install/i } map { slurp($_) // "" } @files;
    return "/usr/local/bin", "/usr/local/sbin", \join " ", map { -f $_ && -x _ ? (stat _)[9] : -e _ ? "present" : "missing" } @named;
}
