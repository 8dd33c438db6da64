package holdfast.operation.maintenance;

/** A kind of thing that the operator must know about a node, although it does not stop the run. */
public enum Remark {
    /** A stopped guest that a reboot starts. Only plans have these. */
    STARTED_AT_BOOT,
    /** A guest that is not where and as it was. */
    GUEST_CHANGES,
    /** The node and state of a guest when the run stopped or paused. */
    GUEST_STATES,
    /** An accepted difference between the node before and after. */
    DIFFERENCES,
    /** A package whose update apt does not install. */
    KEPT_BACK,
    /** A package's version of a modified configuration file. */
    NEW_FILES,
    /** Why the node needs a reboot after an upgrade in place. */
    REBOOT_NEEDED,
    WARNINGS,
    /** A file on the node that has the upgrade's output. */
    LOGS
}
