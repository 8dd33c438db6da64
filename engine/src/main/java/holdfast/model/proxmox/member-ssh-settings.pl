# requires: sections files programs members ssh-config
# Prints the settings of sshd and ssh that can explain why a login between members fails.
# MemberSshSettings.java describes the sections. None of these keywords has a secret value.
my %ssh_keywords = (
    server => join("|", qw(port listenaddress addressfamily hostkey permitrootlogin authenticationmethods authorizedkeysfile),
        qw{(?:allow|deny)(?:users|groups) acceptenv permittty}),
    client => join("|", qw(port preferredauthentications identityfile sendenv)),
);
$_ .= "|pubkeyauthentication|pubkeyacceptedalgorithms|hostkeyalgorithms|kexalgorithms|ciphers|macs" for values %ssh_keywords;

# Returns a row for each of these lines that sets one of the keywords.
sub written_settings {
    my ($side, @lines) = @_;
    my @rows;
    for my $line (@lines) {
        my $keyword = $line->{keyword} =~ s/keytypes\z/algorithms/r;
        next if $keyword !~ /^(?:$ssh_keywords{$side})\z/;
        my @words = map { split " " } ssh_words($line->{value}) or next;
        push @rows, "$side\t$keyword\t$line->{file}\t$line->{number}\t@words";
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
    my @written = written_settings("server", sshd_config_lines("/etc/ssh/sshd_config"));
    return if !$has_failed && !grep { /^server\tpermittty\t.*\tno\z/i } @written;
    push @written, written_settings("client", ssh_config_lines("/root/.ssh/config", "/root/.ssh"), ssh_config_lines("/etc/ssh/ssh_config", "/etc/ssh"));
    section("written", join "\n", @written);
    section("addresses", join "\n", member_addresses(needed("/etc/pve/.members")));
    for my $peer (@peers) {
        my ($name, $address) = @$peer;
        effective_settings("server", $name, "sshd", "-T", "-C", "user=root,host=$address,addr=$address,laddr=$own_address,lport=22");
        effective_settings("client", $name, "ssh", "-G", "root\@$address");
    }
    return;
}
