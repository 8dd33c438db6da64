package holdfast.checks.logging;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.model.access.LogPath;
import holdfast.model.access.LogPath.Gap;
import holdfast.model.policy.LogTransport;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that logs leave the node. It evaluates the effect, so a forwarder that the operator set up can pass. */
@CheckInfo(
        id = "logging.forwarding",
        title = "Logs are forwarded to a collector",
        problem = "Logs are not forwarded to a collector",
        severity = Severity.MEDIUM,
        since = 2,
        tags = {"logging"},
        references = {"rsyslog.conf(5)", "HomeSecExplorer Proxmox Hardening Guide 5.1.1"})
public final class Forwarding implements Check.WithFiles<Forwarding.Facts> {

    /**
     * What is known about the forwarding.
     *
     * @param state empty if the policy does not require forwarding
     * @param lookup the exit status of {@code logging.verify_command}; empty if the policy has none
     */
    record Facts(Optional<State> state, Optional<Reading<Integer>> lookup) {}

    /**
     * The forwarders and their connections.
     *
     * @param ca the certificates that holdfast's drop-in trusts; empty for those of the node
     */
    record State(KeywordRows rows, String ca, LogPath path) {

        /** Returns where logins or API requests are lost before they reach the forwarder. */
        Optional<Gap> gap() {
            return (rows.has("through-syslog") ? path.syslogGap() : path.journalGap()).or(path::accessLogGap);
        }

        /** Returns the policy's transport, unless the drop-in has a stricter one for the same collector. */
        LogTransport transport(Policy policy) {
            return stricterTransport().filter(_ -> isCurrent()).orElse(policy.get(PolicyKeys.LOGGING_TRANSPORT));
        }

        Optional<LogTransport> stricterTransport() {
            return rows.value("stricter").map(name -> name.equals("tls") ? LogTransport.TLS : LogTransport.TCP);
        }

        /** Whether the drop-in has the policy's collector, and at least its transport. */
        boolean isCurrent() {
            return rows.values("drop-in").contains("current");
        }

        /** The text comes from the node and reaches a command on the controller, so its form is checked. */
        Optional<String> marker() {
            return rows.all("marker").stream()
                    .flatMap(List::stream)
                    .filter(word -> word.matches("holdfast-marker-\\d{1,12}-\\d{1,12}"))
                    .findFirst();
        }
    }

    private static final PerlScript SCRIPT = PerlScript.beside(Forwarding.class, "forwarding.pl");

    private static final String LINES =
            "rsyslog [a-z-]+ [a-z-]+( [a-z-]+)?|linked|driver|inputs|late-module|own-input /\\S+|through-syslog|drop-in (current|other)"
                    + "|stricter (tls|tcp)|same-host|pinned"
                    + "|module im(file|journal)|running \\S+\\.service|unread /\\S+|marker (sent|pending)( \\S+)?"
                    + "|connection \\S+:\\d+ (sending|idle|plain|stalled) \\S+\\.service( [a-z-]+)?";

    @Override
    public List<Snippet> templates() {
        return List.of(
                new Snippet("logging/collector-ca.pem", Rsyslog.CA, id(), Rsyslog.Authorities.class),
                new Snippet("logging/forward.conf", Rsyslog.DROP_IN, id(), Rsyslog.DropIn.class),
                new Snippet("logging/inputs.conf", Rsyslog.INPUTS, id(), Rsyslog.Inputs.class));
    }

    /** Nothing is read, and no marked line is written, unless the policy requires forwarding. */
    @Override
    public Probe<Facts> probe(Policy policy) {
        Optional<LogCollector> collector = LogCollector.of(policy);
        Optional<String> command = policy.get(PolicyKeys.LOGGING_VERIFY_COMMAND);
        if (collector.isEmpty() && command.isEmpty() && !policy.get(PolicyKeys.LOGGING_REQUIRE_FORWARDING)) {
            return new Probe.Several<>(List.of(), source -> new Facts(Optional.empty(), Optional.empty()));
        }
        Probe<State> forwarder = forwarder(
                collector.map(LogCollector::host).orElse(""),
                collector.map(one -> Integer.toString(one.port())).orElse(""),
                policy.get(PolicyKeys.LOGGING_TRANSPORT),
                command.isPresent());
        Probe<Reading<Integer>> lookup = command.isEmpty()
                ? new Probe.Several<>(List.of(), source -> Reading.unknown("not set"))
                : new Probe.Local<>(
                        new ProbeCommand("logging.verify-command", command.get(), Duration.ofSeconds(30)),
                        forwarder,
                        state -> state.marker().map(marker -> Map.of("HOLDFAST_MARKER", marker)));
        return Probe.both(
                forwarder, lookup, (state, status) -> new Facts(Optional.of(state), command.map(set -> status)));
    }

    static Probe<State> forwarder(String host, String port, LogTransport transport, boolean alwaysMark) {
        Probe<Map.Entry<KeywordRows, String>> forwarder = ExpectedLines.of(
                Probe.any(
                                "logging.forwarder",
                                Perl.command(SCRIPT, host, port, transport.label(), alwaysMark ? "1" : ""),
                                Duration.ofSeconds(25),
                                output -> output.ok()
                                        ? parse(output.stdout())
                                        : Reading.unknown("logging.forwarder: %s", output.errorMessage()))
                        .withSources(
                                "The log forwarder: `systemctl show`, `ss`, `/etc/rsyslog.conf` and `/etc/rsyslog.d`. It"
                                        + " writes a test line with `logger`"),
                "logging.forwarder",
                Map.of("state", LINES));
        return Probe.both(forwarder, LogPath.PROBE, (own, path) -> new State(own.getKey(), own.getValue(), path));
    }

    private static Reading<Map.Entry<KeywordRows, String>> parse(String text) {
        Sections sections = Sections.parse(text).finished();
        return sections.text("state")
                .then(state -> sections.text("ca").map(ca -> Map.entry(KeywordRows.parse(state), ca)));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict verdict = evaluateWithLookup(facts, policy);
        if (!(verdict instanceof Verdict.Pass passed) || LogCollector.of(policy).isEmpty()) {
            return verdict;
        }
        return switch (facts.state().orElseThrow().transport(policy)) {
            case TLS -> passed;
            case TCP -> passed.and("; plain TCP is not encrypted");
            case UDP ->
                passed.and("; UDP is not encrypted"
                        + (facts.lookup().isEmpty()
                                ? ", and its delivery cannot be verified without logging.verify_command"
                                : ""));
        };
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(
                OwnFile.of(Rsyslog.DROP_IN, Rsyslog.POLICY_LINES), OwnFile.of(Rsyslog.INPUTS), OwnFile.of(Rsyslog.CA));
    }

    @Override
    public Optional<Remedy> reconcile(Facts facts, Policy policy, PresentFiles present) {
        if (!present.has(Rsyslog.DROP_IN)) {
            return Optional.empty();
        }
        if (policy.get(PolicyKeys.LOGGING_COLLECTOR).isPresent()) {
            return facts.state().map(state -> Rsyslog.reconciliation(state, policy));
        }
        Remedy.Steps removal = Rsyslog.removal(present);
        return Optional.of(
                facts.state().isEmpty()
                        ? removal
                        : Remedy.refused(
                                        "the policy requires log forwarding, but names no collector",
                                        PolicyEntry.set(PolicyKeys.LOGGING_COLLECTOR, "HOST:PORT")
                                                .step("name a syslog server in the policy"),
                                        Advice.or(PolicyEntry.step(
                                                "do not require forwarding",
                                                List.of(
                                                        PolicyEntry.set(PolicyKeys.LOGGING_REQUIRE_FORWARDING, false),
                                                        PolicyEntry.set(PolicyKeys.LOGGING_VERIFY_COMMAND, "")))))
                                .then(removal));
    }

    private Verdict evaluateWithLookup(Facts facts, Policy policy) {
        Verdict onNode = evaluateFixed(facts, policy);
        if (facts.lookup().isEmpty() || facts.state().isEmpty() || onNode instanceof Verdict.Unknown) {
            return onNode;
        }
        // The command alone decides if the node cannot see the transport, as with UDP or an unknown agent.
        State state = facts.state().get();
        if (onNode instanceof Verdict.Fail
                && (state.rows().has("drop-in") || state.rows().has("connection"))) {
            return facts.lookup().get().orElse(0) == 1 ? FaultId.withFurther(onNode, notReceived(state)) : onNode;
        }
        if (state.gap().isPresent()) {
            return lost(state.gap().get());
        }
        return switch (facts.lookup().get()) {
            case Reading.Known<Integer>(var status)
            when status == 0 ->
                onNode instanceof Verdict.Pass passed
                        ? passed.and(", which has received the marked line")
                        : pass("the collector has received the marked line; only the journal was verified")
                                .evidence("exit status 0", "logging.verify_command, on the controller");
            case Reading.Known<Integer>(var status)
            when status == 1 -> onNode instanceof Verdict.Fail ? onNode : notReceived(state);
            case Reading.Known<Integer>(var status) ->
                unknown("logging.verify_command exited with status %d; expected 0 (found) or 1 (not found)", status);
            case Reading.Unknown<Integer>(var why) -> unknown("%s", why);
        };
    }

    private static Verdict notReceived(State state) {
        return fail(
                        "logging.verify_command did not find %s at the collector",
                        state.marker().orElse("the marked line"))
                .comparedOn("not-received")
                .expected("the marked line is stored at the collector")
                .actual("not found")
                .advice(
                        "check the filters of the forwarder and the collector",
                        "make the next scan write a new line: rm /run/holdfast-log-marker");
    }

    /** Evaluates only the node: a fix does not run the controller's command before it confirms. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        if (facts.state().isEmpty()) {
            return notConfigured("the policy names no log collector; set logging.collector to forward logs");
        }
        State state = facts.state().get();
        KeywordRows rows = state.rows();
        if (!rows.has("rsyslog") || !rows.has("marker")) {
            return unknown("the state of the log forwarder is incomplete");
        }
        String target = policy.get(PolicyKeys.LOGGING_COLLECTOR).orElse("another host");
        if (!rows.has("running")) {
            return fixable(fail("no log forwarder is running").comparedOn("no-forwarder"), state, policy);
        }
        List<Verdict> faults = new ArrayList<>();
        if (rows.has("drop-in")
                && policy.get(PolicyKeys.LOGGING_COLLECTOR).isPresent()
                && !Rsyslog.matches(state, policy)) {
            faults.add(fixable(
                    fail("%s has another collector, transport or CA than the policy", Rsyslog.DROP_IN)
                            .comparedOn("other-collector"),
                    state,
                    policy));
        }
        if (rows.has("drop-in") && rows.has("own-input")) {
            faults.add(fixable(
                    fail(
                                    "another input of rsyslog takes the lines of %s",
                                    String.join(" and ", rows.values("own-input")))
                            .comparedOn("own-input", rows.values("own-input")),
                    state,
                    policy));
        }
        Optional<Connection> sending = rows.leading("connection", Connection.class).stream()
                .filter(one -> one.flow() == Flow.SENDING)
                .findFirst();
        if (sending.isEmpty()) {
            faults.add(disconnected(state, target, policy));
        } else if (!rows.values("marker").contains("sent")) {
            faults.add(fixable(
                    fail("the marked line has not been sent to %s", target).comparedOn("marker-not-sent"),
                    state,
                    policy));
        }
        List<String> unread = rows.values("unread");
        if (!unread.isEmpty()) {
            Verdict.Fail failed = fail("no log forwarder reads %s", String.join(" or ", unread))
                    .comparedOn("unread", unread);
            faults.add(
                    LogCollector.of(policy).isPresent()
                                    && !rows.values("module").contains("imjournal")
                            ? fixable(failed, state, policy)
                            : described(failed)
                                    .advice(unread.stream()
                                            .map(file -> input(rows, file))
                                            .toArray(CharSequence[]::new)));
        }
        sending.ifPresent(row -> faults.add(evaluateSender(row, state, policy)));
        state.gap().map(Forwarding::lost).ifPresent(faults::add);
        return faults.stream().distinct().reduce(FaultId::withFurther).orElseThrow();
    }

    private static Verdict disconnected(State state, String target, Policy policy) {
        KeywordRows rows = state.rows();
        // A forwarder that receives nothing opens no connection.
        Verdict.Fail failed = notSending(rows.leading("connection", Connection.class), target, isUdp(state, policy))
                .comparedOn("not-sending")
                .expected("a connection that delivers the logs")
                .actual("none")
                .evidence(state.gap().map(Gap::text).stream().toList());
        if (rows.has("through-syslog")
                && LogCollector.of(policy).isEmpty()
                && state.gap().isPresent()) {
            return failed.advice(state.gap().get().advice());
        }
        return rows.has("drop-in")
                ? failed.remedy(Remedy.refused(
                        "forwarding is set up, but the collector is unreachable or its certificate is not trusted",
                        "check the collector, and show rsyslog's errors: journalctl -u rsyslog -n 20"))
                : fixable(failed, state, policy);
    }

    private enum Flow {
        SENDING,
        IDLE,
        PLAIN,
        STALLED
    }

    /** A connection of a forwarder's unit to the collector. */
    private record Connection(
            String peer,
            Flow flow,
            String unit,
            @FieldSyntax(".*") String unitFile) {}

    /** Evaluates a connection that delivers the logs. */
    private static Verdict evaluateSender(Connection sending, State state, Policy policy) {
        String unit = sending.unit();
        if (!sending.unitFile().matches("disabled|enabled|static|generated|indirect|alias")) {
            return unknown("it is unknown whether %s starts at boot", unit);
        }
        if (sending.unitFile().equals("disabled")) {
            return fixable(fail("%s does not start at boot", unit).comparedOn("disabled", unit), state, policy);
        }
        String peer = sending.peer();
        boolean byUdp = isUdp(state, policy) && state.rows().has("drop-in");
        return state.gap()
                .map(Forwarding::lost)
                .orElseGet(() -> pass("%s sends the logs to %s", unit, peer)
                        .evidence(
                                "%s %s %s"
                                        .formatted(
                                                unit, byUdp ? "has sent the marked line to" : "is connected to", peer),
                                byUdp ? "/var/spool/rsyslog/holdfast-sent" : "ss -tip"));
    }

    private static boolean isUdp(State state, Policy policy) {
        return policy.get(PolicyKeys.LOGGING_COLLECTOR).isPresent() && state.transport(policy) == LogTransport.UDP;
    }

    private static Verdict lost(Gap gap) {
        return described(fail("%s", gap.text()).comparedOn(gap.key(), gap.subject()))
                .advice(gap.advice());
    }

    /** Returns the advice for a log that the operator's own forwarder does not read. */
    private static CharSequence input(KeywordRows rows, String file) {
        return rows.values("running").equals(List.of("rsyslog.service"))
                        && rows.values("module").contains("imfile")
                ? Advice.of(
                                "add this line to rsyslog's configuration, and restart rsyslog: input(type=\"imfile\" File=\"%s\" Tag=\"%s\")"
                                        .formatted(file, file.endsWith("index") ? "pve-tasks" : "pveproxy-access"))
                        .loading(Service.RSYSLOG.restart())
                : "add %s to the inputs of the forwarder".formatted(file);
    }

    private static Verdict.Fail notSending(List<Connection> connections, String target, boolean byUdp) {
        if (connections.isEmpty()) {
            return byUdp
                    ? fail(
                            "holdfast's rsyslog drop-in does not send to %s, and another UDP sender needs logging.verify_command",
                            target)
                    : fail("no log forwarder has a TCP connection to %s", target);
        }
        String peer = connections.getFirst().peer();
        return switch (connections.getFirst().flow()) {
            case STALLED -> fail("%s does not acknowledge the forwarded logs", peer);
            case PLAIN -> fail("the connection to %s has no TLS session", peer);
            case IDLE, SENDING -> fail("nothing was sent to %s since the marked line was written", peer);
        };
    }

    /** The fix reads the journal's files, so it cannot work if they lack the lines. */
    private static Verdict fixable(Verdict.Fail failed, State state, Policy policy) {
        return described(failed)
                .remedy(state.path()
                        .journalGap()
                        .or(state.path()::accessLogGap)
                        .<Remedy>map(gap -> Remedy.refused(gap.text(), gap.advice()))
                        .orElseGet(() -> Rsyslog.remedy(state, policy)));
    }

    private static Verdict.Fail described(Verdict.Fail failed) {
        return failed.expected("the journal, the API access log and the task index are sent to a collector")
                .actual(failed.because());
    }
}
