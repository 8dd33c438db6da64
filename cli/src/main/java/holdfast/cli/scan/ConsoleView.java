package holdfast.cli.scan;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.AdviceLayout;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.console.TypedCommand;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.policy.Waiver;
import holdfast.output.report.ExemptedCheck;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Prints a finished run: the problems or all results first, and the next step last. */
public final class ConsoleView {

    private static final int INDENT = 6;

    private final Terminal terminal;
    private final CheckRegistry registry;
    private final Printer out;
    private final StatusSymbols symbols;
    private final boolean verbose;
    private final boolean all;
    private final TypedCommand typed;
    private boolean hasSteps = true;

    /**
     * Creates the view.
     *
     * @param verbose whether to show evidence and passed checks
     * @param all whether to show every check on every node; implied by {@code verbose}
     * @param typed the run's command line, for next-step hints
     */
    public ConsoleView(Terminal terminal, CheckRegistry registry, boolean verbose, boolean all, TypedCommand typed) {
        this.terminal = terminal;
        this.registry = registry;
        this.out = terminal.out();
        this.symbols = new StatusSymbols(terminal);
        this.verbose = verbose;
        this.all = all || verbose;
        this.typed = typed;
    }

    /** Chooses whether the failures of a scan have their steps, or only one short entry each. */
    ConsoleView withSteps(boolean wanted) {
        hasSteps = wanted;
        return this;
    }

    public void show(Run run) {
        show(run, Optional.empty());
    }

    /**
     * Prints the run.
     *
     * @param drift the changes since an earlier run, if requested
     */
    public void show(Run run, Optional<Drift> drift) {
        show(run, drift, List.of(), List.of());
    }

    /**
     * Prints the run.
     *
     * @param omitted sentences about the cluster members that were not scanned
     * @param offline the hosts that their clusters report offline, and that have no waiver for it
     */
    void show(Run run, Optional<Drift> drift, List<String> omitted, List<String> offline) {
        found(run, drift, _ -> hasSteps, /* isScan= */ true);
        first(omitted, DIFFERENCES).forEach(sentence -> out.wrapped("  ", sentence));
        more(omitted.size(), DIFFERENCES, "line");
        if (!offline.isEmpty() && !typed.arguments().isEmpty() && !typed.lacksProject()) {
            OfflineAdvice.lines(offline, typed::completed).forEach(line -> out.line("  %s", SafeText.uncut(line)));
        }
        next(run, true);
    }

    /** Prints what a plan does not cover, or every finding if all were requested. */
    public void beforePlan(Run run) {
        if (all) {
            showBriefly(run);
            out.blankLine();
        } else {
            new Overview(terminal, registry, typed, check -> false).showUnplanned(run);
        }
    }

    /** Prints one entry for each failed check, without advice or next steps. */
    public void showBriefly(Run run) {
        found(run, Optional.empty(), check -> false, /* isScan= */ false);
    }

    /** Prints what still fails: in full for the checks that the fix was meant to resolve, and briefly for the others. */
    public void afterFix(Run run, Set<String> attempted) {
        found(run, Optional.empty(), attempted::contains, /* isScan= */ false);
        next(run, true);
    }

    private void found(Run run, Optional<Drift> drift, Predicate<String> inFull, boolean isScan) {
        Optional<String> worst = Optional.empty();
        if (all) {
            matrix(run);
            out.blankLine();
            reasons(run);
        } else {
            worst = new Overview(terminal, registry, typed, inFull).show(run);
        }
        ComplianceView compliance = new ComplianceView(terminal, Assessment.of(run, registry.frameworks()), all);
        compliance.showControls();
        registry.frameworks().stream()
                .filter(framework -> !framework.hasScore())
                .forEach(framework -> compliance.showEvidence(run, framework));
        clusters(run);
        run.discovery().ifPresent(this::discovery);
        waivers(run);
        if (isScan) {
            unapproved(run);
        }
        drift.ifPresent(found -> new DriftView(terminal, verbose).showBesideWaivers(found, run));
        compliance.showScores();
        if (!all && isScan) {
            new Overview(terminal, registry, typed, inFull).counts(run);
        }
        summary(run);
        worst.ifPresent(text -> out.wrapped("  worst: ", text));
    }

    /** A skipped check is otherwise silent, and this one would look like a configuration without changes. */
    private void unapproved(Run run) {
        List<String> places = ConfigFindings.of(run).stream()
                .filter(drift -> drift.finding().has(SkipReason.NO_APPROVAL))
                .map(ConfigFindings.Placed::place)
                .toList();
        if (!places.isEmpty() && !all) {
            String text = "config.drift on %s, until you approve a scan".formatted(few(places));
            out.wrapped("  skipped: ", text);
        }
    }

    // ------------------------------------------------------------------ waivers

    /** How many exemptions, and how many waivers of each state, are shown without {@code --all}. */
    private static final int WAIVERS = 10;

    /** Prints the exemptions, the active waivers and those that need attention. */
    private void waivers(Run run) {
        List<ExemptedCheck> exemptions = ExemptedCheck.of(run);
        first(exemptions, WAIVERS).forEach(this::exemption);
        more(exemptions.size(), WAIVERS, "exemption");
        // Each state has its own limit, so that many unneeded waivers cannot hide an expired one.
        Map<WaiverReview.State, Integer> seen = new EnumMap<>(WaiverReview.State.class);
        for (WaiverReview review : run.waivers()) {
            boolean isListed = review.needsAttention() || (all && review.state() == WaiverReview.State.USED);
            if (isListed && (seen.merge(review.state(), 1, Integer::sum) <= WAIVERS || all)) {
                waiver(review);
            }
        }
        seen.forEach((state, count) -> more(count, WAIVERS, state.displayName() + " waiver"));
        if (!all) {
            new ActiveWaivers(run).lines().forEach(line -> out.wrapped("  waived: ", line));
        }
        Counts counts = run.counts();
        if ((all && counts.of(Finding.Status.WAIVED) > 0) || counts.expired() > 0) {
            out.line(
                    "  failures: %d before waivers, %d after%s",
                    counts.beforeWaivers(),
                    counts.of(Finding.Status.FAIL),
                    counts.expired() == 0 ? "" : "; %d with an expired waiver".formatted(counts.expired()));
        }
    }

    private void exemption(ExemptedCheck exempted) {
        String text =
                "%s on %s (%s)".formatted(exempted.check(), Plural.list(exempted.subjects(), 10), exempted.exemption());
        out.wrapped("  exempted: ", text);
    }

    private void waiver(WaiverReview review) {
        Waiver waiver = review.waiver();
        SafeText check = terminal.bold(waiver.check());
        String scope = "for %s by %s".formatted(String.join(", ", waiver.nodes()), waiver.owner());
        String reason = waiver.reason();
        if (review.needsAttention()) {
            boolean expired = review.state() == WaiverReview.State.EXPIRED;
            SafeText symbol = symbols.of(expired ? Finding.Status.FAIL : Finding.Status.UNKNOWN);
            out.line("  %s %s  waiver %s", symbol, check, review.state().label());
            wrapped("%s (%s): %s".formatted(scope, reason, review.message()));
        } else {
            out.line("  %s %s  waived until %s", symbols.of(Finding.Status.WAIVED), check, waiver.expires());
            wrapped("%s: %s".formatted(scope, reason));
            wrapped("covers " + waiver.scope());
        }
    }

    // ------------------------------------------------------------------ matrix

    /** One check and its result on each node. */
    private record Row(String check, String title, Severity severity, List<Optional<Finding>> cells) {}

    private void matrix(Run run) {
        List<Row> rows = rows(run);
        int idWidth = rows.stream().mapToInt(row -> row.check().length()).max().orElse(5);
        int titleWidth =
                rows.stream().mapToInt(row -> row.title().length()).max().orElse(5);
        int nodesWidth = run.nodes().stream()
                .mapToInt(node -> Math.max(3, node.name().length()) + 2)
                .sum();
        int left = 10 + idWidth + 2;
        boolean titles = left + titleWidth + 2 + nodesWidth <= terminal.columns();
        boolean columns = left + nodesWidth <= terminal.columns() && run.nodes().size() <= 24;
        out.line("  %s", legend());
        if (columns) {
            int start = left + (titles ? titleWidth + 2 : 0);
            StringBuilder head = new StringBuilder(" ".repeat(start));
            run.nodes()
                    .forEach(node -> head.append(
                            Text.pad(node.name(), Math.max(3, node.name().length()) + 2)));
            out.line(head.toString().stripTrailing());
        }
        for (Row row : rows) {
            List<CharSequence> line =
                    new ArrayList<>(List.of("  ", symbols.column(row.severity()), Text.pad(row.check(), idWidth + 2)));
            if (columns) {
                if (titles) {
                    line.add(Text.pad(row.title(), titleWidth + 2));
                }
                for (int i = 0; i < run.nodes().size(); i++) {
                    int width = Math.max(3, run.nodes().get(i).name().length()) + 2;
                    Optional<Finding> cell = row.cells().get(i);
                    line.add(cell.map(finding -> symbols.of(finding.status())).orElse(SafeText.of(" ")));
                    line.add(" ".repeat(width - 1));
                }
            } else {
                line.add(counts(row));
            }
            out.line(SafeText.join("", line).stripTrailing());
        }
    }

    private static List<Row> rows(Run run) {
        Map<String, ClusterResult> clusterOf = new LinkedHashMap<>();
        run.clusters().forEach(cluster -> cluster.members().forEach(member -> clusterOf.put(member, cluster)));
        List<Row> rows = new ArrayList<>();
        for (String check : run.checks()) {
            List<Optional<Finding>> cells = new ArrayList<>();
            for (NodeResult node : run.nodes()) {
                Optional<Finding> own = find(node.findings(), check);
                if (own.isEmpty()) {
                    ClusterResult cluster = clusterOf.get(node.name());
                    own = cluster == null ? Optional.empty() : find(cluster.findings(), check);
                }
                cells.add(own);
            }
            Optional<Finding> any =
                    cells.stream().flatMap(Optional::stream).max(Comparator.comparing(Finding::severity));
            any.ifPresent(finding -> rows.add(new Row(check, finding.title(), finding.severity(), cells)));
        }
        rows.sort(Comparator.comparing(Row::severity).reversed());
        return rows;
    }

    private static Optional<Finding> find(List<Finding> findings, String check) {
        return findings.stream()
                .filter(finding -> finding.check().equals(check))
                .findFirst();
    }

    private SafeText counts(Row row) {
        List<SafeText> counts = new ArrayList<>();
        for (Finding.Status status : Finding.Status.values()) {
            long count = row.cells().stream()
                    .flatMap(Optional::stream)
                    .filter(finding -> finding.status() == status)
                    .count();
            if (count > 0) {
                counts.add(SafeText.format("%s %-5d", symbols.of(status), count));
            }
        }
        return SafeText.join("", counts);
    }

    private SafeText legend() {
        return SafeText.format(
                "%s pass   %s fail   %s unknown   %s skipped   %s waived",
                symbols.of(Finding.Status.PASS),
                symbols.of(Finding.Status.FAIL),
                symbols.of(Finding.Status.UNKNOWN),
                symbols.of(Finding.Status.SKIP),
                symbols.of(Finding.Status.WAIVED));
    }

    // ------------------------------------------------------------------ details

    private void reasons(Run run) {
        FindingGroup.of(run, verbose).forEach(this::reason);
        for (NodeResult node : run.nodes()) {
            if (isNotProxmox(node)) {
                out.line("  %s %s", symbols.of(Finding.Status.SKIP), terminal.bold(node.name()));
                wrapped("not a Proxmox VE node (pve-manager is not installed): most checks do not apply");
            }
            node.error().ifPresent(error -> {
                out.line(
                        "  %s %s  %s",
                        symbols.of(Finding.Status.UNKNOWN),
                        terminal.bold(node.name()),
                        error.phase().label());
                wrapped(error.message()
                        + "; %s not evaluated"
                                .formatted(Plural.count(node.findings().size(), "check")));
            });
        }
    }

    private void reason(FindingGroup reason) {
        Finding finding = reason.finding();
        String rank = finding.status() == Finding.Status.FAIL
                ? "  " + finding.severity().label()
                        + finding.resolution()
                                .map(kind -> "  [" + kind.displayName() + "]")
                                .orElse("")
                : "";
        out.line("  %s %s  %s%s", symbols.of(finding.status()), terminal.bold(reason.names(8)), finding.check(), rank);
        wrapped(finding.explained());
        if (finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.WAIVED) {
            if (!finding.expected().isEmpty()) {
                labelled("expected", finding.expected());
            }
            if (!finding.actual().isEmpty()) {
                labelled("actual", finding.actual());
            }
            finding.waiver()
                    .filter(waiver -> finding.waiverExpired())
                    .ifPresent(waiver -> labelled("expired", "waiver was valid " + terms(waiver)));
            finding.basis().waivers().forEach(waiver -> labelled("waived", terms(waiver)));
            finding.refusal().ifPresent(why -> labelled("refused", why));
            steps(finding, reason.where());
        }
        if (verbose) {
            finding.evidence().forEach(line -> labelled("evidence", line));
        }
    }

    /** Prints the fix steps. Files come before the last step, which applies them. */
    private void steps(Finding finding, List<String> places) {
        List<Advice> advice = finding.steps();
        String label = "fix";
        for (int i = 0; i < advice.size(); i++) {
            boolean last = i == advice.size() - 1;
            for (Finding.RenderedFile file : last ? finding.files() : List.<Finding.RenderedFile>of()) {
                labelled(label, "write " + file.path() + (verbose ? ":" : " (use -v to show its content)"));
                if (verbose) {
                    indented(INDENT + 14, file.content());
                }
                label = "";
            }
            step(label, typed.policy().placed(advice.get(i), places));
            label = "";
        }
    }

    /** Prints a step without wrapping its command, so that it can be copied. */
    private void step(String label, Advice advice) {
        String step = advice.toString();
        AdviceLayout layout = advice.layout();
        if (AdviceLayout.isBlock(step)) {
            labelled(label, layout.instruction() + ":");
            indented(INDENT + 10, layout.command());
            return;
        }
        String copy = layout.command();
        String head = " ".repeat(INDENT) + Text.pad(label.isEmpty() ? "" : label + ":", 10);
        Text.wrap(head, step.substring(0, step.length() - copy.length()) + copy.replace(' ', '\0'), terminal.columns())
                .forEach(line -> out.line(SafeText.block(line.replace('\0', ' '))));
    }

    private void indented(int indent, String block) {
        SafeText.block(block).lines().forEach(line -> out.line(SafeText.concat(" ".repeat(indent), line)));
    }

    private void labelled(String label, String text) {
        String head = " ".repeat(INDENT) + Text.pad(label.isEmpty() ? "" : label + ":", 10);
        out.wrapped(head, text);
    }

    private void wrapped(String text) {
        out.wrapped(" ".repeat(INDENT), text);
    }

    // ------------------------------------------------------------------ summary

    /** With this many clusters or more, healthy ones are only counted. */
    private static final int CLUSTERS = 5;

    private void clusters(Run run) {
        List<ClusterResult> listed = all || run.clusters().size() < CLUSTERS
                ? run.clusters()
                : run.clusters().stream()
                        .filter(cluster -> cluster.count()
                                .filter(count -> count.margin() > 0)
                                .isEmpty())
                        .toList();
        first(listed, DIFFERENCES)
                .forEach(cluster -> out.line(
                        "  cluster %s: %s",
                        cluster.name(),
                        cluster.count()
                                .map(count -> "%s, %d of %d votes, %s"
                                        .formatted(
                                                count.quorate() ? "quorate" : "not quorate",
                                                count.votes(),
                                                count.expected(),
                                                count.margin() >= 0
                                                        ? "can lose " + count.margin()
                                                        : "needs %d more".formatted(-count.margin())))
                                .orElse("quorum status unknown")));
        more(listed.size(), DIFFERENCES, "cluster");
        int healthy = run.clusters().size() - listed.size();
        if (healthy > 0) {
            out.line(
                    "  %s: quorate, with at least one spare vote",
                    Plural.count(healthy, listed.isEmpty() ? "cluster" : "other cluster"));
        }
    }

    private static final int DIFFERENCES = 40;

    private void discovery(InventoryComparison found) {
        String count = Plural.count(found.clusters(), "cluster");
        if (!found.differs() && found.unknown().isEmpty()) {
            out.line(
                    "  discovery: %s",
                    found.clusters() == 0
                            ? "no cluster was read, so the inventory could not be compared"
                            : "the inventory contains all members of " + count);
            return;
        }
        out.line("  discovery: the inventory does not match the membership of %s", count);
        first(found.missing(), DIFFERENCES).forEach(member -> {
            out.line("  %s %s  not in the inventory", symbols.of(Finding.Status.FAIL), terminal.bold(member.member()));
            wrapped("member of cluster %s%s, according to %s"
                    .formatted(
                            member.cluster(),
                            member.addresses().isEmpty() ? "" : " at " + String.join(", ", member.addresses()),
                            few(member.reportedBy())));
        });
        more(found.missing().size(), DIFFERENCES, "member");
        first(found.notInCluster(), DIFFERENCES).forEach(mismatch -> {
            out.line(
                    "  %s %s  %s",
                    symbols.of(Finding.Status.FAIL),
                    terminal.bold(mismatch.host()),
                    switch (mismatch.reason()) {
                        case UNLISTED -> "not listed by any cluster";
                        case STANDALONE -> "standalone node";
                        case OTHER_CLUSTER -> "in another cluster";
                        case REMOVED -> "no longer a member";
                    });
            wrapped(mismatch.message());
        });
        more(found.notInCluster().size(), DIFFERENCES, "host");
        first(found.unknown(), DIFFERENCES).forEach(host -> {
            out.line(
                    "  %s %s  cluster membership unknown",
                    symbols.of(Finding.Status.UNKNOWN), terminal.bold(host.host()));
            wrapped(host.why());
        });
        more(found.unknown().size(), DIFFERENCES, "host");
    }

    /** Cuts a list, unless the user has asked for everything. */
    private <T> List<T> first(List<T> items, int most) {
        return all ? items : items.subList(0, Math.min(most, items.size()));
    }

    /** Counts what {@link #first} has cut. */
    private void more(int count, int most, String noun) {
        if (!all && count > most) {
            wrapped("and %s; use --all to list them".formatted(Plural.count(count - most, "more " + noun)));
        }
    }

    private static String few(List<String> names) {
        return Plural.list(names, 4);
    }

    private void summary(Run run) {
        long failing = run.nodes().stream()
                .filter(node -> node.findings().stream().anyMatch(finding -> finding.status() == Finding.Status.FAIL))
                .count();
        long unreadable = run.nodes().stream()
                .filter(node -> node.state() != NodeResult.State.OK)
                .count();
        long unknown = run.nodes().stream()
                .filter(node -> node.state() == NodeResult.State.OK
                        && node.findings().stream().anyMatch(finding -> finding.status() == Finding.Status.UNKNOWN)
                        && node.findings().stream().noneMatch(finding -> finding.status() == Finding.Status.FAIL))
                .count();
        long notProxmox = run.nodes().stream()
                .filter(ConsoleView::isNotProxmox)
                .filter(node -> node.findings().stream()
                        .noneMatch(finding ->
                                finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN))
                .count();
        long skipped = run.nodes().stream()
                .filter(node -> node.state() == NodeResult.State.OK && !isNotProxmox(node))
                .filter(node -> isAllSkipped(node.findings()))
                .filter(node -> run.clusters().stream()
                        .filter(cluster -> cluster.members().contains(node.name()))
                        .allMatch(cluster -> isAllSkipped(cluster.findings())))
                .count();
        long clean = run.nodes().size() - failing - unreadable - unknown - notProxmox - skipped;
        List<String> parts = new ArrayList<>();
        if (clean > 0 || skipped == 0) {
            parts.add(clean + " clean");
        }
        if (skipped > 0) {
            parts.add(skipped + " with every check skipped");
        }
        if (failing > 0) {
            parts.add(failing + " with failures");
        }
        if (unknown > 0) {
            parts.add(unknown + " with unknown results");
        }
        long clusters = run.clusters().stream()
                .filter(cluster ->
                        cluster.findings().stream().anyMatch(finding -> finding.status() == Finding.Status.FAIL))
                .count();
        if (clusters > 0) {
            parts.add(Plural.count(clusters, "cluster") + " with failures");
        }
        if (notProxmox > 0) {
            parts.add(notProxmox + " not Proxmox VE");
        }
        int missing = run.missing().size();
        if (unreadable > missing) {
            parts.add((unreadable - missing) + " offline and waived");
        }
        if (missing > 0) {
            parts.add(missing + " unreadable");
        }
        double seconds = Duration.between(run.startedAt(), run.finishedAt()).toMillis() / 1000.0;
        out.line(
                "  %s: %s, %s s",
                Plural.count(run.nodes().size(), "node"),
                String.join(", ", parts),
                String.format(Locale.ROOT, "%.1f", seconds));
        long results = run.findings()
                .filter(finding -> finding.status() == Finding.Status.UNKNOWN)
                .count();
        if (results > 0 && failing + clusters > 0) {
            out.line("  %s, so there may be further failures", Plural.count(results, "unknown result"));
        }
    }

    /**
     * Prints the suggested next command.
     *
     * @param fixable whether a fix may have something to do
     */
    public void next(Run run, boolean fixable) {
        new NextSteps(typed, verbose)
                .lines(run, fixable, !all && Overview.isCrowded(registry, run))
                .forEach(line -> out.line("  %s", SafeText.uncut(line)));
    }

    private static boolean isAllSkipped(List<Finding> findings) {
        return findings.stream().allMatch(finding -> finding.status() == Finding.Status.SKIP);
    }

    static boolean isNotProxmox(NodeResult node) {
        return node.facts().isPresent() && !node.facts().get().isProxmox();
    }

    private static String terms(Waiver waiver) {
        return "until %s by %s: %s%s"
                .formatted(
                        waiver.expires(),
                        waiver.owner(),
                        waiver.reason(),
                        waiver.isEntire() ? "" : " (" + waiver.scope() + ")");
    }
}
