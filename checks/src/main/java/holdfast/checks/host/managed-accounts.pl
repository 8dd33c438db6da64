# requires: sections files directories
# Lists the accounts and the sudo rules that holdfast has created.
section("created", join "\n", needed("/etc/passwd") =~ /^([^:\n]+):(?:[^:\n]*:){3}holdfast administrator[:,]/mg);
section("rules", join "\n", map { /^holdfast-([^.]+)$/ } -e "/etc/sudoers.d" ? needed_entries("/etc/sudoers.d") : ());
