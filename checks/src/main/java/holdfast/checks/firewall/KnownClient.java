package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.RowFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A client of a service on the node.
 *
 * @param allowed whether the service's configuration allows it; otherwise the service has only seen it
 * @param client a network, or a pattern such as {@code *.example.com}
 * @param origin the service or its configuration
 */
record KnownClient(
        @FieldFlag(yes = "allowed", no = "seen") boolean allowed,
        @FieldSyntax("tcp|udp") String protocol,
        @FieldSyntax("\\d{1,5}") int port,
        @FieldSyntax("\\S+") String client,
        @FieldSyntax("[A-Za-z -]{1,40}") String origin) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_CLIENT_LENGTH = 80;

    static final String QUERY = Perl.command(PerlScript.beside(KnownClient.class, "clients.pl"));

    /** The ports for which the query can find clients, apart from those that the NFS configuration sets. */
    static final Set<Integer> PORTS = Set.of(25, 53, 111, 123, 161, 445, 514, 873, 2049, 4949, 5666, 10_050);

    /** The output of {@link #QUERY}. Only a plan runs the query, and a scan does not. */
    record QueryResult(boolean hasRun, List<String> lines) {
        static final QueryResult NOT_RUN = new QueryResult(/* hasRun= */ false, List.of());

        static QueryResult of(List<String> lines) {
            return new QueryResult(/* hasRun= */ true, lines);
        }
    }

    /** Parses the output of {@link #QUERY}. */
    static List<KnownClient> parse(List<String> lines) throws FirewallRefusal {
        List<KnownClient> clients = new ArrayList<>();
        for (String line : lines) {
            clients.add(parse(line));
        }
        return clients;
    }

    static KnownClient parse(String line) throws FirewallRefusal {
        KnownClient row = RowFormat.words(KnownClient.class)
                .parse(line)
                .orElseThrow(() -> new FirewallRefusal(
                        "the clients of the node's services could not be determined: "
                                + Clean.line(line, TextSize.VALUE),
                        "try again"));
        return new KnownClient(
                row.allowed, row.protocol, row.port, Clean.line(row.client, SAVED_PLAN_CLIENT_LENGTH), row.origin);
    }

    /** Whether it needs the RPC services next to NFS: a mount with version 3, or a storage that runs showmount. */
    boolean needsRpc() {
        return Set.of("rmtab", "storage", "showmount").contains(origin);
    }

    boolean isFromNfsExports() {
        return origin.equals("the NFS exports");
    }

    /** Whether it is a storage that only lists the exports. */
    boolean runsShowmount() {
        return origin.equals("showmount");
    }

    /** Whether it is the ACME service, which connects to a port that is open only during a renewal. */
    boolean isAcmeService() {
        return origin.equals("ACME");
    }

    boolean isWireGuardPeer() {
        return origin.equals("WireGuard");
    }

    boolean isAnyAddress() {
        return client.equals("any");
    }

    boolean isFor(Listener service) {
        return protocol.equals(service.protocol()) && port == service.port();
    }

    /** Empty for a pattern, and for a large part of the internet, which only the operator may open a port to. */
    Optional<Cidr> network() {
        return Cidr.enclosing(client).filter(network -> !ExposedPorts.isLargeShare(AddressSet.of(network)));
    }
}
