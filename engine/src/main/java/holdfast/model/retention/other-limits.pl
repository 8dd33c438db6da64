# requires: programs systemd-settings
# Prints the limits that journald would have without holdfast's drop-in.
my %limit = map { $_->[0] => $_->[5] }
    grep { defined $_->[0] && $_->[2] !~ /zz-holdfast-retention/ } systemd_settings("/etc/systemd/journald.conf", "Journal");

# journald's default is a tenth of the file system, but at most 4 GiB.
sub default_size {
    my ($blocks, $size) = (output("stat", "-f", "-c", "%b %S", "/var/log"))[0] =~ /^(\d+) (\d+)$/ or return "4G";
    return $blocks * $size < 40 * 2**30 ? int($blocks * $size / 10) : "4G";
}
print "MaxRetentionSec=", $limit{MaxRetentionSec} || 0, "\n";
print "SystemMaxUse=", $limit{SystemMaxUse} || default_size(), "\n";
print "SystemMaxFiles=", $limit{SystemMaxFiles} || 100, "\n";
