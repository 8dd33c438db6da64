package holdfast.operation.fix.planning;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.policy.GuardedEntry;
import holdfast.operation.access.AccessHistory;
import holdfast.operation.fix.plan.Refusal;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;

/**
 * A planned removal or restore that the project is not known to be current enough for.
 *
 * @param run the run that it would reverse; unknown if the node's records could not be read
 */
record OutdatedChange(PlannedEntries planned, GuardedEntry entry, boolean isRemoval, Reading<AccessHistory.Run> run) {

    static final String UPDATE = "your policy may be outdated; update your clone, then try again: git pull";

    /**
     * Explains the change.
     *
     * @param selection the options of {@code fix} that plan the change again
     */
    Refusal refusal(ProjectHistory.Commits commits, String selection) {
        List<Advice> advice = new ArrayList<>();
        advice.add(Advice.of(run.isKnown() ? update(commits) : "resolve the error, then try again"));
        advice.add(Advice.holdfast(
                "or, to %s only this entry on purpose".formatted(isRemoval ? "remove" : "restore"),
                "fix %s %s %s"
                        .formatted(
                                selection,
                                isRemoval ? "--remove-entry" : "--restore-entry",
                                Shell.word(entry.name()))));
        return new Refusal(planned.place(), planned.check().check().id(), Clean.line(why(), TextSize.MESSAGE), advice);
    }

    private String why() {
        return switch (run) {
            case Reading.Known<AccessHistory.Run>(var known) ->
                isRemoval
                        ? "%s added %s, which this project is not known to have had, so it is not removed"
                                .formatted(known.describe(), entry.describe())
                        : "%s removed %s, so it is not restored".formatted(known.describe(), entry.describe());
            case Reading.Unknown<AccessHistory.Run>(var error) ->
                "could not determine whether another run has %s %s: %s"
                        .formatted(isRemoval ? "added" : "removed", entry.name(), error);
        };
    }

    private static String update(ProjectHistory.Commits commits) {
        return switch (commits) {
            case ALL -> UPDATE;
            case SHALLOW_CLONE ->
                "this shallow clone lacks the earlier commits; fetch them (in a pipeline, set the fetch depth to 0), then try again: git pull --unshallow";
            case UNREADABLE ->
                "the project's commits could not be read; make sure that Git works in the project, update your clone, then try again: git pull";
            case NO_REPOSITORY ->
                "your policy may be outdated or missing; run the fix in the project's directory, after you have pulled or copied the current policy";
        };
    }
}
