package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.MachineVersion;
import holdfast.operation.maintenance.MachineVersion.Use;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullUnmarked
final class QemuUpgradeTest extends SimulatedRuns {

    private static final MaintenanceRequest IN_PLACE =
            with(request(Reboot.NEVER, null, false, Unmovable.REFUSE), "inPlace", true);

    private NodePlan planUpgrade(String from, String to, MaintenanceRequest request, MachineVersion... machines)
            throws InterruptedException {
        fleet.updates = List.of(new PackageChange("pve-qemu-kvm", from, to));
        fleet.addGuest("vm:100", "a1", false);
        fleet.nodes.get("a1").machines.addAll(List.of(machines));
        return plan(request).getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "11.0.0-3, 11.1.0-1, pc-i440fx-5.1, 1, 0",
        "11.0.0-3, 11.1.0-1, pc-q35-5.2, 0, 1",
        "11.0.0-3, 1:11.2.0-1, pc-q35-5.2, 1, 0",
        "11.0.0-3, 11.2.0-1, pc-q35-6.0, 0, 1",
        "9.1.2-3, 9.2.0-7, pc-i440fx-2.6, 0, 1",
        "11.0.0-3, 11.0.2-1, pc-i440fx-5.1, 0, 0"
    })
    void announcedRemovalIsRefusedAndDeprecationIsWarning(
            String from, String to, String type, int refusals, int warnings) throws InterruptedException {
        NodePlan plan = planUpgrade(from, to, IN_PLACE, new MachineVersion("vm:100", Use.RESTART, type, true));
        assertThat(plan.refusals())
                .hasSize(refusals)
                .allMatch(text -> text.contains(type) && text.contains("--assume-starts 100"));
        assertThat(plan.remarks().get(Remark.WARNINGS)).hasSize(warnings).allMatch(text -> text.contains(type));
    }

    @Test
    void assumedStartAndStoppedVmAreWarnings() throws InterruptedException {
        NodePlan plan = planUpgrade(
                "11.0.0-3",
                "11.1.0-1",
                with(IN_PLACE, "assumedStarts", List.of("100")),
                new MachineVersion("vm:100", Use.RESTART, "pc-i440fx-5.1", true),
                new MachineVersion("vm:101", Use.STOPPED, "pc-i440fx-5.1", true),
                new MachineVersion("vm:102", Use.RESTART, "pc-q35-10.0", false));
        assertThat(plan.refusals()).isEmpty();
        assertThat(plan.remarks().get(Remark.WARNINGS)).hasSize(2);
    }

    @Test
    void pendingNewVersionHelpsOnlyVmThatDoesNotMigrate() throws InterruptedException {
        NodePlan plan = planUpgrade(
                "11.0.0-3",
                "11.1.0-1",
                plain(),
                new MachineVersion("vm:100", Use.RESTART, "pc-i440fx-10.0", false),
                new MachineVersion("vm:100", Use.RUNNING, "pc-i440fx-5.1", true));
        assertThat(plan.refusals())
                .singleElement()
                .asString()
                .contains("qm reboot 100")
                .doesNotContain("Hardware");
        assertThat(plan(IN_PLACE).getFirst().refusals()).isEmpty();
    }
}
