# requires: sections files directories
# Reads the settings of the installed backup script, whether it omits pinned interface names, and whether it is the
# withdrawn version. The argument is the text that identifies that version.
my ($marker) = @ARGV;
# Proxmox VE pins the names of network interfaces in this directory.
my $pins = "usr/local/lib/systemd/network";
my $has_pins = grep { /\.link$/ } entries("/usr/local/lib/systemd/network");
contents("script", "/etc/holdfast/backup.sh", sub {
    join "", (index($_[0], $marker) < 0 ? "withdrawn=no\n" : "withdrawn=yes\n"), ($has_pins && $_[0] !~ /^[^#\n]*\Q$pins\E/m ? "pins=omitted\n" : ()),
        map { s/'//gr } $_[0] =~ /^(?:to|keep|recipients)=.*\n/mg;
});
section("finished");
