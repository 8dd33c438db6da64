package holdfast.cli.fix;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.planning.PolicyDifferences;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of {@code fix} that decide what happens to holdfast's own files on the nodes. */
final class ReconcileOptions {
    @Option(
            names = "--reconcile",
            description =
                    "Also update holdfast's own files where they differ from the policy or the custom templates; this can loosen settings and stop backups")
    @Repeated(journal = Journal.RESUME)
    private boolean isEnabled;

    @Option(
            names = "--overwrite",
            paramLabel = "FILE",
            description = "Discard the manual edits of this file, which holdfast wrote on the nodes; repeatable")
    @Repeated(journal = Journal.RESUME)
    private List<String> overwritten = new ArrayList<>();

    boolean isEnabled() {
        return isEnabled;
    }

    Set<String> overwritten() {
        return Set.copyOf(overwritten);
    }

    /** Validates the options before any node is contacted. A forgotten policy would revert the nodes to the profile. */
    void validate(Inventory inventory, List<Host> hosts) {
        List<String> withoutPolicy = hosts.stream()
                .filter(host -> isEnabled && !inventory.hasPolicy(host))
                .map(Host::name)
                .toList();
        if (!withoutPolicy.isEmpty()) {
            throw new UsageError(
                    "--reconcile needs your policy, but no policy file sets a key for %s; run it in the project's directory, or add --policy FILE, which must set at least 'profile'"
                            .formatted(Clean.line(Plural.list(withoutPolicy, 5), TextSize.VALUE)));
        }
    }

    /** Returns the exit code of a run, which is not a success if a reconciliation left a file as it was. */
    int exitCode(int ofChecks, PolicyDifferences differences, Plan plan) {
        if (!isEnabled || (ofChecks != ExitCode.OK && ofChecks != ExitCode.PENDING)) {
            return ofChecks;
        }
        if (!differences.unknown().isEmpty()) {
            return ExitCode.INCOMPLETE;
        }
        boolean isRefused = differences.all().stream()
                .anyMatch(difference -> plan.refusals().stream()
                        .anyMatch(refusal -> !refusal.awaitsCommit()
                                && refusal.target().equals(difference.node())
                                && refusal.check().equals(difference.check())));
        return isRefused ? ExitCode.NEGATIVE : ofChecks;
    }
}
