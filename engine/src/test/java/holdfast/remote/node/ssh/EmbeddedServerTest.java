package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.base.text.PublicKeyLine;
import holdfast.remote.node.Connection;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.Prompter;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.node.ssh.config.Timeouts;
import holdfast.remote.probe.LoginTest;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.UserAuthFactory;
import org.apache.sshd.server.auth.keyboard.DefaultKeyboardInteractiveAuthenticator;
import org.apache.sshd.server.auth.keyboard.UserAuthKeyboardInteractiveFactory;
import org.apache.sshd.server.auth.password.UserAuthPasswordFactory;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.server.shell.ProcessShellCommandFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the connector against MINA's embedded server, which allows password tests, and against listeners that never
 * respond.
 */
@Timeout(60)
class EmbeddedServerTest {

    @TempDir
    Path home;

    private final SshServer server = SshServer.setUpDefaultServer();
    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private final AtomicInteger prompts = new AtomicInteger();
    private final List<String> shownKeys = new CopyOnWriteArrayList<>();
    private Optional<Boolean> hostKeyAnswer = Optional.empty();

    @BeforeEach
    void start() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair key = generator.generateKeyPair();
        server.setHost("127.0.0.1");
        server.setKeyPairProvider(KeyPairProvider.wrap(key));
        server.setPublickeyAuthenticator((user, offered, session) -> false);
        server.setPasswordAuthenticator((user, password, session) -> {
            attempts.add(password);
            return password.equals("right");
        });
        server.setCommandFactory(ProcessShellCommandFactory.INSTANCE);
    }

    @AfterEach
    void stop() throws Exception {
        server.stop(true);
    }

    @Test
    void passwordLoginPromptsOnlyOnce() throws Exception {
        serve(UserAuthPasswordFactory.INSTANCE);
        try (SshConnector connector = SshConnector.of(options("right").withAskPassword(true))) {
            for (int i = 0; i < 3; i++) {
                try (Connection connection = connector.open(target(server.getPort()), phase -> {})) {
                    assertThat(connection.execute(OpenSsh.command("echo in")).stdout())
                            .asString()
                            .isEqualTo("in\n");
                }
            }
        }
        assertThat(prompts).hasValue(1);
    }

    @Test
    void passwordIsRequestedOnlyAfterTheKeysWereRefused() throws Exception {
        Files.createDirectories(home.resolve(".ssh"));
        String key = newKey(".ssh/id_ecdsa");
        serve(UserAuthPublicKeyFactory.INSTANCE, UserAuthPasswordFactory.INSTANCE);
        try (SshConnector connector = SshConnector.of(options("right").withAskPassword(true))) {
            server.setPublickeyAuthenticator((user, offered, session) -> true);
            connector.open(target(server.getPort()), phase -> {}).close();
            assertThat(prompts).hasValue(0);
            server.setPublickeyAuthenticator((user, offered, session) -> false);
            try (Connection connection = connector.open(target(server.getPort()), phase -> {})) {
                assertThat(connection.refusedKeys()).containsExactly(key);
                assertThat(connection.refusedPublicKeys())
                        .map(PublicKeyLine::describe)
                        .containsExactly(key + " (id_ecdsa)");
            }
        }
        assertThat(prompts).hasValue(1);
    }

    @Test
    void testLoginOffersOneListedKeyAndNoPassword() throws Exception {
        Files.createDirectories(home.resolve(".ssh"));
        newKey(".ssh/id_rsa");
        String listed = newKey(".ssh/id_ecdsa");
        server.setPublickeyAuthenticator((user, offered, session) -> !attempts.add(Blobs.fingerprint(offered)));
        serve(UserAuthPublicKeyFactory.INSTANCE, UserAuthPasswordFactory.INSTANCE);
        Target target = target(server.getPort());
        try (SshConnector connector = SshConnector.of(options("right").withAskPassword(true))) {
            assertThat(connector.keyLogin(
                            target, new LoginTest("me", Set.of("SHA256:other"), Set.of(), Set.of(), true)))
                    .isEmpty();
            assertThat(connector
                            .keyLogin(target, new LoginTest("me", Set.of(listed), Set.of(), Set.of(), true))
                            .orElseThrow()
                            .open())
                    .as("refused")
                    .isEmpty();
        }
        assertThat(attempts).containsExactly(listed);
        assertThat(prompts).hasValue(0);
    }

    @Test
    void administratorAccountNeverFallsBackToPassword() throws Exception {
        Files.createDirectories(home.resolve(".ssh"));
        newKey(".ssh/id_ecdsa");
        serve(UserAuthPublicKeyFactory.INSTANCE, UserAuthPasswordFactory.INSTANCE);
        try (SshConnector connector = SshConnector.of(options("right").withAskPassword(true))) {
            Target account = target(server.getPort()).as("anna");
            assertThat(catchThrowableOfType(
                            NodeException.class,
                            () -> connector.open(account, phase -> {}).close()))
                    .hasMessageContaining("requires a key");
        }
        assertThat(prompts).hasValue(0);
    }

    @Test
    void unknownHostKeyIsConfirmedBeforeThePassword() throws Exception {
        serve(UserAuthPasswordFactory.INSTANCE);
        assertThat(failure(confirming(false), server.getPort()).phase()).isEqualTo(Phase.HOST_KEY);
        assertThat(home.resolve(".ssh/known_hosts")).doesNotExist();
        assertThat(prompts).hasValue(0);
        logIn(confirming(true));
        logIn(confirming(false));
        String key = Blobs.fingerprint(
                server.getKeyPairProvider().loadKeys(null).iterator().next().getPublic());
        assertThat(shownKeys).containsExactly(key, key);
    }

    @Test
    void changedOrRevokedHostKeyCannotBeConfirmed() throws Exception {
        serve(UserAuthPasswordFactory.INSTANCE);
        logIn(options("right").withAskPassword(true));
        Path file = home.resolve(".ssh/known_hosts");
        String known = Files.readString(file);
        Files.writeString(file, "@revoked " + known);
        assertThat(failure(confirming(true), server.getPort()).why()).contains("revoked");
        Files.writeString(file, known);
        server.setKeyPairProvider(
                KeyPairProvider.wrap(KeyPairGenerator.getInstance("EC").generateKeyPair()));
        assertThat(failure(confirming(true), server.getPort()).why()).contains("host key changed for ");
        assertThat(shownKeys).isEmpty();
    }

    @Test
    void strictHostKeyCheckingDisablesThePrompt() throws Exception {
        serve(UserAuthPasswordFactory.INSTANCE);
        Files.writeString(
                Files.createDirectories(home.resolve(".ssh")).resolve("config"), "StrictHostKeyChecking yes\n");
        assertThat(failure(confirming(true), server.getPort()).why()).contains("unknown host key");
        assertThat(shownKeys).isEmpty();
    }

    private SshOptions confirming(boolean answer) {
        hostKeyAnswer = Optional.of(answer);
        return options("right").withAskPassword(true).withHostKeys(HostKeys.STRICT);
    }

    private void logIn(SshOptions options) throws Exception {
        try (SshConnector connector = SshConnector.of(options)) {
            connector.open(target(server.getPort()), phase -> {}).close();
        }
    }

    /** Writes a private key and returns its fingerprint. */
    private String newKey(String file) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair key = generator.generateKeyPair();
        try (OutputStream out = Files.newOutputStream(home.resolve(file))) {
            OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(key, "", null, out);
        }
        Files.setPosixFilePermissions(home.resolve(file), PosixFilePermissions.fromString("rw-------"));
        return Blobs.fingerprint(key.getPublic());
    }

    /** Behind a firewall that drops packets, a connect hangs until it times out. Other hosts must not wait for it. */
    @Test
    void hangingConnectsDoNotBlockOtherHosts() throws Exception {
        serve(UserAuthPasswordFactory.INSTANCE);
        List<SocketChannel> queue = new ArrayList<>();
        List<Thread> waiting = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SshConnector connector = SshConnector.of(
                        withConnectTimeout(Duration.ofMinutes(5)).withAskPassword(true))) {
            // Fill the backlog so that the kernel drops further connections.
            for (int i = 0; i < 6; i++) {
                SocketChannel one = SocketChannel.open();
                one.configureBlocking(false);
                one.connect(full.getLocalSocketAddress());
                queue.add(one);
            }
            List<String> failures = new CopyOnWriteArrayList<>();
            CountDownLatch connecting = new CountDownLatch(12);
            for (int i = 0; i < 12; i++) {
                waiting.add(Thread.ofPlatform().daemon().start(() -> {
                    try (Connection none = connector.open(target(full.getLocalPort()), phase -> {
                        if (phase == Phase.CONNECT) {
                            connecting.countDown();
                        }
                    })) {
                        failures.add("connected: " + none);
                    } catch (NodeException e) {
                        failures.add(e.phase() + ": " + e.why());
                    }
                }));
            }
            connecting.await();
            assertThat(waiting).allMatch(Thread::isAlive);
            try (Connection connection = connector.open(target(server.getPort()), phase -> {})) {
                assertThat(connection.user()).isEqualTo("me");
                assertThat(waiting).as("the other connects are still pending").allMatch(Thread::isAlive);
            }
            for (Thread thread : waiting) {
                thread.interrupt();
                thread.join();
            }
            assertThat(failures).hasSize(12).allMatch("CONNECT: interrupted"::equals);

            NodeException timeout = failure(withConnectTimeout(Duration.ofMillis(300)), full.getLocalPort());
            assertThat(timeout.phase()).isEqualTo(Phase.CONNECT);
            assertThat(timeout.why()).contains("connection timed out");
        } finally {
            for (SocketChannel one : queue) {
                one.close();
            }
        }
    }

    @Test
    void keyboardInteractivePromptIsAnswered() throws Exception {
        server.setKeyboardInteractiveAuthenticator(DefaultKeyboardInteractiveAuthenticator.INSTANCE);
        serve(UserAuthKeyboardInteractiveFactory.INSTANCE);
        try (SshConnector connector = SshConnector.of(options("right").withAskPassword(true));
                Connection connection = connector.open(target(server.getPort()), phase -> {})) {
            assertThat(connection.user()).isEqualTo("me");
        }
    }

    @Test
    void wrongPasswordIsSentOnlyOnce() throws Exception {
        server.setKeyboardInteractiveAuthenticator(DefaultKeyboardInteractiveAuthenticator.INSTANCE);
        serve(UserAuthPasswordFactory.INSTANCE, UserAuthKeyboardInteractiveFactory.INSTANCE);
        assertThat(failure(options("wrong").withAskPassword(true), server.getPort())
                        .why())
                .contains("permission denied (offered: password; server accepts password,keyboard-interactive)");
        assertThat(attempts).containsExactly("wrong");
    }

    @Test
    void passwordIsNotTriedUnlessRequested() throws Exception {
        serve(UserAuthPasswordFactory.INSTANCE);
        assertThat(failure(options("right"), server.getPort()).why())
                .contains("no credentials offered; server accepts password)");
        assertThat(attempts).isEmpty();
        assertThat(prompts).hasValue(0);
    }

    @Test
    void unresponsiveListenerTimesOut() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            NodeException problem = failure(
                    options("x")
                            .withTimeouts(
                                    new Timeouts(Duration.ofSeconds(3), Duration.ofSeconds(1), Duration.ofSeconds(5))),
                    unresponsive.getLocalPort());
            assertThat(problem.phase()).isEqualTo(Phase.CONNECT);
            assertThat(problem.why()).contains("the SSH key exchange timed out after 1 s");
        }
    }

    /** OpenSSH sends this instead of its banner to a penalized address. */
    @Test
    void penaltyIsReportedAndSuppressesFurtherAttempts() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        try (ServerSocket penalizing = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                SshConnector connector = SshConnector.of(options("x"))) {
            Thread.ofPlatform().daemon().start(() -> {
                while (true) {
                    try (Socket caller = penalizing.accept()) {
                        connections.incrementAndGet();
                        caller.getOutputStream()
                                .write("Not allowed at this time\r\n".getBytes(StandardCharsets.US_ASCII));
                    } catch (IOException e) {
                        return;
                    }
                }
            });
            for (int i = 0; i < 3; i++) {
                NodeException problem = catchThrowableOfType(
                        NodeException.class, () -> connector.open(target(penalizing.getLocalPort()), phase -> {}));
                assertThat(problem.why()).contains("PerSourcePenalties", "wait 10 minutes");
                assertThat(problem.phase())
                        .as("callers that retry refused connections must not retry this one")
                        .isEqualTo(Phase.AUTHENTICATE);
            }
        }
        assertThat(connections).hasValue(1);
    }

    @Test
    void closedPortAndUnknownHostNameAreReported() throws Exception {
        NodeException refused = failure(options("x"), OpenSsh.freePort());
        assertThat(refused.phase()).isEqualTo(Phase.CONNECT);
        assertThat(refused.why()).contains("connection refused", "systemctl start ssh");
        // Longer than a valid DNS label, so no name server is queried.
        String unknownName = "no-such-host-" + "x".repeat(60);
        try (SshConnector connector = SshConnector.of(options("x"))) {
            NodeException unknown = catchThrowableOfType(
                    NodeException.class, () -> connector.open(target(unknownName, 22), phase -> {}));
            assertThat(unknown.phase()).isEqualTo(Phase.RESOLVE);
            assertThat(unknown.why()).contains(unknownName);
        }
    }

    @Test
    void interruptAbortsLogin() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                SshConnector connector = SshConnector.of(options("x").withTimeouts(Timeouts.standard()))) {
            Thread me = Thread.currentThread();
            NodeException problem = catchThrowableOfType(
                    NodeException.class,
                    () -> connector.open(target(unresponsive.getLocalPort()), phase -> {
                        if (phase == Phase.HOST_KEY) {
                            me.interrupt();
                        }
                    }));
            assertThat(problem.why()).isEqualTo("interrupted");
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private void serve(UserAuthFactory... methods) throws IOException {
        server.setUserAuthFactories(List.of(methods));
        server.start();
    }

    private SshOptions withConnectTimeout(Duration limit) {
        return options("right").withTimeouts(new Timeouts(Duration.ofSeconds(30), limit, Duration.ofSeconds(30)));
    }

    private SshOptions options(String password) {
        SshEnvironment environment = new SshEnvironment(home, "me", name -> Optional.empty());
        return SshOptions.of(environment, text -> {})
                .withConfigFiles(List.of(home.resolve(".ssh/config")))
                .withHostKeys(HostKeys.ACCEPT_NEW)
                .withTimeouts(Timeouts.standard())
                .withPrompter(new Prompter() {
                    @Override
                    public boolean confirmsHostKeys() {
                        return hostKeyAnswer.isPresent();
                    }

                    @Override
                    public boolean trusts(String host, String type, String fingerprint) {
                        shownKeys.add(fingerprint);
                        return hostKeyAnswer.orElseThrow();
                    }

                    @Override
                    public Secret password(String login) {
                        prompts.incrementAndGet();
                        return Secret.of(password.toCharArray());
                    }

                    @Override
                    public Secret passphrase(Path keyFile, int attempt) throws IOException {
                        throw new IOException("not expected");
                    }
                });
    }

    private static NodeException failure(SshOptions options, int port) throws Exception {
        try (SshConnector connector = SshConnector.of(options)) {
            List<Phase> phases = new ArrayList<>();
            return catchThrowableOfType(
                    NodeException.class,
                    () -> connector.open(target(port), phases::add).close());
        }
    }

    private static Target target(int port) {
        return target("127.0.0.1", port);
    }

    private static Target target(String host, int port) {
        return new Target("node", host, OptionalInt.of(port), Optional.empty(), Optional.empty(), false, false);
    }
}
