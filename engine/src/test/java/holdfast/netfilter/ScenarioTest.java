package holdfast.netfilter;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The scenarios on the output that {@link ScenarioKernelTest} recorded. */
final class ScenarioTest {

    private static final Map<String, String> RECORDED = Scenario.parts("recorded.txt");

    @ParameterizedTest
    @MethodSource("holdfast.netfilter.Scenario#all")
    void modelGivesTheKernelsResult(Scenario scenario) {
        scenario.verify(RECORDED.get("host") + RECORDED.get(scenario.name()));
    }
}
