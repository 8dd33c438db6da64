package holdfast.operation.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the probe's script on the configuration and the links of a node with a bond, VLANs and a bridge without ports. */
class InterfacesProbeTest {

    private static final String LINKS = ScriptFile.beside(InterfacesProbeTest.class, "ip-link.txt");

    @TempDir
    private Path root;

    private Set<String> working(String links) throws IOException {
        return rows(SshOperations.INTERFACES, "maintenance.interfaces", links);
    }

    private Set<String> rows(Probe<Set<String>> probe, String name, String links) throws IOException {
        Files.writeString(root.resolve("interfaces"), "source interfaces.d/*\n");
        Files.writeString(
                Files.createDirectories(root.resolve("interfaces.d")).resolve("guests"),
                ScriptFile.beside(InterfacesProbeTest.class, "interfaces.txt"));
        for (int bridge = 1; bridge <= 4; bridge++) {
            Files.createDirectories(root.resolve("vmbr" + bridge).resolve("bridge"));
        }
        String script = probe.commands()
                .findFirst()
                .orElseThrow()
                .command()
                .replace("/etc/network", root.toString())
                .replace("/sys/class/net", root.toString())
                .replace(
                        "\"ip\", \"-o\", \"link\"",
                        "\"cat\", \"%s\"".formatted(Files.writeString(root.resolve("links"), links)));
        Process shell = new ProcessBuilder("/bin/sh", "-c", script).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return probe.read(new FakeSource().outputs(name, output)).orThrow();
    }

    @Test
    void portsOfGuestsNeedBothEndsUp() throws IOException {
        assertThat(rows(SshOperations.PORTS, "maintenance.ports", LINKS)).contains("veth100i0 vmbr3", "bond0 vmbr1");
        assertThat(rows(
                        SshOperations.PORTS,
                        "maintenance.ports",
                        LINKS.replace("vmbr3: <BROADCAST,MULTICAST,UP,", "vmbr3: <")))
                .doesNotContain("veth100i0 vmbr3");
    }

    @Test
    void portsBondMembersAndCarriersAreListed() throws IOException {
        assertThat(working(LINKS))
                .contains(
                        "port bond0 vmbr1",
                        "port eno2 bond0",
                        "carrier eno2",
                        "up vmbr1.10",
                        "carrier eno5",
                        "port eno5.20 vmbr4");
    }

    @Test
    void guestsSpareCardsAndCarriersOfBridgesAreNotListed() throws IOException {
        assertThat(working(LINKS))
                .contains("up vmbr3")
                .noneMatch(row -> row.matches(".*(?:veth100i0|eno4|eth0|carrier vmbr).*"));
    }

    @Test
    void renameIsNoChangeIfConfigurationUsesAlternativeName() throws IOException {
        assertThat(working(LINKS.replace("eno3", "nic0")))
                .contains("port enp3s0 vmbr2")
                .isEqualTo(working(LINKS));
        assertThat(working(LINKS.replace("eno2", "nic0"))).doesNotContain("port eno2 bond0");
    }
}
