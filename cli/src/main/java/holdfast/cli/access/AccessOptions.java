package holdfast.cli.access;

import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.inventory.Host;
import holdfast.poll.AccessPoll;
import holdfast.poll.AccessRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Mixin;

/** Which clusters the verbs of {@code access} ask, and how. */
public final class AccessOptions {

    @Mixin
    public InventoryOptions inventory;

    @Mixin
    public ForksOption forks = new ForksOption();

    @Mixin
    public ScreenOptions screen = new ScreenOptions();

    @Mixin
    public SshOptionGroup ssh;

    private final Environment environment;

    AccessOptions(Environment environment) {
        this.environment = environment;
    }

    /** The selected nodes that can be members of clusters, or all mistakes that can be told before anything is contacted. */
    public List<Host> hosts() {
        ssh.validate();
        return inventory.selectMembers(new Notices(environment, screen.quiet));
    }

    /** Asks all of them. */
    AccessRun ask(List<Host> hosts) throws InterruptedException {
        Notices notices = new Notices(environment, screen.quiet);
        return ssh.on(hosts, notices, (sessions, nodes, progress) -> {
            Instant askedAt = environment.now();
            long start = System.nanoTime();
            AccessPoll.Result polled = new AccessPoll(sessions, forks.visits(), progress).ask(nodes);
            return new AccessRun(
                    askedAt, Duration.ofNanos(System.nanoTime() - start).toMillis(), polled);
        });
    }
}
