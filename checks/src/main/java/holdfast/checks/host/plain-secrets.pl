# requires: sections files directories programs etc-pve inputs storages
# Searches scripts, snippets, cron jobs, shell histories, logs and the journal for the secrets of live API tokens. Only a
# token's id and a file's name are printed.
# The search has a long time limit, which a hung /etc/pve must not use up.
alarm 8 * ($ENV{HOLDFAST_TIME_FACTOR} // 1);
mounted();
inputs("/etc/pve/priv/token.cfg", "/etc/pve/user.cfg");
my $users = needed("/etc/pve/user.cfg");
my $is_current = sub { !$_[0] || $_[0] > time };
my %active = map { /^user:([^:]+):1:(\d*):/ && $is_current->($2) ? ($1 => 1) : () } split /\n/, $users;
$active{'root@pam'} = 1 if $users !~ /^user:root\@pam:/m;
my %live = map { /^token:(([^:]+)![^:!]+):(\d*):/ && $active{$2} && $is_current->($3) ? ($1 => 1) : () } split /\n/, $users;
my %tokens = map { /^(\S+) (\S+)$/ && $live{$1} ? (lc $2 => $1) : () } split /\n/, needed("/etc/pve/priv/token.cfg");
my %storages = storages(needed("/etc/pve/storage.cfg"));
alarm 0;
my $uuid = qr/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/i;
my ($entries_left, $bytes_left, $tail) = (200_000, 2**30, 16 * 2**20);

# Other file systems are excluded by name before they are examined, so that a hung mount is never touched.
my %foreign = map { (split / /)[2] =~ /^(?:ext[234]|xfs|btrfs|zfs|f2fs|tmpfs|overlay)$/ ? () : ((split / /)[1] =~ s/\\([0-7]{3})/chr oct $1/ger => 1) }
    split /\n/, slurp("/proc/self/mounts") // "";
my (%found, %partial);

sub compare {
    my ($text, $place) = @_;
    # The search starts at the second group, because Perl finds a fixed character quickly.
    while ($text =~ /-[[:xdigit:]]{4}(?:-[[:xdigit:]]{4}){2}-[[:xdigit:]]{12}/g) {
        my $token = $tokens{ lc substr $text, pos($text) - 36, 36 } or next;
        $found{ "$token\t" . ($place =~ s/$uuid/(hidden)/gr =~ tr/ -~/?/cr) } = 1;
    }
    return;
}

sub search_journal {
    my @matches = @_;
    local $time_limit = 10;
    my $most = 100_000;
    my ($text, $status) = output(qw(stdbuf -oL journalctl -q -a -r --no-pager -o cat --grep), "(?i)-[0-9a-f]{4}-[0-9a-f]{12}", "-n", $most, @matches);
    # Status 1 without a message says that no line matches.
    give_up("the journal could not be searched for token secrets: journalctl ended with status $status")
        if $status && $status != 124 && ($status != 1 || $text ne "");
    $partial{"the journal"} = 1 if $status == 124 || $text =~ tr/\n// >= $most;
    return compare($text, "the journal");
}

sub search {
    my ($path, $size, $only_scripts) = @_;
    my $is_wanted = !$only_scripts || $path =~ m{(?:\.(?:sh|bash|py|pl|env)|history|/\.\w*(?:shrc|profile))\z};
    open(my $in, "<:raw", $path) or return;
    read($in, my $text, 2);
    if ($is_wanted || $text eq "#!") {
        $partial{ $path =~ s/$uuid/(hidden)/gr =~ tr/ -~/?/cr } = 1 if $size > $tail;
        seek($in, $size > $tail ? $size - $tail : 0, 0);
        $bytes_left -= read($in, $text, $tail) // 0;
    }
    close($in);
    return compare($text, $path);
}

sub walk {
    my ($path, $depth, $only_scripts) = @_;
    return if $foreign{$path} || $path eq "/etc/pve" || $path eq "/var/log/journal" || $path =~ /\.(?:gz|xz|zst)\z/;
    return if $path =~ m{/(?:\.git|\.cache|node_modules|site-packages)\z};
    give_up("too many files to search for token secrets") if --$entries_left < 0 || $bytes_left < 0;
    my $size = (lstat $path)[7] or return;
    return search($path, $size, $only_scripts) if -f _;
    return unless -d _ && $depth;
    walk("$path/$_", $depth - 1, $only_scripts) for @{ read_directory($path) // [] };
    return;
}

if (%tokens) {
    setpriority(0, 0, 19);
    my $is_local = sub { my ($path) = @_; !grep { length > 1 && index("$path/", "$_/") == 0 } keys %foreign };
    my @snippets = map { "$_/snippets" } "/var/lib/vz", map { $_->{path} // () } grep { $_->{type} =~ /^(?:dir|btrfs)$/ } values %storages;
    walk($_, 2, 0) for grep { $is_local->($_) } "/var/log", "/var/spool/cron", "/etc/crontab", (map { "/etc/cron.$_" } qw(d hourly daily weekly monthly)), @snippets;
    walk($_, 4, 1) for grep { $is_local->($_) } "/root", "/home", "/etc", "/opt", "/usr/local";
    if (installed("journalctl")) {
        # Reading a whole journal can take minutes. sudo and cron log command lines, so their entries are read first.
        search_journal(map { "SYSLOG_IDENTIFIER=$_" } qw(sudo CRON cron));
        search_journal();
    }
}
my @found = sort keys %found;
section("tokens", scalar keys %tokens);
section("found", join "\n", @found > 200 ? @found[0 .. 199] : @found);
section("partial", join "\n", sort keys %partial);
section("finished");
