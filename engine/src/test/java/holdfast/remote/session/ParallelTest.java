package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Phase;
import holdfast.testkit.ForkedJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class ParallelTest {

    /** Processes 200 nodes. Each holds a socket until all have one, or for the given number of milliseconds. */
    static final class SocketHolder {
        private SocketHolder() {}

        public static void main(String[] args) throws InterruptedException {
            List<Integer> nodes = IntStream.range(0, 200).boxed().toList();
            CountDownLatch all = new CountDownLatch(nodes.size());
            List<Boolean> together = Parallel.onNodes(1000, List.of(), nodes, (node, ticket) -> {
                try (SocketChannel socket = SocketChannel.open()) {
                    ticket.reached(Phase.PROBE);
                    ticket.scriptArrived();
                    all.countDown();
                    return all.await(Long.parseLong(args[0]), TimeUnit.MILLISECONDS) && socket.isOpen();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            System.out.println(together.size() + (together.contains(false) ? " in turns" : " at once"));
        }
    }

    @Test
    void nodesRunInTurnsIfFileDescriptorsAreScarce() throws IOException {
        assertThat(ForkedJvm.withFiles(190, SocketHolder.class, "100")).containsExactly("200 in turns");
    }

    @Test
    void nodesRunConcurrentlyWithEnoughFileDescriptors() throws IOException {
        assertThat(ForkedJvm.withFiles(1024, SocketHolder.class, "60000")).containsExactly("200 at once");
    }
}
