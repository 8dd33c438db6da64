package holdfast.inventory;

import holdfast.model.proxmox.Membership;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The hosts of the entire inventory that stand for the members of one cluster.
 *
 * @param read what the hosts that were read report, by host name
 * @param hosts by name, including those that were not selected or not reachable
 */
public record ClusterHosts(Map<String, Membership> read, List<Host> hosts) {

    /**
     * Finds the hosts.
     *
     * @param allRead all hosts that were read, also those of other clusters
     */
    public static ClusterHosts of(Map<String, Membership> read, Set<String> allRead, Inventory inventory) {
        List<String> present = read.values().stream().map(Membership::nodeName).toList();
        Stream<Host> unread = read.values().stream()
                .flatMap(view -> view.memberAddresses().entrySet().stream())
                .filter(member -> !present.contains(member.getKey()))
                .distinct()
                .flatMap(member -> matching(
                        member.getKey(),
                        member.getValue(),
                        inventory.hosts().stream()
                                .filter(host -> !allRead.contains(host.name()))
                                .toList()));
        return new ClusterHosts(
                read,
                Stream.concat(read.keySet().stream(), unread.map(Host::name))
                        .distinct()
                        .flatMap(host -> inventory.host(host).stream())
                        .sorted(Comparator.comparing(Host::name))
                        .toList());
    }

    private static Stream<Host> matching(String member, List<String> addresses, List<Host> hosts) {
        return hosts.stream().anyMatch(host -> hasAddress(host, addresses))
                ? hosts.stream().filter(host -> hasAddress(host, addresses))
                : hosts.stream().filter(host -> host.shortName().equals(member));
    }

    private static boolean hasAddress(Host host, List<String> addresses) {
        return addresses.contains(host.access().host().orElse(host.name()))
                || host.ringAddresses().stream().anyMatch(addresses::contains);
    }

    /** Whether a witness lists the host as a member, and no other host claims to be that member. */
    public boolean confirms(Host witness, Host host) {
        Membership view = read.get(witness.name());
        Membership own = read.get(host.name());
        if (view == null) {
            return false;
        }
        return own == null
                ? view.memberAddresses().entrySet().stream()
                        .anyMatch(member -> matching(member.getKey(), member.getValue(), hosts)
                                .map(Host::name)
                                .toList()
                                .equals(List.of(host.name())))
                : view.memberNames().contains(own.nodeName())
                        && read.values().stream()
                                        .filter(other -> other.nodeName().equals(own.nodeName()))
                                        .count()
                                == 1;
    }
}
