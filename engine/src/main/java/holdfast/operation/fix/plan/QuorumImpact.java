package holdfast.operation.fix.plan;

/** What a change puts at risk. */
public enum QuorumImpact {
    /** The change only writes to {@code /etc/pve}, or to files with SSH keys. */
    NOTHING,
    /** The change reloads a service other than corosync. */
    SERVICE,
    /** The node's vote. */
    MEMBER
}
