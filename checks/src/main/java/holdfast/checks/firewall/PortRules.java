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
import java.util.stream.IntStream;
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
    /** Returns the comparison. If {@code isItemized}, a {@link TrafficComparison} names the losses. */
    AccessEffect compare(boolean isItemized) throws FirewallRefusal {
        List<Rule> old = before.stream().flatMap(ReachModel::activeRules).toList();
        List<Rule> removed = without(old, after.activeRules().toList());
        List<Rule> changed = before.isEmpty()
                ? List.of()
                : Stream.of(
                                removed.stream(),
                                without(after.activeRules().toList(), old).stream(),
                                old.stream().filter(after::isForManagement))
                        .flatMap(part -> part)
                        .toList();
        // The result can change only next to these ports.
        NavigableSet<Integer> starts = new TreeSet<>(List.of(5900, 6000, 60_000, 60_051));
        Stream.of(
                        Stream.concat(old.stream(), changed.stream()).flatMapToInt(ReachModel::ends),
                        IntStream.of(1, 3128, 8006, 65_535),
                        access.environment().sshPorts().stream().mapToInt(port -> port),
                        open.stream().mapToInt(OpenPort::port))
                .flatMapToInt(ports -> ports)
                .filter(port -> 0 < port && port <= 65_535)
                .forEach(port -> starts.addAll(List.of(port, port + 1)));
        Set<String> protocols = new LinkedHashSet<>(List.of("tcp", "udp"));
        changed.forEach(rule -> Opening.writtenAs(rule).map(Opening::protocol).ifPresent(protocols::add));
        List<AccessRule> rules = new ArrayList<>();
        for (String protocol : protocols) {
            if (PrivateService.hasPorts(protocol)) {
                rules.addAll(ranges(protocol, List.copyOf(starts), changed, removed));
            } else {
                rules.add(named(at(protocol, 0, removed), AccessPath.PROTOCOL + PrivateService.name(protocol)));
            }
        }
        if (after.policy() != InputPolicy.ACCEPT
                && before.filter(reach -> reach.policy() != InputPolicy.ACCEPT).isEmpty()) {
            rules.add(new AccessRule(
                    AccessRule.Layer.FIREWALL,
                    new AccessPath("", "every port without a firewall rule", ""),
                    SourceAddresses.ALL,
                    SourceAddresses.NONE));
        }
        return new AccessEffect(rules, SourceAddresses.of(access.memberList()), AccessEffect.Keys.UNKNOWN, isItemized);
    }

    private static List<Rule> without(List<Rule> rules, List<Rule> others) {
        Set<String> texts = others.stream().map(Rule::text).collect(Collectors.toSet());
        return rules.stream().filter(rule -> !texts.contains(rule.text())).toList();
    }

    /** Adjacent ports with the same result share a rule. */
    private List<AccessRule> ranges(String protocol, List<Integer> starts, List<Rule> changed, List<Rule> removed) {
        List<Optional<AccessRule>> results = starts.stream()
                .map(start -> Optional.of(start)
                        .filter(port -> port <= 65_535
                                && (!service(protocol, port).isEmpty()
                                        || (protocol.equals("tcp") && after.managed(port))
                                        || changed.stream().anyMatch(rule -> ReachModel.accepts(rule, protocol, port))))
                        .map(port -> at(protocol, port, removed))
                        .filter(rule -> rule.changes() || !rule.path().service().isEmpty()))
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

    private AccessRule at(String protocol, int port, List<Rule> removed) {
        // A removed rule counts even if it is only for one interface.
        boolean closes =
                before.stream().flatMap(reach -> reach.naming(protocol, port)).anyMatch(removed::contains);
        SourceAddresses now = open.stream()
                .filter(one -> one.port() == port && one.transport().word().equals(protocol))
                .map(one -> SourceAddresses.of(one.untrusted()))
                .reduce(
                        before.map(reach -> reach.admitted(protocol, port, List.of(), true))
                                .orElse(SourceAddresses.ALL),
                        SourceAddresses::or);
        SourceAddresses possible = before.map(reach -> reach.admitted(protocol, port, List.of(), false))
                .orElse(SourceAddresses.ALL);
        SourceAddresses then = after.admitted(protocol, port, added, true);
        SourceAddresses possibleThen = after.admitted(protocol, port, added, false);
        // proxmox-firewall may admit the node's subnet by itself.
        SourceAddresses subnet = SourceAddresses.of(
                access
                        .ownAddress()
                        .filter(own -> access.nftables())
                        .flatMap(access.environment()::localNetwork)
                        .stream()
                        .toList());
        return new AccessRule(
                AccessRule.Layer.FIREWALL,
                new AccessPath("", service(protocol, port), ""),
                closes ? now.or(possible.minus(possibleThen)) : now,
                then.or(possibleThen.minus(possible)),
                possible.and(possibleThen).or(subnet).minus(now.and(then)));
    }

    private static AccessRule named(AccessRule rule, String ports) {
        return new AccessRule(
                rule.layer(),
                new AccessPath("", rule.path().service(), ports),
                rule.before(),
                rule.after(),
                rule.doubtful());
    }

    /** Returns the name of a service whose clients a plan lists; otherwise nothing. */
    private String service(String protocol, int port) {
        if (protocol.equals("tcp") && access.environment().sshPorts().contains(port)) {
            return AccessPath.SSH;
        }
        return switch (protocol + " " + port) {
            case "tcp 8006" -> AccessPath.API;
            case "tcp 3128" -> AccessPath.SPICE;
            default -> "";
        };
    }
}
