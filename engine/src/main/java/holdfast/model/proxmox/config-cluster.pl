# requires: sections files datacenter ./config-files
# Prints the cluster's realms, second factors, jobs, notification targets and options.

# Proxmox VE writes lists and property strings in random order.
sub ordered { my ($value) = @_; return join ",", sort split /,/, $value }

# A file of "TYPE: NAME" sections, sorted. The values of other options than the plain ones are digests.
sub section_config {
    my ($text, @plain) = @_;
    my %plain = map { $_ => 1 } @plain;
    my %ignored = map { $_ => 1 } qw(comment schedule starttime dow repeat-missed);
    my %list = map { $_ => 1 } qw(vmid exclude prune-backups fleecing performance tfa sync-defaults-options);
    my @sections;
    for my $block (split /\n{2,}/, $text =~ s/^[ \t]*#.*\n?//mgr) {
        my ($header, @rest) = grep { /\S/ } split /\n/, $block or next;
        my @options;
        for my $line (@rest) {
            my ($name, $value) = $line =~ /^\s+([a-z][a-z0-9_-]{0,29})(?:\s+(.*?))?\s*\z/a;
            ($name, $value) = ("unrecognized", $line) if !defined $name || (!length $value && !$plain{$name} && !$ignored{$name});
            next if $ignored{$name};
            $value = $list{$name} ? ordered($value // "") : $value // 1;
            push @options, [$name, $plain{$name} && $value !~ m{//.*[@?]} ? $value : hidden($value)];
        }
        push @sections, join "\n", $header =~ /^([a-z][a-z-]*):\s*([\w.-]+)\s*\z/a ? "$1: $2" : "unrecognized: " . hidden($header),
            map { "@$_" } sort { $a->[0] cmp $b->[0] } @options;
    }
    return map { lines($_) } sort @sections;
}

sub realm_lines {
    my ($text) = @_;
    # These two exist without an entry, and are written with the first other realm.
    $text .= "\n\n$_: $_\n" for grep { $text !~ /^$_:\s*$_\s*$/m } qw(pam pve);
    return section_config($text, qw(server1 server2 port mode secure verify sslversion capath domain base_dn user_attr group_dn
        default case-sensitive issuer-url client-id autocreate username-claim groups-claim groups-autocreate groups-overwrite));
}

sub job_lines {
    my ($text) = @_;
    return section_config($text, qw(enabled all vmid exclude pool node storage dumpdir mode compress prune-backups maxfiles remove protected
        mailto mailnotification notification-mode realm scope remove-vanished enable-new));
}

sub target_lines {
    my ($text) = @_;
    return section_config($text, qw(disable mailto mailto-user from-address port mode method target match-severity match-field invert-match));
}

sub datacenter_options {
    my ($text) = @_;
    my %option = datacenter_settings($text);
    delete @option{qw(keyboard language console description tag-style location max_workers next-id mac_prefix bwlimit crs ha)};
    my %plain = map { $_ => 1 } qw(migration migration_unsecure replication fencing email_from notify u2f webauthn user-tag-access registered-tags token-policy);
    for my $name (grep { $option{$_} } qw(migration replication)) { $option{$name} =~ s/\btype=// }
    return map { $plain{$_} ? "$_ " . ordered($option{$_}) : (/^(?:http_proxy|consent-text)\z/ ? "$_ " : "unrecognized ") . hidden("$_ $option{$_}") } sort keys %option;
}

# The values of a second factor that no login changes. Names are left out: a TOTP entry becomes an object at its first use.
sub factor_values {
    my ($part) = @_;
    my %changing = map { $_ => 1 } qw(description enable entries counter last-count last_count verified user_verified backup_state backup_eligible);
    return map { factor_values($part->{$_}) } grep { !$changing{$_} } sort keys %$part if ref $part eq "HASH";
    return ref $part eq "ARRAY" ? map { factor_values($_) } @$part : $part // ();
}

sub user_factors {
    my ($user, $has) = @_;
    my @found;
    for my $type (qw(totp webauthn u2f yubico recovery)) {
        for my $factor (ref $has->{$type} eq "ARRAY" ? @{ $has->{$type} } : $has->{$type} // ()) {
            my @texts = ($user =~ s/\s/?/gr, join "\0", factor_values($factor));
            utf8::encode($_) for @texts;
            push @found, "$texts[0] $type " . hidden($texts[1]) . ($factor->{enable} // 1 ? "" : " disabled");
        }
    }
    return @found;
}

sub factor_lines {
    my ($text) = @_;
    return if $text !~ /\S/;
    my $found = eval {
        my $json = eval { require JSON::XS; JSON::XS->new } // do { require JSON::PP; JSON::PP->new };
        my $users = $json->decode($text)->{users} // {};
        [sort map { user_factors($_, $users->{$_}) } keys %$users];
    };
    return $found ? @$found : hidden($text);
}

# A missing file equals an empty one.
my %cluster_files = ("domains.cfg" => \&realm_lines, "jobs.cfg" => \&job_lines, "datacenter.cfg" => \&datacenter_options,
    "notifications.cfg" => \&target_lines, "priv/notifications.cfg" => \&section_config, "priv/tfa.cfg" => \&factor_lines);
section("cluster", join "", (map { item("/etc/pve/$_", $cluster_files{$_}->(needed("/etc/pve/$_"))) } sort keys %cluster_files),
    files(\&hidden, inside("/etc/pve/priv/realm")));
