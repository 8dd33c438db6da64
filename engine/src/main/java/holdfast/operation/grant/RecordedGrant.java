package holdfast.operation.grant;

import holdfast.model.access.TemporaryRole;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.remedy.Effect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A grant as this machine's journals show it.
 *
 * @param description the user and the path
 * @param reason as it was typed; a node has only the part that fits into the role's name
 */
public record RecordedGrant(TemporaryRole role, String description, String reason) {

    /** Replays the steps that created and deleted the roles of grants. */
    public static List<RecordedGrant> notRevoked(JournalDirectory runs, List<RecordedRun.Summary> summaries)
            throws JournalException {
        Map<String, RecordedGrant> known = new HashMap<>();
        Map<String, RecordedGrant> open = new TreeMap<>();
        for (RecordedRun.Summary summary : summaries) {
            if (!summary.started().command().matches("access (grant|revoke)|undo")) {
                continue;
            }
            RecordedRun run = runs.read(summary.id());
            run.planned().values().stream()
                    .filter(plan -> run.stateOf(plan.target()).equals(Optional.of(Entry.State.APPLIED)))
                    .forEach(plan -> plan.commands().stream()
                            .flatMap(step -> step.effects().stream())
                            .forEach(effect -> TemporaryRole.parse(effect.name())
                                    .ifPresent(role -> {
                                        if (effect.applies(Effect.Kind.ROLE)) {
                                            open.put(
                                                    role.name(),
                                                    known.computeIfAbsent(role.name(), first -> of(role, run, plan)));
                                        } else if (effect.reverts(Effect.Kind.ROLE)) {
                                            open.remove(role.name());
                                        }
                                    })));
        }
        return List.copyOf(open.values());
    }

    private static RecordedGrant of(TemporaryRole role, RecordedRun run, Entry.Planned plan) {
        return new RecordedGrant(
                role,
                plan.commands().stream()
                        .filter(step -> step.effects().stream()
                                .anyMatch(effect -> effect.applies(Effect.Kind.PERMISSION)
                                        && effect.name().equals(role.name())))
                        .map(Entry.CommandChange::purpose)
                        .findFirst()
                        .orElse(role.label()),
                run.started().why().orElse(""));
    }
}
