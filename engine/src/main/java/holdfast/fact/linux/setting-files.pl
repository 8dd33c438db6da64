# Parsers for setting.pl: the files of the shadow tools and of systemd.

# As lib/getdef.c of shadow: the last line wins, and "#" starts a comment only at the start of a line. PAM modules read
# some of the keys too, and use the first line.
sub login_defs {
    my ($file) = @_;
    my (@entries, %seen);
    for my $line (numbered_lines($file)) {
        my ($number, $text) = @$line;
        my ($key, $value) = $text =~ s/\s+\z//r =~ /^[ \t]*([^#\s]\S*)[ \t][ \t"]*([^"]*)/ or next;
        push @entries, [$key, "set", $file, $number, "", $value];
        next if $key !~ /^(?:UMASK|ENCRYPT_METHOD|FAIL_DELAY|\w+_COST_FACTOR)\z/ || $seen{$key}++;
        push @entries, [$key, "first", $file, $number, "", $value];
    }
    return @entries, [undef, "target", $file];
}

sub useradd_defaults {
    my ($file) = @_;
    my @entries = map { $_->[1] =~ /^([A-Z_]+)=(.*)/ ? [$1, "set", $file, $_->[0], "", $2] : () } numbered_lines($file);
    return @entries, [undef, "target", $file];
}

# The main file, then the drop-ins of all directories by name. Of files with the same name, only the first is read.
sub systemd_settings {
    my ($file, $wanted) = @_;
    my @places = map { $file =~ s{etc(?=/systemd/)}{$_}r } qw(etc run usr/local/lib usr/lib);
    my ($first) = grep { -e } @places;
    # Up to Debian 12, systemd looks for the main file only in /etc.
    $first = $file if !$first || ($first ne $file && (slurp("/etc/debian_version") // "") =~ /^1[012]\./);
    my %drop_ins = ("zz-holdfast.conf" => "$file.d/zz-holdfast.conf");
    for my $directory (map { "$_.d" } reverse @places) {
        $drop_ins{$_} = "$directory/$_" for grep { /^[^.].*\.conf\z/s } names_in($directory);
    }
    my @entries;
    for my $path ($first, @drop_ins{ sort keys %drop_ins }) {
        my $section = "";
        for my $line (continued(grep { $_->[1] !~ /^\s*[#;]/ } numbered_lines($path))) {
            my ($number, $text) = ($line->[0], $line->[1] =~ s/^(?:\xef\xbb\xbf)?\s*|\s+\z//gr);
            if ($text =~ /^\[(.*)\]\z/) { $section = $1; next }
            not_understood($path, $number) if $text =~ /^\[/;
            my ($key, $value) = $text =~ /^([^=]*?)\s*=\s*(.*)/ or next;
            push @entries, [$key, "set", $path, $number, "", $value] if $section eq $wanted;
        }
        push @entries, [undef, "target", "$file.d/zz-holdfast.conf"] if $path =~ m{/zz-holdfast\.conf\z};
    }
    return @entries;
}
