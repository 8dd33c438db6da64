package holdfast.operation.grant;

/**
 * Something that a change of access leaves to the operator.
 *
 * @param command the command for it; empty if there is none
 */
public record FollowUp(Kind kind, String text, String command) {

    /** In the order of the output. */
    public enum Kind {
        /** A limit of the search. It does not affect the result. */
        NOT_EXAMINED,
        /** Something that should have been read and could not be. */
        UNKNOWN,
        /** Possible access that only the operator can evaluate, and can accept. */
        REVIEW,
        /** Access that remains until the operator acts. */
        STEP
    }

    static FollowUp step(String text, String command) {
        return new FollowUp(Kind.STEP, text, command);
    }

    static FollowUp review(String text, String command) {
        return new FollowUp(Kind.REVIEW, text, command);
    }

    static FollowUp unknown(String text) {
        return new FollowUp(Kind.UNKNOWN, text, "");
    }

    static FollowUp notExamined(String text) {
        return new FollowUp(Kind.NOT_EXAMINED, text, "");
    }
}
