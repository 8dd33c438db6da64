package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The incoming traffic that one run of {@code firewall observe} counted on a node.
 *
 * @param last the time of the counts
 * @param end the planned end
 * @param running whether it still counts
 * @param missed the packets that arrived faster than they could be counted
 * @param full what reached its limit: a service such as {@code tcp 22}, {@code udp}, {@code closed} or {@code all}
 */
public record TrafficObservation(
        Instant start, Instant last, Instant end, boolean running, long missed, List<String> full, List<Flow> flows) {

    /** The start of the names of a run's service and directories. */
    public static final String PREFIX = "holdfast-observe-";

    public static final int ENTRIES = 10_000;
    public static final int ENTRIES_PER_PORT = 1000;

    /** The read-only shell command whose output {@link #byRun} takes. */
    public static final String QUERY =
            Perl.command(PerlScript.beside(TrafficObservation.class, "observations.pl"), PREFIX);

    private static final Pattern SECTION = Pattern.compile("(?<state>counting|counted) (?<run>[\\w-]{1,64})");

    private static final Pattern FULL = Pattern.compile("full (?<table>(?:tcp|udp|ping) \\d{1,5}|udp|closed|all)");
    static final String TIME = "\\d{1,11}";

    private record PeriodRow(
            @FieldSyntax("period") String keyword,
            @FieldSyntax(TIME) Instant start,
            @FieldSyntax(TIME) Instant last,
            @FieldSyntax(TIME) Instant end,
            @FieldSyntax("missed") String label,
            @FieldSyntax("\\d{1,15}") long missed) {}

    private record FlowRow(
            @FieldSyntax("tcp|udp|ping") String protocol,
            @FieldSyntax("\\d{1,5}") int port,
            @FieldSyntax("\\S{1,15}") String link,
            String source,
            String destination,
            @FieldSyntax("unicast|broadcast|multicast") PacketKind.Delivery delivery,
            @FieldSyntax("\\d{1,14}") long packets) {}

    /**
     * The packets of one source.
     *
     * @param protocol {@code tcp}, {@code udp} or {@code ping}
     */
    public record Flow(
            String protocol, PacketKind kind, ConnectionAttempt connection, InetAddress source, long packets) {}

    /** Returns the observations in the output of {@link #QUERY}, by run. */
    public static SortedMap<String, Reading<TrafficObservation>> byRun(Sections sections) {
        SortedMap<String, Reading<TrafficObservation>> found = new TreeMap<>();
        for (Map.Entry<String, Sections.Section> section : sections.all().entrySet()) {
            Matcher name = SECTION.matcher(section.getKey());
            if (name.matches()) {
                boolean isRunning = name.group("state").equals("counting");
                found.put(name.group("run"), sections.text(section.getKey()).then(text -> parse(text, isRunning)));
            }
        }
        return found;
    }

    static Reading<TrafficObservation> parse(String text, boolean running) {
        PeriodRow period = RowFormat.words(PeriodRow.class)
                .parse(text.lines().findFirst().orElse(""))
                .orElse(null);
        if (period == null || text.lines().count() > 2 * ENTRIES) {
            return Reading.unknown("the counts are not recognized");
        }
        List<String> full = new ArrayList<>();
        List<Flow> flows = new ArrayList<>();
        for (String line : text.lines().skip(1).toList()) {
            Matcher limit = FULL.matcher(line);
            if (limit.matches()) {
                full.add(limit.group("table"));
                continue;
            }
            Optional<Flow> flow = flow(line);
            if (flow.isEmpty()) {
                return Reading.unknown("a line of the counts is not recognized");
            }
            flows.add(flow.get());
        }
        return Reading.known(new TrafficObservation(
                period.start(), period.last(), period.end(), running, period.missed(), full, flows));
    }

    private static Optional<Flow> flow(String line) {
        FlowRow row = RowFormat.words(FlowRow.class).parse(line).orElse(null);
        if (row == null || row.port() > 65_535) {
            return Optional.empty();
        }
        boolean ipv6 = row.source().contains(":");
        PacketKind kind = switch (row.protocol()) {
            case "tcp" -> PacketKind.TCP;
            case "udp" -> PacketKind.UDP.to(row.delivery());
            default -> PacketKind.ping(ipv6);
        };
        Optional<InetAddress> source = address(row.source(), ipv6);
        Optional<InetAddress> destination = address(row.destination(), ipv6);
        if (source.isEmpty() || destination.isEmpty()) {
            return Optional.empty();
        }
        ConnectionAttempt connection = new ConnectionAttempt(destination.get(), row.port(), row.link());
        return Optional.of(new Flow(row.protocol(), kind, connection, source.get(), row.packets()));
    }

    private static Optional<InetAddress> address(String text, boolean ipv6) {
        return Cidr.address(text).filter(address -> Cidr.of(address).isIpv6() == ipv6);
    }
}
