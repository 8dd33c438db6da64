# requires: sections files directories programs inputs
# Reads what logrotate would do with the API access log.
my $log = "/var/log/pveproxy/access.log";
my @files = ("/etc/logrotate.conf", paths_in("/etc/logrotate.d"));
my $installed = installed("logrotate");
inputs(\$installed, @files);

my $rule = "never";
if ($installed && -e $files[0]) {
    local $time_limit = 10;
    # The exit status also reflects errors in the rules for other logs.
    my ($plan, $status) = output("logrotate", "-d", $files[0]);
    give_up("logrotate -d failed with status $status: run logrotate -d $files[0]") if $plan !~ /^Handling \d+ logs/m || $status > 1;
    my ($block) = grep { /^considering log \Q$log\E$/m } split /^rotating pattern: /m, $plan;
    if (defined $block) {
        my %period = (hourly => 0, weekly => 7, monthly => 28, yearly => 365);
        my ($head) = split /^considering log /m, $block;
        my ($every) = $head =~ /\safter (\d+) days/;
        ($every) = map { $period{$_} } $head =~ /\s(hourly|weekly|monthly|yearly)\s/ unless defined $every;
        my ($count) = $head =~ /\((\d+) rotations\)/;
        $count = 0 if $head =~ /no old logs will be kept/;
        $count = -1 if $head =~ /unlimited rotations/;
        give_up("the output of logrotate -d has no number of rotations for $log") unless defined $count;
        # logrotate -d does not show maxage in every version.
        my ($stanza) = map { (slurp($_) // "") =~ /^[^#\n]*pveproxy\/[^{]*[{](.*?)^\s*[}]/ms } grep { -f } @files;
        my ($age) = reverse((needed($files[0]) =~ s/[{].*?[}]//sgr . ($stanza // "")) =~ /^\s*maxage[\s=]+(\d+)/mg);
        $rule = join " ", "rotate", $count, $every // 0, $age // 0, $head =~ /rotated earlier|\d+ bytes/ ? "size" : "time";
    }
}
section("state", $rule);
section("finished");
