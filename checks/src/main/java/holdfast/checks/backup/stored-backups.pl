# The newest backup of each guest on each storage, as Proxmox VE itself lists them. Given: sections.pl, etc-pve.pl.
# Rows: storage ID TYPE PLACE ADDRESS KEY MASTER; backup STORAGE GUEST TIME ENCRYPTED; silent STORAGE WHY; made GUEST TIME; known GUEST.
mounted();
my ($node) = (readlink "/etc/pve/local" // "") =~ m{^nodes/([A-Za-z0-9-]+)$} or give_up("/etc/pve/local does not tell the node's name");
my $guests = slurp("/etc/pve/.vmlist") // give_up("/etc/pve/.vmlist: $!");
my @guests = $guests =~ /"(\d+)"\s*:/g or do { print "end\n"; exit };
print "known\t$_\n" for @guests;

my %all = backup_storages(needed("/etc/pve/storage.cfg"));
my %remote = map { $_ => 1 } qw(pbs nfs cifs cephfs glusterfs);
my %network = map { $_ => 1 } qw(nfs nfs4 cifs smb3 ceph fuse.sshfs fuse.glusterfs fuse.ceph-fuse 9p lustre autofs);
my @mounts = map { my ($where, $type) = (split / /)[1, 2]; $where =~ s/\\(\d{3})/chr oct $1/ge; [$where, $type] } split /\n/, slurp("/proc/self/mounts") // "";

# A server may run on this node itself, or in one of its guests: then the kernel has seen the guest's own hardware address behind it.
my %own = map { $_ => 1 } own_addresses();
my @configurations = glob "/etc/pve/nodes/$node/{qemu-server,lxc}/*.conf";
my %text = map { ($_ => slurp($_) // "") } @configurations;
my %hardware = map { (lc $_ => 1) } map { /^net\d+:.*?\b((?:[0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2})\b/mg } values %text;
for (split /\n/, slurp("/proc/net/arp") // "") { my ($address, $behind) = (split)[0, 3]; $own{$address} = 1 if $behind && $hardware{lc $behind} }

# Whether a folder lies on another machine: where it is mounted says so, and what the operator says of the storage.
sub away {
    my ($storage, $server) = @_;
    return 0 if defined $server && $own{lc $server};
    return 1 if $remote{$storage->{type}} || ($storage->{shared} // 0) eq "1";
    my $path = $storage->{path} // return 0;
    # Of several in one place the last one counts: the first may only wait for somebody to come by.
    my ($mount) = sort { length $b->[0] <=> length $a->[0] } reverse grep { $_->[0] eq "/" || index("$path/", "$_->[0]/") == 0 } @mounts;
    return $mount && $network{$mount->[1]};
}

# Only what is named here leaves the node: of each guest the newest backup that was not found to be damaged.
sub newest {
    my ($name, $text) = @_;
    my $list = eval { require JSON::XS; JSON::XS->new->decode($text) } // eval { require JSON::PP; JSON::PP->new->decode($text) };
    ref $list eq "ARRAY" or return "silent\t$name\tthe list of its backups is not JSON\n";
    my %newest;
    for (grep { ref eq "HASH" } @$list) {
        my ($guest, $time) = @$_{qw(vmid ctime)};
        next unless defined $guest && defined $time && "$guest $time" =~ /^\d{1,9} \d{1,12}$/a;
        next if ref $_->{verification} eq "HASH" && ($_->{verification}{state} // "") eq "failed";
        $newest{$guest} = [$time, $_->{encrypted} ? 1 : 0] if !$newest{$guest} || $newest{$guest}[0] < $time;
    }
    return join "", map { "backup\t$name\t$_\t$newest{$_}[0]\t$newest{$_}[1]\n" } sort { $a <=> $b } keys %newest;
}

my @names = grep { my @only = split /[,; ]+/, $all{$_}{nodes} // ""; !@only || grep { $_ eq $node } @only } sort keys %all;

# More members than the scan allows would ask the same server: this one waits for its turn (Recall.Daily).
if ($ENV{before} && grep { away($all{$_}) } @names) {
    my $online = () = (slurp("/etc/pve/.members") // "") =~ /"online":\s*1/g;
    exit 75 if $online > $ENV{before};
}

my @asked;
for my $name (@names) {
    my $storage = $all{$name};
    my ($server) = ($storage->{server} // "") =~ /^([A-Za-z0-9_.:-]{1,253})$/;
    if (defined $server && $server !~ /^(?:[0-9.]+|.*:.*)$/) {
        local $patience = 5;
        ($server) = ((output("getent", "ahosts", "--", $server))[0] =~ /^([0-9a-fA-F.:]+)\s/, $server);
    }
    my ($key) = ($storage->{"encryption-key"} // "") =~ /^([0-9a-fA-F:]{1,95})$/;
    # Proxmox VE encrypts whenever the key file exists, also without the line in storage.cfg (pve-storage, PBSPlugin.pm).
    $key //= 1 if $storage->{type} eq "pbs" && -e "/etc/pve/priv/storage/$name.enc";
    print join("\t", "storage", $name, $storage->{type}, away($storage, $server) ? "away" : "here", $server // "-", $key // "-", $storage->{"master-pubkey"} ? 1 : 0), "\n";
    # Side by side: one that hangs holds up no other.
    my $child = open(my $in, "-|") // give_up("no process: $!");
    if (!$child) {
        $patience = 20;
        my ($text, $status) = output("pvesh", "get", "/nodes/$node/storage/$name/content", "--content", "backup", "--output-format", "json");
        if ($status == 0) { print newest($name, $text =~ /(\[.*\])/s ? $1 : $text) }
        else { print "silent\t$name\t", $status == 124 ? "it does not answer" : substr($text =~ s/[^ -~]+/ /gr, 0, 200), "\n" }
        exit 0;
    }
    push @asked, $in;
}
for my $in (@asked) { print while <$in>; close $in }

# A guest that was made today needs no backup of yesterday. Containers do not tell, the list of tasks does (pve-common, RESTEnvironment.pm).
for my $file (@configurations) {
    my ($guest) = $file =~ m{/(\d+)\.conf$} or next;
    print "made\t$guest\t$1\n" if $text{$file} =~ /^meta:.*\bctime=(\d+)/m;
}
for my $file ("/var/log/pve/tasks/index.1", "/var/log/pve/tasks/index") {
    my $tasks = slurp($file) // "";
    print "made\t$2\t", hex $1, "\n" while $tasks =~ /^UPID:[^:]+:[^:]+:[^:]+:([0-9A-F]{8}):vz(?:create|restore):(\d+):.* OK$/mg;
}
print "end\n";
