package holdfast.operation.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.session.Controller;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StatusProbeTest {

    @TempDir
    private Path directory;

    /** Runs the probe's script on this machine, with a temporary directory for the guests and without systemd. */
    private NodeStatus status(Controller controller) throws Exception {
        String script = StatusProbe.of(controller)
                .commands()
                .findFirst()
                .orElseThrow()
                .command()
                .replace("/etc/pve/local", directory.toString())
                .replace("test -d /etc/pve", "false");
        Process shell = new ProcessBuilder("/bin/sh", "-c", "systemctl() { [ $1 != is-active ]; }\n" + script).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return StatusProbe.status(
                Sections.parse(output.replace(directory.toString(), "/etc/pve/local")),
                Reading.unknown("not needed"),
                controller);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void controllerIsRecognizedAsNodeOrGuest() throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("lxc")).resolve("200.conf"),
                "net0: name=eth0,hwaddr=BC:24:11:00:02:0A\n");
        Files.writeString(
                Files.createDirectory(directory.resolve("qemu-server")).resolve("100.conf"),
                "net0: virtio=BC:24:11:00:01:00\n");

        assertThat(status(Controller.local()).isController()).isTrue();
        NodeStatus fromGuest =
                status(new Controller("admin", "other", List.of("02:00:00:00:00:01", "bc:24:11:00:02:0a"), List.of()));
        assertThat(fromGuest.isController()).isFalse();
        assertThat(fromGuest.controllerGuests()).containsExactly("ct:200");
        assertThat(status(new Controller("admin", "other", List.of(), List.of()))
                        .controllerGuests())
                .isEmpty();
    }
}
