package holdfast.model.proxmox;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A node's names and addresses.
 *
 * @param name its name in Proxmox VE
 * @param qualified its fully qualified name from {@code /etc/hosts}
 * @param searched its name in the resolver's first search domain, which Proxmox VE uses in the certificates it
 *     generates (pve-cluster, PVE::Cluster::Setup)
 * @param addresses its cluster address; on a standalone node, those in {@code /etc/hosts}
 */
public record NodeNames(String name, Optional<String> qualified, Optional<String> searched, List<String> addresses) {

    public NodeNames {
        addresses = List.copyOf(addresses);
    }

    /**
     * Returns the qualified name if both files agree on it: a VPN or DHCP lease can change the search domain at any
     * time.
     */
    public Optional<String> settled() {
        return qualified.filter(name -> searched.filter(name::equalsIgnoreCase).isPresent());
    }

    /**
     * Parses the names.
     *
     * @param name the node's name
     * @param sections {@code hosts} and {@code resolv.conf}, as {@code certificates.pl} prints them
     */
    static Reading<NodeNames> of(String name, Membership.Members members, Sections sections) {
        return sections.file("hosts")
                .then(hosts -> sections.file("resolv.conf")
                        .map(resolver -> of(name, members, hosts.orElse(""), resolver.orElse(""))));
    }

    static Reading<Membership.Members> members(String text) {
        try {
            return Reading.known(Membership.Members.parse(text));
        } catch (IllegalArgumentException e) {
            return new Reading.Unknown<>(String.valueOf(e.getMessage()));
        }
    }

    private static NodeNames of(String name, Membership.Members members, String hosts, String resolver) {
        List<String> addresses = new ArrayList<>();
        Optional<String> qualified = Optional.empty();
        for (String line : hosts.lines().toList()) {
            List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+"));
            if (words.stream().skip(1).noneMatch(name::equalsIgnoreCase)) {
                continue;
            }
            Cidr.address(words.get(0))
                    .filter(address -> !address.isLoopbackAddress())
                    .map(InetAddress::getHostAddress)
                    .ifPresent(addresses::add);
            qualified = qualified.or(() -> words.stream()
                    .skip(1)
                    .filter(word -> word.toLowerCase(Locale.ROOT).startsWith(name.toLowerCase(Locale.ROOT) + "."))
                    .findFirst());
        }
        // Of several lines the last one counts, and its first domain (pve-common, PVE::INotify).
        Optional<String> searched = resolver.lines()
                .map(line -> line.strip().split("\\s+"))
                .filter(words -> words.length > 1 && !words[1].equals("."))
                .map(words -> name + "." + words[1])
                .reduce((first, last) -> last);
        return new NodeNames(
                name,
                qualified,
                searched,
                Optional.ofNullable(members.nodes().get(name))
                        .flatMap(Membership.MemberNode::ip)
                        .map(List::of)
                        .orElse(List.copyOf(addresses)));
    }
}
