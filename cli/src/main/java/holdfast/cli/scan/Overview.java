package holdfast.cli.scan;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.DataGap;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Headlines;
import holdfast.audit.result.MessageParts;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Run;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.AdviceLayout;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.StepPrinter;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.console.TypedCommand;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Lockout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the failures, most severe first, each with a headline and fix steps. Passed checks are only counted. */
final class Overview {

    /** How many failing checks are shown in full. The others get one line each. */
    private static final int IN_FULL = 10;

    /** The same if there are many failures, and how many of these are listed at all. */
    private static final int CROWDED_IN_FULL = 5;

    private static final int CROWDED_LISTED = 12;

    private static final int CROWDED_NAMED = 40;

    /** How many distinct messages, or distinct lists of steps, are shown per check. */
    private static final int MAX_MESSAGES = 3;

    /** How many causes of unknown results are shown. */
    private static final int MAX_UNKNOWN_CAUSES = 5;

    private static final int MAX_NOTES = 5;
    private static final int NAMES = 6;
    static final int MAX_UNREACHABLE = 5;
    private static final int MAX_UNKNOWN_CONSEQUENCES = 8;

    /** With more nodes than this, the most affected ones are listed. */
    private static final int MANY = 20;

    private static final int WORST = 10;
    private static final String INDENT = "    ";

    private final Terminal terminal;
    private final CheckRegistry registry;
    private final Printer out;
    private final StatusSymbols symbols;
    private final StepPrinter steps;
    private final Predicate<String> inFull;
    private final boolean lacksProject;

    /**
     * Creates the view.
     *
     * @param inFull which failing checks can be shown with fix steps
     */
    Overview(Terminal terminal, CheckRegistry registry, TypedCommand typed, Predicate<String> inFull) {
        this.terminal = terminal;
        this.registry = registry;
        this.out = terminal.out();
        this.symbols = new StatusSymbols(terminal);
        this.inFull = inFull;
        this.lacksProject = typed.lacksProject();
        this.steps = new StepPrinter(terminal, out, INDENT + StepPrinter.bullet(terminal), typed);
    }

    /**
     * The findings under one headline.
     *
     * @param reasons the findings, most severe first
     */
    private record CheckGroup(String headline, List<FindingGroup> reasons) {

        String check() {
            return reasons.get(0).finding().check();
        }

        /** What resolves these failures, in brackets; empty if the run did not record it. */
        String resolution(boolean lacksProject) {
            if (lacksProject && reasons.stream().map(FindingGroup::finding).allMatch(NextSteps::isResolvedByInit)) {
                return "  [fixable after init]";
            }
            List<String> kinds = reasons.stream()
                    .flatMap(reason -> reason.finding().resolution().stream())
                    .distinct()
                    .sorted()
                    .map(Resolution::displayName)
                    .toList();
            return kinds.isEmpty() ? "" : "  [%s]".formatted(String.join(", or ", kinds));
        }

        Severity severity() {
            return reasons.get(0).finding().severity();
        }

        FindingGroup everywhere() {
            return FindingGroup.joined(reasons);
        }
    }

    /** Prints the findings, and returns a summary of the most severe failure for the end of the output. */
    Optional<String> show(Run run) {
        Consequences consequences = new Consequences(run);
        List<FindingGroup> reasons = consequences.independent();
        AccountFindings accounts = new AccountFindings();
        List<CheckGroup> failing = new ArrayList<>();
        for (CheckGroup group : failing(
                registry,
                reasons.stream().filter(reason -> !isPending(reason.finding())).toList())) {
            if (!accounts.absorbs(
                    group.reasons(), consequences.of(group.check()).isEmpty())) {
                failing.add(group);
            }
        }
        Consumer<CheckGroup> related = group -> {
            consequences(consequences.of(group.check()));
            accounts.under(group.check()).forEach(this::wrapped);
        };
        boolean crowded = isCrowded(registry, run);
        List<CheckGroup> full = failing.stream()
                .filter(group -> inFull.test(group.check()))
                .limit(crowded ? CROWDED_IN_FULL : IN_FULL)
                .toList();
        full.forEach(group -> failure(group, related));
        List<CheckGroup> rest =
                failing.stream().filter(group -> !full.contains(group)).toList();
        int listed = crowded ? Math.min(rest.size(), CROWDED_LISTED - full.size()) : rest.size();
        rest.subList(0, listed).forEach(group -> brief(group, related));
        if (!rest.isEmpty()) {
            if (listed < rest.size()) {
                unlisted(rest.subList(listed, rest.size()));
            } else if (full.size() == IN_FULL) {
                wrapped("use --all to see how to fix these");
            }
            out.blankLine();
        }
        reasons.stream().filter(reason -> isPending(reason.finding())).forEach(this::pending);
        unknowns(run, reasons);
        notes(run);
        unreachable(run, consequences::ofAbsent);
        notProxmox(run);
        if (isClean(run, reasons)) {
            out.line(
                    "  %s %s%s",
                    symbols.of(Finding.Status.PASS),
                    terminal.bold("no problems found"),
                    run.checks().size()
                                    < registry.all().stream()
                                            .filter(Check::runsByDefault)
                                            .count()
                            ? " (%s selected)"
                                    .formatted(Plural.count(run.checks().size(), "check"))
                            : "");
        }
        worst(run);

        return failing.stream()
                .findFirst()
                // A short list is still on the screen.
                .filter(group -> full.size() > 1)
                .map(group ->
                        "%s (%s)".formatted(group.headline(), group.everywhere().names(3)));
    }

    /** An account that the policy requests is no fault of the node, nor is one that lacks only holdfast's sudo rule. */
    private static boolean isPending(Finding finding) {
        List<String> faults = finding.basis().subjects();
        return finding.check().equals("host.admin-account")
                && finding.fixable()
                && !faults.isEmpty()
                && faults.stream()
                        .map(fault -> FaultEntry.ofSubject(fault).key())
                        .allMatch(Set.of("no-account", "incomplete-account")::contains);
    }

    private void pending(FindingGroup group) {
        List<FaultEntry> faults = group.finding().basis().subjects().stream()
                .map(FaultEntry::ofSubject)
                .toList();
        List<String> users =
                faults.stream().flatMap(fault -> fault.value().stream()).toList();
        boolean areAllNew = faults.stream().allMatch(fault -> fault.key().equals("no-account"));
        out.wrapped(
                "  " + StepPrinter.bullet(terminal),
                "pending: 'holdfast fix' %s the administrator %s %s on %s (%s)"
                        .formatted(
                                areAllNew ? "creates" : "adds its own sudo rule, which offboarding needs, for",
                                Plural.of(users.size(), "account", "accounts"),
                                Plural.list(users, NAMES),
                                group.names(NAMES),
                                group.finding().check()));
        out.blankLine();
    }

    /** Whether a framework or the user's check files cause more failures than fit on a few screens. */
    static boolean isCrowded(CheckRegistry registry, Run run) {
        return hasAddedChecks(registry, run)
                && run.findings()
                                .filter(finding -> finding.status() == Finding.Status.FAIL)
                                .map(Finding::check)
                                .distinct()
                                .count()
                        > CROWDED_LISTED + CROWDED_IN_FULL;
    }

    private static boolean hasAddedChecks(CheckRegistry registry, Run run) {
        return !registry.frameworks().isEmpty() || !run.checks().stream().allMatch(registry::isBuiltIn);
    }

    private void unlisted(List<CheckGroup> groups) {
        String severities = groups.stream()
                .collect(Collectors.groupingBy(CheckGroup::severity, LinkedHashMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(count -> count.getValue() + " " + count.getKey().label())
                .collect(Collectors.joining(", "));
        wrapped("and %s (%s); use --all to list them"
                .formatted(Plural.count(groups.size(), "more failed check"), severities));
        // A framework can add hundreds, whose names would fill the screen.
        if (groups.size() <= CROWDED_NAMED) {
            wrapped(groups.stream().map(CheckGroup::check).collect(Collectors.joining(", ")));
        }
    }

    /** Prints only what a plan does not cover: failures without a fix, unknown results and unreachable nodes. */
    void showUnplanned(Run run) {
        List<FindingGroup> reasons = FindingGroup.of(run, false);
        List<String> manual = new Consequences(run)
                .independent().stream()
                        .map(FindingGroup::finding)
                        .filter(finding -> finding.resolution().equals(Optional.of(Resolution.MANUAL)))
                        .map(Finding::check)
                        .distinct()
                        .toList();
        if (!manual.isEmpty()) {
            out.wrapped(marker(Finding.Status.FAIL), "to fix manually: " + Plural.list(manual, NAMES));
            out.blankLine();
        }
        unknowns(run, reasons);
        unreachable(run, node -> List.of());
    }

    private void unknowns(Run run, List<FindingGroup> reasons) {
        List<List<FindingGroup>> unknownsByCause = unknownsByCause(reasons, hasAddedChecks(registry, run));
        unknownsByCause.stream().limit(MAX_UNKNOWN_CAUSES).forEach(this::unknown);
        if (unknownsByCause.size() > MAX_UNKNOWN_CAUSES) {
            wrapped("and %s of unknown results; use --all to list them"
                    .formatted(Plural.count(unknownsByCause.size() - MAX_UNKNOWN_CAUSES, "more cause")));
            out.blankLine();
        }
    }

    private static boolean isClean(Run run, List<FindingGroup> reasons) {
        return run.missing().isEmpty()
                && reasons.stream().allMatch(reason -> reason.finding().status() == Finding.Status.WAIVED)
                && run.findings().anyMatch(finding -> finding.status() == Finding.Status.PASS)
                && run.waivers().stream().noneMatch(WaiverReview::needsAttention)
                && run.discovery().filter(found -> found.differs()).isEmpty();
    }

    // ------------------------------------------------------------------ failures

    /** Groups the failures by check, most severe first. Nodes that fail a check differently share one headline. */
    private static List<CheckGroup> failing(CheckRegistry registry, List<FindingGroup> reasons) {
        Map<String, List<FindingGroup>> byCheck = new LinkedHashMap<>();
        reasons.stream()
                .filter(reason -> reason.finding().status() == Finding.Status.FAIL)
                .forEach(reason -> byCheck.computeIfAbsent(reason.finding().check(), check -> new ArrayList<>())
                        .add(reason));
        return byCheck.entrySet().stream()
                .map(check -> new CheckGroup(problem(registry, check.getKey(), check.getValue()), check.getValue()))
                .sorted(Comparator.comparing(CheckGroup::severity).reversed())
                .toList();
    }

    /** Returns the headline, or the finding's message for a check that is not loaded. */
    private static String problem(CheckRegistry registry, String id, List<FindingGroup> reasons) {
        return registry.find(id)
                .map(Check::definition)
                .map(info -> Clean.line(
                        new Headlines(info)
                                .of(reasons.stream().map(FindingGroup::finding).toList()),
                        TextSize.VALUE))
                .orElseGet(() -> Clean.line(reasons.get(0).finding().message(), TextSize.VALUE)
                        .replaceFirst(": .*", ""));
    }

    private void headline(Finding.Status status, String headline) {
        List<String> lines = Text.wrap(headline, terminal.columns() - INDENT.length());
        for (int i = 0; i < lines.size(); i++) {
            out.line(SafeText.concat(i == 0 ? marker(status) : INDENT, terminal.bold(lines.get(i))));
        }
    }

    private SafeText marker(Finding.Status status) {
        return SafeText.format("  %s ", symbols.of(status));
    }

    private void failure(CheckGroup group, Consumer<CheckGroup> related) {
        headline(Finding.Status.FAIL, group.headline());
        wrapped(SafeText.format(
                "%s  %s  on %s%s",
                symbols.of(group.severity()),
                group.reasons().get(0).finding().check(),
                group.everywhere().names(NAMES),
                group.resolution(lacksProject)));
        List<SharedAdvice> variants = SharedAdvice.of(group.reasons(), this::hasSteps);
        List<SharedAdvice> shown = variants.subList(0, Math.min(MAX_MESSAGES, variants.size()));
        int messagesOfEach = Math.max(1, MAX_MESSAGES / shown.size());
        for (SharedAdvice variant : shown) {
            if (variants.size() == 1 && variant.messages().size() == 1) {
                wrapped(variant.everywhere().finding().message());
            } else {
                messagesWithPlaces(variant.messages(), messagesOfEach, variants.size() > 1);
            }
            steps(variant.everywhere());
        }
        otherAdvice(variants.subList(shown.size(), variants.size()));
        related.accept(group);
        out.blankLine();
    }

    /** @param namesOthers whether to name the places of the omitted messages, because not all places have these steps */
    private void messagesWithPlaces(List<FindingGroup> messages, int most, boolean namesOthers) {
        List<FindingGroup> shown = messages.subList(0, Math.min(most, messages.size()));
        for (FindingGroup same : shown) {
            wrapped("%s: %s".formatted(same.names(NAMES), same.finding().message()));
        }
        List<FindingGroup> omitted = messages.subList(shown.size(), messages.size());
        if (!omitted.isEmpty()) {
            String places = namesOthers ? " on " + FindingGroup.joined(omitted).names(NAMES) : "";
            wrapped("and %s%s; use --all to see everything"
                    .formatted(Plural.count(omitted.size(), "other message"), places));
        }
    }

    /** Names the places whose steps are not shown, so that nobody runs another node's commands there. */
    private void otherAdvice(List<SharedAdvice> omitted) {
        if (!omitted.isEmpty()) {
            FindingGroup others = FindingGroup.joined(
                    omitted.stream().map(SharedAdvice::everywhere).toList());
            wrapped("other steps apply to %s; to see them, use --all, or select a node with -l"
                    .formatted(others.names(NAMES)));
        }
    }

    private void brief(CheckGroup group, Consumer<CheckGroup> related) {
        out.wrapped(
                marker(Finding.Status.FAIL),
                SafeText.format(
                        "%s  (%s, %s, on %s)%s",
                        terminal.bold(group.headline()),
                        group.severity().label(),
                        group.reasons().get(0).finding().check(),
                        group.everywhere().names(2),
                        group.resolution(lacksProject)));
        related.accept(group);
    }

    private void consequences(List<Finding> consequences) {
        if (!consequences.isEmpty()) {
            List<Finding> unknown =
                    consequences.stream().filter(Finding::undetermined).toList();
            boolean countsUnknown = unknown.size() > MAX_UNKNOWN_CONSEQUENCES;
            List<String> checks = new ArrayList<>();
            for (Finding finding : consequences) {
                if (!countsUnknown || !finding.undetermined()) {
                    String level = finding.undetermined()
                            ? "unknown"
                            : finding.severity().label();
                    checks.add("%s (%s)".formatted(finding.check(), level));
                }
            }
            if (countsUnknown) {
                checks.add("unknown results of %d checks (-v lists them)".formatted(unknown.size()));
            }
            out.wrapped(INDENT + "also causes: ", String.join(", ", checks));
        }
    }

    /** For the other failures, the last line of the output has the command. */
    private boolean hasSteps(Finding finding) {
        return !finding.fixable() && !(lacksProject && NextSteps.isResolvedByInit(finding));
    }

    /** Prints the fix steps. Files come before the last step, which applies them. */
    private void steps(FindingGroup group) {
        Finding finding = group.finding();
        if (!hasSteps(finding)) {
            return;
        }
        finding.refusal().ifPresent(why -> wrapped("not fixed automatically: " + why));
        List<Advice> advice = new ArrayList<>(Advice.recommended(finding.steps()));
        boolean hasAlternatives = advice.size() < finding.steps().size();
        boolean omitsFiles = hasAlternatives
                && finding.steps().stream().anyMatch(step -> step.role() == Advice.Role.MANUAL_ALTERNATIVE);
        if (advice.stream().anyMatch(step -> step.runs(Advice.INIT))) {
            advice.remove(Lockout.KEEP_SESSION);
        }
        for (int i = 0; i < advice.size(); i++) {
            if (i == advice.size() - 1 && !omitsFiles) {
                finding.files()
                        .forEach(file ->
                                steps.print(SafeText.format("write %s (use -v to show its content)", file.path())));
            }
            steps.print(advice.get(i), group.where());
        }
    }

    // ------------------------------------------------------------------ unknown results

    /**
     * Groups unknown results by cause, so that a cause affecting many checks is shown once.
     *
     * @param anySubject whether facts that could not be read for the same reason have the same cause
     */
    private static List<List<FindingGroup>> unknownsByCause(List<FindingGroup> reasons, boolean anySubject) {
        Map<String, List<FindingGroup>> byCause = new LinkedHashMap<>();
        reasons.stream()
                .filter(reason -> reason.finding().status() == Finding.Status.UNKNOWN)
                .forEach(reason -> byCause.computeIfAbsent(
                                anySubject
                                        ? MessageParts.withoutSubject(
                                                reason.finding().message())
                                        : reason.finding().message(),
                                cause -> new ArrayList<>())
                        .add(reason));
        return List.copyOf(byCause.values());
    }

    private void unknown(List<FindingGroup> same) {
        CheckGroup group = new CheckGroup("", same);
        String message = same.get(0).finding().message();
        List<String> checks =
                same.stream().map(reason -> reason.finding().check()).distinct().toList();

        headline(
                Finding.Status.UNKNOWN,
                checks.size() == 1
                        ? "Unknown: " + same.get(0).finding().title()
                        : "Unknown: %d checks with the same cause".formatted(checks.size()));
        wrapped("unknown  %s  on %s"
                .formatted(Plural.list(checks, MAX_MESSAGES), group.everywhere().names(NAMES)));
        wrapped(message);
        List<String> evidence = same.get(0).finding().evidence();
        // The message quotes the first line.
        evidence.stream().skip(1).limit(MAX_MESSAGES).forEach(this::wrapped);
        out.blankLine();
    }

    /** Prints results that affect neither the exit code nor the failure counts but are not a full pass. */
    private void notes(Run run) {
        boolean isAllSkipped = run.findings().allMatch(finding -> finding.status() == Finding.Status.SKIP);
        List<String> lines = Stream.concat(
                        run.clusters().stream().flatMap(cluster -> cluster.findings().stream()),
                        run.nodes().stream().flatMap(node -> node.findings().stream()))
                // Beside other results, a check that only waits for data needs no attention.
                .filter(finding -> isAllSkipped || !finding.has(SkipReason.COLLECTING))
                .<String>mapMulti((finding, next) -> note(finding).ifPresent(next))
                .distinct()
                .toList();
        lines = Stream.of(uncounted(run), firstNotes(notesOfPasses(run).toList()), firstNotes(lines))
                .flatMap(part -> part)
                .toList();
        lines.forEach(this::printNote);
        if (!lines.isEmpty()) {
            out.blankLine();
        }
    }

    private void printNote(String note) {
        wrapped(marker(Finding.Status.SKIP), note);
    }

    private void wrapped(CharSequence text) {
        wrapped(INDENT, text);
    }

    /** A command at the end of a long text gets a line of its own, so that it can be pasted. */
    private void wrapped(CharSequence prefix, CharSequence text) {
        SafeText safe = SafeText.of(text);
        List<SafeText> wrapped = safe.wrappedAfter(prefix, terminal.columns());
        AdviceLayout layout = AdviceLayout.of(safe.toString());
        if (layout.instruction().isEmpty() || wrapped.getLast().toString().contains(layout.command())) {
            out.lines(wrapped);
            return;
        }
        out.wrapped(prefix, layout.instruction() + ":");
        out.line("    %s", layout.command());
    }

    private static Stream<String> notesOfPasses(Run run) {
        String key = Verdict.Pass.NOTE + " ";
        Map<String, List<Finding>> findingsByPlace = new LinkedHashMap<>();
        run.nodes().forEach(node -> findingsByPlace.put(node.name(), node.findings()));
        run.clusters().forEach(cluster -> findingsByPlace.put("cluster " + cluster.name(), cluster.findings()));
        Map<List<String>, List<String>> nodesByNote = new LinkedHashMap<>();
        findingsByPlace.forEach((place, findings) -> {
            for (Finding finding : findings) {
                finding.basis().details().stream()
                        .filter(detail -> detail.startsWith(key))
                        .forEach(note -> nodesByNote
                                .computeIfAbsent(
                                        List.of(finding.check(), note.substring(key.length())),
                                        first -> new ArrayList<>())
                                .add(place));
            }
        });
        return nodesByNote.entrySet().stream()
                .map(note -> "%s on %s: %s"
                        .formatted(
                                note.getKey().getFirst(),
                                Plural.list(note.getValue(), NAMES),
                                note.getKey().getLast()));
    }

    private static Stream<String> firstNotes(List<String> notes) {
        if (notes.size() <= MAX_NOTES + 1) {
            return notes.stream();
        }
        String rest = "and %d more notes; use -v to see them".formatted(notes.size() - MAX_NOTES);
        return Stream.concat(notes.stream().limit(MAX_NOTES), Stream.of(rest));
    }

    private static Stream<String> uncounted(Run run) {
        List<Finding> later = run.findings().filter(Finding::isNewerThanPolicy).toList();
        if (later.isEmpty()) {
            return Stream.empty();
        }
        List<String> failing = later.stream()
                .filter(finding -> finding.has(SkipReason.NEW_FAILURE))
                .map(Finding::check)
                .distinct()
                .toList();
        return Stream.of("%s not counted because of checks_version; %s would fail"
                .formatted(
                        Plural.count(
                                later.stream().map(Finding::check).distinct().count(), "new check"),
                        failing.isEmpty() ? "none" : Plural.list(failing, NAMES)));
    }

    private static Optional<String> note(Finding finding) {
        if (finding.has(SkipReason.COLLECTING)) {
            return Optional.of(finding.check() + ": " + finding.message().replaceFirst(":.*", "")
                    + "; more days of scans are needed");
        }
        if (finding.isWaivedAsOffline()) {
            return Optional.empty();
        }
        if (finding.undetermined()) {
            return finding.waiver()
                    .map(waiver -> "%s: unknown, waived until %s by %s"
                            .formatted(finding.check(), waiver.expires(), waiver.owner()));
        }
        return Optional.of(finding.gap())
                .filter(DataGap::isPartial)
                .map(gap -> "cluster checks ran on %d of %d members; some require all members"
                        .formatted(gap.membersRead(), gap.membersTotal()));
    }

    private void unreachable(Run run, Function<String, List<Finding>> consequences) {
        List<NodeResult> unreachable =
                run.nodes().stream().filter(NodeResult::isMissing).toList();
        for (NodeResult node : unreachable.subList(0, Math.min(MAX_UNREACHABLE, unreachable.size()))) {
            new StepPrinter(terminal, out, marker(Finding.Status.UNKNOWN), TypedCommand.NOTHING)
                    .printAbout(
                            SafeText.format("%s could not be read", terminal.bold(node.name())),
                            node.error().map(NodeResult.NodeError::message).orElse(""));
            consequences(consequences.apply(node.name()));
        }
        if (unreachable.size() > MAX_UNREACHABLE) {
            wrapped("and %s; use --all for the full list"
                    .formatted(Plural.count(unreachable.size() - MAX_UNREACHABLE, "more node")));
        }
        if (!unreachable.isEmpty()) {
            out.blankLine();
        }
    }

    private void notProxmox(Run run) {
        List<String> names = run.nodes().stream()
                .filter(ConsoleView::isNotProxmox)
                .map(NodeResult::name)
                .toList();
        if (!names.isEmpty()) {
            out.wrapped(
                    marker(Finding.Status.SKIP),
                    "not Proxmox VE, so most checks do not apply: %s".formatted(Plural.list(names, NAMES)));
        }
    }

    // ------------------------------------------------------------------ fleet summary

    private void worst(Run run) {
        if (run.nodes().size() <= MANY) {
            return;
        }
        List<String> worst = run.nodes().stream()
                .map(node -> Map.entry(node.name(), weight(node)))
                .filter(node -> node.getValue() > 0)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(WORST)
                .map(Map.Entry::getKey)
                .toList();
        if (!worst.isEmpty()) {
            out.wrapped(
                    "  most affected: ",
                    "%s (to scan just one, use -l %s)".formatted(String.join(", ", worst), worst.get(0)));
        }
    }

    /** One failure outweighs any number of failures of a lower severity. */
    private static long weight(NodeResult node) {
        return node.findings().stream()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .mapToLong(finding -> switch (finding.severity()) {
                    case CRITICAL -> 1_000_000_000;
                    case HIGH -> 1_000_000;
                    case MEDIUM -> 1_000;
                    case LOW -> 1;
                })
                .sum();
    }

    /** Counts each check once, with its worst result. */
    void counts(Run run) {
        Set<String> counted = new HashSet<>();
        List<String> words = new ArrayList<>();
        for (Map.Entry<Finding.Status, String> status : List.of(
                Map.entry(Finding.Status.FAIL, "failed"),
                Map.entry(Finding.Status.UNKNOWN, "unknown"),
                Map.entry(Finding.Status.WAIVED, "waived"),
                Map.entry(Finding.Status.PASS, "passed"))) {
            long count = Stream.concat(
                            run.nodes().stream()
                                    .filter(node -> node.error().isEmpty())
                                    .flatMap(node -> node.findings().stream()),
                            run.clusters().stream().flatMap(cluster -> cluster.findings().stream()))
                    .filter(finding -> finding.status() == status.getKey() && counted.add(finding.check()))
                    .count();
            if (count > 0) {
                words.add(count + " " + status.getValue());
            }
        }
        if (!words.isEmpty()) {
            out.line("  checks: %s", String.join(", ", words));
        }
    }
}
