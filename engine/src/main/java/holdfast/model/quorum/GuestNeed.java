package holdfast.model.quorum;

import holdfast.model.proxmox.StartObstacle;

/**
 * Something that a member must have to take a guest.
 *
 * @param text completes the sentence "the member lacks"
 */
public record GuestNeed(Kind kind, String text) {
    /** The kinds that lead to a decision or to advice. */
    public enum Kind {
        MEMORY,
        /** Access to the guest's disks on a storage. */
        DISKS,
        /** The result of the next successful run of the guest's replication job. */
        REPLICA,
        OTHER
    }

    static final GuestNeed MEMORY = new GuestNeed(Kind.MEMORY, "memory");
    public static final GuestNeed REPLICA = new GuestNeed(Kind.REPLICA, "an up-to-date replica");

    static GuestNeed other(String text) {
        return new GuestNeed(Kind.OTHER, text);
    }

    public static GuestNeed disksIn(String storage) {
        return new GuestNeed(Kind.DISKS, "the disks in " + storage);
    }

    static GuestNeed imageIn(String storage) {
        return other("the ISO image in " + storage);
    }

    /** Returns what a member lacks if the guest would not start there. */
    public static GuestNeed against(StartObstacle obstacle) {
        return other(obstacle.requirement());
    }
}
