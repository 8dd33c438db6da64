package holdfast.lab.embedded;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.keyboard.UserAuthKeyboardInteractiveFactory;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKeyFactory;

/**
 * An embedded node: an SSH server on loopback that runs commands with the real {@code /bin/sh}, confined to a private
 * directory. It accepts one key for any user, unless {@code /state/refuse-USER} exists.
 */
public class EmbeddedNode implements AutoCloseable {

    private final String name;
    final NodeDirectory tree;
    final SshServer server = SshServer.setUpDefaultServer();
    private final KeyPair hostKey = newKey();
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();
    private final Set<Process> running = ConcurrentHashMap.newKeySet();
    private volatile boolean recording;
    private volatile boolean noDelay = true;
    private volatile BooleanSupplier refusesLogins = () -> false;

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

    /**
     * Creates a node that does not listen yet.
     *
     * @param name the host name
     * @param directory the directory for the node's files; removed on close
     * @param login the key that may log in
     */
    EmbeddedNode(String name, Path directory, PublicKey login) throws IOException {
        this.name = name;
        this.tree = new NodeDirectory(directory);
        server.setHost("127.0.0.1");
        server.setPort(0);
        server.setNioWorkers(1);
        server.setSessionFactory(new NoDelaySessions(server, () -> noDelay));
        server.setKeyPairProvider(KeyPairProvider.wrap(hostKey));
        server.setPublickeyAuthenticator((user, key, session) ->
                !refusesLogins.getAsBoolean() && !has("/state/refuse-" + user) && KeyUtils.compareKeys(key, login));
        server.addSessionListener(new KeyExchangeOffer(tree));
        server.setUserAuthFactories(
                List.of(UserAuthKeyboardInteractiveFactory.INSTANCE, UserAuthPublicKeyFactory.INSTANCE));
        server.setCommandFactory((channel, command) -> new NodeDirectoryCommand(this, command));
        // Without ssh-keygen, the key could not be identified on this node.
        if (has("/bin/ssh-keygen")) {
            for (String home : List.of("/root", "/home/ops")) {
                tree.write(home + "/.ssh/authorized_keys", PublicKeyEntry.toString(login) + " you@practice\n");
            }
        }
    }

    /** Stops offering the method that takes a password, as a hardened node does. */
    public void acceptOnlyKeys() {
        server.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
    }

    /** Generates an ed25519 key pair. */
    public static KeyPair newKey() {
        try {
            return SecurityUtils.getKeyPairGenerator(SecurityUtils.ED25519).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("ed25519 is not available in this JVM", e);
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

    /** Starts recording traffic for {@link #exchanges}. */
    public EmbeddedNode record() {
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

    /** Rejects new logins while a condition holds. Existing sessions continue. */
    public void refuseLoginsWhile(BooleanSupplier condition) {
        refusesLogins = condition;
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
    public final boolean has(String path) {
        return Files.exists(tree.at(path), LinkOption.NOFOLLOW_LINKS);
    }

    Path root() {
        return tree.root();
    }

    /** Writes a file on the node ({@code /etc/…}) or the output of a stand-in ({@code /state/…}). */
    public EmbeddedNode file(String path, String content) {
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

    /** Creates a relative link, as pmxcfs does. */
    public EmbeddedNode link(String path, String target) {
        try {
            tree.link(path, target);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Shows a file of pmxcfs's database directory as open in a process; the kernel appends " (deleted)" to a deleted one. */
    public EmbeddedNode openFile(int pid, int descriptor, String name) {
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

    /** Deletes a file. */
    public EmbeddedNode without(String path) {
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

    /** Groups packets as a real server does, for counting round trips. This costs at least 40 ms per command. */
    public void enableTcpDelays() {
        noDelay = false;
    }

    /** Returns the known_hosts line that makes a client trust this node. */
    public String knownHostsLine() {
        return "[127.0.0.1]:" + port() + " " + org.apache.sshd.common.config.keys.PublicKeyEntry.toString(hostKey());
    }

    void stop() {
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
        tree.remove();
    }
}
