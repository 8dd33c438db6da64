package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.forward.AcceptAllForwardingFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code init} behind a jump host that only the first user's SSH configuration names. */
@Tag("integration")
@SuppressWarnings("NullAway.Init")
final class InitRouteTest {

    private static final String SCAN = "scan --checks sshd.max-auth-tries";

    @TempDir
    private Path home;

    private SimulatedCluster cluster;
    private SshServer jumpHost;
    private String jumpKeyLine;
    private final List<String> jumpUsers = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws IOException {
        cluster = SimulatedCluster.start(2);
        KeyPair key = SimulatedNode.newKey();
        jumpHost = SshServer.setUpDefaultServer();
        jumpHost.setHost("127.0.0.1");
        jumpHost.setKeyPairProvider(KeyPairProvider.wrap(key));
        jumpHost.setPublickeyAuthenticator((user, _, _) -> jumpUsers.add(user) && user.matches("anna|ben"));
        jumpHost.setForwardingFilter(AcceptAllForwardingFilter.INSTANCE);
        jumpHost.start();
        jumpKeyLine = "[127.0.0.1]:%d %s".formatted(jumpHost.getPort(), PublicKeyEntry.toString(key.getPublic()));

        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.copy(cluster.directory().resolve("id_ed25519"), home.resolve("key"), StandardCopyOption.COPY_ATTRIBUTES);
        write("known_hosts", cluster.node(1).knownHostsLine() + "\n" + jumpKeyLine + "\n");
        // Simulated members have ports instead of addresses, which the blocks of the cluster's own file supply.
        String members = Files.readString(cluster.sshConfig()).replaceFirst("(?s)Host \\*.*", "");
        write("ssh_config", """
                Host site-first
                    HostName 127.0.0.1
                    Port %d
                    ProxyJump site-jump
                    IdentityFile %s/key
                Host site-jump
                    HostName 127.0.0.1
                    Port %d
                    User anna
                    IdentityFile %2$s/key
                %sHost *
                    IdentityAgent none
                    UserKnownHostsFile %2$s/known_hosts
                """.formatted(cluster.node(1).port(), home, jumpHost.getPort(), members));
        write("colleague_config", "IdentityFile %s/key\nUserKnownHostsFile %1$s/empty\n".formatted(home));
    }

    @AfterEach
    void stop() throws IOException {
        jumpHost.close();
        cluster.close();
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(home.resolve(name), text);
    }

    private String run(int code, String before, String line) throws IOException, InterruptedException {
        Launched run = Launched.in(home, "chgrp $(id -g) known_hosts; " + before, line.split(" "));
        assertThat(run.code()).as(run.output()).isEqualTo(code);
        return run.output();
    }

    private String init(String more) throws IOException, InterruptedException {
        return run(
                0, "", "init %s --yes --trust -F %s/ssh_config --known-hosts %2$s/known_hosts".formatted(more, home));
    }

    private String route() {
        return "127.0.0.1:" + jumpHost.getPort();
    }

    @Test
    void routeAndKeyAreSharedAndTheLoginStaysPersonal() throws Exception {
        assertThat(init("root@site-first -d site")).contains("through the jump host " + route());

        assertThat(home.resolve("site/fleet.yml"))
                .content()
                .containsOnlyOnce("ansible_ssh_common_args: '-o ProxyJump=%s'".formatted(route()))
                .doesNotContain("site-jump", "anna", "ansible_host: site-first", "/key");
        assertThat(home.resolve("site/fleet.known_hosts")).content().contains(jumpKeyLine);
        assertThat(home.resolve("site/holdfast.yml")).content().doesNotContain("proxy_jump", "private_key");
        assertThat(home.resolve("site/holdfast.local.yml")).content().contains(route() + "=site-jump", home + "/key");
        run(0, "cd site; ", SCAN);
        assertThat(jumpUsers).containsOnly("anna");

        Files.delete(home.resolve("site/holdfast.local.yml"));
        String asColleague = SCAN + " -F %s/colleague_config".formatted(home);
        assertThat(run(3, "cd site; ", asColleague).replaceAll("\\s+", " "))
                .contains("HOLDFAST_PROXY_JUMP to %1$s=USER@%1$s".formatted(route()));
        jumpUsers.clear();
        run(0, "cd site; export HOLDFAST_PROXY_JUMP=%1$s=ben@%1$s; ".formatted(route()), asColleague);
        assertThat(jumpUsers).containsOnly("ben");
        jumpUsers.clear();
        run(0, "cd site; ", asColleague + " --proxy-jump none");
        assertThat(jumpUsers).isEmpty();
    }

    @Test
    void unreachableMemberIsReportedBeforeThePolicyAndNotifiesNoChannel() throws Exception {
        cluster.node(2).close();

        String output = run(
                3,
                "export HOLDFAST_NOTIFY=\"command=cat >$HOME/notified\"; ",
                "init root@site-first --yes --trust -F %s/ssh_config --known-hosts %1$s/known_hosts".formatted(home));

        assertThat(output).containsSubsequence("warning: pve2 cannot be reached", "wrote policy.yml");
        assertThat(home.resolve("notified")).doesNotExist();
    }

    @Test
    void existingInventoryIsLeftUnchangedAndThePrintedLinesCompleteIt() throws Exception {
        String inventory = "all:\n  hosts:\n    site-first:\n      ansible_user: root\n";
        write("hosts.yml", inventory);

        String output = init("-i hosts.yml -l all");

        assertThat(home.resolve("hosts.yml")).hasContent(inventory);
        assertThat(output).contains("  " + jumpKeyLine + "\n");
        String added =
                output.lines().filter(line -> line.startsWith("  ansible_")).collect(Collectors.joining("\n"));
        write("hosts.yml", inventory + added.indent(4));
        Files.delete(home.resolve("holdfast.local.yml"));
        write("empty", cluster.node(1).knownHostsLine() + "\n" + jumpKeyLine + "\n");
        jumpUsers.clear();
        run(0, "", SCAN + " -F colleague_config --proxy-jump %s=ben@%1$s".formatted(route()));
        assertThat(jumpUsers).containsOnly("ben");
    }
}
