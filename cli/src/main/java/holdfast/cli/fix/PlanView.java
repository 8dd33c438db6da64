package holdfast.cli.fix;

import holdfast.audit.result.Causes;
import holdfast.audit.scan.Alias;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.StepPrinter;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.console.TypedCommand;
import holdfast.model.accounts.AccessComparison;
import holdfast.model.accounts.PlannedLoss;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a plan: each change once with the nodes that get it, what is not fixed, and a summary. */
public final class PlanView {

    /** A diff with more lines than this is shown only once. */
    private static final int LONG_DIFF = 20;

    /** For each check, so that one with a line per node does not hide the others. One node's lines always fit. */
    private static final int ENDS_SHOWN = 6;

    private static final int INDENT = 11;

    /** In a brief plan, the steps with these labels share a line, with this separator. */
    private static final Map<String, String> JOINED =
            Map.of("fixes", ", ", "write", ", ", "edit", "; ", "remove", ", ", "replace", ", ", "run", "; ");

    private final Terminal terminal;
    private final Printer out;
    private final boolean diffs;
    private final boolean exact;
    private final Duration confirm;
    private final TypedCommand typed;

    private final LongPlan longPlan = new LongPlan();
    private List<String> warnings = List.of();
    /** The nodes on which each policy entry prevents a loss. */
    private final Map<String, Set<String>> nodesByEntry = new HashMap<>();

    /** Long diffs that were already shown, and for which target. */
    private final Map<List<PlanLine>, String> shown = new HashMap<>();

    /**
     * Creates the view.
     *
     * @param diffs whether to show a diff for each file, and the exact commands
     * @param verbose whether to show the exact commands
     * @param confirm how long a node waits for confirmation
     * @param typed the command line that produced the plan
     */
    public PlanView(
            Terminal terminal, Printer out, boolean diffs, boolean verbose, Duration confirm, TypedCommand typed) {
        this.typed = typed;
        this.terminal = terminal;
        this.out = out;
        this.diffs = diffs;
        this.exact = diffs || verbose;
        this.confirm = confirm;
    }

    /** Starts the summary with these sentences. */
    PlanView warning(List<String> sentences) {
        warnings = List.copyOf(sentences);
        return this;
    }

    /**
     * Prints the plan.
     *
     * @param unreachable the selected nodes that could not be read
     * @param unknown the unknown results, for which no fix can be planned
     */
    public void show(Plan plan, List<String> unreachable, List<String> unknown) {
        show(plan, unreachable, unknown, List.of());
    }

    /** Prints the plan, with further lines in its summary. */
    void show(Plan plan, List<String> unreachable, List<String> unknown, List<PlanLine> advice) {
        plan.changing()
                .forEach(target -> target.losses().stream()
                        .flatMap(loss -> loss.keptBy().stream())
                        .forEach(entry -> nodesByEntry
                                .computeIfAbsent(entry.command(), first -> new LinkedHashSet<>())
                                .addAll(verifiedOn(target))));
        if (!plan.targets().isEmpty() && !plan.aliases().isEmpty()) {
            plan.aliases().forEach(this::alias);
            out.blankLine();
        }
        MemberLines members = new MemberLines(plan.targets().stream()
                .filter(target -> target.cluster().isPresent()
                        || target.inCluster().isEmpty()
                        || !target.access().nodes().isEmpty())
                .flatMap(target -> verifiedOn(target).stream())
                .distinct()
                .toList());
        boolean isOne = isOne(plan.changing());
        boolean hasClusters = plan.targets().stream()
                        .filter(target -> target.cluster().isPresent())
                        .count()
                > 1;
        Map<String, PlanGroups> parts = new LinkedHashMap<>();
        for (TargetPlan target : plan.targets()) {
            PlanGroups groups = parts.computeIfAbsent(isOne && !exact ? "" : part(target), _ -> new PlanGroups());
            List<PlanLine> lines = exact ? PlanSteps.exact(target, diffs, confirm) : PlanSteps.brief(target);
            if (exact) {
                groups.add(heading(target), lines);
            } else if (hasClusters && target.cluster().isPresent()) {
                new MemberLines(verifiedOn(target))
                        .generalized(lines)
                        .forEach(line -> groups.add(target.target(), List.of(line)));
            } else {
                lines.forEach(line -> groups.add(heading(target), List.of(line)));
            }
        }
        parts.forEach((part, groups) -> groups.byTargets().forEach(group -> group(group, part, members)));
        if (!diffs) {
            unrecorded(plan.changing());
        }
        List<Refusal> refusals = refusalsOf(plan);
        refusals(refusals);
        if (!plan.changing().isEmpty()) {
            summary(plan.changing(), members, refusals, unreachable, unknown, advice);
        }
    }

    /** For one node, one cluster with its members, or an undo, the summary has all changes of access. */
    private static boolean fitsInSummary(List<TargetPlan> targets) {
        // The edit of an inventory entry names no cluster, and changes no access.
        Set<Optional<String>> clusters = targets.stream()
                .filter(target -> target.stage() != Stage.INVENTORY)
                .map(TargetPlan::inCluster)
                .collect(Collectors.toSet());
        boolean isOneCluster = clusters.size() == 1 && !clusters.contains(Optional.<String>empty());
        // A journal does not record the cluster of a node.
        boolean isUndo = !targets.isEmpty() && targets.stream().allMatch(TargetPlan::isUndo);
        return isOne(targets) || isOneCluster || isUndo;
    }

    private static boolean isOne(List<TargetPlan> targets) {
        return targets.stream().map(PlanView::heading).distinct().count() == 1;
    }

    /** Counts the targets, such as "3 nodes and 1 cluster". */
    static String count(List<TargetPlan> targets) {
        long clusters =
                targets.stream().filter(target -> target.cluster().isPresent()).count();
        long nodes = targets.stream()
                .filter(target -> target.cluster().isEmpty())
                .map(PlanView::heading)
                .distinct()
                .count();
        return Stream.of(
                        nodes == 0 ? "" : Plural.count(nodes, "node"),
                        clusters == 0 ? "" : Plural.count(clusters, "cluster"))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" and "));
    }

    private void alias(Alias alias) {
        String sentence = "%s; it is changed only once, as %s".formatted(alias.describe(), alias.of());
        out.wrapped("", sentence);
    }

    /** Distinguishes the stages that change a node in addition to its ordinary fixes. */
    static String part(TargetPlan target) {
        return switch (target.stage()) {
            case ACCOUNT -> " (administrator account)";
            case INVENTORY -> " (inventory)";
            case NODE, CLUSTER -> "";
        };
    }

    private static String heading(TargetPlan target) {
        return target.cluster().isEmpty()
                ? target.executor().target().name()
                : "%s (once, on %s; verified on %s)"
                        .formatted(
                                target.target(),
                                target.executor().target().name(),
                                String.join(", ", verifiedOn(target)));
    }

    private static List<String> verifiedOn(TargetPlan target) {
        return target.verifiedOn().stream().map(node -> node.target().name()).toList();
    }

    private void group(PlanGroups.Group group, String part, MemberLines members) {
        String names = String.join(", ", group.targets());
        Text.wrap(names + part, terminal.columns()).forEach(line -> out.line(terminal.bold(line)));
        List<PlanLine> diff = new ArrayList<>();
        for (PlanLine line : exact ? longPlan.withNamedScripts(group.lines()) : brief(group.lines(), members)) {
            if (line.label().equals(PlanLine.DIFF)) {
                diff.add(line);
            } else {
                diff(diff, group);
                diff.clear();
                line(line.label(), line.text());
            }
        }
        out.blankLine();
    }

    private static List<PlanLine> brief(List<PlanLine> all, MemberLines members) {
        boolean isLong = LongPlan.isLong(all);
        List<PlanLine> lines = isLong ? LongPlan.condensed(all) : all;
        Map<String, List<String>> byLabel = new LinkedHashMap<>();
        lines.forEach(line -> byLabel.computeIfAbsent(line.label(), label -> new ArrayList<>())
                .add(line.text()));
        List<PlanLine> joined = new ArrayList<>();
        byLabel.forEach((label, texts) -> {
            String separator = isLong && label.equals("run") ? null : JOINED.get(label);
            List<String> separate = switch (label) {
                case "effect", "run" -> members.joined(texts);
                case "note" -> AddressLines.joined(members.joined(texts));
                default -> texts;
            };
            (separator == null ? separate : List.of(String.join(separator, texts)))
                    .forEach(text -> joined.add(new PlanLine(label, text)));
        });
        return joined;
    }

    private void diff(List<PlanLine> diff, PlanGroups.Group group) {
        String earlier = diff.size() > LONG_DIFF
                ? shown.putIfAbsent(List.copyOf(diff), group.targets().getFirst())
                : null;
        if (earlier == null) {
            diff.forEach(line -> out.line("    %s", coloured(line.text())));
        } else {
            out.line("    (same diff as on %s)", earlier);
        }
    }

    /** Prints how a plan differs from a saved one, by target. */
    void differences(Map<String, List<PlanLine>> differences, String conclusion) {
        differences.entrySet().stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getValue,
                        LinkedHashMap::new,
                        Collectors.mapping(Map.Entry::getKey, Collectors.joining(", "))))
                .forEach((lines, names) -> {
                    out.wrapped("", SafeText.uncut(names));
                    for (PlanLine line : lines) {
                        if (line.label().equals(PlanLine.DIFF)) {
                            out.line("    %s", SafeText.uncut(line.text()));
                        } else {
                            line(line.label(), line.text());
                        }
                    }
                    out.blankLine();
                });
        out.line(conclusion);
    }

    static List<Refusal> refusalsOf(Plan plan) {
        return plan.refusals().stream()
                .filter(refusal -> !isFixedIndirectly(refusal, plan))
                .toList();
    }

    /** Whether the plan fixes the cause of the refused check on that node. */
    private static boolean isFixedIndirectly(Refusal refusal, Plan plan) {
        return plan.targets().stream()
                .filter(TargetPlan::changes)
                .flatMap(target -> target.checks().stream())
                .anyMatch(check -> check.node().equals(refusal.target())
                        && Causes.isCausedBy(refusal.check(), check.check().id()));
    }

    private void refusals(List<Refusal> refusals) {
        if (refusals.isEmpty()) {
            return;
        }
        PlanGroups groups = new PlanGroups();
        for (Refusal refusal : refusals) {
            groups.add(
                    refusal.target(),
                    Stream.<CharSequence>concat(
                                    Stream.of(LongPlan.checks(refusal.check()) + "  " + reasons(refusal)),
                                    shownSteps(refusal).stream())
                            .map(text -> new PlanLine("", text))
                            .toList());
        }
        out.line(terminal.bold("not fixed automatically"));
        StepPrinter steps = new StepPrinter(terminal, out, "    " + StepPrinter.bullet(terminal), typed);
        for (PlanGroups.Group group : groups.merged()) {
            String text = "%s  %s"
                    .formatted(
                            String.join(", ", group.targets()),
                            group.lines().getFirst().text());
            String lead = "  ";
            List<String> lines = displayable(text).lines().toList();
            for (String line : Text.wrap(lines.getFirst(), terminal.columns() - 4)) {
                out.line(SafeText.uncut(lead + line).stripTrailing());
                lead = "    ";
            }
            for (int i = 1; i < lines.size(); i++) {
                out.wrapped("    %d. ".formatted(i), SafeText.uncut(lines.get(i)));
            }
            group.lines().stream().skip(1).forEach(step -> steps.print(step.content(), group.targets()));
        }
        if (refusals.stream().anyMatch(refusal -> !shownSteps(refusal).equals(refusal.instead()))) {
            out.line("  -v shows all steps and alternatives");
        }
        out.blankLine();
    }

    /** Redesigning permissions takes many steps, which a fix of everything would repeat on each run. */
    private List<Advice> shownSteps(Refusal refusal) {
        if (exact || !typed.is("fix")) {
            return refusal.instead();
        }
        return refusal.check().startsWith("access.") && refusal.instead().size() > 1 && !typed.selectsChecks()
                ? List.of()
                : Advice.recommended(refusal.instead());
    }

    private static String reasons(Refusal refusal) {
        List<String> lines =
                refusal.reasons().stream().map(why -> why.replace('\n', ' ')).toList();
        return (lines.size() == 1 ? "" : lines.size() + " reasons:\n") + String.join("\n", lines);
    }

    /** The summary's length does not grow with the number of nodes. */
    private void summary(
            List<TargetPlan> targets,
            MemberLines members,
            List<Refusal> refusals,
            List<String> unreachable,
            List<String> unknown,
            List<PlanLine> advice) {
        long checks = targets.stream()
                .flatMap(target -> PlanSteps.checks(target).stream())
                .distinct()
                .count();
        Shortened ends = ends(targets, members);
        List<String> allKeeps = members.joined(access(targets, AccessSummary::keeps));
        int keepsShown = fitsInSummary(targets) ? allKeeps.size() : Math.min(ENDS_SHOWN, allKeeps.size());
        Shortened keeps =
                new Shortened("keeps", allKeeps.subList(0, keepsShown), allKeeps.subList(keepsShown, allKeeps.size()));
        if (!ends.rest().isEmpty() || !keeps.rest().isEmpty()) {
            out.line(terminal.bold("access, in addition to the summary"));
            List.of(ends, keeps).forEach(lines -> lines.rest().forEach(text -> line(lines.label(), text)));
            out.blankLine();
        }
        out.line(terminal.bold("Summary: "
                + (checks == 0 ? "changes to " : Plural.count(checks, "check") + " to fix on ") + count(targets)));
        warnings.forEach(sentence -> line("warning", sentence));
        line("risk", PlanSteps.risk(targets, confirm));
        shortened(ends);
        located(members.joined(access(targets, AccessSummary::grants)), targets, node -> node.grants().stream())
                .forEach(text -> line("grants", text));
        shortened(keeps);
        if (targets.stream().anyMatch(target -> target.access().isUnknown())) {
            line(
                    "unknown",
                    "the journal of that run does not record who gains or loses access, so review the diff above");
        }
        remains(targets).forEach(text -> line("remains", text));
        advice.forEach(one -> line(one.label(), one.text(), one.hosts()));
        names(
                "skipped",
                refusals.stream()
                        .flatMap(refusal -> refusal.check().isEmpty()
                                ? Stream.of(refusal.target())
                                : Stream.of(refusal.check().split(",")))
                        .map(check -> targets.stream()
                                        .anyMatch(target ->
                                                PlanSteps.checks(target).contains(check))
                                ? check + " (in part)"
                                : check)
                        .distinct()
                        .toList());
        names("not read", unreachable);
        if (!unknown.isEmpty()) {
            line("unknown", String.join("; ", unknown) + "; there may be further failures");
        }
        if (!diffs) {
            line(
                    "details",
                    exact ? "--diff shows the exact files" : "-v shows the exact commands, and --diff the exact files");
        }
        out.blankLine();
    }

    /** Never shortened, because each line is an access that the operator must know about. */
    private static List<String> access(List<TargetPlan> targets, Function<AccessSummary, List<String>> part) {
        return targets.stream()
                .flatMap(target -> part.apply(target.access()).stream())
                .distinct()
                .toList();
    }

    /** Returns where the removed keys still work. */
    static List<String> remains(List<TargetPlan> targets) {
        return new MemberLines(targets.stream()
                        .flatMap(target -> verifiedOn(target).stream())
                        .distinct()
                        .toList())
                .joined(access(targets, AccessSummary::remains));
    }

    /** The lines of one label: those in the summary, and the others, which precede it. */
    private record Shortened(String label, List<String> shown, List<String> rest) {}

    /** Selects each kind of loss for at least one node, and all that are in use or services of the owner first. */
    private static Shortened ends(List<TargetPlan> targets, MemberLines members) {
        List<PlannedLoss> losses =
                targets.stream().flatMap(target -> target.losses().stream()).toList();
        Set<String> urgent = losses.stream()
                .filter(PlannedLoss::isUrgent)
                .map(PlannedLoss::text)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Map<String, List<List<String>>> byCause = new LinkedHashMap<>();
        for (TargetPlan target : targets) {
            target.access()
                    .nodes()
                    .forEach(node -> byCause.computeIfAbsent(target.stage().label(), first -> new ArrayList<>())
                            .add(node.ends(!target.isUndo()).stream()
                                    .map(PlannedLoss::text)
                                    .toList()));
            target.checks()
                    .forEach(check -> byCause.computeIfAbsent(check.check().id(), first -> new ArrayList<>())
                            .add(check.ends()));
        }
        Set<String> shown = new LinkedHashSet<>(members.joined(List.copyOf(urgent)));
        shown.addAll(access(targets, AccessSummary::ends));
        Set<String> all = new LinkedHashSet<>(shown);
        for (List<List<String>> same : byCause.values()) {
            List<String> lines = members.joined(same.stream()
                    .flatMap(List::stream)
                    .filter(text -> !urgent.contains(text))
                    .distinct()
                    .toList());
            all.addAll(lines);
            lines.stream()
                    .limit(same.stream()
                            .mapToInt(List::size)
                            .reduce(fitsInSummary(targets) ? lines.size() : ENDS_SHOWN, Math::max))
                    .forEach(shown::add);
        }
        all.removeAll(shown);
        Function<AccessComparison, Stream<String>> linesOf =
                node -> node.ends(false).stream().map(PlannedLoss::text);
        return new Shortened(
                "ends", located(List.copyOf(shown), targets, linesOf), located(List.copyOf(all), targets, linesOf));
    }

    /** Adds the nodes to each line that names none, unless it applies to all changed nodes. */
    private static List<String> located(
            List<String> texts, List<TargetPlan> targets, Function<AccessComparison, Stream<String>> linesOf) {
        long total = targets.stream()
                .flatMap(target -> verifiedOn(target).stream())
                .distinct()
                .count();
        Map<String, Set<String>> byLine = new HashMap<>();
        targets.stream()
                .flatMap(target -> target.access().nodes().stream())
                .forEach(node -> linesOf.apply(node)
                        .filter(text -> !MemberLines.word(node.node(), text).find())
                        .forEach(text -> byLine.computeIfAbsent(text, first -> new LinkedHashSet<>())
                                .add(node.node())));
        for (TargetPlan target : targets) {
            List<String> nodes = verifiedOn(target);
            // A cluster's change can end an access on only some members.
            List<String> ofSingleNodes =
                    target.access().nodes().stream().flatMap(linesOf).toList();
            Stream.concat(PlanSteps.ends(target).stream(), target.access().grants().stream())
                    .filter(text -> !ofSingleNodes.contains(text))
                    .filter(text -> nodes.stream()
                            .noneMatch(node -> MemberLines.word(node, text).find()))
                    .forEach(text -> byLine.computeIfAbsent(text, first -> new LinkedHashSet<>())
                            .addAll(nodes));
        }
        return texts.stream()
                .map(text -> {
                    Set<String> names = byLine.getOrDefault(text, Set.of());
                    return names.isEmpty() || names.size() >= total
                            ? text
                            : "on %s: %s".formatted(String.join(", ", names), text);
                })
                .toList();
    }

    private void shortened(Shortened lines) {
        lines.shown().forEach(text -> line(lines.label(), text));
        if (!lines.rest().isEmpty()) {
            line(lines.label(), "%d more, listed above".formatted(lines.rest().size()));
        }
    }

    /** Shows the files of an undo whose journal does not say who gains or loses access, and those that may have manual edits. */
    private void unrecorded(List<TargetPlan> targets) {
        PlanGroups groups = new PlanGroups();
        targets.stream()
                .forEach(target -> target.files().stream()
                        .filter(file -> (target.access().isUnknown() && file.decidesAccess()) || target.showsDiff(file))
                        .filter(file -> !file.diff().isEmpty())
                        .forEach(file -> groups.add(
                                target.target(),
                                file.diff().stream()
                                        .map(text -> new PlanLine(PlanLine.DIFF, text))
                                        .toList())));
        for (PlanGroups.Group group : groups.byTargets()) {
            Text.wrap(String.join(", ", group.targets()) + " (diff)", terminal.columns())
                    .forEach(line -> out.line(terminal.bold(line)));
            diff(group.lines(), group);
            out.blankLine();
        }
    }

    private void names(String label, List<String> names) {
        if (!names.isEmpty()) {
            line(label, Plural.list(names, 3));
        }
    }

    private void line(String label, String text) {
        line(label, text, List.of());
    }

    private void line(String label, String text, List<String> places) {
        List<String> lines = new ArrayList<>();
        int width = Math.max(30, terminal.columns() - INDENT);
        boolean canHaveEntry = label.matches("ends|ansible");
        displayable(canHaveEntry ? typed.policy().placed(text, places.isEmpty() ? placesOf(text) : places, "  ") : text)
                .lines()
                .forEach(one ->
                        lines.addAll(canHaveEntry && one.startsWith(" ") ? List.of(one) : Text.wrap(one, width)));
        String lead = "  %-8s ".formatted(label);
        for (String one : lines) {
            out.line(SafeText.uncut(lead + one).stripTrailing());
            lead = " ".repeat(INDENT);
        }
    }

    /** Returns the nodes that need all entries of a loss. */
    private List<String> placesOf(String loss) {
        List<Set<String>> each = loss.lines()
                .skip(1)
                .map(entry -> nodesByEntry.getOrDefault(entry, Set.of()))
                .filter(nodes -> !nodes.isEmpty())
                .toList();
        return each.stream()
                .limit(1)
                .flatMap(Set::stream)
                .filter(node -> each.stream().allMatch(nodes -> nodes.contains(node)))
                .toList();
    }

    private String displayable(String text) {
        return SafeText.block(terminal.unicode() ? text : text.replace("→", "->"))
                .toString();
    }

    private SafeText coloured(String diffLine) {
        SafeText text = SafeText.uncut(diffLine);
        if (diffLine.startsWith("+")) {
            return terminal.paint(text, "32");
        }
        return diffLine.startsWith("-") ? terminal.paint(text, "31") : text;
    }
}
