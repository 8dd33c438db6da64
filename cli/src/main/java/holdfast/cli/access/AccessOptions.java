package holdfast.cli.access;

import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.inventory.Host;
import holdfast.node.Connector;
import holdfast.node.Secret;
import holdfast.poll.AccessPoll;
import holdfast.poll.AccessRun;
import holdfast.session.Sessions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** Which clusters the verbs of {@code access} ask, and how. */
public final class AccessOptions {

    @Mixin
    public InventoryOptions inventory = new InventoryOptions();

    @Mixin
    public ForksOption forks = new ForksOption();

    @Mixin
    public ScreenOptions screen = new ScreenOptions();

    @Mixin
    public SshOptionGroup ssh = new SshOptionGroup();

    /** The selected nodes that can be members of clusters, or all mistakes that can be told before anything is contacted. */
    public List<Host> hosts(Terminal screen) {
        ssh.validate();
        return inventory.selectMembers(new Notices(screen, this.screen.quiet));
    }

    /** Asks all of them. */
    AccessRun ask(Terminal screen, List<Host> hosts) throws InterruptedException {
        Notices notices = new Notices(screen, this.screen.quiet);
        LiveProgress progress = notices.progress();
        Optional<Secret> sudoPassword = ssh.sudoPassword(screen);
        Instant askedAt = Instant.now();
        long start = System.nanoTime();
        try (Connector connector = ssh.connector(screen, progress, notices);
                LiveProgress live = progress.start(hosts.size())) {
            AccessPoll.Result polled = new AccessPoll(
                            new Sessions(connector, sudoPassword, Clock.systemUTC()), forks.visits(), live)
                    .ask(ssh.assignments(hosts, notices, notices.once(false)));
            return new AccessRun(
                    askedAt, Duration.ofNanos(System.nanoTime() - start).toMillis(), polled);
        }
    }
}
