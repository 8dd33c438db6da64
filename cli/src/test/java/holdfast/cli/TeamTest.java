package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second user works in a copy of the shared files of a project. Each command runs as its own process. */
@Tag("integration")
final class TeamTest {

    private static final List<String> SHARED =
            List.of(".gitignore", "fleet.known_hosts", "fleet.yml", "holdfast.yml", "policy.yml");

    @TempDir
    private Path directory;

    private static String run(Path home, int code, String line) throws IOException, InterruptedException {
        Launched run = Launched.in(home, "cd fleet; ", line.split(" "));
        assertThat(run.code()).as(run.output()).isEqualTo(code);
        return run.output();
    }

    /** Creates a home directory with a login key, and no host key. */
    private Path home(String user, SimulatedCluster cluster) throws IOException {
        Path home = directory.resolve(user);
        Files.createDirectories(home.resolve("fleet"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.copy(cluster.directory().resolve("id_ed25519"), home.resolve("key"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(
                home.resolve("ssh_config"),
                "IdentityFile %1$s/key\nUserKnownHostsFile %1$s/known_hosts\nIdentityAgent none\n".formatted(home));
        return home;
    }

    @Test
    void cloneNeedsOnlyTrustAndALoginName() throws IOException, InterruptedException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            Path ann = home("ann", cluster);
            Path bob = home("bob", cluster);
            Files.writeString(ann.resolve("known_hosts"), cluster.node(1).knownHostsLine() + "\n");
            run(
                    ann,
                    0,
                    "init ops@127.0.0.1:%d -b -F ../ssh_config --known-hosts ../known_hosts --yes --trust"
                            .formatted(cluster.node(1).port()));
            for (String file : SHARED) {
                String text = Files.readString(ann.resolve("fleet/" + file));
                assertThat(text.replace("ops@example.com", "")).as(file).doesNotContain(ann.toString(), "ops");
                Files.writeString(bob.resolve("fleet/" + file), text);
            }
            String scan = "scan -F ../ssh_config --checks time.synchronized";

            run(bob, 0, "config --user ops");
            run(bob, 3, scan);
            run(bob, 0, "config --trust");
            run(bob, 0, scan);
            String series =
                    Files.readString(ann.resolve("fleet/holdfast.yml")).replaceFirst("(?s).*series: (\\S+).*", "$1");
            assertThat(run(bob, 0, "history --format json")).contains(series);
            assertThat(bob.resolve("known_hosts")).doesNotExist();

            // The user's key for this address is that of another project's node.
            Files.writeString(
                    bob.resolve("known_hosts"),
                    "[127.0.0.1]:%d ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAANvLI4TGykabf83gXlLfG839noGc+YXDl9TEUkrvvw\n"
                            .formatted(cluster.node(1).port()));
            run(bob, 0, scan);
        }
    }
}
