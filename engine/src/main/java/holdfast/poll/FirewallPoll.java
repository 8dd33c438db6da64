package holdfast.poll;

import holdfast.inventory.Assignment;
import holdfast.netfilter.Answer;
import holdfast.netfilter.KernelRules;
import holdfast.netfilter.ListeningSocket;
import holdfast.netfilter.PacketFilter;
import holdfast.netfilter.Transport;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.run.NodeReader;
import holdfast.run.Progress;
import holdfast.session.Sessions;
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
    public record Question(InetAddress caller, Transport transport, int port) {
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
    public record Answered(String node, Decision decision, String because, Optional<String> rule) {}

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
    public List<Answered> ask(List<Assignment> nodes, Question question) throws InterruptedException {
        List<Reading<PacketFilter>> filters = read(nodes, KernelRules.PROBE);
        List<Answered> answers = new ArrayList<>();
        List<Integer> again = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            answers.add(answer(nodes.get(i), filters.get(i), question));
            if (answers.getLast().decision() == Decision.CANNOT_TELL
                    && filters.get(i) instanceof Reading.Known<PacketFilter>(var filter)
                    && filter.largeSetShare(question.isIpv6()) > 0) {
                again.add(i);
            }
        }
        if (!again.isEmpty()) {
            // These nodes look the address up in the sets that are too large to transfer.
            List<Reading<PacketFilter>> exact =
                    read(again.stream().map(nodes::get).toList(), KernelRules.probeFor(question.caller()));
            for (int i = 0; i < again.size(); i++) {
                answers.set(again.get(i), answer(nodes.get(again.get(i)), exact.get(i), question));
            }
        }
        return List.copyOf(answers);
    }

    private List<Reading<PacketFilter>> read(List<Assignment> nodes, Probe<KernelRules> probe)
            throws InterruptedException {
        List<ProbeCommand> commands = probe.commands().toList();
        return reader.readAll(nodes, node -> commands).stream()
                .map(node -> node.answers()
                        .then(answers -> probe.read(answers.readings()))
                        .then(KernelRules::understood))
                .toList();
    }

    private static Answered answer(Assignment node, Reading<PacketFilter> reading, Question question) {
        String name = node.target().name();
        return switch (reading) {
            case Reading.Unknown<PacketFilter>(var why) ->
                new Answered(name, Decision.CANNOT_TELL, why, Optional.empty());
            case Reading.Known<PacketFilter>(var filter) -> answer(name, filter, question);
        };
    }

    /** A port may lead to several sockets or to another host. The most open result counts. */
    public static Answered answer(String node, PacketFilter filter, Question question) {
        InetAddress caller = question.caller();
        String port = question.transport().word() + " " + question.port();
        Answer forwarded = filter.forwarded(question.transport(), question.port(), question.isIpv6());
        List<Answered> answers = new ArrayList<>();
        filter.allSockets().stream()
                .filter(socket -> socket.transport() == question.transport())
                .sorted(Comparator.comparing(socket -> socket.port() != question.port()))
                .forEach(socket -> filter.callersOfPort(socket, question.isIpv6(), question.port())
                        .flatMap(answer -> atSocket(node, socket, answer, question))
                        .ifPresent(answers::add));
        if (forwarded.possible().contains(caller)) {
            answers.add(new Answered(
                    node,
                    Decision.CANNOT_TELL,
                    "%s %s forwarded to another host, which was not examined"
                            .formatted(port, forwarded.in().contains(caller) ? "is" : "may be"),
                    forwarded.translation(caller)));
        }
        filter.unrecognized().stream()
                .limit(1)
                .forEach(line -> answers.add(
                        new Answered(node, Decision.CANNOT_TELL, "unrecognized input: " + line, Optional.empty())));
        return Stream.of(Decision.YES, Decision.CANNOT_TELL, Decision.NO)
                .flatMap(decision -> answers.stream().filter(answer -> answer.decision() == decision))
                .findFirst()
                .orElseGet(() -> forwarded.translation(caller).isPresent()
                        ? new Answered(
                                node,
                                Decision.NO,
                                "%s is redirected by a NAT rule, and the connection does not reach a service"
                                        .formatted(port),
                                forwarded.rule(caller))
                        : new Answered(
                                node, Decision.NO, "nothing is listening on %s".formatted(port), Optional.empty()));
    }

    /** Empty if the port has nothing to do with this socket. */
    private static Optional<Answered> atSocket(String node, ListeningSocket socket, Answer answer, Question question) {
        InetAddress caller = question.caller();
        String address = caller.getHostAddress();
        boolean direct = socket.port() == question.port();
        String service = socket.transport().word() + " " + socket.port()
                + (socket.program().isEmpty() ? "" : " (" + socket.program() + ")")
                + (direct ? "" : " through port " + question.port());
        if (answer.in().contains(caller)) {
            Optional<String> rule = direct ? answer.rule(caller) : answer.translation(caller);
            return Optional.of(new Answered(
                    node,
                    Decision.YES,
                    address + " can reach " + service,
                    Optional.of(rule.orElse("no rule blocks the connection"))));
        }
        if (answer.doubt().contains(caller)) {
            return Optional.of(new Answered(
                    node,
                    Decision.CANNOT_TELL,
                    "whether %s can reach %s depends on an unrecognized rule".formatted(address, service),
                    answer.cause(caller)));
        }
        boolean arrives = direct ? !socket.isLocal() : answer.isDroppedAfterTranslation(caller);
        return Optional.of(new Answered(
                        node,
                        Decision.NO,
                        address + " cannot reach " + service,
                        Optional.of(answer.rule(caller)
                                .orElse("routing: replies to this address would not leave the node"))))
                .filter(no -> arrives);
    }

    /** Returns the overall result: no if any node blocks the connection. */
    public static Decision together(List<Answered> answers) {
        return answers.stream().anyMatch(answer -> answer.decision() == Decision.NO)
                ? Decision.NO
                : answers.stream().anyMatch(answer -> answer.decision() == Decision.CANNOT_TELL)
                        ? Decision.CANNOT_TELL
                        : Decision.YES;
    }
}
