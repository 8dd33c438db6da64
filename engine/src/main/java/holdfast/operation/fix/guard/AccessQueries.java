package holdfast.operation.fix.guard;

import holdfast.base.text.Shell;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.AccessComparison;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.NodeUse;
import holdfast.model.accounts.SshFilter;
import holdfast.model.netfilter.KernelRules;
import holdfast.operation.access.AccessState;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Completes the declared changes of access with the clients of each node, for a fix and for an undo. */
public final class AccessQueries {
    private static final int OUTPUT_LIMIT = 8 << 20;

    private AccessQueries() {}

    /**
     * Returns the plan with its comparisons.
     *
     * @param session to the plan's executor
     * @param changes by node
     */
    public static TargetPlan compared(
            TargetPlan plan, Map<String, AccessEffect> changes, Sessions sessions, RootSession session)
            throws NodeException {
        List<AccessComparison> nodes = new ArrayList<>();
        for (Assignment node : plan.verifiedOn()) {
            String name = node.target().name();
            AccessEffect change = changes.getOrDefault(name, AccessEffect.NONE);
            AccessComparison unread = new AccessComparison(name, change, change, NodeUse.UNKNOWN, SshFilter.UNKNOWN);
            if (change.rules().isEmpty()) {
                continue;
            }
            if (!change.hasLogins() && !change.has(AccessRule.Layer.FIREWALL)) {
                nodes.add(unread);
            } else if (name.equals(plan.executor().target().name())) {
                nodes.add(read(node, change, session));
            } else {
                try (RootSession own = sessions.open(node.target())) {
                    nodes.add(read(node, change, own));
                } catch (NodeException e) {
                    // An undo may be what makes this member reachable again.
                    nodes.add(unread);
                }
            }
        }
        return plan.with(plan.access().comparing(nodes));
    }

    private static AccessComparison read(Assignment node, AccessEffect declared, RootSession session)
            throws NodeException {
        AccessEffect change = declared.hasLogins() && declared.keys().equals(AccessEffect.Keys.UNKNOWN)
                ? new AccessEffect(declared.rules(), declared.members(), rootKeys(node, session), declared.isItemized())
                : declared;
        NodeUse use = NodeUse.parse(
                session.query(
                                "timeout -k 2 45 sh -c %s </dev/null 2>/dev/null"
                                        .formatted(Shell.quote(NodeUse.query(change))),
                                NodeScript.STEP_LIMIT,
                                OUTPUT_LIMIT)
                        .output(),
                change,
                session.login());
        boolean needsFilter = !change.newLogins().isEmpty()
                || (change.hasLogins() && use.clients().size() > 1);
        SshFilter filter = !needsFilter
                ? SshFilter.UNKNOWN
                : KernelRules.PROBE
                        .read(session.read(
                                KernelRules.PROBE.commands().distinct().toList()))
                        .then(KernelRules::packetFilter)
                        .map(SshFilter::of)
                        .orElse(SshFilter.UNKNOWN);
        return new AccessComparison(node.target().name(), change, change, use, filter);
    }

    private static AccessEffect.Keys rootKeys(Assignment node, RootSession session) {
        return AccessState.read(session, node.policy(), false)
                .map(state -> new AccessEffect.Keys(
                        Map.of(
                                "root",
                                state.keys("root").stream()
                                        .distinct()
                                        .collect(Collectors.toMap(key -> key, key -> state.describe("root", key)))),
                        false))
                .orElse(AccessEffect.Keys.UNKNOWN);
    }

    /** Relates each target to the others that change the same node, and adds the resulting notes. */
    public static List<TargetPlan> combined(List<TargetPlan> targets) {
        Map<String, AccessEffect> all = targets.stream()
                .flatMap(target -> target.access().nodes().stream())
                .collect(Collectors.toMap(AccessComparison::node, AccessComparison::change, AccessEffect::with));
        return targets.stream()
                .map(target -> {
                    List<AccessComparison> nodes = target.access().nodes().stream()
                            .map(node -> node.within(all.getOrDefault(node.node(), node.change())))
                            .toList();
                    return target.with(
                            Stream.concat(
                                            target.notes().stream(),
                                            nodes.stream().flatMap(node -> node.notes(!target.isUndo()).stream()))
                                    .distinct()
                                    .toList(),
                            target.access().comparing(nodes));
                })
                .toList();
    }
}
