/**
 * What a maintenance reads from nodes, decides before it takes one down, and records. The package {@code run} performs it.
 *
 * <pre>{@code
 * ClusterReader: the selected hosts by cluster -> Gate: a NodePlan for each, with GuestPlanner and Blockers -> prompt -> MaintenanceState
 * Maintenance: the canary, then Lanes -> NodeMaintenance: one Step after the other -> Operations: SshOperations, maintain.sh
 * The steps: GuestDrain, CephMaintenance, Upgrader, GuestReturn     Before and after: NodeComparison, RunningGuests, FindingComparison
 * NodeAbort -> Leftovers        NodeTracker's waits -> WaitDisplay        journals -> RecordedMaintenance -> status, history
 * }</pre>
 *
 * <p>{@code GuestPlanner} places guests with {@code Headroom}, as {@code quorum} does, and adds a {@code Migration}:
 * Proxmox VE's preconditions, the active storages and HA's choice. {@code StartPoll} reads each member's
 * {@code GuestStarts}, which exclude targets there, and which {@code StartForecast} turns into refusals and warnings.
 * {@code MountPlan} does that for mounts, and {@code MountComparison} requires them after the reboot. Any other reason
 * to refuse a node is one method of {@code Blockers}. Findings are read through {@code Gate.scan}, where
 * {@code OpenFinding.during} decides which waivers and ignored faults count.
 *
 * <p>Maintenance shares only {@code session.Lanes} with a fix, because it cannot be rolled back. {@code NodeTracker}
 * writes a {@code Checkpoint} to the journal before each step and before each flag is set. Each of its values has a
 * type, which {@code CheckpointKey} declares. Every step first reads the actual state, so it can be repeated. A
 * resumed run has its own journal, because the history has already recorded the end of the earlier one.
 * {@code RecordedMaintenance} joins them, and {@code cli.history.RunLock} shows whether a process is working
 * on it. Long commands are a {@code Job}, which runs as a transient unit. {@code ClusterLock} verifies the lock before
 * each action and stores a {@code LockProgress} in it. {@code LockTakeover} gives such a lock to a new maintenance
 * that only aborts. Locks are read with the probes of {@code model.record}, and {@code MaintenanceActivity} interprets
 * the progress for {@code quorum}. {@code MaintenanceTest} injects a kill or a fault at every operation of a simulated fleet.
 *
 * <p>An upgrade in place skips steps in {@code Step.next}. With {@code --accept-changes}, {@code NodeAbort} turns any
 * stop into the end of the run, so a new condition cannot make a run impossible to end. {@code WayOutTest} keeps each
 * condition false.
 */
@NullMarked
package holdfast.operation.maintenance;

import org.jspecify.annotations.NullMarked;
