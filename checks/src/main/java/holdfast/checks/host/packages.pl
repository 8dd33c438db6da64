# Lists the programs that differ from dpkg's checksums. Requires sections.pl.
inputs("/var/lib/dpkg/status", "/var/lib/dpkg/diversions", map { "/usr/$_" } qw(bin sbin));
my $status = needed("/var/lib/dpkg/status");
give_up("a package installation is running or was interrupted; to complete it: dpkg --configure -a")
    if $status =~ /^Status: \S+ \S+ (?:half-|unpacked)/m || -e "/var/lib/dpkg/updates/0000";

# Kernels and firmware are most of a node's data.
my $large = qr/^[a-z]+-(?:(?:kernel|headers|image)-\d|firmware)/;
my @packages;
for (split /\n\n/, $status) {
    my %field = /^(Package|Status|Architecture): (.*)/mg;
    next if ($field{Status} // "") !~ / (?:installed|triggers-\w+)$/ || $field{Package} =~ $large;
    push @packages, join ":", $field{Package}, $field{Architecture} // ();
}
give_up("dpkg lists no installed package") if !@packages;
setpriority(0, 0, 10);
my ($report, $failed) = output("dpkg", "--verify", "--verify-format=rpm", @packages);
give_up("dpkg --verify: " . ($report =~ /^dpkg: (.*)/m ? $1 : "exit status $failed")) if $failed;

my (@changed, @other);
for (split /\n/, $report) {
    my ($result, $kind, $file) = m{^(\S+) +(c )?(/.*)} or do { push @other, $_ if !/^dpkg: warning/; next };
    next if $kind || $file =~ m{^/usr/(?:share)/(?:doc|man|info|locale)/};
    next if $file !~ m{/(?:s?bin|libexec)/} && $file !~ /\.(?:so[.\d]*|pm|pl|py|sh|js)(?: \(.*\))?$/ && !(-f $file && -x _);
    push @changed, ($result eq "missing" ? "missing" : $result =~ /^.M|^..5/ ? "changed" : "unreadable") . " $file\n";
}
# The web interface is often patched again after each update.
my @files = grep { !/[.]js$/ && -f } map { /^changed (.*)/ } @changed;
section("digests", (output("sha256sum", splice @files, 0, 200))[0]) if @files;
section("packages", scalar @packages);
section("count", scalar @changed);
section("programs", join "", splice(@changed, 0, 200), map { "$_\n" } splice @other, 0, 5);
section("finished");
