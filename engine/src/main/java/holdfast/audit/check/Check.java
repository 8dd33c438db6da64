package holdfast.audit.check;

import holdfast.base.template.Snippet;
import holdfast.model.policy.Policy;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * A check of a node or a cluster. Evaluation is pure: the same facts give the same result.
 *
 * @param <F> the facts, a record of what the probe parsed
 */
public sealed interface Check<F> {

    /**
     * Returns the probe that collects the facts. The policy can affect it, for example by listing addresses to test.
     */
    Probe<F> probe(Policy policy);

    /** False if its daily probes cache only output without faults: a failure is then current, and is not dated. */
    default boolean failsOnCachedOutput() {
        return true;
    }

    /** False for the subject of a fault that no fix touches, so that its waiver does not block the fix of the others. */
    default boolean fixMayChange(String subject) {
        return true;
    }

    /** False if it runs only when its exact id is selected. */
    default boolean runsByDefault() {
        return true;
    }

    /** Returns the templates that its fix can write, which users can list and override. */
    default List<Snippet> templates() {
        return List.of();
    }

    /** A check that is evaluated on each node separately. */
    non-sealed interface OfNode<F> extends Check<F> {
        Verdict evaluate(F facts, Policy policy);

        /**
         * Evaluates a service's files as they are on disk, whether or not the service has loaded them. A fix calls this
         * before the files take effect.
         */
        default Verdict evaluateWritten(F facts, Policy policy) {
            return evaluate(facts, policy);
        }

        /** Evaluates the check to verify a fix, ignoring failures that the fix does not address. */
        default Verdict evaluateFixed(F facts, Policy policy) {
            return evaluate(facts, policy);
        }
    }

    /** A node check whose fix belongs on every member of a cluster once one member needs it or has it. */
    interface OnAllMembers<F> extends OfNode<F> {
        /** Whether the fix has been applied to this node. */
        boolean isSetUp(F facts);

        /** The fix for a member that passes. */
        Remedy setUp(F facts, Policy policy);
    }

    /** A node check whose fix writes files that can differ from the policy while the check passes. */
    interface WithFiles<F> extends OfNode<F> {
        List<OwnFile> ownFiles();

        /** A read-only command whose output {@link #reconcile} needs in addition to the facts; empty for none. */
        default String contextQuery() {
            return "";
        }

        /**
         * Returns the steps that give these files the effect that a new node would get from the policy. They are used
         * only if a file differs. A refusal must have them in {@link Remedy.Refused#then}.
         *
         * @return empty if the fix was never applied to the node
         */
        Optional<Remedy> reconcile(F facts, Policy policy, PresentFiles present);
    }

    /** A check that is evaluated once per cluster, from the facts of all members. */
    non-sealed interface OfCluster<F> extends Check<F> {
        /**
         * Evaluates the cluster.
         *
         * @param members every selected member with its facts, in inventory order
         */
        Verdict evaluate(List<Member<F>> members, Policy policy);

        /** Evaluates the check to verify a fix, ignoring failures that the fix does not address. */
        default Verdict evaluateFixed(List<Member<F>> members, Policy policy) {
            return evaluate(members, policy);
        }

        /** Whether a standalone node is evaluated as a cluster of one; otherwise the check does not apply to it. */
        default boolean appliesToStandalone() {
            return false;
        }
    }

    /** A check that compares the configuration with the approved one, and whose accepted work a scan stores. */
    interface OfConfig<F> extends OfCluster<F> {
        /** Returns the changes that later scans are to compare with; empty without any. */
        Optional<ConfigSnapshot.Accepted> accepted(List<Member<F>> members, Policy policy);
    }

    /** A cluster check that needs the entire inventory, and is evaluated again once all nodes have responded. */
    interface OfInventory<F> extends OfCluster<F> {
        Verdict compare(InventoryGap gap);
    }

    default CheckDefinition definition() {
        return CheckDefinition.of(getClass());
    }

    default String id() {
        return definition().id();
    }
}
