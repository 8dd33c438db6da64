package holdfast.format.journal;

import java.util.List;
import java.util.Optional;

/**
 * Why the recorded plan of an earlier version must not be undone.
 *
 * @param instead what the operator can do
 */
public record UndoObstacle(String why, String instead) {

    private static final String OUTDATED_JAIL = "/etc/fail2ban/jail.d/holdfast.conf";
    private static final String RESTART = "systemctl restart fail2ban.service";

    /** Returns the obstacle of a plan that wrote these files and ran these reloads; empty if it has none. */
    public static Optional<UndoObstacle> of(List<String> files, List<String> reloads) {
        if (!files.contains(OUTDATED_JAIL) || !reloads.contains(RESTART)) {
            return Optional.empty();
        }
        return Optional.of(new UndoObstacle(
                "the undo would restart fail2ban without the exemptions for members and administrators",
                "to replace the outdated jail instead, run: holdfast fix --checks host.brute-force"));
    }
}
