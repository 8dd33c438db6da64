package holdfast.cli.inventory;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.scan.Discovery;
import holdfast.audit.scan.Scan;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.discovery.KeyCheck;
import holdfast.inventory.discovery.Roster;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.Target;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the nodes whose host key has changed, and decides which of the new keys the operator may confirm. */
final class ChangedHostKeys {

    /**
     * A host key that may replace the known ones.
     *
     * @param host the inventory entry at that address, if any
     * @param witnesses the members that have the key on record; without any, the user must compare its fingerprint
     * @param pinned the keys that the project has for the node, if they are outdated
     * @param files the user's own {@code known_hosts} files for the node
     */
    record Replacement(
            String name,
            Optional<Host> host,
            String knownAs,
            HostKey key,
            List<String> witnesses,
            Optional<HostKeyScanner.PinnedKeys> pinned,
            List<Path> files) {

        boolean isOf(String inventoryName) {
            return host.filter(entry -> entry.name().equals(inventoryName)).isPresent();
        }

        String line() {
            return "%s %s %s".formatted(knownAs, key.type(), key.base64());
        }

        /** Returns the entry of the member that had this address before. Without ring addresses, it may be an alias. */
        Optional<Host> former() {
            return host.filter(
                    entry -> !witnesses.isEmpty() && !entry.ringAddresses().isEmpty() && !hasName(entry, name));
        }
    }

    private static final List<String> ALL_TYPES =
            List.of("ssh-ed25519", "ssh-rsa", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521");

    private static final String FROM_CONSOLE =
            "if you cannot, show its fingerprint on its console with 'ssh-keygen -lf /etc/ssh/ssh_host_rsa_key.pub', and add: --fingerprint SHA256:FINGERPRINT";

    private final List<Replacement> replacements = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private final Set<String> matched = new HashSet<>();

    /** The records of the members that have presented a key of the project. */
    private final List<Roster> pinnedRosters = new ArrayList<>();

    private final Sessions sessions;
    private final Inventory inventory;
    private final HostKeyFile shared;
    private final List<Scan.Seen> changed;

    ChangedHostKeys(Sessions sessions, Inventory inventory, HostKeyFile shared, Scan.Result scan) {
        this.shared = shared;
        this.sessions = sessions;
        this.inventory = inventory;
        this.changed = scan.seen().stream()
                .filter(node -> node.failedWith(LoginFailure.HOST_KEY_CHANGED)
                        || (refusesLogin(node) && isOutdated(node.assignment().target())))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Takes the nodes that present a key with one of these fingerprints. No member needs to verify such a key. */
    void confirm(FingerprintOption fingerprints) {
        if (!fingerprints.isGiven()) {
            return;
        }
        for (Scan.Seen node : List.copyOf(changed)) {
            Target target = node.assignment().target();
            try {
                Optional<HostKey> key = shown(target, ALL_TYPES).stream()
                        .map(ScannedHostKeys.Shown::key)
                        .filter(fingerprints::confirms)
                        .findFirst();
                if (key.isPresent()) {
                    add(target.name(), Optional.of(host(node)), target, key.get(), List.of());
                    changed.remove(node);
                }
            } catch (NodeException e) {
                // The comparison with the members reports the same error.
            }
        }
    }

    static boolean refusesLogin(Scan.Seen node) {
        return node.failedWith(LoginFailure.DENIED);
    }

    /** Whether the shared file has only old keys. A login misses that once the user has accepted the new key in ssh. */
    private boolean isOutdated(Target target) {
        try {
            List<HostKey> known = shared.keysOf(
                    scanner().endpoint(target, OptionalInt.empty()).knownAs());
            if (known.isEmpty()) {
                return false;
            }
            List<ScannedHostKeys.Shown> shown =
                    shown(target, known.stream().map(HostKey::type).distinct().toList());
            return !shown.isEmpty() && shown.stream().noneMatch(one -> known.contains(one.key()));
        } catch (NodeException e) {
            // The caller reports that the node is unreachable.
            return false;
        }
    }

    List<Replacement> replacements() {
        return replacements;
    }

    List<String> refusals() {
        return refusals;
    }

    /**
     * Compares the changed keys with the records of one cluster.
     *
     * @param members the members that were read
     * @param missing the members without an inventory entry, whose addresses may still have an old key
     * @param objection why the members cannot be relied on
     */
    void compare(
            ClusterResult cluster,
            List<Scan.Seen> members,
            List<String> missing,
            Optional<String> objection,
            Discovery discovery) {
        if (members.isEmpty() || (changed.isEmpty() && missing.isEmpty())) {
            return;
        }
        List<Roster> rosters = new ArrayList<>();
        try {
            for (Scan.Seen member : members) {
                Target target = member.assignment().target();
                rosters.add(discovery.roster(target));
                if (scanner().pinnedKeys(target).isPresent()) {
                    pinnedRosters.add(rosters.getLast());
                }
            }
        } catch (NodeException e) {
            changed.forEach(node -> matched.add(host(node).name()));
            refusals.add("no host key is replaced in %s: %s".formatted(cluster.name(), e.why()));
            return;
        }
        for (Roster.Entry entry : rosters.getFirst().entries()) {
            if (rosters.stream().anyMatch(roster -> roster.self().equals(entry.name()))) {
                continue;
            }
            Optional<Scan.Seen> node = changed.stream()
                    .filter(one -> isAt(host(one), one.assignment().target(), entry))
                    .findFirst();
            node.ifPresent(one -> matched.add(host(one).name()));
            Optional<Target> target = node.map(one -> one.assignment().target())
                    .or(() -> missing.contains(entry.name())
                            ? discovery.target(
                                    entry, members.getLast().assignment().target())
                            : Optional.empty());
            if (objection.isEmpty()) {
                target.ifPresent(one -> compare(entry, one, node.map(this::host), rosters));
            } else if (node.isPresent()) {
                refuse(entry.name(), "%s; restore the cluster first, or %s".formatted(objection.get(), FROM_CONSOLE));
            }
        }
    }

    private void compare(Roster.Entry entry, Target target, Optional<Host> host, List<Roster> rosters) {
        try {
            List<ScannedHostKeys.Shown> shown = shown(target, KeyCheck.types(entry));
            if (host.isEmpty() && shown.stream().noneMatch(ChangedHostKeys::isChanged) && !isOutdated(target)) {
                return;
            }
            Optional<HostKey> key = shown.stream()
                    .map(ScannedHostKeys.Shown::key)
                    .filter(one -> rosters.stream().allMatch(roster -> records(roster, entry.name(), one)))
                    .findFirst();
            if (key.isPresent()) {
                // A member that only the user's own known_hosts identifies can be a node of another project.
                boolean needsPinned = scanner().pinnedKeys(target).isPresent();
                List<String> witnesses = rosters.stream()
                        .filter(roster -> !needsPinned || pinnedRosters.contains(roster))
                        .map(Roster::self)
                        .toList();
                add(entry.name(), host, target, key.get(), witnesses);
            } else {
                refuse(
                        entry.name(),
                        "the other members do not have the key that it presents, which could be a man-in-the-middle attack; if you reinstalled it, join it with 'pvecm add' or run 'pvecm updatecerts' on its console, then try again; "
                                + FROM_CONSOLE);
            }
        } catch (NodeException e) {
            // The plan for a missing member reports the same error.
            host.ifPresent(one -> refuse(entry.name(), e.why()));
        }
    }

    /** Handles the hosts that no member that was read lists. Call it after all clusters were compared. */
    void compareStandalone() {
        for (Scan.Seen node : changed) {
            Host host = host(node);
            Target target = node.assignment().target();
            if (matched.contains(host.name())) {
                continue;
            }
            try {
                shown(target, ALL_TYPES.subList(0, 3)).stream()
                        .findFirst()
                        .map(ScannedHostKeys.Shown::key)
                        .ifPresent(key -> add(host.name(), Optional.of(host), target, key, List.of()));
            } catch (NodeException e) {
                refuse(host.name(), e.why());
            }
        }
    }

    private void add(String name, Optional<Host> host, Target target, HostKey key, List<String> witnesses) {
        try {
            String knownAs = scanner().endpoint(target, OptionalInt.empty()).knownAs();
            replacements.add(new Replacement(
                    name,
                    host,
                    knownAs,
                    key,
                    witnesses,
                    outdatedPins(target),
                    scanner().knownHostsFiles(target)));
        } catch (NodeException e) {
            refuse(name, e.why());
        }
    }

    /** Returns empty if the node still has all keys of the project, so that only the user's own file is outdated. */
    private Optional<HostKeyScanner.PinnedKeys> outdatedPins(Target target) throws NodeException {
        Optional<HostKeyScanner.PinnedKeys> pinned = scanner().pinnedKeys(target);
        List<HostKey> keys = pinned.map(HostKeyScanner.PinnedKeys::keys).orElse(List.of());
        if (keys.isEmpty()) {
            return pinned;
        }
        List<String> types = keys.stream().map(HostKey::type).distinct().toList();
        List<HostKey> presented =
                shown(target, types).stream().map(ScannedHostKeys.Shown::key).toList();
        return presented.containsAll(keys) ? Optional.empty() : pinned;
    }

    private void refuse(String name, String why) {
        refusals.add("the host key of %s is not replaced: %s".formatted(name, why));
    }

    private List<ScannedHostKeys.Shown> shown(Target target, List<String> types) throws NodeException {
        return scanner().scanKeys(target, OptionalInt.empty(), types, phase -> {}).keys().values().stream()
                .flatMap(result -> result instanceof ScannedHostKeys.Shown shown ? Stream.of(shown) : Stream.empty())
                // A revoked key is never offered.
                .filter(shown -> isChanged(shown) || !(shown.status() instanceof ScannedHostKeys.Refused))
                .toList();
    }

    private HostKeyScanner scanner() {
        return sessions.connector().scanner().orElseThrow();
    }

    private Host host(Scan.Seen node) {
        return inventory.host(node.assignment().target().name()).orElseThrow();
    }

    private static boolean isChanged(ScannedHostKeys.Shown shown) {
        return shown.status() instanceof ScannedHostKeys.Refused refused && refused.isChanged();
    }

    private static boolean records(Roster roster, String name, HostKey key) {
        return roster.entries().stream()
                .anyMatch(entry -> entry.name().equals(name) && entry.known().contains(key));
    }

    /** Another cluster may use the same node name, so the name counts only for an entry without ring addresses. */
    private static boolean isAt(Host host, Target target, Roster.Entry entry) {
        return Stream.concat(Stream.of(target.host()), host.ringAddresses().stream())
                        .anyMatch(address -> entry.rings().contains(address)
                                || entry.address().equals(Optional.of(address)))
                || (host.ringAddresses().isEmpty() && hasName(host, entry.name()));
    }

    static boolean hasName(Host host, String name) {
        return host.name().replaceFirst("\\..*", "").equalsIgnoreCase(name);
    }
}
