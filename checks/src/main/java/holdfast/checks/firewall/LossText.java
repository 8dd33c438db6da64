package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Loss;
import holdfast.remote.remedy.Change.Precondition.Identity;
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
    private record Line(String where, String who) {
        String about(Set<String> names, String place) {
            return "%s%s%s: %s".formatted(Plural.list(names, 100), place, where, who);
        }
    }

    private final Map<Line, Set<String>> services = new LinkedHashMap<>();

    private final List<Cidr> members;

    LossText(List<Cidr> members) {
        this.members = members;
    }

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
                    sure,
                    losses.stream().map(loss -> Cidr.of(loss.to())).toList());
            if (!who.isEmpty()) {
                services.computeIfAbsent(new Line(where, who), line -> new LinkedHashSet<>())
                        .add(service);
            }
        }
    }

    private static List<Loss> merged(List<Loss> losses) {
        return Stream.of(false, true)
                .flatMap(ipv6 -> losses.stream().filter(loss -> loss.ends().isIpv6() == ipv6).reduce(Loss::or).stream())
                .toList();
    }

    /** Lists the hosts that keep a service if most lose it, and otherwise those that lose it. */
    private String who(List<Loss> families, boolean sure, List<Cidr> own) {
        Function<Loss, AddressSet> affected = sure ? Loss::ends : Loss::mayEnd;
        Function<Loss, AddressSet> others = loss -> loss.kept().or(loss.lost()).minus(affected.apply(loss));
        // A network without one host consists of many small networks.
        boolean isScattered = count(families, affected) > 6
                && count(families, others) * 3 < count(families, affected)
                && families.stream().map(others).anyMatch(set -> !set.isEmpty())
                && families.stream().map(others).noneMatch(AddressSet::isMajority);
        if (!isScattered && families.stream().map(affected).noneMatch(AddressSet::isMajority)) {
            String hosts = networks(families.stream().map(affected), own);
            return hosts.isEmpty() ? "" : (sure ? "no longer from " : "may end for ") + hosts;
        }
        String kept = networks(families.stream().map(others), own);
        boolean losesIpv6 = own.stream().anyMatch(address -> address.isIpv6() && !address.isLinkLocal())
                && families.stream()
                        .anyMatch(loss -> loss.ends().isIpv6()
                                && !loss.ends().isEmpty()
                                && others.apply(loss).isEmpty());
        if (!sure) {
            return kept.isEmpty() ? "may end" : "may end, except for " + kept;
        }
        // A family that stays open to most hosts can still lose some.
        String few = networks(
                families.stream()
                        .filter(loss -> others.apply(loss).isMajority())
                        .map(affected),
                own);
        return kept.isEmpty()
                ? "closed"
                : "only from " + kept + (few.isEmpty() ? "" : ", but not from " + few)
                        + (losesIpv6 ? ", and not over IPv6" : "");
    }

    private static int count(List<Loss> families, Function<Loss, AddressSet> part) {
        return families.stream()
                .mapToInt(loss -> part.apply(loss).networks(1000).size())
                .sum();
    }

    private String networks(Stream<AddressSet> sets, List<Cidr> own) {
        return Plural.list(
                sets.flatMap(set -> set.isMajority()
                                ? Stream.of(set.isIpv6() ? "IPv6 hosts" : "IPv4 hosts")
                                : names(set, own))
                        .distinct()
                        .toList(),
                MAX_NETWORKS);
    }

    /** Adjacent addresses form a small network that no administrator has configured. */
    private Stream<String> names(AddressSet set, List<Cidr> own) {
        AddressSet cluster = AddressSet.of(set.isIpv6(), members);
        boolean hasAll =
                cluster.minus(set).minus(AddressSet.of(set.isIpv6(), own)).isEmpty();
        return set.networks(10_000).stream()
                .flatMap(network -> network.prefix() == 31 && network.isIpv4()
                        ? network.boundaries().stream().filter(network::covers)
                        : Stream.of(network))
                .filter(network -> !own.contains(network))
                .map(network ->
                        hasAll && AddressSet.of(network).minus(cluster).isEmpty() ? "the members" : network.shortest());
    }

    /** A line of the plan. A saved plan compares each of its services, even those that the text omits. */
    record Sentence(String text, Identity identity, Set<String> services) {}

    List<Sentence> lines(String node) {
        return services.entrySet().stream()
                .map(entry -> new Sentence(
                        entry.getKey().about(entry.getValue(), " on " + node),
                        Identity.of(keys(entry, node).toList()),
                        entry.getValue()))
                .toList();
    }

    Sentence inOneLine(String node, String ending) {
        String start = "standard services on " + node;
        String clauses = services.entrySet().stream()
                .map(entry -> entry.getKey().about(entry.getValue(), ""))
                .collect(Collectors.joining("; "));
        return new Sentence(
                start + ": " + (services.isEmpty() ? "unchanged" : clauses) + ending,
                Identity.of(Stream.concat(
                                Stream.of(start + ending),
                                services.entrySet().stream().flatMap(entry -> keys(entry, node)))
                        .toList()),
                Set.of());
    }

    private static Stream<String> keys(Map.Entry<Line, Set<String>> entry, String node) {
        return entry.getValue().stream().map(service -> entry.getKey().about(Set.of(service), " on " + node));
    }
}
