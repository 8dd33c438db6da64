# Reads storage.cfg.

# The enabled storages of storage.cfg, with their options. "local" gets its defaults unless it is the standard directory
# (pve-storage, PVE/Storage/Plugin.pm, parse_config).
sub storages {
    my ($text) = @_;
    my (%all, $one);
    for (split /\n/, $text) {
        if (/^([a-z0-9][a-z0-9_-]*):\s*([A-Za-z][A-Za-z0-9._-]*)\s*$/a) { $one = $all{$2} = { type => $1 } }
        elsif (/^\s*$/) { $one = undef }
        elsif ($one && /^\s+([a-z_-]+)(?:\s+(.*?))?\s*$/a) { $one->{$1} = $2 // 1 }
    }
    my $local = $all{local};
    $all{local} = { type => "dir", path => "/var/lib/vz", content => "backup" }
        if !$local || $local->{type} ne "dir" || ($local->{path} // "/var/lib/vz") ne "/var/lib/vz";
    return map { ($_ => $all{$_}) } grep { !$all{$_}{disable} } keys %all;
}

# Those that may hold backups. Without a "content" option, only a Proxmox Backup Server does.
sub backup_storages {
    my ($text) = @_;
    my %all = storages($text);
    return map { ($_ => $all{$_}) } grep { ($all{$_}{content} // ($all{$_}{type} eq "pbs" ? "backup" : "")) =~ /\bbackup\b/ } keys %all;
}
