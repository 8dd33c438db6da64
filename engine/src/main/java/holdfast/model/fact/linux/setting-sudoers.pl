# requires: files directories lines sudoers
# Parser for setting.pl: the Defaults of sudoers(5), and the tags of its rules. Commands never leave the node, because
# their arguments may contain a password.
my $sudo_word = qr/(?:"(?:\\.|[^"\\])*"|\\.|[^\s,"\\])+/;
my $sudo_list = qr/(?:!\s*)*$sudo_word(?:\s*,\s*(?:!\s*)*$sudo_word)*/;

sub sudoers_settings {
    my ($file) = @_;
    return if !-e $file;
    my ($sources) = (slurp("/etc/nsswitch.conf") // "") =~ /^sudoers:([^#\n]*)/m;
    die "sudo also reads rules from a directory service (see /etc/nsswitch.conf)\n" if ($sources // "files") !~ /^\s*files\s*\z/;
    die "/etc/sudo.conf sets another sudoers file, which is not read\n" if (slurp("/etc/sudo.conf") // "") =~ /^[^#\n]*sudoers_file=/m;
    return [undef, "module", $file], sudoers_file($file, 0);
}

sub sudoers_file {
    my ($file, $depth) = @_;
    my (undef, undef, $mode, undef, $owner, $group) = stat $file or die "$file: $!\n";
    die "sudo rejects $file because of its owner or mode: make it root:root and 0440\n" if $owner != $> || $mode & 2 || ($mode & 16 && $group);
    die "$file is included more than 16 levels deep\n" if $depth > 16;
    my @entries;
    for my $line (continued(map { [$_->[0], sudoers_text($_->[1])] } numbered_lines($file))) {
        my ($number, $text) = ($line->[0], $line->[1] =~ s/^\s+|\s+\z//gr);
        next if $text eq "" || $text =~ /^(?:User|Runas|Host|Cmn?d)_Alias\s/;
        if (my @included = sudoers_included($file, $text)) { push @entries, sudoers_include(@included, $depth + 1); next }
        push @entries, $text =~ /^Defaults(?![\w-])/ ? sudoers_defaults($file, $number, $text) : sudoers_tags($file, $number, $text);
    }
    return @entries;
}

# A line without its comment. "#" also starts an include or a numeric id.
sub sudoers_text {
    my ($text) = @_;
    return $text if $text =~ /^#include(?:dir)?\s/;
    return $text =~ /^((?:"(?:\\.|[^"\\])*"|\\.|#-?\d|[^#])*+)#/ ? $1 : $text;
}

sub sudoers_include {
    my ($path, $is_directory, $depth) = @_;
    return sudoers_file($path, $depth) if !$is_directory;
    my %files = map { ("$path/$_" => 1) } "zz-holdfast", sudoers_names(names_in($path));
    return map { (-f $_ ? sudoers_file($_, $depth) : (), $_ eq "/etc/sudoers.d/zz-holdfast" ? [undef, "target", $_] : ()) } sort keys %files;
}

sub sudoers_defaults {
    my ($file, $number, $text) = @_;
    my ($scope, $rest) = $text =~ /^Defaults((?:[:@>!]\s*$sudo_list)?)\s+(.*)/ or not_understood($file, $number);
    my @entries;
    while ($rest =~ /\G((?:!\s*)*)(\w+)\s*(?:([+-]?=)\s*($sudo_word))?\s*(,\s*|\z)/gc) {
        my ($not, $key, $operator, $value, $comma) = ($1, $2, $3, $4, $5);
        $value = defined $value ? $value =~ s/^"(.*)"\z/$1/r =~ s/\\(.)/$1/gr : ($not =~ tr/!//) % 2 ? "no" : "yes";
        push @entries, [$key, ($operator // "=") eq "=" ? "set" : "invalid", $file, $number, $scope, $value];
        return @entries if $comma eq "";
    }
    return not_understood($file, $number);
}

# One entry for each tag and user of a rule.
sub sudoers_tags {
    my ($file, $number, $text) = @_;
    my ($users, $rest) = $text =~ /^($sudo_list)\s+[^=]+=(.*)/ or not_understood($file, $number);
    my %tags = map { $_ => 1 } $rest =~ /\b([A-Z_]+)\s*:/g;
    my @entries;
    for my $user (split /\s*,\s*/, $users) {
        push @entries, map { [$_, "tag", $file, $number, "", $user] } sort keys %tags;
    }
    return @entries;
}
