# requires: sections files directories programs
# Prints one line for each of the latest runs that this node has a record of.
# Arguments: how many, and the files and directories to examine for changes that were made during a run.
# Without any files, it prints the details for AccessHistory.java instead.
my ($most, @watched) = @ARGV;
my $base = "/var/lib/holdfast";

sub inside { my ($path) = @_; return map { "$path/$_" } -d $path ? needed_entries($path) : () }

sub first_line { my ($file) = @_; return (slurp($file) // "") =~ s/\n.*//sr }

# The lines of a run's record that start or end a login (AccessEvents.java), without the comments of keys and tokens.
sub access_rows {
    my ($run) = @_;
    my ($text) = (slurp("$run/access") // "") =~ /\Aversion 1\n(.*)/s or return;
    my ($id) = $run =~ m{/(\w+-[0-9a-f]{6})[^/]*$} or return;
    my ($command) = (slurp("$run/holder") // "") =~ /^command=([\w ]*)/m;
    my $active = qr/(?:account|user) [^\t]+\tactive\t\w+/;
    my $key_or_token = qr/account [^\t]+\tkey \S+|token [^\t]+\texpiry date/;
    my @lines = map { /^(.\t(?:$active|$key_or_token))/ } split /\n/, $text;
    my %count;
    $count{ substr $_, 1 }++ for @lines;
    return join "", map { join("\t", $id, $command // "", $_) . "\n" } grep { $count{ substr $_, 1 } == 1 } @lines;
}

# The lines of a file in a plan that can stand for an entry of the policy (EntryChange.java).
sub entry_lines {
    my ($base64) = @_;
    return unless defined $base64;
    $base64 =~ tr{A-Za-z0-9+/=}{ -_}d;
    my $text = join "", map { unpack "u", chr(32 + int(length() * 3 / 4)) . $_ } $base64 =~ /(.{1,60})/gs;
    $text =~ s/^(Match .*)\n[ \t]+/$1 /mg;
    my $of_sshd = qr/Match User |PermitRootLogin no|PasswordAuthentication no/;
    my $setting = qr/^(?:to=|recipients=|$of_sshd)/;
    return "exists", grep { /#\s*holdfast: (?:admin network|policy)/ || /$setting/ } split /\n/, $text;
}

sub changed_lines {
    my ($plan) = @_;
    my @rows;
    my $file = qr/"([^"\\]*(?:[.]fw|holdfast[^"\\]*))"/;
    my $content = qr/null|"([^"]*)"/;
    while ($plan =~ /"path":$file,"before":$content,"after":$content/g) {
        my ($path, $before, $after) = ($1, $2, $3);
        my %before = map { $_ => 1 } entry_lines($before);
        my %after = map { $_ => 1 } entry_lines($after);
        push @rows, map { "-\t$path\t" . tr/\t/ /r } grep { !$after{$_} } sort keys %before;
        push @rows, map { "+\t$path\t" . tr/\t/ /r } grep { !$before{$_} } sort keys %after;
    }
    return @rows;
}

# The holders in the order of their start, and then what each run did. Its plan stands in for a missing record of access.
sub details {
    my @runs = @_;
    my @names = map { substr $_, length "$base/" } @runs or return "";
    chdir $base or give_up("$base: $!");
    my ($text, $status) = output("ls", "-tr", "--", map { "$_/holder" } @names);
    give_up($text) if $status;
    # A probe's output is limited, so the oldest plans are left out.
    my $room = 400_000;
    for my $run (@names) {
        my $plan = first_line("$run/outcome") eq "confirmed" ? needed("$run/plan") =~ s/\n.*//sr : "";
        $text .= "$run/access:$_\n" for split /\n/, needed("$run/access");
        $text .= "$run/outdated:$_\n" for needed("$run/holder") =~ /^outdated\d+=(.*)/mg;
        $text .= "$run/lines:$_\n" for changed_lines($plan);
        next if -f "$run/access" || $plan !~ /authorized_keys|chage -E|"user='|pveum /;
        $text .= "$run/plan:$plan\n" if ($room -= length $plan) > 0;
    }
    return $text;
}

my %digests;

# Whether a file still has the content that a run gave it: "same", "other", or "" if that cannot be determined.
sub content_state {
    my ($file, $since, $ended) = @_;
    my $path = first_line("$file/path");
    my $written = first_line("$file/after");
    my $changed = (stat $path)[10];
    if (!defined $changed) { return $written eq "absent" ? "same" : $written =~ /^[0-9a-f]{64}$/ ? "other" : "" }
    return "same" if $changed >= $since && $changed <= $ended;
    return "other" if $written eq "absent";
    # A new mode, a rollback of a later run or a restore also changes the time.
    return "" if !-f _ || $written !~ /^[0-9a-f]{64}$/;
    $digests{$path} //= (output("sha256sum", "--", $path))[0] =~ /^([0-9a-f]{64}) / ? $1 : "";
    return $digests{$path} eq "" ? "" : $digests{$path} eq $written ? "same" : "other";
}

my @runs = sort { $b =~ s{.*/}{}r cmp $a =~ s{.*/}{}r } grep { m{/\d{8}T[^/]+$} && -f "$_/holder" } map { inside($_) } $base, "$base/other";
section("access", join "", reverse map { access_rows($_) } @runs[0 .. ($#runs < 500 ? $#runs : 500)]) if @watched;
splice @runs, $most if @runs > $most;
section("details", details(@runs)) unless @watched;
my %changed = map { $_ => (stat)[10] // 0 } map { -d ? inside($_) : $_ } @runs ? @watched : ();
my $rows = "";
for my $run (@runs) {
    my %holder = (slurp("$run/holder") // "") =~ /^(\w+)=(.*)/mg;
    my $since = ($holder{since} // "") =~ /^(\d{1,11})$/ ? $1 : 0;
    my $ended = (stat "$run/outcome")[10] // (stat "$run/ended")[10] // 0;
    my $outcome = -e "$run/restored" ? "undone" : first_line("$run/outcome") eq "confirmed" ? "confirmed" : -e "$run/rollback" ? "open" : "";
    my %state;
    if (@watched) {
        $state{ first_line("$_/path") } = content_state($_, $since, $ended) for grep { -e "$_/began" } inside("$run/files");
    }
    my @files = sort keys %state;
    my @latest = grep { !$state{$_} && $changed{$_} >= $since && $changed{$_} <= $ended } keys %changed;
    push @latest, grep { $state{$_} eq "same" } @files;
    my @fields = ($run =~ s{.*/}{}r, $since, $ended, $outcome, @holder{qw(command operator controller undoes changes)}, "@files", join(" ", sort @latest));
    push @fields, @holder{qw(person commit job why)};
    $rows .= join("\t", map { substr(($_ // "") =~ tr/\x00-\x1f/?/r, 0, 8000) } @fields) . "\n";
}
section("runs", $rows);
