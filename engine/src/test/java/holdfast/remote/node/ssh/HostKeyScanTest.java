package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner.Endpoint;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.ScannedHostKeys.Absent;
import holdfast.remote.node.ScannedHostKeys.Known;
import holdfast.remote.node.ScannedHostKeys.NotKnown;
import holdfast.remote.node.ScannedHostKeys.Refused;
import holdfast.remote.node.ScannedHostKeys.Shown;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.Timeouts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads the host keys of a real sshd without logging in. */
@Tag("openssh")
@Timeout(60)
class HostKeyScanTest {

    @TempDir
    Path home;

    private OpenSsh ssh;

    @BeforeEach
    void start() throws Exception {
        ssh = new OpenSsh(home);
        OpenSsh.assumeInstalled();
        Files.createDirectories(ssh.path(".ssh"));
        ssh.keygen("host_ed25519", "ed25519");
        ssh.keygen("host_rsa", "rsa");
        ssh.keygen("other_rsa", "rsa");
        ssh.write("authorized_keys", "");
        ssh.start("HostKey " + ssh.path("host_rsa"));
        ssh.write(".ssh/known_hosts", "# nobody");
    }

    @AfterEach
    void stop() {
        if (ssh != null) {
            ssh.close();
        }
    }

    private HostKey key(String name) throws Exception {
        String[] words = ssh.key(name).split(" ");
        return new HostKey(words[0], words[1]);
    }

    private ScannedHostKeys scan(String... types) throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options())) {
            return connector.scanKeys(ssh.target(), OptionalInt.empty(), List.of(types), phase -> {});
        }
    }

    @Test
    void eachKeyTypeIsRequestedSeparatelyWithoutLogin() throws Exception {
        ScannedHostKeys seen = scan("ssh-rsa", "ssh-ed25519", "ecdsa-sha2-nistp256");
        assertThat(seen.keys()).containsEntry("ssh-rsa", new Shown(key("host_rsa"), new NotKnown()));
        assertThat(seen.keys()).containsEntry("ssh-ed25519", new Shown(key("host_ed25519"), new NotKnown()));
        assertThat(seen.keys().get("ecdsa-sha2-nistp256"))
                .isInstanceOfSatisfying(
                        Absent.class, absent -> assertThat(absent.offered()).contains("ssh-ed25519"));
        assertThat(seen.address()).isEqualTo("127.0.0.1:" + ssh.port);
        assertThat(ssh.log()).doesNotContain("Accepted", "Failed", "Invalid user", "authenticating user");
        assertThat(ssh.path(".ssh/known_hosts")).content().isEqualTo("# nobody\n");
    }

    @Test
    void nothingIsAddedToKnownHostsInAnyMode() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options().withHostKeys(HostKeys.ACCEPT_NEW))) {
            connector.scanKeys(ssh.target(), OptionalInt.empty(), List.of("ssh-rsa"), phase -> {});
        }
        assertThat(ssh.path(".ssh/known_hosts")).content().isEqualTo("# nobody\n");
    }

    @Test
    void keysAreComparedWithUserKnownHosts() throws Exception {
        ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("host_ed25519"));
        ScannedHostKeys seen = scan("ssh-rsa", "ssh-ed25519");
        assertThat(seen.keys()).containsEntry("ssh-ed25519", new Shown(key("host_ed25519"), new Known()));
        assertThat(seen.keys())
                .as("a known key of another type is not a conflict")
                .containsEntry("ssh-rsa", new Shown(key("host_rsa"), new NotKnown()));

        ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("other_rsa"));
        assertThat(scan("ssh-rsa").keys().get("ssh-rsa"))
                .isInstanceOfSatisfying(
                        Shown.class,
                        shown -> assertThat(shown.status())
                                .isInstanceOfSatisfying(
                                        Refused.class,
                                        refused -> assertThat(refused.why()).contains("host key changed")));

        ssh.write(".ssh/known_hosts", "@revoked * " + ssh.key("host_rsa"));
        assertThat(scan("ssh-rsa").keys().get("ssh-rsa"))
                .isInstanceOfSatisfying(
                        Shown.class,
                        shown -> assertThat(shown.status())
                                .isInstanceOfSatisfying(
                                        Refused.class,
                                        refused -> assertThat(refused.why()).contains("revoked")));
    }

    @Test
    void unresponsiveHostTimesOut() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                SshConnector connector = SshConnector.of(ssh.options()
                        .withTimeouts(
                                new Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(1), Duration.ofSeconds(2))))) {
            NodeException problem = catchThrowableOfType(
                    NodeException.class,
                    () -> connector.scanKeys(
                            OpenSsh.target("127.0.0.1", unresponsive.getLocalPort()),
                            OptionalInt.empty(),
                            HostKey.TYPES,
                            phase -> {}));
            assertThat(problem.phase()).isEqualTo(Phase.CONNECT);
            assertThat(problem.why()).contains("the SSH key exchange timed out after 1 s");
        }
    }

    @Test
    void sshConfigurationOverridesFallbackPort() throws Exception {
        ssh.write(".ssh/config", """
                Host 192.0.2.12
                  HostName 127.0.0.1
                  Port 2200
                Host 192.0.2.13
                  HostKeyAlias alias
                  ProxyJump gate
                """);
        try (SshConnector connector = SshConnector.of(ssh.options())) {
            assertThat(connector.endpoint(OpenSsh.target("192.0.2.12", 0), OptionalInt.of(2222)))
                    .isEqualTo(new Endpoint("127.0.0.1", 2200, "[127.0.0.1]:2200", false));
            assertThat(connector.endpoint(OpenSsh.target("192.0.2.11", 0), OptionalInt.of(2222)))
                    .isEqualTo(new Endpoint("192.0.2.11", 2222, "[192.0.2.11]:2222", false));
            assertThat(connector.endpoint(OpenSsh.target("192.0.2.11", 0), OptionalInt.empty()))
                    .isEqualTo(new Endpoint("192.0.2.11", 22, "192.0.2.11", false));
            assertThat(connector.endpoint(OpenSsh.target("192.0.2.12", 24), OptionalInt.of(2222)))
                    .as("the command line first")
                    .isEqualTo(new Endpoint("127.0.0.1", 24, "[127.0.0.1]:24", false));
            assertThat(connector.endpoint(OpenSsh.target("192.0.2.13", 0), OptionalInt.empty()))
                    .isEqualTo(new Endpoint("192.0.2.13", 22, "alias", true));
        }
    }

    @Test
    void scansThroughJumpHostReleaseTheirTunnels() throws Exception {
        ssh.keygen(".ssh/id_ed25519", "ed25519");
        ssh.authorize(".ssh/id_ed25519.pub");
        ssh.write(".ssh/config", """
                Host inner
                  HostName 127.0.0.1
                  Port %1$d
                  HostKeyAlias inner
                  ProxyJump gate
                Host gate
                  HostName 127.0.0.1
                  Port %1$d
                  HostKeyAlias gate
                """.formatted(ssh.port));
        ssh.write(".ssh/known_hosts", "gate " + ssh.key("host_ed25519"));
        try (SshConnector connector = SshConnector.of(ssh.options())) {
            // More scans than one jump host has tunnels, so each tunnel must be released.
            for (int i = 0; i < TunnelLimiter.MIN_LIMIT + 3; i++) {
                ScannedHostKeys seen = connector.scanKeys(
                        OpenSsh.target("inner", 0), OptionalInt.empty(), List.of("ssh-rsa"), phase -> {});
                assertThat(seen.keys()).containsEntry("ssh-rsa", new Shown(key("host_rsa"), new NotKnown()));
            }
        }
    }
}
