package holdfast.poll;

import holdfast.inventory.Assignment;
import holdfast.netfilter.Answer;
import holdfast.netfilter.KernelRules;
import holdfast.netfilter.ListeningSocket;
import holdfast.netfilter.PacketFilter;
import holdfast.netfilter.Transport;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.run.NodeReader;
import holdfast.run.Progress;
import holdfast.session.Sessions;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Asks nodes side by side whether an address can open a connection to them. */
public final class FirewallPoll {

    /**
     * @param caller who wants to get in
     * @param port where
     */
    public record Question(InetAddress caller, Transport transport, int port) {}

    /** What comes of it. */
    public enum Decision {
        YES("yes"),
        NO("no"),
        CANNOT_TELL("cannot tell");

        private final String label;

        Decision(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /**
     * @param node in the inventory
     * @param because in a sentence
     * @param rule the rule of the kernel that decides, as its own tool lists it
     */
    public record Answered(String node, Decision decision, String because, Optional<String> rule) {}

    private static final Pattern LED = Pattern.compile("DNAT|REDIRECT|dnat|redirect");

    private final NodeReader reader;

    /**
     * @param forks how many nodes are asked at the same time, at least 1
     * @param progress told each node's phases
     */
    public FirewallPoll(Sessions sessions, int forks, Progress progress) {
        this.reader = new NodeReader(sessions, forks, progress);
    }

    /** An answer for each node, in their order. */
    public List<Answered> ask(List<Assignment> nodes, Question question) throws InterruptedException {
        List<ProbeCommand> commands = KernelRules.PROBE.commands().toList();
        return reader.readAll(nodes, node -> commands).stream()
                .map(node -> {
                    String name = node.assignment().target().name();
                    return switch (node.answers()
                            .then(answers -> KernelRules.PROBE.read(answers.readings()))
                            .then(KernelRules::understood)) {
                        case Reading.Unknown<PacketFilter>(var why) ->
                            new Answered(name, Decision.CANNOT_TELL, why, Optional.empty());
                        case Reading.Known<PacketFilter>(var filter) -> answer(name, filter, question);
                    };
                })
                .toList();
    }

    /** Of several sockets on one port, such as one for each address, the one that lets him in counts. */
    static Answered answer(String node, PacketFilter filter, Question question) {
        InetAddress caller = question.caller();
        boolean ipv6 = caller.getAddress().length == 16;
        String port = question.transport().word() + " " + question.port();
        Optional<Answered> closed = Optional.empty();
        Optional<Answered> doubtful = Optional.empty();
        for (ListeningSocket socket : filter.sockets()) {
            if (socket.port() != question.port() || socket.transport() != question.transport()) {
                continue;
            }
            Optional<Answer> found = filter.callers(socket, ipv6);
            if (found.isEmpty()) {
                continue;
            }
            Answer answer = found.get();
            String service = port + (socket.program().isEmpty() ? "" : " (" + socket.program() + ")");
            if (answer.in().contains(caller)) {
                return new Answered(
                        node,
                        Decision.YES,
                        caller.getHostAddress() + " reaches " + service,
                        Optional.of(answer.rule(caller).orElse("no rule at all: nothing stands in the way")));
            }
            if (answer.doubt().contains(caller)) {
                doubtful = Optional.of(new Answered(
                        node,
                        Decision.CANNOT_TELL,
                        "whether %s reaches %s depends on a rule that is not understood"
                                .formatted(caller.getHostAddress(), service),
                        answer.cause(caller)));
            } else {
                closed = Optional.of(new Answered(
                        node,
                        Decision.NO,
                        caller.getHostAddress() + " does not reach " + service,
                        Optional.of(
                                answer.rule(caller).orElse("its routes: answers to it would not leave this node"))));
            }
        }
        if (closed.isEmpty() && doubtful.isEmpty()) {
            // A port of another machine, or another one of this: the rules lead there before anybody looks for a
            // socket.
            doubtful = filter.callers(ListeningSocket.anywhere(question.transport(), question.port()), ipv6)
                    .flatMap(answer -> answer.cause(caller))
                    .filter(rule -> LED.matcher(rule).find())
                    .map(rule -> new Answered(
                            node,
                            Decision.CANNOT_TELL,
                            "nothing waits on %s there, but a rule leads callers elsewhere".formatted(port),
                            Optional.of(rule)));
        }
        Optional<Answered> refused = closed;
        return doubtful.or(() -> refused)
                .orElseGet(() ->
                        new Answered(node, Decision.NO, "nothing waits on %s there".formatted(port), Optional.empty()));
    }

    /** The answer for all of them: a no wherever there is one. */
    public static Decision together(List<Answered> answers) {
        return answers.stream().anyMatch(answer -> answer.decision() == Decision.NO)
                ? Decision.NO
                : answers.stream().anyMatch(answer -> answer.decision() == Decision.CANNOT_TELL)
                        ? Decision.CANNOT_TELL
                        : Decision.YES;
    }
}
