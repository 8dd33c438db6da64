package holdfast.operation.maintenance;

/**
 * An action that needs the operator's confirmation.
 *
 * @param subject a guest such as {@code ct:200}, or a package
 */
public record ApprovedAction(Action action, String subject) {

    /** What happens to the subject. */
    public enum Action {
        RESTART,
        SHUTDOWN,
        REMOVE
    }

    public static ApprovedAction removalOf(String packageName) {
        return new ApprovedAction(Action.REMOVE, packageName);
    }

    /** Returns the action for a guest whose move {@linkplain GuestMove#interrupts interrupts} it. */
    public static ApprovedAction interruptionOf(GuestMove move) {
        return new ApprovedAction(
                move.action() == GuestMove.Action.SHUTDOWN ? Action.SHUTDOWN : Action.RESTART, move.guest());
    }

    public String describe() {
        return MaintenanceRequest.label(action) + " " + subject;
    }
}
