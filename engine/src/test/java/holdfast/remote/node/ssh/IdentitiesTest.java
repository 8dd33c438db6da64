package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.KeyChoice;
import holdfast.remote.node.ssh.config.MatchCommands;
import holdfast.remote.node.ssh.config.Prompter;
import holdfast.remote.node.ssh.config.RouteOverrides;
import holdfast.remote.node.ssh.config.SshConfigContext;
import holdfast.remote.node.ssh.config.SshConfigs;
import holdfast.remote.node.ssh.config.SshEnvironment;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IdentitiesTest {

    @TempDir
    Path home;

    /** Starts an agent with one key that drops or ignores its first request. */
    private Thread agent(ServerSocketChannel listener, byte[] key, AtomicInteger requests, boolean hangs) {
        return Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    try (SocketChannel client = listener.accept()) {
                        if (requests.incrementAndGet() == 1) {
                            if (hangs) {
                                Channels.newInputStream(client).readAllBytes();
                            }
                            continue;
                        }
                        Channels.newInputStream(client).readNBytes(5);
                        ByteBuffer response = ByteBuffer.allocate(4 + 1 + 4 + 4 + key.length + 4 + 3);
                        response.putInt(response.capacity() - 4)
                                .put((byte) 12)
                                .putInt(1)
                                .putInt(key.length)
                                .put(key);
                        response.putInt(3)
                                .put("own".getBytes(StandardCharsets.US_ASCII))
                                .flip();
                        client.write(response);
                    }
                }
            } catch (IOException e) {
                // The test has ended.
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void agentIsQueriedOnceForAllHostsAndRetriedAfterFailure(boolean hangs) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        byte[] key = Blobs.of(generator.generateKeyPair().getPublic());
        Path socket = home.resolve("agent");
        Path config = Files.writeString(home.resolve("config"), "IdentityAgent " + socket + "\n");
        SshEnvironment environment = new SshEnvironment(home, "me", name -> Optional.empty());
        SshConfigs configs = new SshConfigs(
                List.of(config),
                new SshConfigContext(
                        environment, (name, family) -> false, new MatchCommands(environment, Duration.ZERO), x -> {}),
                RouteOverrides.NONE);
        List<String> notices = Collections.synchronizedList(new ArrayList<>());
        Identities identities =
                new Identities(new CachingPrompter(Prompter.none()), notices::add, Duration.ofSeconds(hangs ? 1 : 30));
        AtomicInteger requests = new AtomicInteger();
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket));
            agent(listener, key, requests, hangs);
            List<Integer> offered = new ArrayList<>();
            for (String host : List.of("pve1", "pve2", "pve3", "pve4")) {
                offered.add(identities
                        .of(configs.resolve(OpenSsh.target(host, 22)), Optional.empty(), KeyChoice.DEFAULT, 5)
                        .size());
            }
            assertThat(offered).isEqualTo(hangs ? List.of(0, 0, 0, 0) : List.of(0, 1, 1, 1));
            if (hangs) {
                // Another limit bypasses the cache, as its expiry does.
                assertThat(identities.of(
                                configs.resolve(OpenSsh.target("pve1", 22)), Optional.empty(), KeyChoice.DEFAULT, 4))
                        .hasSize(1);
            }
            assertThat(requests).hasValue(2);
            assertThat(notices).hasSize(1);
        }
    }
}
