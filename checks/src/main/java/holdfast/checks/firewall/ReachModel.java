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
                return rule.map(one -> one.has("source")).orElse(true);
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

        Fit or(Fit other) {
            return compareTo(other) > 0 ? this : other;
        }
    }

    static final Pattern MANAGEMENT_SET = Pattern.compile("(?:--match-set |@)\\S*management");

    private static final String BLACKLIST = "blacklist";
    private static final int SSH = 22;
    private static final int API = 8006;
    private static final int SPICE = 3128;
    private static final Macros.Ports CONSOLES = new Macros.Ports(5900, 5999);
    private static final Macros.Ports MIGRATION = new Macros.Ports(60_000, 60_050);
    private static final int MAX_PORT = 65_535;

    /** The first and the last port of each range that the set 'management' opens, and of all ports. */
    private static final List<Integer> MANAGEMENT_BOUNDARIES = List.of(
            1, SSH, SPICE, CONSOLES.first(), CONSOLES.last(), API, MIGRATION.first(), MIGRATION.last(), MAX_PORT);

    private static final Pattern NUMBER = Pattern.compile("\\d{1,5}");

    /** A longer blacklist is a feed of bans, which would flood a plan and its journal. */
    private static final int MAX_BANS = 40;

    /** Whether the set 'management' opens this port to its members. */
    boolean isManagementPort(int port) {
        return isManagementPort(port, nftables);
    }

    static boolean isManagementPort(int port, boolean nftables) {
        if (MIGRATION.contains(port)) {
            return !nftables;
        }
        return port == SSH || port == API || port == SPICE || CONSOLES.contains(port);
    }

    /** Returns the decision on connections from all addresses of {@code source} to this TCP port. */
    Decision tcp(Cidr source, int port) {
        return decide("tcp", source, port);
    }

    boolean allowsTcp(Cidr source, int port) {
        return tcp(source, port) instanceof Decision.Allowed;
    }

    boolean allows(Opening opening) {
        return decide(opening) instanceof Decision.Allowed;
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

    /**
     * Applies the rules backwards, so that an earlier rule overrides a later one.
     *
     * @param required {@code FULLY} assumes the worse case for a rule that may match, and {@code MAYBE} the better one
     */
    private SourceAddresses admitted(String protocol, int port, List<Cidr> added, Fit required) {
        SourceAddresses management = addressesOf(management()).or(SourceAddresses.of(added));
        SourceAddresses bySet = protocol.equals("tcp") && isManagementPort(port) ? management : SourceAddresses.NONE;
        SourceAddresses allowed = policy == InputPolicy.ACCEPT ? SourceAddresses.ALL : bySet;
        for (Rule outer : fileRules().reversed()) {
            for (Rule rule : expanded(outer).reversed()) {
                Fit fit = trafficFit(rule, protocol, port)
                        .and(conditionFit(outer))
                        .and(conditionFit(rule));
                if (fit == Fit.NOT || !rule.isIncoming()) {
                    continue;
                }
                Optional<SourceAddresses> named = isForManagement(rule) ? Optional.of(management) : sources(rule);
                SourceAddresses matched = named.orElse(SourceAddresses.ALL);
                boolean isCertain = fit == Fit.FULLY && named.isPresent();
                if (rule.accepts() && (isCertain || required == Fit.MAYBE)) {
                    allowed = allowed.or(matched);
                } else if (rule.blocks() && (isCertain || required == Fit.FULLY)) {
                    allowed = allowed.minus(matched);
                }
            }
        }
        SourceAddresses beforeRules = nftables ? bySet : SourceAddresses.NONE;
        List<Entry> bans = cluster.sets().getOrDefault(BLACKLIST, List.of());
        SourceAddresses banned = bans.size() > MAX_BANS ? SourceAddresses.NONE : addressesOf(bans);
        return allowed.or(beforeRules).minus(banned);
    }

    /** The rules of host.fw, and then those of cluster.fw. */
    private List<Rule> fileRules() {
        return Stream.concat(host.rules().stream(), cluster.rules().stream()).toList();
    }

    /** Returns the rules of the security group that a rule refers to, or else the rule itself. */
    private List<Rule> expanded(Rule rule) {
        return rule.refersToGroup() ? cluster.groups().getOrDefault(rule.action(), List.of()) : List.of(rule);
    }

    boolean isForManagement(Rule rule) {
        return rule.parameter("source")
                .filter(source -> source.matches("\\+(dc/)?" + FirewallEdit.MANAGEMENT))
                .isPresent();
    }

    private static SourceAddresses addressesOf(List<Entry> entries) {
        return new SourceAddresses(addresses(entries, /* ipv6= */ false), addresses(entries, /* ipv6= */ true));
    }

    /** Returns the first decision that does not allow a part of the opening. It can change only next to a rule's port. */
    Decision decide(Opening opening) {
        IntStream nextToRules =
                activeRules().flatMapToInt(ReachModel::portBoundaries).flatMap(end -> IntStream.of(end, end + 1));
        return IntStream.concat(IntStream.of(opening.first(), opening.last()), nextToRules)
                .filter(port -> opening.isFor(opening.protocol(), port))
                .distinct()
                .mapToObj(port -> decide(opening.protocol(), opening.source(), port))
                .filter(decision -> !(decision instanceof Decision.Allowed))
                .findFirst()
                .orElse(new Decision.Allowed());
    }

    /** As {@link #tcp}, for {@code ping} or any protocol of an {@link Opening}. */
    Decision decide(String protocol, Cidr source, int port) {
        boolean isOpenToSet = protocol.equals("tcp") && isManagementPort(port);
        for (Entry entry : cluster.sets().getOrDefault(BLACKLIST, List.of())) {
            if (!entry.excluded() && entry.network().filter(source::overlaps).isPresent()) {
                return blockedBy(entry, BLACKLIST, source);
            }
        }
        if (nftables && isOpenToSet && inSet(FirewallEdit.MANAGEMENT, source) == Fit.FULLY) {
            return new Decision.Allowed();
        }
        for (Rule rule : fileRules()) {
            Optional<Decision> decision = decideByLine(rule, protocol, source, port);
            if (decision.isPresent()) {
                return decision.get();
            }
        }
        if (isOpenToSet) {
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
        return anyRule(rule -> accepts(rule, protocol, port) && (hasPorts(rule) || !rule.has("source")));
    }

    /** Whether a rule of any action names this port, which shows that the operator has decided on it. */
    boolean decidesOn(String protocol, int port) {
        return opens(protocol, port)
                || anyRule(rule ->
                        isLoadedForInput(rule) && trafficFit(rule, protocol, port) != Fit.NOT && hasPorts(rule));
    }

    /** Returns the rules that name this port for certain, which a name from /etc/services does not. */
    Stream<Rule> rulesForPort(String protocol, int port) {
        return activeRules()
                .filter(rule ->
                        isLoadedForInput(rule) && trafficFit(rule, protocol, port) == Fit.FULLY && hasPorts(rule));
    }

    /** Returns a rule that blocks some of the opening's sources by their address, even if another rule precedes it. */
    Optional<Rule> ban(Opening opening) {
        return blocking("in")
                .filter(rule -> rule.has("source") && sourceFit(rule, opening.source()) != Fit.NOT)
                .filter(rule -> mayMatchPortOf(rule, opening))
                .findFirst();
    }

    /** A rule's match can change only at the boundaries of its own port ranges. */
    private static boolean mayMatchPortOf(Rule rule, Opening opening) {
        String protocol = opening.protocol();
        return IntStream.concat(IntStream.of(opening.first()), portBoundaries(rule))
                .anyMatch(port -> opening.isFor(protocol, port) && trafficFit(rule, protocol, port) != Fit.NOT);
    }

    /** Whether a rule of any action names this IP protocol. */
    boolean decidesOnProtocol(String protocol) {
        return anyRule(rule -> isLoadedForInput(rule)
                && (rule.macro().isPresent() || rule.has("proto"))
                && protocolFit(rule, protocol, 0) != Fit.NOT);
    }

    /** The input policy ACCEPT counts as a rule for every port. */
    private boolean anyRule(Predicate<Rule> wanted) {
        return policy == InputPolicy.ACCEPT || activeRules().anyMatch(wanted);
    }

    private static boolean isLoadedForInput(Rule rule) {
        return rule.isIncoming() && !rule.broken();
    }

    private static boolean hasPorts(Rule rule) {
        return rule.macro().isPresent() || rule.has("dport");
    }

    /** The rules in their order, with the rules of each security group in its place. */
    Stream<Rule> activeRules() {
        return fileRules().stream().flatMap(rule -> expanded(rule).stream());
    }

    /** Returns the rules that block traffic in this direction. */
    Stream<Rule> blocking(String direction) {
        return activeRules().filter(rule -> rule.type().equals(direction) && !rule.broken() && rule.blocks());
    }

    /** Returns the rules that block everything from everywhere, as the last rule of a file often does. */
    Stream<Rule> catchAlls() {
        return blocking("in")
                .filter(rule ->
                        rule.macro().isEmpty() && Stream.of("proto", "source").noneMatch(rule::has));
    }

    /** Returns the line of the files from which the kernel's rule for an open port was generated. */
    Optional<Rule> origin(OpenPort open) {
        // The rule of a redirected port is a NAT rule, which no line generates.
        if (open.through().isPresent() || open.rule().isEmpty()) {
            return Optional.empty();
        }
        String loaded = open.rule().get().replace("\"", "");
        return activeRules()
                .filter(rule -> mayGenerate(rule, loaded))
                .filter(rule -> accepts(rule, open.transport().word(), open.port()))
                .filter(rule -> mayMatchFirstOf(rule, open.untrusted()))
                .findFirst();
    }

    private boolean mayMatchFirstOf(Rule rule, AddressSet sources) {
        Optional<Cidr> first = sources.first().map(Cidr::of);
        return first.isPresent() && sourceFit(rule, first.get()) != Fit.NOT;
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
        return isLoadedForInput(rule) && rule.accepts() && trafficFit(rule, protocol, port) != Fit.NOT;
    }

    /** As {@link #accepts}, for any one of the ports of an opening. */
    static boolean acceptsPortOf(Rule rule, Opening opening) {
        return isLoadedForInput(rule) && rule.accepts() && mayMatchPortOf(rule, opening);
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
        if (protocol.equalsIgnoreCase("ping") && !rule.has("dport")) {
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
            case "" -> rule.has("dport") ? fit.and(Fit.MAYBE) : fit;
            case "udp", "17" -> fit;
            default -> Fit.NOT;
        };
    }

    /** Returns the decision of a rule, or of the security group that it refers to; empty if the next rule decides. */
    private Optional<Decision> decideByLine(Rule line, String protocol, Cidr source, int port) {
        Fit groupFit = line.refersToGroup() && line.has("iface") ? Fit.MAYBE : Fit.FULLY;
        for (Rule rule : expanded(line)) {
            Optional<Decision> decision = decideByRule(rule, groupFit, protocol, source, port);
            if (decision.isPresent()) {
                return decision;
            }
        }
        return Optional.empty();
    }

    private Optional<Decision> decideByRule(Rule rule, Fit groupFit, String protocol, Cidr source, int port) {
        if (!rule.isIncoming()) {
            return Optional.empty();
        }
        Fit fit = groupFit.and(sourceFit(rule, source)).and(trafficFit(rule, protocol, port));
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

    /** Returns how far a rule matches apart from its source, protocol and port. The other conditions are not evaluated. */
    private static Fit conditionFit(Rule rule) {
        boolean hasOtherCondition =
                Stream.of("iface", "dest", "sport", "icmp-type").anyMatch(rule::has);
        return rule.broken() || hasOtherCondition ? Fit.MAYBE : Fit.FULLY;
    }

    private Fit sourceFit(Rule rule, Cidr source) {
        Fit addressFit =
                rule.parameter("source").map(from -> referenceFit(from, source)).orElse(Fit.FULLY);
        return conditionFit(rule).and(addressFit);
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
        localNetwork.ifPresent(network ->
                entries.add(new Entry(/* line= */ 0, network.shortest(), /* excluded= */ false, Optional.of(network))));
        return entries;
    }

    static boolean matchesPort(Rule rule, int port) {
        return tcpFit(rule, port) != Fit.NOT;
    }

    /** Returns the addresses of one family that a rule's source names; empty if they cannot be resolved. */
    Optional<AddressSet> sources(Rule rule, boolean ipv6) {
        if (!rule.has("source")) {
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
        return portBoundaries(rule)
                .flatMap(end -> IntStream.of(end - 1, end, end + 1))
                .filter(port -> 0 < port && port <= MAX_PORT)
                .filter(port -> matchesPort(rule, port))
                .allMatch(this::isManagementPort);
    }

    /** Returns the first and the last port of each of the rule's ranges, and of those of the set 'management'. */
    static IntStream portBoundaries(Rule rule) {
        IntStream ofPorts = NUMBER.matcher(rule.parameter("dport").orElse(""))
                .results()
                .mapToInt(end -> Integer.parseInt(end.group()));
        IntStream ofMacro = rule.macro().stream()
                .flatMap(macro ->
                        Stream.concat(Macros.tcp(macro).orElse(List.of()).stream(), Macros.udp(macro).stream()))
                .flatMapToInt(ports -> IntStream.of(ports.first(), ports.last()));
        IntStream ofSet = MANAGEMENT_BOUNDARIES.stream().mapToInt(Integer::intValue);
        return IntStream.concat(IntStream.concat(ofPorts, ofMacro), ofSet);
    }

    /** Returns how far a rule matches this TCP port. */
    private static Fit tcpFit(Rule rule, int port) {

        if (rule.macro().isPresent()) {
            Fit fit = Macros.tcp(rule.macro().get())
                    .map(ports -> ports.stream().anyMatch(span -> span.contains(port)) ? Fit.FULLY : Fit.NOT)
                    .orElse(Fit.MAYBE);
            // A macro defines its own protocol and ports, and Proxmox VE rejects additional ones.
            return rule.has("dport") || rule.has("proto") ? fit.and(Fit.MAYBE) : fit;
        }
        String protocol = rule.parameter("proto").orElse("");
        return switch (protocol) {
            // Proxmox VE skips a rule that has a port but no protocol.
            case "" -> rule.has("dport") ? Fit.MAYBE : Fit.FULLY;
            case "tcp", "6" ->
                rule.parameter("dport").map(ports -> portFit(ports, port)).orElse(Fit.FULLY);
            case "udp", "icmp", "icmpv6", "ipv6-icmp", "igmp", "gre", "esp", "ah", "ospf", "sctp", "udplite", "dccp" ->
                Fit.NOT;
            default -> protocol.matches("[1-9]\\d*|vrrp") ? Fit.NOT : Fit.MAYBE;
        };
    }

    /** Returns how far a list such as {@code 22,80:89,https} matches a port. */
    private static Fit portFit(String list, int port) {
        Fit best = Fit.NOT;
        for (String item : list.split(",", -1)) {
            if (isInvalidPort(item)) {
                // Proxmox VE skips the entire rule.
                return Fit.MAYBE;
            }
            best = best.or(portItemFit(item, port));
        }
        return best;
    }

    private static boolean isInvalidPort(String item) {
        return item.matches("\\d{5,}") && (item.length() > 5 || Integer.parseInt(item) > MAX_PORT);
    }

    private static Fit portItemFit(String item, int port) {
        if (item.matches("\\d{1,5}(:\\d{1,5})?")) {
            return Macros.ports(item).contains(port) ? Fit.FULLY : Fit.NOT;
        }
        if (item.equals("ssh")) {
            return port == SSH ? Fit.FULLY : Fit.NOT;
        }
        // A name from /etc/services. None of them is 8006, and only ssh is 22.
        return port == SSH || port == API ? Fit.NOT : Fit.MAYBE;
    }
}
