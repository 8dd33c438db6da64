package holdfast.remote.node.ssh;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;

/** A client for ssh-agent's Unix socket. Uses one connection per request, with size and time limits. */
final class AgentClient {

    /** An agent may wait for the user to unlock it, to confirm, or to touch a key. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final int LIST = 11;
    private static final int LIST_RESPONSE = 12;
    private static final int SIGN = 13;
    private static final int SIGN_RESPONSE = 14;
    private static final int RESPONSE_LIMIT = 1 << 20;
    private static final int KEY_LIMIT = 2_000;
    private static final ScheduledExecutorService WATCHDOG = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "ssh-agent-deadline");
        thread.setDaemon(true);
        return thread;
    });

    private final Path socket;

    AgentClient(Path socket) {
        this.socket = socket;
    }

    /** Runs an action once a request has taken longer than one without a prompt does. */
    static Future<?> ifSlow(Runnable action) {
        return WATCHDOG.schedule(action, 5, TimeUnit.SECONDS);
    }

    /** A key that the agent holds. */
    record Key(byte[] blob, String comment) {}

    /** The keys that the agent holds, in its order. */
    List<Key> keys(Duration timeout) throws IOException {
        ByteArrayBuffer response = exchange(new byte[] {LIST}, LIST_RESPONSE, timeout);
        try {
            long count = response.getUInt();
            if (count > KEY_LIMIT) {
                throw new IOException("the agent reported too many keys (%d)".formatted(count));
            }
            List<Key> keys = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] blob = response.getBytes();
                keys.add(new Key(blob, new String(response.getBytes(), StandardCharsets.UTF_8)));
            }
            return keys;
        } catch (RuntimeException e) {
            throw new IOException("invalid response from the agent", e);
        }
    }

    /** Returns a signature in SSH wire format. May be slow: the agent may prompt the user or wait for a touch. */
    byte[] sign(byte[] blob, byte[] data, int flags, Duration timeout) throws IOException {
        ByteArrayBuffer request = new ByteArrayBuffer();
        request.putByte((byte) SIGN);
        request.putBytes(blob);
        request.putBytes(data);
        request.putInt(flags);
        try {
            return exchange(request.getCompactData(), SIGN_RESPONSE, timeout).getBytes();
        } catch (RuntimeException e) {
            throw new IOException("invalid response from the agent", e);
        }
    }

    private ByteArrayBuffer exchange(byte[] request, int expected, Duration timeout) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            ScheduledFuture<?> alarm = WATCHDOG.schedule(
                    () -> {
                        disconnect(channel);
                        return true;
                    },
                    timeout.toMillis(),
                    TimeUnit.MILLISECONDS);
            try {
                channel.connect(UnixDomainSocketAddress.of(socket));
                ByteBuffer out = ByteBuffer.allocate(4 + request.length);
                out.putInt(request.length).put(request).flip();
                while (out.hasRemaining()) {
                    channel.write(out);
                }
                int length = read(channel, 4).getInt();
                if (length < 1 || length > RESPONSE_LIMIT) {
                    throw new IOException("invalid response length from the agent (%d bytes)".formatted(length));
                }
                byte[] response = read(channel, length).array();
                if (response[0] != expected) {
                    throw new IOException("the agent refused the operation");
                }
                ByteArrayBuffer buffer = new ByteArrayBuffer(response);
                buffer.getByte();
                return buffer;
            } catch (ClosedChannelException e) {
                throw new IOException("the agent did not respond within %d s".formatted(timeout.toSeconds()), e);
            } finally {
                alarm.cancel(false);
            }
        }
    }

    private static void disconnect(java.io.Closeable channel) throws IOException {
        channel.close();
    }

    private static ByteBuffer read(SocketChannel channel, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (channel.read(buffer) < 0) {
                throw new IOException("the agent closed the connection");
            }
        }
        return buffer.flip();
    }
}
