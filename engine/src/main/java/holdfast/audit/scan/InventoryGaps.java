package holdfast.audit.scan;

import holdfast.audit.check.InventoryGap;
import holdfast.audit.result.ClusterResult;
import holdfast.inventory.Host;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.DepartedMember;
import holdfast.remote.cached.CaIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the entire inventory with the clusters of a scan, and divides the differences by cluster. */
public final class InventoryGaps {

    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final Map<String, InventoryComparison.Candidate> candidates = new HashMap<>();
    private final Map<String, Scan.Seen> seen = new HashMap<>();
    private final List<ClusterResult> clusters;
    private final InventoryComparison comparison;
    private final Set<String> listed;
    private final List<Host> unidentified;
    private final List<Host> standalone;

    public InventoryGaps(List<Host> inventory, Scan.Result result) {
        List<InventoryComparison.Candidate> all = Candidates.of(inventory, result);
        inventory.forEach(host -> hosts.put(host.name(), host));
        all.forEach(candidate -> candidates.put(candidate.name(), candidate));
        result.seen().forEach(node -> seen.put(node.assignment().target().name(), node));
        clusters = result.clusters();
        comparison = InventoryComparison.of(all);
        listed = listed(inventory.stream());
        standalone = inventory.stream()
                .filter(host -> status(host) instanceof InventoryComparison.Outside)
                .toList();
        unidentified = inventory.stream()
                .filter(host -> status(host) instanceof InventoryComparison.Unreachable && !isIdentified(host))
                .toList();
    }

    public InventoryGap of(ClusterResult cluster) {
        List<Scan.Seen> members = cluster.members().stream()
                .map(host -> Objects.requireNonNull(seen.get(host)))
                .toList();
        List<DepartedMember> departed = departed(members);
        List<String> missing = comparison.missing().stream()
                .filter(member -> member.reportedBy().stream().anyMatch(cluster.members()::contains))
                .map(InventoryComparison.NotInInventory::member)
                .filter(name ->
                        departed.stream().noneMatch(member -> member.name().equals(name)))
                .toList();
        List<InventoryGap.Former> former = comparison.notInCluster().stream()
                .filter(found -> hasLeft(found, cluster, !missing.isEmpty()))
                .filter(found ->
                        departed.stream().noneMatch(member -> member.node().equals(found.host())))
                .map(found -> new InventoryGap.Former(
                        found.host(),
                        found.message(),
                        isRemovable(found),
                        found.reason() == InventoryComparison.Reason.STANDALONE))
                .toList();
        Set<String> left = former.stream().map(InventoryGap.Former::host).collect(Collectors.toSet());
        Set<String> groups = groups(cluster);
        return new InventoryGap(
                cluster.members().stream().filter(host -> !left.contains(host)).toList(),
                missing,
                former,
                departed,
                quorateHost(members),
                missing.isEmpty()
                        ? List.of()
                        : names(host -> status(host) instanceof InventoryComparison.NotSelected
                                && (groups.contains(host.groups().getLast())
                                        || host.groups().stream().skip(1).anyMatch(groups::contains))
                                && host.ringAddresses().isEmpty()
                                && !isIdentified(host)),
                unidentified.stream()
                        .filter(host -> groups.contains(host.groups().getLast()) && !left.contains(host.name()))
                        .map(Host::name)
                        .toList());
    }

    private static Optional<String> quorateHost(List<Scan.Seen> members) {
        return members.stream()
                .filter(member -> member.membership().then(Membership::members).matches(Membership.Members::quorate))
                .map(member -> member.assignment().target().name())
                .findFirst();
    }

    private List<DepartedMember> departed(List<Scan.Seen> members) {
        List<Membership> views =
                members.stream().flatMap(member -> member.membership().stream()).toList();
        Set<String> caKeys = members.stream()
                .flatMap(member -> member.authority().stream())
                .map(CaIdentity::key)
                .collect(Collectors.toSet());
        List<DepartedMember> departed = new ArrayList<>();
        for (Host host : standalone) {
            Scan.Seen node = Objects.requireNonNull(seen.get(host.name()));
            Membership own = node.membership().orThrow();
            boolean hasSameAuthority = node.authority()
                    .map(CaIdentity::key)
                    .filter(caKeys::contains)
                    .isPresent();
            if (DepartedMember.hasLeft(own, hasSameAuthority, views) && !hasUnreadHost(own.nodeName())) {
                departed.add(new DepartedMember(host.name(), own.nodeName()));
            }
        }
        return departed;
    }

    /** Such a host may be the member, and the standalone node only a copy of it. */
    private boolean hasUnreadHost(String member) {
        return hosts.values().stream()
                .anyMatch(host -> host.shortName().equals(member)
                        && !(status(host) instanceof InventoryComparison.Inside
                                || status(host) instanceof InventoryComparison.Outside));
    }

    /** Returns the hosts of a cluster's members that were not selected, or whose member list could not be read. */
    public List<String> unasked(ClusterResult cluster) {
        Set<String> groups = groups(cluster);
        Set<String> own = listed(cluster.members().stream().map(this::host));
        return names(host -> (status(host) instanceof InventoryComparison.NotSelected
                        || status(host) instanceof InventoryComparison.Unclear)
                && groups.contains(host.groups().getLast())
                && Stream.concat(Stream.of(host.shortName()), addresses(host)).anyMatch(own::contains));
    }

    /** Whether a host's most specific group has a member of a cluster that was read. */
    public boolean isInGroupOfCluster(String name) {
        return clusters.stream().anyMatch(cluster -> isInGroupOf(cluster, name));
    }

    public boolean isInGroupOf(ClusterResult cluster, String name) {
        return groups(cluster).contains(host(name).groups().getLast());
    }

    private Host host(String name) {
        return Objects.requireNonNull(hosts.get(name));
    }

    private InventoryComparison.MembershipStatus status(Host host) {
        return Objects.requireNonNull(candidates.get(host.name())).status();
    }

    private List<String> names(Predicate<Host> wanted) {
        return hosts.values().stream().filter(wanted).map(Host::name).toList();
    }

    /** Groups may hold several clusters and other machines, so only the cluster's own group says what is expected. */
    private boolean hasLeft(InventoryComparison.NotInCluster found, ClusterResult cluster, boolean lacksHost) {
        Host host = host(found.host());
        if (found.reason() == InventoryComparison.Reason.REMOVED) {
            return cluster.members().contains(found.host());
        }
        boolean isExpected = found.cluster().equals(cluster.name())
                && !cluster.members().contains(found.host())
                && groups(cluster).contains(host.groups().getLast())
                && InventoryComparison.hasGroupOf(cluster.name(), host.groups());
        return isExpected
                && (found.reason() != InventoryComparison.Reason.UNLISTED
                        || (addresses(host).noneMatch(listed::contains)
                                && !(lacksHost && host.ringAddresses().isEmpty())));
    }

    private boolean isRemovable(InventoryComparison.NotInCluster found) {
        return found.reason() == InventoryComparison.Reason.REMOVED
                || (found.reason() != InventoryComparison.Reason.OTHER_CLUSTER
                        && !host(found.host()).ringAddresses().isEmpty());
    }

    /** Another cluster may use the same node name, and an address may have passed to a new member. */
    private boolean isIdentified(Host host) {
        boolean hasName = listed.contains(host.shortName());
        boolean hasAddress = addresses(host).anyMatch(listed::contains);
        return host.ringAddresses().isEmpty() ? hasName || hasAddress : hasName && hasAddress;
    }

    private static Stream<String> addresses(Host host) {
        return Stream.concat(Stream.of(host.access().host().orElse(host.name())), host.ringAddresses().stream());
    }

    /** Returns the names and addresses of the members that these hosts list. */
    private Set<String> listed(Stream<Host> reporters) {
        Set<String> all = new HashSet<>();
        reporters.forEach(host -> {
            if (status(host) instanceof InventoryComparison.Inside inside) {
                all.addAll(inside.members().keySet());
                inside.members().values().forEach(all::addAll);
            }
        });
        return all;
    }

    private Set<String> groups(ClusterResult cluster) {
        return cluster.members().stream()
                .flatMap(name -> host(name).groups().stream())
                .collect(Collectors.toSet());
    }
}
