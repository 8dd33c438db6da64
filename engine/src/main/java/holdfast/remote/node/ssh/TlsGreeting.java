package holdfast.remote.node.ssh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Tests whether a port answers the first message of a TLS handshake. No data is exchanged, so nothing is trusted. */
final class TlsGreeting {

    /** The content type of a handshake record; a refusal is an alert (RFC 8446, 5.1). */
    private static final int HANDSHAKE = 22;

    private TlsGreeting() {}

    /** Returns empty if the server accepts the connection and then stays silent, as it does when it is overloaded. */
    static Optional<Boolean> isAnswered(InetSocketAddress server, Duration limit) {
        try (Socket socket = new Socket()) {
            socket.connect(server, Math.toIntExact(limit.toMillis()));
            socket.setSoTimeout(Math.toIntExact(limit.toMillis()));
            return greet(socket);
        } catch (IOException e) {
            return Optional.of(false);
        }
    }

    private static Optional<Boolean> greet(Socket socket) throws IOException {
        try {
            SSLEngine client = SSLContext.getDefault().createSSLEngine();
            client.setUseClientMode(true);
            byte[] hello = new byte[client.getSession().getPacketBufferSize()];
            int length =
                    client.wrap(ByteBuffer.allocate(0), ByteBuffer.wrap(hello)).bytesProduced();
            socket.getOutputStream().write(hello, 0, length);
            return Optional.of(socket.getInputStream().read() == HANDSHAKE);
        } catch (SocketTimeoutException | NoSuchAlgorithmException e) {
            return Optional.empty();
        }
    }
}
