# requires: files directories programs
# Examines fail2ban's ban actions without running them.
# An action's commands can contain API keys, so only names of actions, programs and chains are printed.

# The actions that fail2ban ships to send mail, report an address, or block it somewhere else than on this node.
sub is_report {
    my ($name) = @_;
    my $reports = join "|", qw(abuseipdb apprise blocklist_de cloudflare complain dshield dummy ipthreat mail mynetwatchman
        nginx-block-map nsupdate sendmail smtp xarf-login-attack);
    return $name =~ /^(?:$reports)(?:-|\z)/;
}

# Returns the row that BanAction.java describes. The third argument returns a property of the action.
sub action_row {
    my ($jail, $name, $property) = @_;
    return join("\t", $jail, $name, "report", "", "") if is_report($name);
    my ($start, $ban) = map { $property->($_) =~ s/<iptables>/iptables/gr } "actionstart", "actionban";
    my $known = join "|", qw(iptables ipset nft ufw firewall-cmd shorewall ip);
    my $begins = qr/(?:^|[;&|{(]|\b(?:then|do|else)\b)\s*/m;
    my @programs = "$start\n$ban" =~ m{$begins(?:/usr)?(?:/s?bin/)?($known)(?=[\s<])}g;
    my ($kind, $problem) = classify($jail, "$start\n$ban", { map { $_ => 1 } @programs });
    my @scripts = $kind eq "unknown" ? $ban =~ m{\A\s*(/[\w./-]+)(?=\s|\z)} : ();
    my ($missing) = ((grep { !installed($_) } @programs), grep { !-x } @scripts);
    my $ports = "$start $ban" =~ /dport|port=/ && $kind eq "filter" ? $property->("port") : "0:65535";
    my @ports = map { /^[a-z][a-z-]*$/ ? scalar(getservbyname($_, "tcp")) // () : $_ } $ports =~ /([\w:-]+)/g;
    return join "\t", $jail, $name, $kind, $missing ? "missing $missing" : $problem, "@ports";
}

# Returns the kind of an action, and what keeps it from blocking a client of the node's own ports.
sub classify {
    my ($jail, $text, $uses) = @_;
    return ("filter", (output("ufw", "status"))[0] =~ /^Status: active/m ? "" : "inactive ufw") if $uses->{ufw};
    return ("filter", (output("firewall-cmd", "--state"))[1] ? "inactive firewalld" : "") if $uses->{"firewall-cmd"};
    return ("filter", "") if $uses->{shorewall};
    if ($uses->{nft} && $text =~ /\bhook (\w+)/) {
        my $hook = $1;
        return ("filter", $hook =~ /^(?:input|prerouting|ingress)$/ ? "" : "chain $hook");
    }
    my %created = map { $_ => 1 } $text =~ / -N ([\w-]+)/g;
    my @chains = $uses->{iptables} ? grep { !$created{$_} } $text =~ / -[IA] ([\w-]+)/g : ();
    return ("filter", (grep { is_on_input_path($_) } @chains) ? "" : "chain $chains[0]") if @chains;
    return ("other", "") if $text =~ /\bip route add (?:unreachable|blackhole|prohibit) /;
    # pveproxy does not use TCP wrappers.
    return ($jail eq "sshd" ? "other" : "report", "") if $text =~ m{>> */etc/hosts[.]deny};
    return ("unknown", "");
}

sub is_on_input_path {
    my ($chain) = @_;
    return 1 if $chain eq "INPUT" || $chain eq "PREROUTING";
    my ($rules) = output("iptables", "-w", "-S");
    my %reached = (INPUT => 1);
    my @pending = ("INPUT");
    while (defined(my $from = shift @pending)) {
        push @pending, grep { !$reached{$_}++ } $rules =~ /^-A \Q$from\E .*-[jg] (\S+)/mg;
    }
    return $reached{$chain};
}

# Returns the rows of a jail's actions in the output of "fail2ban-client -d".
sub configured_actions {
    my ($dump, $jail) = @_;
    my @rows;
    for my $name ($dump =~ /^\['set', '\Q$jail\E', 'addaction', '([^'\s]+)'/mg) {
        my ($line) = $dump =~ /^\['multi-set', '\Q$jail\E', 'action', '\Q$name\E', (.*)/m;
        my $property = sub { (($line // "") =~ /\['\Q$_[0]\E', (["'])(.*?)\1\](?:, \['|\]\])/ ? $2 : "") =~ s/\\n/\n/gr };
        push @rows, action_row($jail, $name, $property);
    }
    return @rows;
}

# Returns the lines of the owner's files that choose the action of these jails, with a value only if it is a plain name.
sub action_settings {
    my @jails = @_;
    my %applies = map { $_ => 1 } "DEFAULT", @jails;
    my @found;
    my $names = read_directory("/etc/fail2ban/jail.d") // return;
    my @files = map { "/etc/fail2ban/jail.d/$_" } grep { /[.](?:conf|local)\z/ && !/holdfast|^defaults-debian/ } @$names;
    for my $file ("/etc/fail2ban/jail.local", @files) {
        my ($number, $section) = (0, "");
        for my $line (split /\n/, needed($file)) {
            $number++;
            if ($line =~ /^\[(.*)\]/) { $section = $1 }
            my ($key, $value) = $applies{$section} ? $line =~ /^(action|banaction|chain|chain_hook)\s*[=:]\s*(.*?)\s*$/ : () or next;
            next if $value eq "%(action_)s";
            push @found, "$file:$number $key" . ($value =~ /^([\w%()-]+)(?:\[.*)?\z/ ? " = $1" : "");
        }
    }
    return @found;
}
