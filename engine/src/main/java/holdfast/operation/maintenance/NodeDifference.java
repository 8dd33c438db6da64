package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import java.util.List;

/**
 * One way in which a node differs from its state before the maintenance.
 *
 * @param subject the interface, storage, mount point, package, daemon, guest or kernel version; empty if the kind has none
 * @param detail completes the description, and is no part of the difference's identity
 * @param guest the owner of a {@link Kind#GUEST_PORT}, if it has one
 */
public record NodeDifference(Kind kind, String subject, String detail, String guest) {

    public NodeDifference(Kind kind, String subject, String detail) {
        this(kind, subject, detail, "");
    }

    /** What differs. */
    public enum Kind {
        KERNEL,
        KERNEL_UNKNOWN,
        INTERFACE,
        CARRIER,
        PORT,
        STORAGE,
        STORAGES_UNKNOWN,
        MOUNT,
        ZFS_KEY,
        HIDDEN_STORAGE,
        MOUNTS_UNKNOWN,
        PACKAGE,
        CEPH_DAEMON,
        GUEST,
        GUEST_PORT,
        /** Only a description was recorded, which is the subject. */
        OTHER;

        public NodeDifference of(String subject) {
            return new NodeDifference(this, subject, "");
        }
    }

    /** Whether the list has a difference of the same kind and subject. */
    public boolean isAmong(List<NodeDifference> others) {
        return others.stream().anyMatch(other -> other.kind == kind && other.subject.equals(subject));
    }

    public static List<String> describeAll(List<NodeDifference> differences) {
        return differences.stream().map(NodeDifference::describe).toList();
    }

    public String describe() {
        return switch (kind) {
            case KERNEL -> "the node booted kernel %s instead of %s".formatted(subject, detail);
            case KERNEL_UNKNOWN -> "the version of the running kernel could not be read";
            case INTERFACE ->
                "the interface %s%s is missing or down"
                        .formatted(subject, detail.isEmpty() ? "" : ", a port of %s,".formatted(detail));
            case CARRIER -> "the interface %s has no carrier".formatted(subject);
            case PORT -> "the interface %s is no longer a port of %s".formatted(subject, detail);
            case STORAGE -> "the storage %s is not active".formatted(subject);
            case STORAGES_UNKNOWN -> "the storages cannot be listed (pvesm status)";
            case MOUNT ->
                "%s is not mounted as before, or does not respond; mount it again for %s".formatted(subject, detail);
            case ZFS_KEY ->
                "the ZFS dataset %s is locked; load its key for %s: zfs load-key %s"
                        .formatted(subject, detail, Shell.word(subject));
            case HIDDEN_STORAGE ->
                "the storage %s was on the root file system, and another mount now hides its files".formatted(subject);
            case MOUNTS_UNKNOWN -> "the mounts cannot be read (findmnt)";
            case PACKAGE -> "the package %s is not fully installed".formatted(subject);
            case CEPH_DAEMON -> "the Ceph daemon %s is not running".formatted(subject);
            case GUEST -> subject + " no longer runs on this node";
            case GUEST_PORT ->
                "the interface %s%s is down or no longer a port of %s"
                        .formatted(subject, guest.isEmpty() ? "" : " of " + guest, detail);
            case OTHER -> subject;
        };
    }
}
