package holdfast.fix;

import java.time.Duration;
import java.util.List;

/**
 * One command of a plan.
 *
 * @param command POSIX shell text
 * @param purpose what it does, in the imperative
 * @param undo the command that reverses it
 * @param touches the files that it replaces
 * @param limit its timeout
 * @param guarded whether it can cut off access, and so runs only after the rollback timer is armed
 */
public record PlannedCommand(
        String command, String purpose, String undo, List<String> touches, Duration limit, boolean guarded) {
    public PlannedCommand {
        touches = List.copyOf(touches);
    }

    /** Whether nothing is run, and there is only something to undo. */
    public boolean isSideEffect() {
        return command.isEmpty();
    }
}
