package holdfast.audit.framework;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One version of a benchmark, guide or standard.
 *
 * @param name its family, optionally with a release, such as {@code cis-debian13}
 * @param edition the edition of its source, which a run records; empty if the file names none
 * @param debian the Debian release that it applies to; empty for all
 * @param notice the attribution and disclaimer that reports show
 * @param sections the section titles by number, in order
 * @param hasScore false if the checks are only evidence for its controls, and cannot decide them
 */
public record Framework(
        String name,
        String title,
        String edition,
        String debian,
        String notice,
        Map<String, String> sections,
        List<Control> controls,
        boolean hasScore) {

    public Framework {
        sections = Collections.unmodifiableMap(new LinkedHashMap<>(sections));
        controls = List.copyOf(controls);
    }

    /** The name that selects every variant. It is also the area of the checks that only this family has. */
    public String family() {
        return familyOf(name);
    }

    public static String familyOf(String name) {
        return name.replaceFirst("-(debian|pve)\\d+$", "");
    }

    /** Whether it applies to a node with this Debian release. */
    public boolean appliesTo(Optional<String> release) {
        return debian.isEmpty() || release.equals(Optional.of(debian));
    }

    public boolean isSelectedBy(Collection<String> names) {
        return names.contains(name) || names.contains(family());
    }

    /** Returns the number of a control's section; empty if it has none. */
    public Optional<String> section(Control control) {
        return sections.keySet().stream()
                .filter(section -> section.isEmpty() || (control.number() + ".").startsWith(section + "."))
                .findFirst();
    }

    /** The ids of all checks that the controls refer to. */
    public Set<String> checks() {
        return controls.stream().flatMap(control -> control.checks().stream()).collect(Collectors.toSet());
    }

    public long count(Control.Coverage coverage) {
        return controls.stream()
                .filter(control -> control.coverage() == coverage)
                .count();
    }

    /** The controls that have checks, or those that have none. */
    public List<Control> controls(boolean withChecks) {
        return controls.stream()
                .filter(control -> control.checks().isEmpty() != withChecks)
                .toList();
    }

    /** The number of controls that apply to a server and can be automated. */
    public long automatable() {
        return controls.size() - count(Control.Coverage.MANUAL) - count(Control.Coverage.NOT_APPLICABLE);
    }

    public long coveredOrDeviation() {
        return count(Control.Coverage.COVERED) + count(Control.Coverage.DEVIATION);
    }

    /** The share of the automatable controls that are covered or are deviations, rounded down. */
    public long coveragePercent() {
        return 100 * coveredOrDeviation() / Math.max(1, automatable());
    }
}
