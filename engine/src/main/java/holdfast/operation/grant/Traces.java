package holdfast.operation.grant;

import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * What a departing user has on one node.
 *
 * @param uses what depends on the user
 * @param processes without those of guests
 * @param consoles the task ids of the consoles that the user has opened through the API
 */
record Traces(List<Account> accounts, List<Use> uses, List<Running> processes, List<String> consoles) {

    private static final PerlScript SCRIPT = PerlScript.beside(Traces.class, "traces.pl");
    private static final int FIRST_PERSONAL_UID = 1000;

    /**
     * A Linux account.
     *
     * @param expiry the field in {@code /etc/shadow}, -1 for never, or {@code directory} if the account is not local
     */
    record Account(
            String name,
            @FieldSyntax("\\d{1,10}") long uid,
            @FieldSyntax("-?\\d{1,9}|directory") String expiry) {
        boolean isLocal() {
            return !expiry.equals("directory");
        }

        boolean isPersonal() {
            return uid >= FIRST_PERSONAL_UID;
        }

        /** Programs disagree about the meaning of day 0. */
        boolean isExpired(long now) {
            return expiry.matches("[1-9]\\d{0,8}") && Long.parseLong(expiry) < now / 86_400;
        }
    }

    /** A kind of object, as {@code traces.pl} names it, and its name. */
    record Use(@FieldSyntax("target|job|crontab") String kind, String name) {}

    /** How a process belongs to an account. */
    enum Origin {
        /** It runs as the account. */
        OWN,
        /** It runs as the account in another PID namespace, as with unshare or rootless Podman. */
        NESTED,
        /** It runs as another account in the account's session, as with sudo. */
        SESSION,
        /** It runs as another account and has left the session that started it. */
        STARTED
    }

    record Running(
            String account,
            Origin origin,
            @FieldSyntax("\\d{1,9}") int pid,
            @FieldSyntax(".*") String program) {}

    static Probe<Traces> probe(String user, Collection<String> accounts) {
        return Probe.command(
                "access.traces",
                Perl.command(SCRIPT, user, String.join(" ", accounts)),
                Duration.ofSeconds(30),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static Traces parse(Sections sections) {
        return new Traces(
                sections.rows("accounts", Account.class),
                sections.rows("uses", Use.class),
                sections.rows("processes", Running.class),
                sections.lines("consoles", "UPID:[^\t\0]+"));
    }
}
