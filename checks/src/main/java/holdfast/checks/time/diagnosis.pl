# requires: sections files directories programs
# Reads what explains why a time daemon has no source. It decides no result, so a file that cannot be read is omitted.

# Returns the number and the captures of each line that matches.
sub matching_lines {
    my ($file, $pattern) = @_;
    my @lines = split /\n/, slurp($file) // "";
    return grep { @$_ > 1 } map { [$_, $lines[$_ - 1] =~ $pattern] } 1 .. @lines;
}

# Rows: FILE, LINE, NAME, and whether the source uses NTS. "chronyd -p" shows neither files nor the source directories.
sub chrony_source_lines {
    my ($configuration) = @_;
    my @files = ("/etc/chrony/chrony.conf", grep { /[.]conf\z/ } paths_in("/etc/chrony/conf.d"));
    push @files, grep { /[.]sources\z/ } map { paths_in(s{/\z}{}r) } map { split " " } $configuration =~ /^sourcedir (.*)/mgi;
    my @rows;
    for my $file (@files) {
        push @rows, map { [$file, @$_[0, 1], $_->[2] =~ /\snts\b/i ? "nts" : "plain"] } matching_lines($file, qr/^\s*(?:server|pool|peer)\s+(\S+)(.*)/i);
    }
    return @rows;
}

# getent has the same status for an unknown name and for a DNS server that does not respond.
sub name_lookup {
    my ($name) = @_;
    local $ENV{HOLDFAST_EXPECTS_TIMEOUT} = 1;
    my $lookup = '($error) = getaddrinfo($ARGV[0], 123); print !$error ? "resolves" : $error == EAI_AGAIN ? "no-response" : "unknown-name"';
    my ($text, $status) = output("perl", "-MSocket=:addrinfo", "-e", $lookup, "--", $name);
    section("name-lookup", $status == 124 ? "no-response" : $text);
    section("name-servers", join "\n", map { "$_->[0]\t$_->[1]" } matching_lines("/etc/resolv.conf", qr/^nameserver\s+(\S+)/));
    return;
}

# Prints the firewall's files only if they restrict outgoing traffic. /etc/pve can hang.
sub outgoing_rules {
    local ($time_limit, $ENV{HOLDFAST_EXPECTS_TIMEOUT}) = (2, 1);
    my ($text, $status) = output(sub { print join "\0", map { slurp($_) // "" } "/etc/pve/firewall/cluster.fw", "/etc/pve/local/host.fw" });
    return if $status || length $text > 200_000 || $text !~ /^[ \t]*(?:policy_out:|OUT\s)[^#\n]*(?:DROP|REJECT)/mi;
    my ($cluster, $host) = split /\0/, $text, 2;
    section("cluster.fw", $cluster);
    section("host.fw", $host);
    return;
}
