package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.check.UnreadParts;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.model.policy.Waiver;
import holdfast.model.quorum.IgnoredFault;
import holdfast.operation.journal.Entry;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.OpenFinding;
import holdfast.operation.maintenance.Remark;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A waiver is no consent to a reboot. Only {@code --ignore-fault} is. */
@NullUnmarked
class WaivedFaultsTest extends SimulatedRuns {

    private static final String NO_SSH = "unit-cannot-start ssh.service PROGRAM /bin/wait";
    private static final String NO_INITRD = "boot-file-missing /boot/initrd.img";
    private static final MaintenanceRequest UPGRADE = request(Reboot.NEVER, null, false, Unmovable.REFUSE);

    /** Returns the result of a check that is waived entirely. */
    private static OpenFinding waived(String check, String... subjects) {
        return OpenFinding.of(waivedResult(check, List.of(), subjects)).orElseThrow();
    }

    private static Finding waivedResult(String check, List<String> details, String... subjects) {
        Waiver waiver = new Waiver(check, List.of("*"), "later", "ops", LocalDate.MAX, List.of(subjects));
        return new Finding(
                check,
                "",
                Severity.HIGH,
                Finding.Status.WAIVED,
                "found",
                Finding.Observation.NONE,
                Finding.Repair.NONE,
                Optional.of(waiver),
                "",
                Basis.of(List.of(subjects), details, List.of(waiver)));
    }

    private static MaintenanceRequest ignoring(MaintenanceRequest request, String node, String fault) {
        return with(request, "ignoredFaults", List.of(new IgnoredFault(node, fault)));
    }

    private static String option(String fault) {
        return "--ignore-fault 'a1=%s'".formatted(fault);
    }

    private String refusals(MaintenanceRequest request) throws InterruptedException {
        return String.join("\n", plan(request).getFirst().refusals());
    }

    @ParameterizedTest
    @CsvSource({
        "host.boots, " + NO_SSH,
        "host.boots, " + NO_INITRD,
        "cluster.config, no-rejoin a1 KEY",
        "cluster.config, shared-file rejected",
        "cluster.member-login, login-denied a2 a1"
    })
    void waivedFaultRefusesUntilTheOptionNamesItAndItsNode(String check, String fault) throws InterruptedException {
        fleet.nodes.get("a1").findings.add(waived(check, fault));

        assertThat(refusals(plain())).contains(check, "waiver", option(fault));
        assertThat(refusals(ignoring(plain(), "a2", fault))).contains(option(fault));
        assertThat(refusals(ignoring(plain(), "a1", fault.split(" ", 2)[0]))).contains(option(fault));
        assertThat(statuses(start(ignoring(plain(), "a1", fault)))).containsOnly("DONE");
    }

    @Test
    void waivedUnknownResultRefuses() throws InterruptedException {
        fleet.nodes.get("a1").findings.add(waived(Gate.BOOTS, Waiver.UNKNOWN));

        assertThat(refusals(plain())).contains(option("host.boots unknown"));
        assertThat(refusals(ignoring(plain(), "a1", "host.boots unknown"))).isEmpty();
    }

    @Test
    void otherFaultOfTheSameCheckStillRefuses() throws InterruptedException {
        fleet.nodes.get("a1").findings.add(waived(Gate.BOOTS, NO_SSH, NO_INITRD));

        assertThat(refusals(ignoring(plain(), "a1", NO_SSH)))
                .contains(option(NO_INITRD))
                .doesNotContain(option(NO_SSH));
        assertThat(refusals(ignoring(plain(), "a1", "host.boots unknown"))).contains(option(NO_SSH), option(NO_INITRD));
    }

    @Test
    void ignoredFaultDoesNotPassOverAnUnreadPartOfItsCheck() throws InterruptedException {
        Finding partlyRead = waivedResult(Gate.BOOTS, List.of(UnreadParts.KEY + " host.fw timed out"), NO_SSH);
        fleet.nodes.get("a1").findings.addAll(OpenFinding.allOf(partlyRead));
        List<IgnoredFault> both = List.of(new IgnoredFault("a1", NO_SSH), new IgnoredFault("a1", "host.boots unknown"));

        assertThat(refusals(ignoring(plain(), "a1", NO_SSH)))
                .contains("host.boots is unknown: host.fw timed out", option("host.boots unknown"))
                .doesNotContain(option(NO_SSH));
        assertThat(refusals(ignoring(plain(), "a1", "host.boots unknown"))).contains(option(NO_SSH));
        assertThat(refusals(with(UPGRADE, "inPlace", true))).isEmpty();
        assertThat(statuses(start(with(plain(), "ignoredFaults", both)))).containsOnly("DONE");
    }

    @Test
    void waiverCountsOnlyForUpgradeInPlace() throws InterruptedException {
        fleet.nodes.get("a1").findings.add(waived(Gate.BOOTS, NO_SSH));
        fleet.nodes.get("a1").findings.add(waived(Gate.COROSYNC, "no-rejoin a1 KEY"));

        assertThat(refusals(UPGRADE)).contains(option(NO_SSH), option("no-rejoin a1 KEY"));
        assertThat(statuses(start(with(UPGRADE, "inPlace", true)))).containsOnly("DONE");
    }

    @Test
    void waiverCountsForWarnings() throws InterruptedException {
        fleet.nodes.get("a1").findings.add(waived(Gate.BOOTS, "boot-loader-not-updated BOOTX64.efi"));
        fleet.nodes.get("a1").afterBoot =
                () -> fleet.nodes.get("a1").findings.add(waived(Gate.MEMBER_LOGIN, "console-failed a1"));

        assertThat(plan(plain()).getFirst().remarks().get(Remark.WARNINGS)).isEmpty();
        assertThat(statuses(start(plain()))).containsOnly("DONE");
    }

    @Test
    void waivedFaultOfAnotherMemberDoesNotRefuse() throws InterruptedException {
        fleet.nodes.get("a1").findings.add(waived(Gate.COROSYNC, "no-rejoin a3 KEY"));

        assertThat(statuses(start(plain()))).startsWith("DONE");
    }

    @Test
    void waivedFaultFromTheUpgradeStopsTheResumedRunUntilItIsIgnored() throws InterruptedException {
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.afterUpgrade = () -> first.findings.add(waived(Gate.BOOTS, NO_INITRD));

        assertThat(reasons(start(plain()))).contains(option(NO_INITRD));
        assertThat(statuses(resume(plain(), false))).startsWith("STOPPED REBOOT");
        assertThat(fleet.reboots).isEmpty();
        assertThat(statuses(resume(ignoring(plain(), "a1", NO_INITRD), false))).containsOnly("DONE");
    }

    @Test
    void waivedFaultThatAppearsAfterTheRebootStopsBeforeTheNextNode() throws InterruptedException {
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.afterBoot = () -> first.findings.add(waived(Gate.BOOTS, NO_SSH));

        List<NodeOutcome> outcomes = start(plain());

        assertThat(statuses(outcomes)).containsExactly("STOPPED SCAN", "NOT_STARTED", "NOT_STARTED");
        assertThat(reasons(outcomes)).contains(option(NO_SSH)).doesNotContain("holdfast waive");
        assertThat(statuses(resume(ignoring(plain(), "a1", NO_SSH), false))).containsOnly("DONE");
    }

    @Test
    void planAndJournalShowTheIgnoredFault() throws InterruptedException {
        MaintenanceRequest request = ignoring(plain(), "a1", NO_SSH);
        fleet.nodes.get("a1").findings.add(waived(Gate.BOOTS, NO_SSH));

        assertThat(plan(request).getFirst().remarks().get(Remark.WARNINGS)).anyMatch(line -> line.contains(NO_SSH));
        start(request);
        assertThat(fleet.journal)
                .filteredOn(Entry.Step.class::isInstance)
                .anyMatch(step -> step.toString().contains(NO_SSH));
        assertThat(MaintenanceState.replay(fleet.journal).request()).isEqualTo(request);
    }

    @Test
    void journalWithoutTheFieldIgnoresNoFault() {
        Entry.Checkpoint saved = Checkpoint.EMPTY
                .with(CheckpointKey.REQUEST, Optional.of(plain()))
                .entry(Instant.EPOCH, "");
        saved.values().withObjectProperty("request").remove("ignoredFaults");

        assertThat(Checkpoint.of(saved).get(CheckpointKey.REQUEST)).contains(plain());
    }
}
