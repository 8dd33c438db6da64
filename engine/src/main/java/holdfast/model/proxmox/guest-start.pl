# requires: sections files programs
# Prints what would keep guests from starting on this member. GuestStarts.java describes the arguments and the rows.
#
# The functions that are called here only read. These activate a storage or a volume, and must not be used: "qm showcmd",
# and storage_info, vdisk_list, volume_list and abs_filesystem_path of PVE::Storage.
my ($storages, %inactive, %image_error, $has_environment, %listed, $pool_states, %machine_types, @obstacles, %paths, @machines);

# Runs one test, which dies if the requirement is not met. The test can return a reason for doubt instead.
sub need {
    my ($start, $kind, $key, $subject, $test) = @_;
    my $doubt;
    local $start->{lacks_storage} = 0;
    my $is_met = eval { $doubt = $test->(); 1 };
    return if $is_met && !$doubt;
    my ($error) = ($doubt || $@) =~ /(.*)/;
    # Proxmox's own errors have no line number. Any other means that this release has other functions.
    $kind = "unread" if $error =~ / line \d+/;
    # Snippets are read, and a container's volumes are activated, before the hookscript runs.
    my $precedes_hookscript = $kind =~ /^(?:hookscript|snippet|machine|cpu|thin-pool|\w+-volume)$/ || !$start->{is_vm} && $kind =~ /^(?:volume|storage)$/;
    my $certainty = $doubt || $kind eq "unread" ? "doubtful" : $start->{has_hookscript} && !$precedes_hookscript ? "hookscript" : "certain";
    $certainty = "inactive-storage" if $start->{lacks_storage} && $kind ne "unread";
    push @obstacles, join "\t", map { tr/\t\n/  /r } @$start{qw(guest mode)}, $certainty, $kind, $key, $subject, $error;
    return 1;
}

sub test_path {
    my ($start, $path) = @_;
    $paths{"$start->{guest}\t$path"} = 1 if $path !~ /[\t\n]/;
    return if -e $path;
    # ENOENT and ENOTDIR.
    die "$path does not exist\n" if $! == 2 || $! == 20;
    return "$path: $!";
}

# A block device exists only while its volume is active, so the storage's list decides.
sub test_listed {
    my ($plugin, $storage, $volume) = @_;
    my $options = $storages->{ids}{$storage};
    return if $options->{type} =~ /^lvm/ && -e scalar PVE::Storage::path($storages, $volume);
    $listed{$storage} //= eval { +{ map { $_->{volid} =~ s{.*[:/]}{}r => 1 } @{ $plugin->list_images($storage, $options, undef, undef, {}) } } };
    return "the storage $storage cannot be listed: $@" if !$listed{$storage};
    return if $listed{$storage}{ $volume =~ s{.*[:/]}{}r };
    my $is_list_complete = $options->{type} =~ /^(?:lvm|lvmthin|zfspool)$/ && !$options->{tagged_only};
    die "the storage $storage does not have it\n" if $is_list_complete;
    return "the storage $storage does not list it";
}

# Proxmox VE lists a pool by opening each of its images, which takes minutes in a large one.
sub test_rbd_image {
    my ($plugin, $storage, $volume) = @_;
    my $name = $volume =~ s/^[^:]*://r;
    my $error = $image_error{$volume} //= eval { scalar $plugin->volume_size_info($storages->{ids}{$storage}, $storage, $name); "" } // $@;
    # 2 is ENOENT.
    die "the storage $storage does not have it\n" if $error =~ /error opening image \S+ \(2\)/;
    return $error;
}

# Returns why a storage cannot be used now, or an empty string.
sub why_inactive {
    my ($plugin, $storage) = @_;
    my $options = $storages->{ids}{$storage};
    # Proxmox VE 9 would create this file for an external Ceph cluster, as pvestatd does for every active storage.
    my $would_write = $options->{type} eq "rbd" && $options->{monhost} && defined &PVE::CephConfig::ceph_create_configuration;
    return "it is not active" if $would_write && !-e "/etc/pve/priv/ceph/$storage.conf";
    my $is_active = eval {
        # PVE::RADOS needs the environment of an API call. Its handler for worker processes is not needed here.
        local $SIG{CHLD} = "DEFAULT";
        $has_environment //= do { require PVE::RPCEnvironment; PVE::RPCEnvironment->init("cli") };
        ($plugin->status($storage, $options, {}))[3];
    };
    return $is_active ? "" : $@ =~ s/ at \S+ line \d+.*//sr || "it is not active";
}

sub test_volume {
    my ($start, $volume) = @_;
    my ($storage) = PVE::Storage::parse_volume_id($volume);
    my $options = $storages->{ids}{$storage};
    my $plugin = PVE::Storage::Plugin->lookup($options->{type});
    $inactive{$storage} //= why_inactive($plugin, $storage);
    $start->{lacks_storage} = 1 if $inactive{$storage};
    return $inactive{$storage} if $inactive{$storage};
    return test_rbd_image($plugin, $storage, $volume) if $options->{type} eq "rbd";
    my $path = $options->{path} ? PVE::Storage::path($storages, $volume) : "";
    return test_listed($plugin, $storage, $volume) if $path !~ m{^/};
    # A linked clone also needs the disk of its template.
    my ($base, $template) = (PVE::Storage::parse_volname($storages, $volume))[3, 4];
    return test_path($start, $path) || $base && test_volume($start, "$storage:$template/$base");
}

# LVM lists a full pool as active, and a guest even starts on it, but then loses its writes (Linux, thin-provisioning.rst).
sub test_thin_pool {
    my ($options) = @_;
    $pool_states //= [output(qw(dmsetup status --noflush --target thin-pool))];
    my ($listing, $failed) = @$pool_states;
    return "dmsetup status failed: $listing" if $failed;
    my $device = join "-", map { s/-/--/gr } @$options{qw(vgname thinpool)};
    # A pool is not listed until it is activated.
    my ($state) = $listing =~ /^\Q$device\E(?:-tpool)?: \d+ \d+ thin-pool (.*)/m or return;
    die "it is full\n" if $state =~ m{^\d+ \S+ (\d+)/\1 | out_of_data_space };
    die "it has failed or is read-only\n" if $state =~ /^(?:Fail|Error)| (?:ro|needs_check)\b/;
    return $state =~ m{^\d+ \d+/\d+ \d+/\d+ \S+ rw } ? () : "dmsetup reports the unrecognized state $state";
}

sub need_volume {
    my ($start, $kind, $key, $volume) = @_;
    return need($start, $kind, $key, $volume, sub { test_path($start, $volume) }) if $volume =~ m{^/};
    my ($storage) = PVE::Storage::parse_volume_id($volume, 1);
    return if !$storage;
    return 1 if need($start, $kind eq "image" ? $kind : "storage", $key, $volume, sub {
        PVE::Storage::storage_check_enabled($storages, $storage);
        PVE::QemuServer::check_volume_storage_type($storages, $volume) if $start->{is_vm} && $kind ne "snippet";
        my $is_container_image = !$start->{is_vm} && (PVE::Storage::parse_volname($storages, $volume))[6] eq "raw";
        die "the storage $storage does not allow containers\n" if $is_container_image && !$storages->{ids}{$storage}{content}{rootdir};
        return;
    });
    my $options = $storages->{ids}{$storage};
    if ($options->{type} eq "lvmthin" && !$start->{pools}{$storage}++) {
        need($start, "thin-pool", $key, "$options->{vgname}/$options->{thinpool}", sub { test_thin_pool($options) });
    }
    my $is_copied = $start->{mode} eq "migration" && $kind =~ /^(?:volume|cloud-init)$/ && !$options->{shared};
    return if $is_copied;
    return need($start, $kind, $key, $volume, sub {
        return test_volume($start, $volume) if $kind ne "cloud-init";
        return eval { test_volume($start, $volume) } || $@;
    });
}

sub need_hookscript {
    my ($start) = @_;
    my $script = $start->{config}{hookscript} or return;
    return need($start, "hookscript", "hookscript", $script, sub {
        # This also fails for a storage that was removed.
        my $path = PVE::Storage::path($storages, $script);
        my $doubt = test_volume($start, $script);
        die "$path is not an executable snippet\n" if !$doubt && !eval { PVE::GuestHelpers::check_hookscript($script, $storages) };
        $start->{has_hookscript} = 1;
        return $doubt;
    });
}

sub test_machine {
    my ($config, $machine) = @_;
    return if $machine !~ /-\d+\.\d+/;
    my $program = PVE::QemuServer::Helpers::get_command_for_arch(PVE::QemuServer::Helpers::get_vm_arch($config));
    my $installed = PVE::QemuServer::Helpers::kvm_user_version($program);
    my $types = $machine_types{$program} //= (output($program, "-machine", "help"))[0];
    return "QEMU did not list its machine types" if $types !~ /^none\s/m || $installed !~ /^\d/;
    my $type = $machine =~ s/\+pve\d+|\.pxe$//gr;
    die "QEMU $installed does not have it\n" if $types !~ /^\Q$type\E\s/m;
    my $version = PVE::QemuServer::Machine::extract_version($machine, $installed);
    die "qemu-server is too old for it\n" if !PVE::QemuServer::Machine::can_run_pve_machine_version($version, $installed);
    return;
}

sub test_cpu {
    my ($config) = @_;
    my ($wanted, $present) = (($config->{sockets} || $config->{smp} || 1) * ($config->{cores} || 1), PVE::ProcFSTools::read_cpuinfo()->{cpus});
    die "the VM has $wanted cores, and the node only $present\n" if $wanted > $present;
    return;
}

sub test_device {
    my ($start, $key, $value) = @_;
    if ($key =~ /^hostpci/) {
        my $rom = PVE::QemuServer::PCI::parse_hostpci($value)->{romfile};
        return $rom && test_path($start, "/usr/share/kvm/$rom");
    }
    if ($key =~ /^virtiofs/) {
        my $mapping = PVE::JSONSchema::parse_property_string("pve-qm-virtiofs", $value)->{dirid};
        return test_path($start, PVE::Mapping::Dir::find_on_current_node($mapping)->{path});
    }
    PVE::QemuServer::USB::parse_usb_device(undef, $_) for $value =~ /\bmapping=([^,]+)/;
    my ($path) = $value =~ m{(?:^|,|\bpath=)(/[^,]+)} or return;
    return test_path($start, $path);
}

sub examine_vm {
    my ($start, $running_machine) = @_;
    my $config = $start->{config};
    my $has_cloud_init;
    PVE::QemuConfig->foreach_volume($config, sub {
        my ($key, $drive) = @_;
        my $kind = PVE::QemuServer::Drive::drive_is_cloudinit($drive) ? "cloud-init" : PVE::QemuServer::Drive::drive_is_cdrom($drive) ? "image" : "volume";
        $has_cloud_init ||= $kind eq "cloud-init";
        need_volume($start, $kind, $key, $drive->{file});
    });
    # A live migration reuses the cloud-init drive, and the machine version with which the VM was started.
    if ($has_cloud_init && $config->{cicustom} && $start->{mode} eq "start") {
        my $snippets = PVE::JSONSchema::parse_property_string("pve-qm-cicustom", $config->{cicustom});
        need_volume($start, "snippet", "cicustom", $_) for sort values %$snippets;
    }
    my $machine = $start->{mode} eq "migration" && $running_machine || PVE::QemuServer::Machine::get_vm_machine($config);
    need($start, "machine", "machine", $machine, sub { test_machine($config, $machine) });
    return need($start, "cpu", "cpu", "", sub { test_cpu($config) });
}

# LXC maps IDs with newuidmap and newgidmap, which allow root only its own ID and its ranges in this file (subuid(5)).
sub test_id_range {
    my ($file, $first, $count) = @_;
    return if $first == 0 && $count == 1 || !installed("newuidmap");
    my @ranges = map { /^(?:root|0):(\d+):(\d+)$/ ? [$1, $1 + $2] : () } split /\n/, needed($file);
    my $next = $first;
    for my $range (sort { $a->[0] <=> $b->[0] } @ranges) {
        $next = $range->[1] if $range->[0] <= $next && $next < $range->[1];
    }
    return if $next >= $first + $count;
    return "a directory service manages the ranges" if needed("/etc/nsswitch.conf") =~ /^subid:\s*(?!files)\S/m;
    die "$file does not grant it\n";
}

# A migration also copies the local volumes that a container does not mount, while the container is down. It fails for a
# linked clone, and for most snapshots, and only after the shutdown (pve-container, LXC/Migrate.pm).
sub examine_copies {
    my ($start) = @_;
    require PVE::ReplicationConfig;
    my $job = PVE::ReplicationConfig->new()->find_local_replication_job($start->{guest} =~ s/^ct://r, PVE::INotify::nodename());
    my $examine = sub {
        my ($key, $mount, $snapshot) = @_;
        my ($storage) = $mount->{type} eq "volume" && $mount->{volume} !~ /^[^:\/]+:[\d.]+$/ ? PVE::Storage::parse_volume_id($mount->{volume}) : () or return;
        my $options = $storages->{ids}{$storage} // {};
        my $is_replicated = $job && !$job->{disable} && ($options->{type} // "") eq "zfspool" && ($mount->{replicate} // 1);
        my $kind = defined $snapshot ? "snapshot-volume" : $key =~ /^unused/ ? "unused-volume" : "cloned-volume";
        return need($start, $kind, $snapshot // $key, $mount->{volume}, sub {
            PVE::Storage::storage_check_enabled($storages, $storage) if $kind ne "cloned-volume";
            return if $options->{shared} || !%$options;
            die "it is a linked clone on a local storage\n" if (PVE::Storage::parse_volname($storages, $mount->{volume}))[3];
            return if $is_replicated || $kind eq "cloned-volume";
            die "it is on a local storage, and not replicated\n";
        });
    };
    PVE::LXC::Config->foreach_volume_full($start->{config}, { include_unused => 1 }, $examine);
    my $snapshots = $start->{config}{snapshots} // {};
    PVE::LXC::Config->foreach_volume($snapshots->{$_}, $examine, $_) for sort keys %$snapshots;
    return;
}

sub examine_container {
    my ($start) = @_;
    for my $entry (grep { $_->[0] eq "lxc.idmap" } @{ $start->{config}{lxc} // [] }) {
        my ($type, $first, $count) = $entry->[1] =~ /^([ug])\s+\d+\s+(\d+)\s+(\d+)/ or next;
        need($start, "id-range", "/etc/sub${type}id", "root:$first:$count", sub { test_id_range("/etc/sub${type}id", $first, $count) });
    }
    PVE::LXC::Config->foreach_volume($start->{config}, sub {
        my ($key, $mount) = @_;
        # A start allocates a pending volume that has only a size.
        return if $mount->{volume} =~ /^[^:\/]+:[\d.]+$/;
        need_volume($start, $mount->{type} eq "volume" ? "volume" : "path", $key, $mount->{volume});
    });
    for my $entry (grep { $_->[0] eq "lxc.mount.entry" && $_->[1] =~ m{^/} } @{ $start->{config}{lxc} // [] }) {
        my $path = (split " ", $entry->[1])[0] =~ s/\\040/ /gr;
        # An optional path that exists now must still have its mount after a reboot.
        need_volume($start, "path", $entry->[0], $path) if $entry->[1] !~ /\boptional\b/ || -e $path;
    }
    return;
}

sub with_pending {
    my ($class, $config) = @_;
    my %next = (%$config, %{ $config->{pending} // {} });
    delete @next{ keys %{ $class->parse_pending_delete($next{delete}) } };
    return \%next;
}

sub examine {
    my ($guest, $running_machine) = @_;
    my ($type, $id) = split /:/, $guest;
    my $is_vm = $type eq "vm";
    if ($is_vm) { require PVE::QemuServer; require PVE::QemuConfig } else { require PVE::LXC }
    PVE::Cluster::cfs_update(1);
    $storages //= PVE::Storage::config();
    my $class = $is_vm ? "PVE::QemuConfig" : "PVE::LXC::Config";
    my $owner = PVE::Cluster::get_vmlist()->{ids}{$id}{node} // die "the guest no longer exists\n";
    my $config = $class->load_config($id, $owner);
    my $is_here = $owner eq PVE::INotify::nodename();
    for my $mode ($is_here ? "start" : (), "migration") {
        my $is_live = $is_vm && $mode eq "migration";
        my $start = { guest => $guest, mode => $mode, is_vm => $is_vm, config => $is_live ? $config : with_pending($class, $config) };
        need($start, "unread", "machine", "", sub {
            $running_machine = eval { PVE::QemuServer::Machine::get_current_qemu_machine($id) } // return "its machine version is unknown: $@";
            push @machines, "$guest\t$running_machine";
            return;
        }) if $is_live && $is_here;
        need_hookscript($start);
        if ($is_vm) { examine_vm($start, $running_machine) } else { examine_container($start) }
        examine_copies($start) if !$is_vm && !$is_here;
        for my $key (sort keys %{ $start->{config} }) {
            my $value = $start->{config}{$key};
            need($start, "device", $key, $key, sub { test_device($start, $key, $value) }) if $key =~ /^(?:hostpci|usb|serial|parallel|virtiofs|dev)\d+$/;
            my ($bridge) = $key =~ /^net\d+$/ ? $value =~ /\bbridge=([^,]+)/ : () or next;
            need($start, "bridge", $key, $bridge, sub { -d "/sys/class/net/$bridge" ? undef : die "it does not exist\n" });
        }
    }
    return;
}

$time_limit = 20;
for my $argument (@ARGV) {
    my ($guest, $machine) = split /=/, $argument;
    next if eval { examine($guest, $machine); 1 };
    my $error = $@ =~ s/ in \@INC.*//sr || "no reason was given";
    need({ guest => $guest, mode => $_ }, "unread", "", "", sub { $error }) for qw(start migration);
}
section("obstacles", join "\n", @obstacles);
section("machines", join "\n", @machines);
section("paths", join "\n", sort keys %paths);
section("finished");
