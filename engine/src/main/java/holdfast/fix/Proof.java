package holdfast.fix;

import holdfast.check.Check;
import holdfast.check.Judge;
import holdfast.check.Verdict;
import holdfast.inventory.Assignment;
import holdfast.node.NodeException;
import holdfast.node.Target;
import holdfast.policy.Policy;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.session.RootSession;
import holdfast.session.SideBySide;
import holdfast.text.Clean;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Verifies a change by re-running the checks and logging in again. Always uses new connections, because the session
 * that made the change does not show that access still works.
 */
final class Proof {

    /** The number of cluster members that are queried in parallel. */
    private static final int SIDE_BY_SIDE = 16;

    private static final Duration LOOK_AGAIN = Duration.ofSeconds(2);

    private final Logins logins;
    private final Health health;
    private final Duration confirm;

    /**
     * Creates a verifier.
     *
     * @param confirm how long the node waits for confirmation before it rolls back
     */
    Proof(Logins logins, Health health, Duration confirm) {
        this.health = health;
        this.logins = logins;
        this.confirm = confirm;
    }

    /**
     * Verifies a change, or throws a {@link Setback} with the reason.
     *
     * @param healthy what worked before the change
     */
    void prove(Attempt attempt, List<Health.Baseline> healthy) throws Setback, InterruptedException, NodeException {
        TargetPlan plan = attempt.plan;
        List<PlannedCheck> guarded =
                plan.checks().stream().filter(PlannedCheck::guarded).toList();
        List<PlannedCheck> others =
                plan.checks().stream().filter(check -> !check.guarded()).toList();
        if (plan.guarded()) {
            // Wait for the change to take effect: a login before the rules are active verifies nothing.
            lookAgain(attempt, guarded);
            if (guarded.isEmpty()) {
                takesEffect(attempt);
            }
            logIn(attempt);
            health.after(attempt, healthy);
            Duration settling = longest(others);
            if (!others.isEmpty() && settling.compareTo(attempt.left()) > 0) {
                // Access is verified, so the remaining checks can have a longer window.
                attempt.step("arm the way back again");
                try (RootSession session = logins.open(attempt.target, attempt.answerBy)) {
                    attempt.arm(session, Applier.SETTLING, Applier.CONFIRMING, settling.plus(confirm));
                }
            }
        }
        lookAgain(attempt, others);
        if (!plan.guarded()) {
            attempt.step("log in anew");
            Optional<String> trouble = logins.own(attempt.target, attempt.answerBy);
            if (trouble.isPresent()) {
                throw new Setback(false, true, "a new login failed: " + Clean.line(trouble.get(), 500));
            }
        }
    }

    /**
     * Waits for the change to take effect when no check can detect it, as in an undo. The Proxmox VE firewall reads its
     * files every ten seconds (pve-firewall(8)), and sshd needs a moment.
     */
    private void takesEffect(Attempt attempt) throws Setback, InterruptedException {
        attempt.step("wait until it takes effect");
        boolean live = attempt.plan.files().stream().anyMatch(file -> file.live() || file.onClusterFileSystem());
        long most = Math.max(0, attempt.left().toMillis() / 3);
        Thread.sleep(Math.min(most, live ? 13_000 : 1_000));
    }

    private void logIn(Attempt attempt) throws Setback, InterruptedException {
        attempt.step("log in anew");
        Map<String, Optional<String>> troubles =
                onEach(attempt.plan.verifiedOn(), assignment -> keptOut(assignment, attempt.answerBy));
        Optional<String> trouble =
                troubles.values().stream().flatMap(Optional::stream).findFirst();
        if (trouble.isPresent()) {
            throw new Setback(false, true, trouble.get());
        }
        attempt.hasTime();
    }

    /** Returns an error if this run's user or a break-glass user can no longer log in to the node. */
    private Optional<String> keptOut(Assignment assignment, long until) throws InterruptedException {
        Target target = assignment.target();
        Optional<String> trouble = logins.own(target, until);
        if (trouble.isPresent()) {
            return Optional.of("a new login on %s failed: %s".formatted(target.name(), Clean.line(trouble.get(), 500)));
        }
        for (String user : assignment.policy().sshd().breakGlass()) {
            if (user.equals("root")) {
                continue;
            }
            Optional<String> shut =
                    logins.breakGlass(target, user, target.user().orElse(""), until);
            if (shut.isPresent()) {
                return Optional.of("break-glass user %s can no longer log in to %s: %s"
                        .formatted(user, target.name(), Clean.line(shut.get(), 500)));
            }
        }
        return Optional.empty();
    }

    /** Re-runs the checks over new connections until all pass or time runs out. */
    private void lookAgain(Attempt attempt, List<PlannedCheck> checks) throws Setback, InterruptedException {
        if (checks.isEmpty()) {
            return;
        }
        attempt.step("check again");
        Optional<String> trouble = stillFailing(attempt, checks);
        // Count from the first response, which may have been slow.
        long settled = System.nanoTime() + longest(checks).toNanos();
        while (trouble.isPresent()) {
            if (System.nanoTime() > settled || attempt.left().compareTo(Attempt.MARGIN) < 0) {
                throw new Setback(false, trouble.get());
            }
            Thread.sleep(LOOK_AGAIN.toMillis());
            trouble = stillFailing(attempt, checks);
        }
    }

    /**
     * Returns a failure that may still clear.
     *
     * @throws Setback if a login fails; it is not retried, because sshd counts failed logins
     */
    private Optional<String> stillFailing(Attempt attempt, List<PlannedCheck> checks)
            throws Setback, InterruptedException {
        Map<String, Reading<Source>> sources = new ConcurrentHashMap<>();
        Attempt.interruptible();
        Map<String, Optional<String>> troubles = onEach(attempt.plan.verifiedOn(), assignment -> {
            String name = assignment.target().name();
            try (RootSession session = logins.open(assignment.target(), attempt.answerBy)) {
                sources.put(name, read(session, commands(checks, assignment.policy())));
                return Optional.empty();
            } catch (NodeException e) {
                return Optional.of("a new login on %s failed: %s".formatted(name, Clean.line(e.why(), 500)));
            }
        });
        Optional<String> shut =
                troubles.values().stream().flatMap(Optional::stream).findFirst();
        if (shut.isPresent()) {
            throw new Setback(false, true, shut.get());
        }
        for (Map.Entry<String, Reading<Source>> source : sources.entrySet()) {
            if (source.getValue() instanceof Reading.Unknown<Source>(var why)) {
                return Optional.of("%s could not be read: %s".formatted(source.getKey(), why));
            }
        }
        for (Check<?> check :
                checks.stream().map(PlannedCheck::check).distinct().toList()) {
            Optional<String> trouble = switch (check) {
                case Check.OfNode<?> ofNode -> onEachNode(ofNode, attempt.plan.verifiedOn(), sources);
                case Check.OfCluster<?> ofCluster -> onAll(ofCluster, attempt.plan.verifiedOn(), sources);
            };
            if (trouble.isPresent()) {
                return trouble;
            }
        }
        return Optional.empty();
    }

    private Reading<Source> read(RootSession session, List<ProbeCommand> commands) {
        try {
            return Reading.known(session.read(commands));
        } catch (NodeException e) {
            return Reading.unknown("%s", Clean.line(e.why(), 500));
        }
    }

    /** A test of one node; returns an error, or empty on success. */
    private interface Question {
        Optional<String> ask(Assignment assignment) throws InterruptedException;
    }

    /** Tests all nodes in parallel, because the members of a large cluster share one confirmation window. */
    private static Map<String, Optional<String>> onEach(List<Assignment> nodes, Question question)
            throws InterruptedException {
        List<Optional<String>> all = SideBySide.map(SIDE_BY_SIDE, nodes, question::ask);
        Map<String, Optional<String>> answers = new LinkedHashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            answers.put(nodes.get(i).target().name(), all.get(i));
        }
        return answers;
    }

    private static Optional<String> onEachNode(
            Check.OfNode<?> check, List<Assignment> nodes, Map<String, Reading<Source>> sources) {
        for (Assignment node : nodes) {
            if (sources.get(node.target().name()) instanceof Reading.Known<Source>(var source)) {
                Optional<String> trouble =
                        trouble(check, node.target().name(), Judge.fixed(check, source, node.policy()));
                if (trouble.isPresent()) {
                    return trouble;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> onAll(
            Check.OfCluster<?> check, List<Assignment> nodes, Map<String, Reading<Source>> sources) {
        List<Judge.Read> members = nodes.stream()
                .map(node -> new Judge.Read(
                        node.target().name(),
                        sources.getOrDefault(node.target().name(), Reading.unknown("no data was collected")),
                        node.policy()))
                .toList();
        return trouble(
                check, "the cluster", Judge.fixed(check, members, nodes.get(0).policy()));
    }

    private static Optional<String> trouble(Check<?> check, String where, Verdict verdict) {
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
                    var whole) ->
                Optional.of("%s still fails on %s: %s".formatted(check.id(), where, Clean.line(because, 500)));
            case Verdict.Unknown(var because, var evidence) ->
                Optional.of(
                        "%s could not be evaluated on %s: %s".formatted(check.id(), where, Clean.line(because, 500)));
        };
    }

    static Duration longest(List<PlannedCheck> checks) {
        return checks.stream()
                .map(PlannedCheck::settle)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Returns the probe commands that the checks need. */
    static List<ProbeCommand> commands(List<PlannedCheck> checks, Policy policy) {
        return checks.stream()
                .flatMap(planned -> planned.check().probe(policy).commands())
                .distinct()
                .toList();
    }
}
