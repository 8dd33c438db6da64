package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The marked lines for an admin network that the policy no longer lists, or for a host that is no longer a member.
 *
 * @param entries those in the IP set 'management' that a fix removes
 * @param rules the rules that it removes
 * @param kept the lines that need a decision first
 */
record OutdatedLines(List<FirewallFile.Entry> entries, List<Rule> rules, List<Kept> kept) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_LIST_LENGTH = 400;

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_SERVICE_LENGTH = 60;

    static final OutdatedLines NONE = new OutdatedLines(List.of(), List.of(), List.of());

    /** A line that stays, with the reason and the way forward. */
    record Kept(String text, Cidr source, String why, CharSequence advice) {}

    static OutdatedLines of(RequiredAccess access) throws FirewallRefusal {
        List<FirewallFile.Entry> entries = new ArrayList<>();
        List<Rule> rules = new ArrayList<>();
        List<Kept> kept = new ArrayList<>();
        List<Cidr> formerMembers = new ArrayList<>();
        for (FirewallFile.Entry entry : access.management()) {
            Optional<Cidr> network = entry.excluded() ? Optional.empty() : entry.network();
            if (network.isPresent() && isOutdatedEntry(access, entry.text(), network.get())) {
                reasonToKeep(access, entry.text(), network.get()).ifPresentOrElse(kept::add, () -> entries.add(entry));
                formerMembers.add(network.get());
            }
        }
        for (Rule rule : access.ownRules()) {
            Optional<Cidr> source = rule.accepts() ? source(rule) : Optional.empty();
            if (source.isPresent() && isOutdatedRule(access, rule.text(), source.get(), formerMembers)) {
                Optional<Kept> reason = Mark.MEMBER.isOn(rule.text())
                        ? Optional.empty()
                        : reasonToKeep(access, rule.text(), source.get());
                reason.ifPresentOrElse(kept::add, () -> rules.add(rule));
            }
        }
        return new OutdatedLines(entries, rules, kept);
    }

    static Optional<Cidr> source(Rule rule) {
        return rule.parameter("source").flatMap(Cidr::parse);
    }

    private static boolean isOutdatedEntry(RequiredAccess access, String line, Cidr network) throws FirewallRefusal {
        Mark mark = Mark.of(line).orElse(null);
        if (mark == null || network.isWithin(needed(access))) {
            return false;
        }
        return switch (mark) {
            case ADMIN_NETWORK, MIGRATION_NETWORK -> access.hasAdminNetworks();
            case CONTROLLER -> !access.isApproved(network);
            case MEMBER -> !isOfUnseenMember(unseenNames(access.membership(), access.environment()), line);
            default -> false;
        };
    }

    /** Without admin networks, only an entry of the set shows that a rule's source was a member. */
    private static boolean isOutdatedRule(RequiredAccess access, String line, Cidr source, List<Cidr> formerMembers)
            throws FirewallRefusal {
        if (Mark.MEMBER.isOn(line)) {
            return !source.isWithin(access.memberAddresses())
                    && !isOfUnseenMember(unseenNames(access.membership(), access.environment()), line);
        }
        if (!Mark.PING.isOn(line) && !Mark.SSH_PORT.isOn(line)) {
            return false;
        }
        if (!access.hasAdminNetworks()) {
            return formerMembers.contains(source);
        }
        RequiredAccess others = access.withoutController();
        boolean mayBeController = isAddress(source) && access.isTrusted(source);
        List<Cidr> clients = Mark.PING.isOn(line) ? others.pingClients() : others.sshClients();
        List<Cidr> unseen = unseenMembers(access.membership(), access.environment(), access.management());
        boolean isNeeded = source.isWithin(clients) || source.isWithin(unseen) || mayBeController;
        return !isNeeded;
    }

    private static List<Cidr> needed(RequiredAccess access) throws FirewallRefusal {
        return Stream.of(
                        access.adminNetworks(),
                        access.memberAddresses(),
                        access.environment().clusterNetworks())
                .flatMap(List::stream)
                .toList();
    }

    private static boolean isAddress(Cidr source) {
        return source.equals(Cidr.of(source.address()));
    }

    /** Returns the addresses that the set has for the members whose addresses are not all known. */
    static List<Cidr> unseenMembers(
            Membership membership, NetworkEnvironment environment, List<FirewallFile.Entry> management) {
        return management.stream()
                .filter(entry -> Mark.MEMBER.isOn(entry.text()))
                .filter(entry -> isOfUnseenMember(unseenNames(membership, environment), entry.text()))
                .flatMap(entry -> entry.network().stream())
                .filter(OutdatedLines::isAddress)
                .toList();
    }

    private static boolean isOfUnseenMember(List<String> unseen, String line) {
        return unseen.contains(Mark.member(line));
    }

    /** pmxcfs learns a member's main address only while it is online, and the name of a link may not resolve. */
    private static List<String> unseenNames(Membership membership, NetworkEnvironment environment) {
        if (!membership.clustered()) {
            return List.of();
        }
        Map<String, Membership.MemberNode> nodes =
                membership.members().map(Membership.Members::nodes).orElse(Map.of());
        List<String> unseen = new ArrayList<>();
        for (String name : membership.memberNames()) {
            boolean lacksMain = Optional.ofNullable(nodes.get(name))
                    .flatMap(Membership.MemberNode::ip)
                    .isEmpty();
            boolean lacksLink = membership.corosync().stream()
                    .flatMap(conf -> conf.nodes().stream())
                    .filter(node -> node.name().equals(name))
                    .flatMap(node -> node.addresses().stream())
                    .anyMatch(link -> environment.resolve(link).isEmpty());
            if (lacksMain || lacksLink) {
                unseen.add(name);
            }
        }
        return unseen;
    }

    private static Optional<Kept> reasonToKeep(RequiredAccess access, String line, Cidr source) throws FirewallRefusal {
        Cidr client = access.environment().client().filter(source::covers).orElse(null);
        if (client != null && !access.isApproved(client) && !access.hasSshOpening(client)) {
            String why =
                    "this machine connects from %s, which is not in firewall.admin_networks, so %s keeps its access"
                            .formatted(client.shortest(), source.shortest());
            CharSequence advice = PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, client.shortest())
                    .step("run holdfast from an admin network, or add this address to the policy");
            return Optional.of(new Kept(line, source, why, advice));
        }
        List<String> unseen = unseenNames(access.membership(), access.environment());
        if (unseen.isEmpty() || isAddress(source)) {
            return Optional.empty();
        }
        String why = "%s keeps its access, because it may contain an unknown address of the member %s"
                .formatted(source.shortest(), Clean.line(Plural.list(unseen, 5), SAVED_PLAN_LIST_LENGTH));
        String advice =
                "bring that member online, and make sure that its names in corosync.conf resolve; or remove it from the cluster";
        return Optional.of(new Kept(line, source, why, advice));
    }

    boolean isKept(String line) {
        return kept.stream().anyMatch(one -> one.text().equals(line));
    }

    boolean has(FirewallFile.Entry entry) {
        return entries.contains(entry) || isKept(entry.text());
    }

    /** Returns each line as the access that it gives, without duplicates. */
    List<String> described() {
        List<String> all = new ArrayList<>();
        entries.forEach(entry ->
                all.add("SSH and the API from " + entry.network().orElseThrow().shortest()));
        rules.forEach(rule -> all.add(describe(rule)));
        kept.forEach(line -> all.add("access from " + line.source().shortest()));
        return all.stream().distinct().toList();
    }

    private static String describe(Rule rule) {
        String service = Mark.PING.isOn(rule.text())
                ? "ping"
                : rule.parameter("proto").orElse("") + " "
                        + rule.parameter("dport").orElse("");
        return Clean.line(service, FINGERPRINT_SERVICE_LENGTH) + " from "
                + source(rule).orElseThrow().shortest();
    }

    boolean onlyAllowsPing() {
        return entries.isEmpty() && kept.isEmpty() && rules.stream().allMatch(rule -> Mark.PING.isOn(rule.text()));
    }

    /** Adds what the comparison of ports does not show: ping. */
    Remedy.Steps namedIn(Remedy.Steps plain) {
        Remedy.Steps steps = plain;
        for (Rule rule : rules) {
            if (Mark.PING.isOn(rule.text())) {
                steps = steps.describing(AccessEffect.granting(describe(rule)).reversed());
            }
        }
        return steps;
    }
}
