package holdfast.operation.fix;

import holdfast.audit.check.Check;
import holdfast.base.template.Templates;
import holdfast.inventory.Assignment;
import holdfast.inventory.Inventory;
import holdfast.operation.fix.planning.EntryOverrides;
import holdfast.operation.fix.planning.ProjectHistory;
import java.util.List;
import java.util.Set;

/**
 * What a {@link FixWorkflow} is to do.
 *
 * @param nodes the hosts that are read, each with its policy
 * @param otherMembers those of them that are not selected. They are read only because a member's changes depend on the
 *     rest of its cluster, and they are neither changed nor reported
 * @param unselected the inventory's other hosts, whose records of ended access are read if they are cluster members
 * @param reconciles whether holdfast's own files are also updated where their checks pass
 * @param overwritten the files whose manual edits are discarded
 * @param project shows whether the policy is outdated
 * @param ignoreQuorum the clusters for which the operator disabled the quorum check
 * @param isConsoleOnly whether the operator accepts the loss of SSH and the web interface from outside the cluster
 * @param readForks how many nodes are read in parallel
 * @param changeForks how many are planned in parallel
 */
public record FixRequest(
        Inventory inventory,
        List<Assignment> nodes,
        Set<String> otherMembers,
        List<Assignment> unselected,
        List<Check<?>> checks,
        Templates templates,
        boolean reconciles,
        Set<String> overwritten,
        ProjectHistory project,
        EntryOverrides overrides,
        List<String> ignoreQuorum,
        boolean isConsoleOnly,
        int readForks,
        int changeForks) {}
