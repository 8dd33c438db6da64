package holdfast.checks.cluster;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.model.proxmox.Pmxcfs;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The errors are those of pmxcfs on Proxmox VE 8.4 and 9.2. */
final class FileSystemTest {

    private static final String RESTART = "systemctl reset-failed pve-cluster; systemctl restart pve-cluster";

    private static CheckBench faulty(String state, String unit, String error, String ha, String obstacles) {
        String output = section("state", state)
                + section("unit", unit)
                + section("log", error)
                + section("ha", ha)
                + section("failed", unit.equals("failed") ? "pvestatd pve-guests" : "")
                + section("obstacles", obstacles)
                + finished();
        return bench(
                new FileSystem(),
                new FakeSource().outputs(Pmxcfs.PROBE_NAME, output).unavailable("proxmox.services", "not read"));
    }

    @Test
    void refusedWritesFailAfterTheDiskWasFreed() {
        faulty(
                        "refuses Input/output error",
                        "active",
                        "commit transaction failed: database or disk is full",
                        "none",
                        "")
                .fails("refuses every write to /etc/pve (Input/output error); its error: commit transaction failed")
                .advising(RESTART)
                .notAdvising("free space")
                .notAdvising("pve-ha-lrm")
                .offersNoFix();
    }

    @Test
    void failedServiceGetsTheWholeRepair() {
        faulty("unmounted", "failed", "Unable to resolve node name 'pve1' to a non-loopback IP address", "none", "name")
                .fails("pve-cluster has failed, so /etc/pve is not mounted; its error: Unable to resolve")
                .advising("in /etc/hosts")
                .advising(RESTART)
                .advising("systemctl start pvestatd")
                .advising("pvenode startall");
    }

    @ParameterizedTest
    @ValueSource(strings = {"armed", "armed-standalone", "zzqx"})
    void armedNodeIsRestartedWithoutStepsOnOtherMembers(String ha) {
        faulty("unmounted", "inactive", "", ha, "")
                .fails("pve-cluster is stopped")
                .advising("do not delay")
                .advising(RESTART)
                .notAdvising("pve-ha-");
    }

    @Test
    void armedNodeIsNotSearchedForLargeDirectories() {
        faulty("refuses Input/output error", "active", "", "armed", "full")
                .fails("refuses every write")
                .advising("apt-get clean")
                .notAdvising("du -xh");
    }

    @ParameterizedTest
    @ValueSource(strings = {"configured", "unknown"})
    void unarmedMemberStopsHaOnTheOthers(String ha) {
        faulty("hung", "active", "", ha, "")
                .fails("pve-cluster is hung")
                .notAdvising("do not delay")
                .advising("systemctl stop pve-ha-lrm")
                .advising("systemctl start pve-ha-crm pve-ha-lrm");
    }

    @Test
    void everyStepForHaHasItsConditionIfHaIsUnknown() {
        faulty("hung", "active", "", "unknown", "")
                .advising("if you stop HA, then on each of them")
                .advising("if you have stopped HA");
    }

    @Test
    void missingToolOfCorosyncIsUnknown(@TempDir Path root) throws IOException {
        ScriptNode member = new ScriptNode(root)
                .file("/etc/pve/.members", "{\"nodename\": \"pve1\", \"cluster\": {}, \"pve1\": { \"id\": 1 }}")
                .program("corosync-cpgtool", "exit 127");
        Files.createSymbolicLink(root.resolve("etc/pve/local"), Path.of("."));

        bench(new FileSystem(), member.read(Pmxcfs.PROBE).unavailable("proxmox.services", "not read"))
                .isUnknown("corosync-cpgtool is missing");
    }

    @Test
    void unreadServiceIsUnknown() {
        FakeSource node = new FakeSource()
                .outputs(Pmxcfs.PROBE_NAME, section("state", "works") + finished())
                .unavailable("proxmox.services", "not read");

        bench(new FileSystem(), node).isUnknown("the state of pve-cluster.service is unknown");
    }
}
