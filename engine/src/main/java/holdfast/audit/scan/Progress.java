package holdfast.audit.scan;

import holdfast.remote.node.Phase;

/** Receives each node's progress. Called from many threads. */
public interface Progress {

    void reached(String node, Phase phase);

    /** Discards all progress. */
    Progress NONE = (node, phase) -> {};
}
