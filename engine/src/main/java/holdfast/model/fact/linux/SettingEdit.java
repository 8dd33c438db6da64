package holdfast.model.fact.linux;

import holdfast.model.fact.linux.SettingSource.Syntax;
import holdfast.remote.remedy.Edit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Replaces all lines that set a key, at the position of the first. A new key is appended.
 *
 * @param lines the new lines; none to turn off a flag
 */
record SettingEdit(SettingSource source, String key, List<String> lines) implements Edit {

    SettingEdit {
        lines = List.copyOf(lines);
    }

    /** The drop-in sorts after those whose names start with a letter, such as Debian's syslog.conf for journald. */
    String path() {
        return switch (source.syntax()) {
            case SYSTEMD, PWQUALITY -> source.file() + ".d/zz-holdfast.conf";
            // sudo skips names that contain a dot.
            case SUDOERS -> source.file() + ".d/zz-holdfast";
            default -> source.file();
        };
    }

    @Override
    public String apply(Optional<String> current) {
        String header = "# Written by holdfast.\n" + (source.section().isEmpty() ? "" : "[" + source.section() + "]\n");
        Pattern setsKey = setsKey();
        List<String> result = new ArrayList<>();
        int first = -1;
        for (String line :
                current.filter(text -> !text.isBlank()).orElse(header).split("(?<=\n)", -1)) {
            if (setsKey.matcher(line).lookingAt()) {
                first = first < 0 ? result.size() : first;
            } else if (!line.isEmpty()) {
                result.add(line.endsWith("\n") ? line : line + "\n");
            }
        }
        result.addAll(
                first < 0 ? result.size() : first,
                lines.stream().map(line -> line + "\n").toList());
        return String.join("", result);
    }

    private Pattern setsKey() {
        String name = Pattern.quote(key);
        return Pattern.compile(
                switch (source.syntax()) {
                    // A line with several settings stays, and the appended line overrides it.
                    case SUDOERS -> "\\s*Defaults\\s+!?" + name + "\\s*(=\\s*(\"[^\"]*\"|[^\\s,\\\\]+)\\s*)?$";
                    case USERADD -> name + "=";
                    case COLON -> "\\s*" + name + ":";
                    case PWQUALITY, PWHISTORY -> "(?i)\\s*" + name + "([\\s=#]|$)";
                    default -> "\\s*" + name + "([\\s=#]|$)";
                });
    }

    @Override
    public String purpose() {
        return lines.isEmpty()
                ? "remove " + key
                : "set '%s'".formatted(lines.getLast().replace('\t', ' '));
    }

    @Override
    public String mode() {
        return source.syntax() == Syntax.SUDOERS ? "0440" : "0644";
    }
}
