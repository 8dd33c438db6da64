package holdfast.access;

import holdfast.probe.ExpectedLines;
import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The logins that failed on one node, over SSH and through the API, counted from its journal.
 *
 * @param failures most frequent first
 * @param breaches passwords that were accepted after many that were not
 * @param unstopped who could guess a hundred times in an hour
 * @param since from when on the journal was read
 * @param left how many rows there were besides, with fewer failures each
 */
public record FailedLogins(
        List<Failure> failures, List<Breach> breaches, List<Guesser> unstopped, Instant since, int left) {

    /** What a failure without an address or a known user has in their place. */
    public static final String NOBODY = "-";

    /** The reserved address in the test lines that the fail2ban fix logs; they are not counted. */
    public static final String TEST_ADDRESS = "240.0.0.1";

    /** By which door. */
    public enum Door {
        SSH("SSH"),
        API("web interface and API"),
        /** A token; the journal has neither its name nor the address. */
        TOKEN("API token");

        public final String words;

        Door(String words) {
            this.words = words;
        }
    }

    /**
     * @param user a user that exists, or {@link #NOBODY}
     * @param address where from, or {@link #NOBODY}
     */
    public record Failure(Door door, String user, String address, long count, Instant first, Instant last) {}

    /**
     * @param user who got in
     * @param failures how many failed from that address within the hour before
     */
    public record Breach(String user, String address, Instant time, long failures) {}

    /** @param since the time of the first failure in the latest series of a hundred */
    public record Guesser(Door door, String address, Instant since) {}

    private static final String SCRIPT = ScriptFile.beside(FailedLogins.class, "failed-logins.pl");

    public FailedLogins {
        failures = List.copyOf(failures);
        breaches = List.copyOf(breaches);
        unstopped = List.copyOf(unstopped);
    }

    /** @param hours how far back */
    public static Probe<FailedLogins> probe(int hours) {
        Probe<FailedLogins> probe = Probe.command(
                "access.failed-logins",
                Perl.command(SCRIPT, Integer.toString(hours), TEST_ADDRESS),
                Duration.ofSeconds(20),
                output -> parse(Sections.parse(output.stdout()).finished()));
        return ExpectedLines.of(probe, "access.failed-logins", Map.of("unrecognized", ""));
    }

    private static FailedLogins parse(Sections sections) {
        return new FailedLogins(
                rows(sections, "failed")
                        .map(row -> new Failure(
                                door(row[0]),
                                row[1],
                                row[2],
                                Long.parseLong(row[3]),
                                Instant.ofEpochSecond(Long.parseLong(row[4])),
                                Instant.ofEpochSecond(Long.parseLong(row[5]))))
                        .toList(),
                rows(sections, "broken")
                        .map(row -> new Breach(
                                row[0], row[1], Instant.ofEpochSecond(Long.parseLong(row[2])), Long.parseLong(row[3])))
                        .toList(),
                rows(sections, "unstopped")
                        .map(row -> new Guesser(door(row[0]), row[1], Instant.ofEpochSecond(Long.parseLong(row[2]))))
                        .toList(),
                Instant.ofEpochSecond(Long.parseLong(text(sections, "since"))),
                Integer.parseInt(text(sections, "left")));
    }

    private static Door door(String word) {
        return Door.valueOf(word.toUpperCase(Locale.ROOT));
    }

    private static Stream<String[]> rows(Sections sections, String name) {
        return text(sections, name).lines().filter(line -> !line.isBlank()).map(line -> line.split("\t", -1));
    }

    private static String text(Sections sections, String name) {
        return sections.section(name)
                .filter(Sections.Section::ok)
                .map(Sections.Section::text)
                .orElseThrow(() -> new IllegalArgumentException("the answer about failed logins lacks " + name))
                .strip();
    }
}
