package holdfast.model.access;

import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster's access files. {@code /etc/pve} is replicated, so all members should have the same files; those of the
 * majority are evaluated.
 *
 * @param files the majority's files; in a tie, those of the first member
 * @param consistentMembers the members that have these files, in inventory order
 * @param others the other members, each with the files that differ
 * @param unreadable the members that could not be read, with the reason
 * @param name the name of the cluster or standalone node
 * @param authority its CA; empty if that was not read
 */
public record ClusterAccess(
        AccessFiles files,
        List<String> consistentMembers,
        Map<String, List<String>> others,
        Map<String, String> unreadable,
        String name,
        Optional<CaIdentity> authority) {

    /**
     * One member's data.
     *
     * @param files its access files
     * @param authority its CA; empty if that was not read
     */
    public record OfMember(AccessFiles files, Membership membership, Optional<CaIdentity> authority) {}

    /** Collects one member's data. */
    public static final Probe<OfMember> PROBE = Probe.both(
            AccessFiles.PROBE,
            Probe.both(Membership.PROBE, Probe.attempt(AuthorityCertificate.IDENTITY), Map::entry),
            (files, node) -> new OfMember(files, node.getKey(), node.getValue().orElse(Optional.empty())));

    public ClusterAccess {
        consistentMembers = List.copyOf(consistentMembers);
        others = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(others));
        unreadable = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(unreadable));
    }

    /** Returns the same cluster with another user.cfg. */
    public ClusterAccess with(UserConfig config) {
        return new ClusterAccess(files.with(config), consistentMembers, others, unreadable, name, authority);
    }

    /** Returns the inventory names of all selected members. */
    public List<String> hosts() {
        return Stream.of(consistentMembers, others.keySet(), unreadable.keySet())
                .flatMap(Collection::stream)
                .toList();
    }

    /**
     * Combines the members' data.
     *
     * @param members the data by inventory name, in inventory order
     */
    public static Reading<ClusterAccess> of(Map<String, Reading<OfMember>> members) {
        Map<Map<String, String>, List<String>> byDigests = new LinkedHashMap<>();
        Map<String, OfMember> known = new LinkedHashMap<>();
        Map<String, String> unreadable = new LinkedHashMap<>();
        members.forEach((node, reading) -> {
            switch (reading) {
                case Reading.Known<OfMember>(var part) -> {
                    known.put(node, part);
                    byDigests
                            .computeIfAbsent(part.files().digests(), digests -> new ArrayList<>())
                            .add(node);
                }
                case Reading.Unknown<OfMember>(var why) -> unreadable.put(node, why);
            }
        });
        List<String> majority = List.of();
        for (List<String> nodes : byDigests.values()) {
            if (nodes.size() > majority.size()) {
                majority = nodes;
            }
        }
        if (majority.isEmpty()) {
            return Reading.unknown(
                    "the access files could not be read on any member: %s",
                    unreadable.entrySet().stream()
                            .map(entry -> entry.getKey() + ": " + entry.getValue())
                            .collect(Collectors.joining("; ")));
        }
        OfMember reference = java.util.Objects.requireNonNull(known.get(majority.get(0)));
        Map<String, List<String>> others = new LinkedHashMap<>();
        for (Map.Entry<String, OfMember> member : known.entrySet()) {
            if (!majority.contains(member.getKey())) {
                others.put(
                        member.getKey(),
                        different(reference.files(), member.getValue().files()));
            }
        }
        Membership membership = reference.membership();
        String name = membership.clusterName().orElse(membership.nodeName());
        Optional<CaIdentity> authority = known.values().stream()
                .flatMap(member -> member.authority().stream())
                .findFirst();
        return Reading.known(new ClusterAccess(reference.files(), majority, others, unreadable, name, authority));
    }

    private static List<String> different(AccessFiles one, AccessFiles other) {
        return one.digests().keySet().stream()
                .filter(file -> !java.util.Objects.equals(
                        one.digests().get(file), other.digests().get(file)))
                .toList();
    }
}
