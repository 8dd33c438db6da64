package holdfast.audit.query;

import holdfast.audit.result.Causes;
import holdfast.audit.scan.NodeReader;
import holdfast.audit.scan.Progress;
import holdfast.base.text.Cidr;
import holdfast.inventory.Assignment;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.Transport;
import holdfast.model.record.NodeWork;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Sessions;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines, for several nodes in parallel, whether an address can connect to them. */
public final class FirewallPoll {

    /**
     * A connection to evaluate.
     *
     * @param caller the source address
     * @param port the destination port
     */
    public record FirewallQuery(InetAddress caller, Transport transport, int port) {
        boolean isIpv6() {
            return caller.getAddress().length == 16;
        }
    }

    /** Whether the connection is possible. */
    public enum Decision {
        YES("yes"),
        NO("no"),
        CANNOT_TELL("unknown");

        private final String label;

        Decision(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /**
     * The result for one node.
     *
     * @param node its inventory name
     * @param because one sentence
     * @param rule the deciding kernel rule, as its tool lists it
     */
    public record FirewallResult(String node, Decision decision, String because, Optional<String> rule) {}

    private final NodeReader reader;

    /**
     * Creates a poll.
     *
     * @param forks how many nodes are queried in parallel, at least 1
     * @param progress receives each node's phases
     */
    public FirewallPoll(Sessions sessions, int forks, Progress progress) {
        this.reader = new NodeReader(sessions, forks, progress);
    }

    /** Returns a result for each node, in order. */
    public List<FirewallResult> query(List<Assignment> nodes, FirewallQuery query) throws InterruptedException {
        List<Reading<PacketFilter>> filters = read(nodes, KernelRules.PROBE);
        List<FirewallResult> results = new ArrayList<>();
        List<Integer> again = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            results.add(result(nodes.get(i), filters.get(i), query));
            // Even if the result is certain, the deciding rule depends on whether a set has the address.
            if (filters.get(i).matches(filter -> filter.largeSetShare(query.isIpv6()) > 0)) {
                again.add(i);
            }
        }
        if (!again.isEmpty()) {
            // These nodes look the address up in the sets that are too large to transfer.
            List<Reading<PacketFilter>> exact =
                    read(again.stream().map(nodes::get).toList(), KernelRules.probeFor(query.caller()));
            for (int i = 0; i < again.size(); i++) {
                if (exact.get(i).isKnown()) {
                    results.set(again.get(i), result(nodes.get(again.get(i)), exact.get(i), query));
                }
            }
        }
        return List.copyOf(results);
    }

    private List<Reading<PacketFilter>> read(List<Assignment> nodes, Probe<KernelRules> probe)
            throws InterruptedException {
        List<ProbeCommand> commands = Stream.concat(NodeWork.PROBE.commands(), probe.commands())
                .distinct()
                .toList();
        return reader.readAll(nodes, node -> commands).stream()
                .map(node ->
                        node.source().then(source -> lasting(probe, source)).then(KernelRules::packetFilter))
                .toList();
    }

    /** Rules that a timer may still revert are unknown. */
    private static Reading<KernelRules> lasting(Probe<KernelRules> probe, Source source) {
        return NodeWork.PROBE
                .read(source)
                .then(work -> NodeWork.pendingAmong(List.of(work)).stream()
                        .filter(change -> change.affects(work.member(), Causes.FIREWALL))
                        .findFirst()
                        .<Reading<KernelRules>>map(change -> new Reading.Unknown<>(change.explanation()))
                        .orElseGet(() -> probe.read(source)));
    }

    private static FirewallResult result(Assignment node, Reading<PacketFilter> reading, FirewallQuery query) {
        String name = node.target().name();
        return switch (reading) {
            case Reading.Unknown<PacketFilter>(var why) ->
                new FirewallResult(name, Decision.CANNOT_TELL, why, Optional.empty());
            case Reading.Known<PacketFilter>(var filter) -> result(name, filter, query);
        };
    }

    /** A port may lead to several sockets or to another host. The most open result counts. */
    public static FirewallResult result(String node, PacketFilter filter, FirewallQuery query) {
        InetAddress caller = query.caller();
        String port = query.transport().word() + " " + query.port();
        Reachability forwarded = filter.forwarded(query.transport(), query.port(), query.isIpv6());
        List<FirewallResult> results = new ArrayList<>();
        filter.allSockets().stream()
                .filter(socket -> socket.transport() == query.transport())
                .sorted(Comparator.comparing(socket -> socket.port() != query.port()))
                .forEach(socket -> filter.callersOfPort(socket, query.isIpv6(), query.port())
                        .flatMap(result -> atSocket(node, socket, result, query))
                        .ifPresent(results::add));
        if (forwarded.possible().contains(caller)) {
            results.add(new FirewallResult(
                    node,
                    Decision.CANNOT_TELL,
                    "%s %s forwarded to another host, which was not examined"
                            .formatted(port, forwarded.allowed().contains(caller) ? "is" : "may be"),
                    forwarded.translation(caller)));
        }
        filter.unrecognized().stream()
                .limit(1)
                .forEach(line -> results.add(new FirewallResult(
                        node, Decision.CANNOT_TELL, "unrecognized input: " + line, Optional.empty())));
        return Stream.of(Decision.YES, Decision.CANNOT_TELL, Decision.NO)
                .flatMap(decision -> results.stream().filter(result -> result.decision() == decision))
                .findFirst()
                .orElseGet(() -> forwarded.translation(caller).isPresent()
                        ? new FirewallResult(
                                node,
                                Decision.NO,
                                "%s is redirected by a NAT rule, and the connection does not reach a service"
                                        .formatted(port),
                                forwarded.rule(caller))
                        : new FirewallResult(
                                node, Decision.NO, "nothing is listening on %s".formatted(port), Optional.empty()));
    }

    /** Empty if the port has nothing to do with this socket. */
    private static Optional<FirewallResult> atSocket(
            String node, ListeningSocket socket, Reachability result, FirewallQuery query) {
        InetAddress caller = query.caller();
        String address = Cidr.of(caller).shortest();
        boolean direct = socket.port() == query.port();
        String service = socket.transport().word() + " " + socket.port()
                + (socket.program().isEmpty() ? "" : " (" + socket.program() + ")")
                + (direct ? "" : " through port " + query.port());
        if (result.allowed().contains(caller)) {
            Optional<String> rule = direct ? result.rule(caller) : result.translation(caller);
            return Optional.of(new FirewallResult(
                    node,
                    Decision.YES,
                    address + " can reach " + service,
                    Optional.of(rule.orElse("no rule blocks the connection"))));
        }
        if (result.uncertain().contains(caller)) {
            return Optional.of(new FirewallResult(
                    node,
                    Decision.CANNOT_TELL,
                    "whether %s can reach %s depends on an unrecognized rule".formatted(address, service),
                    result.cause(caller)));
        }
        boolean arrives = direct ? !socket.isLocal() : result.isDroppedAfterTranslation(caller);
        return Optional.of(new FirewallResult(
                        node,
                        Decision.NO,
                        address + " cannot reach " + service,
                        Optional.of(result.rule(caller)
                                .orElse("routing: replies to this address would not leave the node"))))
                .filter(no -> arrives);
    }

    /** Returns the overall result: no if any node blocks the connection. */
    public static Decision overall(List<FirewallResult> results) {
        return results.stream().anyMatch(result -> result.decision() == Decision.NO)
                ? Decision.NO
                : results.stream().anyMatch(result -> result.decision() == Decision.CANNOT_TELL)
                        ? Decision.CANNOT_TELL
                        : Decision.YES;
    }
}
