package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the gates of {@code quorum} and {@code maintain} must not overlook. No member is rebooted. */
@Tag("exhaustive")
final class GateScenarioTest extends Scenario {

    private static final String DROP_IN = "/etc/systemd/system/ssh.service.d/holdfast-acceptance.conf";

    @BeforeEach
    void requireSpareVote() {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
    }

    @Test
    void drainedMemberCountsAsAbsentUntilItsMaintenanceEnds() {
        String drained = cluster.last().name();
        String[] gate = {"quorum", "--without", cluster.first().name(), "--all-present"};
        cleanUp.endMaintenance(cluster.last());

        Invocation paused = holdfast.expect(6, "maintain", "--yes", "-l", drained, "--pause=drained", "--format=json");
        String run = paused.json().get("run").asString();

        assertThat(holdfast.expect(1, gate).out()).contains(run, "holdfast maintain --resume " + run);
        assertThat(holdfast.expect(1, "quorum", "-l", cluster.first().name(), "--all-present")
                        .out())
                .contains(run);
        assertThat(holdfast.expect(0, "quorum", "--without", drained, "--all-present")
                        .out())
                .contains(run);
        assertThat(holdfast.scan("cluster.quorum,host.boots").with("unknown")).isEmpty();
        assertThat(holdfast.expect(1, "maintain", "--check", "--run=true").out())
                .contains(run);

        Invocation resumed = holdfast.runOffline("maintain", "--resume", run, "--yes");
        assertThat(resumed.code()).as(resumed.out() + resumed.err()).isZero();
        assertThat(holdfast.expect(0, gate).out()).doesNotContain(run);
    }

    @Test
    void waivedBootFaultIsRefusedUntilThePrintedOptionIsAdded() {
        Node member = cluster.last();
        String name = member.name();
        cleanUp.endMaintenance(member);
        cleanUp.restore(member, "systemctl daemon-reload", DROP_IN);
        member.sh("mkdir -p /etc/systemd/system/ssh.service.d");
        member.write(DROP_IN, "[Service]\nExecStartPre=/usr/local/sbin/holdfast-acceptance-missing\n");
        member.sh("systemctl daemon-reload");
        holdfast.usePolicy("""
                waivers:
                  - { check: host.boots, nodes: [%s], reason: later, owner: ops, expires: 2999-01-01 }
                """.formatted(name));
        assertThat(holdfast.scan("host.boots").with("waived")).containsExactly(name + " host.boots");

        String option = printedOption(holdfast.expect(1, "maintain", "--yes", "-l", name, "--reboot=always"));

        assertThat(printedOption(holdfast.expect(1, "quorum", "--without", name, "--all-present")))
                .isEqualTo(option);
        holdfast.expect(0, "quorum", "--without", name, "--all-present", "--ignore-fault", option);
        Invocation done = holdfast.expect(
                0, "maintain", "--yes", "-l", name, "--run=true", "--format=json", "--ignore-fault", option);
        assertThat(done.json().at("/plan/0/warnings").toString()).contains("holdfast-acceptance-missing");
        assertThat(holdfast.runOffline("history", done.json().get("run").asString())
                        .out())
                .contains("--ignore-fault");
    }

    private static String printedOption(Invocation refusal) {
        Matcher option = Pattern.compile("--ignore-fault '(.+)'").matcher(refusal.out());
        assertThat(option.find()).as(refusal.out()).isTrue();
        return option.group(1);
    }
}
