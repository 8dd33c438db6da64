# requires: ./setting ./setting-proxmox
# Prints the settings of files in /etc/pve.
print_settings(colon => \&colon_settings, sections => \&section_settings);
