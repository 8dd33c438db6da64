package holdfast.model.proxmox;

import holdfast.base.text.Shell;
import holdfast.remote.probe.FieldSyntax;
import java.util.EnumSet;

/**
 * Something that a guest needs to start on a member, and that is or may be missing there.
 *
 * @param guest such as {@code vm:100}
 * @param option the option of the guest's configuration, such as {@code ide2}
 * @param subject the volume, path, bridge or version that the option names
 */
public record StartObstacle(
        @FieldSyntax(GuestStarts.GUEST) String guest,
        Mode mode,
        Certainty certainty,
        Kind kind,
        @FieldSyntax(".*") String option,
        @FieldSyntax(".*") String subject,
        @FieldSyntax(".*") String error) {
    /** How the guest is started. */
    public enum Mode {
        /** After a shutdown, with its pending changes. */
        START,
        /** By a migration to the member, which brings the local disks. A VM keeps its running configuration. */
        MIGRATION
    }

    /** Whether the start would fail. */
    public enum Certainty {
        CERTAIN,
        /** The subject is missing, but the guest's hookscript runs first and may supply it. */
        HOOKSCRIPT,
        DOUBTFUL,
        /** The subject's storage is not active or could not be read, and the error says which. A start may activate it. */
        INACTIVE_STORAGE
    }

    /** What the guest needs. */
    public enum Kind {
        VOLUME("the volume"),
        IMAGE("the ISO image"),
        CLOUD_INIT("the cloud-init drive"),
        STORAGE("the storage for"),
        HOOKSCRIPT("the hookscript"),
        SNIPPET("the cloud-init snippet"),
        PATH("the path"),
        BRIDGE("the bridge"),
        DEVICE("the device"),
        MACHINE("the machine version"),
        CPU("enough CPU cores"),
        /** The subject is a line that the file in the option lacks. */
        ID_RANGE("the ID range"),
        THIN_POOL("a writable thin pool"),
        UNUSED_VOLUME("the unused volume"),
        /** The option is the snapshot's name. */
        SNAPSHOT_VOLUME("a snapshot's volume"),
        CLONED_VOLUME("the volume"),
        /** The guest could not be examined. */
        UNREAD("");

        private final String noun;

        Kind(String noun) {
            this.noun = noun;
        }
    }

    public boolean isCertain() {
        return certainty == Certainty.CERTAIN;
    }

    /** Whether a migration must not copy the guest's volumes to the member, even if the guest is known to start there. */
    public boolean concernsCopies() {
        return EnumSet.of(Kind.THIN_POOL, Kind.UNUSED_VOLUME, Kind.SNAPSHOT_VOLUME, Kind.CLONED_VOLUME)
                .contains(kind);
    }

    /** Whether {@link InactiveStorages} reports this, together with the other volumes of its storage. */
    public boolean lacksStorage() {
        return certainty == Certainty.INACTIVE_STORAGE;
    }

    /** Names what is missing, as the object of "needs" or "lacks". */
    public String requirement() {
        return "%s (%s)".formatted((kind.noun + " " + subject).strip(), error);
    }

    /**
     * Returns a complete statement.
     *
     * @param start what the guest is to do, such as {@code start on pve2}
     */
    public String describe(String start) {
        if (kind == Kind.UNREAD) {
            return "could not determine whether %s can %s: %s".formatted(guest, start, error);
        }
        if (kind == Kind.THIN_POOL && isCertain()) {
            return "%s would lose data, because the thin pool %s accepts no writes (%s)"
                    .formatted(guest, subject, error);
        }
        String hope = "";
        if (certainty == Certainty.HOOKSCRIPT) {
            hope = ", unless its hookscript supplies that";
        } else if (kind == Kind.CLOUD_INIT && mode == Mode.START) {
            hope = ", which a start normally generates again";
        }
        return "%s %s %s: it needs %s%s"
                .formatted(guest, isCertain() ? "would not" : "may not", start, requirement(), hope);
    }

    /** Returns the repair on the member that runs the guest. */
    public String repair() {
        String number = Shell.word(guest.replaceFirst(".*:", ""));
        String set = "%s set %s".formatted(guest.startsWith("ct:") ? "pct" : "qm", number);
        String delete = "%s --delete %s".formatted(set, Shell.word(option));
        return switch (kind) {
            case IMAGE ->
                "restore the image, or eject it: %s %s none,media=cdrom".formatted(set, Shell.word("--" + option));
            case VOLUME ->
                "keep the guest running, because it may hold the last copy of that data; restore the volume, or correct %s in its configuration"
                        .formatted(option);
            case STORAGE, CLOUD_INIT -> "add or enable the storage, with that content type, under Datacenter > Storage";
            case HOOKSCRIPT -> "restore the script and make it executable, or remove it from the guest: " + delete;
            case SNIPPET -> "restore the snippet, or remove the custom cloud-init files from the guest: " + delete;
            case DEVICE -> "restore the device, or remove it from the guest: " + delete;
            case PATH, BRIDGE -> "restore %s, or correct %s in the guest's configuration".formatted(subject, option);
            case MACHINE -> "select an installed version under the VM's Hardware > Machine";
            case CPU -> "reduce the number of cores under the VM's Hardware > Processors";
            case ID_RANGE -> "grant root that range: echo %s >> %s".formatted(Shell.word(subject), Shell.word(option));
            case THIN_POOL ->
                "repair the pool as the check storage.redundancy advises; if it is full, delete unused disks, or extend the pool: lvextend -L +SIZE "
                        + Shell.word(subject);
            case UNUSED_VOLUME ->
                "delete its unused volume %s, if you no longer need the data: %s".formatted(subject, delete);
            case SNAPSHOT_VOLUME ->
                "delete its snapshot %s, if you no longer need it: pct delsnapshot %s %s"
                        .formatted(option, number, Shell.word(option));
            case CLONED_VOLUME ->
                "replace the linked clone with a full clone, or move %s to a shared storage".formatted(option);
            case UNREAD -> "check the guest's configuration manually";
        };
    }

    /** Returns the repair on a member that is to receive the guest. */
    public String repairOn(String members) {
        return switch (kind) {
            case MACHINE ->
                "to let %s move, upgrade %s first, for example with --upgrade --in-place".formatted(guest, members);
            case HOOKSCRIPT ->
                "to let %s move, copy its hookscript to %s and make it executable, or put it on a shared storage"
                        .formatted(guest, members);
            case ID_RANGE, THIN_POOL -> "to let %s move, on %s, %s".formatted(guest, members, repair());
            case UNUSED_VOLUME, SNAPSHOT_VOLUME, CLONED_VOLUME ->
                "to let %s move, on its present node, %s".formatted(guest, repair());
            default ->
                "to let %s move, provide %s on %s".formatted(guest, (kind.noun + " " + subject).strip(), members);
        };
    }
}
