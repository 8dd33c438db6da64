package holdfast.model.access;

import holdfast.base.text.Shell;
import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How regularly a token and its successors were used, from one node's access log. Of two clients behind one address,
 * only one may have switched to the new token; only their request types and intervals distinguish them.
 *
 * @param calls one row per token, address and type of authenticated request
 * @param truncated whether rows were dropped because of the row limit
 * @param now the node's time, which the log uses
 */
public record TokenCalls(List<RequestSeries> calls, boolean truncated, Instant now) {

    /**
     * Requests of one type.
     *
     * @param token the token's id
     * @param address the source address; IPv4 without {@code ::ffff:}
     * @param request the method and path, with each number replaced by a star and without the query string
     * @param times the number of requests
     * @param longest the longest interval between two requests; zero for a single request
     */
    public record RequestSeries(
            String token, String address, String request, long times, Instant first, Instant last, Duration longest) {
        private RequestSeries withLikelySpelling() {
            return new RequestSeries(Spelling.likely(token), address, request, times, first, last, longest);
        }
    }

    private static final int MAX_ROWS = 4000;

    private static final String SHELL =
            ScriptFile.beside(TokenCalls.class, "lines.sh") + ScriptFile.beside(TokenCalls.class, "token-calls.sh");

    public TokenCalls {
        calls = List.copyOf(calls);
    }

    /**
     * Counts the requests of a token family.
     *
     * @param family the token's name without the rotation number: {@code ci} for {@code ci-r2}
     */
    public static Probe<TokenCalls> probe(String family) {
        return Probe.any(
                "access.token-calls",
                "export family=" + Shell.quote(family) + "\nROWS=" + MAX_ROWS + "\n" + SHELL,
                Duration.ofSeconds(20),
                output -> output.ok() ? parse(output.stdout()) : Reading.unknown("%s", output.errorMessage()));
    }

    static Reading<TokenCalls> parse(String text) {
        List<RequestSeries> calls = new ArrayList<>();
        boolean truncated = false;
        boolean ended = false;
        Instant now = Instant.MIN;
        for (KeywordLine line : KeywordLine.all(text)) {
            switch (line.keyword()) {
                case "call" -> calls.add(line.as(RequestSeries.class).withLikelySpelling());
                case "now" -> now = Instant.ofEpochSecond(Long.parseLong(line.rest()));
                case "cut" -> truncated = true;
                case "bad" -> {
                    return Reading.unknown("part of /var/log/pveproxy/access.log could not be read");
                }
                case "end" -> ended = true;
                default -> {}
            }
        }
        return ended
                ? Reading.known(new TokenCalls(calls, truncated, now))
                : Reading.unknown("the summary of /var/log/pveproxy/access.log is incomplete");
    }

    /** Merges the logs of several members, because a client may use any of them. */
    public static TokenCalls merge(List<TokenCalls> logs) {
        Map<List<String>, RequestSeries> all = new LinkedHashMap<>();
        logs.stream()
                .flatMap(log -> log.calls().stream())
                .forEach(kind ->
                        all.merge(List.of(kind.token(), kind.address(), kind.request()), kind, TokenCalls::joined));
        return new TokenCalls(
                List.copyOf(all.values()),
                logs.stream().anyMatch(TokenCalls::truncated),
                // Use the earliest clock, so that no idle time is overestimated.
                logs.stream().map(TokenCalls::now).min(Instant::compareTo).orElse(Instant.MIN));
    }

    private static RequestSeries joined(RequestSeries one, RequestSeries other) {
        RequestSeries early = one.first().isAfter(other.first()) ? other : one;
        RequestSeries late = early.equals(one) ? other : one;
        Duration between = Duration.between(early.last(), late.first());
        return new RequestSeries(
                one.token(),
                one.address(),
                one.request(),
                one.times() + other.times(),
                early.first(),
                early.last().isAfter(late.last()) ? early.last() : late.last(),
                List.of(one.longest(), other.longest(), between).stream()
                        .max(Duration::compareTo)
                        .orElseThrow());
    }
}
