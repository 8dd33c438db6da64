package holdfast.audit.scan;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Resolution;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.QuorumAssessment;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.Controller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Marks the failures of a scan whose fix is already known to be refused. */
final class RefusalForecast {

    /** Without a node's name, equal findings remain shared. */
    private static final String NODE = "the node";

    /** What remains of a remedy, which a scan does not retain. */
    private record Fix(
            Set<Remedy.Need> needs,
            boolean isGuarded,
            boolean changesSshd,
            boolean isShared,
            boolean onlyEditsKeys,
            boolean risksVote,
            boolean risksVoteOfCluster,
            boolean lacksVoteKey) {}

    /**
     * The cluster of a node, or the standalone node itself.
     *
     * @param findings the node findings of each member
     */
    record Home(Map<ScannedNode, List<Finding>> findings, Optional<ClusterResult.Count> count) {}

    private final Map<Finding, Fix> fixes = new ConcurrentHashMap<>();
    private final Interner interner;
    private final Optional<OwnCluster> ownCluster = Controller.ifProxmox().map(OwnCluster::new);

    RefusalForecast(Interner interner) {
        this.interner = interner;
    }

    void add(Finding finding, Remedy.Steps steps) {
        fixes.computeIfAbsent(
                finding,
                first -> new Fix(
                        steps.needs(),
                        steps.risk() == FixRisk.GUARDED,
                        FixObstacles.changesSshd(steps),
                        FixObstacles.isForCluster(steps),
                        FixObstacles.onlyEditsKeys(steps),
                        FixObstacles.needsSpareVote(steps, false),
                        FixObstacles.needsSpareVote(steps, true),
                        FixObstacles.lacksVoteKey(steps.changes())));
    }

    /** Returns the findings of a node, or those of the cluster whose fixes run on that node. */
    List<Finding> applied(List<Finding> findings, ScannedNode node, Home home, boolean ofCluster) {
        return findings.stream()
                .map(finding -> !finding.fixable()
                        ? finding
                        : Optional.ofNullable(fixes.get(finding))
                                .flatMap(fix -> node.login()
                                        .flatMap(login -> byLogin(fix, node, login))
                                        .or(() -> byMembers(fix, finding.check(), home))
                                        .or(() -> bySize(fix, finding.check(), node, home, ofCluster))
                                        .or(() -> byQuorum(
                                                fix,
                                                node,
                                                home,
                                                fix.onlyEditsKeys()
                                                        || (!fix.isGuarded() && (ofCluster || fix.isShared())))))
                                .map(refusal -> interner.intern(finding.refusedInAdvance(
                                        Clean.line(refusal.why(), TextSize.MESSAGE), refusal.instead())))
                                .orElse(finding))
                .toList();
    }

    private Optional<Remedy.Refused> byLogin(Fix fix, ScannedNode node, LoginUsed login) {
        if (fix.isGuarded() && node.assignment.target().local()) {
            return Optional.of(FixObstacles.local(NODE));
        }
        if (fix.changesSshd() && login.otherServer().isPresent()) {
            return login.otherServer().map(server -> FixObstacles.otherServer(NODE, server));
        }
        Policy policy = node.assignment.policy();
        if (!fix.needs().contains(Remedy.Need.BREAK_GLASS)) {
            return Optional.empty();
        }
        if (OwnCluster.isNoAdministrator(login, policy) && isInOwnCluster(node)) {
            return OwnCluster.namesOutsideLogin(policy) ? Optional.empty() : Optional.of(FixObstacles.noOutsideLogin());
        }
        return FixObstacles.breakGlassUsers(policy, login).stream().allMatch("root"::equals)
                        && policy.adminAccountOf(login).isEmpty()
                ? Optional.of(FixObstacles.onlyRoot())
                : Optional.empty();
    }

    private boolean isInOwnCluster(ScannedNode node) {
        return ownCluster.isPresent()
                && node.source(ApiUsageHistory.NONE)
                        .matches(source -> ownCluster.get().includes(source, node.assignment.policy()));
    }

    private static Optional<Remedy.Refused> byMembers(Fix fix, String check, Home home) {
        List<Membership> read = home.findings().keySet().stream()
                .flatMap(member -> member.membership.stream())
                .toList();
        Optional<Remedy.Refused> unread = Optional.empty();
        if (fix.needs().contains(Remedy.Need.EVERY_MEMBER)) {
            unread = FixObstacles.unreadMembers(read);
        } else if (fix.needs().contains(Remedy.Need.EVERY_ONLINE_MEMBER)) {
            unread = FixObstacles.unreadMembersWithOverride(read);
        }
        return unread.or(() -> home.findings().entrySet().stream()
                .filter(member -> fix.isShared()
                        && member.getValue().stream()
                                .anyMatch(finding -> finding.check().equals(check)
                                        && (finding.status() == Finding.Status.UNKNOWN
                                                || finding.resolution().orElse(null) == Resolution.DECISION)))
                .map(member -> member.getKey().name())
                .findFirst()
                .map(name -> Remedy.refused(
                        "the change affects every cluster member and is not safe on " + name,
                        "resolve the result of this check on %s first".formatted(name))));
    }

    private static Optional<Remedy.Refused> bySize(
            Fix fix, String check, ScannedNode node, Home home, boolean ofCluster) {
        return home.count()
                .filter(count -> count.margin() < 1 && (ofCluster ? fix.risksVoteOfCluster() : fix.risksVote()))
                .flatMap(count -> node.source(ApiUsageHistory.NONE).toOptional())
                .flatMap(source -> FixObstacles.tooSmall(source, check, fix.lacksVoteKey()));
    }

    private static Optional<Remedy.Refused> byQuorum(Fix fix, ScannedNode node, Home home, boolean onlyWrites) {
        return home.count()
                .filter(count -> !count.quorate() || count.margin() < 1)
                .flatMap(count -> node.source(ApiUsageHistory.NONE)
                        .then(MemberState.PROBE::read)
                        .toOptional())
                // A scan of selected checks can read too little for this decision.
                .filter(state -> (state.votes().isKnown() || !state.count().isKnown())
                        && state.files().isKnown())
                .flatMap(state -> onlyWrites
                        ? QuorumAssessment.againstWriting(state)
                        : fix.risksVote()
                                ? QuorumAssessment.against(state, Map.of())
                                : QuorumAssessment.againstReloading(state, Map.of()))
                .map(why -> Remedy.refused(
                        why,
                        "restore the missing votes or add a QDevice; to accept the risk instead, run fix with --ignore-quorum"
                                + (fix.lacksVoteKey() ? "; " + FixObstacles.DECLARE_VOTE : "")));
    }
}
