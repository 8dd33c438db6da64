package holdfast.inventory;

import holdfast.base.text.Clean;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Warnings about Ansible variables that holdfast ignores. */
final class IgnoredVariables {

    private IgnoredVariables() {}

    /**
     * Returns the warnings.
     *
     * @param names the variables
     * @param uncheckedHostKeys other settings that would disable host key checking
     */
    static List<String> ignored(Set<String> names, Set<String> uncheckedHostKeys) {
        List<String> notices = new ArrayList<>();
        List<String> passwords =
                names.stream().filter(Variables::isSecret).map(Clean::line).toList();
        List<String> hostKeys = Stream.concat(
                        names.stream().filter(IgnoredVariables::isOfHostKeys), uncheckedHostKeys.stream())
                .map(Clean::line)
                .toList();
        List<String> others = names.stream()
                .filter(name -> !Variables.isSecret(name) && !isOfHostKeys(name))
                .map(name -> Clean.line(name)
                        + Variables.suggestion(name)
                                .map(" (did you mean %s?)"::formatted)
                                .orElse(""))
                .toList();
        if (!passwords.isEmpty()) {
            notices.add("ignoring passwords in the inventory (" + String.join(", ", passwords)
                    + "): use -k to be prompted for the SSH password and -K for the sudo password"
                    + (passwords.stream().anyMatch(SudoVariable.NAMES::contains)
                            ? ", or encrypt the sudo password with ansible-vault"
                            : ""));
        }
        if (!hostKeys.isEmpty()) {
            notices.add("ignoring " + String.join(", ", hostKeys)
                    + ": host keys are always verified; use --host-keys accept-new to accept the keys of new hosts");
        }
        if (!others.isEmpty()) {
            notices.add("ignoring unsupported Ansible variables: " + String.join(", ", others));
        }
        return notices;
    }

    private static boolean isOfHostKeys(String name) {
        return name.endsWith("host_key_checking");
    }
}
