package holdfast.cli.init;

import holdfast.cli.settings.SettingKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of the first stage of {@code init}.
 *
 * @param files reads the files that the project had before
 * @param nodes the nodes that this run has read; none if there is nothing to decide
 * @param operator present if this machine is one of those nodes, or a member of their cluster
 * @param isComplete false if a cluster could not be discovered completely
 */
record Surveyed(
        Task task,
        ProjectReader files,
        Fleet fleet,
        Survey nodes,
        Optional<OperatorSurvey> operator,
        boolean isComplete) {
    /** What the later stages have to do. */
    sealed interface Task {}

    /**
     * Write the policy and the settings, unless an interrupted run has done that.
     *
     * @param settings those that belong to the inventory
     * @param hasOnlyAddedClusters whether the policy exists, and the nodes are those of clusters that it lacks
     */
    record SetUp(Map<SettingKey, String> settings, boolean hasOnlyAddedClusters) implements Task {}

    /** Add the decisions about these new clusters to a complete project. */
    record AddClusters(List<String> names) implements Task {}

    /**
     * Add to a complete project what the options name, and what is still open.
     *
     * @param decides whether there are prompts, or options for the policy
     * @param namesHosts whether the command line has hosts, which can have another login than before
     */
    record Revise(boolean decides, boolean namesHosts) implements Task {}
}
