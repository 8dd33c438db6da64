package holdfast.model.quorum;

import java.util.List;

/** Reports the members whose votes are missing. Only the first message about votes describes them. */
final class MissingMembers {

    private final ClusterState cluster;
    private final QuorumQuery query;
    private final ConfigAssessment config;
    private final QuorumFindings findings;
    private boolean isDescribed;

    MissingMembers(ClusterState cluster, QuorumQuery query, ConfigAssessment config, QuorumFindings findings) {
        this.cluster = cluster;
        this.query = query;
        this.config = config;
        this.findings = findings;
    }

    /** Adds the steps that bring the members back, and returns the end of a message, which can be empty. */
    String report() {
        List<Absence> absences = cluster.referenceMember()
                .map(member -> Absence.of(cluster, member, query.without()))
                .orElse(List.of());
        List<Absence> withoutRepair = absences.stream()
                .filter(absence -> !config.repairs(absence.name()))
                .toList();
        Absence.remedies(withoutRepair, cluster).forEach(step -> findings.addStep(step.toString()));
        if (isDescribed) {
            return "";
        }
        isDescribed = true;
        return Absence.describe(absences).map("; "::concat).orElse("");
    }

    boolean isDescribed() {
        return isDescribed;
    }

    void omitDescription() {
        isDescribed = true;
    }
}
