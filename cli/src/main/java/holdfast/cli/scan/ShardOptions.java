package holdfast.cli.scan;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Series;
import holdfast.audit.result.Shard;
import holdfast.audit.result.ShardMerge;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.console.InvalidOptionValueException;
import holdfast.cli.console.UsageError;
import holdfast.output.store.ShardRound;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Selects this machine's share of the hosts when several machines scan a fleet together. */
public final class ShardOptions {

    static final class OfOption implements ITypeConverter<Shard> {
        @Override
        public Shard convert(String value) {
            return Shard.of(value.strip(), 0)
                    .orElseThrow(() -> new InvalidOptionValueException(
                            "I/N, such as 3/8 for shard 3 of 8 (at most %d shards)".formatted(Shard.MAX_COUNT),
                            value,
                            value.strip().startsWith("0/")
                                    ? "; shards are numbered from 1, so add 1 to a zero-based index such as Kubernetes' JOB_COMPLETION_INDEX"
                                    : ""));
        }
    }

    @Option(
            names = "--shard",
            paramLabel = "I/N",
            description = "Scan only shard I of N (1/N to N/N); shards that share a --store are merged into one run",
            converter = OfOption.class)
    @Repeated(timer = true)
    private @Nullable Shard shard;

    @Option(
            names = "--round",
            paramLabel = "NAME",
            description =
                    "ID shared by the N shards of one run, such as a pipeline number (default: group shards that run within six hours of each other)")
    @Repeated(timer = true)
    private @Nullable String round;

    /** Validates the options before any node is contacted. */
    public void validate() {
        if (round != null && shard == null) {
            throw new UsageError("--round requires --shard I/N");
        }
        if (round != null && !round.matches("[A-Za-z0-9][A-Za-z0-9._:/-]{0,99}")) {
            throw new UsageError(
                    "--round must contain only letters, digits, dots, hyphens, colons and slashes, not '%s'"
                            .formatted(round));
        }
    }

    Optional<Shard> shard() {
        return Optional.ofNullable(shard).map(part -> part.withRound(round == null ? "" : round));
    }

    /** Returns the round that this run's shards share. */
    ShardRound round(Shard part, Series series) {
        return new ShardRound(series, round == null ? "" : round, part.count());
    }

    /**
     * Checks that evaluate each member independently, without comparing or counting, so that equal results from all
     * shards hold for the entire cluster.
     */
    static final Set<String> OF_EACH_MEMBER = Set.of(
            "cluster.encryption",
            "cluster.latency",
            "cluster.links",
            "cluster.margin",
            "cluster.quorum",
            "cluster.votes",
            "ha.fencing");

    /**
     * Returns what merging needs to know about the checks. Users and permissions are stored in files that all members
     * share.
     */
    public static ShardMerge.Checks checks(CheckRegistry registry) {
        return new ShardMerge.Checks(
                registry.ids(),
                check ->
                        registry.isBuiltIn(check) && check.startsWith("access.") && !check.equals("access.consistency"),
                OF_EACH_MEMBER::contains);
    }
}
