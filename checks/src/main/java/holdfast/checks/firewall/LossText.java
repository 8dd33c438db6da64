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
import java.util.Optional;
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
    private static final int FEW_NETWORKS = 6;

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
            add(service, /* where= */ "", losses);
            return;
        }
        Map<List<AddressSet>, List<Loss>> byResult = losses.stream()
                .collect(Collectors.groupingBy(
                        loss -> List.of(loss.blocked(), loss.possiblyBlocked()),
                        LinkedHashMap::new,
                        Collectors.toList()));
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
                .filter(loss -> loss.isIpv6() == merged.isIpv6())
                .map(loss -> loss.blocked().or(loss.kept()))
                .anyMatch(certain -> certain.overlaps(merged.possiblyBlocked()));
    }

    private void add(String service, String where, List<Loss> losses) {
        List<Loss> families = byFamily(losses);
        List<Cidr> own = losses.stream().map(loss -> Cidr.of(loss.to())).toList();
        describeBlocked(families, own).ifPresent(hosts -> addToLine(new Line(where, hosts), service));
        describePossiblyBlocked(families, own).ifPresent(hosts -> addToLine(new Line(where, hosts), service));
    }

    private void addToLine(Line line, String service) {
        services.computeIfAbsent(line, _ -> new LinkedHashSet<>()).add(service);
    }

    /** Merges the results into one for each address family. */
    private static List<Loss> byFamily(List<Loss> losses) {
        return Stream.of(false, true)
                .flatMap(ipv6 -> losses.stream().filter(loss -> loss.isIpv6() == ipv6).reduce(Loss::or).stream())
                .toList();
    }

    /** Lists the hosts that keep a service if most lose it, and otherwise those that lose it. */
    private Optional<String> describeBlocked(List<Loss> families, List<Cidr> own) {
        if (isShorterToListOthers(families, Loss::blocked)) {
            return Optional.of(describeRemaining(families, own));
        }
        String blocked = networks(families.stream().map(Loss::blocked), own);
        return blocked.isEmpty() ? Optional.empty() : Optional.of("no longer from " + blocked);
    }

    private String describeRemaining(List<Loss> families, List<Cidr> own) {
        Function<Loss, AddressSet> others = otherThan(Loss::blocked);
        String kept = networks(families.stream().map(others), own);
        if (kept.isEmpty()) {
            return "closed";
        }
        // A family that stays open to most hosts can still lose some.
        Stream<Loss> mostlyOpen =
                families.stream().filter(loss -> others.apply(loss).isMajority());
        String exceptions = networks(mostlyOpen.map(Loss::blocked), own);
        boolean hasIpv6 = own.stream().anyMatch(address -> address.isIpv6() && !address.isLinkLocal());
        boolean closesIpv6 = families.stream()
                .filter(Loss::isIpv6)
                .anyMatch(
                        loss -> !loss.blocked().isEmpty() && others.apply(loss).isEmpty());
        return "only from " + kept + (exceptions.isEmpty() ? "" : ", but not from " + exceptions)
                + (hasIpv6 && closesIpv6 ? ", and not over IPv6" : "");
    }

    private Optional<String> describePossiblyBlocked(List<Loss> families, List<Cidr> own) {
        if (isShorterToListOthers(families, Loss::possiblyBlocked)) {
            String others = networks(families.stream().map(otherThan(Loss::possiblyBlocked)), own);
            return Optional.of(others.isEmpty() ? "may end" : "may end, except for " + others);
        }
        String affected = networks(families.stream().map(Loss::possiblyBlocked), own);
        return affected.isEmpty() ? Optional.empty() : Optional.of("may end for " + affected);
    }

    /** Selects the sources that had access, apart from the affected ones. */
    private static Function<Loss, AddressSet> otherThan(Function<Loss, AddressSet> affected) {
        return loss -> loss.formerSources().minus(affected.apply(loss));
    }

    private static boolean isShorterToListOthers(List<Loss> families, Function<Loss, AddressSet> affected) {
        List<AddressSet> affectedSets = families.stream().map(affected).toList();
        if (affectedSets.stream().anyMatch(AddressSet::isMajority)) {
            return true;
        }
        List<AddressSet> otherSets = families.stream().map(otherThan(affected)).toList();
        int affectedCount = countNetworks(affectedSets);
        if (affectedCount <= FEW_NETWORKS || otherSets.stream().anyMatch(AddressSet::isMajority)) {
            return false;
        }
        // A network without one host consists of many small networks.
        boolean hasOthers = otherSets.stream().anyMatch(set -> !set.isEmpty());
        return hasOthers && countNetworks(otherSets) * 3 < affectedCount;
    }

    private static int countNetworks(List<AddressSet> sets) {
        return sets.stream().mapToInt(set -> set.networks(1000).size()).sum();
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
        Predicate<Cidr> isOfMembers = network -> hasAllMembers && cluster.covers(AddressSet.of(network));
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
