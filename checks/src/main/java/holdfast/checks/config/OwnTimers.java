package holdfast.checks.config;

import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserEntry;
import holdfast.model.record.NodeRecord;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes what the units do that holdfast leaves on a node: they end a grant, or roll back a fix. */
record OwnTimers(Map<String, String> now, Map<UserEntry, String> users) {

    private static final Pattern UNIT = Pattern.compile(
            "([^/]+):/etc/systemd/system/(?:multi-user\\.target\\.wants/)?holdfast-(grant|rollback)-([\\w-]+)\\.service");

    /** Whether a changed item is a unit that has removed itself when its work was done, or that guards a running fix. */
    boolean isTimer(String item, OwnRuns runs) {
        Matcher unit = UNIT.matcher(item);
        if (!unit.matches()) {
            return false;
        }
        String id = unit.group(3);
        if (unit.group(2).equals("rollback")) {
            return !now.containsKey(item)
                    || runs.byNode().getOrDefault(unit.group(1), List.of()).stream()
                            .anyMatch(run -> run.state() == NodeRecord.State.OPEN && id.equals(run.run() + run.part()));
        }
        return !now.containsKey(item)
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
