# requires: sections files programs corosync-conf datacenter glob members name-service processes ssh-config sshd-state
# Queries sshd's effective settings for each type of connection. Arguments: addresses in the admin networks, break-glass
# users, outside addresses (each list separated by spaces), and then the relevant keywords, singly or separated by |.
#
# sshd takes ten times as long to start as anything else here, so connections that no Match block distinguishes share
# one query.
my ($admins, $glass, $outside, @keywords) = @ARGV;
my $keywords = join "|", @keywords;
# No Match block can change these.
my $algorithms = "kexalgorithms|ciphers|macs|hostkeyalgorithms";
installed("sshd") or give_up("sshd is not installed", 127);

# The command-line options of the running daemon override its files.
my ($service, $socket) = sshd_units();
section("socket", ($socket->{ActiveState} // "") eq "active" ? "yes" : "");
my ($pid) = sshd_listener($service->{MainPID});
my @options = $pid && -r "/proc/$pid/cmdline" ? sshd_running_options($pid) : sshd_next_options();
my $main_file = main_file();
sub main_file {
    my $file = "/etc/ssh/sshd_config";
    for my $i (0 .. $#options) {
        if ($options[$i] =~ /^-f(.+)/) { $file = $1 } elsif ($options[$i] eq "-f" && $i < $#options) { $file = $options[$i + 1] }
    }
    return $file;
}
section("options", "@options");


# A second server has its own configuration. Servers in containers and session processes do not listen on the node. ss
# runs only if there is a candidate, because it inspects all files of all processes.
section("others", join "", map { "pid $_, " . process_title($_) . "\n" } other_servers());
sub other_servers {
    my @others = grep { $_ ne ($pid // "") && process_title($_) =~ /\[listener\]|dropbear/ } processes("sshd|dropbear") or return;
    my ($sockets, $failed) = output("ss", "-ltnpH");
    give_up("ss cannot list the listening sockets, so a second SSH server cannot be detected") if $failed;
    return grep { $sockets =~ /,pid=$_,/ } @others;
}

# The relevant lines, in the order in which sshd reads them, including those of included files.
my (@written, $after_match, $keys_in_match, $quoted_key_files);
note_line($_) for sshd_config_lines($main_file);
section("written", join "\n", map { join "\t", @$_ } @written);
sub note_line {
    my ($line) = @_;
    my ($file, $number, $key, $value) = @$line{qw(file number keyword value)};
    give_up("$main_file, or a file that it includes, cannot be read") if $line->{error};
    return push @written, [$file, 0, "end"] if !$number;
    $after_match ||= $key eq "match";
    # The value may contain a password.
    $keys_in_match = push @written, [$file, $number, $key] if $after_match && $key =~ /^(?:authorizedkeys(?:file|command)|trustedusercakeys)$/;
    $quoted_key_files ||= $key eq "authorizedkeysfile" && $value =~ /["'\\]/;
    push @written, [$file, $number, "$key $value"] if $key =~ /^(?:$keywords|$algorithms|match|include)$/;
    return;
}

# The files that the daemon has not loaded. No reload can catch up with a date in the future.
my $unloaded = sshd_unloaded_files($service, (map { $_->[0] } @written), "/etc/ssh/sshd_config.d");
section("unloaded", join("\n", map { ((stat)[10] > time + 1 ? "future" : "edited") . " $_" } @{$unloaded // []}), $unloaded ? 0 : 1);

# The source addresses to test: members, this node, admin networks, addresses in Match blocks, and outside addresses.
my $me = slurp("/proc/sys/kernel/hostname") // "";
$me =~ s/[.\n].*//s;
# Why some members' addresses are unknown.
my $missing = "";
my (@peers, @networks, @addresses);
read_members();
sub read_members {
    my $corosync = -e "/usr/bin/pmxcfs" ? slurp("/etc/corosync/corosync.conf") : undef;
    return if !defined $corosync;
    for my $node (corosync_nodes($corosync)) {
        push @peers, map { [$node->{name} eq $me ? "SELF" : "PEER", $_] } @{ $node->{addresses} };
    }
    my ($members, $datacenter) = read_within_limit("/etc/pve/.members", "/etc/pve/datacenter.cfg");
    if (!defined $members || $members eq "") { $missing = "/etc/pve/.members could not be read"; return }
    push @peers, map { [$_->{name} eq $me ? "SELF" : "PEER", $_->{address}] } grep { $_->{address} } listed_members($members);
    # Migration and replication connect from the networks that datacenter.cfg sets for them.
    if (defined $datacenter) { @networks = datacenter_networks($datacenter) }
    else { $missing = "/etc/pve/datacenter.cfg could not be read" }
    return;
}
section("networks", "@networks");
# Reads files in /etc/pve, treating a missing one as empty. A hung /etc/pve must not block the rest, so a child process
# reads them and is abandoned after 4 seconds.
sub read_within_limit {
    my @paths = @_;
    pipe(my $in, my $out) or return;
    my $reader = fork() // return;
    if (!$reader) {
        close($in);
        for (@paths) {
            my $text = -e $_ ? slurp($_) : "";
            last unless defined $text;
            syswrite($out, pack("N/a*", $text)) if length $text < 1e7;
        }
        exit 0;
    }
    close($out);
    my ($all, $until) = ("", time + 4 * ($ENV{HOLDFAST_TIME_FACTOR} // 1));
    while (time <= $until) {
        vec(my $ready = "", fileno($in), 1) = 1;
        select($ready, undef, undef, 1) or next;
        sysread($in, $all, 65536, length $all) or last;
    }
    kill KILL => $reader;
    my @texts;
    while (length $all >= 4 && length $all >= 4 + unpack("N", $all)) { push @texts, unpack("N/a*", $all); substr($all, 0, 4 + length $texts[-1], "") }
    return @texts;
}
push @addresses, map { resolved_peer(@$_) } @peers;
sub resolved_peer {
    my ($kind, $address) = @_;
    return [$kind, $address] if $address =~ /^[0-9a-fA-F.:]*$/;
    my ($found) = (output("getent", "ahosts", $address))[0] =~ /^([0-9a-fA-F.:]+)\s/;
    return [$kind, $found] if defined $found;
    $missing = "$address in corosync.conf does not resolve on this node";
    return;
}
section("missing-peers", $missing);
my @connection = split ' ', $ENV{SSH_CONNECTION} // "";
push @addresses, ["CLIENT", $connection[0]] if @connection >= 4;
my ($laddr, $lport) = ($connection[2] // "", $connection[3] // "");
push @addresses, map { ["ADMIN", $_] } split ' ', $admins;
my @matches = map { $_->[2] =~ /^match (.*)/s ? $1 : () } @written;

# The effective settings for one connection. sshd fails if a Match block needs a -C parameter that is missing.
sub effective {
    my ($user, $host, $address, $to, $port) = @_;
    my $caller = "user=$user,host=$host,addr=$address" . ($to eq "" ? "" : ",laddr=$to") . ($port eq "" ? "" : ",lport=$port");
    my ($response, $status) = sshd_settings(@options, "-C", $caller);
    give_up($response) if $status;
    return $response;
}
my $general = effective("root", "203.0.113.77", "203.0.113.77", $laddr eq "" ? "127.0.0.1" : $laddr, $lport eq "" ? 22 : $lport);
section("algorithms", join "\n", $general =~ /^((?:$algorithms) .*)$/mg);
my $dns = $general =~ /^usedns yes$/m;

# An address as 4 numbers below 256 or 8 below 65536; an empty list if it is not a valid address.
sub numbers {
    my ($text) = @_;
    if ($text =~ /^\d{1,3}(?:\.\d{1,3}){3}$/) { my @all = split /\./, $text; return (grep { $_ > 255 } @all) ? () : @all }
    return unless $text =~ /^[0-9a-fA-F:]*:[0-9a-fA-F:]*$/;
    my ($head, $tail) = map { [split /:/] } split /::/, $text, 2;
    my $gap = 8 - @$head - ($tail ? @$tail : 0);
    return if $gap < 0 || ($gap && !$tail) || $text =~ /::.*::|:::|[0-9a-fA-F]{5}/;
    return map { hex } @$head, (0) x $gap, $tail ? @$tail : ();
}
sub spelled { my @numbers = @_; return @numbers == 4 ? join(".", @numbers) : join(":", map { sprintf "%x", $_ } @numbers) }
# The first and last address of the network that contains an address.
sub network {
    my ($bits, @numbers) = @_;
    my $width = @numbers == 4 ? 8 : 16;
    my (@first, @final);
    for my $i (0 .. $#numbers) {
        my $fixed = $bits - $width * $i;
        my $size = 2**($width - ($fixed < 0 ? 0 : $fixed > $width ? $width : $fixed));
        push @first, int($numbers[$i] / $size) * $size;
        push @final, $first[-1] + $size - 1;
    }
    return (\@first, \@final);
}
# The adjacent address; an empty list at the end of the address space.
sub neighbour {
    my ($step, @numbers) = @_;
    my $base = @numbers == 4 ? 256 : 65536;
    for (reverse @numbers) {
        $_ += $step;
        return spelled(@numbers) if $_ >= 0 && $_ < $base;
        $_ = $step < 0 ? $base - 1 : 0;
    }
    return;
}

# Samples each network's first and last address and their neighbors. However another pattern divides the network, each
# part contains one of these.
sub samples {
    my ($text) = @_;
    my ($address, $bits) = split m{/}, $text, 2;
    my @numbers = numbers($address);
    if (@numbers) {
        my $most = @numbers == 4 ? 32 : 128;
        $bits //= $most;
        return if $bits !~ /^\d+$/ || $bits > $most;
        my ($first, $final) = network($bits, @numbers);
        return spelled(@$first) if $bits == $most;
        return (spelled(@$first), spelled(@$final), neighbour(-1, @$first), neighbour(1, @$final));
    }
    if ($text =~ /^[0-9.*?]*[0-9][0-9.*?]*$/) {
        my $fill = ".1" x (3 - ($text =~ tr/.//));
        $text =~ s/\*/1$fill/ if $fill;
        return map { $text =~ s/[*?]/$_/gr } 1, 2;
    }
    if ($text =~ /^[0-9a-f:*?]*:[0-9a-f:*?]*$/) {
        $text =~ s/\*$/:1/;
        $text =~ s/:::/::/;
        $text =~ s/[*?]/1/g;
        return $text;
    }
    # A host name matters only if sshd resolves names.
    return unless $dns && $text =~ /^[a-z0-9.*?_-]*[a-z][a-z0-9.*?_-]*$/;
    $text =~ s/[*?]/x/g;
    return "203.0.113.77\@$text";
}
my @samples = map { samples(lc) } named_sources();
sub named_sources {
    my %named;
    for my $words (map { [split /[ \t="]+/] } @matches) {
        for (1 .. $#$words) { $named{$words->[$_]} = 1 if $words->[$_ - 1] =~ /^(?:address|host)$/i }
    }
    for (map { $_->[2] =~ /^(?:allow|deny)users (.*)/s ? split(/[ \t]+/, $1 =~ tr/"//dr) : () } @written) { $named{$1} = 1 if /^[^#]*@(.*)/s }
    my %sampled = map { s/^!//r => 1 } map { split /,/ } keys %named;
    return @{[sort keys %sampled]};
}
push @addresses, map { ["MATCH", $_] } @samples;

my @users = ("root", "nobody");
my @locals = ("$laddr/$lport");
if (@matches) {
    @locals = local_sockets() if "@matches" =~ /local(?:port|address)/i;
    push @users, matched_users();
}
# If a Match block tests the local port or address, try all of them.
sub local_sockets {
    my %ports = map { s/.*://r => 1 } $general =~ /^(?:port|listenaddress) (\S+)$/mg;
    my @own_addresses = "@matches" =~ /localaddress/i ? (output("ip", "-o", "addr", "show"))[0] =~ /^\d+: (?!lo\b)\S+\s+\S+\s+([0-9a-fA-F.:]+)/mg : $laddr;
    push @own_addresses, "@matches" =~ /localaddress\W+(?:\S*,)?(?:127\.|::1\b)/i ? ("127.0.0.1", "::1") : ();
    my @sockets;
    for my $own (@own_addresses) { push @sockets, map { "$own/$_" } %ports ? sort keys %ports : $lport }
    return @sockets;
}
# If a directory service provides accounts, it must be queried: the local files alone would miss users that a pattern
# matches.
sub all_entries {
    my ($database, $what) = @_;
    my ($rows, $is_complete) = rows_of($database);
    if (!$is_complete) {
        ($rows, my $failed) = output("getent", $database);
        give_up("the $what cannot be listed, so the Match blocks cannot be evaluated") if $failed;
    }
    return map { [split /:/] } split /\n/, $rows;
}
# The policy's users are all tested, and may be exempt, so they cannot represent others.
sub few {
    my ($most, @names) = @_;
    @names = grep { index(" $glass ", " $_ ") < 0 } @names;
    return splice @names, 0, $most;
}
# Some users for each pattern of the Match blocks, the break-glass users, and some ordinary users.
sub matched_users {
    my @accounts = all_entries("passwd", "users");
    my @groups = all_entries("group", "groups");
    my @found;
    for my $words (map { [split /[ \t="]+/] } @matches) {
        for my $i (1 .. $#$words) {
            my ($kind) = lc($words->[$i - 1]) =~ /^(user|group)$/ or next;
            for my $pattern (grep { $_ ne "*" && /^[A-Za-z0-9_.\@\$+*?\\-]+$/ } split /,/, $words->[$i]) {
                push @found, $kind eq "user" ? users_named($pattern, @accounts) : group_members($pattern, \@groups, \@accounts);
            }
        }
    }
    my @ordinary = grep { $_->[2] >= 1000 && $_->[2] < 60000 && ($_->[6] // "") !~ /(?:nologin|false)$/ } @accounts;
    return @found, split(' ', $glass), few(4, map { $_->[0] } @ordinary);
}
sub users_named {
    my ($pattern, @accounts) = @_;
    my $wanted = glob_regex($pattern);
    my @meant = $pattern =~ /[*?]/ ? few(3, grep { /$wanted/ } map { $_->[0] } @accounts) : $pattern;
    return @meant ? @meant : $pattern =~ tr/*?/xx/r;
}
sub group_members {
    my ($pattern, $groups, $accounts) = @_;
    my $wanted = glob_regex($pattern);
    my @meant = grep { $_->[0] =~ /$wanted/ } @$groups;
    if (!@meant && $pattern !~ /[*?]/) {
        # Not every group source supports enumeration. Exit status 2 means that the group does not exist.
        my ($row, $status) = output("getent", "group", $pattern);
        give_up("the group $pattern cannot be looked up") if $status && $status != 2;
        @meant = [split /:/, $row =~ s/\n.*//sr] unless $status;
    }
    my @found;
    for my $group (@meant) {
        push @found, few(3, split /,/, $group->[3] // "");
        push @found, few(2, map { $_->[0] } grep { $_->[3] eq $group->[2] } @$accounts);
    }
    return @found;
}
# Needed only for AllowGroups and DenyGroups.
if ("@options @{[map { $_->[2] } @written]}" =~ /(?:allow|deny)groups/i) { section("root-groups", output("id", "-Gn", "root")) }
push @addresses, map { ["OUTSIDE", $_] } split ' ', $outside;

my %seen;
@addresses = grep { !$seen{$_->[1]}++ } @addresses;
section("addresses", join " ", map { "$_->[0]/$_->[1]" } @addresses);
section("match", @matches ? "yes" : "");
section("local", "$laddr/$lport");

# The criteria by which Match blocks distinguish connections. An unrecognized criterion is assumed to distinguish all of
# them.
my @criteria = map { criteria_of($_) } @matches;
sub criteria_of {
    my ($line) = @_;
    my @words = split ' ', $line =~ s/=/ /gr;
    my @found;
    while (defined(my $key = shift @words)) {
        last if $key =~ /^#/;
        next if lc $key eq "all";
        my $value = shift @words // "";
        my $kind = lc $key;
        my $sure = $value !~ /"/ && ($kind eq "user" || $kind eq "host" || ($kind eq "address" && !grep { !numbers(s{^!|/.*}{}gr) && !/[*?]/ } split /,/, $value));
        push @found, [$sure ? $kind : "all", $value];
    }
    return @found;
}
sub seen_as {
    my ($user, $address, $own) = @_;
    my ($from, $host) = split /@/, $address, 2;
    $host //= $from;
    my %subject = (user => $user, host => lc $host, address => $from);
    my @results;
    for my $criterion (@criteria) {
        my ($kind, $value) = @$criterion;
        if ($kind eq "all") { push @results, $user, $address, $own; next }
        push @results, listed($kind eq "host" ? lc $value : $value, $subject{$kind}, $kind eq "address") ? 1 : 0;
    }
    return "@results";
}
# Whether a value matches a pattern list. A negated pattern excludes it, regardless of its position (ssh_config(5)).
sub listed {
    my ($list, $who, $networks) = @_;
    my @numbers = $networks ? numbers($who) : ();
    my $found = 0;
    for (split /,/, $list) {
        my ($not, $pattern) = /^(!?)(.*)/s;
        my ($network, $bits) = split m{/}, $pattern, 2;
        my @other = $networks ? numbers($network) : ();
        my $regex = join "", map { $_ eq "*" ? ".*" : $_ eq "?" ? "." : quotemeta } $pattern =~ /./gs;
        my $fits = @other
            ? @other == @numbers && spelled(@{(network($bits // 128, @other))[0]}) eq spelled(@{(network($bits // 128, @numbers))[0]})
            : $who =~ /^$regex\z/s;
        return 0 if $fits && $not;
        $found ||= $fits;
    }
    return $found;
}

# The settings for each type of connection that was queried.
my %printed;
sub settings_section {
    my ($caller, $response) = @_;
    # The method "none" succeeds only with an empty password.
    my $wanted = $response =~ /^authenticationmethods .*\bnone\b/m ? "$keywords|permitemptypasswords" : $keywords;
    return section("ask $caller", join "\n", $response =~ /^((?:$wanted) .*)$/mg);
}
my %first;
my %responses = $laddr eq "" ? () : (seen_as("root", "203.0.113.77", "$laddr/$lport") => $general);
sub query_sshd {
    my ($user, $address, $own) = @_;
    my $caller = "$user $address $own";
    my $kind = seen_as($user, $address, $own);
    return section("ask $caller", "like $first{$kind}") if defined $first{$kind};
    $first{$kind} = $caller;
    give_up("the Match blocks distinguish more than 800 types of connection") if keys %first > 800;
    my ($from, $host) = split /@/, $address, 2;
    $printed{$kind} = $responses{$kind} // effective($user, $host // $from, $from, split(m{/}, $own, 2));
    return settings_section($caller, $printed{$kind});
}
query_all();
sub query_all {
    return settings_section("root $addresses[0][1] $laddr/$lport", $general) if !@matches;
    my (%queried, %sample);
    $sample{$_} = 1 for @samples;
    for my $user (grep { !$queried{$_}++ } @users) {
        my $peers = 0;
        for (@addresses) {
            my ($kind, $address) = @$_;
            # Root is tested from every member, and other users only where the configuration distinguishes members.
            next if $user ne "root" && $kind eq "PEER" && ++$peers > 3 && !$sample{$address};
            query_sshd($user, $address, $_) for @locals;
        }
    }
    return;
}
