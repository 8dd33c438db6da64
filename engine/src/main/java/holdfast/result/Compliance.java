package holdfast.result;

import holdfast.check.Verdict;
import holdfast.framework.Control;
import holdfast.framework.Framework;
import holdfast.proxmox.NodeFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results of a run by the controls of one framework. They are derived from the findings and are not stored. */
public final class Compliance {

    private final Framework framework;
    private final List<NodeControls> nodes;

    private Compliance(Framework framework, List<NodeControls> nodes) {
        this.framework = framework;
        this.nodes = List.copyOf(nodes);
    }

    /** A node that the framework applies to. */
    public static final class NodeControls {

        private final NodeResult node;
        private final List<Finding> ofCluster;
        private final List<ControlStatus> statuses;

        private NodeControls(NodeResult node, List<Finding> ofCluster, Framework framework) {
            this.node = node;
            this.ofCluster = ofCluster;
            Map<String, Finding> findings = findings();
            statuses = framework.controls().stream()
                    .map(control -> status(control, findings, node.state() == NodeResult.State.OK))
                    .toList();
        }

        public String name() {
            return node.name();
        }

        /** The status of each control, in the framework's order. */
        public List<ControlStatus> statuses() {
            return statuses;
        }

        public Score score() {
            return Score.of(statuses.stream());
        }

        /** Returns the findings of the node and its cluster by check. The map is not retained, to save memory. */
        public Map<String, Finding> findings() {
            Map<String, Finding> findings = new HashMap<>();
            ofCluster.forEach(finding -> findings.put(finding.check(), finding));
            node.findings().forEach(finding -> findings.put(finding.check(), finding));
            return findings;
        }
    }

    /** Returns the results for each framework that applies to at least one node. */
    public static List<Compliance> of(Run run, List<Framework> frameworks) {
        Map<String, List<Finding>> ofClusters = new HashMap<>();
        run.clusters()
                .forEach(cluster -> cluster.members().forEach(member -> ofClusters.put(member, cluster.findings())));
        return frameworks.stream()
                .map(framework -> new Compliance(
                        framework,
                        run.nodes().stream()
                                .filter(node -> applies(framework, node))
                                .map(node -> new NodeControls(
                                        node, ofClusters.getOrDefault(node.name(), List.of()), framework))
                                .toList()))
                .filter(compliance -> !compliance.nodes.isEmpty())
                .toList();
    }

    /** Returns the nodes that have no result because they were not read, or their release has no selected framework. */
    public static List<String> unassessed(Run run, List<Framework> frameworks) {
        return run.nodes().stream()
                .filter(node -> frameworks.stream().anyMatch(framework -> isSelected(framework, node)))
                .filter(node -> frameworks.stream().noneMatch(framework -> applies(framework, node)))
                .map(NodeResult::name)
                .toList();
    }

    private static boolean applies(Framework framework, NodeResult node) {
        return node.facts().flatMap(NodeFacts::debianRelease).equals(Optional.of(framework.debian()))
                && isSelected(framework, node);
    }

    private static boolean isSelected(Framework framework, NodeResult node) {
        String area = framework.family() + ".";
        List<Finding> own = node.findings().stream()
                .filter(finding -> finding.check().startsWith(area))
                .toList();
        return own.isEmpty()
                || own.stream().anyMatch(finding -> !finding.message().startsWith(Verdict.NO_FRAMEWORK));
    }

    private static ControlStatus status(Control control, Map<String, Finding> findings, boolean wasRead) {
        if (control.coverage() == Control.Coverage.MANUAL) {
            return ControlStatus.MANUAL;
        }
        ControlStatus worst = ControlStatus.NOT_APPLICABLE;
        for (String check : control.checks()) {
            Finding finding = findings.get(check);
            ControlStatus status =
                    finding != null ? status(finding) : wasRead ? ControlStatus.NOT_CHECKED : ControlStatus.UNKNOWN;
            worst = status.compareTo(worst) < 0 ? status : worst;
        }
        boolean isSettled = worst == ControlStatus.PASS || worst == ControlStatus.NOT_APPLICABLE;
        return switch (control.coverage()) {
            case DEVIATION -> isSettled ? ControlStatus.DEVIATION : worst;
            case PARTLY_COVERED -> worst == ControlStatus.PASS ? ControlStatus.PARTIAL : worst;
            case NOT_COVERED -> ControlStatus.NOT_CHECKED;
            case COVERED, MANUAL, NOT_APPLICABLE -> worst;
        };
    }

    private static ControlStatus status(Finding finding) {
        // A result that depends on an exemption in the policy has not met the control.
        boolean isExempted = finding.message().contains(Verdict.EXEMPTED);
        return switch (finding.status()) {
            case FAIL -> ControlStatus.FAIL;
            case UNKNOWN -> ControlStatus.UNKNOWN;
            case WAIVED -> ControlStatus.WAIVED;
            case PASS -> isExempted ? ControlStatus.WAIVED : ControlStatus.PASS;
            case SKIP -> {
                if (finding.message().startsWith(Verdict.DEVIATION)) {
                    yield ControlStatus.DEVIATION;
                }
                yield isExempted ? ControlStatus.WAIVED : ControlStatus.NOT_APPLICABLE;
            }
        };
    }

    public Framework framework() {
        return framework;
    }

    public List<NodeControls> nodes() {
        return nodes;
    }

    /** The score of all nodes together. */
    public Score score() {
        return Score.of(nodes.stream().flatMap(node -> node.statuses.stream()));
    }

    /** The statuses of one control on all nodes, by its position in the framework. */
    public Score ofControl(int index) {
        return Score.of(nodes.stream().map(node -> node.statuses.get(index)));
    }
}
