package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessLog;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.quorum.MemberState;
import holdfast.model.record.UnfinishedOffboarding;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.planning.DirectPlans;
import holdfast.operation.grant.WritableCluster.Member;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Removes a person's access from all selected clusters. It plans only what is left, so it can be repeated. */
public record Offboarding(Principal user, LinuxRemoval linux, NextCommands next, int forks) implements AccessChange {

    @Override
    public List<Probe<?>> probes() {
        return List.of(
                MemberState.PROBE, AccessLog.PROBE, linux.probe(user), linux.keysProbe(), PastChanges.probe(user));
    }

    @Override
    public boolean canBeRepeated() {
        return true;
    }

    @Override
    public List<String> unfinishedNote() {
        return linux.accounts().isEmpty() && linux.keys().isEmpty()
                ? List.of()
                : new UnfinishedOffboarding(user.id(), linux.accounts(), linux.keys()).words();
    }

    /**
     * The part of one cluster.
     *
     * @param found whether it has the user, or the Linux account of a pam user
     * @param email the user's email address, or empty
     */
    private record ClusterPlan(AccessPlan plan, boolean found, List<RemainingKeys.OfNode> keys, String email) {}

    @Override
    public AccessPlan plan(AccessPoll.Result polled, Sessions sessions) throws InterruptedException {
        AccessPlan all = new AccessPlan();
        all.skipped().putAll(polled.unplaced());
        List<ClusterPlan> parts = Parallel.map(forks, polled.clusters(), cluster -> {
            AccessPlan plan = new AccessPlan();
            return switch (WritableCluster.of(cluster, polled)) {
                case Reading.Unknown<WritableCluster>(var why) -> {
                    cluster.members().forEach(node -> plan.skipped().put(node, why));
                    yield new ClusterPlan(plan, false, List.of(), "");
                }
                case Reading.Known<WritableCluster>(var writable) -> plan(cluster, writable, sessions, plan);
            };
        });
        parts.forEach(part -> all.add(part.plan()));
        // A mistyped name must not look like a completed offboarding. A pam user may have only a Linux account.
        if (parts.stream().noneMatch(ClusterPlan::found)
                && all.skipped().isEmpty()
                && (all.targets().isEmpty() || !user.realm().equals("pam"))) {
            all.refused(
                    "no selected cluster has the user %s; to list the users: holdfast access export".formatted(user));
        }
        Set<String> names = new TreeSet<>(linux.accounts());
        names.add(user.id().startsWith("root@") ? user.id() : LinuxRemoval.name(user));
        parts.stream().map(ClusterPlan::email).filter(email -> !email.isEmpty()).forEach(names::add);
        List<RemainingKeys.OfNode> keys =
                parts.stream().flatMap(part -> part.keys().stream()).toList();
        all.followUps()
                .addAll(new RemainingKeys(keys, linux, names, all.skipped().isEmpty(), next).followUps());
        all.followUps()
                .add(
                        FollowUp.notExamined(
                                "passwords and secrets that the person knows, SSH certificates, changes made in a shell or as another user (pveum, files, cron jobs, services), and access inside guests"));
        return all;
    }

    private ClusterPlan plan(AccessPoll.OfCluster polled, WritableCluster cluster, Sessions sessions, AccessPlan plan) {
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
                        ? Dependents.inCluster(user, polled, cluster.access(), sessions, next, plan)
                        : List.of("this cluster has no user " + user));
        Set<String> shared = new TreeSet<>();
        List<RemainingKeys.OfNode> keys = new ArrayList<>();
        boolean found = config.exists(user);
        for (Member member : cluster.members()) {
            switch (member.read(linux.probe(user))) {
                case Reading.Unknown<Traces>(var why) -> plan.skipped().put(member.name(), why);
                case Reading.Known<Traces>(var traces) -> {
                    found |= user.realm().equals("pam") && !linux.named(traces).isEmpty();
                    notes.addAll(Dependents.onNode(traces, linux.expiring(traces, now), member.name()));
                    RemainingKeys.OfNode own = keys(member, plan);
                    keys.add(own);
                    linux.plan(member, traces, own.found(), shared, sessions, plan);
                    plan.followUps().addAll(OpenSessions.on(member, traces, linux.accounts()));
                    plan.followUps().addAll(namesakes(traces, now));
                }
            }
        }
        plan.followUps()
                .addAll(PastChanges.of(user, polled, cluster, plan.skipped().keySet(), sessions, next));
        notes.addAll(linux.notFound(user, cluster));
        plan.followUps().addAll(jumpHosts(cluster, sessions));
        // A pam user cannot log in once its Linux account has expired, but its tokens still work.
        List<Principal> pamUsers = linux.accounts().stream()
                .map(name -> Principal.user(name + "@pam"))
                .filter(pam -> !pam.equals(user))
                .toList();
        relatedUsers(cluster, pamUsers, now, plan);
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
                                .filter(_ -> config.exists(user)),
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
        return new ClusterPlan(
                plan,
                found,
                keys,
                config.user(user.id()).map(UserConfig.User::email).orElse(""));
    }

    /** A person who can log in to a jump host still reaches the nodes' web interface and SSH port from there. */
    private static List<FollowUp> jumpHosts(WritableCluster cluster, Sessions sessions) {
        return sessions.connector().scanner().stream()
                .flatMap(scanner -> cluster.members().stream()
                        .flatMap(member -> scanner.jumpHostsOf(member.node().target()).stream()))
                .distinct()
                .map(host -> FollowUp.notExamined(
                        "the jump host %s; remove the person's account and keys there too".formatted(host)))
                .toList();
    }

    /** Lists the other users that may belong to the same person. */
    private void relatedUsers(WritableCluster cluster, List<Principal> pamUsers, long now, AccessPlan plan) {
        UserConfig config = cluster.access().files().config();
        pamUsers.stream()
                .filter(pam ->
                        config.user(pam.id()).filter(UserConfig.User::enabled).isPresent())
                .forEach(pam -> plan.followUps()
                        .add(FollowUp.step(
                                "%s stays enabled in cluster %s and keeps its tokens. Offboard it too:"
                                        .formatted(pam, cluster.name()),
                                next.offboard(pam.id()))));
        config.users().values().stream()
                .filter(account -> account.isActive(now) && !account.id().equals(UserConfig.ROOT))
                .map(account -> Principal.user(account.id()))
                .filter(one -> !one.equals(user) && !pamUsers.contains(one))
                .filter(one -> LinuxRemoval.name(one).equalsIgnoreCase(LinuxRemoval.name(user)))
                .forEach(one -> plan.followUps()
                        .add(FollowUp.review(
                                "%s has the same name and stays enabled. If it is the same person:".formatted(one),
                                next.offboard(one.id()))));
    }

    /** The accounts are expired even if the keys cannot be read. */
    private RemainingKeys.OfNode keys(Member member, AccessPlan plan) {
        NodeKeys found = switch (member.read(linux.keysProbe())) {
            case Reading.Known<NodeKeys>(var keys) -> keys;
            case Reading.Unknown<NodeKeys>(var why) -> {
                plan.followUps()
                        .add(FollowUp.unknown(
                                "the SSH keys on %s could not be read: %s".formatted(member.name(), why)));
                yield new NodeKeys(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
            }
        };
        return new RemainingKeys.OfNode(
                member.name(),
                found,
                member.read(new Probe.Login())
                        .map(login -> login.key().stream().toList())
                        .orElse(List.of()));
    }

    /** The Linux account that has the user's name and was not named, if it can log in or has processes. */
    private List<FollowUp> namesakes(Traces traces, long now) {
        return traces.accounts().stream()
                .filter(account -> account.isPersonal() && !linux.accounts().contains(account.name()))
                .filter(account -> !account.isExpired(now)
                        || traces.processes().stream()
                                .anyMatch(process -> process.account().equals(account.name())))
                .map(account -> FollowUp.review(
                        "the Linux account %s has the user's name and was left unchanged. If it is the same person:"
                                .formatted(account.name()),
                        next.again("--linux-user " + Shell.word(account.name()))))
                .toList();
    }

    private List<GrantVerification> verifications(Member member, UserConfig config, Optional<Principal> administrator) {
        List<GrantVerification> all = new ArrayList<>();
        all.add(GrantVerification.of(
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
