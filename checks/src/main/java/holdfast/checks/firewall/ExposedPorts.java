package holdfast.checks.firewall;

import holdfast.netfilter.AddressSet;
import holdfast.netfilter.Answer;
import holdfast.netfilter.Endpoint;
import holdfast.netfilter.ListeningSocket;
import holdfast.netfilter.MemberAccess;
import holdfast.netfilter.PacketFilter;
import holdfast.netfilter.Transport;
import holdfast.policy.Policy;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the services that unapproved addresses reach, or may reach. */
final class ExposedPorts {

    /** UDP services that respond without authentication. */
    private static final Set<Integer> UNPROTECTED = Set.of(53, 69, 111, 161, 514, 4789);

    /** A share of the internet that is larger than all networks of any single company. */
    private static final double MANY = 1 / 128.0;

    private static final double MANY_IPV6 = 1 / 8192.0;

    private static final Cidr INTERNET = Cidr.parse("0.0.0.0/0").orElseThrow();
    private static final Cidr INTERNET_IPV6 = Cidr.parse("2000::/3").orElseThrow();

    /**
     * A service to examine.
     *
     * @param direct whether it runs on this node
     */
    private record Service(Transport transport, int port, String owner, boolean direct, boolean loopback) {}

    private final PacketFilter filter;
    private final PacketFilter outsideLargeSets;
    private final List<Cidr> approved;
    private final boolean narrow;
    private final List<OpenPort> open = new ArrayList<>();
    private final List<OpenPort> doubtful = new ArrayList<>();
    private final SortedSet<String> evidence = new TreeSet<>();

    ExposedPorts(MemberAccess members, List<Cidr> approved, Policy policy) {
        this.filter = members.filter();
        this.outsideLargeSets = filter.outsideLargeSets();
        this.approved = approved;
        this.narrow = !policy.firewall().adminNetworks().isEmpty();
        List<Integer> publicPorts = policy.firewall().publicPorts();
        for (ListeningSocket socket : filter.allSockets()) {
            if (!publicPorts.contains(socket.port())
                    && (socket.transport() == Transport.TCP || UNPROTECTED.contains(socket.port()))) {
                Service service = new Service(
                        socket.transport(), socket.port(), Clean.line(socket.program(), 20), true, socket.isLocal());
                for (boolean ipv6 : List.of(false, true)) {
                    examine(service, ipv6, rules -> rules.callersByPort(socket, ipv6));
                }
            }
        }
        for (Endpoint member : members.services()) {
            if (!publicPorts.contains(member.port())) {
                examine(
                        new Service(Transport.TCP, member.port(), "member " + member.host(), false, false),
                        member.isIpv6(),
                        rules -> new MemberAccess(rules, members.members()).forwarded(member));
            }
        }
    }

    /** Returns the open ports, in an order that does not depend on the order of the sockets. */
    List<OpenPort> open() {
        return sorted(open);
    }

    List<OpenPort> doubtful() {
        return sorted(doubtful);
    }

    List<String> evidence() {
        return List.copyOf(evidence);
    }

    private static List<OpenPort> sorted(List<OpenPort> ports) {
        return ports.stream()
                .sorted(Comparator.comparing((OpenPort port) -> !port.everybody())
                        .thenComparing(OpenPort::transport)
                        .thenComparingInt(OpenPort::port)
                        .thenComparing(port -> port.untrusted().isIpv6())
                        .thenComparing(OpenPort::service))
                .toList();
    }

    private void examine(Service service, boolean ipv6, Function<PacketFilter, SortedMap<Integer, Answer>> query) {
        SortedMap<Integer, Answer> answers = query.apply(filter);
        AddressSet trusted = AddressSet.of(ipv6, approved);
        Optional<Answer> direct =
                Optional.ofNullable(answers.get(service.port())).filter(answer -> service.direct());
        answers.forEach((port, answer) -> {
            Optional<Integer> through = Optional.of(port).filter(other -> other != service.port() || !service.direct());
            AddressSet covered = through.isEmpty()
                    ? trusted
                    : direct.map(Answer::in).map(trusted::or).orElse(trusted);
            Function<Answer, OpenPort> certain = known -> {
                AddressSet who = known.in().minus(covered);
                return found(
                        service,
                        through,
                        who,
                        through.isEmpty() ? known.rule(who) : who.first().flatMap(known::translation));
            };
            OpenPort sure = certain.apply(answer);
            if ((through.isEmpty() && !service.loopback()) || !answer.in().isEmpty()) {
                evidence.add("%s %d%s over %s: %s"
                        .formatted(
                                service.transport().word(),
                                service.port(),
                                through.map(other -> " through port " + other).orElse(""),
                                ipv6 ? "IPv6" : "IPv4",
                                words(answer.in())));
            }
            AddressSet possible = answer.possible().minus(covered);
            if (counts(sure.untrusted(), 0)) {
                open.add(sure);
            } else if (counts(possible, 0)) {
                // The members of large sets are not known, but their number limits their effect.
                double listed = filter.largeSetShare(ipv6) * (ipv6 ? 8 : 1);
                Answer unlisted =
                        listed == 0 ? answer : query.apply(outsideLargeSets).getOrDefault(port, answer);
                if (share(unlisted.in().minus(covered)) - listed > many(ipv6)) {
                    open.add(certain.apply(unlisted));
                } else if (narrow || counts(unlisted.possible().minus(covered), listed)) {
                    doubtful.add(found(
                            service,
                            through,
                            possible,
                            answer.cause(answer.doubt().minus(covered))));
                }
            }
        });
    }

    private static OpenPort found(Service service, Optional<Integer> through, AddressSet who, Optional<String> rule) {
        return new OpenPort(service.transport(), service.port(), service.owner(), through, who, isMost(who), rule);
    }

    /**
     * Whether these addresses are a finding under the policy.
     *
     * @param more a share of the internet that is added to these addresses
     */
    private boolean counts(AddressSet untrusted, double more) {
        return narrow ? !untrusted.isEmpty() : share(untrusted) + more > many(untrusted.isIpv6());
    }

    static boolean isMost(AddressSet who) {
        return share(who) > many(who.isIpv6());
    }

    private static double share(AddressSet who) {
        return who.share(who.isIpv6() ? INTERNET_IPV6 : INTERNET);
    }

    private static double many(boolean ipv6) {
        return ipv6 ? MANY_IPV6 : MANY;
    }

    private static String words(AddressSet who) {
        if (who.isEmpty()) {
            return "not reachable";
        }
        List<Cidr> networks = who.networks(7);
        return (isMost(who) ? "most of the internet, such as " : "")
                + networks.stream().limit(6).map(Cidr::shortest).collect(Collectors.joining(", "))
                + (networks.size() > 6 ? ", …" : "");
    }
}
