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

    private enum Certainty {
        CERTAIN,
        POSSIBLE
    }

    private final RequiredAccess access;
    private final TrafficFindings findings;
    private final List<Flow> flows = new ArrayList<>();

    /** Adds a note on each observation in the output of {@link TrafficObservation#QUERY}. */
    ObservedTraffic(RequiredAccess access, Sections sections, TrafficFindings findings) {
        this.access = access;
        this.findings = findings;
        TrafficObservation.byRun(sections).forEach((run, reading) -> {
            switch (reading) {
                case Reading.Unknown(var why) ->
                    findings.addNote(
                            "the traffic that run %s observed on %s is unknown: %s".formatted(run, access.node(), why));
                case Reading.Known(var observation) -> {
                    flows.addAll(observation.flows());
                    findings.addNote(describe(run, observation));
                }
            }
        });
    }

    private String describe(String run, TrafficObservation observation) {
        String start = TIME.format(observation.start());
        String last = TIME.format(observation.last());
        String period = start.equals(last) ? "at " + start : "from %s to %s".formatted(start, last);
        String directory = observation.running() ? "run" : "var/lib";
        return "traffic to %s was observed %s UTC%s; all counts are in /%s/%s%s/counts"
                .formatted(access.node(), period, limitations(observation), directory, TrafficObservation.PREFIX, run);
    }

    /** Returns a clause for each reason why the counts are incomplete. */
    private static String limitations(TrafficObservation observation) {
        StringBuilder text = new StringBuilder();
        if (observation.last().isBefore(observation.end())) {
            text.append(observation.running() ? "; counting continues until " : "; counting stopped before ");
            text.append(TIME.format(observation.end()));
        }
        if (!observation.full().isEmpty()) {
            List<String> tables = observation.full().stream()
                    .map(ObservedTraffic::describeTable)
                    .toList();
            text.append("; the table was full for %s, so sources are missing".formatted(Plural.list(tables, SHOWN)));
        }
        if (observation.missed() != 0) {
            text.append("; %s arrived too fast to be counted".formatted(Plural.count(observation.missed(), "packet")));
        }
        return text.toString();
    }

    private static String describeTable(String name) {
        return switch (name) {
            case "all" -> "all ports";
            case "closed" -> "the closed ports";
            default -> name.replace("ping 0", "ping");
        };
    }

    /**
     * Adds a line for each service whose observed clients the fix blocks.
     *
     * @param inFamily whether the port's listener accepts the flow's address family
     */
    void reportBlocked(Predicate<Flow> isBlocked, Predicate<Flow> inFamily) {
        report(isBlocked, inFamily, Certainty.CERTAIN);
    }

    /** As {@link #reportBlocked}, for clients that the fix may block. */
    void reportPossiblyBlocked(Predicate<Flow> isBlocked, Predicate<Flow> inFamily) {
        report(isBlocked, inFamily, Certainty.POSSIBLE);
    }

    private void report(Predicate<Flow> isBlocked, Predicate<Flow> inFamily, Certainty certainty) {
        List<Flow> blocked = flows.stream().filter(isBlocked).toList();
        Function<Flow, String> byService = flow ->
                "%s %05d %s".formatted(flow.protocol(), flow.connection().port(), service(flow, inFamily));
        List<List<Flow>> withoutListener = new ArrayList<>();
        for (List<Flow> toPort : grouped(blocked, byService)) {
            Optional<String> service = service(toPort.getFirst(), inFamily);
            if (service.isPresent()) {
                reportService(service.get(), toPort, certainty);
            } else {
                withoutListener.add(toPort);
            }
        }
        if (!withoutListener.isEmpty()) {
            List<String> attempts = withoutListener.stream()
                    .sorted(RELEVANCE)
                    .map(ObservedTraffic::describeAttempts)
                    .toList();
            String verb = certainty == Certainty.CERTAIN ? "will" : "may";
            findings.addNote("nothing listens now for these observed attempts on %s, which the firewall %s block: %s"
                    .formatted(access.node(), verb, Plural.list(attempts, SHOWN)));
        }
    }

    private void reportService(String service, List<Flow> toPort, Certainty certainty) {
        String subject = "observed access to %s on %s".formatted(service, access.node());
        String qualifier = certainty == Certainty.CERTAIN ? "" : " may end";
        // The counts do not show which side sent the first packet.
        String replies = toPort.getFirst().protocol().equals("udp") ? "; replies to the node still pass" : "";
        List<String> networks =
                toPort.stream().map(ObservedTraffic::network).distinct().toList();
        findings.addLoss(
                subject + qualifier + ": " + networks(toPort, SHOWN) + replies,
                Identity.of(subject, networks),
                entries(toPort));
    }

    private static String describeAttempts(List<Flow> toPort) {
        Flow first = toPort.getFirst();
        return "%s %d from %s".formatted(first.protocol(), first.connection().port(), networks(toPort, 3));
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
        if (flow.protocol().equals("ping")) {
            return Optional.of("ping");
        }
        return access.environment().listeners().stream()
                .filter(listener -> listener.protocol().equals(flow.protocol()))
                .filter(listener -> listener.port() == flow.connection().port() && inFamily.test(flow))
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
        String arrival = first.connection().arrival();
        String count = Plural.count(packets(network), first.protocol().equals("tcp") ? "attempt" : "packet");
        return hosts.size() <= FEW_HOSTS
                ? "%s on %s (%s)".formatted(String.join(" and ", hosts), arrival, count)
                : "%s on %s (%s hosts, %s)".formatted(network(first), arrival, hosts.size(), count);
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
