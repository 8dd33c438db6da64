package holdfast.model.access;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The failed SSH and API logins on one node, counted from its journal.
 *
 * @param failures ordered by descending frequency
 * @param breaches passwords that were accepted after many failures
 * @param unblocked sources that made 100 attempts in an hour without being blocked
 * @param since the start of the period that was read
 * @param endedEarly whether the search reached a limit before it had covered the requested period
 * @param omitted the number of omitted rows, each with fewer failures
 * @param omittedByUser the failures in those rows
 */
public record FailedLogins(
        List<Failure> failures,
        List<Breach> breaches,
        List<Guesser> unblocked,
        Instant since,
        boolean endedEarly,
        int omitted,
        List<OfUser> omittedByUser) {

    /** A number of failures for an existing user. */
    public record OfUser(String user, long count) {}

    /** The placeholder for a missing address or an unknown user. */
    public static final String UNKNOWN = "-";

    /** The reserved address in the test lines that the fail2ban fix logs; they are not counted. */
    public static final String TEST_ADDRESS = "240.0.0.1";

    /** The command that shows the counted lines on a node. */
    public static final String SOURCE = "journalctl --since -24h -t sshd -t sshd-session -t pvedaemon -t pveproxy";

    /** The login method. */
    public enum LoginMethod {
        SSH("SSH"),
        API("web interface and API"),
        /** An API token. The journal has neither its name nor the address. */
        TOKEN("API token");

        public final String label;

        LoginMethod(String label) {
            this.label = label;
        }
    }

    /**
     * The failures for one user from one address.
     *
     * @param user an existing user, or {@link #UNKNOWN}
     * @param address the source address, or {@link #UNKNOWN}
     */
    public record Failure(LoginMethod method, String user, String address, long count, Instant first, Instant last) {}

    /**
     * A successful login after many failures.
     *
     * @param user the user who logged in
     * @param failures the failures from that address in the preceding hour
     */
    public record Breach(String user, String address, Instant time, long failures) {}

    /**
     * A source of password guessing.
     *
     * @param since the time of the first failure in the latest series of 100
     */
    public record Guesser(LoginMethod method, String address, Instant since) {}

    private static final PerlScript SCRIPT = PerlScript.beside(FailedLogins.class, "failed-logins.pl");

    public FailedLogins {
        failures = List.copyOf(failures);
        breaches = List.copyOf(breaches);
        unblocked = List.copyOf(unblocked);
        omittedByUser = List.copyOf(omittedByUser);
    }

    /** Says which failures were not counted, if the search ended early. */
    public Optional<String> gap() {
        return endedEarly
                ? Optional.of("the search of the journal ended early, so failed logins before %s are not counted"
                        .formatted(since))
                : Optional.empty();
    }

    /**
     * Counts the failed logins.
     *
     * @param hours the length of the period
     */
    public static Probe<FailedLogins> probe(int hours) {
        Probe<FailedLogins> probe = Probe.command(
                        "access.failed-logins",
                        Perl.command(SCRIPT, Integer.toString(hours), TEST_ADDRESS),
                        Duration.ofSeconds(90),
                        output -> parse(Sections.parse(output.stdout()).finished()))
                .withSources("Failed logins: `journalctl` for sshd and pvedaemon, and `/var/log/pveproxy/access.log`");
        return ExpectedLines.of(probe, "access.failed-logins", Map.of("unrecognized", ""));
    }

    private static FailedLogins parse(Sections sections) {
        return new FailedLogins(
                rows(sections, "failed", Failure.class),
                rows(sections, "broken", Breach.class),
                rows(sections, "unstopped", Guesser.class),
                Instant.ofEpochSecond(Long.parseLong(text(sections, "since"))),
                sections.section("cut").isPresent(),
                Integer.parseInt(text(sections, "left")),
                sections.section("rest").isPresent() ? rows(sections, "rest", OfUser.class) : List.of());
    }

    private static <T extends Record> List<T> rows(Sections sections, String name, Class<T> type) {
        return RowFormat.tabs(type).all(text(sections, name), "the failed-login data has an invalid line");
    }

    private static String text(Sections sections, String name) {
        return sections.section(name)
                .filter(Sections.Section::ok)
                .map(Sections.Section::text)
                .orElseThrow(() -> new IllegalArgumentException("the failed-login data lacks the section " + name))
                .strip();
    }
}
