package holdfast.run;

import holdfast.memory.CachedProbeResult;
import holdfast.probe.CacheMode;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Dates the lines of a probe's output; see {@link CacheMode.Daily#isDated}.
 *
 * @param section the section to append to the output
 * @param history what the next scan needs: lines of a time and a key, starting with the empty key of the first scan
 */
record FirstSeen(String section, CachedProbeResult history) {

    static FirstSeen of(List<String> lines, Optional<CachedProbeResult> earlier, Instant now) {
        Map<String, String> known = new HashMap<>();
        earlier.stream()
                .flatMap(result -> result.text().lines())
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .forEach(words -> known.put(words[1], words[0]));
        StringBuilder section = new StringBuilder("#: " + CacheMode.Daily.FIRST_SEEN + "\n");
        StringBuilder history = new StringBuilder();
        for (int i = -1; i < lines.size(); i++) {
            String key = i < 0 ? "" : lines.get(i).split("\t", 2)[0];
            String time = known.getOrDefault(key, Long.toString(now.toEpochMilli()));
            section.append(time).append('\n');
            history.append(time).append(' ').append(key).append('\n');
        }
        return new FirstSeen(
                section + "#= 0\n", new CachedProbeResult(CachedProbeResult.HISTORY, now, history.toString()));
    }
}
