package holdfast.audit.query;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.Assignment;
import holdfast.inventory.Inventory;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import holdfast.remote.session.Sessions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Repeated polling must not look like password guessing. */
final class QuorumPollTest {

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private final Clock clock = new Clock() {
        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return now;
        }
    };

    /** Returns how many logins are attempted in one hour on a node that fails in the given phase. */
    private int attempts(Phase phase, boolean passwordLogin, boolean sudoPassword) throws InterruptedException {
        return attempts(new NodeException(phase, "no"), passwordLogin, sudoPassword);
    }

    private int attempts(NodeException failure, boolean passwordLogin, boolean sudoPassword)
            throws InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        Connector refusing = new Connector() {
            @Override
            public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
                attempts.incrementAndGet();
                throw failure;
            }

            @Override
            public void close() {}
        };
        List<Assignment> nodes = Inventory.load(List.of("pve1,"), List.of(), List.of()).hosts().stream()
                .map(host -> new Assignment(
                        new Target(
                                host.name(),
                                host.name(),
                                java.util.OptionalInt.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                false),
                        host.policy()))
                .toList();
        QuorumPoll poll = new QuorumPoll(
                new Sessions(
                        refusing, sudoPassword ? Optional.of(Secret.of(new char[] {'x'})) : Optional.empty(), clock),
                1,
                passwordLogin,
                (node, reached) -> {});
        for (int i = 0; i < 720; i++) {
            QuorumPoll.Result result = poll.query(nodes);
            assertThat(result.unplaced()).extracting(QuorumPoll.Unplaced::node).containsExactly("pve1");
            now = now.plus(Duration.ofSeconds(5));
        }
        return attempts.get();
    }

    @Test
    void unreachableNodeIsRetriedOnEveryPoll() throws InterruptedException {
        assertThat(attempts(Phase.CONNECT, true, true)).isEqualTo(720);
    }

    @Test
    void rejectedLoginIsRetriedWithBackoff() throws InterruptedException {
        assertThat(attempts(Phase.AUTHENTICATE, false, false)).isBetween(10, 20);
        // A booting node rejects all logins, and the sudo password has not been tried yet.
        assertThat(attempts(Phase.AUTHENTICATE, false, true)).isBetween(10, 20);
    }

    /** The password was not rejected: the login can succeed once /etc/pve responds again. */
    @Test
    void hungLoginIsRetriedEvenWithPassword() throws InterruptedException {
        NodeException hung = new NodeException(Phase.AUTHENTICATE, "no end").causedBy(Optional.of(LoginFailure.HUNG));
        assertThat(attempts(hung, true, false)).isBetween(10, 20);
    }

    @Test
    void rejectedPasswordIsNotRetried() throws InterruptedException {
        assertThat(attempts(Phase.AUTHENTICATE, true, false)).isEqualTo(1);
        assertThat(attempts(Phase.BECOME, false, true)).isEqualTo(1);
    }
}
