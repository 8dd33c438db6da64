package holdfast.cli.policy;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.PolicyTargets;
import holdfast.model.policy.PolicyTarget;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that limit a policy entry to a cluster, a group or hosts. */
final class TargetOptions {

    /** How many of the latest scans can show the members of a cluster. */
    private static final int SCANS = 20;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "Only for the members of this cluster, as the latest scans found them")
    @NotRepeated
    @Nullable
    private String cluster;

    @Option(names = "--group", paramLabel = "NAME", description = "Only for this inventory group")
    @NotRepeated
    @Nullable
    private String group;

    @Option(names = "--host", paramLabel = "NAME[,NAME...]", description = "Only for these inventory hosts")
    @NotRepeated
    @Nullable
    private String hosts;

    boolean isGiven() {
        return cluster != null || group != null || hosts != null;
    }

    /** Takes the sources of the inventory, whose stored scans show the members of a cluster. */
    PolicyTarget resolve(Inventory inventory, StoreOptions store, List<String> sources) {
        if (Stream.of(cluster != null, group != null, hosts != null)
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new UsageError("--cluster, --group and --host cannot be combined");
        }
        if (cluster != null) {
            return PolicyTargets.ofCluster(
                    inventory, cluster, members(inventory, cluster, latestScans(store, sources)));
        }
        if (group != null) {
            require("group", group, inventory.groups().keySet());
            return PolicyTarget.group(group);
        }
        Set<String> known =
                inventory.hosts().stream().map(Host::name).collect(Collectors.toCollection(LinkedHashSet::new));
        List<String> named = hosts == null
                ? List.of()
                : Stream.of(hosts.split(",", -1)).map(String::strip).distinct().toList();
        named.forEach(host -> require("host", host, known));
        return PolicyTarget.hosts(named);
    }

    /** Returns the newest first. */
    private static Stream<Run> latestScans(StoreOptions store, List<String> sources) {
        Series series = RunIdentity.seriesOf(sources);
        List<Run> runs = new ArrayList<>();
        try (Store history = store.existing().orElse(null)) {
            List<StoredRun> stored = history == null ? List.of() : history.list(RunFilter.ALL.ofCommand("scan"));
            for (StoredRun run : stored.reversed()) {
                if (history != null
                        && runs.size() < SCANS
                        && run.series().complete().equals(series)) {
                    runs.add(history.read(run.id()));
                }
            }
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
        return runs.stream();
    }

    private static void require(String kind, String name, Collection<String> known) {
        if (!known.contains(name)) {
            throw new UsageError("the inventory has no %s named '%s'%s; see holdfast inventory graph"
                    .formatted(kind, Clean.line(name, TextSize.NAME), Problems.hint(name, known)));
        }
    }

    /** The latest scan that shows a host decides. One that was unreachable, or not selected, is still a member. */
    private static List<String> members(Inventory inventory, String name, Stream<Run> scans) {
        Map<String, Optional<ClusterResult>> homes = new HashMap<>();
        scans.forEach(run -> {
            run.clusters()
                    .forEach(found -> found.members().forEach(host -> homes.putIfAbsent(host, Optional.of(found))));
            run.nodes().stream()
                    .filter(node -> node.state() == NodeResult.State.OK)
                    .forEach(node -> homes.putIfAbsent(node.name(), Optional.empty()));
        });
        List<String> members = new ArrayList<>();
        Set<String> authorities = new HashSet<>();
        for (Host host : inventory.hosts()) {
            homes.getOrDefault(host.name(), Optional.empty())
                    .filter(home -> home.name().equals(name))
                    .ifPresent(home -> {
                        members.add(host.name());
                        home.id().ifPresent(authorities::add);
                    });
        }
        if (members.isEmpty() || authorities.size() > 1) {
            throw new UsageError("%s cluster named '%s'; run holdfast scan, or name the hosts with --group or --host"
                    .formatted(
                            members.isEmpty() ? "no recent scan has found a" : "recent scans have found more than one",
                            Clean.line(name, TextSize.NAME)));
        }
        return members;
    }
}
