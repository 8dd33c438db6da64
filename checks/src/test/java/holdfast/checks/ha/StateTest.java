package holdfast.checks.ha;

import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StateTest {

    private static CheckBench with(String files) {
        return bench(new State(), new FakeSource().outputs("cluster.files", files));
    }

    @Test
    void armedHaPasses() {
        with(FencingTest.files("healthy", 0))
                .passes("HA is armed")
                .neverPassesUnread()
                .detectsMutations();
    }

    @Test
    void disarmedHaAndMaintenanceModeFail() {
        with(FencingTest.files("disarmed", 0)).fails("HA is disarmed").advising("arm-ha");
        with(FencingTest.files("maintenance", 0))
                .fails("is in maintenance mode")
                .advising("node-maintenance disable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"error", "freeze"})
    void aResourceThatHaDoesNotRecoverFails(String state) {
        with(FencingTest.files("healthy", 0).replace("\"started\"", "\"" + state + "\""))
                .fails("vm:100 on pve1 is in HA state " + state);
    }

    @Test
    void adviceForAFencedNodeRunsOnAnotherMember() {
        with(FencingTest.files("healthy", 0).replace("\"started\"", "\"fence\""))
                .advising("ha-manager status")
                .notAdvising("on pve1");
    }

    @Test
    void anOutdatedStatusOrAnUnknownStateIsUnknown() {
        with(FencingTest.files("healthy", 600)).isUnknown("outdated");
        with(FencingTest.files("healthy", 0).replace("\"started\"", "\"dozing\""))
                .doesNotRecognize("dozing");
    }
}
