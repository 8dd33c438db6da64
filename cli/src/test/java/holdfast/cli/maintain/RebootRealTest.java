package holdfast.cli.maintain;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.process.Subprocess;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.remote.probe.ScriptFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real reboot, of a QEMU guest in software emulation. */
@Tag("containers")
@Tag("qemu")
@Tag("exhaustive")
class RebootRealTest {

    @TempDir
    private Path directory;

    @Test
    void nodeIsUpgradedAndRebootedOnce() throws Exception {
        assertThat(shell(Path.of("../lab/image/vm").toAbsolutePath() + " . 2>&1", "")
                        .exitStatus())
                .isZero();
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Files.writeString(
                directory.resolve("known_hosts"),
                "[127.0.0.1]:%d %s".formatted(port, Files.readString(directory.resolve("hostkey.pub"))));
        Path config = Files.writeString(directory.resolve("ssh_config"), """
                Host vm
                  HostName 127.0.0.1
                  Port %d
                  User root
                  IdentityFile %2$s/key
                  UserKnownHostsFile %2$s/known_hosts
                  IdentityAgent none
                  ConnectTimeout 30
                """.formatted(port, directory));
        ProcessBuilder qemu = new ProcessBuilder("sh", "-c", """
                exec qemu-system-x86_64 -accel tcg -m 1024 -display none -serial file:console.log -kernel vmlinuz -initrd initrd \\
                  -append 'console=ttyS0 net.ifnames=0 rw quiet' -drive file=disk.raw,format=raw,if=virtio \\
                  -netdev user,id=n,restrict=on,hostfwd=tcp:127.0.0.1:%d-:22 -device virtio-net-pci,netdev=n,romfile=
                """.formatted(port)).directory(directory.toFile());
        try (Subprocess guest = Subprocess.start(qemu)) {
            Subprocess.Capture errors = guest.captureErrors();
            assertThat(shell(
                                    "for i in $(seq 100); do ssh -F ssh_config vm 'systemctl is-system-running --wait; true' && exit; sleep 3; done; false",
                                    "")
                            .exitStatus())
                    .as(errors.text())
                    .isZero();
            String bootId = onGuest(
                    ScriptFile.beside(RebootRealTest.class, "publish.sh")
                            + "install_example; publish example 2 '' 'touch /run/reboot-required'; cat /proc/sys/kernel/random/boot_id");
            // The emulated guest is slow, and other tests load the machine.
            String[] maintain = {
                "maintain", "-i", "vm,", "-F" + config, "--upgrade", "--reboot=if-needed", "--yes", "--time-factor=5"
            };

            Invocation first = Program.in(directory.resolve("state")).run(maintain);

            assertThat(first.code()).as(first.out() + first.err()).isZero();
            assertThat(first.out()).contains("example");
            assertThat(onGuest("cat /proc/sys/kernel/random/boot_id")).isNotEqualTo(bootId);
            String rebooted = onGuest("cat /proc/sys/kernel/random/boot_id");
            assertThat(first.program().run(maintain).code()).isZero();
            assertThat(onGuest("cat /proc/sys/kernel/random/boot_id")).isEqualTo(rebooted);
        }
    }

    private String onGuest(String script) throws Exception {
        Subprocess.Result result = shell("ssh -F ssh_config vm sh", script);
        assertThat(result.exitStatus())
                .as(new String(result.errors(), StandardCharsets.UTF_8))
                .isZero();
        return new String(result.output(), StandardCharsets.UTF_8);
    }

    private Subprocess.Result shell(String command, String input) throws Exception {
        Path file = Files.writeString(directory.resolve("input"), input);
        return Subprocess.run(
                new ProcessBuilder("sh", "-c", command)
                        .directory(directory.toFile())
                        .redirectInput(file.toFile()),
                Duration.ofMinutes(15),
                1 << 20,
                1 << 20);
    }
}
