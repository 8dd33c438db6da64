package holdfast.audit.scan;

import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.probe.CacheMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Dates the lines of a probe's output; see {@link CacheMode.Daily#dating}.
 *
 * @param section the section to append to the output
 * @param history what the next scan needs: lines of a time and a key, starting with the empty key of the first scan. The
 *     time of an absent key is followed by a colon and the time since which it is absent
 */
record FirstSeen(String section, CachedProbeResult history) {

    private static final Duration KEPT_WHILE_ABSENT = Duration.ofDays(30);

    static FirstSeen of(
            List<String> lines, CacheMode.Daily.Dating dating, Optional<CachedProbeResult> earlier, Instant now) {
        Map<String, String[]> known = new TreeMap<>();
        earlier.stream()
                .flatMap(result -> result.text().lines())
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .forEach(words -> known.put(words[1], words[0].split(":", 2)));
        String today = Long.toString(now.toEpochMilli());
        boolean isLowerBound = dating == CacheMode.Daily.Dating.LAST_SCAN_WITHOUT_IT;
        String ofNewLine = isLowerBound
                ? Long.toString(
                        earlier.map(CachedProbeResult::at).orElse(Instant.EPOCH).toEpochMilli())
                : today;
        StringBuilder section = new StringBuilder("#: " + CacheMode.Daily.FIRST_SEEN + "\n");
        StringBuilder history = new StringBuilder();
        Map<String, String[]> absent = new TreeMap<>(known);
        for (int i = -1; i < lines.size(); i++) {
            String key = i < 0 ? "" : lines.get(i).split("\t", 2)[0];
            String time = known.getOrDefault(key, new String[] {ofNewLine})[0];
            absent.remove(key);
            section.append(time).append('\n');
            history.append(time).append(' ').append(key).append('\n');
        }
        // A line that is missing for a while, as with a disabled repository, keeps its age.
        absent.forEach((key, times) -> {
            String since = times.length > 1 && times[1].matches("\\d{1,18}") ? times[1] : today;
            if (!isLowerBound && now.toEpochMilli() - Long.parseLong(since) < KEPT_WHILE_ABSENT.toMillis()) {
                history.append("%s:%s %s\n".formatted(times[0], since, key));
            }
        });
        return new FirstSeen(
                section + "#= 0\n", new CachedProbeResult(CachedProbeResult.HISTORY, now, history.toString()));
    }
}
