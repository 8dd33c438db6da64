package holdfast.output.store;

import holdfast.audit.result.Run;
import holdfast.remote.cached.KnownClusters;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Stores the results of shards until all of a round are present, and then adds them as one run. */
public final class Shards {

    private final Transactions transactions;
    private final Connection connection;
    private final Entries entries;
    private final ChainHead chainHead;

    Shards(Transactions transactions, Entries entries, ChainHead chainHead) {
        this.transactions = transactions;
        this.connection = transactions.connection;
        this.entries = entries;
        this.chainHead = chainHead;
    }

    /**
     * Returns the previous round if it was never completed. It is returned only to the shard that starts the new
     * round, so that it is reported once.
     *
     * @throws StoreException if the database cannot be read
     */
    public Optional<IncompleteRound> unfinished(ShardRound round, Instant now) throws StoreException {
        return transactions.reading(
                "read",
                () -> ShardParts.division(connection, round, now).isEmpty()
                        ? ShardParts.before(connection, round, now)
                        : Optional.empty());
    }

    /**
     * Starts a shard and returns the assignment of hosts to shards. The first shard of the round decides it, because
     * later shards may know different clusters.
     *
     * @param assigner computes the assignment if none is stored yet
     * @throws StoreException if the database cannot be read or written
     */
    public String begin(ShardRound round, int shard, Instant now, Function<KnownClusters, String> assigner)
            throws StoreException {
        if (round.name().isEmpty()) {
            // Rounds without a name cannot be distinguished, so remove the result that this shard left in an earlier
            // one.
            transactions.writing("written", () -> ShardParts.remove(connection, round, shard));
        }
        List<byte[]> stored = transactions.reading("read", () -> ShardParts.division(connection, round, now));
        if (stored.isEmpty()) {
            KnownClusters known = transactions.reading(
                    "read",
                    () -> new KnownClustersReader(connection)
                            .read(round.series().text()));
            byte[] assignment = assigner.apply(known).getBytes(StandardCharsets.UTF_8);
            stored = transactions.writing("written", () -> {
                List<byte[]> other = ShardParts.division(connection, round, now);
                if (!other.isEmpty()) {
                    return other;
                }
                ShardParts.divide(connection, round, assignment, now);
                return List.of(assignment);
            });
        }
        return new String(stored.getFirst(), StandardCharsets.UTF_8);
    }

    /**
     * Stores a shard's results until its round is complete, replacing its earlier results.
     *
     * @return the shards that are still missing
     * @throws StoreException if the database cannot be written
     */
    public List<Integer> addPart(ShardRound round, int shard, Run part, Instant now) throws StoreException {
        byte[] packed = PackedRun.pack(part);
        return transactions.writing("written", () -> {
            ShardParts.put(connection, round, shard, packed, now);
            return missing(round, now);
        });
    }

    private List<Integer> missing(ShardRound round, Instant now) throws SQLException, StoreException {
        Set<Integer> present = ShardParts.present(connection, round, now);
        return IntStream.rangeClosed(1, round.shards())
                .filter(shard -> !present.contains(shard))
                .boxed()
                .toList();
    }

    /**
     * A merged run that was added to the history.
     *
     * @param chainHeadError the error, if the chain head could not be recorded outside the database
     */
    public record Joined(Run run, Optional<StoreException> chainHeadError) {}

    /**
     * Merges the shards of a complete round and adds the run exactly once.
     *
     * @return the run; empty if a shard is missing or another shard has already added it
     * @throws StoreException if the database cannot be written, in which case the parts are retained
     */
    public Optional<Joined> join(ShardRound round, Function<List<Run>, Run> merged, String policy, Instant now)
            throws StoreException {
        Run[] mergedRun = new Run[1];
        Optional<ChainEntry> added = transactions.writing("written", () -> {
            if (!missing(round, now).isEmpty()) {
                return Optional.empty();
            }
            PackedRun packed = new PackedRun();
            List<Run> parts = new ArrayList<>();
            for (byte[] body : ShardParts.bodies(connection, round)) {
                parts.add(packed.unpack(body));
            }
            mergedRun[0] = merged.apply(parts);
            ShardParts.remove(connection, round);
            // Each shard has read the policy of all hosts. It is stored with the run only if they all read the same
            // one.
            boolean agree = parts.stream()
                            .map(part -> part.context().policyDigest())
                            .distinct()
                            .count()
                    == 1;
            return Optional.of(
                    entries.insert(mergedRun[0], ChainEntry.Kind.RUN, Optional.empty(), agree ? policy : ""));
        });
        if (added.isEmpty()) {
            return Optional.empty();
        }
        try {
            chainHead.record(added.get().seq(), added.get().digest());
            return Optional.of(new Joined(mergedRun[0], Optional.empty()));
        } catch (StoreException e) {
            // The run is stored, so the caller must still receive it.
            return Optional.of(new Joined(mergedRun[0], Optional.of(e)));
        }
    }
}
