package holdfast.lab.embedded;

import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.NetworkChannel;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.sshd.common.io.IoSession;
import org.apache.sshd.common.io.nio2.Nio2Session;
import org.apache.sshd.common.util.Readable;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.session.SessionFactory;

/**
 * SSH sessions that can send and acknowledge TCP data immediately. Nagle's algorithm holds back a small packet until the
 * previous one is acknowledged, which Linux delays by 40 ms.
 */
final class NoDelaySessions extends SessionFactory {

    /** Only Linux has TCP_QUICKACK, and resets it by itself. Its constant would require the module jdk.net. */
    private static final Set<String> OPTIONS = Set.of("TCP_NODELAY", "TCP_QUICKACK");

    private final BooleanSupplier isEnabled;

    NoDelaySessions(SshServer server, BooleanSupplier isEnabled) {
        super(server);
        this.isEnabled = isEnabled;
    }

    @Override
    public void messageReceived(IoSession session, Readable message) throws Exception {
        if (isEnabled.getAsBoolean() && session instanceof Nio2Session connection) {
            NetworkChannel socket = connection.getSocket();
            for (SocketOption<?> option : socket.supportedOptions()) {
                if (OPTIONS.contains(option.name())) {
                    enable(socket, option);
                }
            }
        }
        super.messageReceived(session, message);
    }

    private static <T> void enable(NetworkChannel socket, SocketOption<T> option) {
        try {
            socket.setOption(option, option.type().cast(true));
        } catch (IOException e) {
            // The connection has been closed.
        }
    }
}
