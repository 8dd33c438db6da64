package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Set;

/**
 * Determines whether a service loses only addresses that could not have used it, so that a plan need not name it.
 *
 * @param known the clients that the services' own configurations allow
 */
record PossibleClients(List<KnownClient> known, PacketFilter filter, List<Cidr> administrators) {

    /** The name of the section with the output of {@link KnownClient#QUERY}. */
    static final String SECTION = "service clients";

    /** The lists of other services are incomplete: Postfix also accepts mail from outside its {@code mynetworks}. */
    private static final Set<String> COMPLETE_LISTS =
            Set.of("snmpd", "NRPE", "the Zabbix agent", "Munin", "the NFS exports");

    /** The shared address space of RFC 6598, which VPNs use and the internet does not route. */
    private static final AddressSet SHARED =
            AddressSet.of(Cidr.parse("100.64.0.0/10").orElseThrow());

    /** Without a readable section, no service is known to restrict its clients. */
    static PossibleClients of(Sections sections, PacketFilter filter, List<Cidr> administrators)
            throws FirewallRefusal {
        List<String> lines = sections.text(SECTION).orElse("").lines().toList();
        return new PossibleClients(KnownClient.parse(lines), filter, administrators);
    }

    boolean keepAccess(Listener service, List<Loss> losses) {
        return losses.stream().allMatch(loss -> isOnlyUnrouted(loss) || !losesClient(service, loss));
    }

    private boolean losesClient(Listener service, Loss loss) {
        AddressSet clients = accepted(service, loss.isIpv6());
        return loss.lost().overlaps(clients);
    }

    private AddressSet accepted(Listener service, boolean ipv6) {
        List<KnownClient> listed = known.stream()
                .filter(client -> client.allowed() && COMPLETE_LISTS.contains(client.origin()))
                .filter(client -> client.isFor(service))
                .toList();
        List<Cidr> networks =
                listed.stream().flatMap(client -> client.network().stream()).toList();
        boolean isRestricted = !listed.isEmpty() && networks.size() == listed.size();
        return isRestricted ? AddressSet.of(ipv6, networks) : AddressSet.all(ipv6);
    }

    /** A VPN's own rules can open a port to all addresses except a part of the range that the VPN uses. */
    private boolean isOnlyUnrouted(Loss loss) {
        if (loss.isIpv6() || !loss.kept().isMajority() || loss.isDeliberate()) {
            return false;
        }
        AddressSet unrouted = SHARED.minus(AddressSet.of(/* ipv6= */ false, administrators));
        for (String link : filter.links()) {
            AddressSet behind = filter.routedThrough(link, /* ipv6= */ false);
            boolean hasDefaultRoute = behind.isMajority();
            unrouted =
                    unrouted.minus(hasDefaultRoute ? AddressSet.of(/* ipv6= */ false, filter.networks(link)) : behind);
        }
        return unrouted.covers(loss.lost());
    }
}
