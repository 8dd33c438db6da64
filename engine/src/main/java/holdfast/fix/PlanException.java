package holdfast.fix;

import java.util.List;

/** Thrown when a proposed plan cannot be created. */
final class PlanException extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient Trouble trouble;

    /** Why a plan cannot be created, and what to do about it. */
    record Trouble(String why, List<String> instead) {
        Trouble {
            instead = List.copyOf(instead);
        }
    }

    PlanException(String why, String... instead) {
        super(why);
        trouble = new Trouble(why, List.of(instead));
    }

    Trouble trouble() {
        return trouble;
    }
}
