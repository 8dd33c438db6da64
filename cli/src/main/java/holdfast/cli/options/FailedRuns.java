package holdfast.cli.options;

import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Finds the nodes that an earlier run did not finish. */
public final class FailedRuns {

    private FailedRuns() {}

    /**
     * Expands {@code @RUN.failed} to the nodes that the run did not finish. If a file of that name exists, it is read
     * as in Ansible.
     */
    static String expand(String limit, Environment environment) {
        Matcher run = ValueKind.FAILED_RUN.matcher(limit);
        if (!run.matches() || Files.exists(Path.of(limit.substring(1)))) {
            return limit;
        }
        try {
            List<String> remainingNodes = remainingNodes(environment.runs().read(run.group(1)));
            if (remainingNodes.isEmpty()) {
                throw new UsageError("--limit: run %s has no failed or unfinished nodes".formatted(run.group(1)));
            }
            return String.join(",", remainingNodes);
        } catch (JournalException e) {
            throw new UsageError("--limit: file %s does not exist, and %s".formatted(limit.substring(1), e.why()));
        }
    }

    /** Returns the nodes needed to finish a run. A cluster-wide change is verified on all members. */
    public static List<String> remainingNodes(RecordedRun run) {
        List<String> failed = run.failedNodes();
        Set<String> remaining = new LinkedHashSet<>(failed);
        for (Entry.Planned planned : run.planned().values()) {
            if (failed.contains(planned.node()) && !isFinished(run, planned.target())) {
                remaining.addAll(planned.members());
            }
        }
        failed.forEach(node -> remaining.addAll(membersToResumeWith(run, node)));
        return List.copyOf(remaining);
    }

    private static boolean isFinished(RecordedRun run, String target) {
        Entry.State state = run.stateOf(target).orElse(Entry.State.UNCONFIRMED);
        return state == Entry.State.APPLIED || state == Entry.State.UNCHANGED;
    }

    /** If a fix could not read a node, it has recorded the members of that node's cluster as a step. */
    private static List<String> membersToResumeWith(RecordedRun run, String node) {
        return run.steps(node).stream()
                .filter(step -> step.step().equals(Entry.Step.RESUME_WITH))
                .flatMap(step -> Stream.of(step.message().split(",")))
                .toList();
    }
}
