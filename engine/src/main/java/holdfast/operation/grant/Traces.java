package holdfast.operation.grant;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * What a departing user has on one node.
 *
 * @param uses what depends on the user
 * @param processes without those of guests
 * @param consoles the task ids of the consoles that the user has opened through the API
 */
record Traces(List<Account> accounts, List<Use> uses, List<Running> processes, List<String> consoles) {

    private static final String SCRIPT =
            SourceReader.code(SourceReader.ACCOUNT_FILES) + ScriptFile.beside(Traces.class, "traces.pl");
    private static final int FIRST_PERSONAL_UID = 1000;

    /**
     * A Linux account.
     *
     * @param expiry the field in {@code /etc/shadow}, -1 for never, or {@code directory} if the account is not local
     */
    record Account(String name, long uid, String expiry) {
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
    record Use(String kind, String name) {}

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

    record Running(String account, Origin origin, int pid, String program) {}

    static Probe<Traces> probe(String user, Collection<String> accounts) {
        return Probe.command(
                "access.traces",
                Perl.command(SCRIPT, user, String.join(" ", accounts)),
                Duration.ofSeconds(30),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static Traces parse(Sections sections) {
        return new Traces(
                sections.rows("accounts", "[^\t]+\t\\d{1,10}\t(-?\\d{1,9}|directory)")
                        .map(row -> new Account(row[0], Long.parseLong(row[1]), row[2]))
                        .toList(),
                sections.rows("uses", "(target|job|crontab)\t[^\t]+")
                        .map(row -> new Use(row[0], row[1]))
                        .toList(),
                sections.rows("processes", "[^\t]+\t(own|nested|session|started)\t\\d{1,9}\t[^\t]*")
                        .map(row -> new Running(
                                row[0],
                                Origin.valueOf(row[1].toUpperCase(Locale.ROOT)),
                                Integer.parseInt(row[2]),
                                row[3]))
                        .toList(),
                sections.rows("consoles", "UPID:[^\t\0]+").map(row -> row[0]).toList());
    }
}
