package holdfast.model.proxmox;

import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The statistics of a member's corosync links to each member (cmap_keys(7), "stats.knet").
 *
 * @param links in the order of the peers' IDs, including the member itself
 */
public record LinkStatistics(List<Link> links, List<String> unrecognized) implements Partial {

    /**
     * One link to one member.
     *
     * @param latency the average round-trip time; zero if the link is down
     * @param failures how often it went down since the previous scan; empty without one
     */
    public record Link(int peer, int number, Duration latency, Optional<Long> failures) {

        /** The latency, rounded up, so that it does not differ in every scan. */
        public long millis() {
            return latency.plusNanos(999_999).toMillis();
        }
    }

    /** The probe's name. Its earlier counters cannot be read again, so {@code --deep} keeps them. */
    public static final String NAME = "cluster.link-statistics";

    public static final String SOURCE = "corosync-cmapctl -m stats";

    private static final String PREVIOUS = "previous ";
    private static final Pattern LINE = Pattern.compile(
            "(" + PREVIOUS
                    + ")?stats\\.knet\\.node(\\d{1,9})\\.link(\\d)\\.(connected|down_count|latency_ave) \\(u\\d+\\) = (\\d{1,10})");

    private static final String COMMAND = """
            statistics=$(corosync-cmapctl -m stats stats.knet.node) || exit
            printf '%s\\nend\\n' "$statistics" | grep -E '^end$|\\.(connected|down_count|latency_ave) '
            """;

    /** The counters of the previous scan are added on the controller. */
    public static final Probe<LinkStatistics> PROBE = Probe.recalling(
            Probe.command(NAME, COMMAND, Duration.ofSeconds(5), output -> parse(output.stdout()))
                    .withSources("Link statistics: `corosync-cmapctl -m stats`"),
            new CacheMode.Continued(previous -> "", LinkStatistics::withPrevious));

    public LinkStatistics {
        links = List.copyOf(links);
        unrecognized = List.copyOf(unrecognized);
    }

    /** Returns the output of a scan, after the counters of the scan before it. */
    public static String withPrevious(String previous, String current) {
        return previous.lines()
                .filter(line -> line.startsWith("stats.") && line.contains(".down_count "))
                .map(line -> PREVIOUS + line + "\n")
                .collect(Collectors.joining("", "", current));
    }

    static LinkStatistics parse(String text) {
        record Key(int peer, int number) {}
        Map<Key, Map<String, Long>> values =
                new TreeMap<>(Comparator.comparingInt(Key::peer).thenComparingInt(Key::number));
        List<String> unrecognized = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (String line : lines) {
            Matcher row = LINE.matcher(line);
            if (row.matches()) {
                values.computeIfAbsent(
                                new Key(Integer.parseInt(row.group(2)), Integer.parseInt(row.group(3))),
                                key -> new HashMap<>())
                        .put(row.group(1) == null ? row.group(4) : PREVIOUS, Long.valueOf(row.group(5)));
            } else if (!line.equals("end")) {
                unrecognized.add("corosync-cmapctl: " + line);
            }
        }
        // A link that was removed since the previous scan.
        values.values().removeIf(link -> link.keySet().equals(Set.of(PREVIOUS)));
        if (values.isEmpty() || !lines.contains("end")) {
            throw new IllegalArgumentException("corosync reports no statistics of its links");
        }
        List<Link> links = new ArrayList<>();
        values.forEach((key, link) -> {
            long downs = value(link, "down_count");
            links.add(new Link(
                    key.peer(),
                    key.number(),
                    Duration.of(value(link, "connected") == 0 ? 0 : value(link, "latency_ave"), ChronoUnit.MICROS),
                    // A restart of corosync resets the counter.
                    Optional.ofNullable(link.get(PREVIOUS)).map(before -> before > downs ? downs : downs - before)));
        });
        return new LinkStatistics(links, unrecognized);
    }

    private static long value(Map<String, Long> link, String key) {
        return Optional.ofNullable(link.get(key))
                .orElseThrow(() -> new IllegalArgumentException("corosync reports a link without " + key));
    }

    /** Returns the links whose latency is above a limit. */
    public List<Link> slowerThan(int millis) {
        return links.stream().filter(link -> link.millis() > millis).toList();
    }
}
