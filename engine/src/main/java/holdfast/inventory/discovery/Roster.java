package holdfast.inventory.discovery;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.ClusterKeys;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Membership;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.ssh.KnownKeys;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A cluster's members, as reported by one of them. All names and addresses are safe to write to a file; rejected values
 * are reported in the warnings.
 *
 * @param self the name of the reporting member
 * @param cluster the cluster's name as reported, not safe to write to a file; empty on a standalone node
 * @param authority the SHA-256 of the cluster's CA certificate
 * @param entries the members, in the cluster's order
 * @param warnings sanitized warnings about data that could not be read or trusted
 */
public record Roster(
        String self, Optional<String> cluster, Optional<String> authority, List<Entry> entries, List<String> warnings) {

    /** The corosync limit (PROCESSOR_COUNT_MAX in its totem.h). */
    public static final int MEMBER_LIMIT = CorosyncConf.MEMBER_LIMIT;

    public Roster {
        entries = List.copyOf(entries);
        warnings = List.copyOf(warnings);
    }

    /**
     * One member.
     *
     * @param name its Proxmox VE node name
     * @param address the node's IP address ({@code .members}), otherwise a corosync address; empty if unknown
     * @param rings its corosync addresses, {@code ring0_addr} first; an invalid one is an empty string
     * @param known its host keys as stored in the cluster
     * @param source the file with those keys, or why there are none; sanitized
     * @param own the keys in its own files, read over the authenticated connection; empty for other members
     * @param isOffline whether the cluster reports it offline
     */
    public record Entry(
            String name,
            Optional<String> address,
            List<String> rings,
            List<HostKey> known,
            String source,
            List<HostKey> own,
            boolean isOffline) {
        public Entry {
            rings = List.copyOf(rings);
            known = List.copyOf(known);
            own = List.copyOf(own);
        }
    }

    /** Builds the roster from one member's data; unknown if that data is implausible. */
    public static Reading<Roster> of(
            Membership membership, Reading<ClusterKeys> keys, Reading<Certificates.Certificate> authority) {
        String self = membership.nodeName();
        if (!Names.isNodeName(self)) {
            return Reading.unknown("'%s' is not a valid node name", Clean.line(self, TextSize.NAME));
        }
        List<String> warnings = new ArrayList<>();
        Map<String, Membership.MemberNode> seen = new LinkedHashMap<>();
        switch (membership.members()) {
            case Reading.Known<Membership.Members>(var members) -> seen.putAll(members.nodes());
            case Reading.Unknown<Membership.Members>(var why) ->
                warnings.add("using the corosync addresses because /etc/pve/.members could not be read: "
                        + Clean.line(why, TextSize.VALUE));
        }
        Map<String, List<String>> rings = new LinkedHashMap<>();
        membership
                .corosync()
                .map(CorosyncConf::nodes)
                .orElse(List.of())
                .forEach(node -> rings.put(node.name(), node.addresses()));
        List<String> names = new ArrayList<>(membership.memberNames());
        if (names.size() > MEMBER_LIMIT) {
            return Reading.unknown(
                    "the node lists %d members, but corosync supports at most %d", names.size(), MEMBER_LIMIT);
        }
        List<String> invalid =
                names.stream().filter(name -> !Names.isNodeName(name)).toList();
        if (!invalid.isEmpty()) {
            warnings.add("skipped members with an invalid node name: "
                    + Clean.line(String.join(", ", invalid), TextSize.VALUE));
            names.removeAll(invalid);
        }
        if (membership.clustered() && !names.contains(self)) {
            warnings.add("%s is missing from its own member list".formatted(self));
        }
        if (!names.contains(self)) {
            names.add(0, self);
        }
        if (!seen.isEmpty() && !rings.isEmpty() && !seen.keySet().equals(rings.keySet())) {
            warnings.add(
                    "/etc/pve/.members and corosync.conf list different members: a membership change is in progress or has failed");
        }
        // Parse once for all members: the file may be large.
        Reading<KnownKeys> merged = keys.then(ClusterKeys::merged).map(text -> KnownKeys.of(text));
        List<Entry> entries = names.stream()
                .map(name -> entry(
                        name,
                        name.equals(self),
                        membership.reportsOffline(name),
                        Optional.ofNullable(seen.get(name)),
                        rings.getOrDefault(name, List.of()),
                        keys,
                        merged))
                .toList();
        return Reading.known(new Roster(
                self,
                membership.clustered() ? Optional.of(membership.clusterName().orElse("")) : Optional.empty(),
                authority.toOptional().map(Certificates.Certificate::fingerprint),
                entries,
                warnings));
    }

    private static Entry entry(
            String name,
            boolean self,
            boolean isOffline,
            Optional<Membership.MemberNode> seen,
            List<String> reported,
            Reading<ClusterKeys> keys,
            Reading<KnownKeys> merged) {
        List<String> rings =
                reported.stream().map(ring -> Names.isHost(ring) ? ring : "").toList();
        Optional<String> address = seen.flatMap(Membership.MemberNode::ip)
                .filter(ip -> Cidr.address(ip).isPresent())
                .or(() -> rings.stream().filter(ring -> !ring.isEmpty()).findFirst());
        return switch (keys) {
            case Reading.Unknown<ClusterKeys>(var why) ->
                new Entry(name, address, rings, List.of(), Clean.line(why, TextSize.VALUE), List.of(), isOffline);
            case Reading.Known<ClusterKeys>(var known) -> {
                List<HostKey> own = self ? own(known) : List.of();
                Reading<String> pinned = known.pinned().get(name);
                String file =
                        pinned == null ? "/etc/pve/priv/known_hosts" : "/etc/pve/nodes/" + name + "/ssh_known_hosts";
                Reading<KnownKeys> lines = pinned == null ? merged : pinned.map(text -> KnownKeys.of(text));
                yield switch (lines) {
                    case Reading.Known<KnownKeys>(var readable) -> {
                        List<HostKey> found = readable.keysOf(name);
                        // More keys than a machine can have indicate malicious input.
                        List<HostKey> some = found.subList(0, Math.min(20, found.size()));
                        yield new Entry(
                                name,
                                address,
                                rings,
                                some,
                                some.isEmpty() ? "no key for this node in " + file : file,
                                own,
                                isOffline);
                    }
                    case Reading.Unknown<KnownKeys>(var why) ->
                        new Entry(name, address, rings, List.of(), Clean.line(why, TextSize.VALUE), own, isOffline);
                };
            }
        };
    }

    private static List<HostKey> own(ClusterKeys keys) {
        return keys.own() instanceof Reading.Known<String>(var text)
                ? text.lines()
                        .limit(20)
                        .map(line -> line.split(" "))
                        .flatMap(words -> words.length == 2
                                ? HostKey.of(words[0], words[1]).stream()
                                : java.util.stream.Stream.empty())
                        .toList()
                : List.of();
    }
}
