package holdfast.checks.host;

import static holdfast.checks.LibraryChecks.purposes;
import static holdfast.checks.LibraryChecks.remedy;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.audit.checkfile.DataCheck;
import holdfast.checks.LibraryChecks;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MicrocodeTest {

    private static final String INTEL = "GenuineIntel physical\n";
    private static final DataCheck CONDITIONS = LibraryChecks.hse("microcode");

    @TempDir
    private Path root;

    private List<Change> preparation = List.of();

    private Microcode check() {
        return new Microcode((Check.OfNode<?>) CONDITIONS.check(), Probe.constant(preparation));
    }

    private FakeSource node(StartupNode startup, String cpu, String installed) {
        ScriptNode node = new ScriptNode(root)
                .program("dpkg-query", "printf '%s\\tinstalled\\tinstall\\t1\\t\\t\\t\\t,\\n' " + installed);
        ProbeCommand packages = FactBench.commands(CONDITIONS, FactBench.POLICY).getFirst();
        return startup.source().outputs("host.cpu", cpu).gives(packages.name(), node.run(packages));
    }

    private Verdict scan(String cpu, String installed) {
        return Evaluator.node(check(), node(new StartupNode(), cpu, installed), FactBench.POLICY);
    }

    private static StartupNode unbootable() {
        return new StartupNode().service("pve-cluster", "active", "masked");
    }

    @Test
    void onlyThePackageOfTheVendorCounts() {
        assertThat(scan(INTEL, "intel-microcode")).isInstanceOf(Verdict.Pass.class);
        assertThat(scan("AuthenticAMD physical\n", "amd64-microcode")).isInstanceOf(Verdict.Pass.class);
        assertThat(purposes(remedy(scan(INTEL, "amd64-microcode")))).containsExactly("install intel-microcode");
        assertThat(purposes(remedy(scan("AuthenticAMD physical\n", "bash"))))
                .containsExactly("install amd64-microcode");
    }

    @Test
    void failureWithoutAnyPackageKeepsItsFingerprint() {
        FakeSource node = node(new StartupNode(), INTEL, "bash");
        assertThat(((Verdict.Fail) Evaluator.node(check(), node, FactBench.POLICY)).identity())
                .isEqualTo(((Verdict.Fail) FactBench.evaluate(CONDITIONS, node, FactBench.POLICY)).identity());
    }

    @Test
    void virtualMachineIsSkippedAndAnotherCpuIsUnknown() {
        assertThat(scan("GenuineIntel virtual\n", "bash")).isInstanceOf(Verdict.NotApplicable.class);
        assertThat(scan("ARM physical\n", "bash")).isInstanceOf(Verdict.NotApplicable.class);
        assertThat(scan("HygonGenuine physical\n", "amd64-microcode")).isInstanceOf(Verdict.Unknown.class);
        assertThat(scan("", "intel-microcode")).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void componentIsEnabledBeforeTheInstallation() {
        preparation = List.of(new Change.Run("true", "update the lists", "", List.of(), Duration.ofSeconds(1)));
        assertThat(purposes(remedy(scan(INTEL, "bash"))))
                .containsExactly("update the lists", "install intel-microcode");
    }

    @Test
    void nodeMustBeAbleToBootBeforeAndAfterTheFix() {
        Verdict before = Evaluator.node(check(), node(unbootable(), INTEL, "bash"), FactBench.POLICY);
        assertThat(((Remedy.Refused) remedy(before)).why()).contains("host.boots", "pve-cluster.service");

        FakeSource after = node(unbootable(), INTEL, "intel-microcode");
        assertThat(Evaluator.node(check(), after, FactBench.POLICY)).isInstanceOf(Verdict.Pass.class);
        assertThat(Evaluator.fixed(check(), after, FactBench.POLICY)).isInstanceOf(Verdict.Fail.class);
    }

    /** Runs the test of the free space on a node with one boot partition, which is already mounted. */
    private Output space(int partitionFree, String copy) {
        ScriptNode node = new ScriptNode(root)
                .file("/boot/initrd.img-6.8", "new")
                .file("/esp/EFI/proxmox/6.8/initrd.img-6.8", copy)
                .file("/etc/kernel/proxmox-boot-uuids", "1111-AAAA\n")
                .file("/dev/disk/by-uuid/1111-AAAA", "")
                .program("findmnt", "echo @ROOT@/esp")
                .program(
                        "df",
                        "echo; case $4 in */esp) echo x 1 1 %d ;; *) echo x 1 1 900 ;; esac".formatted(partitionFree));
        String script = ScriptFile.beside(Microcode.class, "boot-space.sh")
                .replaceAll("(?<=[ <=])/(?=boot|etc|dev)", root + "/");
        return node.run(new ProbeCommand("test", "set -- 1 40\n" + script, Duration.ofSeconds(20)));
    }

    @Test
    void eachBootPartitionNeedsSpaceAndCurrentCopies() {
        assertThat(space(40, "new").exit()).isZero();
        assertThat(space(39, "new").stdout()).contains("1111-AAAA has 39 MB free");
        assertThat(space(40, "old").stdout()).contains("1111-AAAA has an outdated or incomplete copy");
    }
}
