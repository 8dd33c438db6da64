package holdfast.operation.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ScriptFile;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The output was recorded on Proxmox VE 9.1 with test packages. Kernel 6.14.11-4-pve was pinned. */
class SimulationTest {

    private static final String OUTPUT = ScriptFile.beside(SimulationTest.class, "simulation-removals.txt");
    private static final Kernels KERNELS = new Kernels("6.17.2-1-pve", Optional.of("6.17.4-1-pve"));

    @Test
    void onlyOldKernelsAndReplacedPackagesAreExempt() {
        assertThat(Simulation.parse(OUTPUT, KERNELS).removals())
                .containsExactlyInAnyOrder(
                        "zfs-events",
                        "timed",
                        "proxmox-kernel-6.14.11-4-pve-signed",
                        "proxmox-kernel-6.17.2-1-pve-signed",
                        "proxmox-kernel-6.17.4-1-pve-signed");
    }

    @Test
    void noKernelIsExemptIfNextOneIsUnknown() {
        assertThat(Simulation.parse(OUTPUT, new Kernels("6.17.2-1-pve", Optional.empty()))
                        .removals())
                .contains("proxmox-kernel-6.14.8-2-pve-signed");
    }

    @Test
    void successorMustComeFromSameSource() {
        assertThat(Simulation.parse(OUTPUT.replace("Source: zfs-linux (", "Source: other ("), KERNELS)
                        .removals())
                .contains("libzfs4linux");
    }

    @Test
    void keptBackAndUnfinishedPackagesAreListed() {
        Simulation simulation = Simulation.parse(OUTPUT, KERNELS);
        assertThat(simulation.keptBack()).containsExactly("held");
        assertThat(simulation.changes())
                .filteredOn(PackageChange::isUnfinished)
                .containsExactly(new PackageChange("broken", "1", "1"));
    }
}
