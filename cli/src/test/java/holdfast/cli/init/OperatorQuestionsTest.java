package holdfast.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.scan.ClusterKey;
import holdfast.base.problem.Problems;
import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.firewall.LocalSubnet;
import holdfast.checks.firewall.OwnerServices;
import holdfast.checks.sshd.RecentLogins;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.KeyEntries;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.operator.LocalRun;
import holdfast.operation.operator.OperatorSession;
import holdfast.operation.operator.OperatorSession.Kind;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code init} on a standalone node with the address 192.168.1.10. */
final class OperatorQuestionsTest {
    private static final PublicKeyLine OWN =
            key("AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl me@desk");
    private static final PublicKeyLine OF_NODE =
            key("AAAAC3NzaC1lZDI1NTE5AAAAIMN8XaBMO1EqU5ccUds5azS2Z3vEyxG9Ushp6kyQBz8I root@pve1");
    private static final Cidr NODE = network("192.168.1.10");
    private static final Cidr LAN = network("192.168.1.0/24");
    private static final Host HOST = Inventory.load(List.of("pve1,")).hosts().getFirst();

    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    private final Deque<String> keyAnswers = new ArrayDeque<>();
    private final Deque<String> networkAnswers = new ArrayDeque<>();
    private List<PublicKeyLine> authorized = List.of();
    private List<KeyEntries.Entry> entries = List.of();
    private List<String> passwordUsers = List.of("root");
    private List<String> sudoUsers = List.of();
    private Optional<String> present = Optional.empty();

    @TempDir
    private Path directory;

    private static PublicKeyLine key(String text) {
        return PublicKeyLine.parse("ssh-ed25519 " + text).orElseThrow();
    }

    private static Cidr network(String text) {
        return Cidr.parse(text).orElseThrow();
    }

    private static OperatorSession ssh(String user, String method, String source) {
        var login = new OperatorSession.Ssh("pve1", AccessPath.login(user, method), Optional.of(NODE));
        return new OperatorSession(Kind.SSH, Cidr.parse(source), Optional.of(login), Set.of(user));
    }

    private static OperatorSession withoutLogin(Kind kind, Optional<Cidr> source) {
        return new OperatorSession(kind, source, Optional.empty(), Set.of("root"));
    }

    private Survey survey() {
        String user = sudoUsers.isEmpty() ? "root" : sudoUsers.getFirst();
        List<RootAccess.Key> keys = authorized.stream()
                .map(key -> new RootAccess.Key(key.fingerprint(), key.comment(), user, false))
                .toList();
        Survey.Node node = new Survey.Node(
                new Survey.Place(HOST, new ClusterKey(Optional.empty(), Optional.empty()), 1),
                new LoginUsed("root", true, Optional.of(OF_NODE.fingerprint()), Optional.empty()),
                Optional.of(OF_NODE.text()),
                Reading.known(new RootAccess(keys, sudoUsers, Optional.of(NODE))),
                new KeyEntries(entries, Set.of(), Set.of()),
                List.of(),
                new LocalSubnet.Subnets(List.of(LAN), List.of(LAN)),
                List.of(),
                List.of("no-subscription"),
                EarlierSetup.NONE,
                new Survey.Clients(
                        Reading.known(RecentLogins.Accepted.NONE),
                        Reading.unknown("not read"),
                        policy -> OwnerServices.Closed.NONE,
                        ExistingAccounts.NONE),
                Optional.empty());
        return new Survey(List.of(node), List.of(), List.of());
    }

    /** Accepts every proposal, apart from the queued answers. With options, it does not prompt. */
    private Policy init(OperatorSession session, String... options) throws IOException {
        PrintStream out = new PrintStream(screen, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(out, out, false, false, false, true, 100).withInput(prompt -> {
            Deque<String> answers = prompt.startsWith("Your public key") ? keyAnswers : networkAnswers;
            boolean isQueued = prompt.matches("(Your public key|Admin networks).*") && !answers.isEmpty();
            return Optional.of(isQueued ? answers.remove() : "");
        });
        var own = new LocalRun.OwnLogin("root", Optional.of(OF_NODE.fingerprint()), NODE, NODE, 22);
        var node =
                new LocalRun.Node(HOST.assignment(Login.NONE), true, true, List.of(NODE), List.of(), Optional.of(own));
        OperatorSurvey operator = new OperatorSurvey(
                new LocalRun("pve1", Map.of("pve1", node), Set.of(NODE), session),
                authorized,
                Set.of(OF_NODE.fingerprint()),
                passwordUsers);
        Path file = directory.resolve("policy.yml");
        PolicyDecisions chosen = new PolicyQuestions(
                        CommandLine.populateCommand(new PolicyOptions(), options),
                        Fleet.own(List.of(), List.of(file), List.of(HOST)),
                        present,
                        new Dialog(
                                Prompts.of(terminal, options.length > 0),
                                LocalDate.of(2027, 1, 1),
                                Duration.ofSeconds(30),
                                (nodes, target) -> true,
                                (nodes, target) -> BackupTrial.Sharing.NONE,
                                false,
                                Optional.of(operator)))
                .decide(survey(), present.isEmpty());
        assertThat(keyAnswers).isEmpty();
        assertThat(networkAnswers).isEmpty();
        Problems problems = new Problems();
        Policy policy = Policies.read(List.of(Files.writeString(file, chosen.text())), problems)
                .base();
        assertThat(problems.list()).isEmpty();
        assertThat(policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM))
                .as("holdfast's own login")
                .containsExactly(NODE);
        return policy;
    }

    private String printed() {
        return screen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void proposesKeyAndLanOfTheSession() throws IOException {
        authorized = List.of(OWN);

        Policy policy = init(ssh("root", OWN.fingerprint(), "192.168.1.50"));

        assertThat(policy.allAdminKeys()).containsExactly(OWN);
        assertThat(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).containsExactly(LAN);
        assertThat(policy.get(PolicyKeys.SSHD_PASSWORD_LOGINS)).isEmpty();
    }

    @Test
    void addressOutsideThePrivateSubnetMustBeTyped() throws IOException {
        authorized = List.of(OWN);
        OperatorSession session = ssh("root", OWN.fingerprint(), "198.51.100.7");

        Policy policy = init(session, "--approve-access", "--admin-user=ops");

        assertThat(policy.allAdminKeys()).containsExactly(OWN);
        assertThat(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).isEmpty();
        assertThat(printed()).contains("policy add firewall.admin_networks NETWORK");
        assertThat(init(session).get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).isEmpty();

        networkAnswers.add("198.51.100.7");
        assertThat(init(session).get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).containsExactly(network("198.51.100.7"));
    }

    @Test
    void keyOfSessionAndPastedKeyKeepTheirRestrictions() throws IOException {
        PublicKeyLine restricted =
                PublicKeyLine.parse("from=\"192.168.1.50\" " + OWN).orElseThrow();
        entries = List.of(new KeyEntries.Entry("root", restricted, false));
        keyAnswers.add(OWN.text());
        assertThat(init(ssh("root", AccessPath.PASSWORD, "192.168.1.50")).allAdminKeys())
                .containsExactly(restricted);

        authorized = List.of(OWN);
        assertThat(init(ssh("root", OWN.fingerprint(), "192.168.1.50")).allAdminKeys())
                .containsExactly(restricted);
    }

    @Test
    void keepsOnlyThePasswordOfTheSessionsUser() throws IOException {
        passwordUsers = List.of("root", "ops");

        Policy policy = init(ssh("ops", AccessPath.PASSWORD, "192.168.1.50"));

        assertThat(policy.adminAccounts()).isEmpty();
        assertThat(policy.loginExceptions().passwordUsers()).containsExactly("ops");
        assertThat(policy.loginExceptions().passwordFrom("ops")).containsExactly(LAN);
        assertThat(printed()).contains("ssh-keygen -t ed25519", "Windows", "stays open");
    }

    @Test
    void acceptsPastedKeyButNeitherPrivateNorNodeKey() throws IOException {
        keyAnswers.addAll(List.of("b3BlbnNzaC1rZXktdjEAAAAABG5vbmU", OF_NODE.text(), OWN.text()));

        Policy policy = init(ssh("root", AccessPath.PASSWORD, "192.168.1.50"));

        assertThat(policy.allAdminKeys()).containsExactly(OWN);
        assertThat(policy.get(PolicyKeys.SSHD_PASSWORD_LOGINS)).isEmpty();
        assertThat(printed()).doesNotContain("b3BlbnNzaC1");
    }

    @Test
    void colleaguesKeyDoesNotReplaceTheOperatorsPassword() throws IOException {
        present = Optional.of("host:\n  admins:\n    - { name: anna, keys: ['%s'] }\n".formatted(OWN.text()));
        OperatorSession session = ssh("root", AccessPath.PASSWORD, "192.168.1.50");

        assertThat(init(session).loginExceptions().passwordFrom("root")).containsExactly(LAN);

        keyAnswers.add("1");
        assertThat(init(session).get(PolicyKeys.SSHD_PASSWORD_LOGINS)).isEmpty();
    }

    @Test
    void advisesRemovalOfNodeKeyThatAnEarlierVersionListed() throws IOException {
        present = Optional.of("host:\n  admins:\n    - { name: pveadmin, keys: ['%s'] }\n".formatted(OF_NODE.text()));

        init(ssh("root", AccessPath.PASSWORD, "192.168.1.50"));

        assertThat(printed()).contains("holdfast policy remove host.admins pveadmin");
    }

    @Test
    void keyOfNodeIsNotTheOperatorsEvenFromOutside() throws IOException {
        Policy policy = init(ssh("root", OF_NODE.fingerprint(), "192.168.1.50"));

        assertThat(policy.adminAccounts()).isEmpty();
    }

    @Test
    void webShellOffersAuthorizedKeysWithoutDefault() throws IOException {
        authorized = List.of(OWN);
        OperatorSession shell = withoutLogin(Kind.WEB_SHELL, Cidr.parse("192.168.1.50"));

        assertThat(init(shell).adminAccounts()).isEmpty();

        keyAnswers.add("1");
        assertThat(init(shell).allAdminKeys()).containsExactly(OWN);
    }

    @Test
    void doesNotOpenPasswordLoginThatSshdRefuses() throws IOException {
        passwordUsers = List.of();

        Policy policy = init(withoutLogin(Kind.WEB_SHELL, Cidr.parse("192.168.1.50")));

        assertThat(policy.get(PolicyKeys.SSHD_PASSWORD_LOGINS)).isEmpty();
    }

    @Test
    void sudoUserWithKeyBecomesBreakGlassUser() throws IOException {
        authorized = List.of(OWN);
        sudoUsers = List.of("ops");

        Policy policy = init(ssh("ops", OWN.fingerprint(), "192.168.1.50"));

        assertThat(policy.get(PolicyKeys.SSHD_BREAK_GLASS)).containsExactly("ops");
        assertThat(policy.adminAccounts()).isEmpty();
    }

    @Test
    void consoleAsksForNetworkAndRejectsTheNodesAddress() throws IOException {
        networkAnswers.addAll(List.of("192.168.1.10", "127.0.0.1", "192.168.1.0/24"));

        Policy policy = init(withoutLogin(Kind.CONSOLE, Optional.empty()));

        assertThat(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).containsExactly(LAN);
        assertThat(policy.loginExceptions().passwordFrom("root")).containsExactly(LAN);
    }

    @Test
    void unknownSessionWithoutPromptsGetsNoAccountAndNoNetwork() throws IOException {
        authorized = List.of(OWN);

        Policy policy = init(OperatorSession.UNKNOWN, "--approve-access", "--admin-user=ops");

        assertThat(policy.adminAccounts()).isEmpty();
        assertThat(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).isEmpty();
        assertThat(policy.get(PolicyKeys.SSHD_PASSWORD_LOGINS)).isEmpty();
        assertThat(policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).containsExactly(OWN.fingerprint());
    }
}
