package holdfast.operation.fix.node;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.Nat;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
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
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Finds the {@link HealthItem}s of one node, and tests them once.
 *
 * @param onPeers the open sessions on other members, by their names in the cluster. The test of a login from such a
 *     member starts there, which saves the login to it
 */
public record HealthTester(Sessions sessions, Target node, RootSession session, Map<String, RootSession> onPeers) {

    private static final String FUNCTIONS = "peer_ssh_text=%s\nnetworks_text=%s\n%s%s%s"
            .formatted(
                    Shell.quote(MemberLogins.NETWORK_SSH),
                    Shell.quote(
                            PerlScript.beside(HealthTester.class, "networks.pl").text()),
                    MemberLogins.NETWORK_SSH,
                    PasswordLogins.FUNCTIONS,
                    PmxcfsMount.FUNCTIONS + Nat.FUNCTIONS + ScriptFile.beside(HealthTester.class, "health.sh"));

    private static final Duration LIMIT = Duration.ofSeconds(50);

    /** A little more than {@code peer_ssh} allows. A session on a peer that hangs must leave time to test through the node. */
    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(17);

    private static final Pattern TIMEOUT = Pattern.compile("(?i)timed out|timeout");

    /** An sshd does this for a moment because of MaxStartups, or always because of hosts.deny or pam_access. */
    private static final Pattern DROPPED =
            Pattern.compile("(?i)kex_exchange_identification|connection (closed|reset) by");

    /** Never retried: sshd and fail2ban count failed logins. */
    private static final Pattern DENIED = Pattern.compile("(?i)permission denied|host key");

    private record Result(
            @FieldSyntax(".*") String status,
            @FieldSyntax(".*") String message) {}

    /** An item that does not work. */
    public record Failure(HealthItem item, boolean timedOut, String why) {
        public boolean isTransient() {
            return timedOut || DROPPED.matcher(why).find();
        }

        public boolean isDenied() {
            return DENIED.matcher(why).find();
        }
    }

    public HealthTester(Sessions sessions, Target node, RootSession session) {
        this(sessions, node, session, Map.of());
    }

    /** Returns the items that the plan could break on this node. */
    public List<HealthItem> discover(Peers peers, TargetPlan plan) throws NodeException {
        boolean isOnlyNode = plan.verifiedOn().size() == 1;
        List<HealthItem> items = new ArrayList<>();
        for (HealthItem item : HealthItem.all(node.name(), peers, run("discover"), isOnlyNode)) {
            boolean isSeparable =
                    item.method() == HealthItem.Method.SSH_BOTH_DIRECTIONS && onPeers.containsKey(item.to());
            items.addAll(isSeparable ? item.directions() : List.of(item));
        }
        if (isOnlyNode && plan.onlyConfiguresSshd()) {
            items.removeIf(HealthItem::isOutgoingLogin);
        }
        if (PasswordLogins.areTested(plan)) {
            items.addAll(PasswordLogins.items(node.name(), run("discover_passwords")));
        }
        if (plan.isUndo()) {
            // An undo may restore a configuration that denies root's login from the node's own address.
            items.remove(HealthItem.loginToItself(peers));
            // The same applies to a network that the undone run has admitted.
            items.removeIf(item -> item.method() == HealthItem.Method.NETWORK);
        }
        return items;
    }

    /** Returns the node's items without passwords, and with only its own direction of the tests between members. */
    public List<HealthItem> discoverOutgoing(Peers peers) throws NodeException {
        return HealthItem.all(node.name(), peers, run("discover"), /* bothDirections= */ false);
    }

    /** Returns the items that do not work. */
    public List<Failure> test(List<HealthItem> items) throws NodeException, InterruptedException {
        Map<String, List<HealthItem>> byPeer = new HashMap<>();
        List<HealthItem> own = new ArrayList<>();
        for (HealthItem item : items) {
            item.onPeer()
                    .map(HealthItem.OnPeer::peer)
                    .filter(onPeers::containsKey)
                    .map(peer -> byPeer.computeIfAbsent(peer, _ -> new ArrayList<>()))
                    .orElse(own)
                    .add(item);
        }
        List<Map.Entry<String, List<HealthItem>>> tests = List.copyOf(byPeer.entrySet());
        List<Optional<List<Failure>>> results =
                Parallel.map(tests.size(), tests, test -> testOnPeer(test.getKey(), test.getValue()));
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < tests.size(); i++) {
            List<HealthItem> logins = tests.get(i).getValue();
            results.get(i).ifPresentOrElse(failures::addAll, () -> own.addAll(logins));
        }
        failures.addAll(testOnNode(own));
        return failures;
    }

    /** Returns empty if the session on that member has failed. The logins must then be tested through the node. */
    private Optional<List<Failure>> testOnPeer(String peer, List<HealthItem> logins) {
        RootSession onPeer = Objects.requireNonNull(onPeers.get(peer));
        List<HealthItem> fromThere =
                logins.stream().map(item -> item.onPeer().orElseThrow().item()).toList();
        // A test through a network logs in twice.
        int loginsInSequence = fromThere.stream().anyMatch(item -> item.method() == HealthItem.Method.NETWORK) ? 2 : 1;
        try {
            return Optional.of(
                    failures(logins, run(onPeer, script(fromThere), LOGIN_LIMIT.multipliedBy(loginsInSequence))));
        } catch (NodeException _) {
            // The next test fails at once, instead of waiting for this session again.
            onPeer.close();
            return Optional.empty();
        }
    }

    private List<Failure> testOnNode(List<HealthItem> items) throws NodeException {
        List<Failure> failures = new ArrayList<>();
        List<HealthItem> onNode = new ArrayList<>();
        for (HealthItem item : items) {
            if (item.method() == HealthItem.Method.FROM_CONTROLLER) {
                fromController(item).ifPresent(failures::add);
            } else {
                onNode.add(item);
            }
        }
        if (!onNode.isEmpty()) {
            failures.addAll(failures(onNode, run(script(onNode))));
        }
        return failures;
    }

    /** All tests run at the same time. Those of the API start last, because they wait for a ticket. */
    private static String script(List<HealthItem> items) {
        StringBuilder first = new StringBuilder();
        StringBuilder withTicket = new StringBuilder();
        for (int i = 0; i < items.size(); i++) {
            HealthItem item = items.get(i);
            StringBuilder part = item.method() == HealthItem.Method.PROXY ? withTicket : first;
            part.append("start %d %s".formatted(i, Shell.quote(item.method().function())));
            item.arguments().forEach(argument -> part.append(' ').append(Shell.quote(argument)));
            part.append('\n');
        }
        return "begin\n" + first + (withTicket.isEmpty() ? "" : "make_ticket\n" + withTicket) + "finish";
    }

    private String run(String calls) throws NodeException {
        return run(session, calls, LIMIT);
    }

    private static String run(RootSession session, String calls, Duration limit) throws NodeException {
        RootSession.ScriptResult result = session.query(FUNCTIONS + calls, limit, NodeScript.OUTPUT_LIMIT);
        if (!result.ok()) {
            throw new NodeException(
                    Phase.PROBE,
                    "the health check did not run: %s",
                    Clean.line(result.output().strip(), TextSize.VALUE));
        }
        return result.output();
    }

    /** The items that did not report success. One without a result counts as timed out. */
    static List<Failure> failures(List<HealthItem> items, String output) {
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            String printed = NodeScript.value(output, "result " + i).orElse("124");
            Result result = RowFormat.words(Result.class).parse(printed).orElseThrow();
            String why = Clean.line(result.message().strip(), TextSize.VALUE);
            if (result.status().matches("124|137")) {
                failures.add(new Failure(items.get(i), true, "timed out"));
            } else if (!result.status().equals("0")) {
                failures.add(new Failure(
                        items.get(i),
                        TIMEOUT.matcher(why).find(),
                        why.isEmpty() ? "exit status " + Clean.line(result.status(), TextSize.NAME) : why));
            }
        }
        return failures;
    }

    /** A key exchange without a login. Where ports are translated on the route to the node, its other ports are not tried. */
    private Optional<Failure> fromController(HealthItem item) {
        String sessionPort = item.arguments().getFirst();
        int testedPort = Integer.parseInt(item.arguments().getLast());
        Optional<HostKeyScanner> scanner = sessions.connector().scanner();
        try {
            boolean isDirect = scanner.isPresent()
                    && sessionPort.equals(Integer.toString(
                            scanner.get().endpoint(node, OptionalInt.empty()).port()));
            if (!isDirect) {
                return Optional.of(
                        new Failure(item, false, "this machine does not connect to the node's ports directly"));
            }
            scanner.get()
                    .scanKeys(
                            node.onPort(testedPort),
                            OptionalInt.empty(),
                            List.of(HostKey.TYPES.getFirst()),
                            phase -> {});
            return Optional.empty();
        } catch (NodeException e) {
            return Optional.of(new Failure(item, false, Clean.line(e.why(), TextSize.VALUE)));
        }
    }
}
