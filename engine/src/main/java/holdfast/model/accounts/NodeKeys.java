package holdfast.model.accounts;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The SSH keys on one node. They have their own probe, so that a home directory that hangs cannot keep an account open.
 *
 * @param gaps what could not be read, and must be
 * @param unread the files of accounts other than root that could not be read
 * @param limits why keys may also be accepted from elsewhere
 * @param agents the agents that accept logins without these keys, such as Tailscale SSH
 */
public record NodeKeys(
        List<KeyLine> keys,
        List<Session> sessions,
        List<String> gaps,
        List<String> unread,
        List<String> limits,
        List<String> agents) {

    private static final PerlScript SCRIPT = PerlScript.beside(NodeKeys.class, "node-keys.pl");
    static final String FINGERPRINT = "SHA256:[A-Za-z0-9+/]{43}";

    public enum Kind {
        PLAIN,
        /** Its comment names the root account of a member. */
        MEMBER,
        /** A certificate authority. */
        AUTHORITY,
        /** A half of the account's own key pair, which authorizes no login. */
        IDENTITY,
        /** Another public key in the account's directory, which may be a colleague's. It authorizes no login. */
        STORED
    }

    /**
     * A line of a file.
     *
     * @param accounts the accounts that use the file
     */
    public record KeyLine(
            @FieldSyntax("-|" + FINGERPRINT) String fingerprint,
            @FieldSyntax("/.+") String path,
            @FieldSyntax(".+") List<String> accounts,
            Kind kind,
            @FieldSyntax(".*") String comment) {
        /** The fingerprint and the comment. */
        public String describe() {
            return fingerprint + (comment.isEmpty() ? "" : " (%s)".formatted(Clean.line(comment, TextSize.NAME)));
        }
    }

    /** An open SSH session, and the key with which it logged in. */
    public record Session(
            @FieldSyntax("\\d{1,9}") int pid,
            String account,
            @FieldSyntax(FINGERPRINT) String fingerprint) {
        public String endCommand() {
            return "pkill -HUP -P %1$d; kill %1$d".formatted(pid);
        }
    }

    public static Probe<NodeKeys> probe(Collection<String> accounts) {
        return Probe.command(
                "access.keys",
                Perl.command(SCRIPT, String.join(" ", accounts)),
                Duration.ofSeconds(45),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static NodeKeys parse(Sections sections) {
        return new NodeKeys(
                sections.rows("keys", KeyLine.class),
                sections.rows("sessions", Session.class),
                sections.lines("gaps", "[^\t]+"),
                sections.lines("unread", "[^\t]+"),
                sections.lines("limits", "[^\t]+"),
                sections.text("agents").orElse("").lines().toList());
    }

    /** The lines that authorize a login. */
    public Stream<KeyLine> authorized() {
        return keys.stream().filter(key -> key.kind() != Kind.IDENTITY && key.kind() != Kind.STORED);
    }

    /** The fingerprint of the key with which root logs in to the other members. */
    public List<String> ofNode() {
        return keys.stream()
                .filter(key -> key.kind() == Kind.IDENTITY && key.accounts().contains("root"))
                .map(KeyLine::fingerprint)
                .toList();
    }
}
