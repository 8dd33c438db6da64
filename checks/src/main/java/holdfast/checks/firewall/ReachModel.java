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
 * <p>For example, a node uses the iptables back end and the input policy DROP. Its host.fw has
 * {@code IN DROP -source 10.0.0.9}, and the set 'management' has 10.0.0.0/24. For TCP port 22, the decision is
 * {@code Allowed} for 10.0.0.5, and {@code NoMatch} for 192.0.2.1. For all of 10.0.0.0/24 it is {@code Blocked}, but
 * not {@code definite}, because the rule matches only a part of that network.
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
                return rule.filter(ReachModel::hasPorts).isPresent();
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
     * Returns the sources that can certainly connect to a port.
     *
     * @param added further entries of the IP set 'management'
     */
    SourceAddresses certainlyAdmitted(String protocol, int port, List<Cidr> added) {
        return admitted(protocol, port, added, Fit.FULLY);
    }

    /** As {@link #certainlyAdmitted}, with the sources that only may be able to connect. */
    SourceAddresses possiblyAdmitted(String protocol, int port, List<Cidr> added) {
        return admitted(protocol, port, added, Fit.MAYBE);
    }

    private SourceAddresses admitted(String protocol, int port, List<Cidr> added, Fit required) {
        SourceAddresses management = origins(management()).or(SourceAddresses.of(added));
        SourceAddresses managed = protocol.equals("tcp") && managed(port) ? management : SourceAddresses.NONE;
        // Backwards, so that an earlier rule overrides a later one.
        SourceAddresses allowed = policy == InputPolicy.ACCEPT ? SourceAddresses.ALL : managed;
        for (Rule outer : fileRules().reversed()) {
            for (Rule rule : expanded(outer).reversed()) {
                Fit fit = trafficFit(rule, protocol, port)
                        .and(conditionFit(outer))
                        .and(conditionFit(rule));
                if (fit == Fit.NOT
                        || !rule.type().equals("in")
                        || !rule.action().matches("ACCEPT|DROP|REJECT")) {
                    continue;
                }
                Optional<SourceAddresses> named = isForManagement(rule) ? Optional.of(management) : sources(rule);
                SourceAddresses matched = named.orElse(SourceAddresses.ALL);
                boolean isCertain = fit == Fit.FULLY && named.isPresent();
                boolean accepts = rule.action().equals("ACCEPT");
                if (accepts && (isCertain || required == Fit.MAYBE)) {
                    allowed = allowed.or(matched);
                } else if (!accepts && (isCertain || required == Fit.FULLY)) {
                    allowed = allowed.minus(matched);
                }
            }
        }
        List<Entry> banned = cluster.sets().getOrDefault(BLACKLIST, List.of());
        return allowed.or(nftables ? managed : SourceAddresses.NONE)
                .minus(banned.size() > MAX_BANS ? SourceAddresses.NONE : origins(banned));
    }

    /** The rules of host.fw, and then those of cluster.fw. */
    private List<Rule> fileRules() {
        return Stream.concat(host.rules().stream(), cluster.rules().stream()).toList();
    }

    /** Returns the rules of the security group that a rule refers to, or else the rule itself. */
    private List<Rule> expanded(Rule rule) {
        return rule.type().equals("group") ? cluster.groups().getOrDefault(rule.action(), List.of()) : List.of(rule);
    }

    boolean isForManagement(Rule rule) {
        return rule.parameter("source")
                .filter(source -> source.matches("\\+(dc/)?" + FirewallEdit.MANAGEMENT))
                .isPresent();
    }

    private static SourceAddresses origins(List<Entry> entries) {
        return new SourceAddresses(addresses(entries, /* ipv6= */ false), addresses(entries, /* ipv6= */ true));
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
                return blockedBy(entry, BLACKLIST, source);
            }
        }
        if (nftables && managed && inSet(FirewallEdit.MANAGEMENT, source) == Fit.FULLY) {
            return new Decision.Allowed();
        }
        for (Rule rule : fileRules()) {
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
                return blockedBy(exclusion.get(), FirewallEdit.MANAGEMENT, source);
            }
        }
        return policy == InputPolicy.ACCEPT ? new Decision.Allowed() : new Decision.NoMatch();
    }

    private static Decision blockedBy(Entry entry, String set, Cidr source) {
        String where = "line %d of cluster.fw (%s in the IP set '%s')".formatted(entry.line(), entry.text(), set);
        return new Decision.Blocked(where, entry.network().orElseThrow().covers(source));
    }

    /** Whether a rule is meant for this port. One that only specifies a source does not cover the service's peers. */
    boolean opens(String protocol, int port) {
        return anyRule(rule -> accepts(rule, protocol, port)
                && (hasPorts(rule) || rule.parameter("source").isEmpty()));
    }

    /** Whether a rule of any action names this port, which shows that the operator has decided on it. */
    boolean names(String protocol, int port) {
        return opens(protocol, port)
                || anyRule(rule -> rule.type().equals("in")
                        && !rule.broken()
                        && trafficFit(rule, protocol, port) != Fit.NOT
                        && hasPorts(rule));
    }

    /** Returns the rules that name this port for certain, which a name from /etc/services does not. */
    Stream<Rule> naming(String protocol, int port) {
        return activeRules()
                .filter(rule -> rule.type().equals("in")
                        && !rule.broken()
                        && trafficFit(rule, protocol, port) == Fit.FULLY
                        && hasPorts(rule));
    }

    /** Returns a rule that blocks some of the opening's sources by their address, even if another rule precedes it. */
    Optional<Rule> ban(Opening opening) {
        return blocking("in")
                .filter(rule -> rule.parameter("source").isPresent() && sourceFit(rule, opening.source()) != Fit.NOT)
                .filter(rule -> IntStream.concat(IntStream.of(opening.first()), ends(rule))
                        .anyMatch(port -> opening.isFor(opening.protocol(), port)
                                && trafficFit(rule, opening.protocol(), port) != Fit.NOT))
                .findFirst();
    }

    /** Whether a rule of any action names this IP protocol. */
    boolean namesProtocol(String protocol) {
        return anyRule(rule -> rule.type().equals("in")
                && !rule.broken()
                && rule.macro().or(() -> rule.parameter("proto")).isPresent()
                && protocolFit(rule, protocol, 0) != Fit.NOT);
    }

    private boolean anyRule(Predicate<Rule> wanted) {
        return policy == InputPolicy.ACCEPT || activeRules().anyMatch(wanted);
    }

    private static boolean hasPorts(Rule rule) {
        return rule.macro().isPresent() || rule.parameter("dport").isPresent();
    }

    /** The rules in their order, with the rules of each security group in its place. */
    Stream<Rule> activeRules() {
        return fileRules().stream().flatMap(rule -> expanded(rule).stream());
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
                open.rule().filter(_ -> open.through().isEmpty()).orElse("").replace("\"", "");
        return activeRules()
                .filter(rule -> mayGenerate(rule, loaded))
                .filter(rule -> accepts(rule, open.transport().word(), open.port()))
                .filter(rule -> open.untrusted()
                        .first()
                        .filter(source -> sourceFit(rule, Cidr.of(source)) != Fit.NOT)
                        .isPresent())
                .findFirst();
    }

    /** Whether a rule in the kernel has the chain, the interface and the IP set that this line would give it. */
    private boolean mayGenerate(Rule rule, String loaded) {
        String chain = rule.group().map(name -> "-A GROUP-" + name + "-IN ").orElse("-A PVEFW-HOST-IN ");
        boolean matchesChain = nftables ? loaded.endsWith("accept") : loaded.startsWith(chain);
        boolean matchesInterface = rule.parameter("iface")
                .map(link -> loaded.contains(" " + link + " "))
                .orElse(!loaded.contains(" -i "));
        boolean usesManagement = rule.parameter("source").orElse("").contains("management");
        return matchesChain
                && matchesInterface
                && MANAGEMENT_SET.matcher(loaded).find() == usesManagement;
    }

    static boolean accepts(Rule rule, String protocol, int port) {
        return rule.type().equals("in")
                && rule.action().equals("ACCEPT")
                && !rule.broken()
                && trafficFit(rule, protocol, port) != Fit.NOT;
    }

    private static Fit trafficFit(Rule rule, String protocol, int port) {
        return switch (protocol) {
            case "tcp" -> tcpFit(rule, port);
            case "udp" -> udpFit(rule, port);
            case "ping" -> pingFit(rule);
            default -> protocolFit(rule, protocol, port);
        };
    }

    private static Fit protocolFit(Rule rule, String protocol, int port) {
        if (rule.macro().isPresent()) {
            return Macros.protocols(rule.macro().get()).contains(protocol) ? Fit.FULLY : Fit.NOT;
        }
        String named = rule.parameter("proto").orElse(protocol).toLowerCase(Locale.ROOT);
        return PrivateService.canonical(named).equals(protocol)
                ? rule.parameter("dport").map(ports -> portFit(ports, port)).orElse(Fit.FULLY)
                : Fit.NOT;
    }

    private static Fit pingFit(Rule rule) {
        String protocol = rule.macro().or(() -> rule.parameter("proto")).orElse("ping");
        if (protocol.equalsIgnoreCase("ping") && rule.parameter("dport").isEmpty()) {
            return Fit.FULLY;
        }
        // An ICMP protocol belongs to one address family, and may be limited to other types.
        return protocol.contains("icmp") ? Fit.MAYBE : Fit.NOT;
    }

    private static Fit udpFit(Rule rule, int port) {
        if (rule.macro().isPresent()) {
            return Macros.udp(rule.macro().get()).stream().anyMatch(span -> span.contains(port)) ? Fit.FULLY : Fit.NOT;
        }
        Fit fit = rule.parameter("dport").map(ports -> portFit(ports, port)).orElse(Fit.FULLY);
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
        Fit fit = outerFit.and(sourceFit(rule, source)).and(trafficFit(rule, protocol, port));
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

    private static Fit conditionFit(Rule rule) {
        return rule.broken()
                        || Stream.of("iface", "dest", "sport", "icmp-type")
                                .anyMatch(condition -> rule.parameter(condition).isPresent())
                ? Fit.MAYBE
                : Fit.FULLY;
    }

    private Fit sourceFit(Rule rule, Cidr source) {
        return conditionFit(rule)
                .and(rule.parameter("source")
                        .map(from -> referenceFit(from, source))
                        .orElse(Fit.FULLY));
    }

    private Fit referenceFit(String reference, Cidr source) {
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
        if (networks.stream().anyMatch(network -> network.covers(source))) {
            return Fit.FULLY;
        }
        return networks.stream().anyMatch(network -> network.overlaps(source)) ? Fit.MAYBE : Fit.NOT;
    }

    private Fit inSet(String name, Cidr source) {
        List<Entry> entries = name.equals(FirewallEdit.MANAGEMENT)
                ? management()
                : cluster.sets().getOrDefault(name, List.of());
        Fit fit = fit(networksOf(entries, entry -> !entry.excluded()), source);
        return FirewallFile.exclusion(entries, source).isPresent() ? fit.and(Fit.MAYBE) : fit;
    }

    /** Returns the set as it is loaded into the kernel: Proxmox VE adds the node's local network. */
    private List<Entry> management() {
        List<Entry> entries = new ArrayList<>(cluster.sets().getOrDefault(FirewallEdit.MANAGEMENT, List.of()));
        localNetwork.ifPresent(network -> entries.add(new Entry(0, network.shortest(), false, Optional.of(network))));
        return entries;
    }

    static boolean matchesPort(Rule rule, int port) {
        return tcpFit(rule, port) != Fit.NOT;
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
                    .map(entries -> addresses(entries, ipv6));
        }
        List<Cidr> networks = cluster.alias(reference)
                .map(List::of)
                .orElseGet(() -> Stream.of(reference.split(","))
                        .flatMap(item -> networks(item).orElse(List.of()).stream())
                        .toList());
        return networks.isEmpty() ? Optional.empty() : Optional.of(AddressSet.of(ipv6, networks));
    }

    private Optional<SourceAddresses> sources(Rule rule) {
        Optional<AddressSet> ipv4 = sources(rule, /* ipv6= */ false);
        return ipv4.flatMap(known -> sources(rule, /* ipv6= */ true).map(ipv6 -> new SourceAddresses(known, ipv6)));
    }

    /** Returns the addresses of an IP set, without those that it excludes. */
    private static AddressSet addresses(List<Entry> entries, boolean ipv6) {
        AddressSet included = AddressSet.of(ipv6, networksOf(entries, entry -> !entry.excluded()));
        return included.minus(AddressSet.of(ipv6, networksOf(entries, Entry::excluded)));
    }

    private static List<Cidr> networksOf(List<Entry> entries, Predicate<Entry> wanted) {
        return entries.stream()
                .filter(wanted)
                .flatMap(entry -> entry.network().stream())
                .toList();
    }

    /** Whether a rule opens only TCP ports that the set 'management' also opens. */
    boolean opensOnlyManagedPorts(Rule rule) {

        boolean opensMoreThanTcp = rule.macro()
                .filter(macro ->
                        !Macros.udp(macro).isEmpty() || !Macros.protocols(macro).isEmpty())
                .isPresent();
        if (!hasPorts(rule) || opensMoreThanTcp) {
            return false;
        }
        // The result can change only at the boundaries of the rule's port ranges and of the set's.
        return ends(rule)
                .flatMap(end -> IntStream.of(end - 1, end, end + 1))
                .filter(port -> 0 < port && port <= 65_535)
                .noneMatch(port -> !managed(port) && matchesPort(rule, port));
    }

    /** Returns the first and the last port of each of the rule's ranges, and of those of the set 'management'. */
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
    private static Fit tcpFit(Rule rule, int port) {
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
                parameters.containsKey("dport") ? portFit(parameters.getOrDefault("dport", ""), port) : Fit.FULLY;
            case "udp", "icmp", "icmpv6", "ipv6-icmp", "igmp", "gre", "esp", "ah", "ospf", "sctp", "udplite", "dccp" ->
                Fit.NOT;
            default -> protocol.matches("[1-9]\\d*|vrrp") ? Fit.NOT : Fit.MAYBE;
        };
    }

    private static Fit portFit(String list, int port) {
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
