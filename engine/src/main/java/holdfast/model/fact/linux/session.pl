# requires: files directories programs fact-rows
# What applies to the login session of a user other than root. The subjects are "timeout" and "core".
sub files_in {
    my ($directory, $ending) = @_;
    my @files = map { "$directory/$_" } grep { /^[^.].*\Q$ending\E\z/s } names_in($directory);
    return @files;
}

sub text_of {
    my ($file) = @_;
    return -f $file ? slurp($file) // die "$file: $!\n" : "";
}

# Only bash can evaluate its startup files. They may log or announce a login, so it runs unprivileged, without a network,
# without the sockets in /run, and without any directory that it could leave a file in.
my $sandbox = <<'END';
for d in /run /tmp /var/log /var/tmp /var/spool /dev/shm; do [ ! -d $d ] || mount -n -t tmpfs -o size=1m none $d || exit; done
cd / && setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs --reset-env \
    env SHELL=/bin/bash TERM=dumb SSH_TTY=/dev/null \
    bash -lic 'set +u; builtin printf "\ntimeout:%s:%s\n" "${TMOUT@a}" "$TMOUT"' </dev/null 2>/dev/null
exit $?
END

sub timeout {
    my @files = grep { text_of($_) =~ /^[^#\n]*\bTMOUT\b/m } "/etc/profile", "/etc/bash.bashrc", files_in("/etc/profile.d", ".sh");
    return if !@files;
    local $time_limit = 8;
    my ($text, $status) = output(qw(unshare --mount --net --ipc --pid --fork --kill-child setsid sh -c), $sandbox);
    my ($flags, $seconds) = $text =~ /^timeout:(\w*):[ +]*(\d{0,18})/m
        or die "a login shell could not be queried (exit code $status): check the value with bash -lic 'declare -p TMOUT'\n";
    return row("TMOUT", $seconds =~ /[1-9]/ ? $seconds + 0 : "unlimited", join(", ", @files), $flags);
}

# As pam_limits: the last hard limit of each domain. A line for a user or group takes precedence over "*".
sub core {
    my %limits;
    for my $file ("/etc/security/limits.conf", files_in("/etc/security/limits.d", ".conf")) {
        my $number = 0;
        for (split /\n/, text_of($file)) {
            $number++;
            my ($domain, $type, $item, $value) = split " ", s/#.*//r;
            # A lone "-" exempts the domain from all limits.
            ($item, $value) = ("core", "unlimited") if defined $type && $type eq "-" && !defined $item && $domain ne "*";
            next if !defined $value || lc $item ne "core" || $type !~ /^(?:hard|-)\z/i || $domain eq "root";
            $value = $value =~ /^(?:-1|-|unlimited|infinity)\z/i ? "unlimited" : $value =~ /^(\d{1,18})/ ? $1 + 0 : next;
            $limits{$domain} = [$value, "$file:$number"];
        }
    }
    row($_, @{ $limits{$_} }, "") for sort keys %limits;
    return;
}

each_subject(sub { $_[0] eq "timeout" ? timeout() : core() });
