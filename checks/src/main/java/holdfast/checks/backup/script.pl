# Reads the settings of the installed backup script, and whether it is the withdrawn version. The argument is the text
# that identifies that version. Requires sections.pl.
my ($marker) = @ARGV;
contents("script", "/etc/holdfast/backup.sh", sub {
    join "", (index($_[0], $marker) < 0 ? "withdrawn=no\n" : "withdrawn=yes\n"), map { s/'//gr } $_[0] =~ /^(?:to|keep|recipients)=.*\n/mg;
});
section("finished");
