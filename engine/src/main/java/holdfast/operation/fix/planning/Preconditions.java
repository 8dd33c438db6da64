package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.scan.FixObstacles;
import holdfast.audit.scan.OwnCluster;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.operation.fix.guard.AdminHandover;
import holdfast.operation.fix.guard.OperatorGuard;
import holdfast.operation.fix.guard.PlanQueries;
import holdfast.operation.fix.guard.QuorumGuard;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.planning.Drafts.Draft;
import holdfast.operation.fix.planning.Drafts.Proposal;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks what a remedy needs before it may be planned: a break-glass login, every member, and its own commands. */
public final class Preconditions {

    private static final String LIST_OWN_KEY =
            "add the public key that this machine logs in with to host.admins or host.admin_keys, then try again";

    private final Logins logins;

    private final Sessions sessions;
    private final Map<String, AdminHandover> handovers;
    private final InventoryLogins inventory;
    private final List<String> ignoreQuorum;
    private final PlanQueries queries;
    private final OperatorGuard operatorGuard;
    private final BreakGlassDiagnosis diagnosis;

    /**
     * Creates an instance.
     *
     * @param handovers the state of the administrator account, by node
     */
    public Preconditions(
            Sessions sessions,
            Map<String, AdminHandover> handovers,
            InventoryLogins inventory,
            List<String> ignoreQuorum,
            PlanQueries queries,
            OperatorGuard operatorGuard,
            Check.OfNode<?> breakGlassCheck) {
        this.diagnosis = new BreakGlassDiagnosis(breakGlassCheck, sessions);
        this.operatorGuard = operatorGuard;
        this.queries = queries;
        this.ignoreQuorum = ignoreQuorum;
        this.sessions = sessions;
        this.handovers = handovers;
        this.inventory = inventory;
        this.logins = new Logins(sessions);
    }

    /** Returns the proposals whose preconditions are met, and adds a refusal for each of the others. */
    public List<Proposal> met(Draft draft, RootSession session, List<Refusal> refusals) throws NodeException {
        List<Proposal> kept = new ArrayList<>();
        Map<String, RefusalReason> refused = new HashMap<>();
        Map<Remedy.Need, Optional<RefusalReason>> needs = new HashMap<>();
        Optional<SshdBypass> bypass = SshdBypass.of(draft);
        for (Proposal proposal : draft.proposals()) {
            Optional<RefusalReason> problem = bypass.flatMap(login -> login.refusal(proposal.steps()))
                    .or(() -> proposal.steps().needs().stream()
                            .sorted()
                            .map(need -> needs.computeIfAbsent(need, wanted -> missing(wanted, draft)))
                            .flatMap(Optional::stream)
                            .findFirst());
            if (problem.isEmpty() && writesClusterFiles(proposal, draft)) {
                problem = pmxcfsFault(session);
            }
            PlanQueries.Result result =
                    problem.isPresent() ? PlanQueries.Result.refused(problem.get()) : query(proposal, draft, session);
            tooSmall(proposal.finding().check(), result.steps().orElse(proposal.steps()), draft)
                    .ifPresent(reason -> refused.merge(proposal.finding().check(), reason, RefusalReason::and));
            if (result.refusal().isPresent()) {
                refused.merge(proposal.finding().check(), result.refusal().get(), RefusalReason::and);
            } else {
                Remedy.Steps steps = notingUnverified(result.steps().orElseThrow(), draft);
                kept.add(
                        proposal.planned(bypass.map(login -> login.noted(steps)).orElse(steps), result.ends()));
            }
        }
        // The members' proposals for one check are one change, so a refusal on any member applies to all.
        kept.removeIf(proposal -> refused.containsKey(proposal.finding().check()));
        for (Proposal proposal : draft.proposals()) {
            Optional.ofNullable(refused.remove(proposal.finding().check()))
                    .ifPresent(reason -> refusals.add(draft.refusal(proposal, reason)));
        }
        // A local process cannot detect an SSH lockout.
        Optional<Scan.Seen> local = draft.verifiedOn().stream()
                .filter(seen -> seen.assignment().target().local())
                .findFirst();
        if (local.isPresent()) {
            kept.removeIf(proposal -> {
                boolean guarded = proposal.steps().risk() == FixRisk.GUARDED;
                if (guarded) {
                    refusals.add(draft.refusal(
                            proposal, isLocal(local.get().assignment().target())));
                }
                return guarded;
            });
        }
        return kept;
    }

    private static boolean writesClusterFiles(Proposal proposal, Draft draft) {
        return draft.cluster().isPresent()
                || proposal.steps().changes().stream()
                        .flatMap(Change::paths)
                        .anyMatch(path -> path.startsWith("/etc/pve/"));
    }

    private static Optional<RefusalReason> pmxcfsFault(RootSession session) throws NodeException {
        return Pmxcfs.PROBE
                .read(session.read(Pmxcfs.PROBE.commands().toList()))
                .toOptional()
                .flatMap(Pmxcfs::asRefusal)
                .map(RefusalReason::of);
    }

    /** The quorum gate would refuse the node's other fixes too, and end the run. */
    private Optional<RefusalReason> tooSmall(String check, Remedy.Steps steps, Draft draft) {
        return draft.executor()
                .source()
                .toOptional()
                .filter(source ->
                        FixObstacles.needsSpareVote(steps, draft.cluster().isPresent()))
                .filter(source -> QuorumGuard.cluster(source)
                        .filter(ignoreQuorum::contains)
                        .isEmpty())
                .flatMap(source -> FixObstacles.tooSmall(source, check, FixObstacles.lacksVoteKey(steps.changes())))
                .map(RefusalReason::of);
    }

    /** Runs the queries of a proposal on its own node, which need not be the one that applies a cluster's change. */
    private PlanQueries.Result query(Proposal proposal, Draft draft, RootSession session) throws NodeException {
        if (proposal.node().equals(draft.executor().assignment().target().name())
                || !PlanQueries.needsSession(proposal.steps())) {
            return queries.run(proposal.steps(), session);
        }
        try (RootSession own = sessions.open(proposal.seen().assignment().target())) {
            return queries.run(proposal.steps(), own);
        }
    }

    private static RefusalReason isLocal(Target target) {
        return RefusalReason.of(FixObstacles.local(target.name()));
    }

    private Optional<RefusalReason> missing(Remedy.Need need, Draft draft) {
        boolean keepsOwnLogin = operatorGuard.lacksAdminKey(draft.executor().assignment());
        return switch (need) {
            case ROOT_NOT_FORCED -> AdminHandover.forcedRoot(draft.executor().assignment(), inventory);
            case ADMIN_KEY -> keepsOwnLogin ? Optional.empty() : adminKey(draft.executor());
            case ADMIN_LOGIN ->
                keepsOwnLogin
                        ? Optional.of(new RefusalReason(
                                "the fix would end holdfast's own login as root from this node",
                                List.of(Advice.of(
                                        "keep that login; init adds it to the policy, and prints any further step",
                                        Advice.INIT))))
                        : handover(draft.executor()).obstacle();
            case BREAK_GLASS ->
                draft.verifiedOn().stream()
                        .map(this::breakGlass)
                        .flatMap(Optional::stream)
                        .findFirst();
            case EVERY_MEMBER -> FixObstacles.unreadMembers(memberships(draft)).map(RefusalReason::of);
            case EVERY_ONLINE_MEMBER ->
                excused(draft).isEmpty()
                        ? FixObstacles.unreadMembersWithOverride(memberships(draft))
                                .map(RefusalReason::of)
                        : Optional.empty();
        };
    }

    private AdminHandover handover(Scan.Seen seen) {
        return handovers.getOrDefault(seen.assignment().target().name(), AdminHandover.NONE);
    }

    /** A run that logs in with the account may add its next key. Closing a login still needs a listed key. */
    private Optional<RefusalReason> adminKey(Scan.Seen seen) {
        Optional<Admin> own = seen.assignment().policy().adminAccountOf(Logins.usedBy(seen));
        if (own.isEmpty()) {
            return Optional.empty();
        }
        Target target = seen.assignment().target();
        String user = own.get().name();
        Set<String> keys = Set.copyOf(own.get().fingerprints());
        String why = "none of this machine's SSH keys is listed for it in the policy";
        try {
            if (target.local()
                    || Logins.usedBy(seen).user().equals(user)
                    // After a password login, the key's passphrase has not been entered yet.
                    || Logins.usedBy(seen).refusedKeys().stream().anyMatch(keys::contains)
                    || sessions.connector()
                            .keyLogin(target.as(user), new LoginTest(user, keys, Set.of(), Set.of(), true))
                            .isPresent()) {
                return Optional.empty();
            }
        } catch (NodeException e) {
            why = Clean.line(e.why(), TextSize.SENTENCE);
        }
        return Optional.of(new RefusalReason(
                "a login as %s could not be verified: %s".formatted(user, why), List.of(LIST_OWN_KEY)));
    }

    private Optional<RefusalReason> breakGlass(Scan.Seen seen) {
        Target target = seen.assignment().target();
        String self = Logins.usedBy(seen).user();
        if (target.local()) {
            return Optional.of(isLocal(target));
        }
        Policy policy = seen.assignment().policy();
        if (operatorGuard.lacksAdminKey(seen.assignment())) {
            // The guard examines the login that the policy names, and the operator tries it.
            return OwnCluster.namesOutsideLogin(policy) || operatorGuard.isConsoleOnly()
                    ? Optional.empty()
                    : Optional.of(RefusalReason.of(FixObstacles.noOutsideLogin()));
        }
        List<String> users = FixObstacles.breakGlassUsers(policy, Logins.usedBy(seen));
        Optional<String> verified = policy.adminAccountOf(Logins.usedBy(seen))
                .map(Admin::name)
                .filter(admin -> handover(seen).isReady() || Logins.isBreakGlass(target, Logins.usedBy(seen), admin));
        Optional<String> own = policy.adminAccountOf(Logins.usedBy(seen)).map(Admin::name);
        Optional<RefusalReason> unready = own.flatMap(admin -> handover(seen)
                .obstacle()
                .map(obstacle -> new RefusalReason(
                        "no break-glass login was verified on %s: the account %s is not ready"
                                .formatted(target.name(), admin),
                        obstacle.instead())));
        if (verified.isEmpty() && users.stream().allMatch("root"::equals)) {
            return unready.or(() -> Optional.of(RefusalReason.of(FixObstacles.onlyRoot())));
        }
        for (String user : users) {
            if (user.equals("root")
                    || verified.equals(Optional.of(user))
                    || Logins.isBreakGlass(target, Logins.usedBy(seen), user)) {
                continue;
            }
            Optional<String> problem;
            try {
                problem = logins.breakGlass(target, user, self, System.nanoTime());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                problem = Optional.of("interrupted");
            }
            if (problem.isPresent() && unready.isPresent() && own.equals(Optional.of(user))) {
                return unready;
            }
            if (problem.isPresent()) {
                return Optional.of(failedBreakGlass(seen, user, problem.get()));
            }
        }
        return Optional.empty();
    }

    private RefusalReason failedBreakGlass(Scan.Seen seen, String user, String error) {
        RefusalReason cause = diagnosis
                .of(seen.assignment(), user)
                .orElseGet(() -> new RefusalReason(
                        "%s cannot log in with a key and become root: %s"
                                .formatted(user, Clean.line(error, TextSize.SENTENCE)),
                        List.of(breakGlassAdvice(user, Logins.usedBy(seen)))));
        String node = seen.assignment().target().name();
        return new RefusalReason(
                "no break-glass login was verified on %s: %s".formatted(node, cause.why()), cause.instead());
    }

    /** For an account without a fault. It works for others, but holdfast needs a key and no password to test it. */
    private static String breakGlassAdvice(String user, LoginUsed login) {
        if (!user.equals(login.user())) {
            return "authorize one of this machine's SSH keys for %s, set NOPASSWD in sudoers, then try again"
                    .formatted(user);
        }
        // This run has become root as its own user, with a password or with a key that the policy does not list.
        return login.byKey()
                ? LIST_OWN_KEY
                : "install your SSH key for %s with ssh-copy-id, then try again".formatted(user);
    }

    private static List<Membership> memberships(Draft draft) {
        return draft.verifiedOn().stream()
                .filter(seen -> seen.source().isKnown())
                .flatMap(seen -> seen.membership().stream())
                .toList();
    }

    /** Returns the offline members without which the operator wants to change the cluster. */
    private Set<String> excused(Draft draft) {
        List<Membership> read = memberships(draft);
        boolean isOverridden =
                read.stream().flatMap(member -> member.clusterName().stream()).anyMatch(ignoreQuorum::contains);
        return isOverridden ? FixObstacles.offlineMembers(read) : Set.of();
    }

    private Remedy.Steps notingUnverified(Remedy.Steps steps, Draft draft) {
        Set<String> offline = steps.needs().contains(Remedy.Need.EVERY_ONLINE_MEMBER) ? excused(draft) : Set.of();
        return offline.isEmpty()
                ? steps
                : steps.noting(
                        "unverified on %s, which is offline: its addresses keep their access, and it loads the new rules when it returns; scan it then",
                        Clean.line(String.join(", ", offline), TextSize.SENTENCE));
    }
}
