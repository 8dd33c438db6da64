package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.HealthItem;
import holdfast.operation.fix.node.HealthTester;
import holdfast.operation.fix.node.HealthTester.Failure;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The health check that all guarded changes share. It runs before and after the change on every node that the change affects:
 * what worked before must work afterwards, whatever the change was meant to do.
 *
 * <p>A recent success can stand in for a test before the change, and never for one after it. An item that breaks for
 * another reason in between therefore causes a rollback.
 */
final class NodeHealth implements AutoCloseable {

    static final String STEP = "health check";

    private static final String ALREADY_FAILING =
            "%s was already failing before the change and will not be verified: %s";

    private static final int PARALLEL = 16;
    private static final int ATTEMPTS_BEFORE = 3;
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** How long a service that was just reloaded may keep failing. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final Sessions sessions;
    private final Logins logins;
    private final PeerSessions peerSessions;

    private final Map<LaneAndAuthority, ReadAhead> byCluster = new HashMap<>();

    /** Takes the changes of the run. */
    NodeHealth(Sessions sessions, Logins logins, List<TargetPlan> changes) {
        this.sessions = sessions;
        this.logins = logins;
        this.peerSessions = new PeerSessions(logins, changes);
        changes.stream()
                .collect(Collectors.groupingBy(LaneAndAuthority::of))
                .forEach((cluster, own) -> byCluster.put(cluster, new ReadAhead(sessions, logins, own)));
    }

    @Override
    public void close() {
        peerSessions.close();
    }

    /** Takes a host that the run must no longer log in to. */
    void exclude(String host) {
        peerSessions.exclude(host);
        byCluster.values().forEach(cluster -> cluster.exclude(host));
    }

    /** Takes a change that will not be tried. */
    void skipped(TargetPlan plan) {
        peerSessions.ended(plan);
    }

    private HealthTester tester(Target node, RootSession session, TargetPlan plan) {
        return new HealthTester(sessions, node, session, peerSessions.around(plan));
    }

    private ReadAhead readAhead(TargetPlan plan) {
        return Objects.requireNonNull(byCluster.get(LaneAndAuthority.of(plan)));
    }

    /** Takes the members that the quorum check has just logged in to, so that the health check need not. */
    void loggedIn(TargetPlan plan, Set<String> members, long started) {
        readAhead(plan).successes().addLogins(plan.peers().name(), members, started);
    }

    /** What worked on one node before the change. */
    record Baseline(Target node, List<HealthItem> working) {}

    /**
     * Determines what works now, if the change is guarded. A timeout is inconclusive, so it is retried and then stops a
     * fix. It does not stop an undo, which may be what ends the timeouts.
     *
     * @param session a session on the node that makes the change
     */
    List<Baseline> before(Attempt attempt, RootSession session, Consumer<String> notes)
            throws StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        if (!plan.guarded()) {
            return List.of();
        }
        attempt.step(STEP);
        peerSessions.logInToPeers(plan, session);
        readAhead(plan).run(plan, session, peerSessions.around(plan));
        List<Tested> all =
                Parallel.map(PARALLEL, plan.verifiedOn(), member -> testBefore(member.target(), attempt, session));
        for (Tested tested : all) {
            if (tested.error().isPresent()) {
                String what = "the health of " + tested.baseline().node().name();
                if (!plan.isUndo()) {
                    throw untested(what, tested.error().get());
                }
                notes.accept(ALREADY_FAILING.formatted(what, tested.error().get()));
            }
            for (Failure failure : tested.failures()) {
                if (failure.timedOut() && !plan.isUndo()) {
                    throw untested(failure.item().what(), failure.why());
                }
                notes.accept(ALREADY_FAILING.formatted(failure.item().what(), failure.why()));
            }
        }
        return all.stream()
                .map(Tested::baseline)
                .filter(baseline -> !baseline.working().isEmpty())
                .toList();
    }

    /**
     * One node before the change.
     *
     * @param error why no test could run there
     */
    private record Tested(Baseline baseline, List<Failure> failures, Optional<String> error) {}

    private static StepFailedException untested(String what, String why) {
        return new StepFailedException(
                /* refused= */ true,
                "%s could not be tested before the change (%s), so a failure caused by the change would go unnoticed; check the nodes' load and network, then try again"
                        .formatted(what, why));
    }

    /** Uses the open session for the first try on the node that makes the change, and otherwise a new login. */
    private Tested testBefore(Target node, Attempt attempt, RootSession open) throws InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                if (tries == 1 && node.name().equals(attempt.target.name())) {
                    return baseline(tester(node, open, attempt.plan), attempt.plan.peers(), attempt);
                }
                try (RootSession own = logins.open(node, System.nanoTime())) {
                    return baseline(tester(node, own, attempt.plan), peers(own), attempt);
                }
            } catch (NodeException e) {
                // A rejected login is not repeated: sshd and fail2ban count it.
                if (tries == ATTEMPTS_BEFORE || attempt.plan.isUndo() || e.phase() == Phase.AUTHENTICATE) {
                    return new Tested(
                            new Baseline(node, List.of()), List.of(), Optional.of(Clean.line(e.why(), TextSize.VALUE)));
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    private static Peers peers(RootSession session) throws NodeException {
        return switch (Peers.membership(session)) {
            case Reading.Known<Membership>(var membership) -> Peers.of(membership);
            case Reading.Unknown<Membership>(var why) -> throw new NodeException(Phase.PROBE, "%s", why);
        };
    }

    private Tested baseline(HealthTester tester, Peers peers, Attempt attempt)
            throws NodeException, InterruptedException {
        List<HealthItem> items = tester.discover(peers, attempt.plan);
        List<Failure> failures = new ArrayList<>();
        RecentSuccesses recent = readAhead(attempt.plan).successes();
        List<HealthItem> pending = items.stream()
                .filter(item -> !recent.covers(tester.node().name(), item, System.nanoTime()))
                .toList();
        for (int tries = 1; !pending.isEmpty(); tries++) {
            List<HealthItem> again = new ArrayList<>();
            for (Failure failure : tester.test(pending)) {
                if (failure.isTransient() && tries < ATTEMPTS_BEFORE && !attempt.plan.isUndo()) {
                    again.add(failure.item());
                } else {
                    failures.add(failure);
                }
            }
            pending = again;
            if (!pending.isEmpty()) {
                Thread.sleep(PAUSE.toMillis());
            }
        }
        failures.forEach(failure -> items.remove(failure.item()));
        return new Tested(new Baseline(tester.node(), items), failures, Optional.empty());
    }

    /** Tests again what worked before, over the logins that were made after the change. */
    void after(Attempt attempt, LoginRound round) throws StepFailedException, InterruptedException {
        attempt.step(STEP);
        long started = System.nanoTime();
        for (Optional<String> broken :
                Parallel.map(PARALLEL, attempt.healthy, before -> broken(before, attempt, round))) {
            if (broken.isPresent()) {
                throw new StepFailedException(/* refused= */ false, /* certain= */ true, STEP + ": " + broken.get());
            }
        }
        attempt.requireTimeLeft();
        RecentSuccesses recent = readAhead(attempt.plan).successes();
        attempt.healthy.forEach(tested -> recent.add(tested.node().name(), tested.working(), started));
    }

    /** Ends a turn. The successes serve the next one only after a confirmed change whose effect on the health was tested. */
    void ended(TargetPlan plan, boolean isConfirmed) {
        peerSessions.ended(plan);
        if (!isConfirmed) {
            readAhead(plan).stop();
        } else if (!plan.guarded() || plan.leftBy().isPresent() || replacesCertificate(plan)) {
            readAhead(plan).discard();
        }
    }

    private static boolean replacesCertificate(TargetPlan plan) {
        return plan.files().stream().anyMatch(file -> file.path().endsWith("-ssl.pem"));
    }

    private Optional<String> broken(Baseline before, Attempt attempt, LoginRound round) throws InterruptedException {
        try {
            List<Failure> failures =
                    retestUntilSettled(before, attempt.plan, round.on(before.node()), attempt.connectDeadline);
            return failures.stream()
                    .findFirst()
                    .map(failure ->
                            "%s no longer works: %s".formatted(failure.item().what(), failure.why()));
        } catch (NodeException e) {
            return Optional.of(
                    "%s could not be checked: %s".formatted(before.node().name(), Clean.line(e.why(), TextSize.VALUE)));
        }
    }

    /**
     * Tests a baseline again, and repeats the tests that may recover.
     *
     * @param until the deadline, as a {@link System#nanoTime} value
     */
    List<Failure> retestUntilSettled(Baseline before, TargetPlan plan, RootSession session, long until)
            throws NodeException, InterruptedException {
        HealthTester tester = tester(before.node(), session, plan);
        long settleDeadline = System.nanoTime() + SETTLE.toNanos();
        List<Failure> failures = unexpected(tester.test(before.working()), plan);
        while (!failures.isEmpty()
                && System.nanoTime() - until < 0
                && failures.stream().allMatch(failure -> mayRecover(failure, settleDeadline))) {
            Thread.sleep(PAUSE.toMillis());
            List<HealthItem> again = failures.stream().map(Failure::item).toList();
            failures = unexpected(tester.test(again), plan);
        }
        return failures;
    }

    /**
     * A member reloads the certificates of the others at most once a minute (PVE::CertCache), so it rejects a new one until then.
     * The request to the node's own pveproxy already tests the new certificate.
     */
    private static List<Failure> unexpected(List<Failure> failures, TargetPlan plan) {
        boolean newCertificate = replacesCertificate(plan);
        return failures.stream()
                .filter(failure ->
                        !(newCertificate && failure.why().matches("HTTP/1.1 596 .*certificate verify failed.*")))
                .toList();
    }

    private static boolean mayRecover(Failure failure, long settleDeadline) {
        boolean isSettling = System.nanoTime() - settleDeadline < 0;
        return failure.timedOut() || Logins.isUnreachable(failure.why()) || (isSettling && !failure.isDenied());
    }
}
