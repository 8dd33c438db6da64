package holdfast.model.fact.linux;

import java.util.List;
import java.util.Locale;

/**
 * One row of {@code setting.pl}.
 *
 * @param scope the section, PAM service, PAM type or scope of a sudoers Defaults line; empty if it is global
 * @param more for a PAM rule, its control and the modules before it; in a stack, its control, its module and
 *     whether that is installed
 */
record SettingRow(Kind kind, String file, int line, String scope, String value, List<String> more) {

    enum Kind {
        /** A line that sets the key. The last one of a scope wins. */
        SET,
        /** The line of login.defs that PAM modules use. */
        FIRST,
        /** The file that a fix writes. Rows after it override it. */
        TARGET,
        /** A use of the program that reads the source, such as a PAM rule with its module. */
        MODULE,
        /** An argument of a PAM module that overrides the key. */
        ARGUMENT,
        /** A rule of a PAM stack. */
        RULE,
        /** A sudoers rule with the tag; the value is one of its users. */
        TAG,
        /** The start of a section; the value is its type. */
        SECTION
    }

    /** Throws an unchecked exception if the fields do not form a row. */
    static SettingRow parse(List<String> fields) {
        return new SettingRow(
                Kind.valueOf(fields.get(0).toUpperCase(Locale.ROOT)),
                fields.get(1),
                Integer.parseInt(fields.get(2)),
                fields.get(3),
                fields.get(4),
                fields.subList(5, fields.size()));
    }

    String place() {
        return file + ":" + line;
    }
}
