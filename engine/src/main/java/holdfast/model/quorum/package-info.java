/**
 * Decides whether it is safe to work on a cluster, by applying votequorum's rules and comparing the members' views.
 * Pure.
 *
 * <pre>{@code
 * QuorumPoll: all members in parallel (MemberState.PROBE) -> grouped by CA
 * ClusterState: the members' views -> QuorumAssessment: NO-GO on a known fault, GO with enough responding members, otherwise unknown
 * CorosyncStart, HostObstacles -> Rejoin: each member's faults -> ConfigAssessment: which ones block     ConfigAdvice: the repair
 * MemberWork -> ClusterWork: what holdfast's runs are doing -> WorkAssessment: whose votes count as absent
 * Votes.without(lost) -> Forecast     MaintenanceOrder: each member in turn
 * BootPoll: host.boots before a reboot, except for each IgnoredFault
 * CephPoll: CephCondition and CephLoss     Headroom: guest placement     -> QuorumDecision -> console, JSON, exit code
 * }</pre>
 *
 * <p>{@code fix} calls {@code QuorumAssessment.against} on a member before changing it, and the {@code cluster.*}
 * checks evaluate the same {@code ClusterState}, so all commands agree. {@code cluster.config} also shares
 * {@code Rejoin} and {@code ConfigAdvice} with the gate. {@code HostObstacles} come from the code of
 * {@code host.boots}, so the command passes that probe to {@code QuorumPoll}. A command counts as a risk to the
 * member's vote unless it declares {@code Change.keepingVote}. {@code ClusterState} assigns the QDevice to the member
 * that runs its server, so {@code Votes.without} loses both. {@code Votes} is tested against an independent, slower
 * model of corosync.
 */
@NullMarked
package holdfast.model.quorum;

import org.jspecify.annotations.NullMarked;
