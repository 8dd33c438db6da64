package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.node.FileOverlay;
import holdfast.operation.fix.plan.Disclosure;
import holdfast.operation.fix.plan.LineMask;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.planning.ConfigSections.Line;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.WithdrawnContent;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Keeps the lines that were added to holdfast's files on one target, or refuses the fixes that would lose them. */
public final class ManualEdits {

    private final RootSession session;
    private final List<PlannedCheck> checks;
    private final Overwriting overwriting;

    /** For each file with kept lines, its content without them. */
    private final Map<String, String> rendered = new LinkedHashMap<>();

    /** For each file that is replaced or removed as a whole, holdfast's own lines. */
    private final Map<String, Disclosure> ownLines = new HashMap<>();

    private final List<String> notes = new ArrayList<>();

    /**
     * The operator's options.
     *
     * @param paths the files whose added lines are discarded
     * @param reconciles whether a suggested command needs {@code --reconcile}
     */
    public record Overwriting(Set<String> paths, boolean reconciles) {}

    ManualEdits(RootSession session, List<PlannedCheck> checks, Overwriting overwriting) {
        this.session = session;
        this.checks = checks;
        this.overwriting = overwriting;
    }

    /**
     * Returns the new content of a file: the rendered text with the lines that were added to the present one.
     *
     * @param source the template that has rendered it
     */
    String keptIn(String path, Optional<String> present, String source, String text)
            throws NodeException, PlanException {
        ownLines.put(path, Disclosure.ofWrite("", text));
        if (present.isEmpty()
                || present.get().equals(text)
                || WithdrawnContent.in(present).isPresent()) {
            return text;
        }
        List<AddedLines.Write> writes = new UnrecordedFile(path, source, text).completed(writes(path), present.get());
        AddedLines edit = AddedLines.of(path, present.get(), writes, text);
        String merged = edit.mergedInto(text);
        if (merged.equals(text)) {
            return text;
        }
        if (overwriting.paths().contains(path)) {
            if (!settings(edit).isEmpty()) {
                notes.add("--overwrite discards the lines that were added to %s: %s"
                        .formatted(path, Plural.list(settings(edit), 10)));
            }
            return text;
        }
        if (!edit.isIntact() && path.endsWith(".sh") && !settings(edit).isEmpty()) {
            throw refusal(path, "%s was edited by hand, and a changed script cannot be merged safely".formatted(path));
        }
        rendered.put(path, text);
        if (!settings(edit).isEmpty()) {
            notes.add("the lines that were added to %s stay: %s; to discard them, add --overwrite %s"
                    .formatted(path, Plural.list(settings(edit), 3), path));
        }
        return merged;
    }

    /** Returns the new content of a file that a check file writes. Only a file of holdfast's own keeps added lines. */
    String replaced(String path, Optional<String> present, String text) throws NodeException, PlanException {
        if (path.substring(path.lastIndexOf('/')).contains("holdfast")) {
            return keptIn(path, present, text, text);
        }
        ownLines.put(path, Disclosure.ofWrite("", text));
        return text;
    }

    /** Refuses to remove a file that a fix has created if settings were added to it. */
    void requireRemovable(String path, Optional<String> present) throws NodeException, PlanException {
        if (present.isEmpty()) {
            return;
        }
        List<AddedLines.Write> writes = writes(path);
        if (!overwriting.paths().contains(path)
                && writes.stream().anyMatch(write -> write.before().isEmpty())) {
            Set<String> settings = settings(
                    AddedLines.of(path, present.get(), writes, writes.getLast().after()));
            if (!settings.isEmpty()) {
                throw refusal(
                        path,
                        "the fix removes %s, which has lines that were added by hand: %s"
                                .formatted(path, Plural.list(settings, 3)));
            }
        }
    }

    /** Reads the recorded writes of a file, and notes the lines that they have introduced. */
    private List<AddedLines.Write> writes(String path) throws NodeException, PlanException {
        List<AddedLines.Write> writes = OwnFileReader.writes(session, path);
        Disclosure introduced = writes.stream()
                .filter(write -> !write.isUndo())
                .map(write -> Disclosure.ofWrite(write.before(), write.after()))
                .reduce(Disclosure.NONE, Disclosure::and);
        ownLines.merge(path, introduced, Disclosure::and);
        return writes;
    }

    /** Limits the values in the diff of a replaced or removed file to those of holdfast's own lines. */
    PlannedFile masked(PlannedFile file) {
        return file.disclosing(ownLines.getOrDefault(file.named(), file.disclosure()));
    }

    /** Returns only the keywords of the added lines, because a value can be a password. */
    private static Set<String> settings(AddedLines edit) {
        Set<String> keywords = new LinkedHashSet<>();
        List<String> masked = LineMask.apply(edit.path(), edit.text().lines().toList());
        for (Line line : edit.added()) {
            if (!line.isComment()) {
                keywords.add(Clean.line(masked.get(line.number()).strip().split("[\\s=(]", 2)[0], TextSize.NAME));
            }
        }
        return keywords;
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /**
     * Refuses a file if its kept lines would make its check fail. The check reads the planned files twice, with and
     * without those lines, so that a failure which only the commands or a reload resolve is not blamed on them.
     */
    void requirePassing(List<PlannedFile> files, Policy policy) throws PlanException {
        for (Map.Entry<String, String> entry : rendered.entrySet()) {
            String path = entry.getKey();
            for (PlannedCheck planned : writing(path)) {
                List<String> paths =
                        planned.changes().stream().flatMap(Change::paths).toList();
                List<PlannedFile> with = files.stream()
                        .filter(file -> paths.contains(file.named()) && !file.keptOnNode())
                        .toList();
                List<PlannedFile> without = with.stream()
                        .map(file -> file.named().equals(path) ? file.endingAs(entry.getValue()) : file)
                        .toList();
                Optional<String> problem = addedProblem(planned, with, without, policy);
                if (problem.isPresent()) {
                    throw refusal(
                            path,
                            "lines were added to %s by hand, and the check would not pass with them: %s"
                                    .formatted(path, Clean.line(problem.get(), TextSize.SENTENCE)));
                }
            }
        }
    }

    private Optional<String> addedProblem(
            PlannedCheck planned, List<PlannedFile> with, List<PlannedFile> without, Policy policy) {
        try {
            return switch (evaluate(planned, with, policy)) {
                case Verdict.Fail fail
                when !(evaluate(planned, without, policy) instanceof Verdict.Fail other
                        && other.identity().containsAll(fail.identity())) -> Optional.of(fail.because());
                case Verdict.Unknown unknown
                when !(evaluate(planned, without, policy) instanceof Verdict.Unknown) -> Optional.of(unknown.because());
                default -> Optional.empty();
            };
        } catch (NodeException e) {
            // The node cannot show planned files. The verification of the change still decides, and rolls it back.
            return Optional.empty();
        }
    }

    private Verdict evaluate(PlannedCheck planned, List<PlannedFile> files, Policy policy) throws NodeException {
        if (!(planned.check() instanceof Check.OfNode<?> check)) {
            return new Verdict.Unknown("a cluster check needs all members");
        }
        Source source = session.collectAfter(
                        new FileOverlay(files, Map.of()).setup(),
                        check.probe(policy).commands().distinct().toList())
                .among(planned.members());
        return Evaluator.written(check, source, policy);
    }

    private List<PlannedCheck> writing(String path) {
        return checks.stream()
                .filter(check -> check.changes().stream().flatMap(Change::paths).anyMatch(path::equals))
                .toList();
    }

    private PlanException refusal(String path, String why) {
        List<String> ids = writing(path).stream()
                .map(check -> check.check().id())
                .distinct()
                .toList();
        return new PlanException(
                        why,
                        "correct or remove the lines in question; to see what the policy can allow instead: holdfast checks "
                                + ids.getFirst(),
                        Advice.holdfast(
                                "or discard all lines that were added to the file",
                                "fix%s --checks %s --diff --overwrite %s"
                                        .formatted(
                                                overwriting.reconciles() ? " --reconcile" : "",
                                                String.join(",", ids),
                                                path)))
                .about(path);
    }
}
