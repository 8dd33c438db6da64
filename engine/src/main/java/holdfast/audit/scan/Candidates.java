package holdfast.audit.scan;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.NodeResult;
import holdfast.inventory.Host;
import holdfast.inventory.discovery.InventoryComparison.Candidate;
import holdfast.inventory.discovery.InventoryComparison.Inside;
import holdfast.inventory.discovery.InventoryComparison.MembershipStatus;
import holdfast.inventory.discovery.InventoryComparison.NotSelected;
import holdfast.inventory.discovery.InventoryComparison.Outside;
import holdfast.inventory.discovery.InventoryComparison.Unclear;
import holdfast.inventory.discovery.InventoryComparison.Unreachable;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prepares the entire inventory for comparison with the clusters' member lists after a scan. */
public final class Candidates {

    private Candidates() {}

    /** Returns every host, including unselected ones, with the membership that the scan found. */
    public static List<Candidate> of(List<Host> inventory, Scan.Result result) {
        Map<String, NodeResult> nodes = new HashMap<>();
        result.nodes().forEach(node -> nodes.put(node.name(), node));
        Map<String, Scan.Seen> seen = new HashMap<>();
        result.seen().forEach(node -> seen.put(node.assignment().target().name(), node));
        Map<String, ClusterResult> clusters = new HashMap<>();
        result.clusters().forEach(cluster -> cluster.members().forEach(name -> clusters.put(name, cluster)));
        return inventory.stream()
                .map(host -> {
                    List<String> addresses = new ArrayList<>();
                    host.access().host().ifPresent(addresses::add);
                    addresses.addAll(host.ringAddresses());
                    NodeResult node = nodes.get(host.name());
                    if (node != null && node.state() == NodeResult.State.OK) {
                        addresses.add(node.address().replaceFirst(":\\d+$", "").replaceAll("[\\[\\]]", ""));
                    }
                    return new Candidate(
                            host.name(),
                            addresses,
                            host.groups(),
                            membershipStatus(
                                    Optional.ofNullable(node),
                                    Optional.ofNullable(seen.get(host.name())),
                                    Optional.ofNullable(clusters.get(host.name()))));
                })
                .toList();
    }

    private static MembershipStatus membershipStatus(
            Optional<NodeResult> node, Optional<Scan.Seen> seen, Optional<ClusterResult> cluster) {
        if (node.isEmpty() || seen.isEmpty()) {
            return new NotSelected();
        }
        if (node.get().state() != NodeResult.State.OK) {
            return new Unreachable();
        }
        return switch (seen.get().membership()) {
            case Reading.Unknown<Membership>(var why) -> new Unclear(why);
            case Reading.Known<Membership>(var membership) -> {
                if (membership.parseError().isPresent()) {
                    yield new Unclear(membership.parseError().get());
                }
                if (!membership.clustered()) {
                    boolean proxmox =
                            node.get().facts().map(NodeFacts::isProxmox).orElse(true);
                    // Without corosync.conf there is no cluster, regardless of pmxcfs.
                    yield new Outside(proxmox);
                }
                String name = membership.clusterName().orElse("");
                Optional<String> id = cluster.flatMap(ClusterResult::id);
                yield new Inside(
                        id.orElse("name:" + name),
                        name,
                        id,
                        membership.nodeName(),
                        membership.corosync().map(CorosyncConf::configVersion).orElse(0L),
                        members(membership));
            }
        };
    }

    private static Map<String, List<String>> members(Membership membership) {
        Map<String, List<String>> members = new LinkedHashMap<>();
        Map<String, List<String>> addresses = membership.peerAddresses();
        membership.memberNames().forEach(name -> members.put(name, addresses.getOrDefault(name, List.of())));
        return members;
    }
}
