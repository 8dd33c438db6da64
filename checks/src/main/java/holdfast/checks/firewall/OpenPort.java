package holdfast.checks.firewall;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Cidr;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Transport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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
        return "%s %d%s%s"
                .formatted(
                        transport.word(),
                        port,
                        owner.isEmpty() ? "" : " (" + owner + ")",
                        through.map(other -> " through port " + other).orElse(""));
    }

    /**
     * Returns the networks that identify the responsible rule: a rule for one company cannot be what admits half of the
     * internet.
     */
    List<Cidr> largest() {
        int widest = isPublic ? (untrusted.isIpv6() ? 15 : 7) : 128;
        return untrusted.networks(256).stream()
                .filter(network -> network.prefix() <= widest)
                .toList();
    }

    String sources() {
        return isPublic
                ? "any address"
                : untrusted.networks(3).stream().map(Cidr::shortest).collect(Collectors.joining(", "))
                        + (untrusted.networks(4).size() > 3 ? " and others" : "");
    }

    /** The id for the fingerprint. A port that is open to the internet keeps its id when a blocklist changes. */
    FaultId id() {
        return FaultId.of(
                isPublic ? "open-to-internet" : "open-to-networks",
                transport,
                port,
                owner.substring(owner.lastIndexOf(' ') + 1),
                through.stream().toList(),
                untrusted.isIpv6(),
                isPublic
                        ? List.of()
                        : untrusted.networks(Integer.MAX_VALUE).stream()
                                .map(Cidr::shortest)
                                .toList());
    }
}
