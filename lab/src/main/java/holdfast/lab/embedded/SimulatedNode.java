package holdfast.lab.embedded;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.keyboard.UserAuthKeyboardInteractiveFactory;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.server.session.ServerSession;
import org.jspecify.annotations.Nullable;

/**
 * An embedded node: an SSH server on loopback that runs commands with the real {@code /bin/sh}, confined to a private
 * directory. It accepts one key for any user, unless {@code /state/refuse-USER} exists.
 */
public final class SimulatedNode implements AutoCloseable {

    private final String name;
    private final NodeDirectory tree;
    private final SshServer server;
    private final KeyPair hostKey;
    private final List<Fault> faults = new CopyOnWriteArrayList<>();
    private final List<Received> commands = new CopyOnWriteArrayList<>();
    private final AtomicInteger logins = new AtomicInteger();
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();
    private final Set<Process> running = ConcurrentHashMap.newKeySet();
    private final List<Channel> portHolders = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean recording;
    private volatile boolean filesHang;
    private volatile boolean noDelay;
    private @Nullable SimulatedApi api;

    /** A command line and the time it was received. */
    public record Received(Instant at, String line) {}

    /** More than any test prints. Exceeding it is an error, so that a test never inspects truncated output. */
    private static final int RECORDED_LIMIT = 64 * 1024 * 1024;

    /** A command line, its decompressed standard input, and everything it printed on both streams. */
    public static final class Exchange {
        private final String line;
        private final String input;
        private final boolean kept;
        private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        private boolean truncated;

        private Exchange(String line, String input, boolean kept) {
            this.line = line;
            this.input = input;
            this.kept = kept;
        }

        public String line() {
            return line;
        }

        public String input() {
            return input;
        }

        /** Returns the output as Latin-1 (one character per byte). */
        public synchronized String printed() {
            if (truncated) {
                throw new IllegalStateException("the command's output exceeded the recording limit");
            }
            return printed.toString(StandardCharsets.ISO_8859_1);
        }

        private synchronized void printed(byte[] bytes, int start, int length) {
            truncated |= printed.size() + length > RECORDED_LIMIT;
            if (!truncated) {
                printed.write(bytes, start, length);
            }
        }

        /** Returns a stream that records everything written to it. */
        OutputStream copying(OutputStream to) {
            return kept ? new Copying(to, this) : to;
        }
    }

    private static final class Copying extends FilterOutputStream {
        private final Exchange exchange;

        Copying(OutputStream to, Exchange exchange) {
            super(to);
            this.exchange = exchange;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            exchange.printed(bytes, start, length);
            out.write(bytes, start, length);
        }
    }

    private SimulatedNode(String name, NodeDirectory tree, SshServer server, KeyPair hostKey) {
        this.name = name;
        this.tree = tree;
        this.server = server;
        this.hostKey = hostKey;
    }

    /**
     * Starts a node.
     *
     * @param name the host name
     * @param directory the directory for the node's files; removed on close
     * @param login the key that may log in
     */
    public static SimulatedNode start(String name, Path directory, PublicKey login) throws IOException {
        KeyPair hostKey = newKey();
        SshServer server = SshServer.setUpDefaultServer();
        SimulatedNode node = new SimulatedNode(name, new NodeDirectory(directory), server, hostKey);
        server.setHost("127.0.0.1");
        server.setPort(0);
        server.setNioWorkers(1);
        server.setSessionFactory(new NoDelaySessions(server, () -> node.noDelay));
        KeyPair other = newKey();
        server.setKeyPairProvider(
                (KeyPairProvider) session -> List.of(node.has(Fault.OtherHostKey.class) ? other : hostKey));
        server.setPublickeyAuthenticator((user, key, session) -> {
            if (node.has(Fault.HangInAuthentication.class)) {
                node.hang();
            }
            if (node.has(Fault.CutOff.class)) {
                session.close(true);
                return false;
            }
            return !node.has(Fault.RefuseLogins.class)
                    && !node.has("/state/refuse-" + user)
                    && KeyUtils.compareKeys(key, login);
        });
        server.addSessionListener(new KeyExchangeOffer(node.tree));
        server.addSessionListener(new PreAuthFaults(node));
        server.setUserAuthFactories(List.of(UserAuthKeyboardInteractiveFactory.INSTANCE, new Keys(node)));
        server.setCommandFactory((channel, command) -> new NodeDirectoryCommand(node, node.tree, command));
        // Without ssh-keygen, the key could not be identified on this node.
        if (node.has("/bin/ssh-keygen")) {
            for (String home : List.of("/root", "/home/ops")) {
                node.file(home + "/.ssh/authorized_keys", PublicKeyEntry.toString(login) + " you@practice\n");
            }
        }
        server.start();
        return node;
    }

    /** Injects the faults that occur before authentication, and counts logins. */
    private record PreAuthFaults(SimulatedNode node) implements SessionListener {
        @Override
        public void sessionCreated(Session session) {
            if (node.has(Fault.Unresponsive.class)) {
                node.hang();
            }
            if (node.has(Fault.OtherProtocol.class)) {
                byte[] page =
                        "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
                try {
                    session.getIoSession()
                            .writeBuffer(new ByteArrayBuffer(page))
                            .verify(5, TimeUnit.SECONDS);
                } catch (IOException e) {
                    // The client disconnected.
                }
            }
            if (node.has(Fault.OtherProtocol.class) || node.has(Fault.HangUp.class)) {
                session.close(true);
            }
        }

        @Override
        public void sessionEvent(Session session, Event event) {
            if (event == Event.Authenticated) {
                node.logins.incrementAndGet();
            }
            if (event == Event.KeyEstablished && node.has(Fault.SlowLogin.class)) {
                try {
                    TimeUnit.SECONDS.sleep(2);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /**
     * Root's authorized_keys is a link into /etc/pve. If that hangs, root's login hangs without blocking other users.
     */
    private static final class Keys extends UserAuthPublicKeyFactory {
        private final SimulatedNode node;

        Keys(SimulatedNode node) {
            this.node = node;
        }

        @Override
        public UserAuthPublicKey createUserAuth(ServerSession session) {
            return new UserAuthPublicKey(getSignatureFactories()) {
                @Override
                public @Nullable Boolean doAuth(Buffer buffer, boolean init) throws Exception {
                    // Null means that authentication is still in progress; this one never completes.
                    boolean hangs = node.filesHang && getUsername().equals("root");
                    return hangs ? null : super.doAuth(buffer, init);
                }
            };
        }
    }

    /** Generates an ed25519 key pair. */
    public static KeyPair newKey() {
        try {
            return SecurityUtils.getKeyPairGenerator(SecurityUtils.ED25519).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("ed25519 is not available in this JVM", e);
        }
    }

    private void hang() {
        try {
            // Returns when the node is closed. No client waits as long as five minutes.
            if (!closed.await(5, TimeUnit.MINUTES)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public String name() {
        return name;
    }

    public int port() {
        return server.getPort();
    }

    public PublicKey hostKey() {
        return hostKey.getPublic();
    }

    /** Returns all received command lines, unmodified. */
    public List<String> commands() {
        return commands.stream().map(Received::line).toList();
    }

    /** Returns the number of successful logins. */
    public int logins() {
        return logins.get();
    }

    /** Returns all received command lines with their timestamps. */
    public List<Received> received() {
        return List.copyOf(commands);
    }

    void received(String line) {
        commands.add(new Received(Instant.now(), line));
    }

    /** Starts recording traffic for {@link #exchanges}. */
    public SimulatedNode record() {
        recording = true;
        return this;
    }

    /** Returns the commands recorded since {@link #record}, in order of their start. */
    public List<Exchange> exchanges() {
        return List.copyOf(exchanges);
    }

    Exchange exchange(String line, CommandInput input) {
        Exchange exchange = new Exchange(line, recording ? input.text() : "", recording);
        if (recording) {
            exchanges.add(exchange);
        }
        return exchange;
    }

    void track(Process process) {
        running.removeIf(former -> !former.isAlive());
        running.add(process);
    }

    /** Returns the active faults. */
    List<Fault> faults() {
        return faults.stream().flatMap(this::active).toList();
    }

    private boolean has(Class<? extends Fault> kind) {
        return faults().stream().anyMatch(kind::isInstance);
    }

    private Stream<Fault> active(Fault fault) {
        if (fault instanceof Fault.When when) {
            return when.condition().getAsBoolean() ? active(when.fault()) : Stream.empty();
        }
        return fault instanceof Fault.While(var file, var other)
                ? tree.matching(file).isEmpty() ? Stream.empty() : active(other)
                : Stream.of(fault);
    }

    /** Returns the paths on the node that match a pattern with {@code *} wildcards. */
    public List<String> matching(String pattern) {
        return tree.matching(pattern);
    }

    /** Returns the contents of a file. */
    public String read(String path) {
        try {
            return Files.readString(tree.at(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a file, directory or link exists at the path. */
    public boolean has(String path) {
        return Files.exists(tree.at(path), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the mode and contents of every file, to verify that nothing changed or that everything was restored. */
    public SortedMap<String, String> snapshot() {
        SortedMap<String, String> all = new TreeMap<>();
        try {
            for (Path file : tree.files()) {
                String content = Files.isSymbolicLink(file)
                        ? "-> " + Files.readSymbolicLink(file)
                        : Files.isRegularFile(file)
                                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                                : "(special file)";
                String mode = Files.isSymbolicLink(file)
                        ? ""
                        : PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                all.put("/" + tree.root().relativize(file), mode + " " + content);
            }
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path root() {
        return tree.root();
    }

    /** Writes a file on the node ({@code /etc/…}) or the output of a stand-in ({@code /state/…}). */
    public SimulatedNode file(String path, String content) {
        try {
            tree.write(path, content);
            if (path.startsWith("/etc/ssh/")) {
                // The change takes effect immediately, as if sshd had been reloaded.
                tree.write("/state/ssh.read", Instant.now().getEpochSecond() + "\n");
            }
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Writes a boot partition image, made with the real {@code mkfs.vfat} and {@code mcopy} in the layout that
     * proxmox-boot-tool uses for UEFI. It contains kernel 6.8.12-9-pve and, if {@code isNewest}, 6.8.12-11-pve.
     *
     * @param path {@code /dev/disk/by-uuid/…}, or {@code /state/boot-partition} for the result of a refresh
     */
    public SimulatedNode bootPartition(String path, boolean isNewest) {
        try {
            tree.write(path, "");
            DiskImage.write("boot-partition/%s.txt".formatted(isNewest ? "newest" : "older"), tree.at(path));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates a relative link, as pmxcfs does. */
    public SimulatedNode link(String path, String target) {
        try {
            tree.link(path, target);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Shows a file of pmxcfs's database directory as open in a process; the kernel appends " (deleted)" to a deleted one. */
    public SimulatedNode openFile(int pid, int descriptor, String name) {
        try {
            Path link = tree.at("/proc/%d/fd/%d".formatted(pid, descriptor));
            Files.createDirectories(link.getParent());
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, tree.at("/var/lib/pve-cluster/" + name));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes root's authorized_keys a link to the cluster's shared file, as on a real member. */
    public SimulatedNode linkRootKeys() {
        without("/root/.ssh/authorized_keys");
        try {
            Files.createSymbolicLink(
                    tree.root().resolve("root/.ssh/authorized_keys"),
                    tree.root().resolve("etc/pve/priv/authorized_keys"));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a file. */
    public SimulatedNode without(String path) {
        try {
            tree.delete(path);
            if (path.startsWith("/etc/ssh/")) {
                tree.write("/state/ssh.read", Instant.now().getEpochSecond() + "\n");
            }
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Makes reads under {@code /etc/pve} block forever, as with a hung pmxcfs; directories can still be listed. Root's
     * login also hangs after the key exchange, but other users can log in.
     */
    public SimulatedNode hangClusterFiles() {
        return hang(true);
    }

    /** Makes the files under {@code /etc/pve} readable again. */
    public SimulatedNode resumeClusterFiles() {
        return hang(false);
    }

    private SimulatedNode hang(boolean hung) {
        try {
            tree.hang("/etc/pve", hung);
            filesHang = hung;
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public SimulatedNode fault(Fault fault) {
        faults.add(fault);
        return this;
    }

    void disableTcpDelays() {
        noDelay = true;
    }

    /** Clears all faults. */
    public SimulatedNode withoutFaults() {
        faults.clear();
        return this;
    }

    /** Returns the known_hosts line that makes a client trust this node. */
    public String knownHostsLine() {
        return "[127.0.0.1]:" + port() + " " + org.apache.sshd.common.config.keys.PublicKeyEntry.toString(hostKey());
    }

    /** Stops listening, so that connections are refused. The port stays bound so that no other process can use it. */
    public void refuse() {
        int port = port();
        stop();
        try {
            SocketChannel taken = SocketChannel.open();
            portHolders.add(taken);
            taken.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                    .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops responding, like a machine that is powered off: packets to the port are dropped. */
    public void vanish() {
        int port = port();
        stop();
        try {
            ServerSocketChannel full = ServerSocketChannel.open();
            portHolders.add(full);
            full.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1);
            // The kernel drops connection attempts when the accept queue is full.
            for (int i = 0; i < 6; i++) {
                SocketChannel waiting = SocketChannel.open();
                portHolders.add(waiting);
                waiting.configureBlocking(false);
                waiting.connect(full.getLocalAddress());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Serves the API with this certificate, which becomes the node's certificate, and returns the loopback port. */
    int serveApi(CertificateAuthority.Identity identity) throws IOException {
        SimulatedApi former = api;
        if (former != null) {
            return former.port();
        }
        file("/etc/pve/local/pve-ssl.pem", identity.certificate());
        file("/state/served.pem", identity.certificate());
        SimulatedApi started = SimulatedApi.start(tree, identity);
        api = started;
        return started.port();
    }

    private void stop() {
        closed.countDown();
        SimulatedApi running = api;
        if (running != null) {
            running.close();
        }
        try {
            server.stop(true);
        } catch (IOException e) {
            // Errors during shutdown are irrelevant.
        }
    }

    @Override
    public void close() {
        stop();
        // The rollback timer of a fix detects that its file has been deleted.
        running.forEach(process -> {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        });
        for (Channel one : portHolders) {
            try {
                one.close();
            } catch (IOException e) {
                // Errors during shutdown are irrelevant.
            }
        }
        tree.remove();
    }

    /** Sets the software name in the SSH server's identification. */
    public void identifyAs(String software) {
        CoreModuleProperties.SERVER_IDENTIFICATION.set(server, software);
    }
}
