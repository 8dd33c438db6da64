# requires: account-files lines systemd-settings ./setting ./setting-pam ./setting-sudoers ./setting-proxmox
# Prints the settings of files outside /etc/pve.

sub useradd_defaults {
    my ($file) = @_;
    my @entries = map { $_->[1] =~ /^([A-Z_]+)=(.*)/ ? [$1, "set", $file, $_->[0], "", $2] : () } numbered_lines($file);
    return @entries, [undef, "target", $file];
}

print_settings(
    login_defs => \&login_defs,
    useradd    => \&useradd_defaults,
    systemd    => \&systemd_settings,
    pwquality  => \&pwquality_settings,
    faillock   => \&faillock_settings,
    pwhistory  => \&pwhistory_settings,
    pam        => \&pam_modules,
    stack      => \&service_rules,
    sudoers    => \&sudoers_settings,
    colon      => \&colon_settings,
    sections   => \&section_settings,
);
