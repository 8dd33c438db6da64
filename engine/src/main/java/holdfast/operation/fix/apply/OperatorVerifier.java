package holdfast.operation.fix.apply;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.AccessPath;
import holdfast.operation.fix.guard.AccessPart;
import holdfast.operation.fix.guard.OutsideLogins;
import holdfast.operation.fix.guard.OutsideLogins.Expected;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.operator.AcceptedLogin;
import holdfast.operation.operator.AdminLogins;
import holdfast.operation.operator.LocalRun;
import holdfast.operation.operator.LoginWatch;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Verifies the operator's access before a change is confirmed, if holdfast runs on a node. */
public final class OperatorVerifier {
    public static final OperatorVerifier NONE = new OperatorVerifier(OutsideLogins.NONE, Optional.empty());

    private static final String UNTESTED = "no login from outside the cluster was tested";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The end of the timer is reserved for the confirmation, or for a rollback that the controller can report. */
    private static final Duration RESERVE = Duration.ofSeconds(5);

    private final OutsideLogins outside;
    private final Optional<Dialog> dialog;

    /** What the operator has verified, by cluster. */
    private final Map<String, Set<AccessPart>> verified = new ConcurrentHashMap<>();

    /**
     * The operator at a terminal.
     *
     * @param window how long the node waits for the new login
     * @param account the operator's choice among {@link OutsideLogins#accountsToChooseFrom}
     */
    public record Dialog(Duration window, Optional<String> account, Listener listener) {}

    /** Shows the request for a new login. Called from multiple threads. */
    public interface Listener {
        void requested(Request request);

        /**
         * Called once for each other login.
         *
         * @param hasCredential whether only its address is not the requested one
         */
        void ignored(AcceptedLogin login, boolean hasCredential);
    }

    /**
     * A request to log in to a node.
     *
     * @param isForFirewall whether the change concerns only the firewall
     * @param logins any of these is enough
     * @param source the address from which the login must come, if there is one
     */
    public record Request(
            String node,
            boolean isForFirewall,
            Cidr address,
            int port,
            List<AccessPath> logins,
            Optional<Cidr> source,
            Duration window) {}

    /** Without a dialog, only sshd's settings are examined. */
    public OperatorVerifier(OutsideLogins outside, Optional<Dialog> dialog) {
        this.outside = outside;
        this.dialog = dialog;
    }

    /** Whether the change needs more than holdfast's own logins. */
    boolean concerns(TargetPlan plan) {
        return outside.of(plan).isPresent() && !outside.isConsoleOnly();
    }

    /** Returns how long the node may have to wait for the operator's login. */
    Duration longestWait(TargetPlan plan) {
        return dialog.filter(_ -> concerns(plan)).map(Dialog::window).orElse(Duration.ZERO);
    }

    /** Returns a remark for the outcome of a change, or throws with the reason for its rollback. */
    Optional<String> verify(Attempt attempt, LoginRound round)
            throws StepFailedException, NodeException, InterruptedException {
        Optional<Expected> found = outside.of(attempt.plan);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        if (outside.isConsoleOnly()) {
            return Optional.of(UNTESTED);
        }
        Expected expected = found.get();
        LocalRun run = outside.run().orElseThrow();
        Set<AccessPart> done = verified.computeIfAbsent(attempt.plan.lane(), lane -> EnumSet.noneOf(AccessPart.class));
        // A test of one member's own rules says nothing about those of the cluster.
        boolean changesClusterFirewall =
                attempt.plan.stage() == Stage.CLUSTER && expected.parts().contains(AccessPart.FIREWALL);
        boolean isVerified = done.containsAll(expected.parts()) && !changesClusterFirewall;
        boolean canAsk =
                dialog.isPresent() && !expected.logins().isEmpty() && AccessPart.needTestLogin(expected.parts());
        RootSession session = round.on(attempt.target);
        if (expected.keepsLogin() && !expected.parts().equals(Set.of(AccessPart.FIREWALL))) {
            requireLoginSettings(attempt, run, session);
        }
        if (isVerified || !canAsk) {
            return isVerified ? Optional.empty() : Optional.of(UNTESTED);
        }
        AcceptedLogin login = await(attempt, run, session, request(attempt, run, expected));
        done.addAll(expected.parts());
        // The login is one that the rest of the plan leaves.
        done.add(AccessPart.KEYS);
        return Optional.of("you logged in " + login.describe());
    }

    /** The plan's forecast knows neither the settings for a new account, nor the effect of a custom check. */
    private static void requireLoginSettings(Attempt attempt, LocalRun run, RootSession session)
            throws StepFailedException, NodeException {
        attempt.step("verify the administrators' logins");
        switch (AdminLogins.read(run, run.node(attempt.target.name()).assignment(), session)) {
            case Reading.Unknown<AdminLogins>(var why) ->
                throw new StepFailedException(false, "sshd's new settings could not be read: " + why);
            case Reading.Known<AdminLogins>(var logins) -> {
                if (logins.counted(attempt.plan.isUndo()).isEmpty()) {
                    throw new StepFailedException(
                            false,
                            true,
                            "sshd would accept no administrator's login from %s; review its Match blocks, AllowUsers and AllowGroups"
                                    .formatted(Cidr.list(logins.sources())));
                }
            }
        }
    }

    private Request request(Attempt attempt, LocalRun run, Expected expected) {
        Dialog terminal = dialog.orElseThrow();
        List<AccessPath> chosen = expected.logins().stream()
                .filter(login -> terminal.account().equals(Optional.of(login.user())))
                .toList();
        List<AccessPath> logins = chosen.isEmpty() ? expected.logins() : chosen;
        LocalRun.Node node = run.node(attempt.target.name());
        return new Request(
                attempt.target.name(),
                expected.parts().equals(Set.of(AccessPart.FIREWALL)),
                run.addressForOperator(attempt.target.name()),
                node.own().map(LocalRun.OwnLogin::port).orElse(22),
                logins,
                run.session().requiredSource(logins, node.assignment().policy()),
                terminal.window());
    }

    private AcceptedLogin await(Attempt attempt, LocalRun run, RootSession session, Request request)
            throws StepFailedException, NodeException, InterruptedException {
        attempt.step("prepare the test login");
        Optional<LoginWatch> watch = LoginWatch.start(session);
        if (watch.isEmpty()) {
            throw new StepFailedException(
                    false,
                    true,
                    "sshd logs no login to the journal, so yours cannot be verified; set 'LogLevel INFO' for sshd, then try again");
        }
        attempt.rearm(session, request.window());
        Listener listener = dialog.orElseThrow().listener();
        listener.requested(request);
        attempt.step("wait for your new login");
        Set<String> reported = new HashSet<>();
        while (attempt.left().compareTo(RESERVE) > 0) {
            for (AcceptedLogin login : watch.get().logins()) {
                boolean hasCredential = hasRequestedCredential(login.path(), request);
                boolean isOutside = !run.isInside(login.source());
                boolean isFromOperator = isOutside
                        && request.source()
                                .map(source -> source.covers(login.source()))
                                .orElse(true);
                if (hasCredential && isFromOperator) {
                    return login;
                }
                // The members and holdfast log in all the time.
                if ((isOutside || hasCredential) && reported.add(login.describe())) {
                    listener.ignored(login, hasCredential);
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        throw new StepFailedException(
                false, true, "you did not log in again from outside the cluster before the rollback timer expired");
    }

    /** Any key of an account can be a certificate, or come from a command. */
    private static boolean hasRequestedCredential(AccessPath login, Request request) {
        boolean mayBeExternalKey = login.method().startsWith("SHA256:")
                && request.logins().contains(AccessPath.login(login.user(), AccessPath.KEY));
        return request.logins().contains(login) || mayBeExternalKey;
    }
}
