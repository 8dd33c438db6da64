# requires: sections files programs processes
# Finds agents that accept SSH logins by their own rules, without sshd and its keys.

# Tailscale as a plain network does not count. Its other preferences stay on the node.
sub tailscale_logins {
    my ($arguments) = @_;
    return if $arguments =~ /\0be-child\0/;
    local $time_limit = 4;
    my ($preferences) = output("tailscale", (map { "--socket=$_" } $arguments =~ /\0--?socket[=\0]([^\0]+)/), "debug", "prefs");
    return if $preferences =~ /"(?:RunSSH|WantRunning)":\s*false/;
    return $preferences =~ /"RunSSH":\s*true/ ? "Tailscale SSH" : "Tailscale (its preferences could not be read)";
}

# Teleport's SSH service runs unless --roles omits it, or the configuration disables it.
sub teleport_logins {
    my ($arguments) = @_;
    return if $arguments !~ /^[^\0]*\0start\0/;
    my ($roles) = $arguments =~ /\0(?:--roles[=\0]|-r\0?)([^\0]+)/;
    return $roles =~ /\bnode\b/ ? "Teleport" : () if defined $roles;
    my ($file) = $arguments =~ /\0(?:--config[=\0]|-c\0?)([^\0]+)/;
    my $text = (slurp($file // "/etc/teleport.yaml") // "") =~ s/#.*|["'\r]//gr;
    my ($service) = $text =~ /^ssh_service:(.*?)(?=^\w|\z)/ms or return "Teleport";
    # Nested settings, such as pam, have an "enabled" of their own.
    my ($indent) = $service =~ /(\n +|[{] *)(?=\w)/ or return "Teleport";
    return $service =~ /\Q$indent\Eenabled: *(?:no|false|off)\b/i ? () : "Teleport";
}

# Prints their names as a section, if there are any. An agent in a container gives no access to the node.
sub login_agents {
    my %found;
    for my $pid (processes("tailscaled|teleport")) {
        my $status = slurp("/proc/$pid/status") // next;
        next if $status =~ /^NSpid:\s+\d+[ \t]+\d/m;
        my $arguments = slurp("/proc/$pid/cmdline") or next;
        $found{$_} = 1 for $status =~ /^Name:\s+teleport/m ? teleport_logins($arguments) : tailscale_logins($arguments);
    }
    section("agents", join "\n", sort keys %found) if %found;
    return;
}
