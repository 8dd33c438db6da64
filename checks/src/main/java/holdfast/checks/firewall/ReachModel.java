package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallFile.Entry;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.model.accounts.SourceAddresses;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.PrivateService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Predicts which addresses can connect to a node once its firewall is enabled. It evaluates cluster.fw
 * and host.fw in the order of PVEFW-HOST-IN (pve-firewall, Firewall.pm: enable_host_firewall): the rules of host.fw,
 * those of cluster.fw, the IP set 'management' with the local network, and the input policy. The nftables back end
 * checks the set before the rules, and does not open the migration ports to it.
 *
 * <p>If a rule may or may not match, the worse case is assumed: an ACCEPT does not count, but a DROP does.
 *
 * @param cluster cluster.fw after the fix
 * @param host host.fw
 * @param localNetwork the network that Proxmox VE adds to the set automatically; empty if that is uncertain
 * @param nftables whether the nftables back end is used
 * @param policy the action for traffic that matches no rule
 */
record ReachModel(
        FirewallFile cluster, FirewallFile host, Optional<Cidr> localNetwork, boolean nftables, InputPolicy policy) {

    /** The firewall's decision on a connection. */
    sealed interface Decision {

        /** The connection is allowed. */
        record Allowed() implements Decision {}

        /**
         * A rule or an IP set entry blocks the connection, or may block it.
         *
         * @param by the location and text of that line
         * @param definite whether it definitely blocks the entire source network
         * @param rule empty for an entry of an IP set
         */
        record Blocked(String by, boolean definite, Optional<Rule> rule) implements Decision {
            Blocked(String by, boolean definite) {
                this(by, definite, Optional.empty());
            }

            boolean namesSource() {
                return rule.map(one -> one.parameter("source").isPresent()).orElse(true);
            }

            boolean namesPort() {
                return rule.filter(one ->
                                one.macro().or(() -> one.parameter("dport")).isPresent())
                        .isPresent();
            }
        }

        /** No rule matches, and the input policy blocks the connection. */
        record NoMatch() implements Decision {}
    }

    /** How far a rule matches. The weakest comes first, so that a rule's match is the minimum over its conditions. */
    private enum Fit {
        NOT,
        MAYBE,
        FULLY;

        Fit and(Fit other) {
            return compareTo(other) < 0 ? this : other;
        }
    }

    static final Pattern MANAGEMENT_SET = Pattern.compile("(?:--match-set |@)\\S*management");

    private static final String BLACKLIST = "blacklist";

    /** A longer blacklist is a feed of bans, which would flood a plan and its journal. */
    private static final int MAX_BANS = 40;

    /** Whether the set 'management' opens this port to its members. */
    boolean managed(int port) {
        return managed(port, nftables);
    }

    static boolean managed(int port, boolean nftables) {
        return port == 22
                || port == 8006
                || port == 3128
                || (5900 <= port && port <= 5999)
                || (!nftables && 60_000 <= port && port <= 60_050);
    }

    /** Returns the decision on connections from all addresses of {@code source} to this TCP port. */
    Decision tcp(Cidr source, int port) {
        return decide("tcp", source, port);
    }

    /**
     * Returns the sources that can connect to a port.
     *
     * @param added further entries of the IP set 'management'
     * @param surely false to include those that only may be able to
     */
    SourceAddresses admitted(String protocol, int port, List<Cidr> added, boolean surely) {
        SourceAddresses management = origins(management()).or(SourceAddresses.of(added));
        SourceAddresses managed = protocol.equals("tcp") && managed(port) ? management : SourceAddresses.NONE;
        // Backwards, so that an earlier rule overrides a later one.
        SourceAddresses allowed = policy == InputPolicy.ACCEPT ? SourceAddresses.ALL : managed;
        for (Rule outer : Stream.concat(host.rules().stream(), cluster.rules().stream())
                .toList()
                .reversed()) {
            for (Rule rule : outer.type().equals("group")
                    ? cluster.groups().getOrDefault(outer.action(), List.of()).reversed()
                    : List.of(outer)) {
                Fit fit = traffic(rule, protocol, port).and(certainty(outer)).and(certainty(rule));
                if (fit == Fit.NOT
                        || !rule.type().equals("in")
                        || !rule.action().matches("ACCEPT|DROP|REJECT")) {
                    continue;
                }
                Optional<SourceAddresses> from = isForManagement(rule)
                        ? Optional.of(management)
                        : sources(rule, false)
                                .flatMap(ipv4 -> sources(rule, true).map(ipv6 -> new SourceAddresses(ipv4, ipv6)));
                boolean accepts = rule.action().equals("ACCEPT");
                if ((fit == Fit.FULLY && from.isPresent()) || accepts != surely) {
                    allowed = accepts
                            ? allowed.or(from.orElse(SourceAddresses.ALL))
                            : allowed.minus(from.orElse(SourceAddresses.ALL));
                }
            }
        }
        List<Entry> banned = cluster.sets().getOrDefault(BLACKLIST, List.of());
        return allowed.or(nftables ? managed : SourceAddresses.NONE)
                .minus(banned.size() > MAX_BANS ? SourceAddresses.NONE : origins(banned));
    }

    boolean isForManagement(Rule rule) {
        return rule.parameter("source")
                .filter(source -> source.matches("\\+(dc/)?" + FirewallEdit.MANAGEMENT))
                .isPresent();
    }

    private static SourceAddresses origins(List<Entry> entries) {
        return new SourceAddresses(addresses(entries, false, false), addresses(entries, false, true))
                .minus(new SourceAddresses(addresses(entries, true, false), addresses(entries, true, true)));
    }

    /** Returns the first decision that does not allow a part of the opening. It can change only next to a rule's port. */
    Decision decide(Opening opening) {
        return IntStream.concat(
                        IntStream.of(opening.first(), opening.last()),
                        activeRules().flatMapToInt(ReachModel::ends).flatMap(end -> IntStream.of(end, end + 1)))
                .filter(port -> opening.isFor(opening.protocol(), port))
                .distinct()
                .mapToObj(port -> decide(opening.protocol(), opening.source(), port))
                .filter(decision -> !(decision instanceof Decision.Allowed))
                .findFirst()
                .orElse(new Decision.Allowed());
    }

    /** As {@link #tcp}, for {@code ping} or any protocol of an {@link Opening}. */
    Decision decide(String protocol, Cidr source, int port) {
        boolean managed = protocol.equals("tcp") && managed(port);
        for (Entry entry : cluster.sets().getOrDefault(BLACKLIST, List.of())) {
            if (!entry.excluded() && entry.network().filter(source::overlaps).isPresent()) {
                return new Decision.Blocked(
                        "line %d of cluster.fw (%s in the IP set '%s')"
                                .formatted(entry.line(), entry.text(), BLACKLIST),
                        entry.network().orElseThrow().covers(source));
            }
        }
        if (nftables && managed && inSet(FirewallEdit.MANAGEMENT, source) == Fit.FULLY) {
            return new Decision.Allowed();
        }
        for (Rule rule :
                Stream.concat(host.rules().stream(), cluster.rules().stream()).toList()) {
            Optional<Decision> decision = decide(rule, Fit.FULLY, protocol, source, port);
            if (decision.isPresent()) {
                return decision.get();
            }
        }
        if (managed) {
            if (inSet(FirewallEdit.MANAGEMENT, source) == Fit.FULLY) {
                return new Decision.Allowed();
            }
            Optional<Entry> exclusion = FirewallFile.exclusion(management(), source);
            if (exclusion.isPresent() && policy != InputPolicy.ACCEPT) {
                return new Decision.Blocked(
                        "line %d of cluster.fw (%s in the IP set '%s')"
                                .formatted(
                                        exclusion.get().line(), exclusion.get().text(), FirewallEdit.MANAGEMENT),
                        exclusion.get().network().orElseThrow().covers(source));
            }
        }
        return policy == InputPolicy.ACCEPT ? new Decision.Allowed() : new Decision.NoMatch();
    }

    /** Whether a rule is meant for this port. One that only specifies a source does not cover the service's peers. */
    boolean opens(String protocol, int port) {
        return anyRule(rule -> accepts(rule, protocol, port)
                && (rule.macro().isPresent()
                        || rule.parameter("dport").isPresent()
                        || rule.parameter("source").isEmpty()));
    }

    /** Whether a rule of any action names this port, which shows that the operator has decided on it. */
    boolean names(String protocol, int port) {
        return opens(protocol, port)
                || anyRule(rule -> rule.type().equals("in")
                        && !rule.broken()
                        && traffic(rule, protocol, port) != Fit.NOT
                        && (rule.macro().isPresent() || rule.parameter("dport").isPresent()));
    }

    /** Returns the rules that name this port for certain, which a name from /etc/services does not. */
    Stream<Rule> naming(String protocol, int port) {
        return activeRules()
                .filter(rule -> rule.type().equals("in")
                        && !rule.broken()
                        && traffic(rule, protocol, port) == Fit.FULLY
                        && (rule.macro().isPresent() || rule.parameter("dport").isPresent()));
    }

    /** Returns a rule that blocks some of the opening's sources by their address, even if another rule precedes it. */
    Optional<Rule> ban(Opening opening) {
        return blocking("in")
                .filter(rule -> rule.parameter("source").isPresent() && conditions(rule, opening.source()) != Fit.NOT)
                .filter(rule -> IntStream.concat(IntStream.of(opening.first()), ends(rule))
                        .anyMatch(port -> opening.isFor(opening.protocol(), port)
                                && traffic(rule, opening.protocol(), port) != Fit.NOT))
                .findFirst();
    }

    /** Whether a rule of any action names this IP protocol. */
    boolean namesProtocol(String protocol) {
        return anyRule(rule -> rule.type().equals("in")
                && !rule.broken()
                && rule.macro().or(() -> rule.parameter("proto")).isPresent()
                && other(rule, protocol, 0) != Fit.NOT);
    }

    private boolean anyRule(Predicate<Rule> wanted) {
        return policy == InputPolicy.ACCEPT || activeRules().anyMatch(wanted);
    }

    /** The rules in their order, with the rules of each security group in its place. */
    Stream<Rule> activeRules() {
        return Stream.concat(host.rules().stream(), cluster.rules().stream())
                .flatMap(rule -> rule.type().equals("group")
                        ? cluster.groups().getOrDefault(rule.action(), List.of()).stream()
                        : Stream.of(rule));
    }

    /** Returns the rules that block traffic in this direction. */
    Stream<Rule> blocking(String direction) {
        return activeRules()
                .filter(rule -> rule.type().equals(direction)
                        && !rule.broken()
                        && rule.action().matches("DROP|REJECT"));
    }

    /** Returns the rules that block everything from everywhere, as the last rule of a file often does. */
    Stream<Rule> catchAlls() {
        return blocking("in")
                .filter(rule -> rule.macro().isEmpty()
                        && Stream.of("proto", "source")
                                .allMatch(key -> rule.parameter(key).isEmpty()));
    }

    /** Returns the line of the files from which the kernel's rule for an open port was generated. */
    Optional<Rule> origin(OpenPort open) {
        String loaded =
                open.rule().filter(rule -> open.through().isEmpty()).orElse("").replace("\"", "");
        return activeRules()
                .filter(rule -> nftables
                        ? loaded.endsWith("accept")
                        : loaded.startsWith(rule.group()
                                .map(name -> "-A GROUP-" + name + "-IN ")
                                .orElse("-A PVEFW-HOST-IN ")))
                .filter(rule -> rule.parameter("iface")
                        .map(link -> loaded.contains(" " + link + " "))
                        .orElse(!loaded.contains(" -i ")))
                .filter(rule -> MANAGEMENT_SET.matcher(loaded).find()
                        == rule.parameter("source").orElse("").contains("management"))
                .filter(rule -> accepts(rule, open.transport().word(), open.port()))
                .filter(rule -> open.untrusted()
                        .first()
                        .filter(source -> conditions(rule, Cidr.of(source)) != Fit.NOT)
                        .isPresent())
                .findFirst();
    }

    static boolean accepts(Rule rule, String protocol, int port) {
        return rule.type().equals("in")
                && rule.action().equals("ACCEPT")
                && !rule.broken()
                && traffic(rule, protocol, port) != Fit.NOT;
    }

    private static Fit traffic(Rule rule, String protocol, int port) {
        return switch (protocol) {
            case "tcp" -> traffic(rule, port);
            case "udp" -> udp(rule, port);
            case "ping" -> ping(rule);
            default -> other(rule, protocol, port);
        };
    }

    private static Fit other(Rule rule, String protocol, int port) {
        if (rule.macro().isPresent()) {
            return Macros.protocols(rule.macro().get()).contains(protocol) ? Fit.FULLY : Fit.NOT;
        }
        String named = rule.parameter("proto").orElse(protocol).toLowerCase(Locale.ROOT);
        return PrivateService.canonical(named).equals(protocol)
                ? rule.parameter("dport").map(ports -> ports(ports, port)).orElse(Fit.FULLY)
                : Fit.NOT;
    }

    private static Fit ping(Rule rule) {
        String protocol = rule.macro().or(() -> rule.parameter("proto")).orElse("ping");
        // An ICMP protocol belongs to one address family, and may be limited to other types.
        return protocol.equalsIgnoreCase("ping") && rule.parameter("dport").isEmpty()
                ? Fit.FULLY
                : protocol.contains("icmp") ? Fit.MAYBE : Fit.NOT;
    }

    private static Fit udp(Rule rule, int port) {
        if (rule.macro().isPresent()) {
            return Macros.udp(rule.macro().get()).stream().anyMatch(span -> span.contains(port)) ? Fit.FULLY : Fit.NOT;
        }
        Fit fit = rule.parameter("dport").map(ports -> ports(ports, port)).orElse(Fit.FULLY);
        return switch (rule.parameter("proto").orElse("")) {
            case "" -> rule.parameter("dport").isPresent() ? fit.and(Fit.MAYBE) : fit;
            case "udp", "17" -> fit;
            default -> Fit.NOT;
        };
    }

    private Optional<Decision> decide(Rule rule, Fit outerFit, String protocol, Cidr source, int port) {
        if (rule.type().equals("group")) {
            Fit through = outerFit.and(rule.parameter("iface").isPresent() ? Fit.MAYBE : Fit.FULLY);
            for (Rule inner : cluster.groups().getOrDefault(rule.action(), List.of())) {
                if (!inner.type().equals("group")) {
                    Optional<Decision> decision = decide(inner, through, protocol, source, port);
                    if (decision.isPresent()) {
                        return decision;
                    }
                }
            }
            return Optional.empty();
        }
        if (!rule.type().equals("in")) {
            return Optional.empty();
        }
        Fit fit = outerFit.and(conditions(rule, source)).and(traffic(rule, protocol, port));
        return switch (rule.action()) {
            case "ACCEPT" -> fit == Fit.FULLY ? Optional.of(new Decision.Allowed()) : Optional.empty();
            case "DROP", "REJECT" ->
                fit == Fit.NOT
                        ? Optional.empty()
                        : Optional.of(new Decision.Blocked(rule.where(), fit == Fit.FULLY, Optional.of(rule)));
            // Proxmox VE skips a rule with an unknown action.
            default -> Optional.empty();
        };
    }

    private static Fit certainty(Rule rule) {
        return rule.broken()
                        || Stream.of("iface", "dest", "sport", "icmp-type")
                                .anyMatch(condition -> rule.parameter(condition).isPresent())
                ? Fit.MAYBE
                : Fit.FULLY;
    }

    private Fit conditions(Rule rule, Cidr source) {
        return certainty(rule)
                .and(rule.parameter("source").map(from -> from(from, source)).orElse(Fit.FULLY));
    }

    private Fit from(String reference, Cidr source) {
        if (reference.startsWith("+")) {
            return cluster.setName(reference).map(name -> inSet(name, source)).orElse(Fit.MAYBE);
        }
        Optional<Cidr> alias = cluster.alias(reference);
        if (alias.isPresent()) {
            return fit(List.of(alias.get()), source);
        }
        List<Cidr> networks = new ArrayList<>();
        for (String item : reference.split(",", -1)) {
            Optional<List<Cidr>> read = networks(item);
            if (read.isEmpty()) {
                return Fit.MAYBE;
            }
            networks.addAll(read.get());
        }
        return fit(networks, source);
    }

    /** Parses a network or a range. */
    private static Optional<List<Cidr>> networks(String item) {
        String[] ends = item.split("-", -1);
        return ends.length == 2
                ? Cidr.range(ends[0], ends[1])
                : Cidr.parse(item).map(List::of);
    }

    private static Fit fit(List<Cidr> networks, Cidr source) {
        return networks.stream().anyMatch(network -> network.covers(source))
                ? Fit.FULLY
                : networks.stream().anyMatch(network -> network.overlaps(source)) ? Fit.MAYBE : Fit.NOT;
    }

    private Fit inSet(String name, Cidr source) {
        List<Entry> entries = name.equals(FirewallEdit.MANAGEMENT)
                ? management()
                : cluster.sets().getOrDefault(name, List.of());
        Fit fit = fit(
                entries.stream()
                        .filter(entry -> !entry.excluded())
                        .flatMap(entry -> entry.network().stream())
                        .toList(),
                source);
        return FirewallFile.exclusion(entries, source).isPresent() ? fit.and(Fit.MAYBE) : fit;
    }

    /** Returns the set as it is loaded into the kernel: Proxmox VE adds the node's local network. */
    private List<Entry> management() {
        List<Entry> entries = new ArrayList<>(cluster.sets().getOrDefault(FirewallEdit.MANAGEMENT, List.of()));
        localNetwork.ifPresent(network -> entries.add(new Entry(0, network.shortest(), false, Optional.of(network))));
        return entries;
    }

    static boolean matchesPort(Rule rule, int port) {
        return traffic(rule, port) != Fit.NOT;
    }

    /** Returns the addresses of one family that a rule's source names; empty if they cannot be resolved. */
    Optional<AddressSet> sources(Rule rule, boolean ipv6) {
        if (rule.parameter("source").isEmpty()) {
            return Optional.of(AddressSet.all(ipv6));
        }
        String reference = rule.parameter("source").get();
        if (reference.startsWith("+")) {
            return cluster.setName(reference)
                    .map(name -> cluster.sets().getOrDefault(name, List.of()))
                    .map(entries -> addresses(entries, false, ipv6).minus(addresses(entries, true, ipv6)));
        }
        List<Cidr> networks = cluster.alias(reference)
                .map(List::of)
                .orElseGet(() -> Stream.of(reference.split(","))
                        .flatMap(item -> networks(item).orElse(List.of()).stream())
                        .toList());
        return networks.isEmpty() ? Optional.empty() : Optional.of(AddressSet.of(ipv6, networks));
    }

    private static AddressSet addresses(List<Entry> entries, boolean excluded, boolean ipv6) {
        return AddressSet.of(
                ipv6,
                entries.stream()
                        .filter(entry -> entry.excluded() == excluded)
                        .flatMap(entry -> entry.network().stream())
                        .toList());
    }

    /** Whether a rule opens only TCP ports that the set 'management' also opens. */
    boolean opensOnlyManagedPorts(Rule rule) {
        boolean named = rule.macro().isPresent() || rule.parameter("dport").isPresent();
        boolean opensMoreThanTcp = rule.macro()
                .filter(macro ->
                        !Macros.udp(macro).isEmpty() || !Macros.protocols(macro).isEmpty())
                .isPresent();
        if (!named || opensMoreThanTcp) {
            return false;
        }
        // The result can change only at the boundaries of the rule's port ranges and of the set's.
        return ends(rule)
                .flatMap(end -> IntStream.of(end - 1, end, end + 1))
                .filter(port -> 0 < port && port <= 65_535)
                .noneMatch(port -> !managed(port) && matchesPort(rule, port));
    }

    static IntStream ends(Rule rule) {
        IntStream ends = NUMBER.matcher(rule.parameter("dport").orElse(""))
                .results()
                .mapToInt(end -> Integer.parseInt(end.group()));
        IntStream spans = rule.macro().stream()
                .flatMap(macro ->
                        Stream.concat(Macros.tcp(macro).orElse(List.of()).stream(), Macros.udp(macro).stream()))
                .flatMapToInt(ports -> IntStream.of(ports.first(), ports.last()));
        return IntStream.concat(
                IntStream.concat(ends, spans), MANAGED_ENDS.stream().mapToInt(end -> end));
    }

    private static final Pattern NUMBER = Pattern.compile("\\d{1,5}");
    private static final List<Integer> MANAGED_ENDS = List.of(1, 22, 3128, 5900, 5999, 8006, 60_000, 60_050, 65_535);

    /** Returns how far a rule matches this TCP port. */
    private static Fit traffic(Rule rule, int port) {
        Map<String, String> parameters = rule.parameters();
        if (rule.macro().isPresent()) {
            Fit fit = Macros.tcp(rule.macro().get())
                    .map(ports -> ports.stream().anyMatch(span -> span.contains(port)) ? Fit.FULLY : Fit.NOT)
                    .orElse(Fit.MAYBE);
            // A macro defines its own protocol and ports, and Proxmox VE rejects additional ones.
            return parameters.containsKey("dport") || parameters.containsKey("proto") ? fit.and(Fit.MAYBE) : fit;
        }
        String protocol = parameters.getOrDefault("proto", "");
        return switch (protocol) {
            // Proxmox VE skips a rule that has a port but no protocol.
            case "" -> parameters.containsKey("dport") ? Fit.MAYBE : Fit.FULLY;
            case "tcp", "6" ->
                parameters.containsKey("dport") ? ports(parameters.getOrDefault("dport", ""), port) : Fit.FULLY;
            case "udp", "icmp", "icmpv6", "ipv6-icmp", "igmp", "gre", "esp", "ah", "ospf", "sctp", "udplite", "dccp" ->
                Fit.NOT;
            default -> protocol.matches("[1-9]\\d*|vrrp") ? Fit.NOT : Fit.MAYBE;
        };
    }

    private static Fit ports(String list, int port) {
        Fit fit = Fit.NOT;
        for (String item : list.split(",", -1)) {
            if (item.matches("\\d{5,}") && (item.length() > 5 || Integer.parseInt(item) > 65_535)) {
                // Not a valid port: Proxmox VE skips the entire rule.
                return Fit.MAYBE;
            } else if (item.matches("\\d{1,5}")) {
                fit = Integer.parseInt(item) == port ? Fit.FULLY : fit;
            } else if (item.matches("\\d{1,5}:\\d{1,5}")) {
                String[] ends = item.split(":");
                fit = new Macros.Ports(Integer.parseInt(ends[0]), Integer.parseInt(ends[1])).contains(port)
                        ? Fit.FULLY
                        : fit;
            } else if (item.equals("ssh")) {
                fit = port == 22 ? Fit.FULLY : fit;
            } else if (port != 22 && port != 8006 && fit == Fit.NOT) {
                // A name from /etc/services. None of them is 8006, and only ssh is 22.
                fit = Fit.MAYBE;
            }
        }
        return fit;
    }
}
