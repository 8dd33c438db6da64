package holdfast.operation.fix.guard;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.RecentClient;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.access.Reversal;
import holdfast.operation.fix.guard.Lockouts.Objection;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.operator.AdminLogins;
import holdfast.operation.operator.LocalRun;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a plan from locking the operator out when holdfast runs on a node, where its own new login shows nothing about
 * the operator's. On any other machine it does nothing.
 */
public final class OperatorGuard {
    private final Sessions sessions;
    private final Optional<LocalRun> run;
    private final boolean isConsoleOnly;

    /** The present logins by host. A plan is reviewed several times. */
    private final Map<String, Reading<AdminLogins>> present = new HashMap<>();

    private OperatorGuard(Sessions sessions, Optional<LocalRun> run, boolean isConsoleOnly) {
        this.sessions = sessions;
        this.run = run;
        this.isConsoleOnly = isConsoleOnly;
    }

    /**
     * Returns the guard for a run.
     *
     * @param nodes those that the run has reached, with their present logins
     * @param isConsoleOnly whether the operator accepts the loss of SSH and the web interface
     */
    public static OperatorGuard of(Sessions sessions, List<Assignment> nodes, int forks, boolean isConsoleOnly)
            throws InterruptedException {
        return new OperatorGuard(sessions, LocalRun.detect(sessions, nodes, forks), isConsoleOnly);
    }

    public boolean isConsoleOnly() {
        return isConsoleOnly;
    }

    private boolean protects(Assignment node) {
        return run.isPresent() && run.get().nodes().containsKey(node.target().name());
    }

    /** Whether holdfast has no administrator account of its own there, and so cannot try an administrator's login. */
    public boolean lacksAdminKey(Assignment node) {
        return protects(node) && run.orElseThrow().node(node.target().name()).lacksAdminKey();
    }

    /** Returns a target that names the operator's login as such, and tries no login for which holdfast has no key. */
    public TargetPlan adapted(TargetPlan target) {
        TargetPlan possible = target.with(node -> lacksAdminKey(node)
                ? new Assignment(node.target(), node.policy().with(PolicyKeys.SSHD_BREAK_GLASS, List.of()))
                : node);
        Optional<RecentClient> login = run.flatMap(local -> local.session().client());
        if (login.isEmpty()) {
            return possible;
        }
        return possible.with(target.access()
                .comparing(target.access().nodes().stream()
                        .map(node -> node.withOperator(login.get()))
                        .toList()));
    }

    /** Returns why targets, or some of their checks, must be refused. The targets are in the order of execution. */
    public List<Objection> objections(List<TargetPlan> targets) {
        return review(targets).objections();
    }

    /**
     * Returns an undo without the targets that would lock the operator out, or end the operator's session.
     *
     * @param again the arguments of the command that completes this undo later
     */
    public Plan permitted(Plan undo, String again) {
        Map<String, RefusalReason> refused = new LinkedHashMap<>();
        for (TargetPlan target : undo.targets()) {
            removedSessionAccount(target)
                    .ifPresent(account -> refused.put(
                            target.target(),
                            new RefusalReason(
                                    "removing the account %s would end your session, and holdfast with it"
                                            .formatted(account),
                                    List.of(Advice.holdfast(
                                            "after this run, log out, log in as root, and complete the undo",
                                            again)))));
        }
        for (Objection objection : objections(without(undo.targets(), refused.keySet()))) {
            refused.merge(objection.target(), objection.reason(), RefusalReason::and);
        }
        List<Refusal> refusals = new ArrayList<>(undo.refusals());
        refused.forEach((target, reason) -> refusals.add(new Refusal(target, "", reason.reasons(), reason.instead())));
        List<TargetPlan> kept = without(undo.targets(), refused.keySet());
        return new Plan(kept.stream().map(this::adapted).toList(), refusals, undo.aliases());
    }

    private static List<TargetPlan> without(List<TargetPlan> targets, Set<String> names) {
        return targets.stream()
                .filter(target -> !names.contains(target.target()))
                .toList();
    }

    private Optional<String> removedSessionAccount(TargetPlan target) {
        if (!protects(target.executor())) {
            return Optional.empty();
        }
        String host = target.executor().target().name();
        LocalRun local = run.orElseThrow();
        Set<String> inUse = new HashSet<>();
        if (local.node(host).isThisMachine()) {
            inUse.addAll(local.session().accounts());
        }
        local.session()
                .ssh()
                .filter(ssh -> ssh.node().equals(host))
                .ifPresent(ssh -> inUse.add(ssh.login().user()));
        return target.access().reversal().map(Reversal::change).stream()
                .flatMap(change -> inUse.stream().filter(change::created))
                .findFirst();
    }

    /** Returns what must be verified while this plan is applied. */
    public OutsideLogins outsideLogins(Plan plan) {
        if (run.isEmpty()) {
            return OutsideLogins.NONE;
        }
        Review review = review(plan.targets());
        Map<String, OutsideLogins.Expected> expected = new LinkedHashMap<>();
        for (TargetPlan target : plan.targets()) {
            Set<AccessPart> parts = AccessPart.changedBy(target);
            if (!parts.isEmpty() && protects(target.executor())) {
                expected.put(
                        target.target(),
                        OutsideLogins.Expected.of(
                                parts,
                                Optional.ofNullable(review.afterTarget().get(target.target())),
                                review.afterPlan(target.executor()),
                                target.isUndo()));
            }
        }
        return new OutsideLogins(run, isConsoleOnly, expected);
    }

    /**
     * The result of following the logins through a plan. A target with an objection counts as not applied.
     *
     * @param afterTarget the logins to each target's executor after that target
     * @param byHost the logins after all targets
     */
    private record Review(
            List<Objection> objections, Map<String, AdminLogins> afterTarget, Map<String, AdminLogins> byHost) {
        Optional<AdminLogins> afterPlan(Assignment node) {
            return Optional.ofNullable(byHost.get(node.target().name()));
        }
    }

    private Review review(List<TargetPlan> targets) {
        Review review = new Review(new ArrayList<>(), new HashMap<>(), new HashMap<>());
        for (TargetPlan target : targets) {
            Set<AccessPart> parts = AccessPart.changedBy(target);
            if (!parts.isEmpty() || target.changesLogins()) {
                follow(target, parts, review);
            }
        }
        return review;
    }

    private void follow(TargetPlan target, Set<AccessPart> parts, Review review) {
        List<Objection> objections = new ArrayList<>();
        Map<String, AdminLogins> after = new HashMap<>();
        for (Assignment node : target.verifiedOn()) {
            if (!protects(node)) {
                continue;
            }
            Lockouts lockouts = new Lockouts(run.orElseThrow(), target, node);
            lockouts.ofFirewall().ifPresent(objections::add);
            switch (review.afterPlan(node).map(Reading::known).orElseGet(() -> presentLogins(node))) {
                case Reading.Known<AdminLogins>(var before) -> {
                    lockouts.ofLogins(before).ifPresent(objections::add);
                    after.put(node.target().name(), new LoginForecast(target, node, before).after());
                }
                case Reading.Unknown<AdminLogins>(var why) -> {
                    if (AccessPart.needTestLogin(parts)) {
                        objections.add(lockouts.ofUnknownLogins(Clean.line(why, TextSize.VALUE)));
                    }
                }
            }
        }
        if (!objections.isEmpty() && !isConsoleOnly) {
            review.objections().addAll(objections);
            return;
        }
        review.byHost().putAll(after);
        review.afterPlan(target.executor())
                .ifPresent(logins -> review.afterTarget().put(target.target(), logins));
    }

    private Reading<AdminLogins> presentLogins(Assignment node) {
        LocalRun local = run.orElseThrow();
        return present.computeIfAbsent(node.target().name(), host -> {
            // The plan's own assignment can have the login of an account that does not exist yet.
            Assignment now = local.node(host).assignment();
            try (RootSession session = sessions.open(now.target())) {
                return AdminLogins.read(local, now, session);
            } catch (NodeException e) {
                return new Reading.Unknown<>(e.why());
            }
        });
    }
}
