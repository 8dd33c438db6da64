package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.remote.node.Connection;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.node.ssh.config.SshOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.shell.ProcessShellCommandFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("slow")
final class ProxyCommandTest {

    private static final String RELAY = """
            use IO::Socket::INET;
            my $socket = IO::Socket::INET->new("127.0.0.1:$ARGV[0]") or die "cannot connect\\n";
            my ($in, $out) = fork ? ($socket, \\*STDOUT) : (\\*STDIN, $socket);
            syswrite $out, $_ while sysread $in, $_, 65536;
            """;

    @TempDir
    private Path home;

    private final SshServer server = SshServer.setUpDefaultServer();

    @BeforeEach
    void start() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        server.setHost("127.0.0.1");
        server.setKeyPairProvider(KeyPairProvider.wrap(generator.generateKeyPair()));
        server.setPublickeyAuthenticator((user, offered, session) -> true);
        server.setCommandFactory(ProcessShellCommandFactory.INSTANCE);
        server.start();
        Files.writeString(home.resolve("relay.pl"), RELAY);
        try (var key = Files.newOutputStream(
                Files.createDirectory(home.resolve(".ssh")).resolve("id_ecdsa"))) {
            OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(generator.generateKeyPair(), "", null, key);
        }
        Files.setPosixFilePermissions(home.resolve(".ssh/id_ecdsa"), PosixFilePermissions.fromString("rw-------"));
    }

    @AfterEach
    void stop() throws Exception {
        server.stop(true);
    }

    private SshConnector connector(String script, String settings) throws Exception {
        Path proxy = Files.writeString(home.resolve("proxy.sh"), "cd " + home + "\n" + script);
        Path config = Files.writeString(
                home.resolve("config"), settings + "\nProxyCommand sh " + proxy + " %p %h %n %r %k %%\n");
        return SshConnector.of(SshOptions.of(new SshEnvironment(home, "me", name -> Optional.empty()), text -> {})
                .withConfigFiles(List.of(config))
                .withHostKeys(HostKeys.ACCEPT_NEW));
    }

    private static Target target(OptionalInt port) {
        return new Target("node", "alias", port, Optional.empty(), Optional.empty(), false, false);
    }

    private Connection open(SshConnector connector) throws NodeException {
        return connector.open(target(OptionalInt.of(server.getPort())), phase -> {});
    }

    private String failure(SshConnector connector) {
        return catchThrowableOfType(NodeException.class, () -> open(connector)).why();
    }

    /** A zombie has no command. */
    private void awaitEnd(String file) throws Exception {
        long pid = Long.parseLong(Files.readString(home.resolve(file)).strip());
        while (ProcessHandle.of(pid)
                .flatMap(process -> process.info().arguments())
                .isPresent()) {
            Thread.sleep(20);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "echo Starting session; echo", "head -c 300000 /dev/zero >&2"})
    void commandCarriesTheConnectionAndEndsWithIt(String noise) throws Exception {
        try (SshConnector connector = connector(
                noise + "\necho \"$@\" >tokens; echo $$ >pid; exec perl relay.pl $1",
                "HostName pve.invalid\nHostKeyAlias key")) {
            try (Connection connection = open(connector)) {
                assertThat(connection.execute(OpenSsh.command("echo in")).stdout())
                        .asString()
                        .isEqualTo("in\n");
                assertThat(connection.isTunneled()).isTrue();
            }
            assertThat(home.resolve("tokens")).hasContent(server.getPort() + " pve.invalid alias me key %");
            awaitEnd("pid");
        }
    }

    @Test
    void hostKeyScanPassesItsDefaultPortToTheCommand() throws Exception {
        try (SshConnector connector = connector("exec perl relay.pl $1", "")) {
            ScannedHostKeys found = connector.scanKeys(
                    target(OptionalInt.empty()),
                    OptionalInt.of(server.getPort()),
                    List.of("ecdsa-sha2-nistp256"),
                    phase -> {});

            assertThat(found.toString()).contains("Shown");
        }
    }

    @Test
    void earlyExitIsExplainedAndLeavesNoOrphan() throws Exception {
        try (SshConnector connector =
                connector("sleep 600 >/dev/null 2>&1 & echo $! >pid; printf 'token expired\\033[2J' >&2; exit 7", "")) {
            assertThat(failure(connector))
                    .contains("status 7", "token expired", "config:2")
                    .doesNotContain("\033");
        }
        awaitEnd("pid");
    }

    @Test
    void hangingCommandIsKilledWithItsChildren() throws Exception {
        try (SshConnector connector =
                connector("trap '' TERM; echo log in first >&2; sleep 600 & echo $! >pid; wait", "ConnectTimeout 3")) {
            assertThat(failure(connector)).contains("timed out", "log in first");
            awaitEnd("pid");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HostName a$(id)",
                "HostName a*",
                "User \"a b\"",
                "User -x",
                "HostName a,fork",
                "HostKeyAlias a;b",
                "HostKeyAlias ~"
            })
    void unsafeValueOfATokenStartsNothing(String setting) throws Exception {
        try (SshConnector connector = connector("touch started", setting)) {
            assertThat(failure(connector)).contains("cannot use");
        }
        assertThat(home.resolve("started")).doesNotExist();
    }

    @Test
    void errorOutputIsHiddenIfTheCommandContainsASecret() throws Exception {
        Target target = new Target(
                "node",
                "alias",
                OptionalInt.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                List.of("-o", "ProxyCommand=ls /s3cret"),
                true,
                Optional.empty());
        try (SshConnector connector = connector("", "")) {
            assertThat(catchThrowableOfType(NodeException.class, () -> connector.open(target, phase -> {}))
                            .why())
                    .contains("hidden")
                    .doesNotContain("s3cret");
        }
    }
}
