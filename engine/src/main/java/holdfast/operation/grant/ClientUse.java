package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Plural;
import holdfast.inventory.Assignment;
import holdfast.model.access.Principal;
import holdfast.model.access.TokenCalls;
import holdfast.model.access.TokenCalls.RequestSeries;
import holdfast.operation.token.Rotation;
import holdfast.operation.token.TokenRow;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Describes the last use of a token by a client. holdfast's own verification calls do not count. */
final class ClientUse {

    private static final String UNKNOWN = "its last use is unknown";

    private ClientUse() {}

    static String describe(TokenRow row, AccessPoll.OfCluster cluster, Sessions sessions) {
        if (!(row.lastUse() instanceof Reading.Known<Optional<LocalDate>>(var last))) {
            return UNKNOWN;
        }
        Set<String> own = cluster.ownAddresses();
        if (row.addresses().stream().noneMatch(address -> Rotation.isNodeAddress(address, own))) {
            return describe(last, row.addresses());
        }
        // Only the call distinguishes a verification from a script on the node, and the summary of the log omits it.
        Probe<TokenCalls> probe =
                TokenCalls.probe(Principal.token(row.token().id()).tokenName());
        List<RequestSeries> calls = new ArrayList<>();
        for (Assignment node : cluster.assignments()) {
            try (RootSession session = sessions.open(node.target())) {
                if (!(probe.read(session.read(probe.commands().toList())) instanceof Reading.Known<TokenCalls>(var log))
                        || log.truncated()) {
                    return UNKNOWN;
                }
                log.calls().stream()
                        .filter(call -> call.token().equals(row.token().id()) && !Rotation.isVerification(call, own))
                        .forEach(calls::add);
            } catch (NodeException e) {
                return UNKNOWN;
            }
        }
        return describe(
                calls.stream()
                        .map(call -> LocalDate.ofInstant(call.last(), ZoneOffset.UTC))
                        .max(LocalDate::compareTo),
                new TreeSet<>(calls.stream().map(RequestSeries::address).toList()));
    }

    private static String describe(Optional<LocalDate> last, Collection<String> addresses) {
        return last.map(day -> "last used on %s from %s".formatted(day, Plural.list(addresses, 3)))
                .orElse("no use by a client in the access log");
    }
}
