package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.Problems;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.Pveum;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.MemberState;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.planning.DirectPlans;
import holdfast.operation.grant.WritableCluster.Member;
import holdfast.operation.token.ApiCall;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives a user the privileges of a role for a limited time, in one cluster.
 *
 * @param id a few random letters and digits that identify the grant
 */
public record TemporaryGrant(Principal user, String role, String path, Duration duration, String reason, String id)
        implements AccessChange {

    /** The member with the fastest clock ends the grant, so this limits how early that can be. */
    private static final long MAX_SKEW_SECONDS = 30;

    @Override
    public List<Probe<?>> probes() {
        return List.of(MemberState.PROBE);
    }

    @Override
    public AccessPlan plan(AccessPoll.Result polled, Sessions sessions) {
        AccessPlan plan = new AccessPlan();
        plan.skipped().putAll(polled.unplaced());
        if (polled.clusters().isEmpty()) {
            return plan;
        }
        if (polled.clusters().size() > 1) {
            return plan.refused("the inventory has several clusters (%s); select one with -l"
                    .formatted(Plural.list(
                            polled.clusters().stream()
                                    .map(AccessPoll.OfCluster::name)
                                    .toList(),
                            10)));
        }
        if (!polled.unplaced().isEmpty()) {
            return plan.refused("some selected nodes belong to no reachable cluster; select the cluster with -l");
        }
        AccessPoll.OfCluster only = polled.clusters().getFirst();
        switch (WritableCluster.of(only, polled)) {
            case Reading.Unknown<WritableCluster>(var why) ->
                only.members().forEach(node -> plan.skipped().put(node, why));
            case Reading.Known<WritableCluster>(var cluster) -> {
                Instant now = sessions.time().instant().truncatedTo(ChronoUnit.SECONDS);
                plan.refusals().addAll(objections(cluster, now.getEpochSecond()));
                if (plan.refusals().isEmpty()) {
                    plan(cluster, now, plan);
                }
            }
        }
        return plan;
    }

    private List<String> objections(WritableCluster cluster, long now) {
        UserConfig config = cluster.access().files().config();
        List<String> against = new ArrayList<>();
        if (config.user(user.id()).filter(account -> account.isActive(now)).isEmpty()) {
            against.add(
                    config.exists(user)
                            ? "%s is disabled or expired in cluster %s; enable it first".formatted(user, cluster.name())
                            : "cluster %s has no user %s%s"
                                    .formatted(
                                            cluster.name(),
                                            user,
                                            Problems.hint(
                                                    user.id(), config.users().keySet())));
        }
        if (config.role(role).isEmpty()) {
            against.add("cluster %s has no role %s%s"
                    .formatted(
                            cluster.name(),
                            role,
                            Problems.hint(role, config.roles().keySet())));
        } else if (role.equals(Privileges.NO_ACCESS)) {
            against.add("NoAccess grants nothing; specify a role that has privileges");
        }
        for (String node : cluster.absent()) {
            if (!isOffline(cluster.members().getFirst().membership(), node)) {
                against.add("%s is online and needs the timer, but %s"
                        .formatted(
                                node,
                                cluster.others().containsKey(node)
                                        ? "is not usable: " + cluster.others().get(node)
                                        : "was not reached; select all members of the cluster"));
            }
        }
        for (Member member : cluster.members()) {
            switch (member.read(new Probe.Clock())) {
                case Reading.Unknown<ClockOffset>(var why) ->
                    against.add("the clock of %s could not be read: %s".formatted(member.name(), why));
                case Reading.Known<ClockOffset>(var offset) -> {
                    if (Math.abs(offset.millis()) - offset.uncertaintyMillis() > MAX_SKEW_SECONDS * 1000) {
                        against.add(
                                "the clock of %s is %d s %s this machine's, so the grant would not end on time; synchronize the clocks"
                                        .formatted(
                                                member.name(),
                                                Math.round(Math.abs(offset.millis()) / 1000),
                                                offset.millis() > 0 ? "ahead of" : "behind"));
                    }
                }
            }
        }
        return against;
    }

    private static boolean isOffline(Membership membership, String node) {
        return membership
                .members()
                .matches(members ->
                        Stream.ofNullable(members.nodes().get(node)).noneMatch(Membership.MemberNode::online));
    }

    private void plan(WritableCluster cluster, Instant now, AccessPlan plan) {
        UserConfig config = cluster.access().files().config();
        Set<String> wanted = config.role(role).orElseThrow().privileges();
        GrantTimer timer = new GrantTimer(TemporaryRole.of(now.plus(duration), role, reason, id), id);
        long second = now.getEpochSecond();
        GrantEntries entries =
                GrantEntries.of(config, user, wanted, path, timer.role().name(), second);
        AccessImpact impact = AccessImpact.between(config, entries.after(), second);
        Permissions after = new Permissions(entries.after());
        List<String> notes = new ArrayList<>();
        plan.previews().add(new AccessPlan.Preview(cluster.name(), Optional.of(impact), notes));
        if (GrantEntries.loses(impact, user)) {
            plan.refused("the new entry would override a role that does not propagate; choose another path");
        } else if (entries.losesAtEnd(config, user, timer.role().name(), second)) {
            plan.refused(
                    "after this grant ends, the earlier grant %s would override the user's other roles on %s; end that grant first, or use its path"
                            .formatted(Plural.list(entries.earlier(), 3), path));
        } else if (!after.at(user, path).privileges().keySet().containsAll(wanted)) {
            plan.refused(
                    "a NoAccess entry would override the grant; to see it: holdfast access matrix --subject %s --path %s"
                            .formatted(Shell.word(user.id()), path));
        } else if (impact.isEmpty()
                && AccessImpact.between(TemporaryRole.without(config), config, second)
                        .on(user)
                        .isEmpty()) {
            notes.add("%s already has these privileges permanently".formatted(user));
        } else {
            notes.add("the grant ends at %s; to end it earlier: holdfast access revoke %s"
                    .formatted(timer.role().end(), id));
            if (!entries.kept().isEmpty()) {
                notes.add(
                        "the new entry overrides the roles from groups and parent paths, so its role also has their privileges: "
                                + Plural.list(entries.kept(), 5));
            }
            if (Privileges.areAdministrative(wanted)) {
                notes.add("these privileges can create lasting access, which does not end with the grant");
            }
            cluster.absent().forEach(node -> notes.add("%s is offline and gets no timer".formatted(node)));
            Principal own = config.nativeForm(user);
            for (Member member : cluster.members()) {
                plan.targets()
                        .add(DirectPlans.onNode(
                                member.node(),
                                member.membership(),
                                new DirectPlans.Steps(List.of(timer.install()), List.of(), List.of(), false)));
                plan.verifications().addAll(verifications(new SessionCall(member.node(), own), member, after, wanted));
            }
            plan.targets()
                    .add(cluster.plan(new DirectPlans.Steps(steps(timer, entries, own), List.of(), List.of(), false)));
        }
    }

    private List<PlannedCommand> steps(GrantTimer timer, GrantEntries entries, Principal own) {
        String name = timer.role().name();
        List<PlannedCommand> steps = new ArrayList<>();
        // The second test covers a slow pveum: the role must exist before the first timer looks for it.
        steps.add(WritableCluster.step(
                        "create role " + name,
                        "%1$s\npveum role add %2$s --privs %3$s || exit\n%1$s"
                                .formatted(
                                        timer.precondition(MAX_SKEW_SECONDS),
                                        name,
                                        Shell.quote(String.join(",", entries.privileges()))),
                        "end the grant: delete role %s and its ACL entries".formatted(name),
                        "! %s || { %s; }"
                                .formatted(
                                        WritableCluster.has("role", name),
                                        timer.role().endCommand()))
                .declaring(AccessEdits.role(name, entries.privileges())));
        for (String other : entries.earlier()) {
            String unlessEnded = "! %s || ".formatted(WritableCluster.has("role", other));
            steps.add(WritableCluster.step(
                            "keep the earlier grant %s in effect on %s".formatted(other, path),
                            unlessEnded + Pveum.grant(path, own, other, true),
                            "remove the entry of %s on %s".formatted(other, path),
                            unlessEnded + Pveum.withdraw(path, own, other))
                    .declaring(AccessEdits.grant(path, user, other, true)));
        }
        steps.add(WritableCluster.step(
                        "grant %s to %s on %s".formatted(role, user, path),
                        "%s || exit\nlogger -t holdfast %s || :"
                                .formatted(
                                        Pveum.grant(path, own, name, true),
                                        Shell.quote("granted %s on %s to %s until %s: %s"
                                                .formatted(
                                                        role,
                                                        path,
                                                        user,
                                                        timer.role().end(),
                                                        reason))),
                        // Deleting the role would be enough, but a redo repeats only the steps that were undone.
                        "remove the entry of %s on %s".formatted(user, path),
                        "! %s || %s".formatted(WritableCluster.has("role", name), Pveum.withdraw(path, own, name)))
                .declaring(AccessEdits.grant(path, user, name, true)));
        return steps;
    }

    private List<GrantVerification> verifications(
            SessionCall call, Member member, Permissions after, Set<String> wanted) {
        List<String> overridden = after.listedPaths().stream()
                .filter(other -> other.startsWith(path.equals("/") ? path : path + "/"))
                .filter(other -> !after.at(user, other).privileges().keySet().containsAll(wanted))
                .sorted()
                .toList();
        String except = overridden.isEmpty()
                ? ""
                : ", but NOT on %s, where another ACL entry overrides the grant".formatted(Plural.list(overridden, 8));
        return List.of(
                call.has(
                        wanted,
                        path,
                        "a session of %s has the privileges of %s on %s%s".formatted(user, role, path, except)),
                ApiCall.forbidden(after, user, member.membership().nodeName())
                        .map(denied -> call.returns(403, denied.path(), "status 403 for a call beyond the grant"))
                        .orElseGet(call::rejectsInvalidTicket));
    }
}
