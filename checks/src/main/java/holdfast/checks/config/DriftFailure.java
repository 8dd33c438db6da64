package holdfast.checks.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.Patch;
import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.ConfigNotes.Change;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.ClusterCaAdvice;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Words the open differences, with their possible authors.
 *
 * @param calls since the approved run, the latest first
 * @param renewal shows how this release replaces its CA
 */
record DriftFailure(ChangeTriage comparison, RunAuthors runs, List<ApiChange> calls, Reading<RenewalRules> renewal) {

    private static final int SHOWN_CALLS = 3;

    /** A finding keeps 40 lines of evidence. */
    private static final int SHOWN_LINES = 39;

    /** The time that a diff takes grows with the square of the lines. */
    private static final int MAX_DIFF_LINES = 20_000;

    /** Takes the number of changes that the finding lists first. */
    Verdict.Fail verdict(int preceding) {
        List<ItemDifference> open = comparison.open();
        Map<ConfigItem, List<ItemDifference>> byItem = grouped(open, ItemDifference::item);
        List<Change> changes = grouped(open, ItemDifference::changeKey).values().stream()
                .map(this::change)
                .toList();
        int routine =
                grouped(comparison.reportedRoutine(), ItemDifference::changeKey).size();
        String hint = routine == 0
                ? ""
                : "; %s routine work, which passes with config.routine_changes: accept"
                        .formatted(
                                routine == changes.size()
                                        ? "this is"
                                        : routine + " of these " + Plural.of(routine, "is", "are"));
        Verdict.Fail fail = FaultId.addTo(
                        Verdict.fail("%s%s", ConfigNotes.sentence(changes), hint),
                        byItem.entrySet().stream().map(item -> id(item.getKey().key(), item.getValue())))
                .expected("the configuration of " + comparison.approved.name() + comparison.expected.exception())
                .actual(Plural.count(changes.size(), "difference"))
                .evidence(evidence(changes, byItem))
                .advice(advice());
        for (FaultId detail :
                new ConfigNotes(comparison.listedChanges(), comparison.lacking(), changes).details(preceding)) {
            fail = detail.recordIn(fail);
        }
        return fail;
    }

    private List<Advice> advice() {
        List<Advice> steps = new ArrayList<>();
        steps.add(Advice.holdfast("show the diff", Advice.SHOW_DRIFT.arguments()));
        if (comparison.hasOtherCa()) {
            steps.addAll(ClusterCaAdvice.replacement(renewal, "if no administrator has installed this CA"));
        }
        steps.add(Advice.holdfast("revert the changes; or, to accept them, first repeat your usual scan", "scan"));
        steps.add(Advice.holdfast(
                comparison.approved.isFile()
                        ? "then write that scan to the baseline file, which you commit"
                        : "then approve that scan",
                "approve last --why 'changes reviewed'"));
        return steps;
    }

    private static <K> Map<K, List<ItemDifference>> grouped(List<ItemDifference> all, Function<ItemDifference, K> key) {
        return all.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    private Change change(List<ItemDifference> same) {
        ItemDifference first = same.getFirst();
        return new Change(
                Change.id(heading(first.item()), first.changeKey() + states(same)),
                first.text(),
                first.subject() instanceof ItemDifference.Release ? "a major upgrade" : author(first));
    }

    private String heading(ConfigItem item) {
        return (item instanceof ConfigItem.NodeFile ? comparison.change(item).name() : item.key()) + ":";
    }

    private static String states(List<ItemDifference> differences) {
        return differences.stream()
                .map(one -> one.part() + " " + ConfigChange.digest(one.after()))
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    /** Accepted work in the same file leaves the fault as it is, so that it is not notified again. */
    private FaultId id(String item, List<ItemDifference> open) {
        boolean hasAcceptedParts = comparison.acceptsRoutine
                && List.of(ConfigSnapshot.USERS, ItemChange.JOBS).contains(item);
        boolean isNoFile = open.getFirst().rank() == ItemDifference.Rank.BASELINE;
        String state = hasAcceptedParts || isNoFile ? states(open) : comparison.now.get(item);
        return FaultId.of("changed", item, state == null ? "removed" : Digests.sha256(state));
    }

    /** Each change has one line, and these come before the first diff. Notifications rely on that. */
    private List<String> evidence(List<Change> all, Map<ConfigItem, List<ItemDifference>> byItem) {
        List<String> evidence = new ArrayList<>(
                all.stream().limit(SHOWN_LINES).map(Change::withAuthor).toList());
        if (all.size() > SHOWN_LINES) {
            evidence.add("and " + Plural.count(all.size() - SHOWN_LINES, "more change"));
            return evidence;
        }
        byItem.forEach((item, open) -> {
            if (open.getFirst().subject() instanceof ItemDifference.Release) {
                return;
            }
            List<String> details = new ArrayList<>(callsFor(item).stream()
                    .limit(SHOWN_CALLS)
                    .map(ApiChange::describe)
                    .toList());
            ItemChange change = comparison.change(item);
            boolean isNotSplit = open.getFirst().part().isEmpty() && !(item instanceof ConfigItem.Account);
            if (item.group() == ConfigItem.Group.BASIC || change.isPam() || isNotSplit) {
                details.addAll(diff(readable(change.before()), readable(change.after())));
            }
            if (item instanceof ConfigItem.PackageUnits units && change.after() != null) {
                details.add(
                        "its units and its files in tmpfiles.d and sysusers.d are compared together; list them on the node: dpkg -L "
                                + Shell.word(units.name()));
            }
            if (!details.isEmpty()) {
                evidence.add(heading(item));
                evidence.addAll(details);
            }
        });
        if (evidence.size() > SHOWN_LINES) {
            evidence.subList(SHOWN_LINES, evidence.size()).clear();
            evidence.add("the rest of the diff is not shown");
        }
        return evidence;
    }

    /** The digest of an entire file shows no more than that it has changed. */
    private static List<String> readable(@Nullable String text) {
        List<String> lines = ItemChange.lines(text);
        return lines.stream()
                .filter(line -> !line.startsWith("entire file: ")
                        && !line.startsWith(ConfigOrigins.LOCAL_CHANGES)
                        && !(lines.size() == 1 && line.startsWith("(hidden, ")))
                .toList();
    }

    private List<ApiChange> callsFor(ConfigItem item) {
        return ApiChange.pathsOf(item)
                .map(paths -> calls.stream()
                        .filter(call -> paths.matcher(call.path()).matches())
                        .toList())
                .orElse(List.of());
    }

    private String author(ItemDifference difference) {
        ConfigItem item = difference.item();
        Optional<String> run = runs.of(difference, comparison.change(item));
        if (run.isPresent()) {
            return run.get();
        }
        List<String> users =
                callsFor(item).stream().map(ApiChange::user).distinct().toList();
        List<String> authors = new ArrayList<>();
        if (!users.isEmpty()) {
            authors.add("API calls by " + Plural.list(users, SHOWN_CALLS));
        }
        comparison.withRoutine.runAfter(difference).ifPresent(later -> {
            if (users.isEmpty()) {
                authors.add("author unknown");
            }
            authors.add("the file had changed before holdfast run %s wrote it".formatted(later));
        });
        return String.join("; ", authors);
    }

    private static List<String> diff(List<String> before, List<String> after) {
        if (before.size() + after.size() > MAX_DIFF_LINES) {
            return List.of("too long for a diff: %d lines before, %d now".formatted(before.size(), after.size()));
        }
        Patch<String> patch = DiffUtils.diff(before, after, new MyersDiffWithLinearSpace<String>());
        List<String> lines = new ArrayList<>();
        // This algorithm can list added lines before removed ones. Line numbers would not be those of the file.
        List<String> added = new ArrayList<>();
        for (String line : UnifiedDiffUtils.generateUnifiedDiff("", "", before, patch, 1).stream()
                .skip(3)
                .toList()) {
            if (!line.startsWith("+") && !line.startsWith("-")) {
                lines.addAll(added);
                added.clear();
            }
            (line.startsWith("+") ? added : lines).add(line.startsWith("@@") ? "..." : line);
        }
        lines.addAll(added);
        return lines;
    }
}
