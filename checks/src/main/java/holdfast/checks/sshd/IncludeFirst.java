package holdfast.checks.sshd;

import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Moves the Include of the drop-in directory before every setting in sshd_config, as in Debian's default file. */
record IncludeFirst() implements Edit {

    static final String INCLUDE = "Include /etc/ssh/sshd_config.d/*.conf";

    /** A line that includes only that directory. A line with additional patterns stays in place. */
    private static final Pattern DROP_IN_INCLUDE = Pattern.compile(
            "\\s*\"?include\"?[ \\t=]+\"?(/etc/ssh/)?sshd_config\\.d/\\*\\.conf\"?\\s*(#.*)?",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern SETTING = Pattern.compile("\\s*[^#\\s].*", Pattern.DOTALL);

    @Override
    public String apply(Optional<String> current) throws EditException {
        if (current.isEmpty()) {
            throw new EditException(
                    "sshd_config does not exist; restore Debian's version with ucf or dpkg --configure -a");
        }
        List<String> lines = new ArrayList<>(List.of(current.get().split("\n", -1)));
        int first = first(lines);
        if (first < lines.size() && DROP_IN_INCLUDE.matcher(lines.get(first)).matches()) {
            return current.get();
        }
        lines.removeIf(line -> DROP_IN_INCLUDE.matcher(line).matches());
        lines.add(first(lines), INCLUDE);
        return String.join("\n", lines);
    }

    private static int first(List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            if (SETTING.matcher(lines.get(i)).matches()) {
                return i;
            }
        }
        return lines.size() - 1;
    }

    @Override
    public String purpose() {
        return "move the Include of the drop-in directory before all settings";
    }
}
