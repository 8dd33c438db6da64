# requires: sections files
# Lists the accounts and the sudo rules that holdfast has created.
section("created", join "\n", needed("/etc/passwd") =~ /^([^:\n]+):(?:[^:\n]*:){3}holdfast administrator[:,]/mg);
opendir(my $rules, "/etc/sudoers.d") or not -e "/etc/sudoers.d" or give_up("/etc/sudoers.d: $!");
section("rules", join "\n", map { /^holdfast-([^.]+)$/ } -d "/etc/sudoers.d" ? readdir $rules : ());
