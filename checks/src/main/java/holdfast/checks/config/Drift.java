package holdfast.checks.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.Patch;
import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Source;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the configuration with the one that was stored by the approved run, and changed by fixes since. */
@CheckInfo(
        id = "config.drift",
        since = 2,
        title = "Firewall, user, storage, network, sudo and cron files equal the approved ones",
        problem = "The configuration has changed since the approved run",
        severity = Severity.MEDIUM,
        tags = {"audit"},
        references = {"Proxmox VE Administration Guide, Proxmox Cluster File System", "holdfast approve"})
public final class Drift implements Check.OfCluster<Drift.Facts> {

    record Facts(
            ConfigFiles files,
            List<ApiChange> calls,
            List<NodeRecord> runs,
            Optional<ConfigSnapshot.Approved> approved) {}

    private static final int SHOWN_FILES = 4;
    private static final int SHOWN_CALLS = 3;

    /** A finding keeps 40 lines of evidence. */
    private static final int SHOWN_LINES = 39;

    /** The time that a diff takes grows with the square of the lines. */
    private static final int MAX_DIFF_LINES = 20_000;

    private static final Probe<Facts> PROBE = Probe.both(
            Probe.both(ConfigFiles.PROBE, ApiChange.PROBE, Map::entry),
            Probe.both(OwnRuns.PROBE, new Probe.Several<>(List.of(), Source::approvedConfig), Map::entry),
            (read, more) ->
                    new Facts(read.getKey(), read.getValue(), more.getKey().orElse(List.of()), more.getValue()));

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<Facts> read = List.copyOf(Member.known(members).values());
        if (read.isEmpty()) {
            return Member.unread(members).orElseThrow();
        }
        if (read.getFirst()
                .approved()
                .filter(approved -> !approved.items().isEmpty())
                .isEmpty()) {
            return Verdict.skip(
                    SkipReason.NO_APPROVAL,
                    "no approved run of all checks or of the same selection includes this check; see holdfast approve --help");
        }
        ConfigSnapshot.Approved approved = read.getFirst().approved().orElseThrow();
        // A member that the approved run could not read has nothing to be compared with.
        Map<Boolean, List<ConfigFiles>> wasRead = read.stream()
                .map(Facts::files)
                .collect(Collectors.partitioningBy(files -> approved.items().containsKey(files.node() + ":/")));
        ConfigSnapshot now =
                ConfigFiles.snapshot(read.stream().map(Facts::files).toList());
        ExpectedConfig expected = ExpectedConfig.of(approved);
        Set<String> changed = now.changedSince(expected.items());
        List<ConfigFiles> unapproved = wasRead.getOrDefault(false, List.of());
        unapproved.forEach(files -> changed.removeIf(
                item -> files.own().containsKey(item) && !approved.items().containsKey(item)));
        if (!changed.isEmpty()) {
            return failure(
                    changed,
                    approved,
                    expected,
                    now,
                    new OwnRuns(read.stream()
                            .collect(Collectors.toMap(
                                    facts -> facts.files().node(), Facts::runs, (first, other) -> first))),
                    read.stream()
                            .flatMap(facts -> facts.calls().stream())
                            .filter(call -> !call.at().isBefore(approved.at().truncatedTo(ChronoUnit.SECONDS)))
                            .sorted(Comparator.comparing(ApiChange::at).reversed())
                            .toList());
        }
        if (!unapproved.isEmpty()) {
            return Verdict.unknown(
                    "the approved run did not read %s; approve a run that includes every member",
                    Plural.list(unapproved.stream().map(ConfigFiles::node).toList(), SHOWN_FILES));
        }
        return Member.unread(members)
                .orElseGet(() -> Verdict.pass("unchanged since run %s%s", approved.run(), expected.exception())
                        .evidence(
                                "the digests of the configuration files equal those of the approved run"
                                        + expected.exception(),
                                "holdfast history " + approved.run()));
    }

    private static Verdict failure(
            Set<String> changed,
            ConfigSnapshot.Approved approved,
            ExpectedConfig expected,
            ConfigSnapshot now,
            OwnRuns own,
            List<ApiChange> calls) {
        Map<String, List<String>> byAuthor = new LinkedHashMap<>();
        List<String> evidence = new ArrayList<>();
        List<FaultId> ids = new ArrayList<>();
        for (String item : changed) {
            String before = expected.items().get(item);
            String after = now.items().get(item);
            ids.add(FaultId.of("changed", item, after == null ? "removed" : Digests.sha256(after)));
            if (ids.size() > SHOWN_FILES && evidence.size() > SHOWN_LINES) {
                continue;
            }
            List<ApiChange> possible = ApiChange.pathsOf(item)
                    .map(paths -> calls.stream()
                            .filter(call -> paths.matcher(call.path()).matches())
                            .toList())
                    .orElse(List.of());
            List<String> authors = new ArrayList<>(
                    own.authorsOf(item, approved.at(), after != null).stream().toList());
            if (!possible.isEmpty()) {
                authors.add("API calls by "
                        + Plural.list(
                                possible.stream()
                                        .map(ApiChange::user)
                                        .distinct()
                                        .toList(),
                                SHOWN_CALLS));
            }
            String message =
                    "%s %s".formatted(name(item), before == null ? "added" : after == null ? "removed" : "changed");
            String author = " (%s)".formatted(authors.isEmpty() ? "author unknown" : String.join("; ", authors));
            if (ids.size() <= SHOWN_FILES) {
                byAuthor.computeIfAbsent(author, first -> new ArrayList<>()).add(message);
            }
            evidence.add(message + author);
            possible.stream().limit(SHOWN_CALLS).map(ApiChange::describe).forEach(evidence::add);
            evidence.addAll(diff(lines(before), lines(after)));
        }
        if (evidence.size() > SHOWN_LINES) {
            evidence.subList(SHOWN_LINES, evidence.size()).clear();
            evidence.add("the rest of the diff is not shown");
        }
        return FaultId.addTo(
                        Verdict.fail(
                                "%s%s",
                                byAuthor.entrySet().stream()
                                        .map(group -> String.join(", ", group.getValue()) + group.getKey())
                                        .collect(Collectors.joining("; ")),
                                Plural.moreClauses(changed.size(), SHOWN_FILES)),
                        ids.stream())
                .expected("the configuration of run " + approved.run() + expected.exception())
                .actual(Plural.count(changed.size(), "difference"))
                .evidence(evidence)
                .advice(
                        "show the diff: holdfast scan --checks config.drift -v",
                        "revert the changes; or, to accept them, first repeat your usual scan: holdfast scan",
                        "then approve that scan: holdfast approve last --why 'changes reviewed'");
    }

    private static String name(String item) {
        return item.endsWith(":/")
                ? "member " + item.replace(":/", "")
                : item.contains("/") ? item : "network devices of " + item;
    }

    private static List<String> lines(@Nullable String text) {
        return text == null ? List.of() : text.lines().toList();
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
