# requires: sections files directories programs own-addresses sshd-state ./host-setup
# Reads the boot loader, the kernels and sshd for the next boot. A boot partition is read from its raw device, because
# mounting it would change the node.

# Lists the boot-related files of a FAT32 file system with their sizes. Names are in lower case, because FAT ignores
# case.
sub boot_partition {
    my ($device) = @_;
    open(my $in, "<:raw", $device) or die "$device: $!\n";
    my $at = sub {
        my ($offset, $length) = @_;
        sysseek($in, $offset, 0);
        (sysread($in, my $bytes, $length) // die "$device: $!\n") == $length or die "$device: the file system is truncated\n";
        return $bytes;
    };
    my $head = $at->(0, 512);
    my ($sector, $sectors, $reserved, $tables, $long, $root) = unpack "x11 v C v C x19 V x4 V", $head;
    die "$device: not a FAT32 file system\n" unless substr($head, 82, 5) eq "FAT32" && $sector && $sectors && $tables;
    my ($table, $size) = ($reserved * $sector, $sectors * $sector);
    my $data = $table + $tables * $long * $sector;
    my $chain = sub {
        my ($cluster) = @_;
        my ($bytes, $count) = ("", 0);
        while ($cluster >= 2 && $cluster < 0x0ffffff7) {
            die "$device: a directory or file is too long\n" if ++$count > 1024;
            $bytes .= $at->($data + ($cluster - 2) * $size, $size);
            $cluster = unpack("V", $at->($table + 4 * $cluster, 4)) & 0x0fffffff;
        }
        return $bytes;
    };
    my $entries = sub {
        my ($name, %found) = ("");
        for (unpack "(a32)*", $chain->($_[0])) {
            my ($first, $kind) = unpack "C x10 C", $_;
            last if !$first;
            if ($first != 0xe5 && ($kind & 0x3f) == 0x0f) {
                # A part of a long file name. The parts are stored in reverse order.
                my ($part) = join("", map { chr($_ < 127 ? $_ : 63) } unpack "v*", substr($_, 1, 10) . substr($_, 14, 12) . substr($_, 28, 4)) =~ /^([^\0]*)/;
                $name = $part . $name;
                next;
            }
            my ($stem, $end, $high, $low, $bytes) = unpack "A8 A3 x9 v x4 v V", $_;
            $name = length $end ? "$stem.$end" : $stem if $name eq "";
            $found{lc $name} = [$kind & 0x10, $high << 16 | $low, $bytes] unless $first == 0xe5 || $first == 0x2e || $kind & 8;
            $name = "";
        }
        return \%found;
    };
    my ($list, $environment, $menu) = ("", "");
    my $walk;
    $walk = sub {
        my ($path, $cluster) = @_;
        my $found = $entries->($cluster);
        for (sort keys %$found) {
            my ($folder, $start, $bytes) = @{ $found->{$_} };
            if (!$folder) {
                $list .= "$bytes $path$_\n";
                $environment = substr($chain->($start), 0, $bytes) if "$path$_" eq "grub/grubenv";
                $menu = substr($chain->($start), 0, $bytes) if "$path$_" eq "grub/grub.cfg";
                # The default entry of systemd-boot.
                $list .= "0 default $1\n" if "$path$_" eq "loader/loader.conf" && substr($chain->($start), 0, $bytes) =~ /^\s*default\s+(\S+)/m;
            }
            elsif ("$path$_" =~ m{^(?:grub|efi|efi/proxmox(?:/[^/]+)?|loader|loader/entries)$}) { $walk->("$path$_/", $start) }
        }
    };
    $walk->("", $root);
    return ($list, defined $menu ? grub_menu($menu, $environment) : undef);
}

# The structure of a grub.cfg, without kernel parameters and passwords. GrubMenu.java describes the rows.
sub grub_menu {
    my ($text, $environment) = @_;
    my ($rows, @open) = join "", map { s/=/ /r . "\n" } $environment =~ /^((?:saved|next)_entry=.+)$/mg;
    my $word = qr/(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/;
    my $unquote = sub { $_[0] =~ s/'([^']*)'|"([^"]*)"|\\(.)/$+/gr =~ tr/\t/ /r };
    for (split /\n/, $text) {
        next if /^\s*#/;
        if (my ($kind, $title) = /^\s*(menuentry|submenu)\s+($word)/) {
            my ($id) = /(?:\$menuentry_id_option|--id)[\s=]+($word)/;
            $rows .= "$kind " . $unquote->($title) . "\t" . $unquote->($id // "") . "\n";
            if (/\}\s*$/) { $rows .= "end\n" } else { push @open, 1 }
        }
        elsif (/^\s*function\s.*\{\s*$/) { push @open, 0 }
        elsif (/^\s*\}/) { $rows .= "end\n" if pop @open }
        elsif (!@open && /^\s*(?:set\s+)?default=($word)/) { $rows .= "default " . $unquote->($1) . "\n" }
        elsif (!@open && /^\s*(?:configfile|blscfg)\b/) { $rows .= "configfile\n" }
        elsif (/^\s*linux(?:16|efi)?\s+\S*vmlinuz-(\S+)/) { $rows .= "linux $1\n" }
        elsif (/^\s*initrd(?:16|efi)?\s.*initrd\.img-(\S+)/) { $rows .= "initrd $1\n" }
    }
    return $rows;
}

# Returns why ssh.service would not start, and a status: the test that the unit runs first, then that of the daemon with
# its options.
sub sshd_obstacle {
    return "disabled" if -e "/etc/ssh/sshd_not_to_be_run";
    my @options = sshd_next_options();
    my ($text, $status);
    local $time_limit = 6;
    for my $has_options (0, 1) {
        ($text, $status) = $has_options ? sshd_settings(@options) : output("sshd", "-t");
        return ("sshd timed out", 124) if $status == 124;
        # systemd creates this directory when it starts the unit. sshd looks for it last.
        next if !$status || $text =~ /^Missing privilege separation directory/m;
        my ($error) = grep { /\S/ && !/(?:Deprecated|Unsupported) option|^@/ } split /[\r\n]+/, $text;
        return "invalid " . substr($error // "exit status $status", 0, 300) . ($has_options && @options ? " (with SSHD_OPTS of /etc/default/ssh)" : "");
    }
    # sshd starts if it can bind one of its addresses.
    my %own = map { $_ => 1 } own_addresses();
    my %listen = map { $_ => 1 } $text =~ /^listenaddress \[?([0-9a-f.:]+)(?:%[^\]]+)?\]?:\d+(?: |$)/mg;
    return "starts" if !%listen || grep { /^(?:0\.0\.0\.0|::)\z/ || first_line("/proc/sys/net/ipv" . (/:/ ? 6 : 4) . "/ip_nonlocal_bind") } keys %listen;
    return join " ", "unbound", sort keys %listen if !grep { $own{$_} || /^127\./ } keys %listen;
    my @bound = grep { $own{$_} && !/^(?:127\.|::1\z)/ } sort keys %listen;
    return @bound && are_set_late(@bound) ? "late @bound" : "starts";
}

# Whether a VPN's own service sets all these addresses. Debian's unit of sshd neither waits for it nor tries again.
sub are_set_late {
    my (@addresses) = @_;
    my $changes = join "\n", map { slurp($_) // "" } "/etc/systemd/system/ssh.service", glob "/etc/systemd/system/ssh.service.d/*.conf";
    return 0 if $changes =~ /^(?:RestartPreventExitStatus=\s*$|ExecStartPre=(?!.*sshd -t)|After=.*(?:tailscale|wg|netbird|zerotier|openvpn|nebula|\.device))/m;
    my %interface = reverse((output("ip", "-o", "addr", "show"))[0] =~ /^\d+: (\S+)\s+inet6? ([0-9a-f.:]+)/mg);
    my $configured = join "\n", map { slurp($_) // "" } "/etc/network/interfaces", glob "/etc/network/interfaces.d/*";
    my @late = grep { /^(?:tailscale|wg|wt|zt|tun|nebula)/ && $configured !~ /^\s*iface\s+\Q$_\E\s/m } map { $interface{$_} // "" } @addresses;
    return @late == @addresses;
}

# Returns which copies of GRUB on the EFI system partition get no updates, and a status. The conditions are those of
# check_bootloader in pve8to9.
sub grub_updates {
    # The running boot loader can name itself in this variable, in UTF-16.
    return "updated" if first_line("/sys/firmware/efi/efivars/LoaderInfo-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f") =~ tr/\0//dr =~ /systemd-boot/;
    # dpkg can be configured to omit the documentation.
    my $has_package = grep { -f "/usr/share/doc/$_/changelog.Debian.gz" || -f "/var/lib/dpkg/info/$_.postinst" } "grub-efi-amd64", "grub-efi-arm64";
    my @stale = $has_package ? () : "package";
    if (-f "/boot/efi/EFI/BOOT/BOOTX64.efi") {
        local $time_limit = 8;
        my ($text, $status) = output("debconf-show", "--db", "configdb", "grub-efi-amd64", "grub-pc");
        return ("debconf-show failed", $status) if $status;
        push @stale, "fallback" if $text !~ m{grub2/force_efi_extra_removable: +true$}m;
    }
    return join("\n", @stale) || "updated";
}

section("boot", join "\n", map { (-s "/boot/$_" || 0) . " $_" } grep { /^(?:vmlinuz|initrd\.img)-/ } needed_entries("/boot"));
section("pinned", first_line("/etc/kernel/next-boot-pin") || first_line("/etc/kernel/proxmox-boot-pin"));
section("uefi", "", -d "/sys/firmware/efi" ? 0 : 1);
if (-e "/etc/kernel/proxmox-boot-uuids") {
    my @partitions = needed("/etc/kernel/proxmox-boot-uuids") =~ /^\s*([^#\s].*?)\s*$/mg;
    section("partitions", join "\n", @partitions);
    for my $partition (grep { /^[0-9a-fA-F]{4}-[0-9a-fA-F]{4}$/ } @partitions) {
        my $device = "/dev/disk/by-uuid/$partition";
        if (!-e $device) { absent($partition); next }
        my ($files, $menu) = eval { boot_partition($device) };
        section($partition, $files // $@, defined $files ? 0 : 1);
        section("$partition grub", $menu) if defined $menu;
    }
} elsif (-d "/boot/grub") {
    contents("grub", "/boot/grub/grub.cfg", sub { grub_menu($_[0] . needed("/boot/grub/custom.cfg"), needed("/boot/grub/grubenv")) });
    section("grub-updates", grub_updates()) if -d "/sys/firmware/efi" && -e "/usr/bin/pmxcfs";
}
section("sshd", sshd_obstacle());
# /etc/pve may hang, so the firewall's back end is read only if the nftables daemon may not start.
my $unit = "proxmox-firewall.service";
if (-x "/usr/libexec/proxmox/proxmox-firewall" && (-l "/etc/systemd/system/$unit" || !-l "/etc/systemd/system/multi-user.target.wants/$unit")) {
    local $time_limit = 5;
    command_section("nftables", sub {
        -e "/etc/pve/local" or give_up("/etc/pve is not mounted");
        print((needed("/etc/pve/local/host.fw") =~ /^[ \t]*nftables:[ \t]*(\d+)/mgi)[-1] // 0);
    });
}
section("finished");
