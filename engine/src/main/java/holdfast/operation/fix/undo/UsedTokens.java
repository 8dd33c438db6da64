package holdfast.operation.fix.undo;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.inventory.Assignment;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessLog;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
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

    private static final Probe<Map.Entry<Membership, AccessLog>> PROBE =
            Probe.both(Membership.PROBE, AccessLog.PROBE, Map::entry);

    /**
     * The API logs of a cluster, which omit holdfast's own test calls.
     *
     * @param gaps why they may lack a call
     */
    private record Logs(List<AccessLog.Use> uses, List<String> gaps) {}

    /** Refuses the undo of a run if it deletes such a token. With {@code --revoke}, names the use in the plan instead. */
    TargetPlan permitted(String run, Entry.Planned entry, TargetPlan undo) throws PlanException {
        List<String> tokens = undo.commands().stream()
                .filter(PlannedCommand::revokesToken)
                .flatMap(command -> command.effects().stream())
                .filter(effect -> effect.reverts(Effect.Kind.TOKEN))
                .map(Effect::name)
                .toList();
        if (tokens.isEmpty()) {
            return undo;
        }
        LocalDate created = LocalDate.ofInstant(entry.at(), ZoneOffset.UTC);
        Logs logs = read(undo, created);
        // The logs have the days of each node's time zone.
        List<String> reasons = tokens.stream()
                .flatMap(token -> use(token, undo.executor(), logs, created.minusDays(1)).stream())
                .toList();
        if (reasons.isEmpty()) {
            return undo;
        }
        if (revokes) {
            return undo.noting("--revoke was given: " + String.join("; ", reasons));
        }
        throw new PlanException(
                "the undo would delete an API token, whose secret cannot be restored: " + String.join("; ", reasons),
                Advice.holdfast("if no client needs the token, delete it", "undo %s --revoke".formatted(run)),
                Advice.or(Advice.holdfast("to undo an earlier run, find its ID", "history")));
    }

    private static Optional<String> use(String token, Assignment node, Logs logs, LocalDate since) {
        String name = Clean.line(token, 200);
        Optional<AccessLog.Use> latest = logs.uses().stream()
                .filter(use -> use.who().equals(token)
                        && use.isAuthenticated()
                        && !use.day().isBefore(since))
                .max(Comparator.comparing(AccessLog.Use::day));
        if (latest.isPresent()) {
            return Optional.of("%s is in use, most recently on %s from %s"
                    .formatted(name, latest.get().day(), Clean.line(latest.get().address(), 50)));
        }
        boolean isMarked = node.policy().get(PolicyKeys.ACCESS_LISTS).stream()
                .flatMap(list -> list.token(token).stream())
                .anyMatch(AccessList.TokenEntry::inUse);
        if (isMarked) {
            return Optional.of("the access list marks %s as in_use".formatted(name));
        }
        return logs.gaps().isEmpty()
                ? Optional.empty()
                : Optional.of("%s may be in use, because %s".formatted(name, Plural.list(logs.gaps(), 3)));
    }

    private Logs read(TargetPlan undo, LocalDate created) {
        Logs logs = new Logs(new ArrayList<>(), new ArrayList<>());
        Set<String> members = new TreeSet<>();
        Set<String> read = new HashSet<>();
        for (Assignment node : undo.verifiedOn()) {
            String host = node.target().name();
            switch (read(node)) {
                case Reading.Unknown<Map.Entry<Membership, AccessLog>>(var why) ->
                    logs.gaps().add("the API log of %s could not be read (%s)".formatted(host, Clean.line(why, 200)));
                case Reading.Known<Map.Entry<Membership, AccessLog>>(var found) -> {
                    members.addAll(found.getKey().memberNames());
                    read.add(found.getKey().nodeName());
                    logs.uses().addAll(found.getValue().uses());
                    if (!reaches(found.getValue(), created)) {
                        logs.gaps().add("the API log of %s does not have all calls since its creation".formatted(host));
                    }
                }
            }
        }
        members.removeAll(read);
        if (!members.isEmpty() && logs.gaps().isEmpty()) {
            logs.gaps().add("the API log of %s was not read".formatted(Clean.line(Plural.list(members, 5), 400)));
        }
        return logs;
    }

    private Reading<Map.Entry<Membership, AccessLog>> read(Assignment node) {
        try (RootSession session = sessions.open(node.target())) {
            return PROBE.read(session.read(PROBE.commands().distinct().toList()));
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }

    private static boolean reaches(AccessLog log, LocalDate day) {
        return !log.truncated()
                && (log.complete()
                        || log.since().filter(first -> !first.isAfter(day)).isPresent());
    }
}
