package holdfast.cli.init;

import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.remote.session.TimeFactor;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Scans a new project, and approves that run as its baseline if it is complete.
 *
 * @param command runs another command of holdfast, and returns its exit code
 */
public record FirstScan(Baseline baseline, ToIntFunction<List<String>> command, PrintStream out) {

    /** Returns the exit code. */
    public int run(Fleet fleet, List<String> options, String why) {
        List<String> scan = new ArrayList<>(List.of("scan"));
        scan.addAll(options);
        // Suppress the scan's next-step hint; init prints its own.
        scan.addAll(List.of("--called-as", ""));
        int scanned = command.applyAsInt(scan);
        if (scanned == ExitCode.USAGE || scanned > ExitCode.INCOMPLETE) {
            return scanned;
        }
        out.println("");
        Run run = baseline.last(fleet.sources())
                .orElseThrow(
                        () -> new UsageError("the scan was not stored; resolve the errors above, then run init again"));
        List<String> unreadableNodes = run.unread();
        if (!unreadableNodes.isEmpty()) {
            out.println("baseline not approved: %s could not be read, and a baseline must cover every node"
                    .formatted(String.join(", ", unreadableNodes)));
            out.println("next: resolve the errors above, then run init again to continue");
            if (fleet.isAdopted()) {
                out.println("  If one of these hosts is no Proxmox VE node, remove it from the limit in holdfast.yml.");
                return ExitCode.INCOMPLETE;
            }
            out.println(
                    "  If this machine reaches a member only at another address, add: --force --address NODE=ADDRESS");
            out.println("  --force writes the policy and the settings again too.");
            return ExitCode.INCOMPLETE;
        }
        List<String> timedOut = Baseline.timedOut(run);
        if (!timedOut.isEmpty()) {
            out.println("baseline not approved: %s timed out, and would appear as drift later"
                    .formatted(Plural.list(timedOut, 5)));
            out.println("next: run init again to continue; " + TimeFactor.ADVICE);
            return ExitCode.INCOMPLETE;
        }
        List<String> approve = new ArrayList<>(List.of("approve", run.id(), "--why", why));
        approve.addAll(baseline.store().arguments());
        int approved = command.applyAsInt(approve);
        out.println("");
        if (scanned == ExitCode.INCOMPLETE) {
            out.println(
                    "exit code 3: the baseline has unknown results, which are listed above; approve a new scan once they are resolved");
        }
        return approved != ExitCode.OK ? approved : scanned == ExitCode.INCOMPLETE ? ExitCode.INCOMPLETE : ExitCode.OK;
    }
}
