package holdfast.operation.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Cidr;
import holdfast.model.access.AccessLog;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.probe.Reading;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The users and tokens that authenticated from an address or network, according to a cluster's logs and the history.
 *
 * @param lastUse the last day on which each did
 * @param since the first day from which the logs and the history are complete
 * @param gaps the reasons why accounts may be missing
 * @param includesMember whether a member has such an address, so that the calls that it forwarded match too
 */
public record SeenFrom(
        SortedMap<String, LocalDate> lastUse, Optional<LocalDate> since, List<String> gaps, boolean includesMember) {

    private static final BinaryOperator<LocalDate> LATER = BinaryOperator.maxBy(LocalDate::compareTo);

    /** Uses the logs that could be read, because an incomplete result is still needed during an incident. */
    public static SeenFrom of(Cidr source, AccessPoll.OfCluster cluster, Reading<ApiUsageHistory> stored) {
        List<AccessLog> logs = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        cluster.sources().forEach((node, output) -> {
            switch (output.then(AccessLog.PROBE::read)) {
                case Reading.Known<AccessLog>(var log) -> logs.add(log);
                case Reading.Unknown<AccessLog>(var why) -> gaps.add(node + ": " + why);
            }
        });
        cluster.notQueried().stream()
                .filter(node -> !cluster.unreachable().containsKey(node))
                .forEach(node -> gaps.add(node + ": the node was not selected or did not respond"));
        AccessLog log = AccessLog.merge(logs);
        if (log.truncated()) {
            gaps.add("an access log has too many accounts and addresses to count");
        }
        if (stored instanceof Reading.Unknown<ApiUsageHistory>(var why)) {
            gaps.add("the history could not be read: " + why);
        }
        ApiUsageHistory history = stored.orElse(ApiUsageHistory.NONE);
        SortedMap<String, LocalDate> lastUse = new TreeMap<>();
        log.uses().stream()
                .filter(use -> use.isAuthenticated() && contains(source, use.address()))
                .forEach(use -> lastUse.merge(use.who(), use.day(), LATER));
        history.used()
                .forEach((who, addresses) -> addresses.forEach((address, days) -> {
                    if (contains(source, address)) {
                        lastUse.merge(who, days.last(), LATER);
                    }
                }));
        return new SeenFrom(
                lastUse,
                log.since()
                        .map(first -> history.coverage()
                                .filter(days -> days.first().isBefore(first)
                                        && !days.last().isBefore(first))
                                .map(ApiUsageHistory.DateRange::first)
                                .orElse(first)),
                gaps,
                cluster.ownAddresses().stream().anyMatch(address -> contains(source, address)));
    }

    private static boolean contains(Cidr source, String address) {
        return Cidr.address(address).filter(source::contains).isPresent();
    }

    /** Returns the tokens that were seen. */
    public List<TokenRow> among(List<TokenRow> rows) {
        return rows.stream()
                .filter(row -> lastUse.containsKey(row.token().id()))
                .toList();
    }
}
