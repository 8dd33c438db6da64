package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the probe's script on files in a temporary directory. */
class MigrationFactsTest {

    private static final MigrationFacts OTHER = new MigrationFacts("another CPU", Map.of(), Map.of());

    @TempDir
    private Path root;

    private void write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }

    private MigrationFacts read(String file, String config) throws IOException {
        write("etc/pve/nodes/pve1/" + file, config);
        write("etc/pve/local/" + file, config);
        write(
                "cpuinfo",
                "vendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Xeon\nflags\t\t: pti sse2 avx2\n\nmodel\t: 1\n");
        write("mounts", "/dev/sda1 / ext4 rw 0 0\nudev /dev devtmpfs rw 0 0\nnas:/export /mnt/nas nfs4 rw 0 0\n");
        String script = MigrationFacts.PROBE
                .commands()
                .findFirst()
                .orElseThrow()
                .command()
                .replace("/etc/pve", root + "/etc/pve")
                .replace("/proc/cpuinfo", root + "/cpuinfo")
                .replace("/proc/self/mounts", root + "/mounts");
        Process shell = new ProcessBuilder("/bin/sh", "-c", script).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return MigrationFacts.PROBE
                .read(new FakeSource().outputs("cluster.guest-needs", output))
                .orThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cpu: host                                | true
            cpu: host,hidden=1,flags=+pcid;-hv-evmcs | true
            cpu: cputype=host                        | true
            cpu: flags=+aes,cputype=max              | true
            cpu: custom-gaming                       | true
            cpu: custom-fleet                        | false
            cpu: x86-64-v2-AES,phys-bits=host        | false
            cpu: kvm64~[before]~cpu: host            | false
            name: host                               | false
            """)
    void hostCpuIsRecognized(String config, boolean isHost) throws IOException {
        write(
                "etc/pve/virtual-guest/cpu-models.conf",
                "cpu-model: fleet\n\treported-model Skylake-Server\n\ncpu-model: gaming\n\tflags +aes\n\treported-model host\n");
        MigrationFacts facts = read("qemu-server/100.conf", config.replace('~', '\n') + "\n");
        assertThat(facts.cpu()).isEqualTo("GenuineIntel 6 85 avx2 sse2");
        assertThat(facts.needsOtherCpu("vm:100", OTHER)).isEqualTo(isHost);
        assertThat(facts.needsOtherCpu("vm:100", facts)).isFalse();
    }

    @Test
    void requiredMountsAreListedWithTheirMountPoints() throws IOException {
        MigrationFacts facts = read("lxc/200.conf", """
                mp0: /mnt/nas/my media,mp=/media,shared=1
                mp1: mp=/data,shared=1,volume=/srv/absent
                mp2: tank:subvol-200-disk-1,mp=/var/lib
                lxc.mount.entry: /dev/null dev/example none bind,create=file
                lxc.mount.entry: /dev/dri dev/dri none bind,optional,create=dir
                lxc.mount.entry = /tmp mnt/tmp none bind 0 0
                lxc.mount.entry: tmpfs run/cache tmpfs defaults
                """);
        assertThat(facts.paths())
                .isEqualTo(Map.of("/mnt/nas/my\\040media", "/mnt/nas", "/dev/null", "/dev", "/tmp", "/"));
        assertThat(facts.missingMounts("ct:200", OTHER)).hasSize(4);
        assertThat(facts.missingMounts("ct:200", facts)).containsExactly("/srv/absent");
    }

    @Test
    void startOptionsAndLockAreRead() throws IOException {
        read("qemu-server/9000.conf", "onboot: 1\ntemplate: 1\n");
        read("lxc/200.conf", "onboot: 0\n[PENDING]\nonboot: 1\n");
        MigrationFacts facts =
                read("qemu-server/100.conf", "lock: backup\nonboot: 1\nstartup: order=2,up=30,down=600\n");
        assertThat(facts.startedAtBoot()).containsExactly("vm:100");
        assertThat(facts.lock("vm:100")).contains("backup");
        assertThat(facts.startup("vm:100"))
                .isEqualTo(new StartupOrder(2, Duration.ofSeconds(30), Duration.ofMinutes(10)));
        assertThat(facts.startup("ct:200")).isEqualTo(StartupOrder.NONE);
    }
}
