package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.audit.result.Shard;
import holdfast.audit.result.ShardMerge;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.ShardAssignment;
import holdfast.model.policy.PolicyText;
import holdfast.output.store.IncompleteRound;
import holdfast.output.store.ShardRound;
import holdfast.output.store.Shards;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.KnownClusters;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Divides the hosts among the shards of a scan, and joins their results into one stored run. */
public final class ShardedRun {

    private final Archive archive;
    private final Optional<Store> store;
    private final Notices notices;

    ShardedRun(Archive archive, Optional<Store> store, Notices notices) {
        this.archive = archive;
        this.store = store;
        this.notices = notices;
    }

    /**
     * Starts a shard and returns the host assignment, which the first shard of the round derives from the known
     * clusters.
     *
     * @throws UsageError if the shards cannot agree on one
     */
    public ShardAssignment begin(ShardRound round, Shard shard, List<Host> hosts, Inventory inventory) {
        Function<KnownClusters, ShardAssignment> made = known -> ShardAssignment.of(
                hosts.stream().map(Host::name).toList(), inventory.groups().values(), known, round.shards());
        if (store.isEmpty()) {
            return made.apply(KnownClusters.NONE);
        }
        try {
            store.get()
                    .shards()
                    .unfinished(round, notices.environment().now())
                    .ifPresent(before -> notices.error(describeUnfinished(before)));
            return ShardAssignment.read(
                    store.get()
                            .shards()
                            .begin(
                                    round,
                                    shard.number(),
                                    notices.environment().now(),
                                    known -> made.apply(known).text()),
                    round.shards());
        } catch (StoreException e) {
            throw new UsageError("cannot assign hosts to shards: " + e.why());
        }
    }

    private static String describeUnfinished(IncompleteRound before) {
        ShardRound round = before.round();
        List<Integer> missing = IntStream.rangeClosed(1, round.shards())
                .filter(number -> !before.present().contains(number))
                .boxed()
                .toList();
        return "the %d-shard scan started at %s%s was never stored as a run: %s"
                .formatted(
                        round.shards(),
                        before.began().truncatedTo(ChronoUnit.SECONDS),
                        round.name().isEmpty() ? "" : " with --round " + Clean.line(round.name(), TextSize.NAME),
                        missing.isEmpty()
                                ? "the shards could not be merged"
                                : "%s %s did not finish or could not be stored"
                                        .formatted(Plural.of(missing.size(), "shard", "shards"), ranges(missing)));
    }

    /**
     * The result of storing a shard.
     *
     * @param merged the merged run, if this shard finished last
     * @param error why the shard was not stored or the merged run is incomplete
     */
    public record StoreResult(Optional<Run> merged, Optional<String> error) {

        private static final StoreResult NOTHING_YET = new StoreResult(Optional.empty(), Optional.empty());
    }

    /**
     * Stores a shard's results, and the merged run if this shard finished last. Errors are reported and do not discard
     * the shard's result.
     */
    public StoreResult storeShard(
            ShardRound round, Shard shard, Run part, List<Host> allHosts, ShardMerge.Checks checks) {
        if (store.isEmpty()) {
            return StoreResult.NOTHING_YET;
        }
        try {
            Shards shards = store.get().shards();
            List<Integer> missing = shards.addPart(
                    round, shard.number(), part, notices.environment().now());
            if (!missing.isEmpty()) {
                notices.accept("shard %s stored; the run is still waiting for %s %s"
                        .formatted(shard.label(), Plural.of(missing.size(), "shard", "shards"), ranges(missing)));
                return StoreResult.NOTHING_YET;
            }
            List<String> split = new ArrayList<>();
            List<String> lacking = new ArrayList<>();
            Optional<Shards.Joined> joined = shards.join(
                    round,
                    parts -> {
                        ShardMerge merge = ShardMerge.of(parts, checks);
                        split.addAll(merge.split());
                        mismatch(parts).ifPresent(lacking::add);
                        return merge.run();
                    },
                    PolicyText.of(Inventory.policies(allHosts)),
                    notices.environment().now());
            if (joined.isEmpty()) {
                return StoreResult.NOTHING_YET;
            }
            Run run = joined.get().run();
            notices.accept("all %d shards finished and were merged into run %s (%s)"
                    .formatted(shard.count(), run.id(), Plural.count(run.nodes().size(), "node")));
            if (!split.isEmpty()) {
                // Every shard may have passed, so only this shard's exit code can report the problem.
                archive.markIncomplete();
                notices.error(splitClustersWarning(split));
            }
            joined.get().chainHeadError().ifPresent(error -> {
                archive.markBroken();
                notices.error(error.why());
            });
            Optional<String> error = lacking.stream()
                    .findFirst()
                    .map(why -> "the shards of run %s do not form a complete run: %s".formatted(run.id(), why));
            error.ifPresent(why -> {
                archive.markIncomplete();
                notices.error(why);
            });
            return new StoreResult(Optional.of(run), error);
        } catch (StoreException e) {
            archive.markBroken();
            String why = "failed to store shard %s (run it again): %s".formatted(shard.label(), e.why());
            notices.error(why);
            return new StoreResult(Optional.empty(), Optional.of(why));
        }
    }

    private static Optional<String> mismatch(List<Run> parts) {
        Map<String, Run> named = new LinkedHashMap<>();
        parts.forEach(part ->
                named.put("shard " + part.context().shard().map(Shard::label).orElse("?"), part));
        return ShardMerge.mismatch(named);
    }

    /** Returns the warning for clusters that were not yet known when the hosts were assigned to shards. */
    public static String splitClustersWarning(List<String> clusters) {
        return "the members of %s%s were scanned in different shards, so some cluster-wide results are unknown; to keep a cluster in one shard, give it its own inventory group, or use a shared --store that has an earlier run of the same hosts and checks"
                .formatted(
                        String.join(", ", clusters.stream().limit(5).toList()),
                        clusters.size() > 5 ? " and %d more".formatted(clusters.size() - 5) : "");
    }

    /** Formats numbers as ranges, such as {@code 1, 4-7}. */
    static String ranges(List<Integer> numbers) {
        List<String> ranges = new ArrayList<>();
        for (int from = 0; from < numbers.size(); ) {
            int to = from;
            while (to + 1 < numbers.size() && numbers.get(to + 1) == numbers.get(to) + 1) {
                to++;
            }
            ranges.add(from == to ? "" + numbers.get(from) : numbers.get(from) + "-" + numbers.get(to));
            from = to + 1;
        }
        return String.join(", ", ranges);
    }
}
