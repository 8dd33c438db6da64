package holdfast.operation.access;

import holdfast.base.text.Attribution;
import holdfast.model.record.NodeRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Node records for tests in other packages. */
public final class EndedRuns {

    private EndedRuns() {}

    /** Returns a history with one confirmed run, which removed a key from an account. */
    public static AccessHistory removal(String command, String account, String fingerprint) {
        return removal(
                command, new AccessState().put(AccessState.ACCOUNT + account, AccessState.KEY + fingerprint, ""));
    }

    static AccessHistory removal(String command, AccessState before) {
        NodeRecord record = new NodeRecord(
                "20270101T0000-a",
                "",
                Instant.EPOCH,
                Instant.EPOCH,
                NodeRecord.State.CONFIRMED,
                command,
                Attribution.of("bob"),
                "",
                "desk",
                Optional.empty(),
                List.of(),
                List.of(),
                List.of());
        return new AccessHistory(List.of(new AccessHistory.Run(
                record, Optional.of(new AccountChanges(before, new AccessState(), true)), List.of(), Set.of())));
    }
}
