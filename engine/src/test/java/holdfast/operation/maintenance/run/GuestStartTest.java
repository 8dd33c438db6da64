package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.StartObstacle;
import holdfast.model.proxmox.StartupOrder;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Remark;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether guests start again, with the recorded output of {@code guest-start.pl}, and when they are shut down. */
@NullUnmarked
final class GuestStartTest extends SimulatedRuns {
    private static GuestStarts recorded(String name) {
        return GuestStarts.probe(List.of(), Map.of())
                .read(new FakeSource().outputs("guest.start", Transcripts.read("guest-start/" + name + ".txt")))
                .orThrow();
    }

    private void stage(String guest, GuestStarts starts) {
        fleet.addGuest(guest, "a1", false).movable = false;
        fleet.nodes.get("a1").startObstacles.addAll(starts.obstacles());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        own         | vm:105 | local:iso/install.iso | qm set 105 --ide2 none,media=cdrom
        pending     | vm:107 | local:snippets/u.yaml | qm set 107 --delete cicustom
        pending     | vm:108 | pc-i440fx-11.0        | Hardware > Machine
        pending     | vm:108 | content-type 'images' | Datacenter > Storage
        pve8        | ct:200 | /dev/dri/card1        | pct set 200 --delete dev0
        rbd-missing | vm:100 | ceph:vm-100-disk-1    | keep the guest running
        pve8        | ct:200 | /mnt/media            | correct mp0
        pve8        | ct:200 | vm-200-disk-0.raw     | keep the guest running
        thin-full   | ct:100 | thin pool pve/data    | extend the pool
        id-range    | ct:101 | ID range root:1005:1  | echo root:1005:1 >> /etc/subuid
        """)
    void shutdownIsRefusedWithRepairUnlessOperatorOverridesIt(String state, String guest, String missing, String repair)
            throws InterruptedException {
        stage(guest, recorded(state));
        String id = guest.substring(3);
        assertThat(plan(with(EVERYTHING, "assumedStarts", List.of("999")))
                        .getFirst()
                        .refusals())
                .singleElement()
                .asString()
                .contains(guest, missing, repair, "--assume-starts " + id);

        List<NodeOutcome> outcomes = start(with(EVERYTHING, "assumedStarts", List.of(id)));
        assertThat(statuses(outcomes)).containsOnly("DONE");
        assertThat(outcomes.getFirst().remarks().get(Remark.WARNINGS)).anyMatch(line -> line.contains(missing));
    }

    @Test
    void doubtsAreOnlyWarnings() throws InterruptedException {
        stage("vm:300", recorded("pve8"));
        stage("vm:301", GuestStarts.unread(List.of("vm:301"), "timed out"));
        stage("vm:107", recorded("pending"));
        fleet.nodes.get("a1").startObstacles.removeIf(obstacle -> obstacle.kind() == StartObstacle.Kind.SNIPPET);
        NodePlan plan = plan(EVERYTHING).getFirst();
        assertThat(plan.refusals()).isEmpty();
        assertThat(plan.remarks().get(Remark.WARNINGS))
                .asString()
                .contains("unless its hookscript supplies", "could not determine whether vm:301", "vm-107-cloudinit");
    }

    @Test
    void unreadableStorageIsOneWarningWithItsErrorAndRepair() throws InterruptedException {
        stage("vm:100", recorded("rbd-down"));

        NodePlan plan = plan(EVERYTHING).getFirst();

        assertThat(plan.refusals()).isEmpty();
        assertThat(plan.remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("vm:100", "got timeout", "pvesm status --storage ceph");
    }

    @Test
    void unreadableStorageOfOneImageSuggestsEjectingIt() throws InterruptedException {
        StartObstacle image = new StartObstacle(
                "vm:100",
                StartObstacle.Mode.START,
                StartObstacle.Certainty.INACTIVE_STORAGE,
                StartObstacle.Kind.IMAGE,
                "ide2",
                "nas:iso/tools.iso",
                "it is not active");
        stage("vm:100", new GuestStarts(List.of(image), Map.of(), Map.of()));

        assertThat(plan(EVERYTHING).getFirst().remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("eject its ISO images", "pvesm status --storage nas");
    }

    @Test
    void liveMigrationIgnoresPendingChangesButMustBeAbleToReturn() throws InterruptedException {
        stage("vm:108", recorded("pending"));
        fleet.guests.get("vm:108").movable = true;
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("would not return to a1", "content-type")
                .doesNotContain("machine version");
    }

    @Test
    void targetNeedsHookscriptAndRunningMachineVersion() {
        GuestStarts target = recorded("target");
        assertThat(target.againstMigration("vm:101").orElseThrow().requirement())
                .contains("local:snippets/hook.sh");
        assertThat(target.of("vm:106", StartObstacle.Mode.MIGRATION))
                .anyMatch(obstacle -> obstacle.isCertain() && obstacle.subject().equals("pc-i440fx-10.1"));
        assertThat(recorded("own").againstMigration("vm:101")).isEmpty();
    }

    @Test
    void unusedVolumesAndSnapshotsKeepAContainerFromMoving() {
        GuestStarts target = recorded("copies");
        assertThat(target.againstMigration("ct:150")).isPresent();
        assertThat(target.of("ct:150", StartObstacle.Mode.MIGRATION))
                .extracting(obstacle -> obstacle.repair().replaceFirst(".*: ", ""))
                .containsExactly(
                        "pct set 150 --delete unused0", "pct set 150 --delete unused1", "pct delsnapshot 150 before");
    }

    @Test
    void failedMigrationCostsNoDowntimeAndLaterLossStopsBeforeShutdownButNotAbort() throws InterruptedException {
        stage("vm:105", GuestStarts.NONE);
        fleet.addGuest("vm:101", "a1", false);
        fleet.nodes.get("a2").rejectsGuests = true;
        assertThat(statuses(start(EVERYTHING))).startsWith("STOPPED DRAIN");

        fleet.nodes.get("a2").rejectsGuests = false;
        fleet.nodes.get("a1").startObstacles.addAll(recorded("own").obstacles());
        assertThat(reasons(resume(EVERYTHING, false))).contains("install.iso");
        assertThat(statuses(resume(EVERYTHING, true))).startsWith("ABORTED");
        assertThat(fleet.guests.get("vm:105").stops).isZero();
        assertRestored("after the abort");
    }

    @Test
    void onlyGuestsUpToUnmovableHaGuestStopBeforeHaMaintenance() throws InterruptedException {
        for (int order = 1; order <= 3; order++) {
            SimulatedFleet.Guest guest = fleet.addGuest("vm:10" + order, "a1", order == 2);
            guest.movable = false;
            guest.startup = StartupOrder.parse("order=" + order);
        }
        fleet.addGuest("vm:104", "a1", false);
        fleet.addGuest("vm:105", "a1", true);
        assertThat(statuses(start(request(MaintenanceRequest.Reboot.ALWAYS, null, false, Unmovable.STOP))))
                .containsOnly("DONE");
        assertThat(String.join("\n", messages))
                .containsSubsequence(
                        "migrate vm:104",
                        "shut down vm:103",
                        "shut down vm:102",
                        "enable HA",
                        "shut down vm:101",
                        "reboot");
        assertRestored("after the run");
    }

    @Test
    void stopListsEachGuestWithItsNodeAndState() throws InterruptedException {
        stage("vm:101", GuestStarts.NONE);
        stage("vm:105", GuestStarts.NONE);
        fleet.guests.get("vm:101").ignoresShutdown = true;
        fleet.addGuest("vm:103", "a1", false).paused = true;
        NodeOutcome stopped = start(EVERYTHING).getFirst();
        assertThat(stopped.remarks().get(Remark.GUEST_STATES))
                .containsExactly("vm:105 is STOPPED on a1", "vm:101 is running on a1", "vm:103 is paused on a2");
        assertThat(stopped.describeStop()).contains("vm:105 is STOPPED on a1");
        assertThat(stopped.stillSet()).noneMatch(line -> line.contains("vm:101"));
    }

    @Test
    void stopLocatesGuestsWhileTheirNodeIsDown() throws InterruptedException {
        stage("vm:105", GuestStarts.NONE);
        fleet.addGuest("vm:103", "a1", false);
        fleet.nodes.get("a1").neverReturns = true;
        assertThat(start(EVERYTHING).getFirst().remarks().get(Remark.GUEST_STATES))
                .containsExactly(
                        "vm:105 is on a1, which could not be read, and may be STOPPED", "vm:103 is running on a2");
    }

    @Test
    void planningReportsItsProgress() throws InterruptedException {
        Maintenance.plan(
                fleet.all().subList(0, 1), EVERYTHING, fleet, (node, activity) -> messages.add(node + " " + activity));
        assertThat(messages)
                .startsWith("a1 simulate the upgrade")
                .contains("a1 check where each guest can run")
                .endsWith("a1 ");
    }

    @Test
    void bridgeThatWasMadeByHandIsWarning() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", false).bridge = "vmbr1";
        assertThat(plan(EVERYTHING).getFirst().remarks().get(Remark.WARNINGS)).isEmpty();
        fleet.nodes.get("a1").interfaces.remove("up vmbr1");
        assertThat(plan(EVERYTHING).getFirst().remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("vm:100", "vmbr1");
    }
}
