package holdfast.lifecycle;

import holdfast.access.AccessFiles;
import holdfast.access.AccessImpact;
import holdfast.access.AccessLog;
import holdfast.access.Permissions;
import holdfast.access.Principal;
import holdfast.access.TemporaryRole;
import holdfast.access.UserConfig;
import holdfast.fix.DirectPlans;
import holdfast.fix.PlannedCommand;
import holdfast.lifecycle.WritableCluster.Member;
import holdfast.poll.AccessPoll;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.quorum.MemberState;
import holdfast.session.Parallel;
import holdfast.session.Sessions;
import holdfast.text.Plural;
import holdfast.text.Shell;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Removes a person's access from all selected clusters. It plans only what is left, so it can be repeated. */
public record Offboarding(Principal user, LinuxRemoval linux, int forks) implements AccessChange {

    @Override
    public List<Probe<?>> probes() {
        return List.of(MemberState.PROBE, AccessLog.PROBE, linux.probe(user));
    }

    private record ClusterPlan(AccessPlan plan, boolean found) {}

    @Override
    public AccessPlan plan(AccessPoll.Result polled, Sessions sessions) throws InterruptedException {
        AccessPlan all = new AccessPlan();
        all.skipped().putAll(polled.unplaced());
        List<ClusterPlan> parts = Parallel.map(forks, polled.clusters(), cluster -> {
            AccessPlan plan = new AccessPlan();
            switch (WritableCluster.of(cluster, polled)) {
                case Reading.Unknown<WritableCluster>(var why) -> {
                    cluster.members().forEach(node -> plan.skipped().put(node, why));
                    return new ClusterPlan(plan, false);
                }
                case Reading.Known<WritableCluster>(var writable) -> {
                    plan(cluster, writable, sessions, plan);
                    return new ClusterPlan(
                            plan, writable.access().files().config().exists(user));
                }
            }
        });
        parts.forEach(part -> all.add(part.plan()));
        // A mistyped name must not look like a completed offboarding. A pam user may have only a Linux account.
        if (parts.stream().noneMatch(ClusterPlan::found)
                && all.skipped().isEmpty()
                && (all.targets().isEmpty() || !user.realm().equals("pam"))) {
            all.refused(
                    "no selected cluster has the user %s; to list the users: holdfast access export".formatted(user));
        }
        return all;
    }

    private void plan(AccessPoll.OfCluster polled, WritableCluster cluster, Sessions sessions, AccessPlan plan) {
        long now = sessions.time().instant().getEpochSecond();
        AccessFiles files = cluster.access().files();
        UserConfig config = files.config();
        UserRemoval removal = new UserRemoval(config, user);
        List<PlannedCommand> steps = removal.steps();
        plan.skipped().putAll(cluster.others());
        polled.notQueried().stream()
                .filter(node -> cluster.others().isEmpty())
                .forEach(node -> plan.skipped()
                        .put(node, "this member of cluster %s was not selected".formatted(cluster.name())));
        Set<String> notes = new LinkedHashSet<>(
                config.exists(user)
                        ? Dependents.inCluster(user, polled, cluster.access(), sessions)
                        : List.of("this cluster has no user " + user));
        Set<String> shared = new TreeSet<>();
        for (Member member : cluster.members()) {
            switch (member.read(linux.probe(user))) {
                case Reading.Unknown<Traces>(var why) -> plan.skipped().put(member.name(), why);
                case Reading.Known<Traces>(var traces) -> {
                    traces.uses().forEach(use -> notes.add(Dependents.describe(use, member.name())));
                    linux.plan(user, member, traces, shared, sessions, plan);
                }
            }
        }
        notes.addAll(linux.notFound(user, cluster));
        // A pam user cannot log in once its Linux account has expired, but its tokens still work.
        List<Principal> pamUsers = linux.accounts().stream()
                .map(name -> Principal.user(name + "@pam"))
                .filter(pam -> !pam.equals(user))
                .toList();
        pamUsers.stream()
                .filter(pam ->
                        config.user(pam.id()).filter(UserConfig.User::enabled).isPresent())
                .forEach(pam -> plan.manual()
                        .add("%s stays enabled in cluster %s and keeps its tokens; run: holdfast access offboard %s"
                                .formatted(pam, cluster.name(), Shell.word(pam.id()))));
        List<Principal> leaving =
                Stream.concat(Stream.of(user), pamUsers.stream()).toList();
        // An administrator whose grant is temporary cannot replace this one.
        Optional<Principal> other =
                new UserRemoval(TemporaryRole.without(config), user).otherAdministrator(files, leaving, now);
        leaving.stream()
                .filter(one -> other.isEmpty())
                .filter(one -> config.user(one.id())
                        .filter(account -> account.isActive(now))
                        .isPresent())
                .filter(new Permissions(config)::isAdministrator)
                .findFirst()
                .ifPresent(last -> plan.refused(
                        "%s is the last administrator of cluster %s; add another one or enable root@pam first"
                                .formatted(last, cluster.name())));
        plan.previews()
                .add(new AccessPlan.Preview(
                        cluster.name(),
                        Optional.of(AccessImpact.between(config, removal.after(), now))
                                .filter(unused -> config.exists(user)),
                        List.copyOf(notes)));
        if (!steps.isEmpty()) {
            List<String> warning = removal.tokens().isEmpty()
                    ? List.of()
                    : List.of("revoked tokens cannot be restored, not even by an undo or a rollback: "
                            + Plural.list(
                                    removal.tokens().stream().map(Principal::id).toList(), 10));
            plan.targets().add(cluster.plan(new DirectPlans.Steps(steps, List.of(), warning, false)));
        }
        if (config.exists(user)) {
            cluster.members().forEach(member -> plan.verifications().addAll(verifications(member, config, other)));
        }
    }

    private List<Verification> verifications(Member member, UserConfig config, Optional<Principal> administrator) {
        List<Verification> all = new ArrayList<>();
        all.add(Verification.of(
                member.node(),
                "%s is disabled and has no tokens, groups or ACL entries".formatted(user),
                AccessFiles.PROBE,
                files -> new UserRemoval(files.config(), user)
                        .steps().stream().findFirst().map(step -> "still to do: " + step.purpose())));
        all.add(new SessionCall(member.node(), config.nativeForm(user))
                .returns(401, "/version", "status 401 for a session of " + user));
        administrator.ifPresent(other -> all.add(new SessionCall(member.node(), config.nativeForm(other))
                .returns(200, "/version", "status 200 for a session of " + other)));
        return all;
    }
}
