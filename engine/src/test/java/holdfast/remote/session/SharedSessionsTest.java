package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SharedSessionsTest implements Connector {

    private final List<Opened> opened = new ArrayList<>();
    private final Sessions sessions = new Sessions(this, Optional.empty(), Clock.systemUTC());
    private boolean isBehindJumpHost;

    private static Target target(String node) {
        return new Target(node, node, OptionalInt.empty(), Optional.empty(), Optional.empty(), false, false);
    }

    private void logInAndOut(String node) throws NodeException {
        sessions.open(target(node)).close();
    }

    @Test
    void stagesShareOneLoginUntilSharingStops() throws NodeException {
        sessions.shared().start();
        logInAndOut("pve1");
        logInAndOut("pve1");
        assertThat(opened).map(Opened::isOpen).containsExactly(true);

        sessions.shared().stop();
        logInAndOut("pve1");
        assertThat(opened).map(Opened::isOpen).containsExactly(false, false);
    }

    @Test
    void loginThatVerifiesAccessIsNeverShared() throws NodeException {
        sessions.shared().start();
        logInAndOut("pve1");
        sessions.openUrgently(target("pve1"), phase -> {}).close();
        assertThat(opened).map(Opened::isOpen).containsExactly(true, false);
    }

    @Test
    void sessionInUseIsNotGivenToASecondCaller() throws NodeException {
        sessions.shared().start();
        try (RootSession first = sessions.open(target("pve1"));
                RootSession second = sessions.open(target("pve1"))) {
            assertThat(second).isNotSameAs(first);
        }
        assertThat(opened).filteredOn(Opened::isOpen).hasSize(1);
    }

    @Test
    void lostConnectionIsReplaced() throws NodeException {
        sessions.shared().start();
        logInAndOut("pve1");
        opened.getFirst().close();
        logInAndOut("pve1");
        assertThat(opened).map(Opened::isOpen).containsExactly(false, true);
    }

    @Test
    void sessionWithAnUnfinishedScriptIsClosed() throws NodeException {
        sessions.shared().start();
        try (RootSession session = sessions.open(target("pve1"))) {
            assertThatThrownBy(() -> session.run("true", Duration.ofSeconds(1), 0))
                    .isInstanceOf(NodeException.class);
        }
        assertThat(opened).map(Opened::isOpen).containsExactly(false);
    }

    @Test
    void idleSessionsLeaveTunnelsOfAJumpHostFree() throws NodeException {
        isBehindJumpHost = true;
        sessions.shared().start();
        for (int node = 1; node <= 12; node++) {
            logInAndOut("pve" + node);
        }
        assertThat(opened).filteredOn(Opened::isOpen).hasSize(5);
    }

    @Override
    public Connection open(Target target, Consumer<Phase> progress) {
        opened.add(new Opened());
        return opened.getLast();
    }

    @Override
    public void close() {
        opened.forEach(Opened::close);
    }

    /** A connection whose commands time out. */
    private final class Opened implements Connection {
        private boolean isOpen = true;

        @Override
        public Execution execute(Command command) {
            return new Execution(
                    OptionalInt.empty(), new byte[0], new byte[0], false, "timed out", 0, OptionalLong.empty());
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public boolean usesJumpHost() {
            return isBehindJumpHost;
        }

        @Override
        public String address() {
            return "192.0.2.1:22";
        }

        @Override
        public String user() {
            return "root";
        }

        @Override
        public boolean byKey() {
            return true;
        }

        @Override
        public Optional<HostKey> hostKey() {
            return Optional.empty();
        }

        @Override
        public void close() {
            isOpen = false;
        }
    }
}
