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
     * Begins a shard: which host belongs to which, as the first of the round said by the clusters that were found before.
     *
     * @throws UsageError when the shards could not agree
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
            throw new UsageError("the shards cannot agree which hosts are whose: " + e.why());
        }
    }

    private static String left(Unfinished before) {
        Round round = before.round();
        List<Integer> missing = IntStream.rangeClosed(1, round.shards())
                .filter(number -> !before.present().contains(number))
                .boxed()
                .toList();
        return "the %d shards that began on %s%s are in no run of the history: %s"
                .formatted(
                        round.shards(),
                        before.began().truncatedTo(ChronoUnit.SECONDS),
                        round.name().isEmpty() ? "" : " with --round " + Clean.line(round.name(), 100),
                        missing.isEmpty()
                                ? "they could not be put together"
                                : "%s %s never ended, or could not be stored"
                                        .formatted(Plural.of(missing.size(), "shard", "shards"), ranges(missing)));
    }

    /**
     * What became of a shard's part.
     *
     * @param whole the whole run, from the shard that was the last
     * @param trouble why it is not stored, or the whole run not complete
     */
    public record Kept(Optional<Run> whole, Optional<String> trouble) {

        private static final Kept NOTHING_YET = new Kept(Optional.empty(), Optional.empty());
    }

    /**
     * Stores what a shard found, and the whole run where it was the last one. What goes wrong is told; the shard's result
     * is not lost for it.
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
                notices.accept("shard %s is stored; for the whole run the history waits for %s: %s"
                        .formatted(
                                shard.label(),
                                Plural.of(missing.size(), "one more shard", "more shards"),
                                ranges(missing)));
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
            notices.accept("all %d shards are there: the history has them as run %s of %s"
                    .formatted(shard.count(), run.id(), Plural.count(run.nodes().size(), "node")));
            if (!split.isEmpty()) {
                // Each part may have passed: no other shard's exit code tells it.
                archive.markIncomplete();
                notices.trouble(apart(split));
            }
            joined.get().trouble().ifPresent(trouble -> {
                archive.markBroken();
                notices.trouble(trouble.why());
            });
            Optional<String> trouble = lacking.stream()
                    .findFirst()
                    .map(why -> "the shards of run %s do not make a whole one: %s".formatted(run.id(), why));
            trouble.ifPresent(why -> {
                archive.markIncomplete();
                notices.trouble(why);
            });
            return new Kept(Optional.of(run), trouble);
        } catch (StoreException e) {
            archive.markBroken();
            String why = "shard %s could not be stored, run it again: %s".formatted(shard.label(), e.why());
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

    /** What is said of clusters that nobody knew when the hosts were divided. */
    public static String apart(List<String> clusters) {
        return ("the members of %s%s were asked in different shards, so some of what they say together is unknown: "
                        + "a group of its own in the inventory, or an earlier run of the same hosts and checks in the --store of all shards, keeps a cluster together")
                .formatted(
                        String.join(", ", clusters.stream().limit(5).toList()),
                        clusters.size() > 5 ? " and %d more clusters".formatted(clusters.size() - 5) : "");
    }

    /** Such as {@code 1, 4-7}. */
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
