package holdfast.cli.replay;

import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.OfferedAlgorithms;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Passes commands on to real nodes and keeps the first output of each probe.
 *
 * @param nodes receives the output; safe for several threads
 */
record Recorder(Connector real, Map<String, Recording.Node> nodes) implements Connector {

    @Override
    public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
        Connection connection = real.open(target, progress);
        return new Tap(
                connection,
                nodes.computeIfAbsent(
                        target.name(),
                        name -> new Recording.Node(
                                connection.user(),
                                connection.key().orElseThrow(),
                                connection.offered().orElseThrow(),
                                new ConcurrentSkipListMap<>())));
    }

    @Override
    public void close() {
        real.close();
    }

    private record Tap(Connection real, Recording.Node node) implements Connection {

        @Override
        public Execution execute(Command command) throws NodeException {
            Execution execution = real.execute(command);
            CollectProtocol.of(command)
                    .ifPresent(script -> script.parse(execution.stdout()).forEach(node.probes()::putIfAbsent));
            return execution;
        }

        @Override
        public String address() {
            return real.address();
        }

        @Override
        public String user() {
            return real.user();
        }

        @Override
        public boolean byKey() {
            return real.byKey();
        }

        @Override
        public Optional<String> key() {
            return real.key();
        }

        @Override
        public Optional<OfferedAlgorithms> offered() {
            return real.offered();
        }

        @Override
        public Optional<HostKey> hostKey() {
            return real.hostKey();
        }

        @Override
        public void close() {
            real.close();
        }
    }
}
