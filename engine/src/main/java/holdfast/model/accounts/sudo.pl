# requires: sections files directories programs inputs name-service sudoers
# Lists what sudo allows each account. Arguments: the table of harmless commands, the commands that the policy accepts (one per line),
# and users that a directory may not list.
# A command's arguments may contain a password, so only its program is printed.
my ($harmless, $accepted, @named) = @ARGV;
my %sudoers;
read_sudoers("/etc/sudoers");
inputs(sort(keys %sudoers), installed_sudo(), "/var/lib/dpkg/status", map { "/etc/$_" } qw(passwd group nsswitch.conf hostname hosts sudo.conf));

# A directory service that is down does not respond.
$time_limit = 4;
my $deadline = time + 45 * ($ENV{HOLDFAST_TIME_FACTOR} // 1);
my %accounts = map { /^([^:\s]+):/ ? ($1 => [split /:/]) : () } reverse split /\n/, (rows_of("passwd"))[0];
my %groups = map { /^([^:\s]+):/ ? ($1 => [split /:/]) : () } split /\n/, (rows_of("group"))[0];
my @harmless = map { [split / /, $_, 2] } grep { /^[^#]/ } split /\n/, $harmless;
my %accepted = map { unescaped($_) => 1 } split /\n/, $accepted;
my ($packaged, @listed_users, @rules, @failed);
my %seen;
# Accounts with a shell come first, in case time runs out.
my @users = sort { ($accounts{$a}[6] // "") =~ /nologin|false/ <=> ($accounts{$b}[6] // "") =~ /nologin|false/ || $a cmp $b } keys %accounts;
# A directory can list thousands. Those that are left out make the result unknown.
my %local = map { $_ => 1 } needed("/etc/passwd") =~ /^([^:\s]+):/mg;
my $from_directory = 0;
@users = grep { $local{$_} || $from_directory++ < 100 } @users;
for my $user (grep { !$seen{$_}++ && (!$accounts{$_} || $accounts{$_}[2] ne "0") } @named, @users) {
    my ($listing, $status) = !installed_sudo() ? ("", 0) : time > $deadline ? ("", 124) : output("sudo", "-l", "-U", $user);
    if ($status != 124 && $listing =~ /^(.*)^User \N* may run the following commands\N*\n(.*)/ms) {
        push @rules, map { join "\t", $user, @$_ } rules($user, "$1", "$2");
    } elsif (installed_sudo() && $listing !~ /^User .* is not allowed to run sudo|^sudo: unknown user/m) {
        push @failed, $user;
        print {*STDERR} "\n#: limit\n#= 124\n" if $status == 124;
        next;
    }
    push @listed_users, $user;
}
section("answered", "@listed_users");
section("failed", "@failed");
section("rules", join "\n", @rules);
section("finished");

sub unescaped { my ($command) = @_; return $command =~ s/\\([=:,#])/$1/gr }

sub installed_sudo { return map { "$_/sudo" } installed("sudo") }

# Reads a sudoers file or directory, and all that it includes.
sub read_sudoers {
    my ($path) = @_;
    return if exists $sudoers{$path};
    $sudoers{$path} = "";
    if (my $names = read_directory($path)) {
        read_sudoers("$path/$_") for sudoers_names(@$names);
        return;
    }
    $sudoers{$path} = slurp($path) // "";
    for my $line (split /\n/, $sudoers{$path}) {
        my ($included) = sudoers_included($path, $line) or next;
        read_sudoers($included);
    }
    return;
}

# One user's rules, each as target users, whose password is needed, kind and program.
sub rules {
    my ($user, $header, $lines) = @_;
    my $defaults = join "\n", grep { !/^\s*Defaults/ } split /\n/, $header;
    my $owner = $defaults =~ /(?<!!)\b(?:root|target|runas)pw\b/ ? "root" : $user;
    # A user who controls the environment of a program controls the program.
    my $kept = join " ", $header =~ /env_keep\+?=("[^"]*"|\S+)/g;
    my %safe = map { $_ => 1 } qw(LANG LANGUAGE LINGUAS TZ TERM COLORS DISPLAY HOSTNAME SSH_AUTH_SOCK SSH_CLIENT SSH_CONNECTION);
    my $environment = $header =~ /(?<!!)\bsetenv\b|!env_reset|\brunchroot=/
        || grep { !$safe{$_} && !/^(?:LC_\w*\*?|\w+_proxy|\w+_PROXY)$/ } $kept =~ /[^\s",]+/g;
    my $now = sprintf "%04d%02d%02d%02d%02d%02dZ", (gmtime)[5] + 1900, (gmtime)[4] + 1, (gmtime)[3, 2, 1, 0];
    my @found;
    for my $line (grep { /\S/ && !/^sudo: unable to resolve host/ } split /\n/, $lines) {
        my ($runas, $commands) = $line =~ /^\s+\((.*?)\) (.*)/;
        if (!defined $runas) { push @found, ["root", "-", "unrecognized", "-"]; next }
        my $targets = targets($runas);
        for my $entry (listed_commands($commands)) {
            my ($command, %tags) = @$entry;
            next if ($tags{NOTAFTER} // $now) lt $now;
            my $pending = ($tags{NOTBEFORE} // $now) gt $now;
            # The last matching rule applies. Other negations only narrow a rule, and are easy to evade.
            @found = without_all($runas, $targets, @found) if $command eq "!ALL" && !$pending;
            next if $command =~ /^!/;
            my $kind = kind($user, $command, $environment || $tags{SETENV} || $tags{CHROOT});
            $kind = "command" if $kind eq "shell" && ($pending || !runs_as_root($runas));
            my $password = $tags{PASSWD} // $defaults !~ /!authenticate/;
            push @found, [$targets, $password ? $owner : "-", $kind, $command =~ s/\s.*//sr, $runas];
        }
    }
    return map { [@$_[0 .. 3]] } @found;
}

# The rules that remain after "!ALL" for some target users.
sub without_all {
    my ($runas, $targets, @earlier) = @_;
    my @remaining = grep { $runas ne "ALL : ALL" && ($_->[4] // "") ne $runas && !($runas eq "ALL" && ($_->[4] // ":") !~ /:/) } @earlier;
    return map { $_->[2] eq "shell" && $targets eq "root" ? [@$_[0, 1], "command", @$_[3, 4]] : $_ } @remaining;
}

# The commands of a list, each with its tags and options. These also apply to the commands after it.
sub listed_commands {
    my ($list) = @_;
    my (%tags, @entries);
    for my $text ($list =~ /\G *((?:\\.|[^,]|,(?! ))+),?/g) {
        my $command = unescaped($text);
        while ($command =~ s/^([A-Z_]+)(?:: *|=(\S*) +)|^sha\d+:\S+(?: +|$)//) {
            my ($tag, $value) = ($1 // "DIGEST", $2);
            my $negated = !defined $value && $tag =~ s/^NO//;
            $tags{$tag} = $value // ($negated ? 0 : 1);
        }
        push @entries, [$command, %tags] if $command ne "";
    }
    return @entries;
}

# The accounts that an entry of a Runas list matches; "ALL" if they cannot be listed.
sub members {
    my ($entry) = @_;
    return grep { $accounts{$_}[2] eq substr $entry, 1 } sort keys %accounts if $entry =~ /^#/;
    return $entry if $entry !~ /^[%+]/;
    my $group = $groups{substr $entry, 1} // return "ALL";
    return split(/,/, $group->[3] // ""), grep { $accounts{$_}[3] eq $group->[2] } sort keys %accounts;
}

sub runs_as_root {
    my ($runas) = @_;
    my $allowed = 0;
    for my $entry (split /, */, $runas =~ s/\s*:.*//r) {
        $allowed = $entry !~ /^!/ if grep { $_ eq "ALL" || $_ eq "root" } members($entry =~ s/^!//r);
    }
    return $allowed;
}

# "root", or the other users that a command may run as. "*" means all of them.
sub targets {
    my ($runas) = @_;
    my ($users, $group_list) = split /\s*:\s*/, $runas, 2;
    my $rules = join "\n", values %sudoers;
    my @powerful = grep { /^(?:ALL|#\d+|root|shadow|sudo|disk|docker|lxd|incus-admin)$/ || $rules =~ /^\s*%\Q$_\E\s/m } split /, */, $group_list // "";
    return "root" if @powerful || runs_as_root($runas);
    return join " ", map { $_ eq "ALL" ? "*" : $_ } map { members($_) } grep { !/^!/ } split /, */, $users;
}

sub kind {
    my ($user, $command, $unconfined) = @_;
    return "shell" if $command eq "ALL";
    return "unrecognized" if $command !~ m{^(?:[/^]|sudoedit\b|list$)};
    my ($program, $arguments) = split / /, $command, 2;
    return "accepted" if !$unconfined && ($accepted{$command} || $accepted{$program});
    my $name = $program =~ m{^/(?:usr/)?s?bin/([^/]*)$} ? $1 : "-";
    return "shell" if $name =~ /^(?:\*?|su|env|(?:ba|da|z|k)?sh)$/ && ($arguments // "*") =~ /^(?:\*|""|-|root|- root)$/;
    return "command" if $unconfined;
    return "harmless" if $command eq "list" || grep { is_harmless($name, $arguments, @$_) } @harmless;
    $packaged //= packaged();
    return $packaged->{"$user $command"} ? "packaged" : "command";
}

sub is_harmless {
    my ($name, $arguments, $names, $allowed) = @_;
    return 0 if $name !~ /^(?:$names)$/ || ($arguments // "") =~ /\\/;
    return $allowed eq "*" || (defined $arguments && $arguments !~ /[*?[^]|\.\./ && $arguments =~ /^(?:$allowed)$/);
}

# "USER COMMAND" for each rule in a sudoers file that is still as a Debian or Proxmox package installed it.
sub packaged {
    my ($packages) = output("dpkg-query", "-W", "-f", '\n=${Version} ${Maintainer}\n${Conffiles}');
    my %commands;
    for my $package (grep { /\A\S*[-+~.]pve\d/ || /\A.*[\@.](?:debian\.(?:org|net)|proxmox\.com)>/ } split /^=/m, $packages) {
        my %checksums = $package =~ /^ (\S+) ([0-9a-f]{32})$/mg;
        for my $file (grep { $sudoers{$_} && $_ ne "/etc/sudoers" } keys %checksums) {
            next if (output("md5sum", "--", $file))[0] !~ /^$checksums{$file} /;
            # cvtsudoers expands aliases and prints commands as "sudo -l" does.
            for my $line (split /\n/, (output("cvtsudoers", "-e", "-f", "sudoers", "-s", "defaults,aliases", $file))[0]) {
                my ($user, $list) = $line =~ /^(\S+) \S+ = (?:\(.*?\) )?(.*)/ or next;
                $commands{"$user $_->[0]"} = 1 for listed_commands($list);
            }
        }
    }
    return \%commands;
}
