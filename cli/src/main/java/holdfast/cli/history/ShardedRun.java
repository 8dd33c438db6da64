package holdfast.cli.history;

import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Division;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.memory.KnownClusters;
import holdfast.result.Merge;
import holdfast.result.Run;
import holdfast.result.Shard;
import holdfast.store.Round;
import holdfast.store.Shards;
import holdfast.store.Store;
import holdfast.store.StoreException;
import holdfast.store.Unfinished;
import holdfast.text.Clean;
import holdfast.text.Plural;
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
    public Division begin(Round round, Shard shard, List<Host> hosts, Inventory inventory) {
        Function<KnownClusters, Division> made = known -> Division.of(
                hosts.stream().map(Host::name).toList(), inventory.groups().values(), known, round.shards());
        if (store.isEmpty()) {
            return made.apply(KnownClusters.NONE);
        }
        try {
            store.get()
                    .shards()
                    .unfinished(round, notices.environment().now())
                    .ifPresent(before -> notices.trouble(left(before)));
            return Division.read(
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

    private static String left(Unfinished before) {
        Round round = before.round();
        List<Integer> missing = IntStream.rangeClosed(1, round.shards())
                .filter(number -> !before.present().contains(number))
                .boxed()
                .toList();
        return "the %d-shard scan started at %s%s was never stored as a run: %s"
                .formatted(
                        round.shards(),
                        before.began().truncatedTo(ChronoUnit.SECONDS),
                        round.name().isEmpty() ? "" : " with --round " + Clean.line(round.name(), 100),
                        missing.isEmpty()
                                ? "the shards could not be merged"
                                : "%s %s did not finish or could not be stored"
                                        .formatted(Plural.of(missing.size(), "shard", "shards"), ranges(missing)));
    }

    /**
     * The result of storing a shard.
     *
     * @param whole the merged run, if this shard finished last
     * @param trouble why the shard was not stored or the merged run is incomplete
     */
    public record Kept(Optional<Run> whole, Optional<String> trouble) {

        private static final Kept NOTHING_YET = new Kept(Optional.empty(), Optional.empty());
    }

    /**
     * Stores a shard's results, and the merged run if this shard finished last. Errors are reported and do not discard
     * the shard's result.
     */
    public Kept keepPart(Round round, Shard shard, Run part, Merge.Checks checks) {
        if (store.isEmpty()) {
            return Kept.NOTHING_YET;
        }
        try {
            Shards shards = store.get().shards();
            List<Integer> missing = shards.addPart(
                    round, shard.number(), part, notices.environment().now());
            if (!missing.isEmpty()) {
                notices.accept("shard %s stored; the run is still waiting for %s %s"
                        .formatted(shard.label(), Plural.of(missing.size(), "shard", "shards"), ranges(missing)));
                return Kept.NOTHING_YET;
            }
            List<String> split = new ArrayList<>();
            List<String> lacking = new ArrayList<>();
            Optional<Shards.Joined> joined = shards.join(
                    round,
                    parts -> {
                        Merge merge = Merge.of(parts, checks);
                        split.addAll(merge.split());
                        mismatch(parts).ifPresent(lacking::add);
                        return merge.run();
                    },
                    notices.environment().now());
            if (joined.isEmpty()) {
                return Kept.NOTHING_YET;
            }
            Run run = joined.get().run();
            notices.accept("all %d shards finished and were merged into run %s (%s)"
                    .formatted(shard.count(), run.id(), Plural.count(run.nodes().size(), "node")));
            if (!split.isEmpty()) {
                // Every shard may have passed, so only this shard's exit code can report the problem.
                archive.markIncomplete();
                notices.trouble(apart(split));
            }
            joined.get().trouble().ifPresent(trouble -> {
                archive.markBroken();
                notices.trouble(trouble.why());
            });
            Optional<String> trouble = lacking.stream()
                    .findFirst()
                    .map(why -> "the shards of run %s do not form a complete run: %s".formatted(run.id(), why));
            trouble.ifPresent(why -> {
                archive.markIncomplete();
                notices.trouble(why);
            });
            return new Kept(Optional.of(run), trouble);
        } catch (StoreException e) {
            archive.markBroken();
            String why = "failed to store shard %s (run it again): %s".formatted(shard.label(), e.why());
            notices.trouble(why);
            return new Kept(Optional.empty(), Optional.of(why));
        }
    }

    private static Optional<String> mismatch(List<Run> parts) {
        Map<String, Run> named = new LinkedHashMap<>();
        parts.forEach(part ->
                named.put("shard " + part.context().shard().map(Shard::label).orElse("?"), part));
        return Merge.mismatch(named);
    }

    /** Returns the warning for clusters that were not yet known when the hosts were assigned to shards. */
    public static String apart(List<String> clusters) {
        return ("the members of %s%s were scanned in different shards, so some cluster-wide results are unknown; to keep a cluster in one shard, give it its own inventory group, or use a shared --store that has an earlier run of the same hosts and checks")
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
