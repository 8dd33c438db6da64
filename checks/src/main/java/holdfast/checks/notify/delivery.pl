# Reads the notification targets and matchers, and counts old mail in the queue of Postfix. Requires sections.pl.
# Addresses, URLs, headers, comments and the contents of mail stay on the node.
-l "/etc/pve/local" or give_up("/etc/pve is not mounted");
my %has_address = map { $_->[1] => scalar(($_->[6] // "") =~ /\S/ && $_->[6] !~ /[.]invalid$/) }
    map { [split /:/] } needed("/etc/pve/user.cfg") =~ /^(user:[^:\n]+.*)/mg;

sub recipient { my ($user) = @_; return $has_address{$user} ? "recipient" : () }
sub setting {
    my ($key, $value) = @_;
    return "recipient" if $key eq "mailto";
    return map { recipient($_) } split /[\s,;]+/, $value if $key eq "mailto-user";
    return $value =~ /^(?:1|true|yes|on)$/i ? $key : () if $key eq "disable" || $key eq "invert-match";
    return map { "target=$_" } $value =~ /([\w.-]+)/g if $key eq "target";
    return $value eq "any" ? "any" : () if $key eq "mode";
    return $value =~ /\berror\b/ ? "errors" : "no-errors" if $key eq "match-severity";
    return $key =~ /^(?:match-|expression)/ ? "condition" : ();
}

# The built-in entries apply unless the file has one of the same name.
my %entry = ("mail-to-root" => ["sendmail", recipient('root@pam')], "default-matcher" => ["matcher", "target=mail-to-root"]);
my ($current, $number, @invalid);
for my $line (split /\n/, needed("/etc/pve/notifications.cfg")) {
    $number++;
    next if $line =~ /^\s*(?:#|$)/;
    if ($line =~ /^([a-z]+):\s*([\w.-]+)\s*$/) { $current = $entry{$2} = ["$1"]; next }
    if ($current && $line =~ /^\s+([\w-]+)\s*(.*?)\s*$/) { push @{$current}, setting("$1", "$2"); next }
    push @invalid, "line $number of notifications.cfg is invalid\n";
}
section("entries", join "", @invalid, map { "$_ @{$entry{$_}}\n" } sort keys %entry);

my $spool = "/var/spool/postfix";
my ($master) = needed("$spool/pid/master.pid") =~ /(\d+)/;
my $postfix = installed("postfix");
section("mailer", !installed("sendmail") ? "missing" : $postfix && !($master && -e "/proc/$master") ? "stopped" : "present");

# A deferred file's modification time is that of the next attempt. Its first records have the time of arrival.
my ($stuck, $remaining, @pending) = (0, 1000, grep { $postfix && -d } "$spool/maildrop", "$spool/deferred");
while ($remaining > 0 && defined(my $directory = shift @pending)) {
    opendir(my $all, $directory) or give_up("$directory: $!");
    while ($remaining > 0 && defined(my $name = readdir $all)) {
        next if $name =~ /^[.]/;
        if (-d "$directory/$name") { push @pending, "$directory/$name"; next }
        open(my $in, "<:raw", "$directory/$name") or next;
        sysread($in, my $head, 200);
        close($in);
        $remaining--;
        $stuck++ if ($head // "") =~ /T.(\d{10})\b/s && time - $1 > 3600;
    }
}
section("queue", "$stuck " . ($remaining ? "complete" : "partial"));
section("finished");
