package holdfast.cli.inventory;

import holdfast.audit.scan.Discovery;
import holdfast.base.text.Plural;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.cli.options.Connections;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.Target;
import holdfast.remote.session.Sessions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Discovers a cluster from one member, and saves its verified host keys. */
public record MemberDiscovery(Connections ssh, AddressOption addresses, Notices notices, Terminal screen) {

    private static final int FORKS = 50;

    /** Returns the cluster, or reports why the member could not be read. */
    public Optional<Discovered> read(MemberAddress member) throws InterruptedException {
        return read(member, _ -> false, first -> discover(first, _ -> {}));
    }

    /** Reads a cluster with its route, and tries again while {@code resolves} changes the login options. */
    public Optional<Discovered> readWithRoute(MemberAddress member, Predicate<NodeException> resolves)
            throws InterruptedException {
        return read(member, resolves, first -> discover(first, Discovery::recordRoute));
    }

    /**
     * Reads the cluster of a member that must present a confirmed key. The user's own keys can be those of another site,
     * so they reject no member.
     *
     * @param projectKeys the file of a trusted project, which gets the confirmed key before the login
     */
    public Optional<Discovered> readConfirmed(
            MemberAddress member,
            Predicate<NodeException> resolves,
            FingerprintOption fingerprints,
            OutputFile projectKeys)
            throws InterruptedException {
        return read(member, resolves, first -> {
            pin(first, fingerprints, new HostKeyFile(projectKeys));
            return discover(first, discovery -> {
                discovery.recordRoute();
                discovery.ignoreUsersKeys();
            });
        });
    }

    private interface Attempt {
        Discovered run(Target first) throws NodeException, InterruptedException;
    }

    private Optional<Discovered> read(MemberAddress member, Predicate<NodeException> resolves, Attempt attempt)
            throws InterruptedException {
        while (true) {
            Target first = member.target(ssh);
            try {
                return Optional.of(attempt.run(first));
            } catch (NodeException e) {
                if (!resolves.test(e)) {
                    screen.err()
                            .line(
                                    "holdfast: %s: %s: %s",
                                    first.host(), e.phase().label(), e.why());
                    return Optional.empty();
                }
            }
        }
    }

    private void pin(Target first, FingerprintOption fingerprints, HostKeyFile projectKeys) throws NodeException {
        try (Sessions sessions = ssh.sessions(List.of(), notices)) {
            HostKeyScanner scanner = sessions.connector().scanner().orElseThrow();
            HostKey key =
                    scanner.scanKeys(first, OptionalInt.empty(), HostKey.TYPES, phase -> {}).keys().values().stream()
                            .flatMap(result -> result instanceof ScannedHostKeys.Shown shown
                                    ? Stream.of(shown.key())
                                    : Stream.empty())
                            .filter(fingerprints::confirms)
                            .findFirst()
                            .orElseThrow(
                                    () -> new NodeException(
                                            Phase.HOST_KEY,
                                            "none of its host keys matches --fingerprint, so the address may lead to another machine; check your VPN and jump host, and give one fingerprint for each host that you name"));
            // Only sync replaces a key of the project. The login rejects a revoked key.
            if (scanner.pinnedKeys(first).isEmpty()) {
                String name = scanner.endpoint(first, OptionalInt.empty()).knownAs();
                projectKeys.add(List.of("%s %s %s".formatted(name, key.type(), key.base64())));
            }
        }
    }

    private Discovered discover(Target first, Consumer<Discovery> setUp) throws NodeException, InterruptedException {
        try (Sessions sessions = ssh.sessions(List.of(), notices);
                LiveProgress live = notices.progress().start(1)) {
            Discovery discovery = new Discovery(
                    sessions, sessions.connector().scanner().orElseThrow(), FORKS, live, addresses.byNode());
            setUp.accept(discovery);
            Discovered found = discovery.run(first);
            addresses.reportUnused(found, notices);
            return found;
        }
    }

    public boolean usesSudo(Discovered found) {
        return ssh.options.login().become() && !found.user().equals("root");
    }

    public void show(Discovered found, Printer out) {
        new DiscoveryView(screen, out).show(found);
    }

    /** What was written to a file of host keys, and whether it has a different key for a member. */
    public record SavedKeys(String summary, boolean hasConflicts) {}

    /** Adds those keys to the user's file for which it has no other. Behind jump hosts, two sites can share an address. */
    public SavedKeys saveFreeKeys(Discovered found, OutputFile file) {
        int added = new HostKeyFile(file).add(found.keyLines());
        return new SavedKeys(
                "added to %s: %s".formatted(file.file(), Plural.count(added, "key")), /* hasConflicts= */ false);
    }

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
        conflicts.forEach(conflict -> screen.err().line("holdfast: %s", conflict));
        return new SavedKeys(
                "added to %s: %s".formatted(file.file(), Plural.count(existing.add(found.keyLines()), "key")),
                !conflicts.isEmpty());
    }
}
