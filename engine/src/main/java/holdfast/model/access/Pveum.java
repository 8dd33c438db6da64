package holdfast.model.access;

import holdfast.base.text.Shell;
import java.util.List;

/**
 * Builds the pveum(1) commands that change tokens and their ACLs, with full command and option names, every value
 * quoted, and a locale that preserves comments.
 */
public final class Pveum {

    /** Without this locale, Perl misreads non-ASCII arguments and stores them corrupted in user.cfg. */
    public static final String LOCALE = "LC_ALL=C.UTF-8 ";

    /** Changes nothing, but makes Proxmox VE rewrite {@code user.cfg}, as every modification does. */
    public static final String REWRITE_CONFIG = LOCALE + "pveum user modify root@pam";

    private Pveum() {}

    // Commands for manual use.

    /** Returns the command with these shell-quoted options. */
    public static String addToken(String user, String name, String options) {
        return token("add", user, name) + " " + options;
    }

    /** Returns the command with these shell-quoted options. */
    public static String modifyToken(String user, String name, String options) {
        return token("modify", user, name) + " " + options;
    }

    /** Deletes a token and its secret. All releases support {@code remove}; {@code delete} is newer. */
    public static String removeToken(String user, String name) {
        return token("remove", user, name);
    }

    private static String token(String verb, String user, String name) {
        return "pveum user token %s %s %s".formatted(verb, Shell.quote(user), Shell.quote(name));
    }

    /** Assigns a role. The command is idempotent. */
    public static String modifyAcl(String path, Principal subject, String role, boolean propagate) {
        return "pveum acl modify %s %s%s"
                .formatted(Shell.quote(path), subjectOptions(subject, role), propagate ? "" : " --propagate 0");
    }

    /** Removes a role assignment. */
    public static String deleteAcl(String path, Principal subject, String role) {
        return "pveum acl delete %s %s".formatted(Shell.quote(path), subjectOptions(subject, role));
    }

    /** The options that specify an entry's subject and role. */
    public static String subjectOptions(Principal subject, String role) {
        String option = switch (subject.kind()) {
            case USER -> "--users";
            case GROUP -> "--groups";
            case TOKEN -> "--tokens";
        };
        return "%s %s --roles %s".formatted(option, Shell.quote(subject.id()), Shell.quote(role));
    }

    // Commands that holdfast runs.

    /**
     * Creates a token. The JSON output contains its secret.
     *
     * @param token its full id
     * @param expires seconds since 1970, 0 for never
     */
    public static String add(Principal token, long expires, boolean separated, TokenNote note) {
        return LOCALE
                + addToken(
                        token.owner(),
                        token.tokenName(),
                        "--privsep %d --expire %d --comment %s --output-format json"
                                .formatted(separated ? 1 : 0, expires, Shell.quote(note.comment())));
    }

    /** Changes a token's comment. */
    public static String comment(Principal token, String comment) {
        return LOCALE + modifyToken(token.owner(), token.tokenName(), "--comment " + Shell.quote(comment));
    }

    public static String remove(Principal token) {
        return LOCALE + removeToken(token.owner(), token.tokenName());
    }

    /**
     * A command that tests whether {@code user.cfg} has the token or user. The file's names are in Latin-1, or in UTF-8 if any
     * character is outside Latin-1.
     */
    public static String exists(Principal subject) {
        String line = subject.kind().label() + ":" + subject.id() + ":";
        String latin1 = Shell.quoteLatin1(line);
        return "grep -qF %s /etc/pve/user.cfg"
                .formatted(
                        latin1.equals(Shell.quote(line))
                                ? "-- " + latin1
                                : "-e %s -e %s".formatted(latin1, Shell.quote(line)));
    }

    public static String grant(String path, Principal subject, String role, boolean propagate) {
        return LOCALE + modifyAcl(path, subject, role, propagate);
    }

    public static String withdraw(String path, Principal subject, String role) {
        return LOCALE + deleteAcl(path, subject, role);
    }

    /** The commands that copy these entries to a token. */
    public static List<String> grants(Principal token, List<UserConfig.Grant> grants) {
        return grants.stream()
                .map(grant -> grant(grant.path(), token, grant.role(), grant.propagate()))
                .toList();
    }
}
