package holdfast.lab.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.auth.keyboard.UserAuthKeyboardInteractiveFactory;
import org.apache.sshd.server.auth.pubkey.PublickeyAuthenticator;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.server.session.ServerSession;
import org.jspecify.annotations.Nullable;

/** An embedded node on which a test can stage faults, and inspect what the client has done. */
public final class SimulatedNode extends EmbeddedNode {
    private final List<Fault> faults = new CopyOnWriteArrayList<>();

    private final List<Received> commands = new CopyOnWriteArrayList<>();

    private final AtomicInteger logins = new AtomicInteger();

    private final List<Channel> portHolders = new ArrayList<>();

    private final CountDownLatch closed = new CountDownLatch(1);

    private volatile boolean filesHang;

    private @Nullable SimulatedApi api;

    /** A command line and the time it was received. */
    public record Received(Instant at, String line) {}

    SimulatedNode(String name, Path directory, PublicKey login) throws IOException {
        super(name, directory, login);
        KeyPairProvider own = server.getKeyPairProvider();
        KeyPair other = newKey();
        server.setKeyPairProvider(
                (KeyPairProvider) session -> has(Fault.OtherHostKey.class) ? List.of(other) : own.loadKeys(session));
        PublickeyAuthenticator healthy = server.getPublickeyAuthenticator();
        server.setPublickeyAuthenticator((user, key, session) -> {
            if (has(Fault.HangInAuthentication.class)) {
                hang();
            }
            if (has(Fault.CutOff.class)) {
                session.close(true);
                return false;
            }
            return !has(Fault.RefuseLogins.class) && healthy.authenticate(user, key, session);
        });
        server.addSessionListener(new PreAuthFaults(this));
        server.setUserAuthFactories(List.of(UserAuthKeyboardInteractiveFactory.INSTANCE, new Keys(this)));
        server.setCommandFactory((channel, command) -> {
            commands.add(new Received(Instant.now(), command));
            return new FaultyCommand(this, command);
        });
    }

    /** Starts a node that accepts this key. Its directory is removed on close. */
    public static SimulatedNode start(String name, Path directory, PublicKey login) throws IOException {
        SimulatedNode node = new SimulatedNode(name, directory, login);
        node.server.start();
        return node;
    }

    @Override
    public SimulatedNode file(String path, String content) {
        super.file(path, content);
        return this;
    }

    @Override
    public SimulatedNode without(String path) {
        super.without(path);
        return this;
    }

    @Override
    public SimulatedNode link(String path, String target) {
        super.link(path, target);
        return this;
    }

    @Override
    public SimulatedNode openFile(int pid, int descriptor, String name) {
        super.openFile(pid, descriptor, name);
        return this;
    }

    @Override
    public SimulatedNode record() {
        super.record();
        return this;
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
            new HungFiles(tree).hang("/etc/pve", hung);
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

    /** Clears all faults. */
    public SimulatedNode withoutFaults() {
        faults.clear();
        return this;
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

    /** Sets the software name in the SSH server's identification. */
    public void identifyAs(String software) {
        CoreModuleProperties.SERVER_IDENTIFICATION.set(server, software);
    }

    @Override
    void stop() {
        closed.countDown();
        SimulatedApi running = api;
        if (running != null) {
            running.close();
        }
        super.stop();
    }

    @Override
    public void close() {
        super.close();
        for (Channel one : portHolders) {
            try {
                one.close();
            } catch (IOException e) {
                // Errors during shutdown are irrelevant.
            }
        }
    }
}
