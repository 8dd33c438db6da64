package holdfast.check;

import holdfast.change.Remedy;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import java.util.List;
import java.util.Locale;

/**
 * One question to a node or to a cluster. Judging is pure: same facts, same answer.
 *
 * @param <F> the facts, a record of what the probe understood
 */
public sealed interface Check<F> {

    /** What has to be read. The policy decides for example which addresses are asked about. */
    Probe<F> probe(Policy policy);

    /** False if its daily probes cache only output without faults: a failure is then current, and is not dated. */
    default boolean failsOnCachedOutput() {
        return true;
    }

    /** A question that each node answers for itself. */
    non-sealed interface OfNode<F> extends Check<F> {
        Verdict judge(F facts, Policy policy);

        /**
         * The verdict on a service's files as they stand there, whether the service has read them or not: what a fix asks
         * before it lets them take effect.
         */
        default Verdict judgeWritten(F facts, Policy policy) {
            return judge(facts, policy);
        }

        /** The verdict that verifies a fix. It leaves out failures that the fix does not address. */
        default Verdict judgeFixed(F facts, Policy policy) {
            return judge(facts, policy);
        }
    }

    /** A node check whose fix belongs on every member of a cluster once one member needs it or has it. */
    interface OnAllMembers<F> extends OfNode<F> {
        /** Whether the fix has been applied to this node. */
        boolean isSetUp(F facts);

        /** The fix for a member that passes. */
        Remedy setUp(F facts, Policy policy);
    }

    /** A question about a cluster as one thing, answered from all members' facts together. */
    non-sealed interface OfCluster<F> extends Check<F> {
        /** @param members every member that was selected, in inventory order, with what could be read of it */
        Verdict judge(List<Member<F>> members, Policy policy);

        /** Whether a node without a cluster is asked too, as a cluster of one; otherwise it does not apply there. */
        default boolean asksStandalone() {
            return false;
        }
    }

    /** Asked for more often than anything else. */
    ClassValue<String> IDS = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return idOf(type);
        }
    };

    default String id() {
        return IDS.get(getClass());
    }

    default CheckInfo info() {
        CheckInfo info = getClass().getAnnotation(CheckInfo.class);
        if (info == null) {
            throw new IllegalStateException(getClass() + " has no @CheckInfo");
        }
        return info;
    }

    /** {@code holdfast.checks.sshd.RootLogin} is {@code sshd.root-login}: a second spelling could drift. */
    static String idOf(Class<?> type) {
        String area = type.getPackageName().substring(type.getPackageName().lastIndexOf('.') + 1);
        String subject = type.getSimpleName().replaceAll("(?<=[a-z0-9])(?=[A-Z])", "-");
        return area + "." + subject.toLowerCase(Locale.ROOT);
    }
}
