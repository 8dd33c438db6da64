package holdfast.cli.access;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.AccessRun;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.history.EarlierAuthorities;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.model.policy.Policy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;

/** The options for selecting and connecting to clusters. */
public final class AccessOptions {

    @Mixin
    public InventoryLoader inventory;

    @Mixin
    public ForksOption forks = new ForksOption();

    @Mixin
    public ScreenOptions screen = new ScreenOptions();

    @Mixin
    public Connections ssh;

    private final Environment environment;

    AccessOptions(Environment environment) {
        this.environment = environment;
    }

    /**
     * Returns the selected nodes that can be cluster members. Reports all usage errors that can be detected before
     * connecting.
     */
    public List<Host> hosts() {
        ssh.options.validate();
        return inventory.selectMembers(new Notices(environment, screen.quiet));
    }

    /** Queries the hosts. */
    AccessRun query(List<Host> hosts) throws InterruptedException {
        return query(hosts, UnaryOperator.identity());
    }

    /** Queries the hosts, and evaluates them with changed policies. */
    AccessRun query(List<Host> hosts, UnaryOperator<Policy> change) throws InterruptedException {
        Notices notices = new Notices(environment, screen.quiet);
        return ssh.on(hosts, notices, (sessions, nodes, progress) -> {
            Instant queriedAt = environment.now();
            long start = System.nanoTime();
            EarlierAuthorities earlier =
                    new EarlierAuthorities(new StoreOptions(environment), inventory.options.sources, notices);
            List<Assignment> changed = nodes.stream()
                    .map(node -> new Assignment(node.target(), change.apply(node.policy())))
                    .toList();
            AccessPoll.Result polled = new AccessPoll(sessions, forks.reads(), progress).query(earlier.addTo(changed));
            return new AccessRun(
                    queriedAt, Duration.ofNanos(System.nanoTime() - start).toMillis(), polled);
        });
    }
}
