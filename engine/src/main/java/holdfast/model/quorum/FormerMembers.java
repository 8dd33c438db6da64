package holdfast.model.quorum;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState.Former;
import holdfast.model.quorum.ClusterState.MemberView;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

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
        List<Former> former = new ArrayList<>();
        for (MemberView view : queried) {
            if (authoritative.isPresent()
                    && view.state() instanceof Reading.Known(var state)
                    && !isListed(authoritative.get(), state)
                    && !hasNewerConfiguration(state, authoritative.get())
                    && quorate.filter(responder -> isInSameRing(responder, state))
                            .isEmpty()) {
                former.add(new Former(
                        view.node(), state.name(), authoritative.get().configVersion()));
            }
        }
        long responded = queried.stream().filter(view -> view.state().isKnown()).count();
        // At least one node must be a member: a node that is queried alone is trusted.
        return former.size() == responded ? List.of() : former;
    }

    /** Without quorum no member is authoritative, so the most common configuration is used; the newest on a tie, and none of two equally new ones. */
    private static Optional<CorosyncConf> mostCommon(List<MemberView> queried) {
        Map<CorosyncConf, Integer> holders = new HashMap<>();
        for (MemberView view : queried) {
            view.state()
                    .ifKnown(state ->
                            state.membership().corosync().ifPresent(conf -> holders.merge(conf, 1, Integer::sum)));
        }
        Comparator<Map.Entry<CorosyncConf, Integer>> weight = Map.Entry.<CorosyncConf, Integer>comparingByValue()
                .thenComparingLong(entry -> entry.getKey().configVersion());
        return holders.entrySet().stream()
                .filter(one -> holders.entrySet().stream()
                        .allMatch(other -> other.equals(one) || weight.compare(one, other) > 0))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** A node that has just joined has the new configuration before the others load it. */
    private static boolean hasNewerConfiguration(MemberState state, CorosyncConf authoritative) {
        return state.membership()
                .corosync()
                .filter(own -> own.configVersion() > authoritative.configVersion())
                .isPresent();
    }

    private static boolean isListed(CorosyncConf conf, MemberState state) {
        OptionalInt id = state.count()
                .map(count -> count.members().stream()
                        .filter(Quorum.Voter::local)
                        .mapToInt(Quorum.Voter::id)
                        .findFirst())
                .orElse(OptionalInt.empty());
        List<String> own = state.membership().corosync().stream()
                .flatMap(known -> known.nodes().stream())
                .filter(node ->
                        node.name().equalsIgnoreCase(state.name()) || (id.isPresent() && node.id() == id.getAsInt()))
                .flatMap(node -> node.addresses().stream())
                .toList();
        // Members without names can only be identified by address, which requires the node's own configuration.
        boolean nameless =
                conf.nodes().stream().anyMatch(node -> node.addresses().contains(node.name()));
        return conf.nodes().isEmpty()
                || (nameless && own.isEmpty())
                || conf.nodes().stream()
                        .anyMatch(node -> node.name().equalsIgnoreCase(state.name())
                                || node.addresses().stream().anyMatch(own::contains));
    }

    /** A node that was removed from the list still participates until the next membership change. */
    private static boolean isInSameRing(RespondingMember quorate, MemberState state) {
        return state.count()
                .matches(count -> count.ringId().equals(quorate.count().ringId()));
    }
}
