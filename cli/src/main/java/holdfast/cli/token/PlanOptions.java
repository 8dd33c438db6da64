package holdfast.cli.token;

import holdfast.access.AccessImpact;
import holdfast.access.UserConfig;
import holdfast.cli.access.ImpactView;
import holdfast.cli.console.UsageError;
import holdfast.poll.AccessPoll;
import holdfast.text.Clean;
import holdfast.token.TokenException;
import holdfast.token.TokenOperator;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import picocli.CommandLine.Option;

/** Shows the plan of a token operation that has several steps, and prompts for confirmation. */
final class PlanOptions {

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    private boolean check;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    private boolean yes;

    boolean isDryRun() {
        return check;
    }

    /** Rejects these options when the command would show no plan. */
    void rejectWithout(String option) {
        if (check || yes) {
            throw new UsageError("%s requires %s".formatted(check ? "--check" : "--yes", option));
        }
    }

    /**
     * Shows the steps and who gains and who loses what.
     *
     * @return the exit code if the command ends here
     * @throws TokenException if no member has quorum
     */
    OptionalInt review(
            TokenOptions.ClusterContext context,
            AccessPoll.OfCluster cluster,
            List<String> steps,
            UserConfig after,
            Instant now)
            throws TokenException, InterruptedException {
        try (TokenOperator operator = context.connect(cluster)) {
            operator.requireWritable();
        }
        TokenView view = new TokenView(context.screen());
        view.print("plan for " + cluster.name());
        steps.forEach(view::step);
        view.print("effect on permissions");
        new ImpactView(context.screen())
                .print(AccessImpact.between(context.known(cluster).files().config(), after, now.getEpochSecond()));
        if (!check
                && TokenOptions.confirmed(
                        context.screen(), yes, "Apply this plan to %s?".formatted(Clean.line(cluster.name(), 100)))) {
            return OptionalInt.empty();
        }
        view.print("nothing was changed");
        return OptionalInt.of(check ? 0 : 4);
    }
}
