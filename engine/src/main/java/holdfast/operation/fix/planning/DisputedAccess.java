package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.audit.scan.FixObstacles;
import holdfast.base.text.Cidr;
import holdfast.inventory.Host;
import holdfast.inventory.OverrideGap;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.policy.ApprovedAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the fixes of one node that would end an access which its own policy lacks, but which is approved elsewhere: for
 * another member of its cluster, or by an override that may be meant for it. A check is evaluated with and without each
 * such entry, so no check needs to know about disputes.
 */
final class DisputedAccess {

    /** Its fix writes every entry as a new rule, also into the IP set that the members share. */
    private static final String ACTIVATION = "firewall.enabled";

    /** Its fix only adds rules. */
    private static final String ADMISSION = "firewall.admin-networks";

    private final Host host;
    private final List<Host> members;
    private final Source source;
    private final List<Check.OfNode<?>> checks;
    private final List<Dispute> disputes = new ArrayList<>();
    private final Map<String, Verdict> own = new HashMap<>();
    private final Policy base;
    private Policy policy;

    /**
     * Compares the policies.
     *
     * @param members all hosts of the node's cluster
     */
    DisputedAccess(
            Host host,
            Policy assigned,
            List<Host> members,
            List<OverrideGap> gaps,
            Source source,
            List<Check.OfNode<?>> checks) {
        this.host = host;
        this.members = members;
        this.source = source;
        this.checks = checks;
        // Otherwise a new member without a list would block the removal of every key from the shared file.
        boolean lacksKeys = assigned.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).isEmpty()
                && members.stream()
                        .anyMatch(member -> !member.policy()
                                .get(PolicyKeys.SSHD_AUTHORIZED_KEYS)
                                .isEmpty());
        base = lacksKeys ? enforcingKeys(assigned) : assigned;
        policy = base;
        Map<ApprovedAccess, Dispute.Origin> elsewhere = new LinkedHashMap<>();
        gaps.stream()
                .filter(gap -> gap.concerns(host))
                .forEach(gap -> gap.override()
                        .approvals()
                        .forEach(entry -> elsewhere.putIfAbsent(entry, new Dispute.OfOverride(gap))));
        members.stream()
                .map(Host::policy)
                .filter(other -> !other.equals(host.policy()))
                .distinct()
                .flatMap(other -> ApprovedAccess.of(other).stream())
                .forEach(entry -> elsewhere.computeIfAbsent(entry, this::amongMembers));
        ApprovedAccess.of(base).forEach(elsewhere::remove);
        // Without any list, the fix removes no key anyway, but its refusal would not name the cause.
        if (elsewhere.remove(ApprovedAccess.ENFORCED_KEYS) instanceof Dispute.OfOverride origin) {
            disputes.add(new Dispute(
                    host.name(),
                    "sshd.authorized-keys",
                    PolicyKeys.SSHD_AUTHORIZED_KEYS.path(),
                    origin,
                    /* blocks= */ true));
        }
        elsewhere.forEach(this::keep);
        assigned.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).forEach(this::withhold);
    }

    /** The other members' list applies only to the shared file, never to this node's own files. */
    private Policy enforcingKeys(Policy assigned) {
        Policy enforcing = ApprovedAccess.ENFORCED_KEYS.addTo(assigned);
        for (Check.OfNode<?> check : checks) {
            Verdict with = Evaluator.node(check, source, enforcing);
            if (!effect(with, false).equals(effect(with, true))
                    && !effect(with, false).equals(effect(Evaluator.node(check, source, assigned), false))) {
                disputes.add(new Dispute(
                        host.name(),
                        check.id(),
                        PolicyKeys.SSHD_AUTHORIZED_KEYS.path(),
                        amongMembers(ApprovedAccess.ENFORCED_KEYS),
                        /* blocks= */ true));
            }
        }
        return disputes.isEmpty() ? enforcing : assigned;
    }

    /** Returns the policy for the plan, with which the disputed entries stay as they are. */
    Policy policy() {
        return policy;
    }

    List<Dispute> disputes() {
        return disputes;
    }

    private Dispute.OfMembers amongMembers(ApprovedAccess entry) {
        return Dispute.OfMembers.of(
                members, member -> ApprovedAccess.of(member.policy()).contains(entry));
    }

    private Verdict own(Check.OfNode<?> check) {
        return own.computeIfAbsent(check.id(), id -> Evaluator.node(check, source, base));
    }

    /** Plans with the entry if that only keeps an access. If it would also grant one, the affected fixes do not run. */
    private void keep(ApprovedAccess entry, Dispute.Origin origin) {
        Policy wider = entry.addTo(base);
        boolean isShared = origin instanceof Dispute.OfMembers;
        // The first admin network would make the fix close the ports for all other networks.
        boolean onlyKeeps = !entry.key().equals(PolicyKeys.FIREWALL_ADMIN_NETWORKS)
                || !base.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty();
        List<String> ending = new ArrayList<>();
        for (Check.OfNode<?> check : checks) {
            Verdict without = own(check);
            Verdict with = Evaluator.node(check, source, wider);
            boolean grants = grantsMore(with, without);
            boolean enablesFix =
                    effect(without, false).isEmpty() && !effect(with, false).isEmpty();
            onlyKeeps &= !grants
                    && !enablesFix
                    && (with instanceof Verdict.Pass
                            || with instanceof Verdict.NotApplicable
                            || with.getClass() == without.getClass());
            if ((!grants || (entry.isDivisible() && !check.id().equals(ADMISSION)))
                    && without instanceof Verdict.Fail
                    && !effect(without, isShared).equals(effect(with, isShared))) {
                ending.add(check.id());
            }
        }
        for (String check : ending) {
            disputes.add(
                    new Dispute(host.name(), check, entry.toString(), origin, !onlyKeeps || check.equals(ACTIVATION)));
        }
        if (onlyKeeps && !ending.isEmpty()) {
            policy = entry.addTo(policy);
        }
    }

    /** An admin network is added to the IP set that all members share, so all their policies must list it. */
    private void withhold(Cidr network) {
        if (members.stream()
                .allMatch(member -> network.isWithin(member.policy().get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)))) {
            return;
        }
        ApprovedAccess entry = new ApprovedAccess(PolicyKeys.FIREWALL_ADMIN_NETWORKS, network);
        Policy narrower = base.withoutAdminNetwork(network);
        boolean isLast = policy.withoutAdminNetwork(network)
                .get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)
                .isEmpty();
        for (Check.OfNode<?> check : checks) {
            Verdict without = Evaluator.node(check, source, narrower);
            if (check.id().equals(ACTIVATION) && !effect(without, true).containsAll(effect(own(check), true))) {
                disputes.add(new Dispute(
                        host.name(), check.id(), entry.toString(), amongMembers(entry), /* blocks= */ true));
            } else if (grantsMore(own(check), without)) {
                disputes.add(new Dispute(host.name(), check.id(), entry.toString(), amongMembers(entry), isLast));
                policy = isLast ? policy : policy.withoutAdminNetwork(network);
            }
        }
    }

    /** Returns the steps of a result's fix. */
    static Stream<Change> changes(Verdict verdict) {
        return verdict instanceof Verdict.Fail fail && fail.remedy().orElse(null) instanceof Remedy.Steps steps
                ? steps.changes().stream()
                : Stream.empty();
    }

    private static boolean grantsMore(Verdict one, Verdict other) {
        return !gains(other).containsAll(gains(one))
                || AccessEffect.in(changes(one)).grantsMoreThan(AccessEffect.in(changes(other)));
    }

    private static List<Change> gains(Verdict verdict) {
        return changes(verdict).filter(Change.Gain.class::isInstance).toList();
    }

    /** Returns what a fix changes, as values that can be compared. */
    private static Set<Object> effect(Verdict verdict, boolean onlyShared) {
        Set<Object> effect = new HashSet<>();
        changes(verdict)
                .filter(change -> onlyShared
                        ? FixObstacles.isShared(change)
                        : change instanceof Change.Run
                                || change.paths().findAny().isPresent())
                .forEach(effect::add);
        return effect;
    }
}
