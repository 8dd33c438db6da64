package holdfast.operation.fix.guard;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.accounts.PlannedLoss;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Runs the {@link Change.Precondition}s of one fix on its node. */
public final class PlanQueries {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_LINE_LENGTH = 300;

    private static final String FUNCTIONS = "mentions_text=%s\n%s"
            .formatted(
                    Shell.quote(
                            PerlScript.beside(PlanQueries.class, "mentions.pl").text()),
                    ScriptFile.beside(PlanQueries.class, "users.sh"));

    /** The output can contain all firewall rules, twice. */
    private static final int REPLANNING_LIMIT = 8 << 20;

    /**
     * What the queries found.
     *
     * @param ends each access that the fix ends, with its users
     * @param steps the fix to apply; empty if it is refused
     */
    public record Result(Optional<RefusalReason> refusal, List<PlannedLoss> ends, Optional<Remedy.Steps> steps) {
        public static Result refused(RefusalReason reason) {
            return new Result(Optional.of(reason), List.of(), Optional.empty());
        }
    }

    public static boolean needsSession(Remedy.Steps steps) {
        return steps.changes().stream()
                .anyMatch(change -> change instanceof Change.Precondition query
                        && !query.command().isEmpty());
    }

    /** Returns the fix as it is planned again for the users that it must keep working, if it has such a query. */
    private Remedy keepingUsers(Remedy.Steps steps, RootSession session) throws NodeException {
        for (Change change : steps.changes()) {
            if (change instanceof Change.Precondition query && query.keeping().isPresent()) {
                RootSession.ScriptResult result = execute(query, session);
                return result.ok()
                        ? query.keeping().get().apply(result.output().lines().toList())
                        : Remedy.refused(
                                "%s: the users could not be determined: %s"
                                        .formatted(
                                                query.why(),
                                                Clean.line(result.output().strip(), TextSize.VALUE)),
                                query.instead());
            }
        }
        return steps;
    }

    /** A fix that is planned again can have a further query, which depends on the first one. */
    public Result run(Remedy.Steps proposed, RootSession session) throws NodeException {
        return switch (keepingUsers(proposed, session)) {
            case Remedy.Refused refused -> Result.refused(RefusalReason.of(refused));
            case Remedy.Steps steps -> steps.equals(proposed) ? query(steps, session) : run(steps, session);
        };
    }

    private Result query(Remedy.Steps steps, RootSession session) throws NodeException {
        List<PlannedLoss> ends = new ArrayList<>();
        for (Change change : steps.changes()) {
            if (change instanceof Change.Precondition query) {
                Optional<RootSession.ScriptResult> result =
                        query.command().isEmpty() ? Optional.empty() : Optional.of(execute(query, session));
                Optional<RefusalReason> found = result.isEmpty()
                        ? Optional.of(new RefusalReason(query.why(), List.of(query.instead())))
                        : find(query, result.get());
                if (found.isPresent() && query.kind() != Change.Precondition.Kind.ENDS_ACCESS) {
                    return Result.refused(found.get());
                }
                List<String> users = result.filter(RootSession.ScriptResult::ok)
                        .map(PlanQueries::lines)
                        .orElse(List.of());
                found.ifPresent(reason -> ends.add(PlannedLoss.of(query, reason.why(), users)));
            }
        }
        return new Result(Optional.empty(), ends, Optional.of(steps));
    }

    private RootSession.ScriptResult execute(Change.Precondition query, RootSession session) throws NodeException {
        boolean listsUsers = query.kind() != Change.Precondition.Kind.SUCCEEDS;
        return session.query(
                "timeout -k 2 30 sh -c %s </dev/null 2>&1"
                        .formatted(Shell.quote((listsUsers ? FUNCTIONS : "") + query.command())),
                NodeScript.STEP_LIMIT,
                query.keeping().isPresent() ? REPLANNING_LIMIT : NodeScript.OUTPUT_LIMIT);
    }

    private static List<String> lines(RootSession.ScriptResult result) {
        return result.output()
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> Clean.line(line.strip(), SAVED_PLAN_LINE_LENGTH))
                .toList();
    }

    /** Returns the query's sentence with the users or the error, or nothing if it found no obstacle. */
    private static Optional<RefusalReason> find(Change.Precondition query, RootSession.ScriptResult result) {
        List<String> lines = lines(result);
        if (result.ok()) {
            return query.kind() == Change.Precondition.Kind.SUCCEEDS || lines.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new RefusalReason(
                            Change.Precondition.naming(query.why(), new LinkedHashSet<>(lines)),
                            List.of(query.instead())));
        }
        String error = lines.isEmpty() ? "" : ": " + lines.getLast();
        return Optional.of(
                switch (query.kind()) {
                    case SUCCEEDS -> new RefusalReason(query.why() + error, List.of(query.instead()));
                    case ENDS_ACCESS ->
                        new RefusalReason(query.why() + ": the users could not be determined" + error, List.of());
                    case UNUSED ->
                        new RefusalReason(
                                "the users of what the fix restricts could not be determined"
                                        + (error.isEmpty() ? ": the query failed or timed out" : error),
                                List.of("resolve the error and try again, or make the change manually"));
                });
    }
}
