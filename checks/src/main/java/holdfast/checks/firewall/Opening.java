package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PrivateService;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One port, range or protocol for one source.
 *
 * @param protocol as in {@link PrivateService}
 * @param first 0 for a protocol without ports
 */
record Opening(String protocol, int first, int last, Cidr source) {

    /** The comment of the rules that follow the policy, and that a fix removes with their entry. It is stored on nodes. */
    static final String MARK = Mark.POLICY.on("").strip();

    Opening(String protocol, int port, Cidr source) {
        this(PrivateService.canonical(protocol), port, port, source);
    }

    /** Returns what the policy approves: its private services, and SSH for the sources of its logins. */
    static List<Opening> of(Policy policy, List<Integer> sshPorts) {
        Stream<Opening> logins = policy.loginExceptions().sources().stream()
                .flatMap(source -> sshPorts.stream().map(port -> new Opening("tcp", port, source)));
        return Stream.concat(
                        logins,
                        policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                                .flatMap(Opening::of))
                .filter(opening -> !opening.source.isLoopback())
                .distinct()
                .toList();
    }

    private static Stream<Opening> of(PrivateService service) {
        List<String> ports = service.ports().isEmpty() ? List.of("0") : service.ports();
        return service.from().stream()
                .flatMap(source -> ports.stream()
                        .map(range -> new Opening(
                                service.protocol(), PrivateService.first(range), PrivateService.last(range), source)));
    }

    /** Returns what a rule opens, if a fix wrote it for the policy. */
    static Optional<Opening> writtenAs(Rule rule) {
        String ports = rule.parameter("dport").orElse("0");
        if (!rule.text().strip().endsWith(MARK) || !rule.accepts() || !ports.matches("\\d{1,5}(:\\d{1,5})?")) {
            return Optional.empty();
        }
        return rule.parameter("source")
                .flatMap(Cidr::parse)
                .map(source -> new Opening(
                        PrivateService.canonical(rule.parameter("proto").orElse("")),
                        PrivateService.first(ports),
                        PrivateService.last(ports),
                        source));
    }

    boolean isFor(String otherProtocol, int port) {
        return protocol.equals(otherProtocol) && first <= port && port <= last;
    }

    boolean covers(Opening other) {
        return isFor(other.protocol, other.first) && other.last <= last && source.covers(other.source);
    }

    String ports() {
        return first == last ? Integer.toString(first) : first + ":" + last;
    }

    String rule() {
        return "IN ACCEPT -source %s -p %s%s"
                .formatted(source.shortest(), protocol, first == 0 ? "" : " -dport " + ports());
    }

    String markedRule() {
        return rule() + " " + MARK;
    }

    String service() {
        return first == 0 ? "IP protocol " + PrivateService.name(protocol) : protocol + " " + ports();
    }

    @Override
    public String toString() {
        return service() + " from " + source.shortest();
    }
}
