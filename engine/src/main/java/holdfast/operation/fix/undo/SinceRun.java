package holdfast.operation.fix.undo;

import holdfast.base.text.Plural;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the controller knows about the time since a run. It does not depend on a node's records, which are lost with its disk.
 *
 * @param laterRuns the later runs of the same project, oldest first, including undos
 * @param releases the major release of Proxmox VE that each node had in the run, as far as the history has it
 */
public record SinceRun(List<RecordedRun> laterRuns, Map<String, String> releases) {

    public static final SinceRun UNKNOWN = new SinceRun(List.of(), Map.of());

    /** A later run repeats a step with one of these effects only if that effect was gone. */
    private static final Set<Effect.Kind> CREATED =
            Set.of(Effect.Kind.ACCOUNT, Effect.Kind.ACCOUNT_KEYS, Effect.Kind.FILE, Effect.Kind.PACKAGE);

    /** Refuses the undo of a change that a later run has written again, unless that run was undone.
     * Only the node knows of an undo by another controller. */
    void requireNotRewritten(String run, Entry.Planned entry, Predicate<String> isUndoneOnNode) throws PlanException {
        List<String> reasons = new ArrayList<>();
        String latest = "";
        for (RecordedRun later : laterRuns) {
            List<String> rewritten = new ArrayList<>();
            for (Entry.Planned other : later.planned().values()) {
                if (later.started().undoes().isEmpty()
                        && isInEffect(later, other.target())
                        && !isUndoneOnNode.test(later.id())
                        && !Collections.disjoint(nodes(entry), nodes(other))) {
                    rewritten.addAll(inBoth(entry, other));
                }
            }
            if (!rewritten.isEmpty()) {
                reasons.add("run %s has since written these changes of run %s again: %s"
                        .formatted(later.id(), run, Plural.list(rewritten, 5)));
                latest = later.id();
            }
        }
        if (!reasons.isEmpty()) {
            throw new PlanException(
                    String.join("; ", reasons),
                    Advice.holdfast(
                            "if you no longer need them, undo the latest of these runs first", "undo " + latest));
        }
    }

    /** An undo can itself be undone. */
    private boolean isInEffect(RecordedRun run, String target) {
        return run.stateOf(target).equals(Optional.of(Entry.State.APPLIED))
                && laterRuns.subList(laterRuns.indexOf(run) + 1, laterRuns.size()).stream()
                        .noneMatch(undo ->
                                undo.started().undoes().equals(Optional.of(run.id())) && isInEffect(undo, target));
    }

    private static List<String> nodes(Entry.Planned entry) {
        return entry.members().isEmpty() ? List.of(entry.node()) : entry.members();
    }

    /** A file with other content is either a conflict anyway, or the later change of it is no longer in place. */
    private static List<String> inBoth(Entry.Planned entry, Entry.Planned later) {
        List<String> both = new ArrayList<>();
        for (Entry.FileChange file : written(entry)) {
            if (written(later).stream()
                    .anyMatch(other -> other.path().equals(file.path())
                            && other.afterDigest().equals(file.afterDigest()))) {
                both.add(file.path());
            }
        }
        for (Entry.CommandChange step : entry.commands()) {
            boolean creates = step.effects().stream().anyMatch(effect -> CREATED.contains(effect.kind()));
            if (creates
                    && later.commands().stream()
                            .anyMatch(other -> other.command().equals(step.command()))) {
                both.add(step.purpose());
            }
        }
        return both;
    }

    private static List<Entry.FileChange> written(Entry.Planned entry) {
        return entry.files().stream()
                .filter(file -> !file.beforeDigest().equals(file.afterDigest()))
                .toList();
    }
}
