package holdfast.output.report;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.Compliance;
import holdfast.audit.result.ControlEvidence;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Run;
import holdfast.audit.result.Score;
import java.util.Comparator;
import java.util.List;

/** The content of {@code compliance.ftlh}: the scores, the deviations and waivers, and the result of each control. */
public record ComplianceTables(Run run, List<Assessment> assessments) {

    public record NodeScore(String name, Score score) {}

    /** Returns the results that have a column of their own. */
    public List<ControlStatus> counted() {
        return List.of(
                ControlStatus.PASS,
                ControlStatus.FAIL,
                ControlStatus.UNKNOWN,
                ControlStatus.WAIVED,
                ControlStatus.DEVIATION);
    }

    public Score sectionScore(List<Compliance.ControlResult> results) {
        return Score.ofWorst(results);
    }

    /** Returns the lowest score first. */
    public List<NodeScore> nodeScores(Compliance version) {
        return version.nodes().stream()
                .map(node -> new NodeScore(node.name(), node.score()))
                .sorted(Comparator.comparingInt(node -> node.score().percent().orElse(-1)))
                .toList();
    }

    public List<Compliance.Accepted> deviations(Compliance version) {
        return version.accepted(ControlStatus.DEVIATION);
    }

    public List<Compliance.Accepted> waived(Compliance version) {
        return version.accepted(ControlStatus.WAIVED);
    }

    public long controlCount(List<Compliance.Accepted> accepted) {
        return accepted.stream().map(Compliance.Accepted::control).distinct().count();
    }

    /** Returns the results for a framework without a score. */
    public List<ControlEvidence> evidence(Framework framework) {
        return ControlEvidence.of(run, framework);
    }

    public List<String> uncoveredNumbers(Framework framework) {
        return framework.controls(false).stream().map(Control::number).toList();
    }

    public String uncovered(Framework framework) {
        return ControlEvidence.uncovered(framework);
    }
}
