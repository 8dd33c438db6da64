package holdfast.cli.maintain;

import holdfast.cli.console.UsageError;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.OperatorCommand;
import java.time.ZonedDateTime;
import java.util.List;

/** What one invocation of {@code maintain} does. It is chosen once, before any node is contacted. */
sealed interface MaintainMode {
    MaintenanceRequest request();

    /** Plans a new run. */
    record Start(MaintenanceRequest request) implements MaintainMode {}

    /**
     * Resumes or aborts a run from its journal.
     *
     * @param first the start of that journal, which has the run's inventory and options
     */
    record Continue(Entry.Started first, MaintenanceState state, boolean aborts) implements MaintainMode {
        @Override
        public MaintenanceRequest request() {
            return state.request();
        }

        /** Reads a run's state, and refuses a run that cannot continue. The caller holds the run's guard. */
        static Continue of(
                JournalDirectory journals, RecordedRun run, boolean aborts, MaintainOptions options, ZonedDateTime now)
                throws JournalException {
            MaintenanceState state = MaintenanceState.read(journals, run);
            if (!aborts && state.wasAborted()) {
                boolean isAbortUnfinished =
                        state.nodes().stream().anyMatch(node -> state.step(node).holdsNode());
                throw new UsageError(
                        isAbortUnfinished
                                ? "run %s cannot be resumed, because its abort has begun; to finish that: %s"
                                        .formatted(state.origin(), MaintainHints.command("--abort", state.origin()))
                                : "run %s was aborted; start a new run".formatted(state.origin()));
            }
            List<String> commands = OperatorCommand.stillRunning(state.origin());
            if (!commands.isEmpty()) {
                throw new UsageError(commands.getFirst());
            }
            return new Continue(run.started(), state.continued(options.resumed(state.request(), now), aborts), aborts);
        }
    }

    /** Aborts another machine's run, of which only the locks on the nodes are known. */
    record TakeOver(String run, MaintenanceRequest request) implements MaintainMode {}
}
