# requires: sections files account-files ./config-files
# Prints the Linux accounts that can log in, and reduces PAM files.

sub key_lines { my ($text) = @_; my @keys = sort map { "key " . hidden($_) } grep { !/^#/ } lines($text); return @keys }

# Other users than root change their own passwords, so only the state of those counts.
sub password_state {
    my ($hash, $is_root) = @_;
    return $hash =~ /^[!*]/ ? "locked" : $hash eq "" ? "empty" : $is_root ? hidden($hash) : "set";
}

# Rows ACCOUNT FINGERPRINT, in which a scan looks for the keys that a run has removed.
my $fingerprints = "";
sub note_fingerprints {
    my ($name, @paths) = @_;
    my $note = sub {
        require MIME::Base64;
        my @keys = map { m{(?:^| )(?:ssh|ecdsa|sk)-\S+ (AAAA[\w+/]+=*)} } grep { !/^#/ } lines(@_);
        $fingerprints .= "$name\tSHA256:" . Digest::SHA::sha256_base64(MIME::Base64::decode_base64($_)) . "\n" for @keys;
        return;
    };
    files($note, @paths);
    return;
}

sub account_items {
    my ($entry, $shadow, $groups) = @_;
    my (undef, $name, $hash, $uid, $gid, undef, $home, $shell) = map { $_ // "" } @$entry[0 .. 7];
    my $is_root = $uid !~ /[1-9]/;
    my $password = password_state($hash eq "x" ? $shadow->[2] // "*" : $hash, $is_root);
    # sshd.authorized-keys examines the file that the members share.
    my $keys = files(\&key_lines, grep { (readlink($_) // "") ne "/etc/pve/priv/authorized_keys" } map { "$home/.ssh/authorized_keys$_" =~ s{^/*}{/}r } "", 2);
    note_fingerprints($name, map { "$home/.ssh/authorized_keys$_" =~ s{^/*}{/}r } "", 2);
    return if !$is_root && !$keys && $password eq "locked" && $shell =~ m{^(?:/usr)?/s?bin/(?:nologin|false|sync)\z};
    return $keys, item("/etc/passwd/$name", "uid $uid", "gid $gid", "home $home", "shell $shell", "password $password",
        $groups ? "groups " . join(",", sort @$groups) : (), length $shadow->[8] ? "expires $shadow->[8]" : ());
}

sub login_accounts {
    my ($passwd, $shadow, $group) = map { [-e $_ ? account_entries($_) : ()] } "/etc/passwd", "/etc/shadow", "/etc/group";
    my %account = by_account(@$passwd);
    my %secret = by_account(@$shadow);
    my %groups;
    for my $entry (@$group) { push @{ $groups{$_} }, $entry->[1] for split /,/, $entry->[4] // "" }
    return join "", map { account_items($account{$_}, $secret{$_} // [], $groups{$_}) } sort keys %account;
}

# Each line as its type, control and module, followed by its arguments. pam-auth-update reorders those of some modules.
sub stack_line {
    my ($line) = @_;
    my ($rule, $rest) = $line =~ /^(\@include \S+|-?\w+ (?:\[[\w =]*\]|\w+) \S+\.so)( .*|)\z/ or return [hidden($line)];
    my @arguments = split ' ', $rest;
    return [$rule, $rule =~ / pam_(?:unix|pwquality|pwhistory|faillock)\.so\z/ ? sort { ($a =~ s/=.*//r) cmp ($b =~ s/=.*//r) } @arguments : @arguments];
}
sub stack { my ($text) = @_; return map { stack_line($_) } lines($text =~ s/#.*//gr) }
sub stack_lines { my ($text) = @_; return map { @$_ > 1 ? "$_->[0] " . hidden("@$_") : $_->[0] } stack($text) }

# The profiles of pam-auth-update, in its order.
sub pam_profiles {
    my @profiles = map { +{ (needed($_) =~ s/^(\S+)-Final:/$1:/mgr) =~ /^(\S+):[ \t]*(.*(?:\n[ \t].*)*)/mg, name => s{.*/}{}r } } grep { -f } inside("/usr/share/pam-configs");
    @profiles = reverse sort { $a->{Priority} <=> $b->{Priority} || $a->{name} cmp $b->{name} } @profiles;
    return @profiles;
}

# One block of a file, as create_from_template of pam-auth-update writes it.
sub generated_block {
    my ($type, $block, @profiles) = @_;
    my ($field, $position) = (ucfirst $type, 0);
    my @rules = map { lines((!$position++ && $_->{"$field-Initial"}) || $_->{$field} || "") } grep { $_->{"$field-Type"} =~ /^$block/i } @profiles;
    return "$type [default=1] pam_permit.so" if !@rules && $block eq "primary";
    my $end = @rules - ($block eq "primary" ? 0 : 1);
    return join "\n", map { "$type " . $rules[$_] =~ s/=end\b/"=" . ($end - $_)/ger } 0 .. $#rules;
}

# A digest of how /etc/pam.d/common-NAME differs from what the default profiles generate. An upgrade leaves it unchanged.
sub local_pam_changes {
    my ($name, $text) = @_;
    my $type = $name =~ s/-noninteractive//r;
    my %enabled = map { $_ => 1 } needed("/var/lib/pam/$name") =~ /^Module: (.*)/mg;
    my @profiles = grep { $_->{"\u$type-Type"} && ($type eq $name || ($_->{"Session-Interactive-Only"} // "") ne "yes") } pam_profiles();
    my %seen = map { $_ => 1 } keys %enabled, lines(needed("/var/lib/pam/seen"));
    my @changes = grep { $seen{$_} } map { $_->{name} } grep { $enabled{ $_->{name} } xor ($_->{Default} // "") eq "yes" } @profiles;
    @profiles = grep { $enabled{ $_->{name} } } @profiles;
    my @generated = stack(needed("/usr/share/pam/common-$name") =~ s/^\$\w+_(primary|additional)$/generated_block($type, "$1", @profiles)/mger);
    my $previous = "start";
    for my $line (stack($text)) {
        my ($rule, @arguments) = @$line;
        if (!@generated || $generated[0][0] ne $rule) { push @changes, "@$line after " . (@generated ? $previous : "all"); next }
        my (undef, @defaults) = @{ shift @generated };
        my %surplus;
        $surplus{$_}++ for @arguments;
        $surplus{$_}-- for @defaults;
        $previous = $rule =~ s/.* //r;
        push @changes, map { "$previous $_ $surplus{$_}" } grep { $surplus{$_} } sort keys %surplus;
    }
    return "local changes: " . hidden(join "\n", @changes, map { "without @$_" } @generated);
}

section("accounts", login_accounts());
note_fingerprints("/own", "/root/.ssh/id_rsa.pub");
section("keys", $fingerprints);
