package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.Membership;
import java.util.List;

/**
 * A node that reports that it is standalone, while its former cluster still lists it and expects its vote. It was
 * separated without {@code pvecm delnode}.
 *
 * @param node its inventory name
 * @param name its name in the cluster
 */
public record DepartedMember(String node, String name) {

    /**
     * Whether a node has left the cluster of these members. Other sites use the same names and addresses, so it must
     * have the cluster's CA, which a separated node keeps.
     */
    public static boolean hasLeft(Membership node, boolean hasSameAuthority, List<Membership> members) {
        String name = node.nodeName();
        // While pmxcfs is stopped, a missing corosync.conf may still be in its database.
        boolean isStandalone = !node.clustered() && node.members().isKnown();
        boolean isListed =
                members.stream().anyMatch(member -> member.memberNames().contains(name));
        return isStandalone
                && isListed
                && hasSameAuthority
                && members.stream().noneMatch(member -> isOrSees(member, name));
    }

    private static boolean isOrSees(Membership member, String name) {
        return member.nodeName().equals(name)
                || (member.members().matches(Membership.Members::quorate) && !member.reportsOffline(name));
    }

    public String describe() {
        return "%s has left the cluster and is standalone, but the cluster still expects its vote".formatted(node);
    }

    /** Returns the steps of its removal through a member that has quorum. */
    public List<String> removal(String member) {
        return removal(member, "");
    }

    /** @param preparation the commands that restore quorum first, ending with their separator */
    List<String> removal(String member, String preparation) {
        String word = Shell.word(Clean.line(name, TextSize.NAME));
        return List.of(
                "make sure that %s is the former member itself, and not a copy of a machine that still is the member %s"
                        .formatted(node, word),
                "if %s still uses a shared storage of the cluster, remove that storage from it, because they no longer lock each other's disks"
                        .formatted(node),
                "remove %1$s from corosync.conf. That deletes its vote and its membership, but no guest or disk: it can return only as a new member without guests. On %2$s: %3$spvecm delnode %4$s"
                        .formatted(node, member, preparation, word));
    }
}
