package holdfast.checks.access.common;

import holdfast.audit.check.Check;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;

/** A check of users, tokens and permissions. It also applies to standalone nodes, which have {@code /etc/pve} too. */
public interface AccessCheck extends Check.OfCluster<Access.Facts> {

    /** Reads the access files. Checks that need more override this. */
    @Override
    default Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES;
    }

    @Override
    default boolean appliesToStandalone() {
        return true;
    }
}
