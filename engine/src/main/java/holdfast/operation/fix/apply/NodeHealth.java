package holdfast.operation.fix.apply;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.model.netfilter.Nat;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.operation.fix.login.LoginRound;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.HealthItem;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.node.PasswordLogins;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.SourceReader;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The health check that all guarded changes share. It runs before and after the change on every node that the change affects:
 * what worked before must work afterwards, whatever the change was meant to do.
 */
public final class NodeHealth {

    static final String STEP = "health check";

    private static final String FUNCTIONS = "peer_ssh_text=%s\ndatacenter_text=%s\n%s%s%s"
            .formatted(
                    Shell.quote(MemberLogins.NETWORK_SSH),
                    Shell.quote(SourceReader.code(SourceReader.DATACENTER)),
                    MemberLogins.NETWORK_SSH,
                    PasswordLogins.FUNCTIONS,
                    PmxcfsMount.FUNCTIONS + Nat.FUNCTIONS + ScriptFile.beside(NodeHealth.class, "health.sh"));

    private static final int PARALLEL = 16;
    private static final int ATTEMPTS_BEFORE = 3;
    private static final Duration LIMIT = Duration.ofSeconds(50);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** How long a service that was just reloaded may keep failing. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    /** How long a successful test after one member's change also serves as the baseline of the next member. */
    private static final Duration RECENT = Duration.ofSeconds(30);

    private static final Pattern TIMEOUT = Pattern.compile("(?i)timed out|timeout");

    /** An sshd does this for a moment because of MaxStartups, or always because of hosts.deny or pam_access. */
    private static final Pattern DROPPED =
            Pattern.compile("(?i)kex_exchange_identification|connection (closed|reset) by");

    /** Never retried: sshd and fail2ban count failed logins. */
    private static final Pattern DENIED = Pattern.compile("(?i)permission denied|host key");

    private final Sessions sessions;
    private final Logins logins;

    /** For each cluster, the logins between members that its last change has verified. */
    private final Map<String, MemberResults> verified = new ConcurrentHashMap<>();

    /**
     * The logins between members that worked after a series of confirmed, guarded changes.
     *
     * @param times when each pair of members was tested, as a {@link System#nanoTime} value
     */
    record MemberResults(Map<Set<String>, Long> times) {
        static final MemberResults NONE = new MemberResults(Map.of());

        boolean covers(HealthItem item) {
            return item.memberPair()
                    .map(times::get)
                    .filter(time -> System.nanoTime() - time < RECENT.toNanos())
                    .isPresent();
        }

        MemberResults with(List<Baseline> tested) {
            Map<Set<String>, Long> all = new HashMap<>(times);
            for (Baseline baseline : tested) {
                baseline.working()
                        .forEach(item -> item.memberPair().ifPresent(pair -> all.put(pair, System.nanoTime())));
            }
            return new MemberResults(all);
        }
    }

    NodeHealth(Sessions sessions, Logins logins) {
        this.sessions = sessions;
        this.logins = logins;
    }

    /** What worked on one node before the change. */
    record Baseline(Target node, List<HealthItem> working) {}

    /** An item that does not work. */
    public record Failure(HealthItem item, boolean timedOut, String why) {
        boolean isTransient() {
            return timedOut || DROPPED.matcher(why).find();
        }
    }

    /**
     * Determines what works now, if the change is guarded. A timeout is inconclusive, so it is retried and then stops a
     * fix. It does not stop an undo, which may be what ends the timeouts.
     *
     * @param session a session on the node that makes the change
     */
    List<Baseline> before(Attempt attempt, RootSession session, Consumer<String> notes)
            throws StepFailedException, InterruptedException {
        TargetPlan plan = attempt.plan;
        // Any change discards the cluster's earlier results. Only a guarded change that is confirmed stores them again.
        MemberResults recent = Optional.ofNullable(verified.remove(plan.lane())).orElse(MemberResults.NONE);
        if (!plan.guarded()) {
            return List.of();
        }
        attempt.step(STEP);
        attempt.memberResults = recent;
        List<Tested> all = Parallel.map(PARALLEL, plan.verifiedOn(), member -> {
            Target node = member.target();
            for (int tries = 1; ; tries++) {
                try {
                    if (tries == 1 && node.name().equals(attempt.target.name())) {
                        return baseline(node, session, plan.peers(), plan, recent);
                    }
                    try (RootSession own = logins.open(node, System.nanoTime())) {
                        return baseline(node, own, peers(own), plan, recent);
                    }
                } catch (NodeException e) {
                    // A rejected login is not repeated: sshd and fail2ban count it.
                    if (tries == ATTEMPTS_BEFORE || plan.isUndo() || e.phase() == Phase.AUTHENTICATE) {
                        return unreachable(node, e);
                    }
                    Thread.sleep(PAUSE.toMillis());
                }
            }
        });
        for (Tested tested : all) {
            for (Failure failure : tested.failures()) {
                if (failure.timedOut() && !plan.isUndo()) {
                    throw new StepFailedException(
                            true,
                            "%s could not be tested before the change (%s), so a failure caused by the change would go unnoticed; check the nodes' load and network, then try again"
                                    .formatted(failure.item().what(), failure.why()));
                }
                notes.accept("%s was already failing before the change and will not be verified: %s"
                        .formatted(failure.item().what(), failure.why()));
            }
        }
        return all.stream()
                .map(Tested::baseline)
                .filter(baseline -> !baseline.working().isEmpty())
                .toList();
    }

    private record Tested(Baseline baseline, List<Failure> failures) {}

    private static Tested unreachable(Target node, NodeException problem) {
        HealthItem all = new HealthItem("the health of " + node.name(), List.of());
        return new Tested(
                new Baseline(node, List.of()), List.of(new Failure(all, true, Clean.line(problem.why(), 300))));
    }

    private static Peers peers(RootSession session) throws NodeException {
        Reading<Membership> read = Membership.PROBE.read(
                session.read(Membership.PROBE.commands().distinct().toList()));
        return switch (read) {
            case Reading.Known<Membership>(var membership) -> Peers.of(membership);
            case Reading.Unknown<Membership>(var why) -> throw new NodeException(Phase.PROBE, "%s", why);
        };
    }

    private Tested baseline(Target node, RootSession session, Peers peers, TargetPlan plan, MemberResults recent)
            throws NodeException, InterruptedException {
        List<HealthItem> items = new ArrayList<>(HealthItem.all(
                node.name(), peers, run(session, "discover"), plan.verifiedOn().size() == 1));
        if (PasswordLogins.areTested(plan)) {
            items.addAll(PasswordLogins.items(node.name(), run(session, "discover_passwords")));
        }
        if (plan.isUndo()) {
            // An undo may restore a configuration that denies root's login from the node's own address.
            items.remove(HealthItem.loginToItself(peers));
            // The same applies to a network that the undone run has admitted.
            items.removeIf(item -> item.call().getFirst().equals(HealthItem.THROUGH_NETWORK));
        }
        List<Failure> failures = new ArrayList<>();
        // A recent success only adds an item to those that must work afterward. A failure is never reused.
        List<HealthItem> pending =
                items.stream().filter(item -> !recent.covers(item)).toList();
        for (int attempt = 1; !pending.isEmpty(); attempt++) {
            List<HealthItem> again = new ArrayList<>();
            for (Failure failure : test(node, session, pending)) {
                if (failure.isTransient() && attempt < ATTEMPTS_BEFORE && !plan.isUndo()) {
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
        return new Tested(new Baseline(node, items), failures);
    }

    /** Tests again what worked before, over the logins that were made after the change. */
    void after(Attempt attempt, LoginRound round) throws StepFailedException, InterruptedException {
        attempt.step(STEP);
        for (Optional<String> broken :
                Parallel.map(PARALLEL, attempt.healthy, before -> broken(before, attempt, round))) {
            if (broken.isPresent()) {
                throw new StepFailedException(false, true, STEP + ": " + broken.get());
            }
        }
        attempt.requireTimeLeft();
        attempt.memberResults = attempt.memberResults.with(attempt.healthy);
    }

    /** Stores the logins that this change has verified, for the next member's baseline. */
    void confirmed(Attempt attempt) {
        verified.put(attempt.plan.lane(), attempt.memberResults);
    }

    private Optional<String> broken(Baseline before, Attempt attempt, LoginRound round) throws InterruptedException {
        try {
            List<Failure> failures = settled(before, attempt.plan, round.on(before.node()), attempt.connectDeadline);
            return failures.stream()
                    .findFirst()
                    .map(failure ->
                            "%s no longer works: %s".formatted(failure.item().what(), failure.why()));
        } catch (NodeException e) {
            return Optional.of(
                    "%s could not be checked: %s".formatted(before.node().name(), Clean.line(e.why(), 300)));
        }
    }

    /**
     * Tests a baseline again, and repeats the tests that may recover.
     *
     * @param until the deadline, as a {@link System#nanoTime} value
     */
    List<Failure> settled(Baseline before, TargetPlan plan, RootSession session, long until)
            throws NodeException, InterruptedException {
        long settled = System.nanoTime() + SETTLE.toNanos();
        List<Failure> failures = unexpected(test(before.node(), session, before.working()), plan);
        while (!failures.isEmpty()
                && System.nanoTime() - until < 0
                && failures.stream().allMatch(failure -> mayRecover(failure, settled))) {
            Thread.sleep(PAUSE.toMillis());
            List<HealthItem> again = failures.stream().map(Failure::item).toList();
            failures = unexpected(test(before.node(), session, again), plan);
        }
        return failures;
    }

    /**
     * A member reloads the certificates of the others at most once a minute (PVE::CertCache), so it rejects a new one until then.
     * That the node serves the certificate which the member will load is tested by the requests to its own pveproxy.
     */
    private static List<Failure> unexpected(List<Failure> failures, TargetPlan plan) {
        boolean newCertificate =
                plan.files().stream().anyMatch(file -> file.path().endsWith("-ssl.pem"));
        return failures.stream()
                .filter(failure ->
                        !(newCertificate && failure.why().matches("HTTP/1.1 596 .*certificate verify failed.*")))
                .toList();
    }

    private static boolean mayRecover(Failure failure, long settled) {
        return failure.timedOut()
                || Logins.isUnreachable(failure.why())
                || (!DENIED.matcher(failure.why()).find() && System.nanoTime() - settled < 0);
    }

    private List<Failure> test(Target node, RootSession session, List<HealthItem> items) throws NodeException {
        List<Failure> failures = new ArrayList<>();
        List<HealthItem> onNode = new ArrayList<>();
        for (HealthItem item : items) {
            if (item.call().getFirst().equals(HealthItem.FROM_CONTROLLER)) {
                fromController(node, item).ifPresent(failures::add);
            } else {
                onNode.add(item);
            }
        }
        if (!onNode.isEmpty()) {
            failures.addAll(failures(onNode, run(session, script(onNode))));
        }
        return failures;
    }

    private static String script(List<HealthItem> items) {
        StringBuilder first = new StringBuilder();
        StringBuilder withTicket = new StringBuilder();
        for (int i = 0; i < items.size(); i++) {
            List<String> call = items.get(i).call();
            (call.getFirst().equals("test_proxy") ? withTicket : first)
                    .append(call.stream().map(Shell::quote).collect(Collectors.joining(" ", "start " + i + " ", "\n")));
        }
        return "begin\n" + first + (withTicket.isEmpty() ? "" : "make_ticket\n" + withTicket) + "finish";
    }

    private static String run(RootSession session, String calls) throws NodeException {
        RootSession.ScriptResult result = session.query(FUNCTIONS + calls, LIMIT, NodeScript.OUTPUT_LIMIT);
        if (!result.ok()) {
            throw new NodeException(
                    Phase.PROBE,
                    "the health check did not run: %s",
                    Clean.line(result.output().strip(), 200));
        }
        return result.output();
    }

    /** The items that did not report success. One without a result counts as timed out. */
    public static List<Failure> failures(List<HealthItem> items, String output) {
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            String[] result = (NodeScript.value(output, "result " + i).orElse("124") + " ").split(" ", 2);
            String why = Clean.line(result[1].strip(), 300);
            if (result[0].matches("124|137")) {
                failures.add(new Failure(items.get(i), true, "timed out"));
            } else if (!result[0].equals("0")) {
                failures.add(new Failure(
                        items.get(i),
                        TIMEOUT.matcher(why).find(),
                        why.isEmpty() ? "exit status " + Clean.line(result[0], 5) : why));
            }
        }
        return failures;
    }

    /** A key exchange without a login. Where ports are translated on the route to the node, its other ports are not tried. */
    private Optional<Failure> fromController(Target node, HealthItem item) {
        Optional<HostKeyScanner> scanner = sessions.connector().scanner();
        try {
            if (scanner.isEmpty()
                    || !item.call()
                            .get(1)
                            .equals(Integer.toString(scanner.get()
                                    .endpoint(node, OptionalInt.empty())
                                    .port()))) {
                return Optional.of(
                        new Failure(item, false, "this machine does not connect to the node's ports directly"));
            }
            scanner.get()
                    .scanKeys(
                            node.onPort(Integer.parseInt(item.call().get(2))),
                            OptionalInt.empty(),
                            List.of(HostKey.TYPES.getFirst()),
                            phase -> {});
            return Optional.empty();
        } catch (NodeException e) {
            return Optional.of(new Failure(item, false, Clean.line(e.why(), 300)));
        }
    }
}
