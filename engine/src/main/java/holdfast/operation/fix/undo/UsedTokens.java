package holdfast.operation.fix.undo;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessLog;
import holdfast.model.access.Principal;
import holdfast.model.access.TokenCalls;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps an undo from deleting an API token that a client may use, because nothing restores its secret.
 *
 * @param revokes whether the operator has allowed that with {@code --revoke}
 */
record UsedTokens(Sessions sessions, boolean revokes) {

    /** The times in a log have whole seconds, and a node's clock is read with some delay. */
    private static final Duration CLOCK_ERROR = Duration.ofSeconds(2);

    /** The start and the end of the run that created a token, in which holdfast has tested it. */
    private record Creation(Instant start, Instant end) {}

    /**
     * One member's API log.
     *
     * @param counts without the calls that look like holdfast's own tests
     * @param calls with them, but without denied calls
     */
    private record Log(Membership member, AccessLog counts, TokenCalls calls) {}

    /** Refuses the undo of a run if it deletes such a token. With {@code --revoke}, names the use in the plan instead. */
    TargetPlan permitted(RecordedRun run, Entry.Planned entry, TargetPlan undo) throws PlanException {
        Instant end = run.finished(entry.target())
                .map(Entry.Finished::at)
                .orElseGet(() -> sessions.time().instant());
        List<String> reasons = undo.commands().stream()
                .filter(PlannedCommand::revokesToken)
                .flatMap(command -> command.effects().stream())
                .filter(effect -> effect.reverts(Effect.Kind.TOKEN))
                .flatMap(effect -> use(Principal.token(effect.name()), undo, new Creation(entry.at(), end)).stream())
                .toList();
        if (reasons.isEmpty()) {
            return undo;
        }
        if (revokes) {
            return undo.noting("--revoke was given: " + String.join("; ", reasons));
        }
        throw new PlanException(
                "the undo would delete an API token, whose secret cannot be restored: " + String.join("; ", reasons),
                Advice.holdfast("if no client needs the token, delete it", "undo %s --revoke".formatted(run.id())),
                Advice.or(Advice.holdfast("to undo an earlier run, find its ID", "history")));
    }

    /** Returns why a token is or may be in use. */
    private Optional<String> use(Principal token, TargetPlan undo, Creation creation) {
        String name = Clean.line(token.id(), TextSize.VALUE);
        boolean isMarked = undo.executor().policy().get(PolicyKeys.ACCESS_LISTS).stream()
                .flatMap(list -> list.token(token.id()).stream())
                .anyMatch(AccessList.TokenEntry::inUse);
        if (isMarked) {
            return Optional.of("the access list marks %s as in_use".formatted(name));
        }
        List<String> gaps = new ArrayList<>();
        Set<String> members = new TreeSet<>();
        Set<String> read = new HashSet<>();
        for (Assignment node : undo.verifiedOn()) {
            String host = node.target().name();
            Instant readAt = sessions.time().instant();
            switch (read(node, token)) {
                case Reading.Unknown<Log>(var why) ->
                    gaps.add("the API log of %s could not be read (%s)"
                            .formatted(host, Clean.line(why, TextSize.VALUE)));
                case Reading.Known<Log>(var log) -> {
                    Optional<String> client =
                            client(token, log, creation).or(() -> localClient(token, log, creation, readAt));
                    if (client.isPresent()) {
                        return Optional.of("%s is in use, from %s on %s"
                                .formatted(name, Clean.line(client.get(), TextSize.NAME), host));
                    }
                    members.addAll(log.member().memberNames());
                    read.add(log.member().nodeName());
                    if (!reaches(log, day(creation))) {
                        gaps.add("the API log of %s does not have all calls since its creation".formatted(host));
                    }
                }
            }
        }
        members.removeAll(read);
        if (!members.isEmpty() && gaps.isEmpty()) {
            gaps.add(
                    "the API log of %s was not read".formatted(Clean.line(Plural.list(members, 5), TextSize.SENTENCE)));
        }
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of("%s may be in use, because %s".formatted(name, Plural.list(gaps, 3)));
    }

    /** Returns the address of the latest client. The log has the days of the node's time zone. */
    private static Optional<String> client(Principal token, Log log, Creation creation) {
        LocalDate since = day(creation).minusDays(1);
        return log.counts().by(token.id()).stream()
                .filter(use -> use.isAuthenticated() && !use.day().isBefore(since))
                .max(Comparator.comparing(AccessLog.Use::day))
                .map(AccessLog.Use::address);
    }

    /** A health check on the node can make the same call as holdfast's test, which makes it once, during the creation. */
    private static Optional<String> localClient(Principal token, Log log, Creation creation, Instant readAt) {
        Duration ahead = Duration.between(readAt, log.calls().now());
        Instant start = creation.start().plus(ahead).minus(CLOCK_ERROR);
        Instant end = creation.end().plus(ahead).plus(CLOCK_ERROR);
        return log.calls().calls().stream()
                .filter(series -> series.token().equals(token.id()))
                .filter(series -> series.last().isAfter(end)
                        || (series.times() > 1 && series.first().isAfter(start)))
                .map(TokenCalls.RequestSeries::address)
                .findFirst();
    }

    private Reading<Log> read(Assignment node, Principal token) {
        Probe<Log> probe = Probe.both(
                Probe.both(Membership.PROBE, AccessLog.PROBE, Map::entry),
                TokenCalls.probe(token.tokenName()),
                (first, calls) -> new Log(first.getKey(), first.getValue(), calls));
        try (RootSession session = sessions.open(node.target())) {
            return probe.read(session.read(probe.commands().distinct().toList()));
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }

    private static LocalDate day(Creation creation) {
        return LocalDate.ofInstant(creation.start(), ZoneOffset.UTC);
    }

    private static boolean reaches(Log log, LocalDate day) {
        AccessLog counts = log.counts();
        return !counts.truncated()
                && (counts.complete()
                        || counts.since().filter(first -> !first.isAfter(day)).isPresent());
    }
}
