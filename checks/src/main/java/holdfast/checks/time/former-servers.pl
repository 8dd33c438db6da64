# requires: directories programs lines systemd-settings
# Reads the servers of the time daemons that chrony replaces.

# Assignments accumulate, and an empty one resets the list (timesyncd.conf(5)).
sub timesyncd_servers {
    my %lists;
    for my $entry (grep { defined $_->[0] } systemd_settings("/etc/systemd/timesyncd.conf", "Time")) {
        my ($key, $value) = @$entry[0, 5];
        $key = "NTP" if $key eq "Servers";    # Its former name still works.
        $lists{$key} = $value eq "" ? "" : ($lists{$key} // "") . " $value";
    }
    return map { "$_\tplain" } split " ", $lists{NTP} || $lists{FallbackNTP} || "";
}

sub ntpd_servers {
    my ($file, $depth) = @_;
    my @servers;
    for my $line (numbered_lines($file)) {
        my ($key, $name, @options) = grep { !/^-[46]$/ } split " ", $line->[1] =~ s/#.*|"//gr;
        next if !defined $name;
        push @servers, ntpd_servers($name =~ m{^/} ? $name : $file =~ s{[^/]*$}{$name}r, $depth + 1) if $key eq "includefile" && $depth < 5;
        push @servers, "$name\t" . ("@options" =~ /\b(?:nts|key)\b/ ? "authenticated" : "plain") if $key =~ /^(?:servers?|pool|peer)$/;
    }
    return @servers;
}

# chrony has Debian's pool too, and 127.127.x.x are reference clocks.
sub own_servers { my @servers = @_; return grep { !/^127[.]127[.]|[.]debian[.]pool[.]ntp[.]org\t/ } @servers }

# Rows: DAEMON, SERVER, and whether it is authenticated.
sub former_servers {
    my ($daemon) = @_;
    my %files = (
        ntpsec => ["/etc/ntpsec/ntp.conf", map { "/etc/ntpsec/ntp.d/$_" } grep { /[.]conf$/ } names_in("/etc/ntpsec/ntp.d")],
        ntp => ["/etc/ntp.conf"],
        openntpd => ["/etc/openntpd/ntpd.conf"]);
    my @servers = $daemon eq "systemd-timesyncd" ? timesyncd_servers() : map { ntpd_servers($_, 0) } @{ $files{$daemon} // [] };
    @servers = own_servers(@servers) or return;
    # A removed package leaves its configuration, and a masked unit.
    return if (output("dpkg-query", "-W", "-f", '${db:Status-Status}', $daemon))[0] !~ /(?<!not-)installed/;
    return map { "$daemon\t$_\n" } @servers;
}
