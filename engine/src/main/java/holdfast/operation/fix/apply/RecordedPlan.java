package holdfast.operation.fix.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.inventory.Assignment;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.ServiceLoads;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Rebuilds the plan of a target from its journal. It is enough to verify or roll back the change, but not to apply it. */
final class RecordedPlan {

    private RecordedPlan() {}

    static TargetPlan of(
            Entry.Planned entry, Assignment executor, List<Assignment> verifiedOn, List<PlannedCheck> checks) {
        Stage stage = Stage.of(entry);
        return new TargetPlan(
                entry.target(),
                stage,
                entry.account(),
                Optional.of(entry.target()).filter(_ -> stage == Stage.CLUSTER),
                /* inCluster= */ Optional.empty(),
                executor,
                verifiedOn,
                Peers.NONE,
                entry.guarded(),
                checks,
                entry.files().stream().map(RecordedPlan::file).toList(),
                entry.commands().stream().map(RecordedPlan::command).toList(),
                /* validations= */ List.of(),
                entry.reloads().stream().map(RecordedPlan::reload).toList(),
                /* rescues= */ List.of(),
                /* notes= */ List.of(),
                /* leftBy= */ Optional.empty(),
                /* isUndo= */ false,
                AccessSummary.NONE);
    }

    private static PlannedFile file(Entry.FileChange file) {
        Optional<String> before = file.before().map(RecordedPlan::decoded);
        Optional<String> after = file.after().map(RecordedPlan::decoded);
        return new PlannedFile(
                file.path(),
                file.path(),
                before,
                file.live() ? before : after,
                after,
                file.beforeDigest().orElse(PlannedFile.ABSENT),
                /* mode= */ "",
                file.keptOnNode());
    }

    private static String decoded(String base64) {
        return new String(Base64.getDecoder().decode(base64), UTF_8);
    }

    private static PlannedCommand command(Entry.CommandChange step) {
        return new PlannedCommand(
                        step.command(),
                        step.purpose(),
                        step.undo(),
                        step.touches(),
                        Duration.ZERO,
                        /* guarded= */ false)
                .declaring(step.effects());
    }

    private static Change.Reload reload(Entry.Purpose step) {
        return new Change.Reload(step.command(), step.purpose(), ServiceLoads.foundIn(step.command()));
    }
}
