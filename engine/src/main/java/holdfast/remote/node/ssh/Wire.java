package holdfast.remote.node.ssh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.AttributeRepository;
import org.apache.sshd.common.io.IoHandler;
import org.apache.sshd.common.io.IoService;
import org.apache.sshd.common.io.IoSession;
import org.apache.sshd.common.io.IoWriteFuture;
import org.apache.sshd.common.util.Readable;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.apache.sshd.common.util.closeable.AbstractCloseable;
import org.jspecify.annotations.Nullable;

/** The network connection of an SSH session that has no socket of its own. */
abstract class Wire extends AbstractCloseable implements IoSession {

    private static final AtomicLong IDS = new AtomicLong(1L << 32);

    private final long id = IDS.incrementAndGet();
    private final Map<Object, Object> attributes = new HashMap<>();
    private final SshTransport transport;
    private final ConnectionContext context;

    Wire(SshTransport transport, ConnectionContext context) {
        this.transport = transport;
        this.context = context;
        attributes.put(AttributeRepository.class, context.attributes());
    }

    /** Sends bytes to the server without blocking. */
    abstract IoWriteFuture send(byte[] bytes) throws IOException;

    /** Releases what carried the connection. */
    abstract void release();

    ClientSession startSession() throws Exception {
        transport.handler().sessionCreated(this);
        return SshTransport.adopt(getRemoteAddress(), context);
    }

    void receive(byte[] data) {
        Readable readable = new ByteArrayBuffer(data);
        IoHandler handler = transport.handler();
        try {
            handler.messageReceived(this, readable);
        } catch (Exception e) {
            try {
                handler.exceptionCaught(this, e);
            } catch (Exception again) {
                close(true);
            }
        }
    }

    @Override
    public IoWriteFuture writeBuffer(Buffer buffer) throws IOException {
        // Copy the data: a channel wraps its input in place, which would corrupt this session's packet.
        byte[] bytes = Arrays.copyOfRange(buffer.array(), buffer.rpos(), buffer.wpos());
        return send(bytes);
    }

    @Override
    protected void doCloseImmediately() {
        super.doCloseImmediately();
        try {
            transport.handler().sessionClosed(this);
        } catch (Exception e) {
            // It was closing anyway.
        }
        release();
    }

    @Override
    public long getId() {
        return id;
    }

    @Override
    public synchronized @Nullable Object getAttribute(Object key) {
        return attributes.get(key);
    }

    @Override
    public synchronized @Nullable Object setAttribute(Object key, Object value) {
        return attributes.put(key, value);
    }

    @Override
    public synchronized @Nullable Object setAttributeIfAbsent(Object key, Object value) {
        return attributes.putIfAbsent(key, value);
    }

    @Override
    public synchronized @Nullable Object removeAttribute(Object key) {
        return attributes.remove(key);
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return InetSocketAddress.createUnresolved(context.host.host(), context.host.port());
    }

    @Override
    public SocketAddress getLocalAddress() {
        return InetSocketAddress.createUnresolved("tunnel", 0);
    }

    @Override
    public @Nullable SocketAddress getAcceptanceAddress() {
        return null;
    }

    @Override
    public IoService getService() {
        return transport.service();
    }

    @Override
    public void shutdownOutputStream() {
        close(false);
    }

    @Override
    public void suspendRead() {
        // A channel's window or a pipe bounds what can arrive.
    }

    @Override
    public void resumeRead() {
        // See suspendRead.
    }
}
