package holdfast.checks.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.Patch;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Words the open differences, with their possible authors.
 *
 * @param calls since the approved run, the latest first
 */
record DriftFailure(Comparison comparison, OwnRuns own, List<ApiChange> calls) {

    private static final int SHOWN_CHANGES = 4;
    private static final int SENTENCE = 160;
    private static final int SHOWN_CALLS = 3;

    /** A finding keeps 40 lines of evidence. */
    private static final int SHOWN_LINES = 39;

    /** The time that a diff takes grows with the square of the lines. */
    private static final int MAX_DIFF_LINES = 20_000;

    Verdict.Fail verdict() {
        List<Difference> open = comparison.open();
        Map<String, List<Difference>> byItem =
                open.stream().collect(Collectors.groupingBy(Difference::item, LinkedHashMap::new, Collectors.toList()));
        List<Difference> distinct = List.copyOf(open.stream()
                .collect(Collectors.toMap(Difference::text, one -> one, (first, other) -> first, LinkedHashMap::new))
                .values());
        long routine = comparison.reportedRoutine().stream()
                .map(Difference::text)
                .distinct()
                .count();
        String hint = routine == 0
                ? ""
                : "; %s routine work, which passes with config.routine_changes: accept"
                        .formatted(
                                routine == distinct.size()
                                        ? "this is"
                                        : routine + " of these " + Plural.of(routine, "is", "are"));
        return FaultId.addTo(
                        Verdict.fail("%s%s", message(distinct), hint),
                        byItem.entrySet().stream().map(item -> id(item.getKey(), item.getValue())))
                .expected("the configuration of run " + comparison.approved.run() + comparison.expected.exception())
                .actual(Plural.count(distinct.size(), "difference"))
                .evidence(evidence(distinct, byItem))
                .advice(
                        "show the diff: holdfast scan --checks config.drift -v",
                        "revert the changes; or, to accept them, first repeat your usual scan: holdfast scan",
                        "then approve that scan: holdfast approve last --why 'changes reviewed'");
    }

    /** Accepted work in the same file leaves the fault as it is, so that it is not notified again. */
    private FaultId id(String item, List<Difference> open) {
        String state = comparison.acceptsRoutine
                        && List.of(ConfigSnapshot.USERS, ItemChange.JOBS).contains(item)
                ? open.stream()
                        .map(one -> one.part() + " " + ConfigChange.digest(one.after()))
                        .sorted()
                        .collect(Collectors.joining("\n"))
                : comparison.now.get(item);
        return FaultId.of("changed", item, state == null ? "removed" : Digests.sha256(state));
    }

    private String message(List<Difference> all) {
        List<String> authors =
                all.stream().limit(SHOWN_CHANGES).map(one -> author(one)).toList();
        StringBuilder message = new StringBuilder();
        for (int i = 0; i < authors.size(); i++) {
            boolean isLast = i == authors.size() - 1;
            message.append(Clean.line(all.get(i).text(), SENTENCE))
                    .append(isLast || !authors.get(i).equals(authors.get(i + 1)) ? authors.get(i) : "")
                    .append(isLast ? "" : "; ");
        }
        return message + Plural.moreClauses(all.size(), SHOWN_CHANGES);
    }

    /** Every change comes before the first diff. */
    private List<String> evidence(List<Difference> all, Map<String, List<Difference>> byItem) {
        List<String> evidence = new ArrayList<>(all.stream()
                .limit(SHOWN_LINES)
                .map(one -> one.text() + author(one))
                .toList());
        if (all.size() > SHOWN_LINES) {
            evidence.add("and " + Plural.count(all.size() - SHOWN_LINES, "more change"));
            return evidence;
        }
        byItem.forEach((item, open) -> {
            List<String> details = new ArrayList<>(callsFor(item).stream()
                    .limit(SHOWN_CALLS)
                    .map(ApiChange::describe)
                    .toList());
            ItemChange change = comparison.change(item);
            if (!ConfigSnapshot.isExtended(item)
                    || change.isPam()
                    || (open.getFirst().part().isEmpty() && !change.path().startsWith(ConfigSnapshot.ACCOUNT))) {
                details.addAll(diff(readable(change.before()), readable(change.after())));
            }
            if (!details.isEmpty()) {
                evidence.add(item + ":");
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

    private List<ApiChange> callsFor(String item) {
        return ApiChange.pathsOf(item)
                .map(paths -> calls.stream()
                        .filter(call -> paths.matcher(call.path()).matches())
                        .toList())
                .orElse(List.of());
    }

    private String author(Difference difference) {
        String item = difference.item();
        List<String> authors = new ArrayList<>(comparison
                .withRoutine
                .runAfter(difference)
                .map("the file had changed before holdfast run %s wrote it"::formatted)
                .or(() -> own.authorsOf(item, comparison.approved.at(), comparison.now.containsKey(item)))
                .stream()
                .toList());
        List<String> users =
                callsFor(item).stream().map(ApiChange::user).distinct().toList();
        if (!users.isEmpty()) {
            authors.add("API calls by " + Plural.list(users, SHOWN_CALLS));
        }
        return " (%s)".formatted(authors.isEmpty() ? "author unknown" : String.join("; ", authors));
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
