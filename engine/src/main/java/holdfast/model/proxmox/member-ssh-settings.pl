# requires: sections files programs members
# Prints the settings of sshd and ssh that can explain why a login between members fails.
# MemberSshSettings.java describes the sections. None of these keywords has a secret value.
my %ssh_keywords = (
    server => join("|", qw(port listenaddress addressfamily hostkey permitrootlogin authenticationmethods authorizedkeysfile),
        qw{(?:allow|deny)(?:users|groups) acceptenv permittty}),
    client => join("|", qw(port preferredauthentications identityfile sendenv)),
);
$_ .= "|pubkeyauthentication|pubkeyacceptedalgorithms|hostkeyalgorithms|kexalgorithms|ciphers|macs" for values %ssh_keywords;

# Returns the lines of a file and of its included files that set one of the keywords, in the order in which they are read.
sub written_settings {
    my ($side, $directory, $file, $depth) = @_;
    my ($number, @rows) = (0);
    for my $line (split /\n/, slurp($file) // "") {
        $number++;
        my ($keyword, $value) = $line =~ s/\s#.*//r =~ /^\s*(\w+)[\s=]+(.*\S)/ or next;
        $keyword = lc($keyword) =~ s/keytypes\z/algorithms/r;
        $value = join " ", split " ", $value =~ tr/"//dr;
        push @rows, "$side\t$keyword\t$file\t$number\t$value" if $keyword =~ /^(?:$ssh_keywords{$side})\z/;
        next if $keyword ne "include" || $depth >= 16;
        push @rows, map { written_settings($side, $directory, $_, $depth + 1) } map { glob } map { m{^[/~]} ? $_ : "$directory/$_" } split " ", $value;
    }
    return @rows;
}

sub effective_settings {
    my ($side, $peer, @command) = @_;
    my ($text, $status) = output("timeout", 2 * ($ENV{HOLDFAST_TIME_FACTOR} // 1), @command);
    section("$side $peer", join("\n", $text =~ /^((?:$ssh_keywords{$side}) .*)$/mgi), $status);
    return;
}

# The programs run only if a login has failed, or if a line of sshd's files forbids terminals.
sub ssh_settings {
    my ($has_failed, $own_address, @peers) = @_;
    my @written = written_settings("server", "/etc/ssh", "/etc/ssh/sshd_config", 0);
    return if !$has_failed && !grep { /^server\tpermittty\t.*\tno\z/i } @written;
    push @written, written_settings("client", "/root/.ssh", "/root/.ssh/config", 0), written_settings("client", "/etc/ssh", "/etc/ssh/ssh_config", 0);
    section("written", join "\n", @written);
    section("addresses", join "\n", member_addresses(needed("/etc/pve/.members")));
    for my $peer (@peers) {
        my ($name, $address) = @$peer;
        effective_settings("server", $name, "sshd", "-T", "-C", "user=root,host=$address,addr=$address,laddr=$own_address,lport=22");
        effective_settings("client", $name, "ssh", "-G", "root\@$address");
    }
    return;
}
