package holdfast.cli.scan;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.CommandInput;
import holdfast.lab.embedded.EmbeddedNode;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * Simulates thousands of nodes for fleet tests. One server handles all of 127.0.0.0/8 and replays the responses of a
 * simulated cluster to an earlier scan. Consecutive addresses form clusters of that size.
 */
final class RecordedNodes implements AutoCloseable {

    private static final Pattern NONCE = Pattern.compile("N=(\\S+)");
    private static final Pattern CLOCK = Pattern.compile("( hello 0 )\\S+");
    /** As long as a machine-id: sizes precede the data, so replacements must preserve the length. */
    private static final String MACHINE = "m".repeat(32);

    private final List<String> responses;
    private final Path directory;
    private final SshServer server;
    private final Map<String, AtomicInteger> queries = new ConcurrentHashMap<>();

    private RecordedNodes(List<String> responses, Path directory) throws IOException {
        this.responses = responses;
        this.directory = directory;
        KeyPair hostKey = SimulatedNode.newKey();
        server = SshServer.setUpDefaultServer();
        // Needed to cover all of 127.0.0.0/8; connections to other addresses are closed.
        server.setHost("0.0.0.0");
        server.setPort(0);
        server.setKeyPairProvider(KeyPairProvider.wrap(hostKey));
        server.setPublickeyAuthenticator((user, key, session) -> true);
        server.addSessionListener(new SessionListener() {
            @Override
            public void sessionCreated(Session session) {
                if (!(local(session) instanceof InetSocketAddress address)
                        || !address.getAddress().isLoopbackAddress()) {
                    session.close(true);
                }
            }
        });
        server.setCommandFactory((channel, line) -> new Replay(this));
        server.start();
        Files.writeString(
                directory.resolve("known_hosts"), "fleet " + PublicKeyEntry.toString(hostKey.getPublic()) + "\n");
        Files.writeString(directory.resolve("ssh_config"), """
                Host *
                    Port %d
                    User root
                    HostKeyAlias fleet
                    IdentityFile %s
                    IdentitiesOnly yes
                    IdentityAgent none
                    UserKnownHostsFile %s
                    GlobalKnownHostsFile /dev/null
                """.formatted(
                        server.getPort(), directory.resolve("id_ed25519"), directory.resolve("known_hosts")));
    }

    private static SocketAddress local(Session session) {
        return session.getIoSession().getLocalAddress();
    }

    /**
     * Records a cluster and starts the server.
     *
     * @param directory where {@code ssh_config} and the key are written
     * @param members the number of members per cluster
     * @param checks all checks that later scans may run
     */
    static RecordedNodes start(Path directory, int members, String checks) throws IOException {
        List<String> responses = new ArrayList<>();
        try (SimulatedCluster cluster = SimulatedCluster.start(members)) {
            cluster.nodes().forEach(SimulatedNode::record);
            Invocation.of(
                    "scan",
                    "-i",
                    cluster.inventory().toString(),
                    "-F",
                    cluster.sshConfig().toString(),
                    "--checks",
                    checks,
                    "--store",
                    "none",
                    "--quiet");
            Files.copy(cluster.directory().resolve("id_ed25519"), directory.resolve("id_ed25519"));
            for (SimulatedNode node : cluster.nodes()) {
                EmbeddedNode.Exchange exchange = node.exchanges().stream()
                        .max(Comparator.comparingInt(one -> one.printed().length()))
                        .orElseThrow();
                responses.add(exchange.printed()
                        .replace(nonce(exchange.input()), "NONCE")
                        .replace(node.read("/etc/machine-id").strip(), MACHINE));
            }
        }
        return new RecordedNodes(responses, directory);
    }

    private static String nonce(String input) {
        Matcher matcher = NONCE.matcher(input);
        if (!matcher.find()) {
            throw new IllegalStateException(
                    "the script has no nonce: " + input.lines().findFirst());
        }
        return matcher.group(1);
    }

    /** Returns the addresses of {@code count} nodes. */
    static List<String> addresses(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "127.%d.%d.%d".formatted(1 + i / 62_500, 1 + i / 250 % 250, 1 + i % 250))
                .toList();
    }

    /** Writes an inventory of {@code count} nodes. */
    Path inventory(int count, boolean grouped) throws IOException {
        StringBuilder text = new StringBuilder(grouped ? "" : "[all]\n");
        List<String> addresses = addresses(count);
        for (int i = 0; i < count; i++) {
            text.append(grouped && i % responses.size() == 0 ? "[c%d]\n".formatted(i / responses.size()) : "")
                    .append(addresses.get(i))
                    .append('\n');
        }
        return Files.writeString(directory.resolve("fleet.ini"), text);
    }

    /** How often each address was queried. */
    Map<String, AtomicInteger> queries() {
        return queries;
    }

    private String response(String address, String nonce) {
        queries.computeIfAbsent(address, name -> new AtomicInteger()).incrementAndGet();
        String[] octets = address.split("\\.");
        int number = (Integer.parseInt(octets[1]) - 1) * 62_500
                + (Integer.parseInt(octets[2]) - 1) * 250
                + Integer.parseInt(octets[3])
                - 1;
        int cluster = number / responses.size();
        String output = responses
                .get(number % responses.size())
                .replace("NONCE", nonce)
                .replace(MACHINE, "%032x".formatted(number + 1))
                .replace("practice", "prac%04d".formatted(cluster % 10_000))
                .replace("192.0.2.", "1%02d.%d.%d.".formatted(cluster / 100 % 100, cluster / 10 % 10, cluster % 10));
        return CLOCK.matcher(output).replaceFirst("$1" + clock());
    }

    private static String clock() {
        Instant now = Instant.now();
        return "%d.%09d".formatted(now.getEpochSecond(), now.getNano());
    }

    /** Sends the recorded response after reading the entire script. */
    private static final class Replay implements Command {
        private final RecordedNodes nodes;
        private @Nullable InputStream in;
        private @Nullable OutputStream out;
        private @Nullable ExitCallback callback;

        Replay(RecordedNodes nodes) {
            this.nodes = nodes;
        }

        @Override
        public void setInputStream(InputStream stream) {
            in = stream;
        }

        @Override
        public void setOutputStream(OutputStream stream) {
            out = stream;
        }

        @Override
        public void setErrorStream(OutputStream stream) {}

        @Override
        public void setExitCallback(ExitCallback exit) {
            callback = exit;
        }

        @Override
        public void start(ChannelSession channel, Environment env) {
            Thread.ofVirtual().start(() -> {
                InputStream stdin = in;
                OutputStream stdout = out;
                ExitCallback exit = callback;
                if (stdin == null || stdout == null || exit == null) {
                    return;
                }
                try {
                    String input = new CommandInput(stdin.readAllBytes()).text();
                    String address = ((InetSocketAddress) local(channel.getSession()))
                            .getAddress()
                            .getHostAddress();
                    // A single line is a repeated clock query.
                    String response = input.indexOf('\n') == input.length() - 1
                            ? input.strip() + " " + clock() + "\n"
                            : nodes.response(address, nonce(input));
                    stdout.write(response.getBytes(StandardCharsets.ISO_8859_1));
                    stdout.flush();
                    exit.onExit(0);
                } catch (IOException e) {
                    exit.onExit(255, "the client disconnected");
                }
            });
        }

        @Override
        public void destroy(ChannelSession channel) {}
    }

    @Override
    public void close() throws IOException {
        server.stop(true);
    }

    /**
     * For {@code bench/shards}: runs until the parent process exits. Arguments: a directory, the number of nodes, the
     * checks.
     */
    public static void main(String[] args) throws IOException {
        try (RecordedNodes nodes = start(Path.of(args[0]), 5, args[2])) {
            nodes.inventory(Integer.parseInt(args[1]), true);
            System.out.println("ready");
            ProcessHandle.current()
                    .parent()
                    .map(ProcessHandle::onExit)
                    .orElseThrow()
                    .join();
        }
    }
}
