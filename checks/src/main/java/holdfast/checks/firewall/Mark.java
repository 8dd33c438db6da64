package holdfast.checks.firewall;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The comments of the lines that follow the policy and the members. The mark alone makes a line holdfast's. They are
 * stored on nodes, so they never change.
 */
enum Mark {
    ADMIN_NETWORK("admin network"),
    CONTROLLER("holdfast controller"),
    MIGRATION_NETWORK("migration or replication network"),

    /** Followed by the member's name. */
    MEMBER("member"),
    PING("ping"),
    SSH_PORT("SSH port"),
    POLICY("policy");

    private static final Pattern COMMENT = Pattern.compile("[^#]*#\\s*holdfast: (.*?)\\s*");

    final String label;

    Mark(String label) {
        this.label = label;
    }

    static Optional<Mark> of(String line) {
        String comment = comment(line);
        return Stream.of(values())
                .filter(mark -> mark == MEMBER ? comment.matches("member \\S+") : comment.equals(mark.label))
                .findFirst();
    }

    boolean isOn(String line) {
        return of(line).equals(Optional.of(this));
    }

    /** Returns a line's comment without {@code holdfast:}; empty if it has another one. */
    static String comment(String line) {
        Matcher comment = COMMENT.matcher(line);
        return comment.matches() ? comment.group(1) : "";
    }

    /** Returns the name in a line with the mark {@link #MEMBER}. */
    static String member(String line) {
        return comment(line).substring(MEMBER.label.length()).strip();
    }

    String on(String rule) {
        return rule + " # holdfast: " + label;
    }
}
