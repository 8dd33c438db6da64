package holdfast.operation.fix.apply;

/**
 * Thrown when a step fails. {@code refused} means that nothing on the node had been changed yet; {@code certain} means
 * that the rollback cannot be the cause, however late the failure is reported.
 */
final class StepFailedException extends Exception {
    private static final long serialVersionUID = 1L;
    final boolean refused;
    final boolean certain;

    StepFailedException(boolean refused, String why) {
        this(refused, false, why);
    }

    StepFailedException(boolean refused, boolean certain, String why) {
        super(why);
        this.refused = refused;
        this.certain = certain;
    }

    String why() {
        return String.valueOf(getMessage());
    }
}
