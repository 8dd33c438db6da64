# requires: programs account-files fact-rows
# Prints the local users, groups or home directories. Of a password, only its state and the name of its algorithm leave
# the node. An invalid line is reported by its number, because it may contain a hash in any field.
my %algorithms = (y => "yescrypt", gy => "gost-yescrypt", 7 => "scrypt", 6 => "sha512", 5 => "sha256", 1 => "md5", map { ("2$_" => "bcrypt") } qw(a b x y));
my $account_name = qr/[^\s:\$+-][^\s:\$]*\$?/;
my $days = qr/(?:-?\d{1,10})?/;
my %formats = (
    "/etc/passwd"  => qr/^$account_name:[^:]*:\d{1,10}:\d{1,10}(?::[^:]*){3}\z/,
    "/etc/shadow"  => qr/^$account_name:[^:]*(?::$days){7}\z/,
    "/etc/group"   => qr/^$account_name:[^:]*:\d{1,10}:(?:$account_name|\s)*+\z/,
    "/etc/gshadow" => qr/^$account_name(?::[^:]*){3}\z/,
);

# The entries of a file, which must all be valid.
sub table {
    my ($file) = @_;
    return if $file =~ /shadow\z/ && !-e $file;
    my @entries = account_entries($file);
    my ($invalid) = grep { join(":", @$_[1 .. $#$_]) !~ $formats{$file} } @entries;
    die "$file:$invalid->[0] is not a valid local entry: check it with pwck -r or grpck -r\n" if $invalid;
    return @entries;
}

# Whether the password is in the shadow file, its state, and its algorithm.
sub password {
    my ($field, $shadow) = @_;
    my $is_shadowed = $field eq "x" && $shadow;
    my $hash = $is_shadowed ? $shadow->[2] : $field eq "x" ? "*" : $field;
    my $state = $hash eq "" ? "empty" : $hash =~ /^[!*]/ ? "locked" : "set";
    $hash =~ s/^[!*]+//;
    my $algorithm = $hash =~ /^\$(\w+)\$/ ? $algorithms{$1} : $hash =~ m{^[./0-9A-Za-z]{13}\z} ? "des" : undef;
    return ($is_shadowed ? "true" : "false", $state, $hash eq "" ? "none" : $algorithm // "other");
}

sub print_tables {
    my %shadow = by_account(table("/etc/shadow"));
    my %group_shadow = by_account(table("/etc/gshadow"));
    row("limits", login_number("UID_MIN", 1000), login_number("GID_MIN", 1000), int(time / 86_400));
    for my $user (table("/etc/passwd")) {
        my $secret = $shadow{ $user->[1] };
        row("user", @$user[0, 1, 3], password($user->[2], $secret), @$user[4, 6, 7], $secret ? @$secret[3 .. 8] : ("") x 6);
    }
    row("group", @$_[0, 1, 3], password($_->[2], $group_shadow{ $_->[1] }), $_->[4]) for table("/etc/group");
    return;
}

# A home directory may be on a network file system that hangs.
sub print_homes {
    my @users = table("/etc/passwd");
    $time_limit = 4;
    my ($text) = output(sub {
        for my $user (@users) {
            my (undef, undef, $mode, undef, $owner) = stat $user->[6];
            syswrite STDOUT, defined $mode && -d _ ? "$user->[0] $owner $mode\n" : "$user->[0]\n" if defined $mode || $! == 2 || $! == 20;
        }
    });
    row(split / /) for $text =~ /^([\d ]+)\n/mg;
    return;
}

each_subject(sub { my ($subject) = @_; return $subject eq "homes" ? print_homes() : print_tables() });
