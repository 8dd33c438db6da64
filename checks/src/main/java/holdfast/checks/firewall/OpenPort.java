package holdfast.checks.firewall;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Cidr;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A service and the unapproved addresses that reach it in one address family.
 *
 * @param owner the program or the cluster member; empty if the kernel itself listens
 * @param through the port that a NAT rule redirects to the service; empty if it is reached directly
 * @param isPublic whether the addresses are a large part of the internet
 */
record OpenPort(
        Transport transport,
        int port,
        String owner,
        Optional<Integer> through,
        AddressSet untrusted,
        boolean isPublic,
        Optional<String> rule) {

    String service() {
        String program = owner.isEmpty() ? "" : " (" + owner + ")";
        String redirect = through.map(other -> " through port " + other).orElse("");
        return "%s %d%s%s".formatted(transport.word(), port, program, redirect);
    }

    boolean isPrivate(Policy policy) {
        return ExposedPorts.isPrivate(policy, transport.word(), port);
    }

    private static final int MAX_SHOWN = 3;

    String sources() {
        if (isPublic) {
            return "any address";
        }
        String listed =
                untrusted.networks(MAX_SHOWN).stream().map(Cidr::shortest).collect(Collectors.joining(", "));
        boolean hasMore = untrusted.networks(MAX_SHOWN + 1).size() > MAX_SHOWN;
        return hasMore ? mostOfOneNetwork().orElse(listed + " and others") : listed;
    }

    /** Names the smallest network that contains all sources, if they fill most of it. A subnet without its members' addresses would otherwise be shown as many small networks. */
    private Optional<String> mostOfOneNetwork() {
        Cidr first = untrusted.networks(1).getFirst();
        return IntStream.iterate(first.prefix(), prefix -> prefix >= 0, prefix -> prefix - 1)
                .mapToObj(prefix -> Cidr.enclosing(Cidr.of(first.address()).shortest() + "/" + prefix))
                .flatMap(Optional::stream)
                .filter(network -> untrusted.minus(AddressSet.of(network)).isEmpty())
                .findFirst()
                .filter(network -> untrusted.share(network) > 0.75)
                .map(network -> "most of " + network.shortest());
    }

    /** The id for the fingerprint. A port that is open to the internet keeps its id when a blocklist changes. */
    FaultId id() {
        String key = isPublic ? "open-to-internet" : "open-to-networks";
        String lastWordOfOwner = owner.substring(owner.lastIndexOf(' ') + 1);
        List<Cidr> networks = isPublic ? List.of() : untrusted.networks(Integer.MAX_VALUE);
        List<String> sources = networks.stream().map(Cidr::shortest).toList();
        return FaultId.of(
                key, transport, port, lastWordOfOwner, through.stream().toList(), untrusted.isIpv6(), sources);
    }
}
