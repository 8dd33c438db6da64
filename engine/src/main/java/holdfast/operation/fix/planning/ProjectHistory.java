package holdfast.operation.fix.planning;

import holdfast.model.policy.GuardedEntry;
import holdfast.model.record.NodeRecord;

/** What the project of a run has had in its policy: in its commits, and in the runs from its directory. */
public interface ProjectHistory {

    /** How much of the project's commits could be examined. */
    enum Commits {
        ALL,
        SHALLOW_CLONE,
        UNREADABLE,
        NO_REPOSITORY
    }

    /** Whether the policy of a host has, or ever had, the entry. */
    boolean hasHad(String host, GuardedEntry entry);

    /** Whether a run was started from this project. */
    boolean hasStarted(NodeRecord run);

    /** Whether the run's commit is part of this project, or the run has none. */
    boolean hasCommitOf(NodeRecord run);

    /** Whether the host's policy has received the entry after the version of the policy with which a run removed it. */
    boolean hasAddedSince(NodeRecord removal, String host, GuardedEntry entry);

    /** Call this after the other methods, which read the commits only as far as they need them. */
    Commits commits();
}
