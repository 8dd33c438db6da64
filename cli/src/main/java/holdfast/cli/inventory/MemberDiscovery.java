package holdfast.cli.inventory;

import holdfast.audit.scan.Discovery;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.cli.options.Connections;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.session.Sessions;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Discovers a cluster from one member, and saves its verified host keys. */
public record MemberDiscovery(Connections ssh, AddressOption addresses, Notices notices, Terminal screen) {

    private static final int FORKS = 50;

    /** Returns the cluster, or reports why the member could not be read. */
    public Optional<Discovered> read(MemberAddress member) throws InterruptedException {
        return read(member, error -> false);
    }

    /** Like {@link #read(MemberAddress)}, but tries again while {@code resolves} changes the login options. */
    public Optional<Discovered> read(MemberAddress member, Predicate<NodeException> resolves)
            throws InterruptedException {
        while (true) {
            Target first = member.target(ssh);
            try {
                return Optional.of(discover(first));
            } catch (NodeException e) {
                if (!resolves.test(e)) {
                    screen.err()
                            .println("holdfast: %s: %s: %s"
                                    .formatted(
                                            Clean.line(first.host(), 100),
                                            e.phase().label(),
                                            Clean.line(e.why(), 1000)));
                    return Optional.empty();
                }
            }
        }
    }

    private Discovered discover(Target first) throws NodeException, InterruptedException {
        try (Sessions sessions = ssh.sessions(List.of(), notices);
                LiveProgress live = notices.progress().start(1)) {
            Discovered found = new Discovery(
                            sessions, sessions.connector().scanner().orElseThrow(), FORKS, live, addresses.byNode())
                    .run(first);
            addresses.reportUnused(found, notices);
            return found;
        }
    }

    public boolean usesSudo(Discovered found) {
        return ssh.options.login().become() && !found.user().equals("root");
    }

    public void show(Discovered found, PrintStream out) {
        new DiscoveryView(screen, out).show(found);
    }

    /** What was written to a file of host keys, and whether it has a different key for a member. */
    public record SavedKeys(String summary, boolean hasConflicts) {}

    /** Adds the keys to a file or replaces it, and reports conflicts. */
    public SavedKeys saveKeys(Discovered found, OutputFile file, boolean replaces) {
        if (replaces || !file.exists()) {
            file.write(found.knownHosts(notices.environment().now(), Version.number()), replaces);
            return new SavedKeys(
                    "wrote %s: %s"
                            .formatted(
                                    file.file(), Plural.count(found.keyLines().size(), "key")),
                    /* hasConflicts= */ false);
        }
        HostKeyFile existing = new HostKeyFile(file);
        List<String> conflicts = existing.conflicts(found.keyLines());
        conflicts.forEach(conflict -> screen.err().println("holdfast: " + Clean.line(conflict, 1000)));
        return new SavedKeys(
                "added to %s: %s".formatted(file.file(), Plural.count(existing.add(found.keyLines()), "key")),
                !conflicts.isEmpty());
    }
}
