package holdfast.output.evidence;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.ControlEvidence;
import holdfast.base.text.Plural;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archive's second page: each control with its state at the end of the period. */
public record ControlSummary(Evidence evidence) {

    /**
     * A row of the table.
     *
     * @param checks a cell, as in a {@link Table}
     */
    public record ControlState(Control control, EndState state, String checks) {}

    public List<ControlState> controls(Framework framework) {
        return framework.controls(true).stream()
                .map(control -> state(control, framework.hasScore()))
                .toList();
    }

    public String uncovered(Framework framework) {
        return ControlEvidence.uncovered(framework);
    }

    /** Without a framework, the areas of the checks take the place of controls. */
    public List<ControlState> areas() {
        Map<String, List<String>> areas = evidence.fleet.checks.keySet().stream()
                .collect(Collectors.groupingBy(id -> id.replaceFirst("\\..*", ""), TreeMap::new, Collectors.toList()));
        return areas.entrySet().stream()
                .map(area -> new Control(area.getKey(), "", Control.Coverage.COVERED, "", area.getValue()))
                .map(area -> state(area, /* hasScore= */ false))
                .toList();
    }

    private ControlState state(Control control, boolean hasScore) {
        Map<EndState, List<String>> checks = control.checks().stream()
                .collect(Collectors.groupingBy(evidence.fleet::state, TreeMap::new, Collectors.toList()));
        String counts = checks.entrySet().stream()
                .map(same -> same.getValue().size() + " " + same.getKey().label()
                        + (same.getKey().kind().compareTo(EndState.Kind.UNCHECKED) < 0
                                ? " (%s)".formatted(Plural.list(same.getValue(), 3))
                                : ""))
                .collect(Collectors.joining(", "));
        return new ControlState(
                control, EndState.of(control, hasScore, List.copyOf(checks.keySet())), counts + age(control));
    }

    /** A framework's checks can run less often than the others. */
    private String age(Control control) {
        return control.checks().stream()
                .flatMap(id -> Stream.ofNullable(evidence.fleet.checks.get(id)))
                .map(CheckRecord::lastDay)
                .filter(day -> day.isBefore(evidence.fleet.lastDay()))
                .min(Comparator.naturalOrder())
                .map(day -> "\nthe oldest of these results is from " + day)
                .orElse("");
    }
}
