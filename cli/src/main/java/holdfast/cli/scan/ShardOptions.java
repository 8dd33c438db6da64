package holdfast.cli.scan;

import holdfast.check.Check;
import holdfast.checks.Catalogue;
import holdfast.cli.console.Expected;
import holdfast.cli.console.UsageError;
import holdfast.result.Merge;
import holdfast.result.Shard;
import holdfast.store.Round;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Which part of the hosts this machine takes, where several scan them together. */
public final class ShardOptions {

    static final class OfOption implements ITypeConverter<Shard> {
        @Override
        public Shard convert(String value) {
            return Shard.of(value.strip(), 0)
                    .orElseThrow(() -> new Expected(
                            "I/N with I from 1 to N, and N at most %d, such as 3/8".formatted(Shard.MOST),
                            value,
                            value.strip().startsWith("0/")
                                    ? "; shards count from 1: where a number counts from 0, as JOB_COMPLETION_INDEX of Kubernetes does, add 1"
                                    : ""));
        }
    }

    @Option(
            names = "--shard",
            paramLabel = "I/N",
            description =
                    "take only the I-th of N parts of the selected hosts, from 1/N to N/N; the parts become one run in the --store that all use",
            converter = OfOption.class)
    private @Nullable Shard shard;

    @Option(
            names = "--round",
            paramLabel = "NAME",
            description =
                    "what only these N parts share, such as a pipeline's number (default: those of the same six hours belong together)")
    private @Nullable String round;

    /** Mistakes that can be told before anything is contacted. */
    public void validate() {
        if (round != null && shard == null) {
            throw new UsageError("--round names what the parts of a run share: add --shard I/N");
        }
        if (round != null && !round.matches("[A-Za-z0-9][A-Za-z0-9._:/-]{0,99}")) {
            throw new UsageError("--round takes a name of letters, digits, dots, dashes, colons and slashes, not '%s'"
                    .formatted(round));
        }
    }

    Optional<Shard> shard() {
        return Optional.ofNullable(shard).map(part -> part.in(round == null ? "" : round));
    }

    /** What the parts of this run have in common. */
    Round round(Shard part, String series) {
        return new Round(series, round == null ? "" : round, part.count());
    }

    /** Of what they say of some members, the same holds for all when the others say it, too: nothing is compared or counted. */
    static final Set<String> OF_EACH_MEMBER = Set.of(
            "cluster.encryption", "cluster.links", "cluster.margin", "cluster.quorum", "cluster.votes", "ha.fencing");

    /** What putting parts together has to know of the checks: users and rights stand in files that all members share. */
    public static Merge.Checks checks() {
        return new Merge.Checks(
                Catalogue.ALL.stream().map(Check::id).toList(),
                check -> check.startsWith("access.") && !check.equals("access.consistency"),
                OF_EACH_MEMBER::contains);
    }
}
