package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The node's own subnet, which Proxmox VE lets reach SSH and the API. On a rented server, it contains the provider's
 * other customers.
 */
public final class LocalSubnet {

    static final String ALIAS = "local_network";

    private static final Pattern NAMED = Pattern.compile("(?im)^[^#\\n]*\\b" + ALIAS + "\\b");

    /** Guests and VNets have their own rules, which can use the alias too. */
    private static final String OTHER_USERS = """
            for file in /etc/pve/firewall/[0-9]*.fw /etc/pve/sdn/firewall/*.fw; do
                if [ -f "$file" ] && grep -qiw '^[^#]*local_network' "$file"; then echo "$file"; fi
            done""";

    private final Enabled.Facts facts;
    private final RequiredAccess access;
    private final Cidr subnet;
    private final Cidr own;

    private LocalSubnet(Enabled.Facts facts, RequiredAccess access, Cidr subnet, Cidr own) {
        this.facts = facts;
        this.access = access;
        this.subnet = subnet;
        this.own = own;
    }

    /**
     * The subnets of a node.
     *
     * @param admitted those that Proxmox VE lets reach SSH and the API
     * @param attached those of all its addresses
     */
    public record Subnets(List<Cidr> admitted, List<Cidr> attached) {
        public static final Subnets NONE = new Subnets(List.of(), List.of());

        /** Returns the private subnet that a client is in. */
        public Optional<Cidr> privateOf(Cidr client) {
            return Stream.concat(attached.stream(), admitted.stream())
                    .filter(subnet -> subnet.isPrivate() && !subnet.isLinkLocal() && !subnet.isLoopback())
                    .filter(subnet -> subnet.covers(client) && !subnet.equals(client))
                    .findFirst();
        }
    }

    /** Reads the subnets of a node. */
    public static Probe<Subnets> probe(Policy policy) {
        return Probe.both(
                Enabled.facts(policy), KernelRules.PROBE, (facts, rules) -> new Subnets(of(facts), attached(rules)));
    }

    private static List<Cidr> attached(KernelRules rules) {
        return rules.packetFilter().stream()
                .flatMap(filter -> filter.links().stream().flatMap(link -> filter.networks(link).stream()))
                .toList();
    }

    /** The alias if it is set. Otherwise the network of one address, or with nftables those of all addresses. */
    static List<Cidr> of(Enabled.Facts facts) {
        return facts.cluster()
                .map(file -> file.aliases().get(ALIAS))
                .map(List::of)
                .orElseGet(() -> detected(facts)
                        .limit(facts.usesNftables() ? Long.MAX_VALUE : 1)
                        .toList());
    }

    /** Returns the networks of the node's addresses, the one of its main address first. */
    static Stream<Cidr> detected(Enabled.Facts facts) {
        if (!(facts.environment() instanceof Reading.Known(var environment))) {
            return Stream.empty();
        }
        Optional<Cidr> mainAddress = facts.membership()
                .toOptional()
                .flatMap(membership -> RequiredAccess.ownAddress(membership, environment));
        return Stream.concat(mainAddress.stream(), environment.ownAddresses().stream())
                .flatMap(address -> environment.localNetwork(address).stream())
                .distinct();
    }

    /** Once the policy lists the admin networks, a public subnet must be among them. */
    static boolean isApproved(Cidr subnet, Policy policy) {
        List<Cidr> admins = policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS);
        return admins.isEmpty()
                || subnet.isPrivate()
                || AddressSet.of(subnet)
                        .minus(AddressSet.of(subnet.isIpv6(), admins))
                        .isEmpty();
    }

    /**
     * Returns the public subnets that Proxmox VE admits by itself, if the policy lists no admin networks. An IPv6 subnet
     * usually belongs to one customer, and a subnet of up to four addresses has room only for the gateway.
     */
    static List<Cidr> unchosen(Enabled.Facts facts, Policy policy) {
        boolean hasAlias = facts.cluster()
                .filter(file -> file.aliases().containsKey(ALIAS))
                .isPresent();
        if (hasAlias || !policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty()) {
            return List.of();
        }
        return of(facts).stream()
                .filter(subnet -> !subnet.isPrivate() && !subnet.isIpv6() && subnet.prefix() < 30)
                .filter(subnet -> !isAllowedByRule(subnet, facts))
                .toList();
    }

    /** An administrator who has written a rule for exactly this subnet has chosen to trust it. */
    private static boolean isAllowedByRule(Cidr subnet, Enabled.Facts facts) {
        return Stream.concat(facts.cluster().stream(), facts.host().stream())
                .flatMap(file -> file.rules().stream())
                .anyMatch(rule -> rule.accepts()
                        && subnet.shortest().equals(rule.parameters().get("source")));
    }

    /** Empty if the policy approves the subnet. */
    static Optional<LocalSubnet> unapproved(Enabled.Facts facts, RequiredAccess access) {
        return access.ownAddress()
                .flatMap(own -> of(facts).stream()
                        .filter(subnet -> !isApproved(subnet, access.policy()) && !subnet.equals(own))
                        .findFirst()
                        .map(subnet -> new LocalSubnet(facts, access, subnet, own)));
    }

    Cidr subnet() {
        return subnet;
    }

    boolean canBeRestricted() {
        return !access.membership().clustered() && !isAliasUsed();
    }

    private boolean isAliasUsed() {
        return Stream.of(facts.clusterText(), facts.hostText())
                .flatMap(Optional::stream)
                .anyMatch(NAMED.asPredicate());
    }

    /** Returns the edit that reduces the subnet to the node's own address. */
    FirewallEdit restriction() throws FirewallRefusal {
        if (canBeRestricted()) {
            return new FirewallEdit.AddAlias(ALIAS, own);
        }
        String why = "Proxmox VE lets the public subnet %s reach SSH and the API, and %s"
                .formatted(subnet.shortest(), whyNotRestricted());
        throw new FirewallRefusal(why, manualSteps().toArray(CharSequence[]::new));
    }

    private boolean hasAlias() {
        return access.cluster().aliases().containsKey(ALIAS);
    }

    private String whyNotRestricted() {
        if (hasAlias()) {
            return "the alias local_network is already set";
        }
        return isAliasUsed()
                ? "a rule uses the alias local_network"
                : "holdfast restricts that only on a standalone node";
    }

    private List<CharSequence> manualSteps() throws FirewallRefusal {
        List<Cidr> members = access.memberAddresses();
        List<CharSequence> advice = new ArrayList<>();
        String approval = "if you trust every host in %s, add it to the policy, and skip the other steps"
                .formatted(subnet.shortest());
        advice.add(PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, subnet.shortest())
                .step(approval));
        if (!access.cluster().sets().containsKey(FirewallEdit.MANAGEMENT)) {
            advice.add("create the IP set: pvesh create /cluster/firewall/ipset --name management");
        }
        for (Cidr network : missingEntries(members)) {
            advice.add("keep its access: pvesh create /cluster/firewall/ipset/management --cidr " + network.shortest());
        }
        if (isAliasUsed()) {
            advice.add("review the rules that use the alias: grep -rnwi local_network /etc/pve --include='*.fw'");
        }
        // All members give the same advice.
        Cidr address = members.stream().min(Comparator.comparing(Cidr::text)).orElse(own);
        String call = hasAlias()
                ? "set /cluster/firewall/aliases/" + ALIAS
                : "create /cluster/firewall/aliases --name " + ALIAS;
        advice.add("then restrict the alias: pvesh %s --cidr %s".formatted(call, address.shortest()));
        advice.add("before a node joins the cluster, add its addresses to the IP set 'management'");
        return advice;
    }

    /** Returns the required clients that have no entry in the IP set 'management'. */
    private Set<Cidr> missingEntries(List<Cidr> members) {
        Set<Cidr> required = new LinkedHashSet<>(members);
        required.addAll(access.adminNetworks());
        required.addAll(access.environment().clusterNetworks());
        access.environment()
                .client()
                .filter(client -> required.stream().noneMatch(network -> network.covers(client)))
                .ifPresent(required::add);
        access.management().forEach(entry -> entry.network().ifPresent(required::remove));
        return required;
    }

    /** Adds the effects of {@link #restriction} to a plan. */
    Remedy.Steps described(Remedy.Steps steps) {
        String network = subnet.shortest();
        Change.Precondition aliasIsUnused = Change.Precondition.unused(
                OTHER_USERS,
                "the alias local_network would be reduced to the node's own address, and these files use it",
                "replace it there with %s, or add that subnet to firewall.admin_networks".formatted(network));
        String incoming = "the default access of the public subnet %s to SSH, the API and the consoles of %s"
                .formatted(network, access.node());
        Remedy.Steps result = steps.given(aliasIsUnused)
                .given(Change.Precondition.ends(incoming, ""))
                .noting(
                        "the alias local_network becomes %s: before you create or join a cluster, add every member's addresses to the IP set 'management'",
                        own.shortest());
        if (access.cluster().options().getOrDefault("policy_out", "ACCEPT").equalsIgnoreCase("ACCEPT")) {
            return result;
        }
        String outgoing =
                "SSH and API connections from %s to %s that no OUT rule allows".formatted(access.node(), network);
        return result.given(Change.Precondition.ends(outgoing, ""));
    }
}
