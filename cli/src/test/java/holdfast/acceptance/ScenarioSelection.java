package holdfast.acceptance;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/** Selects scenarios by the name of their method or class. Without a name, it selects all but the table of repairs. */
final class ScenarioSelection implements PostDiscoveryFilter {

    /** The name that selects the entire table of repairs. */
    private static final String REPAIRS = "repairs";

    private static final String REPAIR_PACKAGE = "holdfast.acceptance.repair.table";

    private final List<String> wanted;
    private final Set<String> known = new TreeSet<>();

    private ScenarioSelection(List<String> wanted) {
        this.wanted = wanted;
    }

    /** @throws RefusedException if a name is unknown */
    static TestPlan plan(Launcher launcher, List<String> wanted) {
        ScenarioSelection selection = new ScenarioSelection(wanted);
        TestPlan plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                .selectors(
                        DiscoverySelectors.selectPackage("holdfast.acceptance.scenario"),
                        DiscoverySelectors.selectPackage(REPAIR_PACKAGE))
                .configurationParameter(
                        "junit.jupiter.testclass.order.default", "org.junit.jupiter.api.ClassOrderer$ClassName")
                .filters(selection)
                .build());
        List<String> unknown = new ArrayList<>(wanted);
        unknown.removeAll(selection.known);
        if (!unknown.isEmpty()) {
            throw new RefusedException(
                    List.of("There is no scenario %s. Choose from these classes and scenarios:\n    %s"
                            .formatted(String.join(" or ", unknown), String.join("\n    ", selection.known))));
        }
        return plan;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.includedIf(true);
        }
        Class<?> type = method.getJavaClass();
        List<String> names = new ArrayList<>(List.of(method.getMethodName(), type.getSimpleName()));
        boolean isRepair = type.getPackageName().equals(REPAIR_PACKAGE);
        if (isRepair) {
            names.add(REPAIRS);
        }
        known.addAll(names);
        return FilterResult.includedIf(
                wanted.isEmpty() ? !isRepair : names.stream().anyMatch(wanted::contains));
    }
}
