package holdfast.operation.fix.apply;

import holdfast.model.policy.PolicyKeys;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.fix.node.ApiState;
import holdfast.operation.fix.node.HealthItem;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.remedy.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * What the verification of a change needs, apart from its plan. A fix records it in its journal once the change is
 * completely written, so that a resume can verify the change as thoroughly as that fix would have.
 *
 * <p>The names of the components are stored in journals.
 *
 * @param deadline when the node's timer fires, by this machine's clock
 * @param healthy what worked before the change, by node
 * @param requiredUsers the break-glass users whose logins must work, by node
 * @param workingUsers those that could log in to the executing node before
 * @param accessBefore the accounts before a change that can alter them
 * @param config the items of {@code config.drift} before the change
 */
record WrittenChange(
        Instant deadline,
        List<WrittenChange.Check> checks,
        Map<String, List<HealthItem>> healthy,
        Map<String, List<String>> requiredUsers,
        List<String> workingUsers,
        ApiState api,
        Optional<String> accessBefore,
        Optional<ConfigWatch.Saved> config) {

    /**
     * One {@link PlannedCheck}.
     *
     * @param commands those that verify that its change is active
     */
    record Check(String id, boolean guarded, Duration settle, boolean complete, List<String> commands) {

        static Check of(PlannedCheck planned) {
            List<String> commands = new ArrayList<>();
            for (Change change : planned.changes()) {
                if (change instanceof Change.Verify(var command)) {
                    commands.add(command);
                }
            }
            return new Check(planned.check().id(), planned.guarded(), planned.settle(), planned.isComplete(), commands);
        }

        /** Returns the steps of the remedy that concern its verification. */
        List<Change> changes() {
            List<Change> changes = new ArrayList<>();
            commands.forEach(command -> changes.add(new Change.Verify(command)));
            if (!complete) {
                changes.add(new Change.Incomplete(Optional.empty()));
            }
            return changes;
        }
    }

    static WrittenChange of(
            Attempt attempt, Optional<AccountChanges.Start> access, Optional<ConfigWatch> config, Instant now) {
        Map<String, List<HealthItem>> healthy = new LinkedHashMap<>();
        attempt.healthy.forEach(baseline -> healthy.put(baseline.node().name(), baseline.working()));
        Map<String, List<String>> required = new LinkedHashMap<>();
        attempt.plan
                .verifiedOn()
                .forEach(
                        node -> required.put(node.target().name(), node.policy().get(PolicyKeys.SSHD_BREAK_GLASS)));
        return new WrittenChange(
                now.plus(attempt.left()),
                attempt.plan.checks().stream().map(Check::of).toList(),
                healthy,
                required,
                attempt.breakGlass,
                attempt.api,
                access.flatMap(AccountChanges.Start::text),
                config.map(ConfigWatch::save));
    }

    Entry.Written entry(Instant at, String target) {
        return new Entry.Written(at, target, JsonMapper.shared().valueToTree(this));
    }

    /** Returns empty if the run did not get that far on the target. */
    static Optional<WrittenChange> in(RecordedRun run, String target) {
        for (Entry entry : run.entries()) {
            if (entry instanceof Entry.Written written && written.target().equals(target)) {
                try {
                    return Optional.of(JsonMapper.shared().treeToValue(written.values(), WrittenChange.class));
                } catch (JacksonException _) {
                    // A verification that this version does not understand cannot be repeated.
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }
}
