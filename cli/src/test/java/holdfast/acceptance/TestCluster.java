package holdfast.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/** A cluster that its owner has marked for tests. The methods {@code assume…} end a scenario as "not run". */
public final class TestCluster implements AutoCloseable {

    private static final Duration BOOT = Duration.ofMinutes(20);

    private final List<Node> nodes;
    private final Path privateKey;
    private final Workspace workspace;
    private final RestartCommand restart;

    TestCluster(List<Node> nodes, Path privateKey, Workspace workspace, RestartCommand restart) {
        this.nodes = List.copyOf(nodes);
        this.privateKey = privateKey;
        this.workspace = workspace;
        this.restart = restart;
    }

    public List<Node> nodes() {
        return nodes;
    }

    public Node first() {
        return nodes.getFirst();
    }

    public Node last() {
        return nodes.getLast();
    }

    public Marker marker() {
        return Marker.parse(first().survey().all("marker"));
    }

    /** The key with which root logs in. */
    public Path privateKey() {
        return privateKey;
    }

    public String publicKey() {
        return workspace
                .run("ssh-keygen", "-y", "-f", privateKey.toString())
                .out()
                .strip();
    }

    public Workspace workspace() {
        return workspace;
    }

    public void assumeMembers(int count) {
        assumeTrue(nodes.size() >= count, "needs a cluster of " + count + " members");
    }

    /** Call this before any change of corosync or the firewall: a member that loses quorum would be reset. */
    public void assumeNoWatchdog() {
        List<Boolean> armed = fromEveryNode(node -> node.has("/run/watchdog-mux.active"));
        assumeFalse(armed.contains(true), "a watchdog is armed");
    }

    public void assumeProgram(String program) {
        assumeTrue(first().hasProgram(program), "the nodes have no " + program);
    }

    /** Waits until every member has quorum and sees all others. */
    public void awaitMembers() {
        String complete =
                "pvecm status | grep -q '^Quorate: *Yes' && [ $(grep -c '\"online\": 1' /etc/pve/.members) = %d ]"
                        .formatted(nodes.size());
        onEveryNode(node -> node.await("all members are online", complete));
    }

    /** Reconnects to the nodes after a reboot, restarts those that stay off, and returns whether all are connected. */
    public boolean watchNodes() {
        return !fromEveryNode(node -> restart.watch(node.session()).isEmpty()).contains(false);
    }

    public void awaitNodes() {
        Await.within(BOOT, "all nodes are running (see --restart for nodes that stay off)", this::watchNodes);
    }

    /** Runs on all nodes in parallel. */
    public void onEveryNode(Consumer<Node> work) {
        inParallel(nodes, node -> {
            work.accept(node);
            return node;
        });
    }

    /** Runs on all nodes in parallel, and returns the results in the order of the nodes. */
    public <T> List<T> fromEveryNode(Function<Node, T> work) {
        return inParallel(nodes, work);
    }

    static <S, T> List<T> inParallel(List<S> items, Function<S, T> work) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<T>> futures = new ArrayList<>();
            for (S item : items) {
                futures.add(threads.submit(() -> work.apply(item)));
            }
            List<T> results = new ArrayList<>();
            for (Future<T> future : futures) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new AssertionError(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.session().close());
    }
}
