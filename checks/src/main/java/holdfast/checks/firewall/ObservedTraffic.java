package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.accounts.KeptAccess;
import holdfast.model.netfilter.TrafficObservation;
import holdfast.model.netfilter.TrafficObservation.Flow;
import holdfast.model.policy.PolicyEntry;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change.Precondition.Identity;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Names the traffic that {@code firewall observe} counted and that a fix ends. It leads to no rule and no refusal, because
 * scanners reach every public port.
 */
final class ObservedTraffic {

    private static final int SHOWN = 10;

    private static final int FEW_HOSTS = 3;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm").withZone(ZoneOffset.UTC);

    /** Private sources come first, because scanners have public ones. */
    private static final Comparator<List<Flow>> RELEVANCE = Comparator.comparing((List<Flow> flows) ->
                    flows.stream().noneMatch(flow -> Cidr.of(flow.source()).isPrivate()))
            .thenComparingLong(flows -> -packets(flows));

    private final RequiredAccess access;
    private final TrafficFindings findings;
    private final List<Flow> flows = new ArrayList<>();

    /** Adds a note on each observation in the output of {@link TrafficObservation#QUERY}. */
    ObservedTraffic(RequiredAccess access, Sections sections, TrafficFindings findings) {
        this.access = access;
        this.findings = findings;
        TrafficObservation.byRun(sections).forEach((run, reading) -> {
            switch (reading) {
                case Reading.Unknown<TrafficObservation>(var why) ->
                    findings.note(
                            "the traffic that run %s observed on %s is unknown: %s".formatted(run, access.node(), why));
                case Reading.Known<TrafficObservation>(var observation) -> {
                    flows.addAll(observation.flows());
                    findings.note(describe(run, observation));
                }
            }
        });
    }

    private String describe(String run, TrafficObservation observation) {
        List<String> full = observation.full().stream()
                .map(part -> switch (part) {
                    case "all" -> "all ports";
                    case "closed" -> "the closed ports";
                    default -> part.replace("ping 0", "ping");
                })
                .toList();
        String start = TIME.format(observation.start());
        String last = TIME.format(observation.last());
        return "traffic to %s was observed %s UTC%s%s%s; all counts are in /%s/%s%s/counts"
                .formatted(
                        access.node(),
                        start.equals(last) ? "at " + start : "from %s to %s".formatted(start, last),
                        !observation.last().isBefore(observation.end())
                                ? ""
                                : (observation.running() ? "; counting continues until " : "; counting stopped before ")
                                        + TIME.format(observation.end()),
                        full.isEmpty()
                                ? ""
                                : "; the table was full for %s, so sources are missing"
                                        .formatted(Plural.list(full, SHOWN)),
                        observation.missed() == 0
                                ? ""
                                : "; %s arrived too fast to be counted"
                                        .formatted(Plural.count(observation.missed(), "packet")),
                        observation.running() ? "run" : "var/lib",
                        TrafficObservation.PREFIX,
                        run);
    }

    /**
     * Adds a line for each service.
     *
     * @param inFamily whether the port's listener accepts the flow's address family
     * @param sure false if these flows only may end
     */
    void name(Predicate<Flow> lost, Predicate<Flow> inFamily, boolean sure) {
        String where = " on %s%s: ".formatted(access.node(), sure ? "" : " may end");
        List<List<Flow>> closed = new ArrayList<>();
        for (List<Flow> port : grouped(
                flows.stream().filter(lost).toList(),
                flow -> "%s %05d %s"
                        .formatted(flow.protocol(), flow.connection().port(), service(flow, inFamily)))) {
            Flow first = port.getFirst();
            // The counts do not show which side sent the first packet.
            String replies = first.protocol().equals("udp") ? "; replies to the node still pass" : "";
            service(first, inFamily)
                    .ifPresentOrElse(
                            name -> findings.ends(
                                    "observed access to " + name + where + networks(port, SHOWN) + replies,
                                    Identity.of(
                                            "observed access to %s on %s".formatted(name, access.node()),
                                            port.stream()
                                                    .map(ObservedTraffic::network)
                                                    .distinct()
                                                    .toList()),
                                    entries(port)),
                            () -> closed.add(port));
        }
        if (!closed.isEmpty()) {
            findings.note("nothing listens now for these observed attempts on %s, which the firewall %s block: "
                            .formatted(access.node(), sure ? "will" : "may")
                    + Plural.list(
                            closed.stream()
                                    .sorted(RELEVANCE)
                                    .map(port -> "%s %d from %s"
                                            .formatted(
                                                    port.getFirst().protocol(),
                                                    port.getFirst().connection().port(),
                                                    networks(port, 3)))
                                    .toList(),
                            SHOWN));
        }
    }

    /** Public sources are not proposed, because most of them are scanners. */
    private static List<PolicyEntry> entries(List<Flow> port) {
        Flow first = port.getFirst();
        boolean isPing = first.protocol().equals("ping");
        List<Cidr> hosts = port.stream()
                .map(flow -> Cidr.of(flow.source()))
                .filter(host -> host.isPrivate() && !(isPing && host.isIpv6()))
                .distinct()
                .toList();
        return List.of(KeptAccess.service(
                isPing ? "icmp" : first.protocol(),
                first.connection().port(),
                hosts.size() > SHOWN ? List.of() : hosts));
    }

    private Optional<String> service(Flow flow, Predicate<Flow> inFamily) {
        return flow.protocol().equals("ping")
                ? Optional.of("ping")
                : access.environment().listeners().stream()
                        .filter(listener -> listener.protocol().equals(flow.protocol())
                                && listener.port() == flow.connection().port()
                                && inFamily.test(flow))
                        .map(Listener::describeByProgram)
                        .findFirst();
    }

    private static String networks(List<Flow> port, int shown) {
        return Plural.list(
                grouped(port, flow -> network(flow) + " " + flow.connection().arrival()).stream()
                        .sorted(RELEVANCE)
                        .map(ObservedTraffic::sources)
                        .toList(),
                shown);
    }

    private static String sources(List<Flow> network) {
        Flow first = network.getFirst();
        List<String> hosts = network.stream()
                .map(flow -> Cidr.of(flow.source()).shortest())
                .distinct()
                .toList();
        boolean few = hosts.size() <= FEW_HOSTS;
        return "%s on %s (%s%s)"
                .formatted(
                        few ? String.join(" and ", hosts) : network(first),
                        first.connection().arrival(),
                        few ? "" : hosts.size() + " hosts, ",
                        Plural.count(packets(network), first.protocol().equals("tcp") ? "attempt" : "packet"));
    }

    private static String network(Flow flow) {
        Cidr source = Cidr.of(flow.source());
        return Cidr.enclosing(source.shortest() + (source.isIpv6() ? "/64" : "/24"))
                .orElse(source)
                .shortest();
    }

    private static long packets(List<Flow> flows) {
        return flows.stream().mapToLong(Flow::packets).sum();
    }

    private static Collection<List<Flow>> grouped(List<Flow> flows, Function<Flow, String> key) {
        return flows.stream()
                .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()))
                .values();
    }
}
