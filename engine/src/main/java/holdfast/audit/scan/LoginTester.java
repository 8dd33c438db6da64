package holdfast.audit.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.TextSize;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginTest.Outcome;
import holdfast.remote.probe.LoginTest.Result;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tests the logins that checks request on one node. A result is cached for the day (UTC) while the outputs that it was
 * planned from are unchanged. Refused logins can get the controller banned, so a scan causes at most one per node, and
 * none if there were others recently.
 */
final class LoginTester {

    private static final ProbeCommand RECENT_REFUSALS = new ProbeCommand(
            "refused-logins",
            Perl.command(PerlScript.beside(LoginTester.class, "refused-logins.pl")),
            Duration.ofSeconds(10));

    private static final String MARKER = "holdfast-login";

    private final Connector connector;
    private final Target target;
    private final DeferredProbes.Node node;
    private final Map<String, CachedProbeResult> earlier;
    private final Map<String, CachedProbeResult> kept = new HashMap<>();

    /** Whether a login may be tried; empty until the node has been queried. */
    private Optional<Boolean> isSafe = Optional.empty();

    /**
     * Creates a tester.
     *
     * @param node the open root session
     */
    LoginTester(Connector connector, Target target, DeferredProbes.Node node, Map<String, CachedProbeResult> earlier) {
        this.connector = connector;
        this.target = target;
        this.node = node;
        this.earlier = earlier;
    }

    /** Adds the results of the logins for which this machine has a key to the readings. */
    Readings test(List<Probe.Logins<?>> probes, Readings readings) {
        Map<String, Reading<Output>> results = new HashMap<>();
        for (Probe.Logins<?> probe : probes) {
            for (LoginTest test : probe.tests(readings)) {
                result(test, probe, readings)
                        .ifPresent(text ->
                                results.put(LoginTest.PREFIX + test.user(), Reading.known(new Output(0, text, ""))));
            }
        }
        return readings.with(results);
    }

    /** The new results, for later scans. */
    Map<String, CachedProbeResult> kept() {
        return Map.copyOf(kept);
    }

    private Optional<String> result(LoginTest test, Probe<?> probe, Readings readings) {
        try {
            Optional<Connector.KeyLogin> login = connector.keyLogin(target.as(test.user()), test);
            if (login.isEmpty()) {
                return Optional.empty();
            }
            String name = LoginTest.PREFIX + test.user();
            String inputs = inputs(probe, readings);
            CachedProbeResult last = earlier.get(name);
            if (last != null
                    && last.commandDigest().equals(inputs)
                    && last.at()
                            .truncatedTo(ChronoUnit.DAYS)
                            .equals(readings.now().truncatedTo(ChronoUnit.DAYS))
                    && !isOldFailure(last, readings.now())) {
                return Optional.of(last.text());
            }
            Result result = attempt(login.get(), test);
            if (result.outcome() != Outcome.INCOMPLETE) {
                kept.put(name, new CachedProbeResult(inputs, readings.now(), result.text()));
            }
            return Optional.of(result.text());
        } catch (NodeException e) {
            return Optional.of(new Result(Outcome.INCOMPLETE, Clean.line(e.why(), TextSize.VALUE)).text());
        }
    }

    /** A lost connection looks like a refusal, so a failure is cached for only an hour. */
    private static boolean isOldFailure(CachedProbeResult last, Instant now) {
        return last.text().startsWith(new Result(Outcome.FAILED, "").text().strip())
                && last.at().isBefore(now.minus(Duration.ofHours(1)));
    }

    private static String inputs(Probe<?> probe, Readings readings) {
        return Digests.sha256(probe.commands()
                        .map(command ->
                                readings.output(command).map(Output::stdout).orElse(""))
                        .collect(Collectors.joining()))
                .substring(0, 32);
    }

    private Result attempt(Connector.KeyLogin login, LoginTest test) throws NodeException {
        if (isSafe.isEmpty()) {
            isSafe = Optional.of(node.collect(List.of(RECENT_REFUSALS))
                    .output(RECENT_REFUSALS)
                    .matches(count -> count.stdout().matches("[01]\n")));
        }
        if (!isSafe.get()) {
            return new Result(
                    Outcome.INCOMPLETE,
                    "login test postponed because another failed login could get this machine banned; scan again in 10 minutes");
        }
        isSafe = Optional.of(false);
        Optional<Connection> opened = login.open();
        if (opened.isEmpty()) {
            return new Result(
                    Outcome.FAILED,
                    "sshd rejected a login with an authorized key; see 'journalctl -u ssh' for the reason, and retest with 'scan --deep'");
        }
        isSafe = Optional.of(true);
        try (Connection connection = opened.get()) {
            String line = "echo %s && %sid -u".formatted(MARKER, test.withSudo() ? "sudo -n " : "");
            return outcome(
                    connection.execute(new Command(line, new byte[0], new byte[0], 1 << 20, Duration.ofSeconds(20))),
                    test);
        }
    }

    private static Result outcome(Execution execution, LoginTest test) {
        if (execution.ended() != null) {
            return new Result(Outcome.INCOMPLETE, Clean.line(execution.ended(), TextSize.VALUE));
        }
        String output = new String(execution.stdout(), UTF_8);
        String errors = new String(execution.stderr(), UTF_8).strip();
        int marker = output.lastIndexOf(MARKER + "\n");
        if (marker < 0) {
            return new Result(
                    Outcome.FAILED, "the test login did not start a shell: " + errorText(errors + output, execution));
        }
        if (output.substring(marker).lines().anyMatch("0"::equals)) {
            return new Result(Outcome.ROOT, "");
        }
        // An interactive login has the terminal that "requiretty" requires.
        return !test.withSudo() || errors.contains("must have a tty")
                ? new Result(Outcome.SHELL, "")
                : new Result(Outcome.FAILED, "sudo failed after the test login: " + errorText(errors, execution));
    }

    private static String errorText(String text, Execution execution) {
        return text.isBlank() ? "exit status " + execution.exit().orElse(-1) : Clean.line(text.strip(), TextSize.VALUE);
    }
}
