package holdfast.checks.cluster;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class VersionsTest {

    private static FakeSource with(String manager, String qemu) {
        return new FakeSource()
                .outputs(
                        "node.facts",
                        section("hostname", "pve1")
                                + section("kernel", "6.8.12-11-pve")
                                + section("os-release", "PRETTY_NAME=\"Debian GNU/Linux\"\n")
                                + section(
                                        "packages",
                                        "pve-manager %s installed\npve-qemu-kvm %s installed\nqemu-server 8.4.4 installed"
                                                .formatted(manager, qemu)));
    }

    @Test
    void sameQemuSeriesPasses() {
        bench(new Versions(), with("8.4.9", "9.2.0-5"), with("8.4.21", "9.2.0-7"))
                .passes("all 2 members have QEMU 9.2")
                .neverPassesUnread();
    }

    @Test
    void memberWithOlderQemuIsReported() {
        bench(new Versions(), with("8.4.21", "9.2.0-7"), with("9.0.3", "10.0.2-4"), with("9.0.3", "10.0.2-4"))
                .failsAs(Severity.LOW, "started with QEMU 10.0 on pve2, pve3 cannot live-migrate to pve1 (9.2)")
                .showing("pve1: Proxmox VE 8.4.21, QEMU 9.2.0-7, qemu-server 8.4.4, kernel 6.8.12-11-pve")
                .advising("on pve1, upgrade");
    }

    @Test
    void unreachableMemberIsUnknownButHidesNoFailure() {
        bench(
                        new Versions(),
                        with("8.4.21", "9.2.0-7"),
                        new FakeSource().unavailable("node.facts", "the probe returned no result"))
                .isUnknown("pve2: the probe returned no result");
        bench(
                        new Versions(),
                        with("8.4.21", "9.2.0-7"),
                        with("9.0.3", "10.0.2-4"),
                        new FakeSource().unavailable("node.facts", "the probe returned no result"))
                .fails("cannot live-migrate to pve1")
                .isTheSameAfter(with("8.4.22", "9.2.1-1"), with("9.0.3", "10.0.2-4"))
                .differsAfter(with("9.0.3", "10.0.2-4"), with("8.4.21", "9.2.0-7"));
    }

    @Test
    void singleMemberIsSkipped() {
        bench(new Versions(), with("8.4.21", "9.2.0-7")).skips("nothing to compare");
    }
}
