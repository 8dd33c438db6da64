package holdfast.cli.inventory;

import holdfast.inventory.Host;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Follows a standalone node to a new address. No cluster can vouch for it there, so it must present a known host key. */
record MovedStandalone(HostKeyScanner scanner, HostKeyFile keys) {

    /**
     * A node that was recognized.
     *
     * @param former the address for which its keys were known
     * @param keyLines those keys, for the new address
     */
    record Move(Host host, String former, String address, List<String> keyLines) {}

    /**
     * Recognizes a node at the address that the operator has given.
     *
     * @throws NodeException if it does not respond there, or presents no key that is known for its present address
     */
    Move to(Host host, Target old, String address) throws NodeException {
        List<HostKey> known = new MovedMembers(scanner, keys, Set.of()).known(old);
        if (known.isEmpty()) {
            throw new NodeException(Phase.HOST_KEY, "no host key is known for %s", old.host());
        }
        List<String> lines = presented(old.at(address), known);
        if (lines.isEmpty()) {
            throw new NodeException(
                    Phase.HOST_KEY,
                    "it does not present a host key that is known for %s; a reinstalled node needs ansible_host set at %s",
                    old.host(),
                    host.where());
        }
        return new Move(host, old.host(), address, lines);
    }

    /**
     * Recognizes a node whose entry was edited by hand, by the key of an address that no host has any longer.
     *
     * @param inUse all hosts of the inventory
     */
    Optional<Move> edited(Host host, Target target, List<Target> inUse) throws NodeException {
        if (!new MovedMembers(scanner, keys, Set.of()).known(target).isEmpty()) {
            return Optional.empty();
        }
        Set<String> unused = new LinkedHashSet<>(keys.hosts());
        Set<HostKey> taken = new HashSet<>();
        for (Target other : inUse) {
            String name = scanner.endpoint(other, OptionalInt.empty()).knownAs();
            unused.remove(name);
            taken.addAll(keys.keysOf(name));
        }
        Map<HostKey, String> formerAddresses = new LinkedHashMap<>();
        unused.forEach(name -> keys.keysOf(name).forEach(key -> formerAddresses.putIfAbsent(key, name)));
        formerAddresses.keySet().removeAll(taken);
        List<HostKey> shown = formerAddresses.isEmpty() ? List.of() : shown(target, formerAddresses.keySet());
        return shown.isEmpty()
                ? Optional.empty()
                : Optional.of(new Move(
                        host, formerAddresses.getOrDefault(shown.getFirst(), ""), target.host(), lines(target, shown)));
    }

    private List<String> presented(Target target, List<HostKey> known) throws NodeException {
        List<String> lines = lines(target, shown(target, known));
        List<String> conflicts = keys.conflicts(lines);
        if (!conflicts.isEmpty()) {
            throw new NodeException(Phase.HOST_KEY, "%s", conflicts.getFirst());
        }
        return lines;
    }

    private List<HostKey> shown(Target target, Collection<HostKey> known) throws NodeException {
        return new MovedMembers(scanner, keys, Set.of())
                .shown(target, List.copyOf(known)).stream()
                        .filter(known::contains)
                        .toList();
    }

    private List<String> lines(Target target, List<HostKey> shown) throws NodeException {
        String name = scanner.endpoint(target, OptionalInt.empty()).knownAs();
        return shown.stream()
                .map(key -> String.join(" ", name, key.type(), key.base64()))
                .toList();
    }
}
