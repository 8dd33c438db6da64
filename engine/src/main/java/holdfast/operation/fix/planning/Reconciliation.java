package holdfast.operation.fix.planning;

import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.PresentFiles.Origin;
import holdfast.audit.result.Finding;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What {@code fix --reconcile} does for one check on one node.
 *
 * @param finding the check's result, which may have a fix of its own
 * @param steps give the files the effect of the policy
 * @param refusal why the steps must not be applied
 * @param changes what they change in each differing file, apart from the files that the check's own fix writes
 * @param hasCustomTemplates whether this run has any
 */
record Reconciliation(
        Finding finding,
        Remedy.Steps steps,
        Optional<Remedy.Refused> refusal,
        Map<String, String> changes,
        PresentFiles present,
        boolean hasCustomTemplates) {

    static Optional<Remedy.Steps> fixOf(Finding finding) {
        return finding.remedy().filter(Remedy.Steps.class::isInstance).map(Remedy.Steps.class::cast);
    }

    /** Returns the check's own fix, unless it leaves a stricter setting that only the reconciliation changes. */
    static Optional<Remedy.Steps> exactFixOf(Finding finding) {
        return fixOf(finding).filter(fix -> !fix.changes().contains(new Change.KeepsStricter()));
    }

    static List<String> paths(Remedy.Steps steps) {
        return steps.changes().stream().flatMap(Change::paths).toList();
    }

    static List<String> removed(Remedy.Steps steps) {
        return steps.changes().stream()
                .filter(change ->
                        change instanceof Change.EditFile edit && edit.edit().removesFile())
                .flatMap(Change::paths)
                .toList();
    }

    /**
     * Returns the findings that take the place of {@link #finding} in the plan.
     *
     * @param overwritten the files whose manual edits the operator discards
     */
    List<Finding> findings(Set<String> overwritten) {
        // A fix would only rewrite a file that the policy no longer needs.
        Optional<Remedy.Steps> fix = refusal.isPresent() || changes.isEmpty()
                ? fixOf(finding)
                : exactFixOf(finding).filter(_ -> removed(steps).isEmpty());
        String message = fix.isPresent() ? finding.message() : String.join("; ", new LinkedHashSet<>(changes.values()));
        Remedy.Steps all = fix.map(this::addedTo).orElse(steps);
        List<String> edited = new ArrayList<>();
        for (String path : present.byPath().keySet().stream().sorted().toList()) {
            boolean isRewritten =
                    all.written().stream().anyMatch(write -> write.path().equals(path));
            if (has(path, Origin.EDITED)
                    && (changes.containsKey(path) || (isRewritten && fix.isPresent()))
                    && !overwritten.contains(path)) {
                edited.add(path);
            }
        }
        if (!edited.isEmpty()) {
            return List.of(finding.withRemedy(againstDiscarding(edited), message));
        }
        if (refusal.isEmpty() || changes.isEmpty()) {
            return List.of(finding.withRemedy(withDiffs(all), message));
        }
        Finding refused = finding.withRemedy(refusal.get(), message);
        return finding.remedy().isPresent() ? List.of(finding, refused) : List.of(refused);
    }

    /** Adds the steps for the other files to the check's own fix, and what the policy ends. */
    private Remedy.Steps addedTo(Remedy.Steps fix) {
        List<String> fixed = paths(fix);
        Set<Change> all = new LinkedHashSet<>(fix.changes());
        for (Change change : refusal.isEmpty() ? steps.changes() : List.<Change>of()) {
            boolean namesLoss = change instanceof Change.Precondition query
                    && query.command().isEmpty();
            if (namesLoss || (!changes.isEmpty() && change.paths().noneMatch(fixed::contains))) {
                all.add(change);
            }
        }
        return fix.part(List.copyOf(all), fix.needs());
    }

    /** A file without a record may have manual edits, and a removed one the settings of a custom template. */
    private Remedy.Steps withDiffs(Remedy.Steps all) {
        Remedy.Steps shown = all;
        for (String path : paths(all)) {
            boolean mayBeCustom = hasCustomTemplates
                    || present.file(path)
                            .filter(file -> !file.customTemplates().isEmpty())
                            .isPresent();
            if ((present.has(path) && !has(path, Origin.FIX))
                    || (mayBeCustom && removed(all).contains(path))) {
                shown = shown.describing(new Change.ShowDiff(path));
            }
        }
        return shown;
    }

    private boolean has(String path, Origin origin) {
        return present.file(path).filter(file -> file.origin() == origin).isPresent();
    }

    private Remedy againstDiscarding(List<String> edited) {
        List<String> reasons =
                new ArrayList<>(refusal.map(Remedy.Refused::reasons).orElse(List.of()));
        List<Advice> advice =
                new ArrayList<>(refusal.map(Remedy.Refused::instead).orElse(List.of()));
        edited.forEach(path -> reasons.add(path + " was edited by hand after holdfast wrote it"));
        advice.add(Advice.of("to keep the edit, move it to the policy, a custom template or a file of your own"));
        advice.add(Advice.holdfast(
                "then review the diff, and overwrite the file",
                "fix --reconcile --checks %s%s"
                        .formatted(
                                finding.check(),
                                edited.stream().map(" --overwrite "::concat).collect(Collectors.joining()))));
        return new Remedy.Refused(reasons, advice, Optional.empty(), Optional.empty());
    }
}
