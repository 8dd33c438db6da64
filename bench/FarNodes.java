import holdfast.lab.embedded.CertificateAuthority;
import holdfast.lab.embedded.CommandInput;
import holdfast.lab.embedded.EmbeddedCluster;
import holdfast.lab.embedded.EmbeddedNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.kex.BuiltinDHFactories;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.ServerBuilder;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;

/**
 * Simulates many nodes with realistic latency and response times: clusters of three that replay the output of simulated
 * nodes, each after its own delay. They sleep instead of working, so one machine can simulate a thousand. Some never
 * respond.
 *
 * <p>A relay adds 15 ms in each direction. Behind it is this process's SSH server, or another server that reads the
 * output from files. Arguments: a directory for the client's files, the number of nodes, the program that records a
 * scan, and the other server's port or 0.
 */
public final class FarNodes {

    /** The one-way network delay. */
    private static final long DELAY = TimeUnit.MILLISECONDS.toNanos(15);

    /** Response times: the median is 1.2 s, and one in twenty exceeds 5 s. */
    private static final double MEDIAN = 1.2;

    private static final double SPREAD = 0.868;
    private static final double SLOWEST = 15;

    /** One in this many nodes never responds. */
    private static final int DEAD = 100;

    private static final Pattern STARTED = Pattern.compile("(Monotonic=|MainPID=|pid=)[1-9]\\d*");
    private static final Pattern MEMBER = Pattern.compile("\\bpve([123])\\b");
    private static final Pattern PROBE = Pattern.compile("(?m)^(?:run )?([a-z][a-z0-9.-]+) ");

    /** The probe names in each script that was received. */
    private static final Map<String, Set<String>> PROBES_BY_SCRIPT = new ConcurrentHashMap<>();

    /** A node with its response time and its output by probe name. */
    private record Node(String address, String name, long millis, boolean dead, Map<String, byte[]> outputs) {}

    private FarNodes() {}

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        int count = Integer.parseInt(args[1]);
        int other = Integer.parseInt(args[3]);
        Map<String, Node> nodes = nodes(directory, count, args[2]);
        Files.write(directory.resolve("distinct"), distinct(nodes.values()));
        Map<Integer, Node> connected = new ConcurrentHashMap<>();
        int port = other;
        if (other == 0) {
            port = serve(directory, connected);
        } else {
            for (Node node : nodes.values()) {
                Path file = directory.resolve("outputs").resolve(node.address());
                Files.createDirectories(file.getParent());
                Files.write(file, text("NONCE", node.outputs()));
                Files.writeString(Path.of(file + ".sleep"), "%.3f\n".formatted(node.millis() / 1e3));
            }
        }
        Relay relay = new Relay(nodes, port, other != 0, connected);
        Files.writeString(directory.resolve("ready"), "");
        relay.run();
    }

    // ---------------------------------------------------------------- node output

    private static Map<String, Node> nodes(Path directory, int count, String program) throws Exception {
        Map<String, Node> nodes = new LinkedHashMap<>();
        Random random = new Random(20);
        try (EmbeddedCluster<EmbeddedNode> cluster = EmbeddedCluster.healthy(3)) {
            cluster.nodes().forEach(EmbeddedNode::record);
            List<Map<String, byte[]>> recorded = List.of();
            // A probe can time out on a busy machine, so the scan is repeated.
            for (int attempt = 0;
                    attempt < 5 && (recorded.isEmpty() || recorded.stream().anyMatch(FarNodes::isLate));
                    attempt++) {
                new ProcessBuilder(
                                program,
                                "scan",
                                "-i",
                                cluster.inventory().toString(),
                                "-F",
                                cluster.sshConfig().toString(),
                                "--store",
                                "none")
                        .redirectError(directory.resolve("recording").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor();
                recorded = cluster.nodes().stream()
                        .map(node -> outputs(last(node).printed()))
                        .toList();
            }
            Files.copy(
                    cluster.directory().resolve("id_ed25519"),
                    directory.resolve("key"),
                    StandardCopyOption.REPLACE_EXISTING);
            EmbeddedNode.Exchange exchange = last(cluster.node(1));
            Files.writeString(directory.resolve("command"), exchange.line() + "\n", StandardCharsets.ISO_8859_1);
            writeAsSent(exchange.input(), directory.resolve("input"));
            String root = cluster.node(1).read("/etc/pve/pve-root-ca.pem");
            CertificateAuthority authority = null;
            for (int i = 0; i < count; i++) {
                if (i % 3 == 0) {
                    authority = new CertificateAuthority("c" + i / 3);
                }
                EmbeddedNode original = cluster.node(1 + i % 3);
                String name = "c%dn%d".formatted(i / 3, 1 + i % 3);
                Map<String, String> other = Map.of(
                        root,
                        authority.pem(),
                        original.read("/etc/pve/local/pve-ssl.pem"),
                        authority.issue(name, Duration.ofDays(700)),
                        original.read("/etc/machine-id").strip(),
                        "%032x".formatted(random.nextLong() & Long.MAX_VALUE));
                String members = "c" + i / 3 + "n";
                int number = i;
                Map<String, byte[]> outputs = new LinkedHashMap<>();
                recorded.get(i % 3)
                        .forEach((file, bytes) -> outputs.put(file, replaced(bytes, other, members, number)));
                addFacts(outputs, name);
                double seconds = Math.min(SLOWEST, MEDIAN * Math.exp(SPREAD * random.nextGaussian()));
                String address = "127.0.%d.%d".formatted(1 + i / 250, 1 + i % 250);
                nodes.put(address, new Node(address, name, Math.round(seconds * 1000), i % DEAD == DEAD / 2, outputs));
            }
        }
        return nodes;
    }

    /** Adds the recorded probe output in the directory {@code -Dfacts}. No two nodes get identical output. */
    private static void addFacts(Map<String, byte[]> outputs, String node) throws IOException {
        if (System.getProperty("facts", "").isEmpty()) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(System.getProperty("facts")), "*.out")) {
            for (Path file : files) {
                String probe = file.getFileName().toString().replace(".out", "");
                Path errors = file.resolveSibling(probe + ".err");
                String text = Files.readString(file);
                String own = text.startsWith(">") ? ">%s\n=\n" : "#: %s\n#= 0\n";
                outputs.put(probe + ".o", (text + own.formatted(node)).getBytes(StandardCharsets.UTF_8));
                outputs.put(probe + ".e", Files.exists(errors) ? Files.readAllBytes(errors) : new byte[0]);
                outputs.put(probe + ".r", "0\n".getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** Writes the line with the nonce, followed by the compressed script. */
    private static void writeAsSent(String input, Path file) throws IOException {
        int script = input.indexOf('\n') + 1;
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(input.substring(0, script).getBytes(StandardCharsets.ISO_8859_1));
            try (OutputStream packed = new GZIPOutputStream(out)) {
                packed.write(input.substring(script).getBytes(StandardCharsets.ISO_8859_1));
            }
        }
    }

    private static EmbeddedNode.Exchange last(EmbeddedNode node) {
        return node.exchanges().stream()
                .filter(one ->
                        one.printed().contains(" index\n") && one.printed().endsWith(" end\n"))
                .reduce((one, next) -> next)
                .orElseThrow(() -> new IllegalStateException("a simulated node did not respond to the scan"));
    }

    /** Whether a command timed out: exit status 124 or 137. */
    private static boolean isLate(Map<String, byte[]> outputs) {
        return outputs.entrySet().stream()
                .anyMatch(output -> output.getKey().endsWith(".r")
                        && new String(output.getValue(), StandardCharsets.US_ASCII)
                                .strip()
                                .matches("124|137"));
    }

    private static byte[] replaced(byte[] bytes, Map<String, String> other, String members, int node) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        for (Map.Entry<String, String> one : other.entrySet()) {
            text = text.replace(one.getKey(), one.getValue());
        }
        text = MEMBER.matcher(text).replaceAll(found -> members + found.group(1));
        // No two clusters are on the same network.
        text = text.replace("192.0.2.", "10.%d.%d.".formatted(100 + node / 3 / 250, node / 3 % 250));
        // Each node has different process ids and start times.
        return STARTED.matcher(text).replaceAll("$1" + (1_000_000 + node)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the output files that a script sent, by name. */
    private static Map<String, byte[]> outputs(String printed) {
        int index = printed.indexOf(" index\n");
        int data = printed.indexOf(" data\n", index);
        int at = data + " data\n".length();
        Map<String, byte[]> outputs = new LinkedHashMap<>();
        for (String line : printed.substring(index + " index\n".length(), printed.lastIndexOf('\n', data))
                .split("\n")) {
            String[] words = line.split(" ");
            int size = Integer.parseInt(words[0]);
            outputs.put(words[1], printed.substring(at, at + size).getBytes(StandardCharsets.ISO_8859_1));
            at += size;
        }
        return outputs;
    }

    /**
     * Returns the output of the probes in a script. Each has a line that starts with its name, or with "run" and its
     * name.
     */
    private static Map<String, byte[]> requested(Map<String, byte[]> outputs, String script) {
        Set<String> names = PROBES_BY_SCRIPT.computeIfAbsent(
                script.substring(script.indexOf("BLOCKS=")),
                common -> PROBE.matcher(common)
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.toSet()));
        Map<String, byte[]> some = new LinkedHashMap<>(outputs);
        some.keySet()
                .removeIf(
                        file -> !file.startsWith("perl.") && !names.contains(file.substring(0, file.lastIndexOf('.'))));
        return some;
    }

    /** Counts the distinct outputs of each probe. */
    private static List<String> distinct(Collection<Node> nodes) {
        Map<String, Set<ByteBuffer>> printed = new TreeMap<>();
        nodes.forEach(node -> node.outputs().forEach((file, bytes) -> {
            if (file.endsWith(".o") && bytes.length > 0) {
                printed.computeIfAbsent(file.substring(0, file.length() - 2), first -> new HashSet<>())
                        .add(ByteBuffer.wrap(bytes));
            }
        }));
        return printed.entrySet().stream()
                .map(one -> "%8d  %s".formatted(one.getValue().size(), one.getKey()))
                .toList();
    }

    private static byte[] text(String nonce, Map<String, byte[]> outputs) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringBuilder head = new StringBuilder("\n%s index\n".formatted(nonce));
        outputs.forEach((file, bytes) ->
                head.append(bytes.length).append(' ').append(file).append('\n'));
        out.write(head.append(nonce).append(" data\n").toString().getBytes(StandardCharsets.ISO_8859_1));
        for (byte[] bytes : outputs.values()) {
            out.write(bytes);
        }
        out.write("\n%s end\n".formatted(nonce).getBytes(StandardCharsets.ISO_8859_1));
        return out.toByteArray();
    }

    // ---------------------------------------------------------------- the built-in server

    private static int serve(Path directory, Map<Integer, Node> connected) throws IOException {
        ScheduledExecutorService later = Executors.newScheduledThreadPool(1);
        SshServer server = SshServer.setUpDefaultServer();
        server.setHost("127.0.0.1");
        server.setPort(0);
        var key = EmbeddedNode.newKey();
        server.setKeyPairProvider(KeyPairProvider.wrap(key));
        // The server runs no commands and only replays output, so it accepts any key.
        server.setPublickeyAuthenticator((user, any, session) -> true);
        server.setKeyExchangeFactories(List.of(ServerBuilder.DH2KEX.apply(BuiltinDHFactories.curve25519)));
        server.setCommandFactory((channel, line) -> new ReplayCommand(connected, later));
        server.start();
        Files.writeString(directory.resolve("host.pub"), PublicKeyEntry.toString(key.getPublic()) + "\n");
        return server.getPort();
    }

    /** Reads the script, waits, and sends the recorded output. */
    private static final class ReplayCommand implements Command {
        private static final Pattern NONCE = Pattern.compile("holdfast-[0-9a-f]+");

        private final Map<Integer, Node> connected;
        private final ScheduledExecutorService later;
        private InputStream in;
        private OutputStream out;
        private ExitCallback exit;

        ReplayCommand(Map<Integer, Node> connected, ScheduledExecutorService later) {
            this.connected = connected;
            this.later = later;
        }

        @Override
        public void setInputStream(InputStream in) {
            this.in = in;
        }

        @Override
        public void setOutputStream(OutputStream out) {
            this.out = out;
        }

        @Override
        public void setErrorStream(OutputStream err) {}

        @Override
        public void setExitCallback(ExitCallback callback) {
            this.exit = callback;
        }

        @Override
        public void start(ChannelSession channel, Environment environment) {
            Node node = connected.get(
                    ((InetSocketAddress) channel.getServerSession().getClientAddress()).getPort());
            Thread.ofVirtual().start(() -> {
                try {
                    String input = new CommandInput(in.readAllBytes()).text();
                    Matcher nonce = NONCE.matcher(input);
                    String word = nonce.find() ? nonce.group() : "?";
                    String clock = "%.6f".formatted(System.currentTimeMillis() / 1e3);
                    if (input.length() < 100) {
                        // This is only a clock query.
                        send("%s %s\n".formatted(word, clock).getBytes(StandardCharsets.US_ASCII), true);
                        return;
                    }
                    send("\n%s hello 0 %s\n".formatted(word, clock).getBytes(StandardCharsets.US_ASCII), false);
                    byte[] text = text(word, requested(node.outputs(), input));
                    later.schedule(
                            () -> Thread.ofVirtual().start(() -> send(text, true)),
                            node.millis(),
                            TimeUnit.MILLISECONDS);
                } catch (IOException e) {
                    exit.onExit(1);
                }
            });
        }

        private void send(byte[] text, boolean last) {
            try {
                out.write(text);
                out.flush();
                if (last) {
                    exit.onExit(0);
                }
            } catch (IOException e) {
                exit.onExit(1);
            }
        }

        @Override
        public void destroy(ChannelSession channel) {}
    }

    // ---------------------------------------------------------------- the network

    /** Forwards bytes between the clients and the server with a delay, on one thread. */
    private static final class Relay {
        private final Selector selector = Selector.open();
        private final Map<String, Node> nodes;
        private final int port;
        private final boolean byAddress;
        private final Map<Integer, Node> connected;
        private final PriorityQueue<Due> due =
                new PriorityQueue<>(Comparator.comparingLong(Due::at).thenComparingLong(Due::number));
        private final List<SocketChannel> unresponsive = new ArrayList<>();
        private long number;

        private record Due(long at, long number, Step step) {}

        private interface Step {
            void run() throws IOException;
        }

        /** One direction of the link that all connections share. */
        private static final class Line {
            private static final int MBITS = Integer.getInteger("mbits", 0);
            private long free = System.nanoTime();

            /** Returns the time at which these bytes have been transmitted. */
            long carry(int bytes) {
                free = Math.max(free, System.nanoTime()) + (MBITS == 0 ? 0 : bytes * 8000L / MBITS);
                return free;
            }
        }

        private final Line toNodes = new Line();
        private final Line fromNodes = new Line();

        /** One direction of a connection. */
        private static final class Pipe {
            final SocketChannel from;
            final SocketChannel to;
            final Line line;
            final Queue<ByteBuffer> waiting = new ArrayDeque<>();
            boolean over;

            Pipe(SocketChannel from, SocketChannel to, Line line) {
                this.from = from;
                this.to = to;
                this.line = line;
            }
        }

        private final Map<SocketChannel, Pipe> out = new HashMap<>();

        Relay(Map<String, Node> nodes, int port, boolean byAddress, Map<Integer, Node> connected) throws IOException {
            this.nodes = nodes;
            this.port = port;
            this.byAddress = byAddress;
            this.connected = connected;
            int own = Integer.getInteger("port", 2222);
            for (Node node : nodes.values()) {
                ServerSocketChannel listener = ServerSocketChannel.open();
                listener.bind(new InetSocketAddress(node.address(), own));
                listener.configureBlocking(false);
                listener.register(selector, SelectionKey.OP_ACCEPT, node);
            }
        }

        void run() throws IOException {
            ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);
            while (true) {
                long wait =
                        due.isEmpty() ? 0 : Math.max(1, (due.peek().at() - System.nanoTime() + 999_999) / 1_000_000);
                selector.select(wait);
                for (SelectionKey key : selector.selectedKeys()) {
                    if (!key.isValid()) {
                        continue;
                    }
                    if (key.isAcceptable()) {
                        accept((ServerSocketChannel) key.channel(), (Node) key.attachment());
                        continue;
                    }
                    if (key.isReadable()) {
                        read((SocketChannel) key.channel(), buffer);
                    }
                    if (key.isValid() && key.isWritable()) {
                        Pipe pipe = out.get((SocketChannel) key.channel());
                        if (pipe != null) {
                            write(pipe);
                        }
                    }
                }
                selector.selectedKeys().clear();
                while (!due.isEmpty() && due.peek().at() <= System.nanoTime()) {
                    due.poll().step().run();
                }
            }
        }

        private void at(long nanos, Step step) {
            due.add(new Due(nanos, number++, step));
        }

        private void accept(ServerSocketChannel listener, Node node) throws IOException {
            SocketChannel client = listener.accept();
            if (client == null) {
                return;
            }
            if (node.dead()) {
                unresponsive.add(client);
                return;
            }
            // Opening the connection takes one round trip.
            at(System.nanoTime() + 2 * DELAY, () -> {
                SocketChannel server =
                        SocketChannel.open(new InetSocketAddress(byAddress ? node.address() : "127.0.0.1", port));
                connected.put(((InetSocketAddress) server.getLocalAddress()).getPort(), node);
                out.put(server, new Pipe(client, server, toNodes));
                out.put(client, new Pipe(server, client, fromNodes));
                for (SocketChannel end : List.of(client, server)) {
                    end.configureBlocking(false);
                    end.setOption(java.net.StandardSocketOptions.TCP_NODELAY, true);
                    end.register(selector, SelectionKey.OP_READ);
                }
            });
        }

        private void read(SocketChannel from, ByteBuffer buffer) {
            Pipe back = out.get(from);
            if (back == null) {
                return;
            }
            Pipe pipe = out.get(back.from);
            buffer.clear();
            int length;
            try {
                length = from.read(buffer);
            } catch (IOException e) {
                length = -1;
            }
            if (length < 0) {
                from.keyFor(selector).interestOpsAnd(~SelectionKey.OP_READ);
                at(pipe.line.carry(0) + DELAY, () -> {
                    pipe.over = true;
                    write(pipe);
                });
            } else if (length > 0) {
                ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(buffer.array(), length));
                at(pipe.line.carry(length) + DELAY, () -> {
                    pipe.waiting.add(bytes);
                    write(pipe);
                });
            }
        }

        private void write(Pipe pipe) {
            SelectionKey key = pipe.to.keyFor(selector);
            if (key == null || !key.isValid()) {
                return;
            }
            try {
                while (!pipe.waiting.isEmpty()) {
                    pipe.to.write(pipe.waiting.peek());
                    if (pipe.waiting.peek().hasRemaining()) {
                        key.interestOpsOr(SelectionKey.OP_WRITE);
                        return;
                    }
                    pipe.waiting.poll();
                }
                key.interestOpsAnd(~SelectionKey.OP_WRITE);
            } catch (IOException e) {
                pipe.over = true;
            }
            if (pipe.over) {
                close(pipe);
            }
        }

        private void close(Pipe pipe) {
            for (SocketChannel end : List.of(pipe.from, pipe.to)) {
                out.remove(end);
                try {
                    end.close();
                } catch (IOException e) {
                    // Already closed.
                }
            }
        }
    }
}
