package holdfast.operation.fix.apply;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.fix.guard.ReloadGuard;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.node.PasswordLogins;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.LoginRefused;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Service;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Verifies a change by re-running the checks and logging in again. Always uses new connections, because the session
 * that made the change does not show that access still works.
 */
final class ChangeVerifier {

    /** The number of cluster members that are queried in parallel. */
    private static final int PARALLEL = 16;

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    /** Takes the place of a check id if a node could not be read. */
    private static final String UNREAD = "";

    private final Logins logins;
    private final NodeHealth health;
    private final Duration confirm;

    /**
     * Creates a verifier.
     *
     * @param confirm how long the node waits for confirmation before it rolls back
     */
    ChangeVerifier(Logins logins, NodeHealth health, Duration confirm) {
        this.health = health;
        this.logins = logins;
        this.confirm = confirm;
    }

    /**
     * Verifies a change, or throws a {@link StepFailedException} with the reason.
     *
     * @param round makes the new login that verifies access. The caller confirms the change over the same login, unless
     *     this method has closed it
     */
    void verify(Attempt attempt, LoginRound round) throws StepFailedException, InterruptedException, NodeException {
        TargetPlan plan = attempt.plan;
        List<PlannedCheck> guarded =
                plan.checks().stream().filter(PlannedCheck::guarded).toList();
        List<PlannedCheck> others =
                plan.checks().stream().filter(check -> !check.guarded()).toList();
        if (plan.guarded()) {
            // Wait for the change to take effect: a login before the rules are active verifies nothing.
            recheck(attempt, guarded);
            if (guarded.isEmpty()) {
                awaitEffect(attempt);
            }
            logIn(attempt, round);
            health.after(attempt, round);
            Duration settling = plan.settlingTime();
            if (!others.isEmpty() && settling.compareTo(attempt.left()) > 0) {
                // Access is verified, so the remaining checks can have a longer window.
                attempt.step("arm the way back again");
                attempt.rearm(round.on(attempt.target), settling.plus(confirm));
            }
            if (!others.isEmpty() || PasswordLogins.areTested(plan)) {
                // Further checks take time, and wrong passwords can lock an account, so the confirmation logs in again.
                round.close();
            }
            recheck(attempt, others);
        } else {
            recheck(attempt, others);
            attempt.step("log in anew");
            try {
                Logins.requireRoot(round.on(attempt.target));
            } catch (NodeException e) {
                throw new StepFailedException(
                        false, true, "a new login failed: " + Clean.line(e.why(), TextSize.SENTENCE));
            }
        }
    }

    /**
     * Waits for the change to take effect when no check can detect it, as in an undo. The Proxmox VE firewall reads its
     * files every ten seconds (pve-firewall(8)), and sshd needs a moment.
     */
    private void awaitEffect(Attempt attempt) throws StepFailedException, InterruptedException {
        attempt.step("wait until it takes effect");
        boolean live = attempt.plan.files().stream().anyMatch(file -> file.live() || file.onClusterFileSystem());
        long most = Math.max(0, attempt.left().toMillis() / 3);
        Thread.sleep(Math.min(most, live ? 13_000 : 1_000));
    }

    private void logIn(Attempt attempt, LoginRound round) throws StepFailedException, InterruptedException {
        attempt.step("log in anew");
        Map<String, Optional<String>> problems =
                onEach(attempt.plan.verifiedOn(), assignment -> loginFailure(assignment, round, attempt));
        Optional<String> problem =
                problems.values().stream().flatMap(Optional::stream).findFirst();
        if (problem.isPresent()) {
            throw new StepFailedException(false, true, problem.get());
        }
        attempt.requireTimeLeft();
    }

    private static String failedLogin(String node, NodeException e) {
        return "a new login on %s failed: %s".formatted(node, loginError(e));
    }

    /** The same credentials worked before the change, so neither they nor advice about them would help. */
    static String loginError(NodeException e) {
        return Clean.line(
                e.getCause() instanceof LoginRefused refused ? refused.summary() : e.why(), TextSize.SENTENCE);
    }

    /** Returns an error if this run's user or a break-glass user cannot log in to the node. */
    private Optional<String> loginFailure(Assignment assignment, LoginRound round, Attempt attempt)
            throws InterruptedException {
        Target target = assignment.target();
        LoginUsed login;
        try {
            RootSession session = round.on(target);
            Logins.requireRoot(session);
            login = session.login();
        } catch (NodeException e) {
            return Optional.of(failedLogin(target.name(), e));
        }
        // An undo restores keys that the policy may no longer list.
        Target tested = attempt.plan.isUndo() ? target.withKeys(target.keys().withoutList()) : target;
        // An account's own fix adds its next key, and keeps the key that this run uses.
        Target own = attempt.plan.account().isPresent()
                ? target.withKeys(target.keys().withoutList())
                : tested;
        for (String user : assignment.policy().get(PolicyKeys.SSHD_BREAK_GLASS)) {
            if (user.equals("root") || Logins.isBreakGlass(own, login, user)) {
                continue;
            }
            Optional<String> denied = logins.breakGlass(tested, user, login.user(), attempt.connectDeadline);
            if (denied.isPresent()) {
                return Optional.of("break-glass user %s cannot log in to %s: %s"
                        .formatted(user, target.name(), Clean.line(denied.get(), TextSize.SENTENCE)));
            }
        }
        return Optional.empty();
    }

    /** Returns the other break-glass users that can log in before a change that reloads sshd. */
    List<String> workingBreakGlassUsers(TargetPlan plan, LoginUsed own) throws InterruptedException {
        if (!ReloadGuard.services(plan).contains(Service.SSHD)) {
            return List.of();
        }
        List<String> users = new ArrayList<>();
        for (String user : plan.executor().policy().get(PolicyKeys.SSHD_BREAK_GLASS)) {
            boolean isOther = !user.equals("root") && !user.equals(own.user());
            if (isOther
                    && logins.breakGlass(plan.executor().target(), user, own.user(), System.nanoTime())
                            .isEmpty()) {
                users.add(user);
            }
        }
        return users;
    }

    /** Re-runs the checks over new connections until all pass or time runs out. */
    private void recheck(Attempt attempt, List<PlannedCheck> checks) throws StepFailedException, InterruptedException {
        if (checks.isEmpty()) {
            return;
        }
        attempt.step("check again");
        Map<String, String> problems = recheckOnce(attempt, checks, Map.of());
        // Count from the first response, which may have been slow.
        long settled = System.nanoTime() + longest(checks).toNanos();
        while (!problems.isEmpty()) {
            if (System.nanoTime() > settled) {
                throw new StepFailedException(false, true, blame(attempt, problems));
            }
            if (attempt.left().compareTo(Attempt.MARGIN) < 0) {
                throw tooLate(attempt, problems);
            }
            Thread.sleep(RETRY_INTERVAL.toMillis());
            problems = recheckOnce(attempt, checks, problems);
        }
    }

    /**
     * Whether the checks of a cluster's change pass without it. A command of an earlier target can have the same effect,
     * as {@code pvecm updatecerts} has for a certificate and for a member's SSH keys.
     */
    boolean isNoLongerNeeded(Attempt attempt) {
        TargetPlan plan = attempt.plan;
        boolean writesNoFile = plan.files().stream().allMatch(PlannedFile::keptOnNode);
        boolean isVerifiable =
                !plan.checks().isEmpty() && plan.checks().stream().allMatch(PlannedCheck::isComplete);
        if (plan.stage() != Stage.CLUSTER || !writesNoFile || !isVerifiable) {
            return false;
        }
        long deadline = System.nanoTime() + NodeScript.STEP_LIMIT.toNanos();
        try (LoginRound round = new LoginRound(logins, () -> deadline)) {
            return stillFailing(attempt, plan.checks(), round).isEmpty();
        } catch (StepFailedException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Map<String, String> recheckOnce(Attempt attempt, List<PlannedCheck> checks, Map<String, String> earlier)
            throws StepFailedException, InterruptedException {
        try (LoginRound round = new LoginRound(logins, () -> attempt.connectDeadline)) {
            Map<String, String> problems = stillFailing(attempt, checks, round);
            // After the timer's rollback, every check fails again. Only the earlier results show the cause.
            if (!problems.isEmpty() && hasRolledBack(attempt, round)) {
                throw tooLate(attempt, earlier);
            }
            return problems;
        }
    }

    private static StepFailedException tooLate(Attempt attempt, Map<String, String> awaited) {
        return new StepFailedException(
                false,
                true,
                Attempt.TIMER_EXPIRED
                        + (awaited.isEmpty() ? "" : ", because " + blame(attempt, awaited))
                        + "; if the node only needs more time, try a longer --confirm-timeout");
    }

    /** Records the failing checks as the cause of the rollback, and describes them. */
    private static String blame(Attempt attempt, Map<String, String> problems) {
        List<String> ids = List.copyOf(problems.keySet());
        attempt.causes = ids.stream().filter(id -> !id.equals(UNREAD)).toList();
        return problems.values().iterator().next()
                + (ids.size() > 1
                        ? " (not passing either: %s)".formatted(Plural.list(ids.subList(1, ids.size()), 5))
                        : "");
    }

    /** Queries the node, because its timer can fire earlier than this machine's clock suggests. */
    private static boolean hasRolledBack(Attempt attempt, LoginRound round) throws InterruptedException {
        try {
            String output = round.on(attempt.target)
                    .query(attempt.script().call("decided").text(), NodeScript.STEP_LIMIT, NodeScript.OUTPUT_LIMIT)
                    .output();
            return NodeScript.value(output, "failed").isPresent();
        } catch (NodeException e) {
            return attempt.left().isNegative();
        }
    }

    /**
     * Returns the failures that may still clear, by check id.
     *
     * @throws StepFailedException if a login fails; it is not retried, because sshd counts failed logins
     */
    private Map<String, String> stillFailing(Attempt attempt, List<PlannedCheck> checks, LoginRound round)
            throws StepFailedException, InterruptedException {
        Map<String, Reading<Source>> sources = new ConcurrentHashMap<>();
        Map<String, String> inactive = new ConcurrentHashMap<>();
        Attempt.checkInterrupted();
        Map<String, Optional<String>> problems = onEach(attempt.plan.verifiedOn(), assignment -> {
            String name = assignment.target().name();
            try {
                RootSession session = round.on(assignment.target());
                // First, so that the checks and the next login see the effect.
                inactive.putAll(inactive(session, name, checks));
                sources.put(name, tryRead(session, checks, assignment.policy()));
                return Optional.empty();
            } catch (NodeException e) {
                return Optional.of(failedLogin(name, e));
            }
        });
        Optional<String> denied =
                problems.values().stream().flatMap(Optional::stream).findFirst();
        if (denied.isPresent()) {
            throw new StepFailedException(false, true, denied.get());
        }
        for (Map.Entry<String, Reading<Source>> source : sources.entrySet()) {
            if (source.getValue() instanceof Reading.Unknown<Source>(var why)) {
                return Map.of(UNREAD, "%s could not be read: %s".formatted(source.getKey(), why));
            }
        }
        Map<String, String> failing = new LinkedHashMap<>(inactive);
        Set<Check<?>> verifying = new LinkedHashSet<>();
        checks.forEach(planned -> verifying.add(planned.check()));
        checks.stream().filter(planned -> !planned.isComplete()).forEach(planned -> verifying.remove(planned.check()));
        for (Check<?> check : verifying) {
            Optional<String> problem = switch (check) {
                case Check.OfNode<?> ofNode -> onEachNode(ofNode, attempt.plan.verifiedOn(), sources);
                case Check.OfCluster<?> ofCluster -> onAll(ofCluster, attempt.plan.verifiedOn(), sources);
            };
            problem.ifPresent(text -> failing.putIfAbsent(check.id(), text));
        }
        return failing;
    }

    /** Runs each {@link Change.Verify} once, and returns the errors by check id. */
    private static Map<String, String> inactive(RootSession session, String node, List<PlannedCheck> checks) {
        Map<Change.Verify, Optional<String>> results = new LinkedHashMap<>();
        Map<String, String> errors = new LinkedHashMap<>();
        for (PlannedCheck planned : checks) {
            for (Change change : planned.changes()) {
                if (change instanceof Change.Verify verify) {
                    results.computeIfAbsent(verify, any -> error(session, verify))
                            .ifPresent(error -> errors.put(
                                    planned.check().id(),
                                    "the change is not active on %s: %s"
                                            .formatted(node, Clean.line(error, TextSize.SENTENCE))));
                }
            }
        }
        return errors;
    }

    private static Optional<String> error(RootSession session, Change.Verify verify) {
        try {
            RootSession.ScriptResult result = session.query(
                    "(" + verify.command() + "\n) 2>&1\n", NodeScript.STEP_LIMIT, NodeScript.OUTPUT_LIMIT);
            return result.ok() ? Optional.empty() : Optional.of(result.output().strip());
        } catch (NodeException e) {
            return Optional.of(e.why());
        }
    }

    private Reading<Source> tryRead(RootSession session, List<PlannedCheck> checks, Policy policy) {
        try {
            return Reading.known(read(session, checks, policy));
        } catch (NodeException e) {
            return Reading.unknown("%s", Clean.line(e.why(), TextSize.SENTENCE));
        }
    }

    /** A test of one node; returns an error, or empty on success. */
    private interface NodeTest {
        Optional<String> run(Assignment assignment) throws InterruptedException;
    }

    /** Tests all nodes in parallel, because the members of a large cluster share one confirmation window. */
    private static Map<String, Optional<String>> onEach(List<Assignment> nodes, NodeTest test)
            throws InterruptedException {
        List<Optional<String>> all = Parallel.map(PARALLEL, nodes, test::run);
        Map<String, Optional<String>> results = new LinkedHashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            results.put(nodes.get(i).target().name(), all.get(i));
        }
        return results;
    }

    private static Optional<String> onEachNode(
            Check.OfNode<?> check, List<Assignment> nodes, Map<String, Reading<Source>> sources) {
        for (Assignment node : nodes) {
            if (sources.get(node.target().name()) instanceof Reading.Known<Source>(var source)) {
                Optional<String> problem =
                        problem(check, node.target().name(), Evaluator.fixed(check, source, node.policy()));
                if (problem.isPresent()) {
                    return problem;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> onAll(
            Check.OfCluster<?> check, List<Assignment> nodes, Map<String, Reading<Source>> sources) {
        List<Evaluator.Read> members = nodes.stream()
                .map(node -> new Evaluator.Read(
                        node.target().name(),
                        sources.getOrDefault(node.target().name(), Reading.unknown("no data was collected")),
                        node.policy()))
                .toList();
        return problem(
                check,
                "the cluster",
                Evaluator.fixed(check, members, nodes.get(0).policy()));
    }

    private static Optional<String> problem(Check<?> check, String where, Verdict verdict) {
        return switch (verdict) {
            case Verdict.Pass pass -> Optional.empty();
            case Verdict.NotApplicable skip -> Optional.empty();
            case Verdict.Fail(
                    var because,
                    var expected,
                    var actual,
                    var evidence,
                    var severity,
                    var advice,
                    var fix,
                    var identity) ->
                Optional.of("%s still fails on %s: %s"
                        .formatted(check.id(), where, Clean.line(because, TextSize.SENTENCE)));
            case Verdict.Unknown(var because, var evidence, var loads, var causes) ->
                Optional.of("%s could not be evaluated on %s: %s"
                        .formatted(check.id(), where, Clean.line(because, TextSize.SENTENCE)));
        };
    }

    private static Duration longest(List<PlannedCheck> checks) {
        return checks.stream()
                .map(PlannedCheck::settle)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Reads what the checks need. The other members are not read again. */
    static Source read(RootSession session, List<PlannedCheck> checks, Policy policy) throws NodeException {
        return session.collect(checks.stream()
                        .flatMap(planned -> planned.check().probe(policy).commands())
                        .distinct()
                        .toList())
                .among(checks.getFirst().members());
    }
}
