package holdfast.model.netfilter;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * One end of real connections, started inside a network namespace. {@code listen PORT…} prints "ready" and accepts
 * connections. {@code dial} reads lines of {@code FROM[#PORT] TO PORT} and, after an empty line, prints whether each
 * one connected.
 */
public final class Peer {

    /**
     * A handshake with the neighboring namespace takes microseconds, and the kernel completes it without this process.
     */
    private static final int HANDSHAKE_MILLIS = 100;

    private Peer() {}

    public static void main(String[] args) throws Exception {
        if (args[0].equals("listen")) {
            for (int i = 1; i < args.length; i++) {
                ServerSocket socket = new ServerSocket(Integer.parseInt(args[i]), 4096);
                Thread.ofPlatform().start(() -> accept(socket));
            }
            System.out.println("ready");
            return;
        }
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.out.println("ready");
        List<SocketChannel> calls = new ArrayList<>();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.isEmpty()) {
                Thread.sleep(HANDSHAKE_MILLIS);
                StringBuilder results = new StringBuilder();
                for (SocketChannel call : calls) {
                    results.append(connected(call) ? '+' : '-');
                }
                System.out.println(results);
                calls.clear();
            } else {
                String[] words = line.split(" ");
                calls.add(dial(words[0], words[1], Integer.parseInt(words[2])));
            }
        }
    }

    private static void accept(ServerSocket socket) {
        while (true) {
            try {
                socket.accept().close();
            } catch (IOException e) {
                return;
            }
        }
    }

    private static SocketChannel dial(String from, String to, int port) throws IOException {
        SocketChannel call = SocketChannel.open();
        try {
            call.configureBlocking(false);
            String[] source = (from + "#0").split("#");
            call.bind(new InetSocketAddress(InetAddress.getByName(source[0]), Integer.parseInt(source[1])));
            call.connect(new InetSocketAddress(InetAddress.getByName(to), port));
        } catch (IOException e) {
            call.close();
        }
        return call;
    }

    private static boolean connected(SocketChannel call) {
        try (call) {
            return call.finishConnect();
        } catch (IOException e) {
            return false;
        }
    }
}
