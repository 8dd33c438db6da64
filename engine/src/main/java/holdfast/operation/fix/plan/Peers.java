package holdfast.operation.fix.plan;

import holdfast.base.text.Cidr;
import holdfast.base.text.Names;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node and the other members of its cluster.
 *
 * @param name the node's name in the cluster
 * @param address the address at which members reach it; empty if unknown
 * @param others the other online members, in ring order starting after this node
 * @param authority the key of the cluster's CA, which distinguishes clusters with the same names; empty if it was not read
 * @param areKnownHosts whether each of the others is exactly one host of the inventory
 */
public record Peers(
        String name, Optional<String> address, List<Peer> others, Optional<String> authority, boolean areKnownHosts) {

    /** Another member and its address. */
    public record Peer(String name, String address) {}

    /** A standalone node, or one whose cluster is unknown. */
    public static final Peers NONE = new Peers("", Optional.empty(), List.of());

    /** Enough logins to verify that members reach each other; sshd's MaxStartups starts refusing at ten. */
    private static final int MAX_PEERS = 8;

    public Peers {
        others = List.copyOf(others);
    }

    public Peers(String name, Optional<String> address, List<Peer> others) {
        this(name, address, others, Optional.empty(), /* areKnownHosts= */ false);
    }

    public Peers identifiedBy(Optional<CaIdentity> ca, boolean areKnown) {
        return new Peers(name, address, others, ca.map(CaIdentity::key), areKnown && ca.isPresent());
    }

    public static Peers of(Membership membership) {
        if (!(membership.members() instanceof Reading.Known<Membership.Members>(var members))) {
            return NONE;
        }
        List<Peer> before = new ArrayList<>();
        List<Peer> after = new ArrayList<>();
        Optional<String> own = Optional.empty();
        for (Map.Entry<String, Membership.MemberNode> entry : members.nodes().entrySet()) {
            String name = entry.getKey();
            Optional<String> ip = entry.getValue()
                    .ip()
                    .filter(address -> Cidr.address(address).isPresent());
            if (name.equals(members.nodeName())) {
                own = ip;
            } else if (entry.getValue().online() && ip.isPresent() && isNodeName(name)) {
                (own.isPresent() ? after : before).add(new Peer(name, ip.get()));
            }
        }
        after.addAll(before);
        return isNodeName(members.nodeName())
                ? new Peers(members.nodeName(), own, after.subList(0, Math.min(MAX_PEERS, after.size())))
                : NONE;
    }

    /** Node names are host names without dots (pve-cluster); no other value is passed to a command. */
    static boolean isNodeName(String name) {
        return Names.isNodeName(name);
    }

    public static Reading<Membership> membership(RootSession session) throws NodeException {
        Source source = session.read(Membership.PROBE.commands().distinct().toList());
        return Membership.PROBE.read(source);
    }
}
