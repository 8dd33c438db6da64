package holdfast.checks.config;

import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserEntry;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.ConfigItem;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the configuration changes that holdfast's own systemd units cause, so that they are not reported as drift.
 * These units end a temporary grant, roll back a fix, or start a scheduled scan.
 *
 * @param presentItems the text of each item of the present configuration, by key
 * @param users the present entries of {@code user.cfg}
 */
record OwnTimers(Map<String, String> presentItems, Map<UserEntry, String> users) {

    private static final Pattern UNIT = Pattern.compile(
            "/etc/systemd/system/(?:multi-user\\.target\\.wants/)?holdfast-(grant|rollback)-([\\w-]+)\\.service");

    private static final Pattern SCHEDULE = Pattern.compile("(/etc/systemd/system|/root/\\.config/systemd/user)/"
            + "(?:timers\\.target\\.wants/)?holdfast-([\\w-]+)\\.(?:timer|service(?:\\.d/holdfast-[\\w-]+\\.conf)?)");

    /** What {@code config-system.pl} prints first for a file of {@code schedule install} that still matches its digest. */
    private static final String UNMODIFIED = "unmodified unit of holdfast\n";

    /**
     * Describes a change that {@code schedule install} or {@code schedule remove} made on a controller that is a node.
     * Returns empty for any other change.
     */
    Optional<String> schedule(ItemChange change) {
        Matcher unit = SCHEDULE.matcher(change.path());
        if (!unit.matches()) {
            return Optional.empty();
        }
        String directory = change.node() + ":" + unit.group(1);
        String timer = "/holdfast-%s.timer".formatted(unit.group(2));
        String presentTimer = presentItems.get(directory + timer);
        boolean isRemoved = change.after() == null;
        String text = isRemoved ? change.before() : change.after();
        String linkToTimer = "link to " + unit.group(1) + timer + "\n";
        boolean isOwnFile = text != null && (text.startsWith(UNMODIFIED) || text.equals(linkToTimer));
        boolean isTimerEnabled = presentTimer != null
                && presentTimer.startsWith(UNMODIFIED)
                && presentItems.containsKey(directory + "/timers.target.wants" + timer);
        // A single file that appears or disappears without its timer is drift.
        boolean agreesWithTimer = isRemoved ? presentTimer == null : isTimerEnabled;
        if (!isOwnFile || !agreesWithTimer) {
            return Optional.empty();
        }
        return Optional.of(
                "schedule %s %s on %s".formatted(unit.group(2), isRemoved ? "removed" : "installed", change.node()));
    }

    /** Whether a changed item is a unit that has removed itself when its work was done, or that guards a running fix. */
    boolean isTemporaryUnit(ConfigItem item, OwnRuns runs) {
        Matcher unit = UNIT.matcher(item.path());
        if (!unit.matches()) {
            return false;
        }
        String id = unit.group(2);
        boolean isRemoved = !presentItems.containsKey(item.key());
        if (unit.group(1).equals("rollback")) {
            return isRemoved || isFixOpen(runs, item.node(), id);
        }
        return isRemoved && !hasRoleOfGrant(id);
    }

    private static boolean isFixOpen(OwnRuns runs, String node, String id) {
        return runs.on(node).stream()
                .anyMatch(run -> run.state() == NodeRecord.State.OPEN && id.equals(run.run() + run.part()));
    }

    private boolean hasRoleOfGrant(String id) {
        return users.keySet().stream()
                .filter(entry -> entry.kind() == UserEntry.Kind.ROLE)
                .flatMap(role -> TemporaryRole.parse(role.subject()).stream())
                .anyMatch(role -> role.id().equals(id));
    }

    /** Whether a changed entry has disappeared with the role of a grant. */
    boolean endsGrant(UserEntry entry) {
        String role = switch (entry.kind()) {
            case ROLE, PRIVILEGE -> entry.subject();
            case ACL -> entry.part();
            default -> "";
        };
        return TemporaryRole.isOne(role) && !users.containsKey(new UserEntry(UserEntry.Kind.ROLE, role, ""));
    }
}
