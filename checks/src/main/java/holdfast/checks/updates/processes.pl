# requires: sections files directories inputs
# Lists the services and VMs that still map a deleted program or library.
sub cgroup { my ($pid) = @_; return ((slurp("/proc/$pid/cgroup") // "") =~ m{^(?:0:|\d+:name=systemd):(/.+)}m)[0] // "" }

# The file of the first executable mapping that was deleted. Shared memory and temporary files have other paths.
sub deleted {
    my ($pid) = @_;
    my $system = qr{/(?:usr|lib|lib64|bin|sbin|opt)/.*};
    # A VM has thousands of mappings, and usually its program was replaced.
    my ($program) = (readlink("/proc/$pid/exe") // "") =~ /^($system) \(deleted\)$/;
    return $program if $program;
    my $maps = slurp("/proc/$pid/maps");
    give_up("/proc/$pid/maps: $!") if !defined $maps && -e "/proc/$pid/maps";
    return if index($maps // "", " (deleted)") < 0;
    return ($maps =~ /^\S+ ..x. \S+ \S+ \S+ +($system) \(deleted\)$/m)[0];
}

inputs("/var/lib/dpkg/status", \(slurp("/proc/sys/kernel/random/boot_id") // ""));
my ($root) = cgroup(1) =~ m{^(.*)/init\.scope$} or give_up("systemd is not running, so processes cannot be assigned to services");
my $namespace = readlink("/proc/1/ns/pid") // "";
my %stale;
for my $pid (sort { $a <=> $b } grep { /^\d+$/ } needed_entries("/proc")) {
    # Containers and login sessions are in other control groups.
    my ($slice, $unit) = cgroup($pid) =~ m{^\Q$root\E/((?:[^/]+\.slice/)*)([^/]+)} or next;
    my $name = $slice eq "qemu.slice/" && $unit =~ /^(\d+)\.scope$/ ? "vm $1"
        : $unit eq "init.scope" || $slice =~ /^system\.slice/ && $unit =~ /\.service$/ ? "service $unit" : next;
    next if $stale{$name} || (readlink("/proc/$pid/ns/pid") // $namespace) ne $namespace;
    # Without logind, sessions and jobs stay in the service that started them, and outlive its restart.
    next if $unit eq "ssh.service" && (slurp("/proc/$pid/cmdline") // "") !~ /\[listener\]/;
    next if $unit eq "cron.service" && (slurp("/proc/$pid/comm") // "") ne "cron\n";
    my $file = deleted($pid) // next;
    $stale{$name} = substr($file =~ s{.*/}{}r =~ tr/!-~/?/cr, 0, 80);
}
section("stale", join "", map { "$_ $stale{$_}\n" } sort keys %stale);
section("finished");
