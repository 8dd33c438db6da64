# requires: sections files programs glob key-files login-agents name-service ssh-config sshd-state tcp-wrappers ./effective ./key-marks
# Lists the host keys, and the keys that sshd accepts for root, the break-glass users and every account with a shell.
# Only fingerprints leave the node.

# Use a short timeout: a directory service that is down, or a hung /etc/pve, does not respond.
$time_limit = 4;
my %glass = map { $_ => 1 } split ' ', $glass;
my ($rows, $is_complete) = rows_of("passwd");
my %rows = map { /^([^:\s]+):/ ? ($1 => $_) : () } reverse split /\n/, $rows;
for my $user (grep { !$rows{$_} } keys %glass) {
    my ($row, $status) = output("getent", "passwd", "--", $user);
    $rows{$user} = $row =~ s/\n.*//sr unless $status;
}
my @people = grep { $_ eq "root" || $glass{$_} || $rows{$_} !~ m{/(?:nologin|false|sync)$} } sort keys %rows;
section("people", "@people", $is_complete && @people <= 200 ? 0 : 1);
$#people = 199 if @people > 200;

# Where administrators log in from.
my @origins = ((@connection >= 4 ? [$connection[0], "CLIENT"] : ()), map { [$_, "ADMIN"] } split ' ', $admins);
@origins = [(split ' ', $outside)[0], "OUTSIDE"] unless @origins;
my @sources = map { $_->[0] } @origins;
my $login_keywords = "$keywords|pubkeyacceptedalgorithms|pubkeyacceptedkeytypes|requiredrsasize|maxsessions|refuseconnection|chrootdirectory|revokedkeys|authorizedkeysfile";
# OpenSSH 10.0 introduced both this keyword and wildcards in AuthorizedKeysFile.
my $wildcards = $general =~ /^sshdauthpath /m;

# The further lines that can refuse a break-glass login. Their values stay on the node, because they may contain a password.
my %is_obstacle = map { $_ => 1 } qw(forcecommand chrootdirectory maxsessions refuseconnection requiredrsasize
    pubkeyacceptedalgorithms pubkeyacceptedkeytypes authorizedkeysfile);
my @obstacles = grep { $is_obstacle{$_->{keyword}} } %glass ? sshd_config_lines($main_file) : ();
section("obstacles", join "\n", map { join "\t", @$_{qw(file number keyword)}, ($_->{match} // "") =~ s/\s+#.*//r } @obstacles) if @obstacles;

sub settings_of {
    my ($user, $address, $own) = @_;
    my $kind = seen_as(@_);
    give_up("the Match blocks distinguish more than 800 types of connection") if keys %printed > 800;
    my ($from, $host) = split /@/, $address, 2;
    return @matches ? $printed{$kind} //= $responses{$kind} // effective($user, $host // $from, $from, split(m{/}, $own, 2)) : $general;
}
sub setting { return $_[0] =~ /^$_[1] (?!none$)(.*)$/m ? $1 : () }
sub expanded {
    my ($name, $user) = @_;
    my ($uid, $home) = (split /:/, $rows{$user}, -1)[2, 5];
    $name =~ s/%([%huU])/{ "%" => "%", h => $home, u => $user, U => $uid }->{$1}/ge;
    return $name =~ m{^/} ? $name : "$home/$name";
}

# Each file with its owner: a user, "*" for certificate authorities, "=" for the key that this node's root uses.
my (@files, %file, %key_report);
sub wanted {
    my ($owner, $path, $login, @access) = @_;
    push @files, $file{"$owner $path"} = { owner => $owner, path => $path, access => \@access, logins => {} } unless $file{"$owner $path"};
    $file{"$owner $path"}{logins}{$login} = 1 if $login;
}
# $login is "USER/ADDRESS" if the settings are for a break-glass login.
sub want_files {
    my ($user, $response, $login) = @_;
    my ($uid, $gid, $home) = (split /:/, $rows{$user}, -1)[2, 3, 5];
    my @names = map { split ' ' } setting($response, "authorizedkeysfile");
    # sshd -T does not quote names that contain spaces.
    @names = map { my $first = $_; map { "@names[$first .. $_]" } $first .. $#names } 0 .. $#names if $quoted_key_files;
    wanted($user, expanded($_, $user), $login, $home, $uid, $gid, $response =~ /^strictmodes yes$/m ? 1 : 0) for grep { $_ ne "none" } @names;
    wanted("*", $_, $login, $_, 0, 0, 0) for setting($response, "trustedusercakeys");
    # Its arguments may contain a password.
    $key_report{$user} .= "command\t$_\n" for map { s/\s.*//r } setting($response, "authorizedkeyscommand");
}
sub principals {
    my ($user, $response) = @_;
    my ($file) = setting($response, "authorizedprincipalsfile");
    return setting($response, "authorizedprincipalscommand") ? () : $user unless defined $file;
    return unless setting($response, "trustedusercakeys");
    return (output(sub { print slurp(expanded($file, $user)) // "" }))[0] =~ /^[ \t]*([^\s#]\S*)[ \t]*$/mg;
}
my $entrance = $laddr eq "" ? $locals[0] : "$laddr/$lport";
for my $user (@people) {
    for my $origin ($glass{$user} ? @origins : ()) {
        my $address = $origin->[0];
        my $response = settings_of($user, $address, $entrance);
        want_files($user, $response, "$user/$address");
        my @programs = $response =~ /^((?:forcecommand|authorized(?:keys|principals)command) \S+)/mg;
        my @revoked = map { "revokedkeyschanged $_" } (sort { $b <=> $a } map { (stat)[10] // 0 } revoked_key_files($response))[0] // ();
        section("login $user @$origin", join "\n", $response =~ /^((?:$login_keywords) .*)$/mg, "home " . expanded("%h/", $user), @programs, @revoked, map { "principals $_" } principals($user, $response));
    }
    # Unless a Match block can change the files, one connection represents all.
    my @callers = $keys_in_match ? map { my $address = $_->[1]; map { [$address, $_] } @locals } @addresses : [$addresses[0][1], $locals[0]];
    my %done;
    want_files($user, $_, "") for grep { !$done{$_}++ } map { settings_of($user, @$_) } @callers;
}
wanted("=", "/root/.ssh/id_rsa.pub", "", "/root", 0, 0, 0);

sub described {
    my ($wanted) = @_;
    my (undef, $uid, $gid) = @{$wanted->{access}};
    my $logins = join " ", sort keys %{$wanted->{logins}};
    my $printed = "";
    for my $file ($wildcards && $wanted->{owner} !~ /^[*=]$/ && $wanted->{path} =~ /[*?[\\]/ ? glob_files($wanted->{path}) : $wanted->{path}) {
        my $text = key_file_text($file, $uid, $gid);
        next if defined $text && $text eq "";
        my $real = real_path($file);
        my $state = defined $text ? key_file_state($file, @{$wanted->{access}}) : "unreadable\t$file";
        # A user chooses the names that a wildcard matches.
        ($real, $state) = ($real =~ tr/\t\n\r/?/r, "unreadable\t-") if "$file$real" =~ /[\t\n\r]/;
        $printed .= "file\t$real\t" . ($real =~ m{^/etc/pve/} ? "shared" : "own") . "\t$state\t$logins\n";
        for my $line ($state eq "unreadable\t-" ? () : split /\n/, $text // "") {
            for (key_candidates($line)) {
                my ($options, $key, $comment) = @$_;
                my @marks = key_marks($options, @sources);
                push @marks, "member" if $comment =~ /^root\@([A-Za-z0-9-]+)/ && -d "/etc/pve/nodes/$1";
                $printed .= join("\t", "key", $key, "@marks", line_checksum($line), substr($comment =~ tr/\t\r/  /r, 0, 200) || "-") . "\n";
            }
        }
    }
    return $printed;
}
# One process reads all files. If it hangs on one, another continues with the next.
for (my $next = 0; $next < @files;) {
    my ($keys, $hangs) = output(sub { $| = 1; print described($_), "\0" for @files[$next .. $#files] });
    $key_report{$files[$next++]{owner}} .= $1 while $keys =~ /([^\0]*)\0/g;
    last unless $hangs && $next < @files;
    my $file = $files[$next++];
    $key_report{$file->{owner}} .= "file\t$file->{path}\town\thangs\t$file->{path}\t@{[sort keys %{$file->{logins}}]}\n";
}
# "/" cannot be a user's name.
for my $file (grep { -e } $general =~ /^hostkey (.*)$/mg) {
    my ($key) = eval { public_host_key($file) };
    $key_report{"/"} .= "file\t$file\town\t" . (defined $key ? "read\t-\t\nkey\t$key\t\t0\t-\n" : "unreadable\t$file\t\n");
}

# One ssh-keygen for all keys. Each key's comment is its index.
my (@blobs, %prints);
s/^key\t([^\t]*)\t/push @blobs, $1; "key\t$#blobs\t"/gme for values %key_report;
my ($response, $failed) = @blobs ? output(\&fingerprints) : ("", 0);
$prints{$3} = "$1\t$2\t$4" while $response =~ /^(\d+) (SHA256:\S+) (\d+) \((\S+)\)$/mg;
my $rest = $response =~ s/^\d+ SHA256:\S+ \d+ \(\S+\)\n|^\(stdin\) is not a public key file\.\s*//mgr;
section("fingerprints", $rest, $rest ne "" || ($failed && $response !~ /is not a public key file/) ? 1 : 0);
sub fingerprints {
    pipe(my $in, my $out) or die "cannot create a pipe: $!\n";
    my $writer = fork() // die "cannot fork: $!\n";
    if (!$writer) { close($in); print {$out} map { "$blobs[$_] $_\n" } 0 .. $#blobs; exit 0 }
    close($out);
    open(STDIN, "<&", $in);
    exec "ssh-keygen", "-lf", "-" or die "ssh-keygen: $!\n";
}
for my $owner (sort keys %{{ %key_report, map { $_ => 1 } @people, "*", "/" }}) {
    # sshd cannot use a key that ssh-keygen rejects.
    section("keys $owner", ($key_report{$owner} // "") =~ s/^key\t(\d+)\t(.*)\n/defined $prints{$1} ? "key\t$prints{$1}\t$2\n" : ""/gmer);
}
login_agents();
if (my $wrappers = tcp_wrappers()) { section("wrappers", $wrappers) }
section("finished");
