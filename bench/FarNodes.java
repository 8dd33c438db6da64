import holdfast.lab.embedded.Authority;
import holdfast.lab.embedded.Input;
import holdfast.lab.embedded.PracticeCluster;
import holdfast.lab.embedded.PracticeNode;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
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
 * Many nodes as far away and as slow as genuine ones: clusters of three that answer a scan with what practice nodes once answered,
 * each after a time of its own. They sleep instead of working, so that one machine can play a thousand. Some never say a word.
 *
 * <p>Behind a relay that takes 15 ms for each direction stands an SSH server of this process, or another one that knows the answers
 * from files. Arguments: a directory for everything that a client needs; how many nodes; the program to record a scan with; the port of
 * that other server, or 0.
 */
public final class FarNodes {

    /** From the node to us or back; a way there and back takes twice as long. */
    private static final long WAY = TimeUnit.MILLISECONDS.toNanos(15);

    /** Genuine nodes: half of them answer within 1.2 s, one in twenty takes more than 5 s. */
    private static final double MEDIAN = 1.2;

    private static final double SPREAD = 0.868;
    private static final double SLOWEST = 15;

    /** One in so many never answers. */
    private static final int DEAD = 100;

    private static final Pattern STARTED = Pattern.compile("(Monotonic=|MainPID=|pid=)[1-9]\\d*");
    private static final Pattern MEMBER = Pattern.compile("\\bpve([123])\\b");
    private static final Pattern PROBE = Pattern.compile("(?m)^(?:run )?([a-z][a-z0-9.-]+) ");

    /** The names of the probes in each script that has come. */
    private static final Map<String, Set<String>> ASKED = new ConcurrentHashMap<>();

    /** A node: its address, how long it thinks, and its answers by the probes' names. */
    private record Node(String address, String name, long millis, boolean dead, Map<String, byte[]> answers) {}

    private FarNodes() {}

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        int count = Integer.parseInt(args[1]);
        int other = Integer.parseInt(args[3]);
        Map<String, Node> nodes = nodes(directory, count, args[2]);
        Files.write(directory.resolve("distinct"), distinct(nodes.values()));
        Map<Integer, Node> visited = new ConcurrentHashMap<>();
        int port = other;
        if (other == 0) {
            port = serve(directory, visited);
        } else {
            for (Node node : nodes.values()) {
                Path file = directory.resolve("answers").resolve(node.address());
                Files.createDirectories(file.getParent());
                Files.write(file, text("NONCE", node.answers()));
                Files.writeString(Path.of(file + ".sleep"), "%.3f\n".formatted(node.millis() / 1e3));
            }
        }
        Relay relay = new Relay(nodes, port, other != 0, visited);
        Files.writeString(directory.resolve("ready"), "");
        relay.run();
    }

    // ---------------------------------------------------------------- what they answer

    private static Map<String, Node> nodes(Path directory, int count, String program) throws Exception {
        Map<String, Node> nodes = new LinkedHashMap<>();
        Random random = new Random(20);
        try (PracticeCluster cluster = PracticeCluster.start(3)) {
            cluster.nodes().forEach(PracticeNode::record);
            List<Map<String, byte[]>> recorded = List.of();
            // A busy machine may leave a question open; then the next scan has the answer.
            for (int attempt = 0; attempt < 5 && (recorded.isEmpty() || recorded.stream().anyMatch(FarNodes::isLate)); attempt++) {
                new ProcessBuilder(
                                program, "scan", "-i", cluster.inventory().toString(), "-F", cluster.sshConfig().toString(),
                                "--store", "none")
                        .redirectError(directory.resolve("recording").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor();
                recorded = cluster.nodes().stream().map(node -> answers(last(node).printed())).toList();
            }
            Files.copy(cluster.directory().resolve("id_ed25519"), directory.resolve("key"), StandardCopyOption.REPLACE_EXISTING);
            PracticeNode.Exchange exchange = last(cluster.node(1));
            Files.writeString(directory.resolve("command"), exchange.line() + "\n", StandardCharsets.ISO_8859_1);
            writeAsSent(exchange.input(), directory.resolve("input"));
            String root = cluster.node(1).read("/etc/pve/pve-root-ca.pem");
            Authority authority = null;
            for (int i = 0; i < count; i++) {
                if (i % 3 == 0) {
                    authority = new Authority("c" + i / 3);
                }
                PracticeNode original = cluster.node(1 + i % 3);
                String name = "c%dn%d".formatted(i / 3, 1 + i % 3);
                Map<String, String> other = Map.of(
                        root, authority.pem(),
                        original.read("/etc/pve/local/pve-ssl.pem"), authority.issue(name, Duration.ofDays(700)),
                        original.read("/etc/machine-id").strip(), "%032x".formatted(random.nextLong() & Long.MAX_VALUE));
                String members = "c" + i / 3 + "n";
                int number = i;
                Map<String, byte[]> answers = new LinkedHashMap<>();
                recorded.get(i % 3).forEach((file, bytes) -> answers.put(file, replaced(bytes, other, members, number)));
                double seconds = Math.min(SLOWEST, MEDIAN * Math.exp(SPREAD * random.nextGaussian()));
                String address = "127.0.%d.%d".formatted(1 + i / 250, 1 + i % 250);
                nodes.put(address, new Node(address, name, Math.round(seconds * 1000), i % DEAD == DEAD / 2, answers));
            }
        }
        return nodes;
    }

    /** A line with the random word, and the script compressed. */
    private static void writeAsSent(String input, Path file) throws IOException {
        int script = input.indexOf('\n') + 1;
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(input.substring(0, script).getBytes(StandardCharsets.ISO_8859_1));
            try (OutputStream packed = new GZIPOutputStream(out)) {
                packed.write(input.substring(script).getBytes(StandardCharsets.ISO_8859_1));
            }
        }
    }

    private static PracticeNode.Exchange last(PracticeNode node) {
        return node.exchanges().stream()
                .filter(one -> one.printed().contains(" index\n") && one.printed().endsWith(" end\n"))
                .reduce((one, next) -> next)
                .orElseThrow(() -> new IllegalStateException("a practice node did not answer the scan"));
    }

    /** Whether a command was ended because it took too long: 124 and 137. */
    private static boolean isLate(Map<String, byte[]> answers) {
        return answers.entrySet().stream()
                .anyMatch(answer -> answer.getKey().endsWith(".r")
                        && new String(answer.getValue(), StandardCharsets.US_ASCII).strip().matches("124|137"));
    }

    private static byte[] replaced(byte[] bytes, Map<String, String> other, String members, int node) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        for (Map.Entry<String, String> one : other.entrySet()) {
            text = text.replace(one.getKey(), one.getValue());
        }
        text = MEMBER.matcher(text).replaceAll(found -> members + found.group(1));
        // No two clusters are on the same network.
        text = text.replace("192.0.2.", "10.%d.%d.".formatted(100 + node / 3 / 250, node / 3 % 250));
        // No two nodes have started their services at the same moment.
        return STARTED.matcher(text).replaceAll("$1" + (1_000_000 + node)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The files that a script has sent, by their names. */
    private static Map<String, byte[]> answers(String printed) {
        int index = printed.indexOf(" index\n");
        int data = printed.indexOf(" data\n", index);
        int at = data + " data\n".length();
        Map<String, byte[]> answers = new LinkedHashMap<>();
        for (String line : printed.substring(index + " index\n".length(), printed.lastIndexOf('\n', data)).split("\n")) {
            String[] words = line.split(" ");
            int size = Integer.parseInt(words[0]);
            answers.put(words[1], printed.substring(at, at + size).getBytes(StandardCharsets.ISO_8859_1));
            at += size;
        }
        return answers;
    }

    /** Those that a script asks for: a line of it begins with the probe's name, in the shell behind "run". */
    private static Map<String, byte[]> asked(Map<String, byte[]> answers, String script) {
        Set<String> names = ASKED.computeIfAbsent(
                script.substring(script.indexOf("BLOCKS=")),
                common -> PROBE.matcher(common).results().map(found -> found.group(1)).collect(Collectors.toSet()));
        Map<String, byte[]> some = new LinkedHashMap<>(answers);
        some.keySet().removeIf(file -> !file.startsWith("perl.") && !names.contains(file.substring(0, file.lastIndexOf('.'))));
        return some;
    }

    /** For each probe, how many different things the nodes print. */
    private static List<String> distinct(Collection<Node> nodes) {
        Map<String, Set<ByteBuffer>> printed = new TreeMap<>();
        nodes.forEach(node -> node.answers().forEach((file, bytes) -> {
            if (file.endsWith(".o") && bytes.length > 0) {
                printed.computeIfAbsent(file.substring(0, file.length() - 2), first -> new HashSet<>()).add(ByteBuffer.wrap(bytes));
            }
        }));
        return printed.entrySet().stream().map(one -> "%8d  %s".formatted(one.getValue().size(), one.getKey())).toList();
    }

    private static byte[] text(String nonce, Map<String, byte[]> answers) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringBuilder head = new StringBuilder("\n%s index\n".formatted(nonce));
        answers.forEach((file, bytes) -> head.append(bytes.length).append(' ').append(file).append('\n'));
        out.write(head.append(nonce).append(" data\n").toString().getBytes(StandardCharsets.ISO_8859_1));
        for (byte[] bytes : answers.values()) {
            out.write(bytes);
        }
        out.write("\n%s end\n".formatted(nonce).getBytes(StandardCharsets.ISO_8859_1));
        return out.toByteArray();
    }

    // ---------------------------------------------------------------- the server of this process

    private static int serve(Path directory, Map<Integer, Node> visited) throws IOException {
        ScheduledExecutorService later = Executors.newScheduledThreadPool(1);
        SshServer server = SshServer.setUpDefaultServer();
        server.setHost("127.0.0.1");
        server.setPort(0);
        var key = PracticeNode.newKey();
        server.setKeyPairProvider(KeyPairProvider.wrap(key));
        // It runs nothing: whoever has a key may listen to old answers.
        server.setPublickeyAuthenticator((user, any, session) -> true);
        server.setKeyExchangeFactories(List.of(ServerBuilder.DH2KEX.apply(BuiltinDHFactories.curve25519)));
        server.setCommandFactory((channel, line) -> new Answer(line, visited, later));
        server.start();
        Files.writeString(directory.resolve("host.pub"), PublicKeyEntry.toString(key.getPublic()) + "\n");
        return server.getPort();
    }

    /** Takes the script, thinks, and says what was recorded. */
    private static final class Answer implements Command {
        private static final Pattern NONCE = Pattern.compile("holdfast-[0-9a-f]+");

        private final String line;
        private final Map<Integer, Node> visited;
        private final ScheduledExecutorService later;
        private InputStream in;
        private OutputStream out;
        private ExitCallback exit;

        Answer(String line, Map<Integer, Node> visited, ScheduledExecutorService later) {
            this.line = line;
            this.visited = visited;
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
            Node node = visited.get(((InetSocketAddress) channel.getServerSession().getClientAddress()).getPort());
            Thread.ofVirtual().start(() -> {
                try {
                    // Ansible has it in its command line.
                    byte[] sent = line.startsWith("echo ") ? Base64.getDecoder().decode(line.split(" ")[1]) : in.readAllBytes();
                    String input = new Input(sent).text();
                    Matcher nonce = NONCE.matcher(input);
                    String word = nonce.find() ? nonce.group() : "?";
                    String clock = "%.6f".formatted(System.currentTimeMillis() / 1e3);
                    if (input.length() < 100) {
                        // Only the clock is asked for.
                        say("%s %s\n".formatted(word, clock).getBytes(StandardCharsets.US_ASCII), true);
                        return;
                    }
                    say("\n%s hello 0 %s\n".formatted(word, clock).getBytes(StandardCharsets.US_ASCII), false);
                    byte[] text = text(word, asked(node.answers(), input));
                    later.schedule(() -> Thread.ofVirtual().start(() -> say(text, true)), node.millis(), TimeUnit.MILLISECONDS);
                } catch (IOException e) {
                    exit.onExit(1);
                }
            });
        }

        private void say(byte[] text, boolean last) {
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

    // ---------------------------------------------------------------- the way to them

    /** Carries bytes between clients and the server, each a while later; one thread is enough. */
    private static final class Relay {
        private final Selector selector = Selector.open();
        private final Map<String, Node> nodes;
        private final int port;
        private final boolean byAddress;
        private final Map<Integer, Node> visited;
        private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::at).thenComparingLong(Due::number));
        private final List<SocketChannel> silent = new ArrayList<>();
        private long number;

        private record Due(long at, long number, Step step) {}

        private interface Step {
            void run() throws IOException;
        }

        /** One direction of the line that all connections share. */
        private static final class Line {
            private static final int MBITS = Integer.getInteger("mbits", 0);
            private long free = System.nanoTime();

            /** When so many more bytes are through. */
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

        Relay(Map<String, Node> nodes, int port, boolean byAddress, Map<Integer, Node> visited) throws IOException {
            this.nodes = nodes;
            this.port = port;
            this.byAddress = byAddress;
            this.visited = visited;
            int own = Integer.getInteger("port", 2222);
            for (Node node : nodes.values()) {
                ServerSocketChannel door = ServerSocketChannel.open();
                door.bind(new InetSocketAddress(node.address(), own));
                door.configureBlocking(false);
                door.register(selector, SelectionKey.OP_ACCEPT, node);
            }
        }

        void run() throws IOException {
            ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);
            while (true) {
                long wait = due.isEmpty() ? 0 : Math.max(1, (due.peek().at() - System.nanoTime() + 999_999) / 1_000_000);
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

        private void accept(ServerSocketChannel door, Node node) throws IOException {
            SocketChannel client = door.accept();
            if (client == null) {
                return;
            }
            if (node.dead()) {
                silent.add(client);
                return;
            }
            // The connection itself takes a way there and back.
            at(System.nanoTime() + 2 * WAY, () -> {
                SocketChannel server = SocketChannel.open(new InetSocketAddress(byAddress ? node.address() : "127.0.0.1", port));
                visited.put(((InetSocketAddress) server.getLocalAddress()).getPort(), node);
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
                at(pipe.line.carry(0) + WAY, () -> {
                    pipe.over = true;
                    write(pipe);
                });
            } else if (length > 0) {
                ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(buffer.array(), length));
                at(pipe.line.carry(length) + WAY, () -> {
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
                    // It is gone.
                }
            }
        }
    }
}
