package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.quorum.ClusterState.RespondingMember;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One member's links, as it reports them.
 *
 * @param names the names of all members, by node id
 */
record MemberLinks(RespondingMember member, LinkStates states, Map<Integer, String> names) {

    int count() {
        return states.links().size();
    }

    /** Returns why the state of a link to an online member is unknown. */
    Optional<String> unreported() {
        return member.sees().stream()
                .filter(id -> id != states.nodeId())
                .filter(id ->
                        states.links().stream().anyMatch(link -> !link.peers().containsKey(id)))
                .map(id -> "%s does not report the state of all its links to %s".formatted(member.node(), name(id)))
                .findFirst();
    }

    /** Which members each link reaches. */
    Stream<FaultId> ids() {
        return states.links().stream().map(this::id);
    }

    private FaultId id(LinkStates.Link link) {
        List<Integer> reached =
                link.peers().keySet().stream().filter(link::reaches).toList();
        return FaultId.of("link", member.node(), link.number(), link.address(), reached);
    }

    Stream<String> evidence() {
        return states.links().stream().map(this::describe);
    }

    private String describe(LinkStates.Link link) {
        String peers = link.peers().entrySet().stream()
                .filter(peer -> peer.getKey() != states.nodeId())
                .map(peer -> "%s %s".formatted(name(peer.getKey()), peer.getValue()))
                .collect(Collectors.joining(", "));
        return "%s: link %d, %s: %s".formatted(member.node(), link.number(), link.address(), peers);
    }

    private String name(int id) {
        return names.getOrDefault(id, "node " + id);
    }
}
