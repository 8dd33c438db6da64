package holdfast.model.quorum;

import java.util.List;

/**
 * A fault that would keep a member from rejoining its cluster after a restart.
 *
 * @param node the member's inventory name
 * @param why a clause that does not name the member, so that equal faults can be shown once
 * @param steps the repair on that member; empty if {@link ConfigAdvice} has one for the entire cluster
 */
public record RejoinFault(String node, Cause cause, String why, List<String> steps, Effect effect) {

    /** What needs the repair. Waivers store these names. */
    public enum Cause {
        /** The cluster's {@code /etc/pve/corosync.conf}. */
        SHARED_FILE,
        /** Another corosync.conf, with which the member would start instead. */
        OWN_FILE,
        /** The version of the shared file, which is below the one that another member runs. */
        LOW_VERSION,
        /** A change that corosync has refused to reload, for a reason that only its log has. */
        REFUSED_RELOAD,
        /** The member's resolution of a link address. */
        LINK_NAME,
        /** The member's key file. */
        KEY,
        /** The key files of all members, which were written after corosync loaded them. */
        UNLOADED_KEY,
        /** Anything else for which corosync rejects the shared file on this member only. */
        ENVIRONMENT,
        /** The member's host name, mounts, network or services. */
        HOST
    }

    /** What the restart would lead to. */
    public enum Effect {
        NO_REJOIN("would not rejoin after a restart"),
        UNCERTAIN("may not rejoin after a restart"),
        /** The member would join over another link. */
        LOST_LINK("would lose a link at a restart");

        private final String text;

        Effect(String text) {
            this.text = text;
        }
    }

    public RejoinFault {
        steps = List.copyOf(steps);
    }

    RejoinFault(String node, Cause cause, String why) {
        this(node, cause, why, List.of());
    }

    RejoinFault(String node, Cause cause, String why, List<String> steps) {
        this(node, cause, why, steps, Effect.NO_REJOIN);
    }

    /** Completes a sentence that starts with the names of the members. */
    String predicate() {
        return effect.text + ": " + why;
    }

    /** Whether the fault is in a corosync.conf, and therefore explains a difference between that member's files. */
    boolean isInFile() {
        return cause == Cause.SHARED_FILE || cause == Cause.OWN_FILE || cause == Cause.REFUSED_RELOAD;
    }
}
