package holdfast.model.access;

import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A part of the API calls in one node's access log, with times by the node's clock.
 *
 * @param next the cursor of the next page
 * @param begins the time of the log's first line; only on the first page
 * @param addresses the node's own addresses; only on the first page
 * @param rotated whether the log was rotated since the previous page, without loss
 * @param gaps the reasons why calls may be missing
 */
public record CallPage(
        List<Activity> calls,
        Optional<String> next,
        Optional<Instant> begins,
        List<String> addresses,
        boolean rotated,
        List<String> gaps) {

    private record Call(long time, String who, String address, String request, String status) {
        Activity activity() {
            return new Activity(instant(time), "", Activity.Kind.API, who, address, request, status);
        }
    }

    private static final PerlScript SCRIPT = PerlScript.beside(CallPage.class, "calls.pl");

    /** Small, because the first pages of all nodes are in memory together. */
    private static final int FIRST_BYTES = 64_000;

    /** Below a probe's output limit. */
    private static final int BYTES = 900_000;

    /**
     * Reads a page.
     *
     * @param cursor {@link #next} of the previous page; empty for the first
     */
    public static Probe<CallPage> probe(ActivityFilter filter, String cursor) {
        return Probe.any(
                "access.calls",
                Perl.command(
                        SCRIPT,
                        "" + (cursor.isEmpty() ? FIRST_BYTES : BYTES),
                        "" + filter.period().toSeconds(),
                        cursor,
                        filter.reads() ? "1" : "",
                        filter.by(),
                        filter.from(),
                        filter.apiPattern()),
                Duration.ofMinutes(2),
                output -> output.ok() ? parse(output.stdout()) : Reading.unknown("%s", output.errorMessage()));
    }

    static Reading<CallPage> parse(String text) {
        List<Activity> calls = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        Optional<String> next = Optional.empty();
        Optional<Instant> begins = Optional.empty();
        boolean rotated = false;
        for (KeywordLine line : KeywordLine.all(text)) {
            switch (line.keyword()) {
                case "call" -> calls.add(line.as(Call.class).activity());
                case "next" -> next = Optional.of(line.rest());
                case "begins" -> begins = Optional.of(instant(Long.parseLong(line.rest())));
                case "own" -> addresses.add(line.rest());
                case "rotated" -> rotated = true;
                case "lost" -> gaps.add("log rotation deleted a file during the read; run the command again");
                case "unreadable" -> gaps.add("/var/log/pveproxy/%s is damaged or unreadable".formatted(line.rest()));
                case "unparsed" -> gaps.add("some lines of the access log are not in pveproxy's format");
                case "end" -> {
                    return Reading.known(new CallPage(calls, next, begins, addresses, rotated, gaps));
                }
                default -> {
                    return Reading.unknown("the output of the access log is incomplete");
                }
            }
        }
        return Reading.unknown("the output of the access log is incomplete");
    }

    static Instant instant(long seconds) {
        return Instant.ofEpochSecond(Math.clamp(seconds, 0, 1L << 36));
    }
}
