package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Connection;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ProjectKeyFile;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.ProjectKeys;
import holdfast.remote.node.ssh.config.SshOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A project's host keys against a real sshd. The server has the keys {@code ED} and {@code RSA}, and a certificate for
 * {@code ED} from {@code CA}. {@code OTHER} and {@code ECDSA} are keys of another machine.
 */
@Tag("openssh")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class PinsTest {

    private OpenSsh ssh;

    @BeforeAll
    void start(@TempDir Path home) throws Exception {
        ssh = OpenSsh.started(home);
        ssh.keygen("rsa", "rsa");
        ssh.keygen("ecdsa", "ecdsa");
        ssh.keygen("other", "ed25519");
        ssh.keygen("ca", "ed25519");
        List<String> sign = new ArrayList<>(List.of("ssh-keygen", "-q", "-h", "-I", "pve1", "-n", "127.0.0.1"));
        sign.addAll(List.of("-s", home + "/ca", home + "/host_ed25519.pub"));
        ssh.run(sign);
        ssh.start("HostKey " + ssh.path("rsa"), "HostCertificate " + ssh.path("host_ed25519-cert.pub"));
    }

    @AfterAll
    void stop() {
        if (ssh != null) {
            ssh.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # project                     | user                     | ssh_config                    | trusted | untrusted
            HOST OTHER                    | HOST ED                  |                               | changed | changed
            HOST OTHER                    | HOST RSA                 |                               | changed | changed
            HOST ECDSA                    | HOST ED                  |                               | changed | changed
            HOST OTHER                    | ''                       |                               | changed | changed
            HASHED OTHER                  | HOST ED                  |                               | changed | changed
            127.0.0.1 OTHER               | HOST ED                  |                               | changed | changed
            HOST OTHER                    | mine ED                  | HostKeyAlias mine             | changed | changed
            ours OTHER                    | ours ED                  | HostKeyAlias ours             | changed | changed
            HOST OTHER                    | @cert-authority * CA     |                               | changed | changed
            @cert-authority * OTHER       | @cert-authority * CA     |                               | changed | changed
            @cert-authority * OTHER       | HOST ED                  |                               | changed | changed
            HOST ED                       | HOST OTHER               |                               | login   | changed
            HOST RSA                      | HOST OTHER               |                               | login   | changed
            HOST ED                       | ''                       |                               | login   | refused
            HASHED RSA                    | ''                       |                               | login   | refused
            @cert-authority * CA          | HOST OTHER               |                               | login   | changed
            HOST RSA                      | HOST ED                  |                               | login   | login
            HOST OTHER;HOST RSA;HOST ED   | HOST ED                  |                               | login   | login
            HOST ECDSA;HOST RSA           | HOST ED                  |                               | login   | login
            HOST RSA                      | @cert-authority * CA     |                               | login   | login
            @cert-authority * CA          | HOST RSA                 |                               | login   | login
            127.0.0.1 OTHER;HOST ED       | HOST ED                  |                               | login   | login
            HOST OTHER;ours ED            | ours ED                  | HostKeyAlias ours             | login   | login
            elsewhere OTHER               | HOST ED                  |                               | login   | login
            HOST RSA                      | HOST ED                  | HostKeyAlgorithms ssh-ed25519 | login   | login
            HOST RSA                      | ''                       | HostKeyAlgorithms ssh-ed25519 | changed | refused
            HOST RSA                      | HOST RSA                 | HostKeyAlgorithms ^ssh-ed25519| login   | login
            HOST ED                       | HOST ED;@revoked * ED    |                               | refused | refused
            HOST ED;@revoked HOST ED      | HOST ED                  |                               | refused | refused
            @revoked * ED                 | HOST ED                  |                               | refused | refused
            HOST RSA;@revoked * RSA       | HOST ED                  |                               | refused | refused
            @cert-authority * CA          | HOST ED;@revoked * CA    |                               | refused | refused
            HOST ED                       | HOST ED                  | RevokedHostKeys ~/host_ed25519.pub | refused | refused
            """)
    void projectDecidesWhichMachineIsAccepted(String project, String user, String config, String trusted, String other)
            throws Exception {
        write(project, user, config == null ? "" : config);

        assertThat(outcome(options(true), ssh.target())).as("trusted").isEqualTo(trusted);
        assertThat(outcome(options(false), ssh.target())).as("untrusted").isEqualTo(other);
    }

    @Test
    void adviceForANodeIsTheSyncAndNeverTheRemovalOfTheProjectsKey() throws Exception {
        write("HOST OTHER", "HOST ED", "");

        assertThat(failure(options(true), ssh.target()).orElseThrow().why())
                .endsWith(": holdfast inventory sync")
                .doesNotContain("ssh-keygen");
    }

    @Test
    void acceptNewStoresOnlyAKeyThatTheProjectHas() throws Exception {
        SshOptions acceptNew = options(false).withHostKeys(HostKeys.ACCEPT_NEW);
        write("HOST OTHER", "", "");
        assertThat(outcome(acceptNew, ssh.target())).isEqualTo("changed");
        assertThat(ssh.path(".ssh/known_hosts")).content().isBlank();

        write("HOST RSA", "", "");
        assertThat(outcome(acceptNew, ssh.target())).isEqualTo("login");
        assertThat(ssh.path(".ssh/known_hosts")).content().contains(ssh.key("rsa"));
    }

    @Test
    void hostNameOfTheUserDoesNotHideTheKeyForTheInventorysAddress() throws Exception {
        write("pve1.example OTHER", "HOST ED", "HostName 127.0.0.1\nPort " + ssh.port);

        assertThat(outcome(options(true), OpenSsh.target("pve1.example", 0))).isEqualTo("changed");
    }

    @Test
    void jumpHostMustPresentTheProjectsKey() throws Exception {
        String config = "Host jump\nHostName localhost\nPort %d\nHostKeyAlias jump\nHost 127.0.0.1\nProxyJump jump"
                .formatted(ssh.port);
        write("HOST ED;jump OTHER", "jump ED", config);
        assertThat(failure(options(true), ssh.target()).orElseThrow().why())
                .contains("host key changed for jump", "-R 'jump'");

        write("HOST ED;jump RSA", "jump OTHER", config);
        assertThat(outcome(options(true), ssh.target())).isEqualTo("login");
    }

    private void write(String project, String user, String config) throws Exception {
        ssh.write("project", lines(project));
        ssh.write(".ssh/known_hosts", lines(user));
        ssh.write(".ssh/config", config);
    }

    private String lines(String text) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String line : text.split(";", -1)) {
            List<String> words = new ArrayList<>();
            for (String word : line.split(" ", -1)) {
                words.add(expanded(word));
            }
            lines.add(String.join(" ", words));
        }
        return String.join("\n", lines);
    }

    private String expanded(String word) throws Exception {
        return switch (word) {
            case "HOST" -> ssh.name();
            case "HASHED" -> HashedHosts.hash(ssh.name());
            case "ED" -> ssh.key("host_ed25519");
            case "RSA" -> ssh.key("rsa");
            case "ECDSA" -> ssh.key("ecdsa");
            case "OTHER" -> ssh.key("other");
            case "CA" -> ssh.key("ca");
            default -> word;
        };
    }

    private SshOptions options(boolean isTrusted) {
        List<ProjectKeyFile> files = List.of(new ProjectKeyFile(ssh.path("project"), isTrusted));
        return ssh.options().withProjectKeys(new ProjectKeys(files, Set.of("127.0.0.1"), "holdfast inventory sync"));
    }

    private static String outcome(SshOptions options, Target target) throws Exception {
        Optional<NodeException> failure = failure(options, target);
        if (failure.isEmpty()) {
            return "login";
        }
        assertThat(failure.get().phase()).as(failure.get().why()).isEqualTo(Phase.HOST_KEY);
        return failure.get().loginFailure().equals(Optional.of(LoginFailure.HOST_KEY_CHANGED)) ? "changed" : "refused";
    }

    private static Optional<NodeException> failure(SshOptions options, Target target) throws Exception {
        try (SshConnector connector = SshConnector.of(options);
                Connection _ = connector.open(target, phase -> {})) {
            return Optional.empty();
        } catch (NodeException e) {
            return Optional.of(e);
        }
    }
}
