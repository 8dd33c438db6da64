package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An administrator account whose key is restricted in root's file. */
@Tag("integration")
final class RestrictedKeyTest {

    private static final String ROOT_KEYS = "/root/.ssh/authorized_keys";
    private static final String ADMIN_KEYS = "/home/admin/.ssh/authorized_keys";
    private static final String FROM = "from=\"127.0.0.1,2001:db8::/64\",no-agent-forwarding ";

    private final SimulatedCluster cluster = SimulatedCluster.start(1);
    private final SimulatedNode node = cluster.node(1);
    private final String key = AdminAccountFixTest.loginKey(cluster);

    @TempDir
    private Path directory;

    RestrictedKeyTest() throws IOException {}

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void listKeys(String... lines) throws IOException {
        Files.writeString(
                directory.resolve("policy.yml"),
                "host:\n  admins:\n    - name: admin\n      keys: ['%s']\n".formatted(String.join("', '", lines)));
    }

    private String run(int code, String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--checks=host.admin-account", "--policy=" + directory.resolve("policy.yml")));
        words.addAll(List.of(
                "-i", cluster.inventory().toString(), "-F", cluster.sshConfig().toString()));
        Invocation run = Program.of(cluster).run(words);
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return (run.out() + run.err()).replaceAll("\\s+", " ");
    }

    @Test
    void newAccountGetsEveryLineOfTheKeyAndNeverFewerRestrictions() throws IOException {
        String other = "restrict,from=\"192.0.2.7\" " + key;
        node.file(ROOT_KEYS, "environment=\"PASSWORD=hunter2,x y\"," + FROM + key + "\n" + other + "\n");
        listKeys(key);

        assertThat(run(1, "fix", "--yes"))
                .contains("fewer restrictions", "2001:db8::/64")
                .doesNotContain("hunter2");
        assertThat(node.has("/home/admin")).isFalse();

        listKeys(FROM + key, other);
        run(0, "fix", "--yes");
        assertThat(node.read(ADMIN_KEYS).lines()).containsExactly(FROM + key, other);
        assertThat(run(0, "fix", "--yes")).contains("nothing to change");
    }

    @Test
    void keyWithForcedCommandIsNotInstalled() throws IOException {
        node.file(ROOT_KEYS, "command=\"backup --password=hunter2, \\\"a\\\"\" " + key + "\n");
        listKeys(key);

        assertThat(run(1, "fix", "--yes")).contains("forced command").doesNotContain("hunter2");

        assertThat(node.has("/home/admin")).isFalse();
    }

    @Test
    void widerKeyOfExistingAccountIsReportedAndNotNarrowed() throws IOException {
        listKeys(key);
        run(0, "fix", "--yes");
        node.file(ROOT_KEYS, FROM + key + "\n");

        assertThat(run(1, "scan", "-v")).contains("too few restrictions", "unrestricted_keys");
        listKeys(FROM + key);
        run(1, "fix", "--yes");
        assertThat(node.read(ADMIN_KEYS)).isEqualTo(key + "\n");

        node.file(ADMIN_KEYS, "restrict,from=\"127.0.0.1\" " + key + "\n");
        run(0, "scan");

        node.file(ADMIN_KEYS, key + "\n");
        Path policy = directory.resolve("policy.yml");
        Files.writeString(policy, Files.readString(policy) + "  unrestricted_keys: [host.admins]\n");
        run(0, "scan");
    }

    @Test
    void colleaguesKeyMayExcludeTheController() throws IOException {
        String colleague =
                "from=\"192.0.2.7\" ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAANvLI4TGykabf83gXlLfG839noGc+YXDl9TEUkrvvw";
        listKeys(key);
        Path policy = directory.resolve("policy.yml");
        Files.writeString(
                policy, Files.readString(policy) + "    - { name: bob, keys: ['%s'] }\n".formatted(colleague));

        run(0, "fix", "--yes");

        assertThat(node.read("/home/bob/.ssh/authorized_keys")).isEqualTo(colleague + "\n");
    }
}
