package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.inventory.Host;
import holdfast.inventory.OverrideGap;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Chooses the rules by which a cluster's users and tokens are fixed if its members' policies differ, or an override may
 * be meant for it. Only a step that all of them require is made.
 */
final class DisputedUsers {

    /** The steps that one version of the section {@code access} requires, by check. */
    private record Variant(Policy policy, Dispute.Origin origin, Map<String, List<Change>> steps) {
        List<Change> of(String check) {
            return steps.getOrDefault(check, List.of());
        }

        int size() {
            return steps.values().stream().mapToInt(List::size).sum();
        }
    }

    private final List<Dispute> disputes = new ArrayList<>();
    private final Policy.Values access;

    DisputedUsers(
            String target,
            List<Host> members,
            List<OverrideGap> gaps,
            List<Evaluator.Read> read,
            List<Check.OfCluster<?>> checks) {
        Map<Policy.Values, Dispute.Origin> origins = new LinkedHashMap<>();
        members.forEach(member -> origins.computeIfAbsent(
                member.policy().accessRules(),
                rules -> Dispute.OfMembers.of(
                        members, other -> other.policy().accessRules().equals(rules))));
        gaps.stream()
                .filter(gap -> members.stream().allMatch(gap::concerns))
                .forEach(gap -> gap.override()
                        .access()
                        .ifPresent(rules -> origins.putIfAbsent(rules, new Dispute.OfOverride(gap))));
        Policy assigned = read.getFirst().policy();
        if (origins.size() == 1) {
            access = assigned.accessRules();
            return;
        }
        List<Variant> variants = new ArrayList<>();
        origins.forEach((rules, origin) -> {
            Policy policy = assigned.with(rules);
            variants.add(new Variant(
                    policy,
                    origin,
                    checks.stream()
                            .collect(Collectors.toMap(
                                    Check::id,
                                    check -> DisputedAccess.changes(Evaluator.fixed(check, read, policy))
                                            .filter(Change.Run.class::isInstance)
                                            .toList()))));
        });
        Variant least =
                variants.stream().min(Comparator.comparingInt(Variant::size)).orElseThrow();
        access = least.policy().accessRules();
        for (Check<?> check : checks) {
            for (Variant other : variants) {
                boolean blocks = !other.of(check.id()).containsAll(least.of(check.id()));
                boolean isOwn = other.origin() instanceof Dispute.OfMembers;
                if (blocks || (isOwn && !least.of(check.id()).containsAll(other.of(check.id())))) {
                    PolicyKeys.all().stream()
                            .filter(key -> !key.plain(least.policy()).equals(key.plain(other.policy())))
                            .forEach(key -> disputes.add(new Dispute(
                                    target, check.id(), key.path(), (isOwn ? least : other).origin(), blocks)));
                }
            }
        }
    }

    Policy.Values access() {
        return access;
    }

    List<Dispute> disputes() {
        return disputes;
    }
}
