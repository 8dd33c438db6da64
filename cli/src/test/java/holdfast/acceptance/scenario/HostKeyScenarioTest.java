package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import holdfast.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The project's host keys decide which machine holdfast talks to. */
@Tag("exhaustive")
final class HostKeyScenarioTest extends Scenario {

    private static final String PROJECT_KEYS = "project/fleet.known_hosts";
    private static final String OWN_KEYS = "known_hosts";
    private static final String CHECK = "--checks=sshd.max-auth-tries";

    private String ownKeys = "";

    @BeforeEach
    void createProject() {
        ownKeys = cluster.workspace().read(OWN_KEYS);
        holdfast.init();
    }

    @AfterEach
    void restoreOwnKeys() {
        cluster.workspace().write(OWN_KEYS, ownKeys);
    }

    @Test
    void onlyTheProjectsHostKeyIdentifiesANode() {
        Node node = cluster.last();
        String projectKeys = holdfast.files().read(PROJECT_KEYS);
        String otherKey = holdfast.files().createKey("other");

        holdfast.files().write(PROJECT_KEYS, withKey(projectKeys, node, otherKey));
        assertRefused(holdfast.expect(3, "scan", CHECK));
        assertRefused(holdfast.expect(3, "fix", "--check", CHECK, "--limit", node.name()));

        holdfast.files().write(PROJECT_KEYS, projectKeys);
        cluster.workspace().write(OWN_KEYS, withKey(ownKeys, node, otherKey));
        assertThat(holdfast.run("scan", CHECK).code()).isIn(0, 1);
    }

    @Test
    void printedCommandRecordsTheKeyOfAReinstalledNode() {
        cluster.assumeMembers(2);
        Node node = cluster.last();
        replaceHostKeys(node);
        String fingerprint = node.sh("ssh-keygen -lf /etc/ssh/ssh_host_rsa_key.pub | cut -d ' ' -f 2")
                .strip();
        Invocation refused = holdfast.expect(3, "scan", CHECK);
        assertRefused(refused);
        List<String> sync = new ArrayList<>(printedSync(refused));
        sync.add("--yes");

        Invocation unconfirmed = holdfast.runOffline(sync.toArray(String[]::new));
        assertThat(unconfirmed.code()).as(unconfirmed.out() + unconfirmed.err()).isEqualTo(1);
        assertThat(unconfirmed.out()).contains(cluster.first().name(), fingerprint);
        sync.addAll(List.of("--fingerprint", fingerprint));
        Invocation confirmed = holdfast.runOffline(sync.toArray(String[]::new));

        assertThat(confirmed.code()).as(confirmed.out() + confirmed.err()).isZero();
        assertThat(holdfast.run("scan", CHECK).code()).isIn(0, 1);
    }

    private void replaceHostKeys(Node node) {
        String keyFiles = node.sh("ls /etc/ssh/ssh_host_*_key /etc/ssh/ssh_host_*_key.pub");
        cleanUp.restore(node, "systemctl reload ssh", keyFiles.lines().toArray(String[]::new));
        cleanUp.restore(node, "", "/etc/pve/nodes/%s/ssh_known_hosts".formatted(node.name()));
        node.sh("rm /etc/ssh/ssh_host_*_key* && ssh-keygen -A && systemctl reload ssh && pvecm updatecerts");
    }

    private static void assertRefused(Invocation run) {
        assertThat(run.out() + run.err()).contains("fleet.known_hosts", "inventory sync");
    }

    private static List<String> printedSync(Invocation run) {
        String output = run.out() + run.err();
        String command = output.substring(output.indexOf("inventory sync"));
        return Shell.words(command.lines().findFirst().orElseThrow());
    }

    /** Returns a known_hosts file in which the node has only this key. */
    private static String withKey(String knownHosts, Node node, String key) {
        String name = node.port() == 22 ? node.address() : "[%s]:%d".formatted(node.address(), node.port());
        String others =
                knownHosts.lines().filter(line -> !line.startsWith(name + " ")).collect(Collectors.joining("\n"));
        return "%s\n%s %s\n".formatted(others, name, key);
    }
}
