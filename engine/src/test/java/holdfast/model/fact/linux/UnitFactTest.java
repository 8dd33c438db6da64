package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Change;
import holdfast.testkit.FactBench;
import org.junit.jupiter.api.Test;

class UnitFactTest {

    private static final String OFF = "{unit: a.service, active: false, enabled: false, masked: true}";
    private static final String RUNNING =
            "|unit|a.service|loaded|active|enabled|/lib/systemd/system/a.service|wanted\n";

    private static GivenRows node(String rows) {
        return new GivenRows(new UnitFact(), ">a.service\n" + rows + "=\n");
    }

    @Test
    void missingUnitIsInactiveAndNotEnabled() {
        GivenRows node = node("|unit|a.service|not-found|inactive|||\n");
        node.passes("{unit: a.service, active: false, enabled: false, masked: false}");
        assertThat(node.refusal("{unit: a.service, active: true}")).contains("cannot be created");
    }

    @Test
    void staticUnitIsEnabledIfTargetWantsIt() {
        GivenRows node = node(RUNNING).replacing("enabled", "static");
        node.passes("{unit: a.service, enabled: true}");
        node.replacing("wanted", "").passes("{unit: a.service, enabled: false}");
        assertThat(node.refusal("{unit: a.service, enabled: false}")).contains("is static");
    }

    @Test
    void unitBetweenStatesIsUnknown() {
        node(RUNNING).replacing("|active", "|activating").isUnknown("{unit: a.service, active: false}");
    }

    @Test
    void fixRecordsTheUnitsThatStopWithIt() {
        Verdict verdict = node(RUNNING + "|stops|b.service|active\n").evaluate(OFF);
        assertThat(FactBench.changes(verdict, Change.Run.class).getFirst().command())
                .endsWith("record 'a.service' 'b.service'\n"
                        + "systemctl disable a.service && systemctl stop a.service && systemctl mask a.service");
    }

    @Test
    void stopThatReachesNeededUnitIsRefused() {
        assertThat(node(RUNNING).replacing("|a.service", "|ssh.service").refusal(OFF))
                .contains("the login");
        assertThat(node(RUNNING + "|stops|pve-ha-lrm.service|inactive\n").refusal(OFF))
                .contains("pve-ha-lrm");
        assertThat(node(RUNNING + "|stops|sysinit.target|\n").refusal(OFF)).contains("sysinit.target");
    }

    @Test
    void startThatStopsAnotherUnitIsRefused() {
        GivenRows node = node(RUNNING.replace("|active", "|inactive") + "|conflicts|chrony.service|active\n");
        assertThat(node.refusal("{unit: a.service, active: true}")).contains("would stop chrony.service");
    }
}
