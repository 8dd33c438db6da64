package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Loss;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes who loses which services. Services that the same hosts lose share a line. */
final class LossText {

    private static final int MAX_NETWORKS = 40;

    /**
     * What some services have in common.
     *
     * @param where the node's addresses, if the result differs between them
     */
    private record Line(String where, boolean sure, String who) {}

    private final Map<Line, Set<String>> services = new LinkedHashMap<>();

    /** Adds a service with its results for the node's addresses. */
    void add(String service, List<Loss> losses) {
        if (merged(losses).stream()
                .allMatch(all -> losses.stream()
                        .filter(one -> one.ends().isIpv6() == all.ends().isIpv6())
                        .allMatch(one ->
                                one.ends().or(one.kept()).and(all.mayEnd()).isEmpty()))) {
            add(service, "", losses);
            return;
        }
        losses.stream()
                .collect(Collectors.groupingBy(
                        loss -> List.of(loss.ends(), loss.mayEnd()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(same -> add(
                        service,
                        " at "
                                + Plural.list(
                                        same.stream()
                                                .map(loss -> Cidr.of(loss.to()).shortest())
                                                .distinct()
                                                .toList(),
                                        MAX_NETWORKS),
                        same));
    }

    private void add(String service, String where, List<Loss> losses) {
        List<Loss> families = merged(losses);
        for (boolean sure : List.of(true, false)) {
            String who = who(
                    families,
                    sure ? Loss::ends : Loss::mayEnd,
                    losses.stream().map(loss -> Cidr.of(loss.to())).toList());
            if (!who.isEmpty()) {
                services.computeIfAbsent(new Line(where, sure, who), line -> new LinkedHashSet<>())
                        .add(service);
            }
        }
    }

    private static List<Loss> merged(List<Loss> losses) {
        return Stream.of(false, true)
                .flatMap(ipv6 -> losses.stream().filter(loss -> loss.ends().isIpv6() == ipv6).reduce(Loss::or).stream())
                .toList();
    }

    /** Lists the hosts, or the exceptions if most hosts are affected. */
    private static String who(List<Loss> families, Function<Loss, AddressSet> affected, List<Cidr> own) {
        Function<Loss, AddressSet> others = loss -> loss.kept().or(loss.lost()).minus(affected.apply(loss));
        if (families.stream().map(affected).anyMatch(AddressSet::isMajority)
                && families.stream().map(others).noneMatch(AddressSet::isMajority)) {
            String except = networks(families.stream().map(others), own);
            return except.isEmpty() ? "every remote host" : "every host except " + except;
        }
        return families.stream()
                .map(loss -> {
                    AddressSet hosts = affected.apply(loss);
                    String except = networks(Stream.of(others.apply(loss)), own);
                    return !hosts.isMajority()
                            ? networks(Stream.of(hosts), own)
                            : "every %s host%s"
                                    .formatted(
                                            hosts.isIpv6() ? "IPv6" : "IPv4",
                                            except.isEmpty() ? "" : " except " + except);
                })
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String networks(Stream<AddressSet> sets, List<Cidr> own) {
        return Plural.list(
                sets.flatMap(set -> set.networks(10_000).stream())
                        .filter(network -> !own.contains(network))
                        .map(Cidr::shortest)
                        .toList(),
                MAX_NETWORKS);
    }

    List<String> lines(String node) {
        return services.entrySet().stream()
                .map(entry -> "access to %s on %s%s%s: %s"
                        .formatted(
                                Plural.list(entry.getValue(), 100),
                                node,
                                entry.getKey().where(),
                                entry.getKey().sure() ? "" : " may end",
                                entry.getKey().who()))
                .toList();
    }
}
