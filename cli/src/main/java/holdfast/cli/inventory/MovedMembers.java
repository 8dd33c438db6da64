package holdfast.cli.inventory;

import holdfast.audit.check.InventoryGap;
import holdfast.base.text.Cidr;
import holdfast.cli.console.OutputFile;
import holdfast.inventory.Host;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.ScannedHostKeys;
import holdfast.remote.node.Target;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the unread hosts of one cluster at the addresses that the cluster has for their names. */
final class MovedMembers {

    /**
     * A member at a new address.
     *
     * @param variables the variables of its entry that get the cluster's values
     */
    record Move(Host host, Discovered.Member member, Map<String, String> variables) {}

    private final HostKeyScanner scanner;
    private final HostKeyFile keys;
    private final Set<String> given;
    private final Set<String> unrelated = new HashSet<>();
    private final List<Move> moves = new ArrayList<>();
    private final Map<String, String> left = new LinkedHashMap<>();

    /** {@code given} has the members that {@code --address} names. */
    MovedMembers(HostKeyScanner scanner, HostKeyFile keys, Set<String> given) {
        this.scanner = scanner;
        this.keys = keys;
        this.given = given;
    }

    List<Move> moves() {
        return moves;
    }

    /** Returns why an entry keeps its address, by host. */
    Map<String, String> left() {
        return left;
    }

    /** Returns the differences without the hosts that were found. */
    InventoryGap rest(InventoryGap gap) {
        return new InventoryGap(
                gap.hosts(),
                gap.missing(),
                gap.former(),
                gap.departed(),
                gap.quorateHost(),
                gap.unselected(),
                gap.unreachable().stream()
                        .filter(name -> moves.stream()
                                .noneMatch(move -> move.host().name().equals(name)))
                        .toList());
    }

    /**
     * Compares an unread host with the member of its name.
     *
     * @param isUnmatched whether the cluster has none of the entry's addresses; otherwise the host may only be down
     */
    void compare(Host host, Target old, Discovered.Member member, Target moved, boolean isUnmatched)
            throws NodeException {
        List<String> problems = SyncPlan.problems(member, keys);
        List<HostKey> known = known(old);
        if (!problems.isEmpty()) {
            if (isUnmatched || given.contains(member.name())) {
                keep(host, member, String.join("; ", problems));
            }
        } else if (old.host().equals(member.host())) {
            // The entry was edited by hand, and only the key is missing.
            if (known.isEmpty() && !member.check().alreadyKnown()) {
                move(host, member);
            }
        } else if (Cidr.address(old.host()).isEmpty()) {
            keep(
                    host,
                    member,
                    "the entry uses the name %s; update it in DNS or in your SSH configuration".formatted(old.host()));
        } else if (!presents(moved, known)) {
            keep(
                    host,
                    member,
                    "it does not present a host key that is known for %s; if it is the same node, set ansible_host at %s, then try again"
                            .formatted(old.host(), host.where()));
        } else if (given.contains(member.name())
                || (host.ringAddresses().contains(old.host())
                        && !member.entry().rings().contains(old.host()))) {
            move(host, member);
        } else {
            keep(
                    host,
                    member,
                    "you may have chosen %s on purpose; to replace it, add --address %s=%s"
                            .formatted(old.host(), member.name(), member.host()));
        }
    }

    /** An unread host is none of the new members if each of them presents another key than the one known for it. */
    void ruleOut(Target unread, List<Target> added) {
        try {
            List<HostKey> known = known(unread);
            for (Target member : added) {
                List<HostKey> shown = shown(member, known);
                if (shown.isEmpty() || !Collections.disjoint(shown, known)) {
                    return;
                }
            }
            unrelated.add(unread.name());
        } catch (NodeException e) {
            // Without a comparison, the host can still be any member.
        }
    }

    /** Returns the gap without the hosts that were ruled out. */
    InventoryGap undecided(InventoryGap gap) {
        return new InventoryGap(
                gap.hosts(),
                gap.missing(),
                gap.former(),
                gap.departed(),
                gap.quorateHost(),
                gap.unselected().stream()
                        .filter(name -> !unrelated.contains(name))
                        .toList(),
                gap.unreachable().stream()
                        .filter(name -> !unrelated.contains(name))
                        .toList());
    }

    private void move(Host host, Discovered.Member member) {
        Map<String, String> variables = member.addresses();
        variables.keySet().retainAll(host.vars().keySet());
        moves.add(new Move(host, member, variables));
    }

    private void keep(Host host, Discovered.Member member, String why) {
        left.put(
                host.name(),
                "%s is not moved to %s, the address of member %s: %s"
                        .formatted(host.name(), member.host(), member.name(), why));
    }

    /** Returns the keys that identify a host. The user's key for its address can be that of another project's node. */
    List<HostKey> known(Target target) throws NodeException {
        Optional<HostKeyScanner.PinnedKeys> pinned =
                scanner.pinnedKeys(target).filter(found -> found.file().isTrusted());
        if (pinned.isPresent()) {
            return pinned.get().keys();
        }
        String name = scanner.endpoint(target, OptionalInt.empty()).knownAs();
        return Stream.concat(
                        Stream.of(keys),
                        scanner.knownHostsFiles(target).stream()
                                .filter(Files::isRegularFile)
                                .map(file -> new HostKeyFile(OutputFile.shared("known_hosts", file))))
                .flatMap(file -> file.keysOf(name).stream())
                .toList();
    }

    /** The cluster's record alone would let a cluster claim the entry of another cluster's node with the same name. */
    private boolean presents(Target target, List<HostKey> known) throws NodeException {
        return !Collections.disjoint(shown(target, known), known);
    }

    /** Returns the keys that a host presents, of the types of the known ones. */
    List<HostKey> shown(Target target, List<HostKey> known) throws NodeException {
        List<String> types = known.stream().map(HostKey::type).distinct().toList();
        return types.isEmpty()
                ? List.of()
                : scanner.scanKeys(target, OptionalInt.empty(), types, phase -> {}).keys().values().stream()
                        .flatMap(result ->
                                result instanceof ScannedHostKeys.Shown shown ? Stream.of(shown.key()) : Stream.empty())
                        .toList();
    }
}
