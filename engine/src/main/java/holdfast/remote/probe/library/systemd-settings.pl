# requires: files directories lines
# Reads the configuration of a systemd daemon, such as journald.conf.
# An entry is a key, its kind, file, line, scope and value, as setting.pl describes.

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
    return @entries, $wanted eq "Journal" ? journald_options() : ();
}

# The kernel command line overrides journald's files.
sub journald_options {
    my @entries;
    for my $option (map { split " ", $_->[1] } numbered_lines("/proc/cmdline")) {
        my ($key, $value) = $option =~ /^systemd[.]journald[.]([\w-]+)(?:=(\S+))?$/ or next;
        push @entries, [join("", map { ucfirst } split /[_-]/, $key), "set", "/proc/cmdline", 1, "", $value // "yes"];
    }
    return @entries;
}
