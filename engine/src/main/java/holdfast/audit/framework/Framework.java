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
 * One version of a benchmark or guide.
 *
 * @param name {@code FAMILY-VARIANT}, such as {@code cis-debian13}
 * @param debian the Debian release that it applies to
 * @param notice the attribution and disclaimer that reports show
 * @param sections the section titles by number, in order
 */
public record Framework(
        String name, String title, String debian, String notice, Map<String, String> sections, List<Control> controls) {

    public Framework {
        sections = Collections.unmodifiableMap(new LinkedHashMap<>(sections));
        controls = List.copyOf(controls);
    }

    /** The name that selects every variant. It is also the area of the checks that only this family has. */
    public String family() {
        return name.substring(0, name.indexOf('-'));
    }

    public boolean isSelectedBy(Collection<String> names) {
        return names.contains(name) || names.contains(family());
    }

    /** Returns the number of a control's section; empty if it has none. */
    public Optional<String> section(Control control) {
        return sections.keySet().stream()
                .filter(section -> control.number().startsWith(section + "."))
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
