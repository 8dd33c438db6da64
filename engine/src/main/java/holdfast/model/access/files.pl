# requires: sections files programs account-files datacenter etc-pve pam storages
# Prints the access configuration in /etc/pve, without secrets. Arguments: the non-secret realm options, and the realm
# types (both space-separated).
my ($reported_options, $types) = map { { map { $_ => 1 } split ' ' } } @ARGV;

# Proxmox VE reads each byte of its files as one character, and the output preserves that: see Spelling.
sub spelled { my ($text) = @_; utf8::encode($text); return $text }

# user.cfg with the last user field redacted, because very old files store TFA seeds there. Unknown lines are replaced
# by a placeholder, and fields that Proxmox VE does not read are removed.
sub users {
    my %fields = (user => 8, token => 5, group => 4, pool => 5, role => 3, acl => 5);
    return spelled(join "", map {
        my @field = split /:/, $_, -1;
        my $kind = shift(@field) // "";
        $kind =~ s/^\s+|\s+$//ga;
        if ($kind eq "") { "\n" }
        elsif (!$fields{$kind}) { "?\n" }
        else {
            my $keys = $field[7] // "";
            $#field = $fields{$kind} - 2;
            if ($kind eq "user") { $keys =~ s/\s//ga; push @field, $keys eq "" ? "" : $keys =~ /^x/ ? "x" : "old" }
            join(":", $kind, map { $_ // "" } @field) . ":\n";
        }
    } split /\n/, $_[0]);
}

# Anything that Proxmox VE does not parse as an option or header may be a misplaced secret, so it stays on the node. So
# do sections of unknown types.
sub realms {
    my ($inside, $known, $printed) = (0, 0, "");
    for (split /\n/, $_[0]) {
        next if /^[ \t\r]*#/;
        if ($_ eq "" || $_ eq "0") { $printed .= "\n"; $inside = 0; next }
        if (!$inside) {
            my ($type, $name) = /^(.*):[ \t]*(.*?)[ \t\r]*$/ or next;
            next if $type eq "" || $name eq "" || "$type$name" =~ /[ \t]/;
            ($inside, $known) = (1, $types->{lc $type});
            $printed .= $known ? lc($type) . ": $name\n" : "a realm of an unknown type\n";
            next;
        }
        next if !$known || !/^[ \t]/;
        my ($option) = split ' ' or next;
        if ($option eq "tfa") { $printed .= "\ttfa $1\n" if /[ \t,](type=[a-z0-9]+)/ }
        elsif ($reported_options->{$option}) { $printed .= "$_\n" }
    }
    return $printed;
}

# Proxmox VE has JSON::XS, which loads faster than JSON::PP. Only the fields named here are printed. Before
# Proxmox VE 7, the file had lines of the form USER:TYPE:...
sub factors {
    my ($text) = @_;
    my $user = qr/^[^\s:\/]+\@[A-Za-z][A-Za-z0-9._-]+$/a;
    my @rows;
    if ($text !~ /^\s*\{/) {
        for (split /\n/, $text) {
            my ($who, $type) = split /:/;
            next unless defined $type && $who =~ $user && $type =~ /^(?:u2f|oath|totp|yubico|x)$/;
            push @rows, ["factor", $who, $type eq "oath" ? "totp" : $type, 1, 0, 1];
        }
    } else {
        my $json = eval { require JSON::XS; JSON::XS->new } // do { require JSON::PP; JSON::PP->new };
        my $all = eval { $json->decode($text) };
        ref $all eq "HASH" or die "tfa.cfg is not valid JSON\n";
        my $users = $all->{users} // {};
        ref $users eq "HASH" or die "tfa.cfg has no valid list of users\n";
        my $number = sub { defined $_[0] && !ref $_[0] && $_[0] =~ /^(\d{1,15})(?:\.\d*)?$/a ? $1 : 0 };
        for my $who (sort keys %$users) {
            my $has = $users->{$who};
            next unless $who =~ $user && ref $has eq "HASH";
            push @rows, ["lock", $who, $has->{"totp-locked"} ? 1 : 0, $number->($has->{"tfa-locked-until"})];
            for my $type (qw(totp webauthn yubico u2f)) {
                for (grep { ref eq "HASH" } ref $has->{$type} eq "ARRAY" ? @{$has->{$type}} : ()) {
                    push @rows, ["factor", $who, $type, !exists $_->{enable} || $_->{enable} ? 1 : 0, $number->($_->{created}), 1];
                }
            }
            push @rows, ["factor", $who, "unknown-type", 0, 0, 1]
                if grep { ref $has->{$_} && ref $has->{$_} ne "JSON::PP::Boolean" && !/^(?:totp|webauthn|yubico|u2f|recovery)$/ } keys %$has;
            my $keys = $has->{recovery};
            next unless ref $keys eq "HASH";
            my $left = ref $keys->{entries} eq "ARRAY" ? grep { defined } @{$keys->{entries}} : 0;
            push @rows, ["factor", $who, "recovery", 1, $number->($keys->{created}), $left];
        }
    }
    return join "", map { my $row = join("\t", @$_) . "\n"; utf8::encode($row) if $row =~ /[^\x00-\xff]/; $row } @rows;
}

# Prints only ids, and only from well-formed lines.
sub ids { my ($id, $text) = @_; return spelled(join "", map { /$id/a ? "$1\n" : () } split /\n/, $text) }

# The pam users that have no account on this node. An unresponsive directory service times out.
sub missing_users {
    my %names = map { /^\s*user\s*:\s*([a-z_][a-z0-9_.-]*)\@pam\s*:/a ? ($1 => 1) : () } split /\n/, $_[0];
    delete $names{root};
    delete $names{$_} for (slurp("/etc/passwd") // "") =~ /^([^:\n]*):/mg;
    local $time_limit = 3;
    my $until = time + $time_limit * ($ENV{HOLDFAST_TIME_FACTOR} // 1);
    my ($known) = %names ? output("getent", "passwd", "--", sort keys %names) : "";
    delete $names{$_} for $known =~ /^([^:\n]*):/mg;
    # A directory may spell a name differently, so check the exit status: 2 means that the user does not exist.
    my $missing_users = "";
    for (sort keys %names) {
        my $status = (output("getent", "passwd", "--", $_))[1];
        print {*STDERR} "\n#: limit\n#= 124\n" if time > $until;
        die "the lookup of system users timed out\n" if $status == 124 || time > $until;
        $missing_users .= "$_\n" if $status == 2;
    }
    return $missing_users;
}

# "CONTROL MODULE" for each PAM rule of a service that can accept a login.
sub auth_rules {
    my ($service, $depth) = @_;
    my $file = pam_file($service);
    return "unknown" if !defined $file || $depth > 8;
    return map {
        my (undef, $type, $control, $module) = @$_;
        $type !~ /^(?:auth|\@include)\z/ || ($control =~ /^(?:optional|required)\z/ && $module =~ /^pam_(?:cap|env|faildelay)\.so\z/) ? ()
            : $control eq "include" ? auth_rules($module, $depth + 1) : "$control $module";
    } pam_rules($file);
}

# The pam users whose local account has no usable password. None if anything but /etc/shadow could accept one.
sub passwordless_users {
    my ($text) = @_;
    my @names = grep { $_ ne "root" } $text =~ /^user:([a-z_][a-z0-9_.-]*)\@pam:/mga or return "";
    my $rules = join ",", auth_rules(pam_file("proxmox-ve-auth") ? "proxmox-ve-auth" : "other", 0);
    return "" if $rules !~ /^(?:required pam_unix\.so|\[success=1 default=ignore\] pam_unix\.so,requisite pam_deny\.so,required pam_permit\.so)\z/;
    return "" if (slurp("/etc/nsswitch.conf") // "") =~ /^\s*(?:passwd|shadow)\s*:(?!\s*(?:files|compat)\b)/m;
    my %passwd = by_account(account_entries("/etc/passwd"));
    my %shadow = by_account(account_entries("/etc/shadow"));
    return join "", map { "$_\n" } grep { ($passwd{$_}[2] // "") eq "x" && ($shadow{$_}[2] // "") =~ /^[!*]/ } @names;
}

# Equivalent to dpkg-query(1), which would parse and sort the entire file.
sub installed_package {
    my ($name) = @_;
    my $status = slurp("/var/lib/dpkg/status") // return ("/var/lib/dpkg/status: $!", 1);
    my ($package) = $status =~ /^Package: \Q$name\E\n((?:.+\n)*)/m or return ("$name is not installed", 1);
    my ($installed) = $package =~ /^Status: \S+ \S+ (\S+)$/m;
    my ($version) = $package =~ /^Version: (\S+)$/m;
    return join " ", $name, $version // "", $installed // "";
}

# The backup storages and their types.
sub backups {
    my %all = backup_storages($_[0]);
    return join "", map { "$_\t$all{$_}{type}\n" } sort keys %all;
}

# Each storage and a guest that has a disk on it. A guest that is deleted or migrated meanwhile is left out.
sub disks {
    my %guests = (slurp("/etc/pve/.vmlist") // "") =~ /"(\d+)"\s*:\s*\{([^}]*)\}/g;
    my %rows;
    for my $guest (keys %guests) {
        my ($node) = $guests{$guest} =~ /"node":\s*"([^"]+)"/ or next;
        my $directory = $guests{$guest} =~ /"qemu"/ ? "qemu-server" : "lxc";
        my $text = slurp("/etc/pve/nodes/$node/$directory/$guest.conf") // next;
        for my $drive ($text =~ /^(?:rootfs|(?:mp|ide|sata|scsi|virtio|efidisk|tpmstate|unused)\d+):\s*(.*)/mg) {
            my ($storage) = $drive =~ /(?:^|,)(?:file=|volume=)?([A-Za-z][\w.-]*):/a or next;
            $rows{"$storage\t$guest\n"} = 1 if $drive !~ /\bmedia=cdrom\b/;
        }
    }
    return join "", sort keys %rows;
}

# Whether a role with Datastore.Allocate may be in use, other than Administrator on /.
sub delegates_storage {
    return (slurp("/etc/pve/user.cfg") // "") =~ m{\b(?:Datastore[.]Allocate|PVE(?:Datastore)?Admin)\b|^acl:\d:/[^:]+:.*\bAdministrator\b}m;
}

sub resources {
    my $printed = "";
    for my $kind (qw(mapping/dir mapping/pci mapping/usb sdn/controllers sdn/dns sdn/ipams sdn/zones)) {
        my $file = "/etc/pve/$kind.cfg";
        next unless -e $file;
        my $text = slurp($file) // return ("$file: $!", 1);
        $printed .= join "", map { /^(?:[a-z]*:\s*)?([A-Za-z0-9][A-Za-z0-9._-]*)\s*$/a ? "/$kind/$1\n" : () } split /\n/, $text;
    }
    return $printed;
}
sub digests {
    my @files = qw(user.cfg domains.cfg datacenter.cfg);
    my ($sums, $status) = output("sha256sum", "--", grep { -e } map { "/etc/pve/$_" } @files);
    return ($sums, $status) if $status;
    my %sums = map { m{^([0-9a-f]{64})\s.*/([^/]+)$} ? ($2 => $1) : () } split /\n/, $sums;
    return join "", map { ($sums{$_} // "absent") . "  $_\n" } @files;
}

mounted();
section("version", installed_package("libpve-access-control"));
contents("users", "/etc/pve/user.cfg", \&users);
contents("realms", "/etc/pve/domains.cfg", \&realms);
contents("factors", "/etc/pve/priv/tfa.cfg", \&factors);
contents("secrets", "/etc/pve/priv/token.cfg", sub { ids(qr/^([^\s:\/]+\@[A-Za-z][A-Za-z0-9._-]+![A-Za-z][A-Za-z0-9._-]+) \S*$/a, @_) });
contents("passwords", "/etc/pve/priv/shadow.cfg", sub { ids(qr/^([^\s:\/]+):\$/a, @_) });
contents("strangers", "/etc/pve/user.cfg", \&missing_users);
contents("passwordless", "/etc/pve/user.cfg", \&passwordless_users);
contents("guests", "/etc/pve/.vmlist");
contents("storages", "/etc/pve/storage.cfg", sub { join "", map { /^[a-z0-9][a-z0-9_-]*:\s*([A-Za-z][A-Za-z0-9._-]*)\s*$/a ? "$1\n" : () } split /\n/, $_[0] });
contents("backups", "/etc/pve/storage.cfg", \&backups);
section("disks", disks()) if delegates_storage();
contents("webauthn", "/etc/pve/datacenter.cfg", sub { datacenter_value($_[0], "webauthn") });
contents("token-policy", "/etc/pve/datacenter.cfg", sub { datacenter_value($_[0], "token-policy") });
section("resources", resources());
section("digests", digests());
section("finished");
