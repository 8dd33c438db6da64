package holdfast.cli.scan;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Causes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.TypedCommand;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Suggests the next commands after a result.
 *
 * @param typed the command line that produced the result
 * @param verbose whether the evidence was already shown
 */
record NextSteps(TypedCommand typed, boolean verbose) {

    private static final Set<String> OUTAGES = Set.of("pveproxy.listening", "cluster.quorum");

    /**
     * Returns the suggestions.
     *
     * @param fixable whether a fix may have something to do
     * @param crowded whether there were too many failures to list
     */
    List<String> lines(Run run, boolean fixable, boolean crowded) {
        if (typed.arguments().isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        boolean isShard = run.context().shard().isPresent() && typed.is("scan");
        // Re-running a shard would start a new run that waits for all other shards.
        boolean hasMore = !verbose && !isShard;
        if (run.findings()
                .anyMatch(finding ->
                        finding.check().equals(Causes.FILE_SYSTEM) && finding.status() == Finding.Status.FAIL)) {
            // Neither init nor most fixes work without it.
            return List.of("next: repair the cluster file system with the steps above, then scan again");
        }
        if (run.findings().anyMatch(Finding::isUnsettled)) {
            // A fix, a waiver and an approval would all be refused.
            return List.of("next: when that change is confirmed or rolled back, run this command again");
        }
        if (PipelineJob.isRunning()) {
            // The job knows which jobs follow it.
            return List.of();
        }
        if (crowded) {
            return forManyFailures(run, fixable, isShard);
        }
        // Do not suggest re-running a fix just to see evidence.
        if (hasMore && !typed.is("fix") && worst(run).isPresent()) {
            lines.add("evidence and alternatives: " + typed.line(repeatable()) + " -v");
        }
        if (!isShard && needsInit(run)) {
            lines.add("next: " + typed.completed(Advice.INIT));
        } else if (fixable && run.findings().anyMatch(Finding::fixable) && fix().isPresent()) {
            lines.add((isShard ? "next (covers all shards): " : "next: ") + fix().get());
        } else if (run.findings()
                .anyMatch(finding -> finding.refusal().isPresent()
                        && finding.steps().stream().anyMatch(step -> step.runs(Advice.SYNC)))) {
            lines.add("next: " + typed.completed(Advice.SYNC));
        } else if (outage(run).isPresent()) {
            lines.add(restore(outage(run).get()));
        } else if (!isShard && canWaive(run)) {
            // The result of a fix has no advice for the checks that it did not attempt.
            if (typed.is("fix")) {
                lines.add("how to resolve each failure: " + typed.completed("scan"));
            }
            lines.add(waive());
        } else if (!isShard && canApprove(run)) {
            lines.add(approve(run));
        } else if (worst(run).isEmpty()
                && !typed.lacksProject()
                && !isShard
                && run.missing().isEmpty()
                && typed.is("scan")) {
            List<String> unknown = run.findings()
                    .filter(finding -> finding.status() == Finding.Status.UNKNOWN)
                    .map(finding -> Shell.word(Clean.line(finding.check())))
                    .distinct()
                    .toList();
            // Many unknown results have a common cause, such as a slow node, which a waiver would hide.
            if (unknown.size() == 1) {
                lines.add("next: resolve the cause, or accept it: " + typed.completed("waive " + unknown.getFirst())
                        + typed.arguments().only("--framework").quoted());
            }
        } else {
            worst(run)
                    .ifPresent(check ->
                            lines.add("next: %s checks %s%s".formatted(typed.program(), check, typed.checkOptions())));
        }
        return lines;
    }

    /** Returns the failed check of a service whose outage also makes other results fail or unknown. */
    private static Optional<String> outage(Run run) {
        Stream<Finding> wrongKeys =
                run.clusters().stream().flatMap(cluster -> Causes.wrongKey(cluster.findings()).stream());
        Stream<Finding> outages = run.findings()
                .filter(finding -> finding.status() == Finding.Status.FAIL && OUTAGES.contains(finding.check()));
        return Stream.concat(wrongKeys, outages).map(Finding::check).findFirst();
    }

    private String restore(String check) {
        return "next: resolve this failure first: %s checks %s".formatted(typed.program(), check);
    }

    /** A scan that proposes a baseline often runs where its history does not last. */
    private String approve(Run run) {
        return typed.arguments().has("--propose-baseline")
                ? "next: if the changes are intended, commit the proposed baseline as the project's baseline file"
                : "next: if the changes are intended: %s approve %s --why 'changes reviewed'"
                        .formatted(typed.program(), Shell.word(run.id()));
    }

    /** Whether only changes are open, in a scan that can become the baseline of all later ones. */
    private boolean canApprove(Run run) {
        List<Finding> failures = run.findings()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .toList();
        Series series = run.context().series();
        boolean isComplete = run.missing().isEmpty() && series.isComplete();
        boolean usesUsualHistory = !typed.arguments().has("--store");
        return typed.is("scan")
                && isComplete
                && usesUsualHistory
                && !failures.isEmpty()
                && failures.stream().allMatch(DriftApproval::isDrift);
    }

    /** A waiver needs a policy file, and comes after everything that a fix can do. */
    private boolean canWaive(Run run) {
        return !typed.lacksProject()
                && followsScanOrFix()
                && run.findings().noneMatch(Finding::fixable)
                && run.findings().anyMatch(OpenFailures::isOffered);
    }

    private String waive() {
        return "next: resolve what you can, then accept the rest: " + typed.completed("waive") + typed.checkOptions();
    }

    private static Optional<String> worst(Run run) {
        return run.findings()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .max(Comparator.comparing(Finding::severity))
                .map(finding -> Shell.word(Clean.line(finding.check())));
    }

    private boolean needsInit(Run run) {
        return typed.lacksProject() && run.findings().anyMatch(NextSteps::isResolvedByInit);
    }

    /** Whether the fix lacks only a decision that the first init asks for. */
    static boolean isResolvedByInit(Finding finding) {
        return finding.status() == Finding.Status.FAIL
                && finding.refusal().isPresent()
                && (finding.check().equals("backup.cluster-config")
                        // A weak key has a higher severity, and an approval does not resolve it.
                        || (finding.check().equals("sshd.authorized-keys") && finding.severity() == Severity.LOW)
                        || finding.steps().stream().anyMatch(step -> step.runs(Advice.INIT)));
    }

    /** The evidence and the diffs of so many failures fill many screens, so these steps start smaller. */
    private List<String> forManyFailures(Run run, boolean fixable, boolean isShard) {
        List<String> lines = new ArrayList<>();
        String worst = worst(run).orElseThrow();
        if (followsScanOrFix()) {
            lines.add("to see one finding: " + typed.completed("scan --checks %s -v".formatted(worst)));
        } else {
            lines.add("to see every finding: " + typed.line(repeatable()) + " --all");
            lines.add("to see how to fix one: %s checks %s%s".formatted(typed.program(), worst, typed.checkOptions()));
        }
        if (!isShard && needsInit(run)) {
            lines.add("next: " + typed.completed(Advice.INIT));
        } else if (fixable && run.findings().anyMatch(Finding::fixable)) {
            fix().ifPresent(fix -> lines.add((isShard ? "next (covers all shards): " : "next: ") + fix));
        } else if (outage(run).isPresent()) {
            lines.add(restore(outage(run).get()));
        } else if (canWaive(run)) {
            lines.add(waive());
        }
        return lines;
    }

    private boolean followsScanOrFix() {
        return typed.is("scan") || typed.is("fix");
    }

    /** Returns the command line without the options that must not take effect twice, such as reports. */
    private Arguments repeatable() {
        return typed.arguments().filter(argument -> argument.option().hint() != Hint.NEVER);
    }

    /** Returns the fix that follows a scan or a dry run. It shows its plan and prompts. */
    private Optional<String> fix() {
        Arguments arguments = typed.arguments();
        if (typed.is("scan")) {
            Arguments rest =
                    new Arguments(arguments.all().subList(1, arguments.all().size()));
            return Optional.of(typed.program() + " fix"
                    + rest.filter(one -> one.option().hint().compareTo(Hint.FIX_AFTER_SCAN) >= 0)
                            .quoted());
        }
        if (!typed.is("fix") || !(arguments.has("--check") || arguments.has("--diff"))) {
            return Optional.empty();
        }
        if (arguments.has("--out")) {
            // Applying a saved plan must not overwrite the reports that were reviewed.
            arguments = repeatable()
                    .replacing(
                            one -> one.option().isNamed("--out"),
                            out -> List.of("--plan", out.value().orElseThrow()));
        }
        return Optional.of(typed.line(arguments.without("--check", "--diff")));
    }
}
