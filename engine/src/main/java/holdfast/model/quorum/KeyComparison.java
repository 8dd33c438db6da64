package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.proxmox.CorosyncStart.Age;
import holdfast.model.quorum.RejoinFault.Cause;
import holdfast.model.quorum.RejoinFault.Effect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the members' key files. corosync does not reveal the key that it uses, so the right file is that of a present
 * member which has not changed since corosync loaded it.
 *
 * <p>For example, all three members are present, and only the file of pve1 is older than its corosync's start. That is
 * then the cluster's key, even if the newer files of pve2 and pve3 agree with each other. Both get a fault, with the
 * step to copy the file from pve1.
 */
final class KeyComparison {

    private record Holder(String node, CorosyncStart.Key key, boolean isRunningWithIt) {
        String file() {
            return Clean.line(key.file(), TextSize.NAME);
        }
    }

    private final ClusterState cluster;
    private final List<Holder> holders = new ArrayList<>();

    KeyComparison(ClusterState cluster, List<StartingMember> members) {
        this.cluster = cluster;
        for (StartingMember member : members) {
            boolean isPresent = cluster.isPresent(member.node());
            Optional<CorosyncStart.Key> key = member.start().key();
            if (key.isPresent()) {
                boolean isRunningWithIt = isPresent && key.get().age() != Age.CHANGED;
                holders.add(new Holder(member.node(), key.get(), isRunningWithIt));
            }
        }
    }

    /** Returns the members with a usable key for which the comparison is impossible, because a present one was not read. */
    List<String> undetermined() {
        return isComparable()
                ? List.of()
                : holders.stream()
                        .filter(holder -> holder.key().digest().isPresent())
                        .map(Holder::node)
                        .toList();
    }

    List<RejoinFault> faults() {
        Optional<Holder> source = source();
        boolean canCompare = source.isPresent() && isComparable();
        List<RejoinFault> faults = new ArrayList<>();
        for (Holder holder : holders) {
            if (holder.key().digest().isEmpty()) {
                faults.add(fault(holder, source, holder.file() + " is missing or too short"));
            } else if (canCompare) {
                compare(holder, source.get()).ifPresent(faults::add);
            }
        }
        return faults;
    }

    private Optional<RejoinFault> compare(Holder holder, Holder source) {
        if (!holder.key().digest().equals(source.key().digest())) {
            String why = "%s differs from the key of %s".formatted(holder.file(), source.node());
            return Optional.of(fault(holder, Optional.of(source), why));
        }
        if (!source.isRunningWithIt()
                && cluster.referenceMember().isPresent()
                && cluster.names().size() > 1) {
            String why = holder.file()
                    + " was written on every member after corosync loaded it, so it may differ from the running key";
            return Optional.of(new RejoinFault(holder.node(), Cause.UNLOADED_KEY, why, List.of(), Effect.UNCERTAIN));
        }
        return Optional.empty();
    }

    private boolean isComparable() {
        return holders.stream().anyMatch(Holder::isRunningWithIt) || areAllPresentRead();
    }

    private boolean areAllPresentRead() {
        long read = holders.stream()
                .filter(holder -> cluster.isPresent(holder.node()))
                .count();
        int present =
                cluster.referenceMember().map(member -> member.sees().size()).orElse(0);
        return read >= present;
    }

    /** Returns a member with the key that most members run with, or else with the most common one. */
    private Optional<Holder> source() {
        Map<String, List<Holder>> byDigest = new LinkedHashMap<>();
        for (Holder holder : holders) {
            Optional<String> digest = holder.key().digest();
            if (digest.isPresent()) {
                byDigest.computeIfAbsent(digest.get(), _ -> new ArrayList<>()).add(holder);
            }
        }
        return byDigest.values().stream()
                .max(Comparator.comparingLong(KeyComparison::countUnchanged)
                        .thenComparingLong(KeyComparison::countRunning)
                        .thenComparingInt(List::size))
                .flatMap(group -> group.stream().max(Comparator.comparing(Holder::isRunningWithIt)));
    }

    private static long countUnchanged(List<Holder> group) {
        return group.stream()
                .filter(holder -> holder.isRunningWithIt() && holder.key().age() == Age.LOADED)
                .count();
    }

    private static long countRunning(List<Holder> group) {
        return group.stream().filter(Holder::isRunningWithIt).count();
    }

    private RejoinFault fault(Holder holder, Optional<Holder> source, String why) {
        if (!isComparable()) {
            return new RejoinFault(
                    holder.node(),
                    Cause.KEY,
                    why,
                    List.of("query all members, to find one that has the cluster's key"));
        }
        String file = holder.key().file();
        String step = source.map(from ->
                        ConfigAdvice.copyFrom(cluster, from.node(), from.key().file(), file))
                .map(command -> "on %s: %s".formatted(holder.node(), command))
                .orElse("restore the key from a backup, or create one and copy it to all members: corosync-keygen -k "
                        + Shell.word(holder.file()));
        return new RejoinFault(holder.node(), Cause.KEY, why, List.of(step));
    }
}
