package holdfast.base.text;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One argument of a command in a systemd unit (systemd.service(5), COMMAND LINES; systemd.syntax(7), QUOTING).
 *
 * @param before the prefix before a credential's path, such as {@code webhook=@}, or the entire argument if there is no
 *     credential
 * @param credential the id of a service credential, whose path systemd appends to {@code before}; empty for a literal
 *     argument
 */
public record UnitArgument(String before, Optional<String> credential) {

    /** The maximum argument length in characters. A line in a unit can be up to 1 MiB. */
    private static final int MAX_LENGTH = 1024;

    private static final Pattern CREDENTIAL = Pattern.compile("[a-z0-9][a-z0-9._-]{0,60}");

    /**
     * Validates the argument.
     *
     * @throws IllegalArgumentException for control characters, a lone semicolon (which ends a command) or an invalid
     *     credential id
     */
    public UnitArgument {
        if (credential.isPresent() && !CREDENTIAL.matcher(credential.get()).matches()) {
            throw new IllegalArgumentException(
                    "invalid credential name '%s': use lowercase letters, digits, dots and hyphens"
                            .formatted(Clean.line(credential.get(), TextSize.NAME)));
        }
        if (before.length() > MAX_LENGTH
                || before.codePoints()
                        .anyMatch(point -> Character.isISOControl(point)
                                || Character.getType(point) == Character.SURROGATE
                                || Character.getType(point) == Character.LINE_SEPARATOR
                                || Character.getType(point) == Character.PARAGRAPH_SEPARATOR)) {
            throw new IllegalArgumentException(
                    "an argument of the scheduled command is too long or contains a control character such as a line break: "
                            + Clean.line(before, TextSize.NAME));
        }
        if (before.equals(";") && credential.isEmpty()) {
            throw new IllegalArgumentException("an argument of a scheduled command cannot be a single semicolon");
        }
    }

    /** Creates a literal argument. */
    public UnitArgument(String value) {
        this(value, Optional.empty());
    }

    /** Returns the argument as the user wrote it, with {@code %d/} for the credentials directory. */
    public String written() {
        return before + credential.map(id -> "%d/" + id).orElse("");
    }

    /**
     * Returns the argument escaped and, if needed, double-quoted. systemd expands no variables or specifiers in it
     * except the {@code %d} of a credential's path (systemd.unit(5), SPECIFIERS).
     */
    public String text() {
        String escaped = before.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("%", "%%")
                        .replace("$", "$$")
                + credential.map(id -> "%d/" + id).orElse("");
        return escaped.matches("[A-Za-z0-9_./:=,@+%-]+") ? escaped : '"' + escaped + '"';
    }
}
