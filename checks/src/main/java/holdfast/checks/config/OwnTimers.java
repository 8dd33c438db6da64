package holdfast.checks.config;

import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserEntry;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.ConfigItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes what the units do that holdfast leaves on a node: they end a grant, roll back a fix, or start a scan. */
record OwnTimers(Map<String, String> now, Map<UserEntry, String> users) {

    private static final Pattern UNIT = Pattern.compile(
            "/etc/systemd/system/(?:multi-user\\.target\\.wants/)?holdfast-(grant|rollback)-([\\w-]+)\\.service");

    private static final Pattern SCHEDULE = Pattern.compile("(/etc/systemd/system|/root/\\.config/systemd/user)/"
            + "(?:timers\\.target\\.wants/)?holdfast-([\\w-]+)\\.(?:timer|service(?:\\.d/holdfast-[\\w-]+\\.conf)?)");

    /** The first line of a file of {@code schedule install} that still matches the digest in its last line. */
    private static final String UNMODIFIED = "unmodified unit of holdfast\n";

    /** Explains a change of {@code schedule install} or {@code schedule remove} on a controller that is a node. */
    Optional<String> schedule(ItemChange change) {
        Matcher unit = SCHEDULE.matcher(change.path());
        if (!unit.matches()) {
            return Optional.empty();
        }
        String directory = change.node() + ":" + unit.group(1);
        String timer = "/holdfast-%s.timer".formatted(unit.group(2));
        String presentTimer = now.get(directory + timer);
        String text = change.after() == null ? change.before() : change.after();
        boolean isOwn = text != null
                && (text.startsWith(UNMODIFIED) || text.equals("link to " + unit.group(1) + timer + "\n"))
                && (change.after() == null
                        ? presentTimer == null
                        : presentTimer != null
                                && presentTimer.startsWith(UNMODIFIED)
                                && now.containsKey(directory + "/timers.target.wants" + timer));
        return Optional.of("schedule %s %s on %s"
                        .formatted(unit.group(2), change.after() == null ? "removed" : "installed", change.node()))
                .filter(sentence -> isOwn);
    }

    /** Whether a changed item is a unit that has removed itself when its work was done, or that guards a running fix. */
    boolean isTimer(ConfigItem item, OwnRuns runs) {
        Matcher unit = UNIT.matcher(item.path());
        if (!unit.matches()) {
            return false;
        }
        String id = unit.group(2);
        if (unit.group(1).equals("rollback")) {
            return !now.containsKey(item.key())
                    || runs.byNode().getOrDefault(item.node(), List.of()).stream()
                            .anyMatch(run -> run.state() == NodeRecord.State.OPEN && id.equals(run.run() + run.part()));
        }
        return !now.containsKey(item.key())
                && users.keySet().stream()
                        .filter(entry -> entry.kind() == UserEntry.Kind.ROLE)
                        .flatMap(role -> TemporaryRole.parse(role.subject()).stream())
                        .noneMatch(role -> role.id().equals(id));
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
