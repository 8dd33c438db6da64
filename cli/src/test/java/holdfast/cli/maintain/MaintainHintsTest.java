package holdfast.cli.maintain;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.Step;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MaintainHintsTest {

    private static NodeOutcome outcome(String name, List<String> peers, Step step, String... reboot) {
        return new NodeOutcome(
                new MaintainedNode(name, name, "", peers),
                step == Step.DONE ? NodeOutcome.Status.DONE : NodeOutcome.Status.REFUSED,
                step,
                List.of(),
                List.of(),
                List.of(),
                Map.of(Remark.REBOOT_NEEDED, List.of(reboot)),
                false,
                false);
    }

    @Test
    void onlyStandaloneNodesAreRebootedWithShutdown() {
        List<NodeOutcome> outcomes = List.of(
                outcome("pve1", List.of("pve2"), Step.DONE, "kernel"),
                outcome("pve2", List.of("pve1"), Step.DONE),
                outcome("home", List.of(), Step.DONE, "kernel"));

        assertThat(MaintainHints.reboots(List.of(), outcomes, " -i fleet.yml"))
                .map(line -> line.replaceFirst(".* maintain ", ""))
                .containsExactly(
                        "--reboot if-needed -l pve1 -i fleet.yml",
                        "--reboot if-needed --unmovable shutdown -l home -i fleet.yml");
    }

    @Test
    void noRebootIsClaimedOnlyIfEveryNodeWasExamined() {
        NodeOutcome done = outcome("pve1", List.of(), Step.DONE);

        assertThat(MaintainHints.reboots(List.of(), List.of(done), "")).containsExactly("No node needs a reboot.");
        assertThat(MaintainHints.reboots(List.of(), List.of(done, outcome("pve2", List.of(), Step.GATE)), ""))
                .isEmpty();
    }
}
