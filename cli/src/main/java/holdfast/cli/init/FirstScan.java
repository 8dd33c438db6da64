package holdfast.cli.init;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ApproveCommand;
import holdfast.cli.history.Baseline;
import holdfast.cli.scan.OfflineAdvice;
import holdfast.cli.scan.ScanCommand;
import holdfast.remote.session.TimeFactor;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Scans a new project, and approves that run as its baseline if it is complete.
 *
 * @param completion turns a subcommand into a command line for this project
 */
record FirstScan(Baseline baseline, ScanCommand scan, Printer out, UnaryOperator<String> completion) {

    /** Returns the exit code. */
    int run(Fleet fleet, String why) throws InterruptedException {
        int scanned = scan.call();
        Run run = baseline.last(fleet.sources())
                .orElseThrow(
                        () -> new UsageError("the scan was not stored; resolve the errors above, then run init again"));
        if (run.findings().anyMatch(finding -> finding.status() == Finding.Status.FAIL)) {
            out.line("  details and steps: %s", SafeText.uncut(completion.apply("scan")));
        }
        out.blankLine();
        List<String> unreadableNodes = run.missing();
        if (!unreadableNodes.isEmpty()) {
            out.line(
                    "baseline not approved: %s could not be read, and a baseline must cover every node",
                    SafeText.join(", ", unreadableNodes));
            if (!scan.offline().isEmpty()) {
                out.lines(OfflineAdvice.lines(scan.offline(), completion));
            }
            if (scan.offline().containsAll(unreadableNodes)) {
                out.line("next: do that or start the member, then run the same init command again to continue");
                return ExitCode.INCOMPLETE;
            }
            out.line("next: resolve the errors above, then run init again to continue");
            if (fleet.isAdopted()) {
                out.line(
                        "  If one of these hosts is no Proxmox VE node, exclude it with !NAME in the limit in holdfast.yml.");
                return ExitCode.INCOMPLETE;
            }
            out.line("  If this machine reaches a member only at another address, add: --force --address NODE=ADDRESS");
            out.line("  --force writes the policy and the settings again too.");
            return ExitCode.INCOMPLETE;
        }
        List<String> timedOut = Baseline.timedOut(run);
        if (!timedOut.isEmpty()) {
            out.line("baseline not approved: %s timed out, and would appear as drift later", Plural.list(timedOut, 5));
            out.line("next: run init again to continue; %s", TimeFactor.ADVICE);
            return ExitCode.INCOMPLETE;
        }
        int approved = ApproveCommand.of(baseline.notices().environment(), baseline.store(), run, why)
                .call();
        out.blankLine();
        if (scanned == ExitCode.INCOMPLETE) {
            out.line(
                    "exit code 3: the baseline has unknown results, which are listed above; approve a new scan once they are resolved");
        }
        return approved != ExitCode.OK ? approved : scanned == ExitCode.INCOMPLETE ? ExitCode.INCOMPLETE : ExitCode.OK;
    }
}
