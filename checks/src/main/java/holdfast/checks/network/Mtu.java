package holdfast.checks.network;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks that all members use the same MTU on the networks of corosync, migration and Ceph. */
@CheckInfo(
        id = "network.mtu",
        since = 3,
        title = "All members use the same MTU on the cluster's networks",
        problem = "The members use different MTUs on a corosync, migration or Ceph network",
        severity = Severity.MEDIUM,
        tags = {"availability"},
        references = {"ip-link(8)", "Ceph documentation, Network Configuration Reference"})
public final class Mtu implements Check.OfCluster<Mtu.Facts> {

    /** A member's address on each network that it is attached to, by the network's name. */
    record Facts(Map<String, Reading<Devices.Address>> networks) {}

    private static final Probe<Facts> PROBE = Probe.both(
            Devices.PROBE,
            Probe.both(Membership.PROBE, RunningCorosync.LINKS, Map::entry),
            (devices, cluster) -> networks(devices, cluster.getKey(), cluster.getValue()));

    private static Facts networks(Devices devices, Membership membership, Reading<LinkStates> links) {
        Map<String, Reading<Devices.Address>> networks = new TreeMap<>();
        switch (links) {
            case Reading.Known<LinkStates>(var known) ->
                known.links()
                        .forEach(link -> networks.put("corosync link " + link.number(), devices.find(link.address())));
            case Reading.Unknown<LinkStates>(var why) -> networks.put("corosync", new Reading.Unknown<>(why));
        }
        switch (devices.networks()) {
            case Reading.Known<Map<String, List<Cidr>>>(var configured) -> {
                configured.forEach((purpose, ranges) -> ranges.forEach(range -> devices.addresses().stream()
                        .filter(one -> range.covers(one.address()))
                        .findFirst()
                        .ifPresent(one -> networks.put(
                                "the %s network %s".formatted(purpose.replace("ceph-", "Ceph "), range.shortest()),
                                Reading.known(one)))));
                // Without a network of its own, migration uses the address of the node's name.
                if (!configured.containsKey("migration")) {
                    networks.put("the migration network", ownAddress(membership).then(devices::find));
                }
            }
            case Reading.Unknown<Map<String, List<Cidr>>>(var why) ->
                networks.put("migration and Ceph", new Reading.Unknown<>(why));
        }
        return new Facts(networks);
    }

    private static Reading<String> ownAddress(Membership membership) {
        return membership
                .members()
                .then(members -> Optional.ofNullable(members.nodes().get(members.nodeName()))
                        .flatMap(Membership.MemberNode::ip)
                        .map(Reading::known)
                        .orElseGet(() -> Reading.unknown("/etc/pve/.members has no address of the node")));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        // For each network, the members that use each MTU.
        Map<String, Map<Integer, List<String>>> networks = new TreeMap<>();
        List<String> unread = new ArrayList<>();
        Set<String> routed = new TreeSet<>();
        Member.known(members)
                .forEach((node, facts) -> facts.networks().forEach((name, reading) -> {
                    switch (reading) {
                        // In a routed mesh, the packets leave by other devices than the one with the address.
                        case Reading.Known<Devices.Address>(var address)
                        when address.devices().getFirst().matches("lo|dummy.*") -> routed.add(name);
                        case Reading.Known<Devices.Address>(var address) ->
                            networks.computeIfAbsent(name, key -> new TreeMap<>())
                                    .computeIfAbsent(address.mtu(), key -> new ArrayList<>())
                                    .add("%s (%s)"
                                            .formatted(node, address.devices().getFirst()));
                        case Reading.Unknown<Devices.Address>(var why) ->
                            unread.add("%s on %s is unknown: %s".formatted(name, node, why));
                    }
                }));
        Faults faults = new Faults();
        networks.forEach((name, mtus) -> {
            if (mtus.size() > 1) {
                faults.add(
                        FaultId.of("mtu", name.replaceAll("the | network", ""), mtus.keySet()),
                        mtus.entrySet().stream()
                                .map(mtu -> "%d on %s".formatted(mtu.getKey(), Plural.list(mtu.getValue(), 4)))
                                .collect(Collectors.joining(", and ", name + " has the MTU ", "")),
                        "set the same mtu in /etc/network/interfaces on every member, also for the ports below a bridge or bond, then apply it on one member at a time: ifreload -a");
            }
        });
        return faults.failure("one MTU for each network")
                .or(() -> Member.unread(members))
                .or(() -> unread.stream().findFirst().map(why -> Verdict.unknown("the MTU of %s", why)))
                .orElseGet(() -> passed(members.size(), networks, routed));
    }

    private static Verdict passed(int members, Map<String, Map<Integer, List<String>>> networks, Set<String> routed) {
        if (members == 1 || networks.isEmpty()) {
            return Verdict.nothingToExamine(
                    "%s", members == 1 ? "only one member was scanned" : "all networks are routed");
        }
        return Verdict.pass(
                        "%d members use the same MTUs%s",
                        members, routed.isEmpty() ? "" : "; routed and not compared: " + Plural.list(routed, 4))
                .evidence(
                        "MTU",
                        networks.entrySet().stream()
                                .map(network -> "%d on %s"
                                        .formatted(
                                                Collections.min(
                                                        network.getValue().keySet()),
                                                network.getKey()))
                                .toList(),
                        "ip link");
    }
}
