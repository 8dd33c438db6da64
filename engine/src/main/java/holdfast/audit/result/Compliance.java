package holdfast.audit.result;

import holdfast.audit.check.SkipReason;
import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.model.proxmox.NodeFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The results of a run by the controls of one framework. They are derived from the findings and are not stored.
 *
 * @param nodes the nodes that the framework applies to
 */
public record Compliance(Framework framework, List<NodeControls> nodes) {

    public Compliance {
        nodes = List.copyOf(nodes);
    }

    /**
     * A node that the framework applies to.
     *
     * @param ofCluster the findings of its cluster
     * @param statuses the status of each control, in the framework's order
     */
    public record NodeControls(NodeResult node, List<Finding> ofCluster, List<ControlStatus> statuses) {

        public String name() {
            return node.name();
        }

        public Score score() {
            return Score.of(statuses.stream());
        }

        /** Returns the findings of the node and its cluster by check. The map is not retained, to save memory. */
        public Map<String, Finding> findings() {
            return byCheck(node, ofCluster);
        }
    }

    /**
     * A control on all nodes.
     *
     * @param index its position in the framework
     */
    public record ControlResult(int index, Control control, Score score) {}

    /** A control that does not count for the score of these nodes, because it is a deviation or is waived. */
    public record Accepted(Control control, String reason, List<String> nodes) {}

    /** Returns the results for each framework that applies to at least one node. */
    public static List<Compliance> of(Run run, List<Framework> frameworks) {
        Map<String, List<Finding>> ofClusters = new HashMap<>();
        run.clusters()
                .forEach(cluster -> cluster.members().forEach(member -> ofClusters.put(member, cluster.findings())));
        Set<String> selected = Set.copyOf(run.checks());
        List<Compliance> all = new ArrayList<>();
        for (Framework framework : frameworks) {
            List<NodeControls> nodes = new ArrayList<>();
            for (NodeResult node : run.nodes()) {
                if (applies(framework, node)) {
                    List<Finding> ofCluster = ofClusters.getOrDefault(node.name(), List.of());
                    Map<String, Finding> findings = byCheck(node, ofCluster);
                    nodes.add(new NodeControls(
                            node,
                            ofCluster,
                            framework.controls().stream()
                                    .map(control -> ControlStatus.of(control, findings, selected))
                                    .toList()));
                }
            }
            if (!nodes.isEmpty()) {
                all.add(new Compliance(framework, nodes));
            }
        }
        return List.copyOf(all);
    }

    private static Map<String, Finding> byCheck(NodeResult node, List<Finding> ofCluster) {
        Map<String, Finding> findings = new HashMap<>();
        ofCluster.forEach(finding -> findings.put(finding.check(), finding));
        node.findings().forEach(finding -> findings.put(finding.check(), finding));
        return findings;
    }

    /** A node skips a framework's own checks if its policy selects no version, or only that for another release. */
    private static boolean applies(Framework framework, NodeResult node) {
        return node.state() == NodeResult.State.OK
                && framework.appliesTo(node.facts().flatMap(NodeFacts::debianRelease))
                && skipped(framework.family(), node, SkipReason.NO_FRAMEWORK, SkipReason.OTHER_RELEASE)
                        .noneMatch(framework.checks()::contains);
    }

    /** Whether a node's policy selects no version of a family. Another framework may still run some of its checks. */
    static boolean isUnselected(String family, NodeResult node) {
        return skipped(family, node, SkipReason.NO_FRAMEWORK).findAny().isPresent()
                && skipped(family, node, SkipReason.OTHER_RELEASE).findAny().isEmpty();
    }

    /** Returns the checks of a family that a node skipped for one of these reasons. */
    private static Stream<String> skipped(String family, NodeResult node, SkipReason... reasons) {
        return node.findings().stream()
                .filter(finding -> finding.status() == Finding.Status.SKIP
                        && finding.check().startsWith(family + "."))
                .filter(finding -> Stream.of(reasons).anyMatch(finding::has))
                .map(Finding::check);
    }

    /** The score of all nodes together. */
    public Score score() {
        return Score.of(nodes.stream().flatMap(node -> node.statuses().stream()));
    }

    /** The results of all controls, in the framework's order. */
    public List<ControlResult> controls() {
        return IntStream.range(0, framework.controls().size())
                .mapToObj(index -> new ControlResult(
                        index,
                        framework.controls().get(index),
                        Score.of(nodes.stream().map(node -> node.statuses().get(index)))))
                .toList();
    }

    /** The results of the controls by the number and title of their section. */
    public Map<String, List<ControlResult>> sections() {
        Map<String, List<ControlResult>> sections = new LinkedHashMap<>();
        for (ControlResult result : controls()) {
            String number = framework.section(result.control()).orElse("");
            sections.computeIfAbsent(
                            (number + " " + framework.sections().getOrDefault(number, "")).strip(),
                            key -> new ArrayList<>())
                    .add(result);
        }
        return sections;
    }

    /** Returns the names of the nodes on which a control has this status. */
    public List<String> nodesWith(ControlResult result, ControlStatus status) {
        return nodes.stream()
                .filter(node -> node.statuses().get(result.index()) == status)
                .map(NodeControls::name)
                .toList();
    }

    /** Returns the deviations or the waived controls, in the framework's order, with one entry for each reason. */
    public List<Accepted> accepted(ControlStatus status) {
        Map<Integer, Map<String, List<String>>> byControl = new TreeMap<>();
        for (NodeControls node : nodes) {
            Map<String, Finding> findings = node.statuses().contains(status) ? node.findings() : Map.of();
            for (int i = 0; i < node.statuses().size(); i++) {
                if (node.statuses().get(i) == status) {
                    byControl
                            .computeIfAbsent(i, key -> new LinkedHashMap<>())
                            .computeIfAbsent(
                                    status.reason(framework.controls().get(i), findings), key -> new ArrayList<>())
                            .add(node.name());
                }
            }
        }
        List<Accepted> accepted = new ArrayList<>();
        byControl.forEach((index, reasons) -> reasons.forEach((reason, names) ->
                accepted.add(new Accepted(framework.controls().get(index), reason, names))));
        return accepted;
    }
}
