package holdfast.audit.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginTest.Outcome;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
import holdfast.testkit.FakeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Each user name determines how the fake node treats the login. */
final class LoginTesterTest implements Connector {

    private static final Target NODE =
            new Target("pve1", "pve1", OptionalInt.empty(), Optional.empty(), Optional.empty(), true, false);

    /** The output of the probe names the users. */
    private static final Probe.Logins<String> LOGINS = new Probe.Logins<>(
            Probe.command("users", "true", Duration.ofSeconds(1), Output::stdout),
            users -> List.of(users.split(" ")).stream()
                    .map(user -> new LoginTest(user, Set.of(), Set.of(), Set.of(), true))
                    .toList());

    private final List<String> attempts = new ArrayList<>();
    private final Map<String, CachedProbeResult> cache = new HashMap<>();
    private String recentRefusals = "0\n";
    private Instant now = FakeSource.NOW;

    @Test
    void outcomeDependsOnShellAndSudo() {
        assertThat(scan("good sftp nosudo requiretty nokey"))
                .isEqualTo(Map.of(
                        "good",
                        Outcome.ROOT,
                        "sftp",
                        Outcome.FAILED,
                        "nosudo",
                        Outcome.FAILED,
                        "requiretty",
                        Outcome.SHELL));
    }

    @Test
    void resultIsCachedForOneDayWhileInputsAreUnchanged() {
        scan("refused");
        assertThat(scan("refused")).containsEntry("refused", Outcome.FAILED);
        assertThat(attempts).hasSize(1);
        scan("refused nokey");
        assertThat(attempts).hasSize(2);
        now = now.plus(Duration.ofDays(1));
        scan("refused nokey");
        assertThat(attempts).hasSize(3);
    }

    @Test
    void scanCausesAtMostOneRefusedLogin() {
        assertThat(scan("refused good")).containsEntry("good", Outcome.INCOMPLETE);
        assertThat(scan("refused good")).containsEntry("good", Outcome.ROOT);
        assertThat(attempts).containsExactly("refused", "good");
    }

    @Test
    void recentRefusalsPostponeLogin() {
        recentRefusals = "2\n";
        assertThat(scan("good")).containsEntry("good", Outcome.INCOMPLETE);
        assertThat(attempts).isEmpty();
    }

    private Map<String, Outcome> scan(String users) {
        LoginTester tester =
                new LoginTester(this, NODE, commands -> readings("refused-logins", recentRefusals), Map.copyOf(cache));
        Map<String, Outcome> outcomes = new TreeMap<>();
        tester.test(List.of(LOGINS), readings("users", users))
                .loginResults()
                .forEach((user, result) -> outcomes.put(user, result.outcome()));
        cache.putAll(tester.kept());
        return outcomes;
    }

    private Readings readings(String probe, String output) {
        return new Readings(
                Map.of(probe, Reading.known(new Output(0, output, ""))),
                Reading.unknown("not measured"),
                now,
                new LoginUsed("ops", true));
    }

    @Override
    public Optional<KeyLogin> keyLogin(Target target, LoginTest test) {
        return test.user().equals("nokey")
                ? Optional.empty()
                : Optional.of(() -> {
                    attempts.add(test.user());
                    return test.user().equals("refused") ? Optional.empty() : Optional.of(new Shell(test.user()));
                });
    }

    @Override
    public Connection open(Target target, Consumer<Phase> progress) {
        throw new AssertionError("a test login offers one listed key only");
    }

    @Override
    public void close() {}

    private record Shell(String user) implements Connection {
        @Override
        public Execution execute(Command command) {
            String out = switch (user) {
                case "good" -> "holdfast-login\n0\n";
                case "sftp" -> "This service allows sftp connections only.\n";
                default -> "holdfast-login\n";
            };
            String err = user.equals("requiretty") ? "sudo: sorry, you must have a tty to run sudo\n" : "";
            return new Execution(
                    OptionalInt.of(0), out.getBytes(UTF_8), err.getBytes(UTF_8), false, null, 0, OptionalLong.empty());
        }

        @Override
        public String address() {
            return "pve1:22";
        }

        @Override
        public boolean byKey() {
            return true;
        }

        @Override
        public Optional<HostKey> hostKey() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }
}
