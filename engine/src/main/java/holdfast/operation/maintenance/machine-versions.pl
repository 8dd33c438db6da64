# requires: sections programs
# Prints the machine versions of this node's VMs. MachineVersion.java describes the rows.
require PVE::QemuServer;
require PVE::QemuConfig;
$time_limit = 20;
PVE::Cluster::cfs_update(1);
my (@rows, %types);

sub add_row {
    my ($id, $use, $machine, $config) = @_;
    my $program = PVE::QemuServer::Helpers::get_command_for_arch(PVE::QemuServer::Helpers::get_vm_arch($config));
    $types{$program} //= (output($program, "-machine", "help"))[0];
    give_up("$program did not list its machine types") if $types{$program} !~ /^none\s/m;
    my $type = $machine =~ s/\+pve\d+|\.pxe$//gr;
    # A type without a version is always the newest.
    return if $type !~ /-\d+\.\d+/;
    return push @rows, join "\t", "vm:$id", $use, $type, $types{$program} =~ /^\Q$type\E\s.*\(deprecated\)/m ? "deprecated" : "supported";
}

for my $id (sort { $a <=> $b } map { m{/(\d+)\.conf$} } glob "/etc/pve/local/qemu-server/*.conf") {
    my $config = PVE::QemuConfig->load_config($id);
    my %next = (%$config, %{ $config->{pending} // {} });
    delete @next{ keys %{ PVE::QemuConfig->parse_pending_delete($next{delete}) } };
    my $is_running = PVE::QemuServer::Helpers::vm_running_locally($id);
    add_row($id, $is_running ? "restart" : "stopped", PVE::QemuServer::Machine::get_vm_machine(\%next), \%next);
    next if !$is_running;
    # The monitor of a busy VM may not respond. Its current configuration is then the best evidence.
    my $machine = eval { PVE::QemuServer::Machine::get_current_qemu_machine($id) } // PVE::QemuServer::Machine::get_vm_machine($config);
    add_row($id, "running", $machine, $config);
}
section("machines", join "\n", @rows);
section("finished");
