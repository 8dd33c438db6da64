package holdfast.operation.fix.apply;

import holdfast.model.policy.Policy;
import holdfast.model.service.LoadFault;
import holdfast.operation.fix.guard.ReloadGuard;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.ApiState;
import holdfast.operation.fix.node.HealthItem;
import holdfast.operation.fix.node.HealthTester;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Outcome;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Service;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Verifies after a rollback that the logins and the API work as before. Restored files alone do not show that. */
final class RollbackVerifier {

    /** The firewall reads its files every ten seconds, and pveproxy replaces its workers one by one. */
    private static final Duration SETTLE = Duration.ofSeconds(30);

    private static final String AWAIT_WORKERS = ScriptFile.beside(RollbackVerifier.class, "await-workers.sh");

    private final Logins logins;
    private final NodeHealth health;
    private final Attempt attempt;
    private final RootSession session;
    private final List<Service> reloaded;
    private final List<String> losses = new ArrayList<>();
    private final Set<String> repair = new LinkedHashSet<>();

    /**
     * Creates the verifier for one rollback.
     *
     * @param session the session that ran the rollback, which may be the last access to the node
     */
    RollbackVerifier(Logins logins, NodeHealth health, Attempt attempt, RootSession session) {
        this.logins = logins;
        this.health = health;
        this.attempt = attempt;
        this.session = session;
        this.reloaded = ReloadGuard.services(attempt.plan);
    }

    /** Returns what worked before the change and does not work now. */
    Optional<Outcome.LostAccess> lostAccess() throws NodeException, InterruptedException {
        long until = deadline();
        try (LoginRound round = new LoginRound(logins, () -> until)) {
            RootSession working = logIn(round, attempt.target).orElse(session);
            verifyBreakGlass();
            verifyApi(working);
            for (NodeHealth.Baseline before : attempt.healthy) {
                if (before.node().name().equals(attempt.target.name())) {
                    verifyOtherClients(before, working);
                } else {
                    logIn(round, before.node());
                }
            }
        } catch (NodeException e) {
            if (losses.isEmpty()) {
                throw e;
            }
        }
        return losses.isEmpty() ? Optional.empty() : Optional.of(new Outcome.LostAccess(losses, List.copyOf(repair)));
    }

    private long deadline() {
        return System.nanoTime() + session.scaled(SETTLE).toNanos();
    }

    private Optional<RootSession> logIn(LoginRound round, Target node) throws NodeException, InterruptedException {
        try {
            RootSession opened = round.on(node);
            Logins.requireRoot(opened);
            return Optional.of(opened);
        } catch (NodeException e) {
            String loss =
                    "the SSH login on %s no longer works (%s)".formatted(node.name(), ChangeVerifier.loginError(e));
            if (node.name().equals(attempt.target.name())) {
                lose(loss, Service.SSHD);
            } else {
                losses.add(loss);
                repair.add("on %s, check that it has quorum, without which it keeps the changed files: pvecm status"
                        .formatted(node.name()));
            }
            return Optional.empty();
        }
    }

    private void verifyBreakGlass() throws NodeException, InterruptedException {
        for (String user : attempt.breakGlass) {
            // Further failed logins could get this machine banned.
            if (losses.isEmpty()
                    && logins.breakGlass(attempt.target, user, session.login().user(), deadline())
                            .isPresent()) {
                lose(
                        "the break-glass user %s can no longer log in to %s".formatted(user, attempt.target.name()),
                        Service.SSHD);
            }
        }
    }

    private void verifyApi(RootSession working) throws NodeException, InterruptedException {
        ApiState before = attempt.api;
        if (before.works() && reloaded.contains(Service.PVEPROXY)) {
            working.query(AWAIT_WORKERS, NodeScript.STEP_LIMIT, NodeScript.OUTPUT_LIMIT);
        }
        Policy policy = attempt.plan.executor().policy();
        long deadline = deadline();
        while (before.works()
                && ApiState.read(working, policy, before.toController().orElse(false))
                        .isWorseThan(before)) {
            if (System.nanoTime() - deadline > 0) {
                lose(
                        "the API and web interface of %s no longer respond".formatted(attempt.target.name()),
                        Service.PVEPROXY);
                return;
            }
            Thread.sleep(2000);
        }
    }

    /** The members' logins need /etc/pve, whose absence is the reason for the rollback already. */
    private void verifyOtherClients(NodeHealth.Baseline before, RootSession working)
            throws NodeException, InterruptedException {
        if (!losses.isEmpty() || StoppedPmxcfs.find(attempt.plan, working).isPresent()) {
            return;
        }
        for (Service service : reloaded) {
            List<HealthItem> items = before.working().stream()
                    .filter(item -> item.needs(service))
                    .toList();
            for (HealthTester.Failure failure : health.retestUntilSettled(
                    new NodeHealth.Baseline(before.node(), items), attempt.plan, working, deadline())) {
                lose(failure.item().what() + " no longer works", service);
            }
        }
    }

    /** Adds a loss and its repair. If the old session is gone too, the network may be the cause, and this throws. */
    private void lose(String loss, Service service) throws NodeException {
        boolean isUnmounted = StoppedPmxcfs.isUnmounted(attempt.plan, session);
        List<LoadFault> faults = new ReloadGuard(attempt.plan, session).loaded(service);
        losses.add(loss);
        if (isUnmounted) {
            repair.add("mount /etc/pve again: systemctl start pve-cluster");
            return;
        }
        repair.addAll(LoadFault.corrections(faults));
        if (faults.isEmpty()) {
            repair.add(
                    "look for the cause in the firewall rules and in the log:  journalctl -n 30 -u " + service.unit());
        }
        repair.add("then restart the service: systemctl restart "
                + (service == Service.SSHD ? "ssh" : "pveproxy spiceproxy"));
    }
}
