package holdfast.cli.scan;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP relay between a client and a node that counts the traffic. */
final class CountingRelay implements AutoCloseable {

    private final ServerSocket listener;
    private final int node;

    final AtomicInteger connections = new AtomicInteger();

    /** How often the client sent data after receiving data from the node. */
    final AtomicInteger roundTrips = new AtomicInteger();

    final AtomicLong sent = new AtomicLong();
    final AtomicLong received = new AtomicLong();

    CountingRelay(int node) throws IOException {
        this.node = node;
        listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().name("relay").start(this::serve);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void serve() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                connections.incrementAndGet();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), node);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                AtomicInteger turn = new AtomicInteger();
                forward(client, server, sent, () -> {
                    if (turn.getAndSet(1) != 1) {
                        roundTrips.incrementAndGet();
                    }
                });
                forward(server, client, received, () -> turn.set(2));
            } catch (IOException e) {
                // The test has ended, or the node has stopped.
            }
        }
    }

    private static void forward(Socket from, Socket to, AtomicLong bytes, Runnable turn) {
        Thread.ofPlatform().daemon().name("relay-copy").start(() -> {
            byte[] buffer = new byte[64 * 1024];
            try (from;
                    to;
                    InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                    turn.run();
                    bytes.addAndGet(length);
                    out.write(buffer, 0, length);
                }
            } catch (IOException e) {
                // One side closed the connection.
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
