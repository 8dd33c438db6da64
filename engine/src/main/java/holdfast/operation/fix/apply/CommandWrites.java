package holdfast.operation.fix.apply;

import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Determines the files that the commands and reloads of a plan write, so that the node can flush only those. */
final class CommandWrites {

    /** Stands for any file of the cluster file system. */
    private static final String CLUSTER_FILES = "/etc/pve/";

    /** The parts of a shell command that only reloads or restarts services. */
    private static final Pattern SERVICE_CONTROL = Pattern.compile(
            "systemctl (?:is-active|(?:try-)?(?:reload|restart|reload-or-restart)) [\\w@. -]+|\\b(?:if|then|else|fi)\\b|[!;&|]");

    private CommandWrites() {}

    /** Returns the paths, or empty if a step can write other files too. */
    static Optional<Set<String>> of(List<PlannedCommand> commands, List<Change.Reload> reloads) {
        for (Change.Reload reload : reloads) {
            if (!SERVICE_CONTROL.matcher(reload.command()).replaceAll("").isBlank()) {
                return Optional.empty();
            }
        }
        Set<String> paths = new TreeSet<>();
        for (PlannedCommand command : commands) {
            if (command.effects().isEmpty()) {
                return Optional.empty();
            }
            for (Effect effect : command.effects()) {
                if (effect.kind().editsUsers()) {
                    paths.add(CLUSTER_FILES);
                } else if (effect.kind() == Effect.Kind.ACCOUNT_EXPIRY) {
                    paths.add("/etc/shadow");
                } else {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(paths);
    }
}
