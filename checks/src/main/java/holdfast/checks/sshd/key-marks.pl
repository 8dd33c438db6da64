# requires: ./effective
# Evaluates the options of an authorized key.

# What a key's options mean for a login from these addresses.
sub key_marks {
    my ($options, @sources) = @_;
    my @marks;
    while ($options =~ /\G((?>"(?>\\"|[^"])*"|[^,"])+),?/gc) {
        my ($name, $value) = split /=/, "$1", 2;
        $name = lc $name;
        $value = ($value // "") =~ s/^"|"$//gr;
        my $flag = $name =~ s/^no-//r;
        next if grep { $flag eq $_ } qw(port-forwarding agent-forwarding x11-forwarding touch-required verify-required pty user-rc);
        next if $name =~ /^(?:restrict|environment|permitopen|permitlisten|tunnel)$/;
        if ($name eq "from") { push @marks, map { "not-from=$_" } grep { !listed($value, $_, 1) } @sources; next }
        if ($name eq "expiry-time") { push @marks, expiry_marks($value); next }
        push @marks, { "command" => "command", "cert-authority" => "authority", "principals" => "principals" }->{$name} // "invalid";
    }
    return @marks;
}

sub expiry_marks {
    my ($value) = @_;
    my ($until, $utc) = $value =~ /^(\d{8}|\d{12}|\d{14})(Z|UTC)?$/i or return "invalid";
    my @time = $utc ? gmtime : localtime;
    my $now = sprintf "%04d%02d%02d%02d%02d%02d", $time[5] + 1900, $time[4] + 1, @time[3, 2, 1, 0];
    return $until . "0" x (14 - length $until) le $now ? "expired" : ();
}
