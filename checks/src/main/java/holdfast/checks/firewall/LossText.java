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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes which hosts lose which services. Services that the same hosts lose share a line, such as "tcp 80, tcp 443 on
 * pve1: only from 10.0.0.0/24".
 */
final class LossText {

    private static final int MAX_NETWORKS = 40;

    /**
     * What some services have in common.
     *
     * @param where the node's addresses, if the result differs between them
     */
    private record Line(String where, String hosts) {
        String about(Set<String> names, String place) {
            return "%s%s%s: %s".formatted(Plural.list(names, 100), place, where, hosts);
        }
    }

    private final Map<Line, Set<String>> services = new LinkedHashMap<>();

    private final List<Cidr> members;

    LossText(List<Cidr> members) {
        this.members = members;
    }

    /** Adds a service with its results for the node's addresses. */
    void add(String service, List<Loss> losses) {
        if (byFamily(losses).stream().noneMatch(merged -> differsByAddress(merged, losses))) {
            add(service, "", losses);
            return;
        }
        Map<List<AddressSet>, List<Loss>> byResult = losses.stream()
                .collect(Collectors.groupingBy(
                        loss -> List.of(loss.ends(), loss.mayEnd()), LinkedHashMap::new, Collectors.toList()));
        for (List<Loss> same : byResult.values()) {
            List<String> addresses = same.stream()
                    .map(loss -> Cidr.of(loss.to()).shortest())
                    .distinct()
                    .toList();
            add(service, " at " + Plural.list(addresses, MAX_NETWORKS), same);
        }
    }

    /** Whether the merged result is uncertain for a source whose result is certain at one of the node's addresses. */
    private static boolean differsByAddress(Loss merged, List<Loss> losses) {
        return losses.stream()
                .filter(loss -> loss.ends().isIpv6() == merged.ends().isIpv6())
                .map(loss -> loss.ends().or(loss.kept()))
                .anyMatch(certain -> !certain.and(merged.mayEnd()).isEmpty());
    }

    private void add(String service, String where, List<Loss> losses) {
        List<Loss> families = byFamily(losses);
        List<Cidr> own = losses.stream().map(loss -> Cidr.of(loss.to())).toList();
        for (String hosts : List.of(describeBlocked(families, own), describePossiblyBlocked(families, own))) {
            if (!hosts.isEmpty()) {
                services.computeIfAbsent(new Line(where, hosts), _ -> new LinkedHashSet<>())
                        .add(service);
            }
        }
    }

    /** Merges the results into one for each address family. */
    private static List<Loss> byFamily(List<Loss> losses) {
        return Stream.of(false, true)
                .flatMap(ipv6 -> losses.stream().filter(loss -> loss.ends().isIpv6() == ipv6).reduce(Loss::or).stream())
                .toList();
    }

    /** Lists the hosts that keep a service if most lose it, and otherwise those that lose it. */
    private String describeBlocked(List<Loss> families, List<Cidr> own) {
        Function<Loss, AddressSet> others = otherThan(Loss::ends);
        if (!isShorterToListOthers(families, Loss::ends)) {
            String blocked = networks(families.stream().map(Loss::ends), own);
            return blocked.isEmpty() ? "" : "no longer from " + blocked;
        }
        String kept = networks(families.stream().map(others), own);
        if (kept.isEmpty()) {
            return "closed";
        }
        // A family that stays open to most hosts can still lose some.
        Stream<Loss> mostlyOpen =
                families.stream().filter(loss -> others.apply(loss).isMajority());
        String exceptions = networks(mostlyOpen.map(Loss::ends), own);
        boolean hasIpv6 = own.stream().anyMatch(address -> address.isIpv6() && !address.isLinkLocal());
        boolean closesIpv6 = families.stream()
                .filter(loss -> loss.ends().isIpv6())
                .anyMatch(loss -> !loss.ends().isEmpty() && others.apply(loss).isEmpty());
        return "only from " + kept + (exceptions.isEmpty() ? "" : ", but not from " + exceptions)
                + (hasIpv6 && closesIpv6 ? ", and not over IPv6" : "");
    }

    private String describePossiblyBlocked(List<Loss> families, List<Cidr> own) {
        if (!isShorterToListOthers(families, Loss::mayEnd)) {
            String affected = networks(families.stream().map(Loss::mayEnd), own);
            return affected.isEmpty() ? "" : "may end for " + affected;
        }
        String others = networks(families.stream().map(otherThan(Loss::mayEnd)), own);
        return others.isEmpty() ? "may end" : "may end, except for " + others;
    }

    /** Selects the sources that had access, apart from the affected ones. */
    private static Function<Loss, AddressSet> otherThan(Function<Loss, AddressSet> affected) {
        return loss -> loss.kept().or(loss.lost()).minus(affected.apply(loss));
    }

    private static boolean isShorterToListOthers(List<Loss> families, Function<Loss, AddressSet> affected) {
        Function<Loss, AddressSet> others = otherThan(affected);
        // A network without one host consists of many small networks.
        boolean isScattered = count(families, affected) > 6
                && count(families, others) * 3 < count(families, affected)
                && families.stream().map(others).anyMatch(set -> !set.isEmpty())
                && families.stream().map(others).noneMatch(AddressSet::isMajority);
        return isScattered || families.stream().map(affected).anyMatch(AddressSet::isMajority);
    }

    private static int count(List<Loss> families, Function<Loss, AddressSet> part) {
        return families.stream()
                .mapToInt(loss -> part.apply(loss).networks(1000).size())
                .sum();
    }

    private String networks(Stream<AddressSet> sets, List<Cidr> own) {
        List<String> names = sets.flatMap(set -> names(set, own)).distinct().toList();
        return Plural.list(names, MAX_NETWORKS);
    }

    private Stream<String> names(AddressSet set, List<Cidr> own) {
        if (set.isMajority()) {
            return Stream.of(set.isIpv6() ? "IPv6 hosts" : "IPv4 hosts");
        }
        AddressSet cluster = AddressSet.of(set.isIpv6(), members);
        boolean hasAllMembers =
                cluster.minus(set).minus(AddressSet.of(set.isIpv6(), own)).isEmpty();
        Predicate<Cidr> isOfMembers = network ->
                hasAllMembers && AddressSet.of(network).minus(cluster).isEmpty();
        return set.networks(10_000).stream()
                .flatMap(LossText::splitPair)
                .filter(network -> !own.contains(network))
                .map(network -> isOfMembers.test(network) ? "the members" : network.shortest());
    }

    /** Adjacent addresses form a small network that no administrator has configured. */
    private static Stream<Cidr> splitPair(Cidr network) {
        return network.prefix() == 31 && network.isIpv4()
                ? network.boundaries().stream().filter(network::covers)
                : Stream.of(network);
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
        Stream<String> keys = services.entrySet().stream().flatMap(entry -> keys(entry, node));
        Identity identity =
                Identity.of(Stream.concat(Stream.of(start + ending), keys).toList());
        return new Sentence(start + ": " + (services.isEmpty() ? "unchanged" : clauses) + ending, identity, Set.of());
    }

    private static Stream<String> keys(Map.Entry<Line, Set<String>> entry, String node) {
        return entry.getValue().stream().map(service -> entry.getKey().about(Set.of(service), " on " + node));
    }
}
