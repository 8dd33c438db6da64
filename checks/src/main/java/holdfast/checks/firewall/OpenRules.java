package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.PolicyKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The lines of the firewall's files that open ports to unapproved addresses, and the manual steps that close them. */
final class OpenRules {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_RULE_LENGTH = 100;

    private static final int PORTMAPPER = 111;

    private final Enabled.Facts facts;
    private final RequiredAccess access;
    private final PacketFilter filter;
    private final ReachModel before;
    private final List<OpenPort> ports;

    /** The widest first. A wide rule hides a narrower one from the kernel's result, but both must change. */
    private final List<Rule> rules;

    /** The entries that the owner has to decide on. */
    private final List<FirewallFile.Entry> entries;

    private final OutdatedLines outdated;

    OpenRules(
            Enabled.Facts facts,
            RequiredAccess access,
            PacketFilter filter,
            List<OpenPort> open,
            OutdatedLines outdated) {
        this.outdated = outdated;
        this.facts = facts;
        this.access = access;
        this.filter = filter;
        this.before = access.reach(facts.inputPolicy());
        this.ports = open.stream().filter(port -> port.through().isEmpty()).toList();
        Stream<Rule> exposing =
                before.activeRules().filter(rule -> !portsOpenedBy(rule).isEmpty() && !outdated.isKept(rule.text()));
        Stream<Rule> noLongerApproved = Stream.concat(PolicyRules.outdated(access).stream(), outdated.rules().stream());
        this.rules = Stream.concat(exposing, noLongerApproved)
                .distinct()
                .sorted(Comparator.comparingInt(this::widestPrefix))
                .toList();
        List<OpenPort> managed = ports.stream()
                .filter(port -> before.isManagementPort(port.port()))
                .toList();
        this.entries = entries(access.cluster(), managed).stream()
                .filter(entry -> !outdated.has(entry))
                .toList();
    }

    List<Rule> rules() {
        return rules;
    }

    /** Returns the entries of the IP set 'management' that include unapproved addresses. */
    static List<FirewallFile.Entry> entries(FirewallFile cluster, List<OpenPort> ports) {
        return cluster.sets().getOrDefault(FirewallEdit.MANAGEMENT, List.of()).stream()
                .filter(entry -> !entry.excluded())
                .filter(entry -> ports.stream().anyMatch(port -> includesAny(entry, port.untrusted())))
                .toList();
    }

    private static boolean includesAny(FirewallFile.Entry entry, AddressSet sources) {
        AddressSet network =
                AddressSet.of(sources.isIpv6(), entry.network().stream().toList());
        return sources.overlaps(network);
    }

    static String where(FirewallFile.Entry entry) {
        return "line %d of cluster.fw (%s in the IP set 'management')".formatted(entry.line(), name(entry));
    }

    static String deletion(FirewallFile.Entry entry) {
        return "pvesh delete " + Shell.word("/cluster/firewall/ipset/management/" + name(entry));
    }

    private static String name(FirewallFile.Entry entry) {
        return Clean.line(entry.text(), FINGERPRINT_RULE_LENGTH).split("[\\s#]", 2)[0];
    }

    /** Returns the sources of a rule in the family of a port, as far as they arrive on its interface. */
    private AddressSet sources(Rule rule, OpenPort port) {
        boolean ipv6 = port.untrusted().isIpv6();
        // A source that the model cannot resolve is known only from the kernel's result.
        AddressSet fromKernel = isOriginOf(port, rule) ? port.untrusted() : AddressSet.none(ipv6);
        AddressSet named = before.sources(rule, ipv6).orElse(fromKernel);
        return rule.parameter("iface")
                .map(link -> named.and(filter.routedThrough(link, ipv6)))
                .orElse(named);
    }

    private boolean isOriginOf(OpenPort port, Rule rule) {
        return before.origin(port).equals(Optional.of(rule));
    }

    private List<OpenPort> portsOpenedBy(Rule rule) {
        // The model cannot resolve the names in /etc/services.
        boolean hasServiceName =
                rule.parameter("dport").orElse("").replace("ssh", "").matches(".*[a-z].*");
        return ports.stream()
                .filter(port -> ReachModel.accepts(rule, port.transport().word(), port.port()))
                .filter(port -> !hasServiceName || isOriginOf(port, rule))
                .filter(port -> admitsUntrusted(rule, port))
                .toList();
    }

    private boolean admitsUntrusted(Rule rule, OpenPort port) {
        AddressSet untrusted = sources(rule, port).and(port.untrusted());
        return !ExposedPorts.withoutOwn(untrusted, filter).isEmpty();
    }

    /** An IPv6 prefix is scaled to the length of an IPv4 address. A rule that opens no port comes last. */
    private int widestPrefix(Rule rule) {
        return portsOpenedBy(rule).stream()
                .flatMap(port -> sources(rule, port).networks(256).stream())
                .mapToInt(network -> network.isIpv6() ? network.prefix() / 4 : network.prefix())
                .min()
                .orElse(128);
    }

    /** Whether one of these lines opens the port, and not a rule from elsewhere. */
    boolean explains(OpenPort port) {
        return before.activeRules().anyMatch(rule -> portsOpenedBy(rule).contains(port))
                || (before.isManagementPort(port.port())
                        && !entries(access.cluster(), List.of(port)).isEmpty());
    }

    /** Returns why the fix does not disable a rule. The clients of SSH and the API are known. */
    private Optional<String> reasonToKeep(Rule rule) {
        if (outdated.rules().contains(rule)) {
            return Optional.empty();
        }
        if (rule.group().isPresent()) {
            return Optional.of("guests may also use that security group");
        }
        if (rule.has("iface") || rule.has("dest")) {
            return Optional.of("it applies to a specific interface or address");
        }
        boolean isForSshPort = portsOpenedBy(rule).stream()
                .anyMatch(port -> rule.parameter("dport").equals(Optional.of(Integer.toString(port.port())))
                        && port.transport() == Transport.TCP
                        && access.environment().sshPorts().contains(port.port()));
        boolean isManaged = before.opensOnlyManagedPorts(rule)
                && portsOpenedBy(rule).stream().allMatch(port -> port.transport() == Transport.TCP);
        return isForSshPort || isManaged || Opening.writtenAs(rule).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "holdfast cannot determine which clients need the ports that the IP set 'management' does not cover");
    }

    /** Whether a line that no fix wrote for the policy opens SSH or the API. */
    boolean mayAdmitAdministrators() {
        List<Integer> adminPorts = new ArrayList<>(access.environment().sshPorts());
        adminPorts.add(RequiredAccess.API);
        return !entries.isEmpty()
                || ownersRules().stream()
                        .filter(rule -> Opening.writtenAs(rule).isEmpty())
                        .anyMatch(rule -> adminPorts.stream().anyMatch(port -> ReachModel.matchesPort(rule, port)));
    }

    /** Returns the rules apart from those that a fix removes in any case. */
    private List<Rule> ownersRules() {
        List<Rule> owners = new ArrayList<>(rules);
        owners.removeAll(outdated.rules());
        owners.removeAll(PolicyRules.outdated(access));
        return owners;
    }

    boolean needsOperator() {
        return !entries.isEmpty()
                || rules.stream().anyMatch(rule -> reasonToKeep(rule).isPresent());
    }

    /** Returns the clients and the files without these lines. */
    RequiredAccess withoutLines() {
        return new RequiredAccess(
                access.policy(),
                access.environment(),
                access.membership(),
                without(Kind.CLUSTER, facts.clusterText()),
                without(Kind.HOST, facts.hostText()),
                access.nftables());
    }

    /** Blanks the lines, so that the others keep their numbers. */
    private FirewallFile without(Kind kind, Optional<String> text) {
        String[] lines = text.orElse("").split("\n", -1);
        rules.stream().filter(rule -> rule.file().equals(kind.file)).forEach(rule -> lines[rule.line() - 1] = "");
        if (kind == Kind.CLUSTER) {
            Stream.concat(entries.stream(), outdated.entries().stream()).forEach(entry -> lines[entry.line() - 1] = "");
        }
        return FirewallFile.parse(kind, String.join("\n", lines));
    }

    /**
     * A rule that the operator has to remove or approve.
     *
     * @param isPublic whether it admits a large part of the internet
     * @param obstacle why the fix does not disable it
     */
    private record ExposingRule(Rule rule, List<OpenPort> opened, boolean isPublic, Optional<String> obstacle) {
        String text() {
            List<String> services =
                    opened.stream().map(OpenPort::service).distinct().toList();
            String what = services.isEmpty() ? "a port" : Plural.list(services, 8);
            String sources = isPublic ? "any address" : "unapproved addresses";
            String why = obstacle.map(", and "::concat).orElse("");
            return "%s opens %s to %s%s".formatted(rule.where(), what, sources, why);
        }

        boolean canBeApproved() {
            return !isPublic && Opening.writtenAs(rule).isEmpty();
        }

        String removal() {
            String path =
                    rule.file().equals(Kind.CLUSTER.file) ? EnableFirewall.CLUSTER_FILE : "/etc/pve/local/host.fw";
            String exception = canBeApproved() ? ", unless the policy now approves it" : "";
            return "remove %s from %s%s".formatted(rule.where(), path, exception);
        }
    }

    private ExposingRule exposing(Rule rule) {
        List<OpenPort> opened = portsOpenedBy(rule);
        boolean isPublic = opened.stream().anyMatch(port -> ExposedPorts.isLargeShare(sources(rule, port)));
        return new ExposingRule(rule, opened, isPublic, reasonToKeep(rule));
    }

    /** Adds every line as a reason. */
    void refuse(FirewallObstacles obstacles) throws FirewallRefusal {
        List<FirewallObstacles.Reason> reasons = new ArrayList<>();
        List<String> removals = new ArrayList<>();
        for (Rule rule : ownersRules()) {
            ExposingRule fault = exposing(rule);
            FirewallObstacles.Reason reason = obstacles.add(Harm.EXPOSURE, fault.text());
            if (fault.canBeApproved()) {
                for (OpenPort port : fault.opened()) {
                    reason.approving(
                            port.transport().word(),
                            port.port(),
                            sources(rule, port).networks(64));
                }
            }
            reasons.add(reason);
            removals.add(fault.removal());
        }
        for (FirewallFile.Entry entry : entries) {
            reasons.add(obstacles.add(Harm.EXPOSURE, where(entry) + " opens SSH and the API to unapproved addresses"));
            removals.add("add %s to firewall.admin_networks, or remove it if it is unused: %s"
                    .formatted(name(entry), deletion(entry)));
        }
        if (reasons.isEmpty()) {
            return;
        }
        FirewallObstacles.Reason first = reasons.getFirst();
        keepClients(first, obstacles);
        if (ownersRules().stream().anyMatch(rule -> !before.opensOnlyManagedPorts(rule))) {
            first.advising(
                    "if a port is meant to be public, as for a VPN through which administrators connect, keep a rule for it, and list it in firewall.public_ports");
        }
        if (rules.stream().anyMatch(rule -> rule.group().isPresent())) {
            first.advising("if guests need the present rules of a security group, first give them a copy of the group");
        }
        first.removingLast(removals);
    }

    /** Allows the approved clients whatever they would lose with these lines, also ports that are no finding. */
    private void keepClients(FirewallObstacles.Reason reason, FirewallObstacles obstacles) throws FirewallRefusal {
        ReachModel after = withoutLines().reach(facts.inputPolicy());
        for (Cidr client : access.essentialClients()) {
            List<Opening> lost = closedTo(client, after);
            boolean narrowsSsh =
                    lost.stream().anyMatch(opening -> access.isSsh(opening) && isAllowedByTheseLines(opening));
            if (narrowsSsh && access.administrators().contains(client)) {
                access.requireAdminNetworks();
            }
            ownersRules().stream()
                    .filter(rule -> lost.stream().anyMatch(opening -> allows(rule, opening)))
                    .forEach(rule -> reason.allowing(narrowed(rule, client), isShared(rule)));
            if (lost.stream().anyMatch(this::isInEntry)) {
                String rule = "IN ACCEPT -source %s -p tcp -dport 22,3128,5900:5999,8006,60000:60050"
                        .formatted(client.shortest());
                reason.allowing(rule, access.membership().clustered());
            }
            if (lost.stream().anyMatch(this::isAllowedByTheseLines) && !access.isApproved(client)) {
                access.refuseUnapprovedController(obstacles);
            }
        }
        access.openings().stream()
                .filter(opening -> isAllowedByTheseLines(opening) && !after.allows(opening))
                .forEach(opening -> reason.allowing(opening.markedRule()));
        ownersRules().forEach(rule -> keepPublicPorts(rule, reason));
    }

    /** Returns the listening ports that a client may use, and that are not open to it after the change. */
    private List<Opening> closedTo(Cidr client, ReachModel after) throws FirewallRefusal {
        // Without admin networks, the controller's address is approved for every port except the private ones.
        boolean excludesPrivatePorts = access.isApproved(client) && !access.isTrusted(client);
        boolean isAdministrator = access.administrators().contains(client);
        List<Opening> closed = new ArrayList<>();
        for (Listener listener : access.environment().listeners()) {
            boolean isPrivate = ExposedPorts.isPrivate(access.policy(), listener.protocol(), listener.port());
            boolean isExcluded =
                    (excludesPrivatePorts && isPrivate) || (isAdministrator && listener.port() == PORTMAPPER);
            Opening opening = new Opening(listener.protocol(), listener.port(), client);
            if (!isExcluded && !after.allows(opening)) {
                closed.add(opening);
            }
        }
        return closed;
    }

    /** The handshake of a VPN comes from outside the admin networks, and its port is no finding. */
    private void keepPublicPorts(Rule rule, FirewallObstacles.Reason reason) {
        for (Listener listener : access.environment().listeners()) {
            if (!ReachModel.accepts(rule, listener.protocol(), listener.port())
                    || Opening.writtenAs(rule).isPresent()) {
                continue;
            }
            String kept = "IN ACCEPT%s -p %s -dport %d"
                    .formatted(conditions(rule, "iface", "source"), listener.protocol(), listener.port());
            if (access.policy().get(PolicyKeys.FIREWALL_PUBLIC_PORTS).contains(listener.port())) {
                reason.allowing(kept, isShared(rule));
            } else if (!listener.isStandard()
                    && !ExposedPorts.examines(access.policy(), listener.protocol(), listener.port())) {
                reason.advising("if a VPN uses %s, first keep that port: %s"
                        .formatted(listener, FirewallObstacles.command(access.apiNode(), kept)));
            }
        }
    }

    /** The copy has the rule's ports, because a service such as Ceph can listen on others of them later. */
    private static String narrowed(Rule rule, Cidr client) {
        return "IN %s -source %s%s"
                .formatted(
                        rule.macro().map("%s(ACCEPT)"::formatted).orElse("ACCEPT"),
                        client.shortest(),
                        conditions(rule, "iface", "proto", "sport", "dport"));
    }

    private static String conditions(Rule rule, String... names) {
        StringBuilder conditions = new StringBuilder();
        for (String name : names) {
            String option = name.equals("iface") ? "i" : name;
            rule.parameter(name).ifPresent(value -> conditions.append(" -%s %s".formatted(option, value)));
        }
        return conditions.toString();
    }

    private boolean isShared(Rule rule) {
        return access.membership().clustered() && rule.file().equals(Kind.CLUSTER.file);
    }

    private boolean isAllowedByTheseLines(Opening opening) {
        return isInEntry(opening) || ownersRules().stream().anyMatch(rule -> allows(rule, opening));
    }

    private boolean allows(Rule rule, Opening opening) {
        return ReachModel.acceptsPortOf(rule, opening) && mayMatch(rule, opening.source());
    }

    /** A source that cannot be resolved may include any network. */
    private boolean mayMatch(Rule rule, Cidr network) {
        Optional<AddressSet> named = before.sources(rule, network.isIpv6());
        return named.isEmpty() || named.get().overlaps(AddressSet.of(network));
    }

    private boolean isInEntry(Opening opening) {
        return before.isManagementPort(opening.first())
                && entries.stream().flatMap(entry -> entry.network().stream()).anyMatch(opening.source()::overlaps);
    }
}
