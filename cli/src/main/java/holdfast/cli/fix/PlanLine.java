package holdfast.cli.fix;

/**
 * One entry of a displayed plan, before it is sanitized and wrapped.
 *
 * @param label the kind of step, such as {@code write}
 */
record PlanLine(String label, String text) {

    /** The label of a line of a diff, which is never wrapped. */
    static final String DIFF = "diff";
}
