# Written by holdfast for the check hse.unattended-upgrades.
APT::Periodic::Update-Package-Lists "1";
APT::Periodic::Unattended-Upgrade "1";

// Only Debian's security updates. A list is appended to that of earlier files, unless it is cleared.
#clear Unattended-Upgrade::Allowed-Origins;
#clear Unattended-Upgrade::Origins-Pattern;
Unattended-Upgrade::Origins-Pattern {
    "origin=Debian,codename=$<#-- a variable of unattended-upgrades -->{distro_codename}-security,label=Debian-Security";
};

// These packages stay with 'holdfast maintain'. Each pattern matches the start of a name.
Unattended-Upgrade::Package-Blacklist {
<#list prefixes as prefix>
    "${prefix}";
</#list>
<#list packages as name>
    "${name}$";
</#list>
};

Unattended-Upgrade::Automatic-Reboot "false";
Unattended-Upgrade::Remove-Unused-Dependencies "false";
Unattended-Upgrade::Remove-New-Unused-Dependencies "false";
Unattended-Upgrade::Remove-Unused-Kernel-Packages "false";
// This repair would also complete an interrupted upgrade of an excluded package.
Unattended-Upgrade::AutoFixInterruptedDpkg "false";
