package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.SourceAddresses;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.PrivateService;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines from where each port can be reached, before and after a fix.
 *
 * @param before empty if the firewall's rules are not loaded now
 * @param added the new entries of the IP set 'management'
 * @param open what the kernel is known to admit now
 */
record PortRules(
        RequiredAccess access, Optional<ReachModel> before, ReachModel after, List<Cidr> added, List<OpenPort> open) {

    AccessEffect compare() throws FirewallRefusal {
        return new AccessEffect(
                rules(),
                SourceAddresses.of(access.memberAddresses()),
                AccessEffect.Keys.UNKNOWN,
                /* isItemized= */ false);
    }

    /** As {@link #compare}, for a plan in which a {@link TrafficComparison} names the losses. */
    AccessEffect compareItemized() throws FirewallRefusal {
        return new AccessEffect(
                rules(),
                SourceAddresses.of(access.memberAddresses()),
                AccessEffect.Keys.UNKNOWN,
                /* isItemized= */ true);
    }

    private List<AccessRule> rules() {
        List<Rule> rulesBefore =
                before.stream().flatMap(ReachModel::activeRules).toList();
        List<Rule> rulesAfter = after.activeRules().toList();
        List<Rule> removed = without(rulesBefore, rulesAfter);
        List<Rule> changed = new ArrayList<>();
        if (before.isPresent()) {
            changed.addAll(removed);
            changed.addAll(without(rulesAfter, rulesBefore));
            rulesBefore.stream().filter(after::isForManagement).forEach(changed::add);
        }
        List<Integer> starts = rangeStarts(Stream.concat(rulesBefore.stream(), changed.stream()));
        Set<String> protocols = new LinkedHashSet<>(List.of("tcp", "udp"));
        changed.forEach(rule -> Opening.writtenAs(rule).map(Opening::protocol).ifPresent(protocols::add));
        List<AccessRule> rules = new ArrayList<>();
        for (String protocol : protocols) {
            if (PrivateService.hasPorts(protocol)) {
                rules.addAll(ranges(protocol, starts, changed, removed));
            } else {
                rules.add(
                        named(ruleForPort(protocol, 0, removed), AccessPath.PROTOCOL + PrivateService.name(protocol)));
            }
        }
        boolean acceptedByDefault = before.isEmpty() || before.get().policy() == InputPolicy.ACCEPT;
        if (acceptedByDefault && after.policy() != InputPolicy.ACCEPT) {
            rules.add(new AccessRule(
                    AccessRule.Layer.FIREWALL,
                    new AccessPath("", "every port without a firewall rule", ""),
                    SourceAddresses.ALL,
                    SourceAddresses.NONE));
        }
        return rules;
    }

    /** Returns the first port of each range whose ports all have the same result, in ascending order. */
    private List<Integer> rangeStarts(Stream<Rule> rules) {
        List<Integer> boundaries = new ArrayList<>(List.of(1, 3128, 8006, 65_535));
        rules.flatMapToInt(ReachModel::portBoundaries).forEach(boundaries::add);
        boundaries.addAll(access.environment().sshPorts());
        open.forEach(port -> boundaries.add(port.port()));
        NavigableSet<Integer> starts = new TreeSet<>(List.of(5900, 6000, 60_000, 60_051));
        for (int port : boundaries) {
            if (0 < port && port <= 65_535) {
                starts.addAll(List.of(port, port + 1));
            }
        }
        return List.copyOf(starts);
    }

    private static List<Rule> without(List<Rule> rules, List<Rule> others) {
        Set<String> texts = others.stream().map(Rule::text).collect(Collectors.toSet());
        return rules.stream().filter(rule -> !texts.contains(rule.text())).toList();
    }

    /** Adjacent ports with the same result share a rule. */
    private List<AccessRule> ranges(String protocol, List<Integer> starts, List<Rule> changed, List<Rule> removed) {
        List<Optional<AccessRule>> results = starts.stream()
                .map(port -> shownRule(protocol, port, changed, removed))
                .toList();
        List<AccessRule> rules = new ArrayList<>();
        int first = starts.getFirst();
        for (int i = 1; i < starts.size(); i++) {
            if (!results.get(i).equals(results.get(i - 1))) {
                int last = starts.get(i) - 1;
                String ports = protocol + " " + first + (first == last ? "" : ":" + last);
                results.get(i - 1).ifPresent(rule -> rules.add(named(rule, ports)));
                first = starts.get(i);
            }
        }
        return rules;
    }

    /** Returns the rule for a port if its access changes, or if a plan always lists its service. */
    private Optional<AccessRule> shownRule(String protocol, int port, List<Rule> changed, List<Rule> removed) {
        if (port > 65_535 || !isRelevant(protocol, port, changed)) {
            return Optional.empty();
        }
        AccessRule rule = ruleForPort(protocol, port, removed);
        return rule.changes() || isListedService(protocol, port) ? Optional.of(rule) : Optional.empty();
    }

    private boolean isListedService(String protocol, int port) {
        return service(protocol, port).isPresent();
    }

    private boolean isRelevant(String protocol, int port, List<Rule> changed) {
        return isListedService(protocol, port)
                || (protocol.equals("tcp") && after.isManagementPort(port))
                || changed.stream().anyMatch(rule -> ReachModel.accepts(rule, protocol, port));
    }

    private AccessRule ruleForPort(String protocol, int port, List<Rule> removed) {
        SourceAddresses byFiles = before.map(reach -> reach.certainlyAdmitted(protocol, port, List.of()))
                .orElse(SourceAddresses.ALL);
        SourceAddresses certainBefore = open.stream()
                .filter(one -> one.port() == port && one.transport().word().equals(protocol))
                .map(one -> SourceAddresses.of(one.untrusted()))
                .reduce(byFiles, SourceAddresses::or);
        SourceAddresses possibleBefore = before.map(reach -> reach.possiblyAdmitted(protocol, port, List.of()))
                .orElse(SourceAddresses.ALL);
        SourceAddresses certainAfter = after.certainlyAdmitted(protocol, port, added);
        SourceAddresses possibleAfter = after.possiblyAdmitted(protocol, port, added);

        // A removed rule counts even if it is only for one interface.
        boolean losesRule = before.stream()
                .flatMap(reach -> reach.rulesForPort(protocol, port))
                .anyMatch(removed::contains);
        SourceAddresses shownBefore = losesRule ? certainBefore.or(possibleBefore.minus(possibleAfter)) : certainBefore;
        SourceAddresses shownAfter = certainAfter.or(possibleAfter.minus(possibleBefore));
        SourceAddresses uncertain =
                possibleBefore.and(possibleAfter).or(implicitSubnet()).minus(certainBefore.and(certainAfter));
        AccessPath path = new AccessPath("", service(protocol, port).orElse(""), "");
        return new AccessRule(AccessRule.Layer.FIREWALL, path, shownBefore, shownAfter, uncertain);
    }

    /** proxmox-firewall may admit the node's subnet by itself. */
    private SourceAddresses implicitSubnet() {
        Optional<Cidr> subnet =
                access.nftables() ? access.ownAddress().flatMap(access.environment()::localNetwork) : Optional.empty();
        return SourceAddresses.of(subnet.stream().toList());
    }

    private static AccessRule named(AccessRule rule, String ports) {
        return new AccessRule(
                rule.layer(),
                new AccessPath("", rule.path().service(), ports),
                rule.before(),
                rule.after(),
                rule.doubtful());
    }

    /** Returns the name of a service whose clients a plan lists. */
    private Optional<String> service(String protocol, int port) {
        if (protocol.equals("tcp") && access.environment().sshPorts().contains(port)) {
            return Optional.of(AccessPath.SSH);
        }
        return switch (protocol + " " + port) {
            case "tcp 8006" -> Optional.of(AccessPath.API);
            case "tcp 3128" -> Optional.of(AccessPath.SPICE);
            default -> Optional.empty();
        };
    }
}
