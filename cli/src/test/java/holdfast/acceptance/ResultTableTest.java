package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class ResultTableTest {

    /** Maven does not run nested classes. */
    static final class Samples {
        private final String address = "192.0.2.11";

        @Test
        void passes() {
            assertThat(address).isNotEmpty();
        }

        @Test
        void fails() {
            assertThat(address).isEmpty();
        }

        @TestFactory
        List<DynamicTest> hasParts() {
            return List.of(dynamicTest("good part", this::passes), dynamicTest("bad part", this::fails));
        }

        @Test
        void lacksCeph() {
            assumeTrue(address.isEmpty(), "the cluster has no Ceph");
        }
    }

    private final List<String> log = new ArrayList<>();
    private final List<String> progress = new ArrayList<>();
    private final ResultTable table = new ResultTable(progress::add, log::add);

    private String run(String... samples) {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
        for (String sample : samples) {
            request.selectors(DiscoverySelectors.selectMethod(Samples.class, sample));
        }
        LauncherFactory.create().execute(request.build(), table);
        return table.render(Map.of(), Duration.ofSeconds(61));
    }

    @Test
    void causeOfAFailureIsOnlyInTheLog() {
        assertThat(run("passes", "fails")).contains("| fails | FAILED |").doesNotContain("192.0.2.11");
        assertThat(log).singleElement().asString().contains("FAILED fails", "192.0.2.11");
        assertThat(table.isSuccess()).isFalse();
    }

    @Test
    void scenarioThatWasNotRunHasItsReasonAndIsNoPass() {
        assertThat(run("passes", "lacksCeph"))
                .contains(
                        "| lacksCeph | not run | the cluster has no Ceph |",
                        "1 passed, 0 failed, 1 not run, in 1 min 1 s");
        assertThat(progress).hasSize(2);
        assertThat(table.isSuccess()).isTrue();
    }

    @Test
    void scenarioIsListedAboveItsPartsAndFailsWithThem() {
        assertThat(run("hasParts"))
                .containsSubsequence("| hasParts | FAILED |", "| good part | passed |", "| bad part | FAILED |");
    }

    @Test
    void runWithoutAPassIsNoSuccess() {
        table.add("Clean-up after a killed run", List.of());
        run("lacksCeph");

        assertThat(table.isSuccess()).isFalse();
    }
}
