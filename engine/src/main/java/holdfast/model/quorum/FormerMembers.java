package holdfast.model.quorum;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState.Former;
import holdfast.model.quorum.ClusterState.MemberView;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds nodes that were removed from a cluster but still run. {@code pvecm delnode} removes a node from the members'
 * corosync.conf, while the node itself keeps the old one until it is shut down.
 */
final class FormerMembers {

    private FormerMembers() {}

    /** Returns the queried nodes that the cluster's configuration does not list. */
    static List<Former> among(List<MemberView> queried) {
        Optional<RespondingMember> quorate = ClusterState.referenceMember(ClusterState.responding(queried))
                .filter(responder -> responder.count().quorate());
        Optional<CorosyncConf> authoritative =
                quorate.flatMap(RespondingMember::conf).or(() -> mostCommon(queried));
        if (authoritative.isEmpty()) {
            return List.of();
        }
        CorosyncConf conf = authoritative.get();
        List<Former> former = new ArrayList<>();
        for (MemberView view : queried) {
            if (view.state() instanceof Reading.Known(var state) && !mayBeMember(state, conf, quorate)) {
                former.add(new Former(view.node(), state.name(), conf.configVersion()));
            }
        }
        long responded = queried.stream().filter(view -> view.state().isKnown()).count();
        // At least one node must be a member: a node that is queried alone is trusted.
        return former.size() == responded ? List.of() : former;
    }

    private static boolean mayBeMember(
            MemberState state, CorosyncConf authoritative, Optional<RespondingMember> quorate) {
        boolean isInQuorateRing = quorate.isPresent() && isInSameRing(quorate.get(), state);
        return isInQuorateRing || isListed(authoritative, state) || hasNewerConfiguration(state, authoritative);
    }

    /**
     * Without quorum no member is authoritative, so the most common configuration is used. On a tie, the newest is used.
     * If that is a tie too, there is none.
     */
    private static Optional<CorosyncConf> mostCommon(List<MemberView> queried) {
        Map<CorosyncConf, Long> holders = queried.stream()
                .flatMap(view -> view.state().stream())
                .flatMap(state -> state.membership().corosync().stream())
                .collect(Collectors.groupingBy(conf -> conf, Collectors.counting()));
        Comparator<CorosyncConf> weight = Comparator.comparingLong(
                        (CorosyncConf conf) -> holders.getOrDefault(conf, 0L))
                .thenComparingLong(CorosyncConf::configVersion);
        List<CorosyncConf> bestFirst =
                holders.keySet().stream().sorted(weight.reversed()).toList();
        boolean isTie = bestFirst.size() > 1 && weight.compare(bestFirst.get(0), bestFirst.get(1)) == 0;
        return isTie ? Optional.empty() : bestFirst.stream().findFirst();
    }

    /** A node that has just joined has the new configuration before the others load it. */
    private static boolean hasNewerConfiguration(MemberState state, CorosyncConf authoritative) {
        return state.membership()
                .corosync()
                .filter(own -> own.configVersion() > authoritative.configVersion())
                .isPresent();
    }

    /** A node also counts as listed if the configuration does not allow a decision. */
    private static boolean isListed(CorosyncConf conf, MemberState state) {
        List<String> ownAddresses = ownAddresses(state);
        // Members without names can only be identified by address, which requires the node's own configuration.
        boolean hasNamelessMember =
                conf.nodes().stream().anyMatch(node -> node.addresses().contains(node.name()));
        if (conf.nodes().isEmpty() || (hasNamelessMember && ownAddresses.isEmpty())) {
            return true;
        }
        return conf.nodes().stream()
                .anyMatch(node -> node.name().equalsIgnoreCase(state.name())
                        || !Collections.disjoint(node.addresses(), ownAddresses));
    }

    /** Returns the link addresses that a node's own configuration has for its name or its ID. */
    private static List<String> ownAddresses(MemberState state) {
        Optional<Integer> ownId = state.count().stream()
                .flatMap(count -> count.members().stream())
                .filter(Quorum.Voter::local)
                .map(Quorum.Voter::id)
                .findFirst();
        return state.membership().corosync().stream()
                .flatMap(own -> own.nodes().stream())
                .filter(node -> node.name().equalsIgnoreCase(state.name()) || ownId.equals(Optional.of(node.id())))
                .flatMap(node -> node.addresses().stream())
                .toList();
    }

    /** A node that was removed from the list still participates until the next membership change. */
    private static boolean isInSameRing(RespondingMember quorate, MemberState state) {
        return state.count()
                .matches(count -> count.ringId().equals(quorate.count().ringId()));
    }
}
