# requires: sections files ./config-files ./config-logins ./config-packages ./config-sshd
# Prints the configuration of PAM, systemd, apt and sshd, and the origin of each file as ConfigOrigins reads it.
my @systemd = qw(system user system.conf system.conf.d user.conf.d logind.conf.d journald.conf.d system.control system.attached
    system-preset system-generators system-environment-generators user-generators system-shutdown system-sleep);
my @roots = (
    qw(/etc/pam.conf /etc/pam.d /usr/lib/pam.d /usr/share/pam /usr/share/pam-configs /etc/security /etc/environment /etc/nsswitch.conf),
    qw(/etc/apt /usr/share/keyrings /etc/default/pveproxy /etc/default/pvedaemon /etc/default/spiceproxy /etc/vzdump.conf),
    qw(/etc/systemd /root/.config/systemd /root/.local/share/systemd/user /etc/init.d /etc/rc.local /etc/ld.so.preload),
    (map { ("/run/systemd/$_", "/usr/local/lib/systemd/$_", "/usr/lib/systemd/$_") } @systemd),
    map { ("/etc/$_", "/usr/local/lib/$_", "/usr/lib/$_") } qw(tmpfiles.d sysusers.d userdb));
my $roots = join "|", map { quotemeta } map { m{^/usr(/lib/.*)} ? ($_, $1) : $_ } @roots;
my $in_roots = qr{^(?:$roots)(?:/|\z)};
my $suffixes = join "|", qw(bak save orig pam-old md5sums dpkg-[a-z]+ ucf-[a-z]+);
my $copy = qr/(?:~|\.(?:$suffixes))\z/;
my $read_above = join "|", '/etc/cron[.\w]+', '/etc/sudoers(?:\.d)?', '/etc/network/interfaces\.d';
my @sshd = sshd_files();
my $of_sshd = join "|", qw(/etc/ssh/sshd_config /etc/ssh/sshd_config\.d /etc/ssh/sshrc /etc/default/ssh), map { quotemeta } grep { !m{^(?:/usr)?/lib/} } @sshd;
my ($version, $shipped) = shipped_files(qr{(?:$roots|$read_above|$of_sshd)(?![^/\s])});
my (%text, %origin, %units, %referenced);

sub link_target {
    my ($path) = @_;
    my $target = readlink($path) // return;
    $target = ($path =~ s{[^/]*\z}{}r) . $target if $target !~ m{^/};
    1 while $target =~ s{/[^/]+/\.\.(?=/)}{};
    return in_usr($target);
}

# Only a source's server is shown, because the rest of a URL can contain a password.
sub source_lines {
    my ($text) = @_;
    $text =~ s/^#.*\n?//mg;
    $referenced{$_} = 1 for map { m{(?<![^\s,])(/[^\s,]+)}g } $text =~ /signed-by(?:=|:\s*)(\/[^\]\n]*)/gi;
    my @servers = map { s{//.*@}{//}r =~ m{^([\w+]+:(?://[\w.-]*)?)} } $text =~ s/#.*//gr =~ m{(?<!\S)([a-z+]+:/\S*)}g;
    return (map { "source $_" } @servers), ($text =~ /\btrusted(?:=|:\s*)yes/i ? "trusted yes" : ()), "entire file: " . hidden($text);
}

sub pam_lines {
    my ($path, $text) = @_;
    $referenced{$_} = 1 for $text =~ s/#.*//gr =~ m{(?:include\s+|substack\s+|conf=|(?:access|conf)file=)(/\S+)}g;
    my ($name) = $path =~ m{^/etc/pam\.d/common-([a-z-]+)\z};
    return stack_lines($text), $name ? local_pam_changes($name, $text) : ();
}

sub content_lines {
    my ($path) = @_;
    return "(more than 32 MiB, " . join(" ", (stat _)[7, 9]) . ")" if -s $path > 2**25;
    return text_lines($path, needed($path));
}

sub text_lines {
    my ($path, $text) = @_;
    return pam_lines($path, $text) if $path =~ m{/pam\.d/};
    return source_lines($text) if $path =~ m{^/etc/apt/sources\.list};
    # Proxmox VE's daily update writes a file that only says that there is no proxy.
    return if $path =~ m{^/etc/apt/apt\.conf\.d/} && $text !~ m{^(?!//).*\S}m;
    return options(qr/prune-backups|storage|dumpdir/, $text =~ s/^([a-z-]+):[ \t]*/$1 /mgr), "" if $path eq "/etc/vzdump.conf";
    my @shown = $path =~ m{^/etc/default/} ? $text =~ m{^((?:ALLOW_FROM|DENY_FROM|POLICY|LISTEN_IP)=[\w"'.,:/-]*)}mg : ();
    my ($unit, $seal) = $text =~ /\A(# Written by holdfast: .*\n)# holdfast sha256 (\w+)\n\z/s;
    push @shown, "unmodified unit of holdfast" if $seal && $seal eq Digest::SHA::sha256_hex($unit);
    return @shown, "entire file: " . hidden($text) . (-x $path ? ", executable" : "");
}

sub watch {
    my ($path, $depth) = @_;
    my $target = link_target($path);
    # What a link points to is read here unless it is an item itself.
    my $follow = !defined $target || $target !~ $in_roots || $target =~ $copy || $target =~ m{/\.};
    my @lines = defined $target ? "link to " . $target =~ tr/ -~/?/cr : ();
    if ($follow && -d $path) {
        give_up("$path: too many nested directories") if $depth > 8;
        watch($_, $depth + 1) for grep { (!/$copy/ || -x) && !m{^/etc/security/n?opasswd} && !$units{$_} } inside($path);
    }
    elsif ($follow && -f _) { push @lines, content_lines($path) }
    $text{$path} = [grep { length } @lines] if @lines || ($path =~ m{/pam\.d/} && -f $path);
    return;
}

# Packages ship hundreds of systemd files, so the unmodified ones are one item for each package.
sub compare_with_packages {
    my %listing;
    for my $path (sort keys %$shipped) {
        my ($package, $sum) = @{ $shipped->{$path} };
        my $exists = lstat $path;
        next if $exists && -d _;
        my $state = !$exists ? "missing" : is_unmodified($path, $sum) ? "shipped" : "modified";
        if ($path =~ m{^/usr/lib/(?!pam)}) {
            $listing{$package} .= "$path " . ($sum // readlink($path) // "") . "\n";
            if ($state eq "shipped") { $units{$path} = $package; next }
            $text{$path} = ["missing"] if !$exists;
        }
        $origin{$path} = [$state, $package];
    }
    for my $package (keys %listing) {
        $text{"/var/lib/dpkg/info/$package"} = [hidden($listing{$package})];
        $origin{"/var/lib/dpkg/info/$package"} = ["shipped", $package];
    }
    return;
}

# deb-systemd-helper records the links that a package's installation has created.
sub attribute_links {
    my %recorded;
    for my $kind (["system", "systemd"], ["user", "systemd-user"]) {
        my $records = "/var/lib/systemd/deb-$kind->[1]-helper-enabled";
        $recorded{ "/etc/systemd/$kind->[0]" . substr $_, length $records } = 1 for map { -d $_ ? inside($_) : $_ } grep { !/\.dsh-also\z/ } inside($records);
    }
    $origin{$_} //= ["missing", "-"] for grep { !$text{$_} } keys %recorded;
    for my $path (grep { m{^/(?:etc|run)/systemd/} && !$origin{$_} } keys %text) {
        my $target = link_target($path) // next;
        my $is_enabling = ($path =~ s{.*\.(?:wants|requires)/}{}r =~ s/@.*\./@./r) eq $target =~ s{.*/}{}r;
        my $alias = $path =~ s{.*/}{}r;
        if (!$units{$target}) { $origin{$path} = ["leftover", "-"] if $recorded{$path} && !-e $path; next }
        next if !$is_enabling && !(-f $target && needed($target) =~ /^Alias=(?:.* )?\Q$alias\E\s/m);
        $origin{$path} = [$recorded{$path} ? "shipped" : "enabled", $units{$target}];
    }
    return;
}

sub origin_lines {
    my %owns = map { $_->[1] => 1 } values %origin;
    my @owners = grep { $owns{$_} } sort keys %$version;
    my ($offered, $from_file) = package_sources($version, @owners);
    return join(" ", "installed", grep { !$owns{$_} && $version->{$_} ne "removed" } sort keys %$version),
        (map { ($offered->{$_} ? "offered" : "local") . " $_ $version->{$_}" } @owners),
        (map { "file $_ $version->{$_}" } grep { $from_file->{$_} } @owners),
        map { "@{ $origin{$_} } " . tr/ -~/?/cr } sort keys %origin;
}

# What the file of Proxmox's kernel hook has besides comments and the list of kernels to keep.
sub beside_kernel_list {
    my ($text) = @_;
    # apt removes the comments of a line before it looks for a block comment.
    my $to_end = qr{//|\#(?!include|clear|x-apt)};
    $text =~ s{("[^"\n]*")|$to_end\N*|/\*(?!\N*$to_end).*?\*/}{$1 // " "}gse;
    my $kernel = qr/"\^?(?:proxmox|pve|linux)-[\w.+~\\*-]+\$?"\s*;\s*/;
    $text =~ s/(?:^|(?<=;))\s*APT::NeverAutoRemove\s*[{]\s*$kernel*[}]\s*;//g;
    return $text =~ /\S/ ? hidden(join "\n", lines($text)) : ();
}

# The present VMIDs under which this node has destroyed a guest, each with the time of the last such task.
sub reused_ids {
    my %exists = map { $_ => 1 } needed("/etc/pve/.vmlist") =~ /"(\d+)"\s*:\s*[{]/g;
    my $succeeded = qr/OK|WARNINGS/;
    my %time;
    for my $task (map { split /\n/, slurp("/var/log/pve/tasks/$_") // "" } qw(index.1 index)) {
        my ($start, $id) = $task =~ /:([0-9A-F]{8}):(?:qm|vz)destroy:(\d+):\S* \w+ $succeeded/ or next;
        $time{$id} = hex $start if $exists{$id};
    }
    return map { "$_ $time{$_}" } sort keys %time;
}

compare_with_packages();
watch($_, 0) for grep { !$units{$_} } @roots;
watch($_, 0) for grep { !$text{$_} && -f } sort keys %referenced;
watch($_, 0) for "/etc/default/ssh", "/etc/ssh/sshrc";
attribute_links();
$text{ sshd_item($_) } = [sshd_lines(needed($_))] for @sshd;
$text{"/etc/ssh/"} = [];
# A renewal is no drift, so this says only whether pveproxy uses a custom certificate.
my $has_key = -e "/etc/pve/local/pveproxy-ssl.key" || needed("/etc/default/pveproxy") =~ /^[ \t]*(?:export[ \t]+)?TLS_KEY_FILE=["']*[^"'\s]/m;
$text{"/etc/pve/local/pveproxy-ssl.pem"} = [$has_key && -e "/etc/pve/local/pveproxy-ssl.pem" ? "in use" : "not in use"];
$text{"/etc/apt/apt.conf.d/76pveconf/directives"} = [beside_kernel_list(needed("/etc/apt/apt.conf.d/76pveconf"))];
$text{"/var/log/pve/tasks/index"} = [reused_ids()];
$text{"/etc/pve/vzdump.cron"} = [hidden(join "\n", map { s/^(?:\S+ ){5}(?=root vzdump )//r } grep { !/^#/ } lines(needed("/etc/cron.d/vzdump")))];
$text{"/var/lib/dpkg/status"} = [origin_lines()];
# A name that cannot be printed gets a digest, so that two such files stay two items.
section("system", join "", map { item(/[^ -~]/ ? "$_ " . hidden($_) : $_, @{ $text{$_} }) } sort keys %text);
