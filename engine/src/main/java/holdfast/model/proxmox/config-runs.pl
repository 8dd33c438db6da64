# requires: sections files ./config-files ./config-cluster ./config-sshd ./config-system
# Prints the watched files as holdfast's latest runs found and left them, reduced like the present ones. FileWrite.java
# describes the names.

# Returns the function that reduces a file's text, if the file is watched.
sub reducer {
    my ($path) = @_;
    my ($name) = $path =~ m{^/etc/pve/(.*)};
    return $name =~ /[.]fw\z/ ? \&firewall : { %cluster_files, "storage.cfg" => \&storage, "user.cfg" => \&users }->{$name} if defined $name;
    return \&interfaces if $path =~ m{^/etc/network/interfaces(?:[.]d/|\z)};
    return \&sudoers if $path =~ m{^/etc/sudoers(?:[.]d/|\z)};
    return \&hidden if $path =~ m{^/etc/cron|^/var/spool/cron/};
    return sub { grep { length } text_lines($path, @_) } if $path =~ $in_roots || $path eq "/etc/default/ssh" || $path eq "/etc/ssh/sshrc";
    return $path =~ m{^(?:$of_sshd)(?:/|\z)} ? \&sshd_lines : undef;
}

sub small_file { my ($path) = @_; return -f $path && -s _ <= 2**20 ? slurp($path) : () }

# A record has only the digest of what was written. The text is still in the file, or else in the run's plan.
sub written_text {
    my ($run, $path, $digest) = @_;
    my $is_written = sub { Digest::SHA::sha256_hex($_[0]) eq $digest };
    my ($text) = grep { $is_written->($_) } small_file($path);
    return $text if defined $text;
    require MIME::Base64;
    ($text) = grep { $is_written->($_) } map { MIME::Base64::decode_base64($_) } map { /"after":"([^"]*)"/g } small_file("$run/plan");
    return $text;
}

# Returns nothing unless both texts are known. A missing file has no lines.
sub versions {
    my ($run, $entry) = @_;
    my ($path, $digest) = map { (slurp("$entry/$_") // "") =~ s/\n.*//sr } qw(path after);
    my $reduce = -e "$entry/began" && reducer($path) or return;
    my @before = -e "$entry/absent" ? () : (small_file("$entry/content"))[0] // return;
    my @after = $digest eq "absent" ? () : written_text($run, $path, $digest) // return;
    my $name = $run =~ s{.*/}{}r;
    return item("/$name/before$path", map { $reduce->($_) } @before) . item("/$name/after$path", map { $reduce->($_) } @after);
}

my @runs = reverse grep { m{/\d{8}T[\w-]+\z} } inside("/var/lib/holdfast");
splice @runs, 100 if @runs > 100;
# A probe's output is limited, so the oldest runs are left out.
my ($written, $room) = ("", 200_000);
for my $run (@runs) {
    $written .= $_ for grep { length($written) + length() < $room } map { versions($run, $_) } inside("$run/files");
}
section("written", $written);
section("finished");
