package holdfast.operation.fix.undo;

import holdfast.base.text.Shell;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.node.RemoteFiles;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Undoes the fail2ban fix of earlier versions. Their journals record a validation and a restart. Repeating those fails
 * on a default node, or starts a fail2ban that was stopped, without any exemptions.
 */
final class LegacyFail2ban {

    private static final String VALIDATION = "fail2ban-client -t";
    private static final String RESTART = "systemctl restart fail2ban.service";
    private static final String CURRENT_JAIL = "/etc/fail2ban/jail.d/zz-holdfast.local";

    /** Left by the undo of an upgrade; it is only valid together with the old jail. */
    private static final String EXEMPTIONS = "/etc/fail2ban/jail.d/zz-holdfast-exemptions.local";

    private LegacyFail2ban() {}

    /** Whether {@link #commands} replaces this recorded validation or reload. */
    static boolean replaces(String command) {
        return command.equals(VALIDATION) || command.equals(RESTART);
    }

    /**
     * Returns the commands that undo the old fix.
     *
     * @param state the name of the run's directory on the node, which lists the services that were running before
     */
    static List<PlannedCommand> commands(Entry.Planned entry, String state, RootSession session)
            throws NodeException, PlanException {
        if (entry.reloads().stream().noneMatch(reload -> reload.command().equals(RESTART))) {
            return List.of();
        }
        if (RemoteFiles.inspect(session, Set.of(), Set.of(CURRENT_JAIL)).values().stream()
                .anyMatch(look -> !look.digest().equals(PlannedFile.ABSENT))) {
            throw new PlanException(
                    "a later run replaced the fail2ban jail with %s, which needs this run's filter"
                            .formatted(CURRENT_JAIL),
                    "undo the later run first");
        }
        String services = Shell.quote("%s/%s/services".formatted(NodeScript.BASE, state));
        return List.of(new PlannedCommand(
                        "{ test -e /etc/fail2ban/jail.d/holdfast.conf || rm -f %s; } && if grep -qsx fail2ban.service %s; then systemctl try-restart fail2ban.service; else systemctl stop fail2ban.service; fi"
                                .formatted(EXEMPTIONS, services),
                        "stop fail2ban, unless it was running before the fix",
                        "systemctl try-restart fail2ban.service",
                        List.of(),
                        Duration.ofSeconds(90),
                        true)
                .keepingVote(true));
    }
}
