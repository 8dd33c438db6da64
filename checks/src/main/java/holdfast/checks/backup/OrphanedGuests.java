package holdfast.checks.backup;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.Membership;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Guests whose configuration was left in the directory of a renamed or removed node. No node starts or backs them up. */
final class OrphanedGuests {

    private OrphanedGuests() {}

    /** A node exists if either corosync.conf lists it, even while it is down. */
    static Set<Guest> of(Membership membership, ClusterFiles files) {
        Set<String> nodes = new HashSet<>(membership.memberNames());
        nodes.add(membership.nodeName());
        return files.guests().orThrow().stream()
                .filter(guest -> !nodes.contains(guest.node()) && !isInSharedFile(guest.node(), files))
                .collect(Collectors.toSet());
    }

    private static boolean isInSharedFile(String node, ClusterFiles files) {
        return files.corosyncConf().orThrow().stream()
                .flatMap(text -> CorosyncConf.parse(text).nodes().stream())
                .anyMatch(member -> member.name().equals(node));
    }

    static String describe(Guest guest) {
        return "%s belongs to the former node %s, so it cannot be started or backed up"
                .formatted(guest.serviceId(), Clean.line(guest.node(), TextSize.NAME));
    }

    /** A node that has left the cluster may still run its guests, and a second start would damage shared disks. */
    static String repair(Guest guest) {
        String node = Clean.line(guest.node(), TextSize.NAME);
        String directory = guest.type().equals("qemu") ? "qemu-server" : guest.type();
        return "if %s was renamed or is permanently off, run this on the node that has the guests' disks: mv %s/*.conf /etc/pve/%s/"
                .formatted(node, Shell.word("/etc/pve/nodes/%s/%s".formatted(node, directory)), directory);
    }
}
