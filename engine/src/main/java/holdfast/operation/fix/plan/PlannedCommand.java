package holdfast.operation.fix.plan;

import holdfast.remote.remedy.Effect;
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
 * @param revokesToken whether it deletes a token's secret, which nothing can restore
 * @param keepsVote whether it is declared that it cannot cost a cluster member its vote
 */
public record PlannedCommand(
        String command,
        String purpose,
        String undo,
        List<String> touches,
        Duration limit,
        boolean guarded,
        boolean revokesToken,
        boolean keepsVote,
        List<Effect> effects) {
    public PlannedCommand {
        touches = List.copyOf(touches);
    }

    public PlannedCommand(
            String command, String purpose, String undo, List<String> touches, Duration limit, boolean guarded) {
        this(command, purpose, undo, touches, limit, guarded, false, false, List.of());
    }

    /** Returns this command, marked as one that revokes a token. */
    public PlannedCommand revokingToken() {
        return new PlannedCommand(command, purpose, undo, touches, limit, guarded, true, keepsVote, effects);
    }

    public PlannedCommand declaring(Effect... declared) {
        return declaring(List.of(declared));
    }

    public PlannedCommand declaring(List<Effect> declared) {
        return new PlannedCommand(command, purpose, undo, touches, limit, guarded, revokesToken, keepsVote, declared);
    }

    public PlannedCommand keepingVote(boolean keeps) {
        return new PlannedCommand(command, purpose, undo, touches, limit, guarded, revokesToken, keeps, effects);
    }

    /** Whether nothing is run, and there is only something to undo. */
    public boolean isSideEffect() {
        return command.isEmpty();
    }
}
