package holdfast.cli.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.scan.ClusterKey;
import holdfast.base.problem.Problems;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.access.ApiAccounts;
import holdfast.checks.firewall.LocalSubnet;
import holdfast.checks.firewall.OwnerServices;
import holdfast.checks.sshd.RecentLogins;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.accounts.KeyEntries;
import holdfast.model.accounts.SudoRules;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RoutineChangeRule;
import holdfast.operation.access.AccessHistory;
import holdfast.operation.access.EndedRuns;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class PolicyOptionsTest {

    private static final String PUBLIC_KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
    private static final String OWN = "SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU";
    private static final String OTHER = "SHA256:X5oaE0hR1pXGlAGEvb+1kW9cQzgWRsbSeHcqgIMAReU";

    private static final LocalDate DAY = LocalDate.of(2027, 1, 1);
    private static final Survey.Clients NO_CLIENTS =
            clients(policy -> OwnerServices.Closed.NONE, ExistingAccounts.NONE);
    private static final String[] DECIDED = {
        "--admin-network",
        "192.0.2.0/24",
        "--backup-to",
        "none",
        "--update-channel",
        "none",
        "--admin-user",
        "none",
        "--approve-access"
    };

    private boolean isAdopted;
    private List<String> down = List.of();
    private List<Host> outsideLimit = List.of();
    private Optional<String> present = Optional.empty();
    private PolicyDecisions chosen = new PolicyDecisions("", Optional.empty(), List.of(), true, false);

    private String routineAnswer = "n";
    private String listAnswer = "n";
    private final List<String> prompts = new ArrayList<>();
    private Predicate<BackupTarget> isUsable = target -> true;

    private BackupTrial.Sharing sharing = BackupTrial.Sharing.NONE;

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

    private static Survey.Node node(String login, String mounts) {
        return node("pve1", login, mounts, EarlierSetup.NONE, NO_CLIENTS);
    }

    private static Survey survey(List<Survey.Node> nodes, List<String> errors) {
        return new Survey(nodes, errors, List.of());
    }

    /** Hosts whose names differ only in their digits form a cluster. */
    private static Survey.Place place(String host) {
        return new Survey.Place(
                Inventory.load(List.of(host + ",")).hosts().getFirst(),
                new ClusterKey(Optional.empty(), Optional.of(host.replaceAll("\\d", ""))),
                2);
    }

    private static Survey.Node node(
            String host, String login, String mounts, EarlierSetup earlier, Survey.Clients clients) {
        return new Survey.Node(
                place(host),
                new LoginUsed(login, true, Optional.of(OWN), Optional.empty()),
                Optional.of(PUBLIC_KEY),
                Reading.known(new RootAccess(
                        List.of(
                                new RootAccess.Key(OWN, "me@desk", "anna", false),
                                new RootAccess.Key(OTHER, "x\nprofile: none\033[2J", "root", false)),
                        List.of("anna"),
                        Cidr.parse("203.0.113.7"))),
                KeyEntries.NONE,
                Survey.storages(mounts),
                new LocalSubnet.Subnets(List.of(Cidr.parse("198.51.100.0/24").orElseThrow()), List.of()),
                List.of(),
                List.of(),
                earlier,
                clients,
                Optional.empty());
    }

    private static Survey installation(String keys, String... channels) {
        return survey(
                List.of(new Survey.Node(
                        place("pve1"),
                        new LoginUsed("root", false),
                        Optional.empty(),
                        Reading.known(new RootAccess(List.of(), List.of(), Cidr.parse("203.0.113.7"))),
                        KeyEntries.NONE,
                        List.of(),
                        LocalSubnet.Subnets.NONE,
                        PublicKeyLine.in(keys),
                        List.of(channels),
                        EarlierSetup.NONE,
                        NO_CLIENTS,
                        Optional.empty())),
                List.of());
    }

    private String policy(Survey survey, List<String> answers, String... options) throws IOException {
        Iterator<String> remaining = answers.iterator();
        PrintStream out = new PrintStream(screen, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(out, out, false, false, false, true, 100).withInput(prompt -> {
            prompts.add(prompt);
            if (prompt.contains("Accept these settings")) {
                return Optional.of(listAnswer);
            }
            return Optional.of(prompt.contains("routine changes") ? routineAnswer : remaining.next());
        });
        List<Host> hosts = Stream.concat(
                        survey.hosts().stream(),
                        down.stream().map(name -> place(name).host()))
                .toList();
        List<Host> allHosts =
                Stream.concat(hosts.stream(), outsideLimit.stream()).toList();
        Fleet fleet = new Fleet(List.of(), List.of(directory.resolve("policy.yml")), hosts, allHosts, isAdopted);
        chosen = new PolicyQuestions(
                        CommandLine.populateCommand(new PolicyOptions(), options),
                        fleet,
                        present,
                        new Dialog(
                                Prompts.of(terminal, answers.isEmpty()),
                                DAY,
                                Duration.ofSeconds(30),
                                (nodes, target) -> isUsable.test(target),
                                (nodes, target) -> sharing,
                                false,
                                Optional.empty()))
                .decide(survey, present.isEmpty());
        String text = chosen.text();
        assertThat(remaining).isExhausted();
        Problems problems = new Problems();
        Policies.read(List.of(Files.writeString(directory.resolve("policy.yml"), text)), problems);
        assertThat(problems.list()).isEmpty();
        return text;
    }

    private Policy of(String host) {
        return Policies.read(List.of(directory.resolve("policy.yml")), new Problems())
                .forHost(host, List.of())
                .base();
    }

    private static Survey withClients(String... hosts) {
        Survey.Clients clients = new Survey.Clients(
                Reading.known(new RecentLogins.Accepted(
                        List.of(
                                new RecentLogins.Login(
                                        "root", Cidr.parse("192.0.2.8").orElseThrow(), OTHER, DAY),
                                new RecentLogins.Login(
                                        "root", Cidr.parse("192.0.2.9").orElseThrow(), "password", DAY),
                                new RecentLogins.Login(
                                        "root", Cidr.parse("192.0.2.2").orElseThrow(), "SHA256:member", DAY)),
                        false)),
                Reading.known(new ApiAccounts(
                        List.of(new ApiAccounts.Administrator("ci@pve", "ci@pve", "")),
                        List.of("ci@pve!t"),
                        List.of("a@pve", "b@pve"))),
                NO_CLIENTS.closedBy(),
                ExistingAccounts.NONE);
        return survey(
                Stream.of(hosts)
                        .map(host -> node(host, "root", "", EarlierSetup.NONE, clients))
                        .toList(),
                List.of());
    }

    @Test
    void routineChangesAreProposedOnlyOnATerminal() throws IOException {
        List<String> answers = List.of("y", "y", "y", "y");
        assertThat(policy(withClients("ams1"), answers, DECIDED)).doesNotContain("routine_changes");
        routineAnswer = "";
        assertThat(policy(withClients("ams1"), List.of(), DECIDED)).doesNotContain("routine_changes");
        policy(withClients("ams1"), answers, DECIDED);
        assertThat(of("ams1").get(PolicyKeys.CONFIG_ROUTINE_CHANGES)).isEqualTo(RoutineChangeRule.ACCEPT);
    }

    @Test
    void clientsAreApprovedOnlyAtTheirPromptAndForTheirCluster() throws IOException {
        assertThat(policy(withClients("ams1"), List.of(), DECIDED))
                .doesNotContain("ci@pve", "192.0.2.8", "password_logins");
        assertThat(chosen.waivers()).isEmpty();

        // The question about tokens has no default.
        policy(withClients("ams1", "ber1"), List.of("y", "y", "y", "y", "", "", "", "", "n"), DECIDED);
        assertThat(of("ams1").get(PolicyKeys.ACCESS_ADMINISTRATORS)).containsExactly("ci@pve");
        assertThat(of("ams1").loginExceptions().rootSources())
                .map(Cidr::shortest)
                .containsExactly("192.0.2.8", "192.0.2.9");
        assertThat(of("ber1").get(PolicyKeys.ACCESS_ADMINISTRATORS)).isEmpty();
        assertThat(of("ber1").loginExceptions().sources()).isEmpty();
        assertThat(of("new1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).isEmpty();
        assertThat(chosen.waivers())
                .singleElement()
                .satisfies(waived -> assertThat(waived.waiver().nodes()).containsExactly("ber"));
    }

    private static Survey.Clients clients(Function<Policy, OwnerServices.Closed> closedBy, ExistingAccounts accounts) {
        return new Survey.Clients(
                Reading.known(RecentLogins.Accepted.NONE),
                Reading.known(new ApiAccounts(List.of(), List.of(), List.of("a@pve", "b@pve"))),
                closedBy,
                accounts);
    }

    private static Survey with(Survey.Clients clients, String... hosts) {
        return survey(
                Stream.of(hosts)
                        .map(host -> node(host, "root", "", EarlierSetup.NONE, clients))
                        .toList(),
                List.of());
    }

    private static Survey withServices(String... hosts) {
        return with(
                clients(
                        policy -> new OwnerServices.Closed(
                                Reading.known(List.of(
                                        new OwnerServices.Service("tcp", 2049, "tcp 2049 (NFS)", List.of()),
                                        new OwnerServices.Service(
                                                "tcp",
                                                443,
                                                "tcp 443 (nginx)",
                                                List.of(new OwnerServices.Source(
                                                        policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)
                                                                .getFirst(),
                                                        "administrators"))))),
                                Reading.known(List.of(new OwnerServices.ApiClient(
                                        Cidr.parse("10.9.0.7").orElseThrow(), "mon@pve!t", DAY)))),
                        ExistingAccounts.NONE),
                hosts);
    }

    private List<String> services(String host) {
        return of(host).get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                .map(entry -> entry.ports() + " "
                        + entry.from().stream().map(Cidr::shortest).toList())
                .toList();
    }

    @Test
    void servicesAreKeptOnlyAtTheirPromptAndForTheirCluster() throws IOException {
        assertThat(policy(withServices("ams1"), List.of(), DECIDED)).doesNotContain("private_services");
        assertThat(policy(withServices("ams1", "ams2"), List.of(""), DECIDED)).doesNotContain("private_services");
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("mon@pve!t")
                .containsOnlyOnce("reverse proxy");
        policy(withServices("ams1", "ams2", "ber1"), List.of("1, 2", ""), DECIDED);
        assertThat(services("ams2")).containsExactlyInAnyOrder("[8006] [10.9.0.7]", "[443] [192.0.2.0/24]");
        assertThat(services("ber1")).isEmpty();
    }

    @Test
    void invalidChoiceOfServicesIsPromptedAgain() throws IOException {
        policy(
                withServices("ams1"),
                List.of(
                        "y",
                        "0",
                        "4",
                        ",",
                        "all",
                        "2=",
                        "2=nas",
                        "2=0.0.0.0/0",
                        "3=10.8.0.0/24, fd00::/64,2=10.7.0.1 all"),
                DECIDED);
        assertThat(services("ams1"))
                .containsExactlyInAnyOrder("[8006] [10.9.0.7]", "[443] [10.7.0.1]", "[2049] [10.8.0.0/24, fd00::/64]");
    }

    @Test
    void unreadableServicesAreReported() throws IOException {
        isAdopted = true;
        policy(
                with(
                        clients(
                                policy -> new OwnerServices.Closed(
                                        Reading.unknown("ss failed"), Reading.known(List.of())),
                                ExistingAccounts.NONE),
                        "ams1"),
                List.of(""),
                DECIDED);
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .contains("ams1 could not be read: ss failed")
                .doesNotContain("blocks");
    }

    @Test
    void accountLosesItsSudoPasswordOnlyByChoice() throws IOException {
        Survey survey = with(
                clients(
                        NO_CLIENTS.closedBy(),
                        new ExistingAccounts(Set.of("anna", "bob", "bob-admin"), Set.of("anna", "bob"))),
                "pve1");
        assertThat(policy(survey, List.of("", "", "", "", "none"))).contains("name: anna-admin", "root_users: [anna]");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("anna exists on pve1");
        assertThat(policy(survey, List.of("", "", "anna", "", "none"))).contains("name: anna\n");
        assertThat(policy(survey, List.of("", "", "bob", "", "bob", "y", "", "none")))
                .contains("name: bob\n");
        policy(survey, List.of(), "--admin-user", "bob");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("such as pveadmin1", "warning: bob exists");
    }

    @Test
    void lastSudoRuleForAllCommandsDecidesOnThePassword() {
        var asks = new SudoRules.Rule("ops", List.of("root"), Optional.of("ops"), SudoRules.Kind.SHELL, "ALL");
        var free = new SudoRules.Rule("ops", List.of("root"), Optional.empty(), SudoRules.Kind.SHELL, "ALL");
        var one = new SudoRules.Rule("ops", List.of("root"), Optional.empty(), SudoRules.Kind.COMMAND, "/usr/bin/apt");
        assertThat(ExistingAccounts.needsPassword(List.of(free, asks, one))).isTrue();
        assertThat(ExistingAccounts.needsPassword(List.of(asks, free))).isFalse();
        assertThat(ExistingAccounts.needsPassword(List.of())).isFalse();
    }

    /** Returns a node that holdfast has logged in to as root, and whose only key for root has these options. */
    private static Survey.Node reached(String host, String client, String subnet, String... options) {
        Survey.Node node = node(host, "root", "", EarlierSetup.NONE, NO_CLIENTS);
        List<KeyEntries.Entry> entries = Stream.of(options)
                .map(text -> new KeyEntries.Entry(
                        "root",
                        PublicKeyLine.parse((text.replace("command", "") + " " + PUBLIC_KEY).strip())
                                .orElseThrow(),
                        text.equals("command")))
                .toList();
        return new Survey.Node(
                node.place(),
                node.login(),
                node.publicKey(),
                Reading.known(new RootAccess(List.of(), List.of(), Cidr.parse(client))),
                new KeyEntries(entries, Set.of(), Set.of()),
                List.of(),
                new LocalSubnet.Subnets(List.of(), List.of(Cidr.parse(subnet).orElseThrow())),
                List.of(),
                List.of(),
                EarlierSetup.NONE,
                NO_CLIENTS,
                Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "192.168.1.50, 192.168.1.0/24, true",
        "fd00:1::50, fd00:1::/64, true",
        "192.168.2.50, 192.168.1.0/24, false",
        "203.0.113.7, 203.0.113.0/24, false",
        "2001:db8::50, 2001:db8::/64, false",
        "fe80::50, fe80::/64, false",
        "10.8.0.2, 10.8.0.2/32, false"
    })
    void onlyThePrivateSubnetOfTheOperatorIsProposed(String client, String subnet, boolean isProposed)
            throws IOException {
        Survey survey = survey(List.of(reached("pve1", client, subnet)), List.of());
        for (List<String> answers : List.of(List.of(""), List.<String>of())) {
            policy(survey, answers, Arrays.copyOfRange(DECIDED, 2, DECIDED.length));

            assertThat(of("pve1").get(PolicyKeys.FIREWALL_ADMIN_NETWORKS))
                    .isEqualTo(Cidr.parse(subnet).filter(network -> isProposed).stream()
                            .toList());
        }
    }

    private List<String> keyOptions(String host) {
        return of(host).allAdminKeys().stream().map(key -> key.options().text()).toList();
    }

    @Test
    void accountGetsTheRestrictionsThatEachMemberHasForTheKey() throws IOException {
        String office = "from=\"10.0.0.5,fd00::/64\",no-pty";
        String home = "restrict,from=\"192.0.2.7\"";
        Survey survey = survey(
                List.of(
                        reached("pve1", "10.0.0.5", "10.0.0.0/24", office, home),
                        reached("pve2", "10.0.0.5", "10.0.0.0/24", "no-pty", home),
                        reached("ber1", "10.0.0.5", "10.0.0.0/24", "")),
                List.of());

        policy(survey, List.of(), "--admin-user=ops", "--approve-access");

        assertThat(keyOptions("pve1")).containsExactly(office, home);
        assertThat(keyOptions("pve2")).as("sshd never reaches the second line").containsExactly("no-pty");
        assertThat(keyOptions("ber1")).containsExactly("");
        assertThat(of("pve2").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).isNotEmpty();
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains(office, home);
    }

    @Test
    void keyWithForcedCommandIsNotProposed() throws IOException {
        Survey survey = survey(List.of(reached("pve1", "10.0.0.5", "10.0.0.0/24", "command")), List.of());

        assertThat(policy(survey, List.of(""), "--backup-to=none", "--update-channel=none"))
                .doesNotContain(PUBLIC_KEY);
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("forced command");
        assertThatThrownBy(() -> policy(survey, List.of(), "--admin-user=ops"))
                .hasMessageContaining("cannot be copied");
    }

    @Test
    void declinedAdminNetworksAreRecordedAndNotProposedAgain() throws IOException {
        Survey survey = survey(List.of(reached("pve1", "10.0.0.5", "10.0.0.0/24")), List.of());
        String[] others = Arrays.copyOfRange(DECIDED, 2, DECIDED.length);
        assertThat(policy(survey, List.of(""), others)).doesNotContain("require_admin_networks");

        String declined = policy(survey, List.of("none"), others);
        assertThat(of("pve1").get(PolicyKeys.FIREWALL_REQUIRE_ADMIN_NETWORKS)).isTrue();
        assertThat(of("pve1").get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).isEmpty();

        present = Optional.of(declined);
        assertThat(policy(survey, List.of(""), others)).isEqualTo(declined);
        assertThat(policy(survey, List.of(), others)).isEqualTo(declined);
        assertThat(policy(survey, List.of("192.0.2.0/24"), others)).contains("192.0.2.0/24");
    }

    @Test
    void recentPasswordLoginsOfAnyUserAreOfferedEvenFromThisMachine() throws IOException {
        Cidr own = Cidr.parse("203.0.113.7").orElseThrow();
        Survey.Clients clients = new Survey.Clients(
                Reading.known(new RecentLogins.Accepted(
                        List.of(
                                new RecentLogins.Login("root", own, "password", DAY),
                                new RecentLogins.Login("ops", own, "password", DAY),
                                new RecentLogins.Login("anna", own, OWN, DAY)),
                        false)),
                NO_CLIENTS.api(),
                NO_CLIENTS.closedBy(),
                ExistingAccounts.NONE);
        Survey survey = survey(List.of(node("pve1", "anna", "", EarlierSetup.NONE, clients)), List.of());

        present = Optional.of(policy(survey, List.of("y", "y"), DECIDED));

        assertThat(of("pve1").loginExceptions().passwordUsers()).containsExactly("root", "ops");
        assertThat(of("pve1").get(PolicyKeys.SSHD_ROOT_LOGIN_FROM)).isEmpty();
    }

    @Test
    void adoptedInventoryKeepsRootsPasswordOnlyAtItsPrompt() throws IOException {
        Survey survey = installation(PUBLIC_KEY);
        policy(survey, List.of(), DECIDED);
        assertThat(screen.toString(StandardCharsets.UTF_8)).doesNotContain("Ansible");
        isAdopted = true;
        assertThat(policy(survey, List.of(), DECIDED)).doesNotContain("password_logins");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("sshd.password_logins");
        assertThat(policy(survey, List.of(""), DECIDED)).doesNotContain("password_logins");
        present = Optional.of(policy(survey, List.of("y"), DECIDED));
        assertThat(of("pve1").loginExceptions().passwordFrom("root"))
                .map(Cidr::shortest)
                .containsExactly("203.0.113.7");
        screen.reset();
        policy(survey, List.of(), DECIDED);
        assertThat(screen.toString(StandardCharsets.UTF_8)).doesNotContain("Ansible");
    }

    @Test
    void adoptedInventoryKeepsRootLoginOfThisMachine() throws IOException {
        isAdopted = true;
        Survey survey = survey(List.of(node("root", "")), List.of());
        policy(survey, List.of("0.0.0.0/0", ""), DECIDED);
        assertThat(of("pve1").get(PolicyKeys.SSHD_ROOT_LOGIN_FROM))
                .map(Cidr::shortest)
                .containsExactly("203.0.113.7");
        assertThat(of("pve1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).contains(OTHER);
        assertThat(of("new1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).isEmpty();
        assertThat(policy(survey, List.of(), DECIDED)).doesNotContain("root_login_from");
        assertThat(policy(survey, List.of(), "--root-login-from", "192.0.2.0/28"))
                .contains("192.0.2.0/28");
    }

    @Test
    void addressOfAJumpHostIsNotCalledThisMachines() throws IOException {
        isAdopted = true;
        Survey.Node direct = node("root", "");
        Survey relayed = survey(
                List.of(new Survey.Node(
                        direct.place(),
                        new LoginUsed("root", true, Optional.of(OWN), Optional.empty(), List.of(), false, true),
                        direct.publicKey(),
                        direct.access(),
                        direct.entries(),
                        List.of(),
                        direct.subnets(),
                        List.of(),
                        List.of(),
                        direct.earlier(),
                        NO_CLIENTS,
                        Optional.empty())),
                List.of());
        String[] withoutNetwork = Arrays.copyOfRange(DECIDED, 2, DECIDED.length);
        for (List<String> answers : List.of(List.<String>of(), List.of("none", ""))) {
            screen.reset();
            policy(relayed, answers, withoutNetwork);
            assertThat(screen.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " "))
                    .contains("jump host, 203.0.113.7/32. All users of that host share its address")
                    .doesNotContainIgnoringCase("this machine");
        }
        screen.reset();
        policy(survey(List.of(direct), List.of()), List.of("none", ""), withoutNetwork);
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .contains("This machine connects")
                .doesNotContain("jump host");
    }

    @Test
    void lostProjectRestoresAdministratorsWithConfirmedKeysOnly() throws IOException {
        EarlierSetup earlier = new EarlierSetup(
                List.of(new Admin("anna", PublicKeyLine.in(PUBLIC_KEY + "\n" + PUBLIC_KEY.replace("GKJl", "GKJm")))),
                new AccessHistory(List.of()));
        Survey survey = survey(List.of(node("pve1", "anna", "", earlier, NO_CLIENTS)), List.of());
        // Only the key in use has a default.
        policy(survey, List.of("", "", "n"), DECIDED);
        assertThat(of("pve1").get(PolicyKeys.HOST_ADMINS))
                .containsExactly(new Admin("anna", PublicKeyLine.in(PUBLIC_KEY)));
        assertThat(of("pve1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).containsExactly("host.admins");
        assertThat(of("pve1").get(PolicyKeys.HOST_ROOT_USERS)).isEmpty();
    }

    @Test
    void accessThatEndedOnAnyNodeNeverEntersThePolicy() throws IOException {
        assertThat(afterRemoval("fix", "root")).contains(OWN, "anna").doesNotContain(OTHER);
        // The key that anna has lost is still one of root's.
        assertThat(afterRemoval("fix", "anna")).contains(OWN, "anna").doesNotContain(OTHER);
        assertThat(afterRemoval("access offboard", "anna")).doesNotContain(OWN, OTHER, "anna");
        assertThat(afterRemoval("fix", "carl")).contains(OWN, OTHER, "anna");
    }

    private String afterRemoval(String command, String account) throws IOException {
        EarlierSetup earlier = new EarlierSetup(
                List.of(new Admin("anna", PublicKeyLine.in(PUBLIC_KEY))), EndedRuns.removal(command, account, OTHER));
        return policy(
                survey(List.of(node("root", ""), node("pve2", "root", "", earlier, NO_CLIENTS)), List.of()),
                List.of(),
                DECIDED);
    }

    @Test
    void repeatedRunOffersOnlyOpenDecisionsAndKeepsEdits() throws IOException {
        present = Optional.of("""
                # ours
                sshd: { authorized_keys: ["%s"] }  # inline
                host:
                    root_users: [anna]
                firewall: { admin_networks: [192.0.2.0/24] }
                backup: { to: /mnt/pve/nas }
                """.formatted(OWN));
        Survey survey = survey(List.of(node("anna", "")), List.of());
        assertThat(policy(survey, List.of("", "none"))).isEqualTo(present.orElseThrow());
        assertThat(policy(survey, List.of("y", "enterprise"))).contains("# ours", "# inline", "channel: enterprise");
        assertThat(of("pve1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).containsExactlyInAnyOrder(OWN, OTHER);
    }

    @Test
    void emptyAnswersAcceptEveryProposal() throws IOException {
        String shared =
                "/dev/sdb1 /mnt/pve/disk ext4 rw 0 0\nnas:/old /mnt/pve/old nfs4 ro 0 0\nnas:/pve /mnt/pve/nas nfs4 rw,hard 0 0\n";
        Survey survey = survey(
                List.of(node("root", "nas:/one /mnt/pve/one nfs rw 0 0\n" + shared), node("root", shared)), List.of());
        assertThat(policy(survey, List.of("", "", "", "", "none")))
                .contains(
                        "- host.admins",
                        OTHER,
                        "root_users: [anna]",
                        "name: anna",
                        PUBLIC_KEY,
                        "to: /mnt/pve/nas/holdfast")
                .doesNotContain(OWN, "admin_networks");
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .doesNotContain("\033")
                .contains("policy add firewall.admin_networks NETWORK");
    }

    @Test
    void passwordLoginProposesOwnKeyAndEnabledChannel() throws IOException {
        assertThat(policy(installation(PUBLIC_KEY, "enterprise"), List.of("", "anna", "", "")))
                .contains("name: anna", PUBLIC_KEY, "channel: enterprise");
        assertThat(policy(installation(PUBLIC_KEY, "enterprise"), List.of(), "--approve-access"))
                .doesNotContain("admins:", "channel");
        assertThat(policy(installation(PUBLIC_KEY), List.of(), "--admin-user", "anna"))
                .contains(PUBLIC_KEY);
    }

    @Test
    void oneAnswerAcceptsTheRecommendations() throws IOException {
        listAnswer = "";

        assertThat(policy(installation(PUBLIC_KEY, "enterprise"), List.of("")))
                .contains("admins:", PUBLIC_KEY, "channel: enterprise")
                .doesNotContain("backup:");
        assertThat(prompts).hasSize(3);
    }

    @Test
    void accountThatEndsTheAccessOfAnotherKeyKeepsItsOwnPrompt() throws IOException {
        listAnswer = "";
        Survey survey = survey(List.of(node("root", "")), List.of());

        assertThat(policy(survey, List.of("", "", "none", "", "none"))).doesNotContain("admins:");
        assertThat(prompts).anyMatch(prompt -> prompt.startsWith("Administrator account"));
    }

    @Test
    void passwordLoginFromAnotherMachineKeepsTheQuestionsAboutAccess() throws IOException {
        listAnswer = "";
        Survey.Node node = installation(PUBLIC_KEY, "enterprise").nodes().getFirst();
        Survey.Clients shared = new Survey.Clients(
                Reading.known(new RecentLogins.Accepted(
                        List.of(new RecentLogins.Login(
                                "root", Cidr.parse("192.0.2.9").orElseThrow(), "password", DAY)),
                        false)),
                Reading.known(new ApiAccounts(List.of(), List.of(), List.of())),
                NO_CLIENTS.closedBy(),
                ExistingAccounts.NONE);
        Survey.Node used = new Survey.Node(
                node.place(),
                node.login(),
                node.publicKey(),
                node.access(),
                KeyEntries.NONE,
                List.of(),
                LocalSubnet.Subnets.NONE,
                node.ownKeys(),
                node.channels(),
                EarlierSetup.NONE,
                shared,
                Optional.empty());

        assertThat(policy(survey(List.of(used), List.of()), List.of("", "none", "", "")))
                .doesNotContain("admins:", "single_administrator");
    }

    @Test
    void encryptionIsOfferedForAShareButNotWithoutPrompts() throws IOException {
        sharing = BackupTrial.Sharing.POSSIBLE;
        Survey survey = survey(List.of(node("anna", "")), List.of());

        assertThat(policy(survey, List.of(), "--backup-to", "/mnt/nas/pve")).doesNotContain("recipients");
        assertThat(screen.toString(StandardCharsets.UTF_8)).doesNotContain("private keys");
        assertThat(policy(survey, List.of("", "", "/mnt/nas/pve", "n", "none"))).doesNotContain("recipients");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("private keys");
    }

    @Test
    void unusableBackupDestinationIsPromptedAgainAndKeptOnlyIfRepeated() throws IOException {
        isUsable = target -> target.text().startsWith("/mnt");
        Survey survey = survey(List.of(node("anna", "")), List.of());

        assertThat(policy(survey, List.of("", "", "/var/backups/pve", "/mnt/nas/pve", "none")))
                .contains("to: /mnt/nas/pve");
        assertThat(policy(survey, List.of("", "", "/var/backups/pve", "/var/backups/pve", "none")))
                .contains("to: /var/backups/pve");
    }

    @ParameterizedTest
    @CsvSource({"20, false", "31, true", ", true"})
    void ownLoginIsOfferedUnlessEveryOneBelongsToThisRun(Integer secondsSinceFirst, boolean isOffered)
            throws IOException {
        RecentLogins.Login login = new RecentLogins.Login(
                "root",
                Cidr.parse("203.0.113.7").orElseThrow(),
                OWN,
                DAY,
                Optional.ofNullable(secondsSinceFirst).map(Duration::ofSeconds));
        Survey.Clients clients = new Survey.Clients(
                Reading.known(new RecentLogins.Accepted(List.of(login), false)),
                NO_CLIENTS.api(),
                NO_CLIENTS.closedBy(),
                ExistingAccounts.NONE);
        Survey.Node node = node("pve1", "root", "", EarlierSetup.NONE, clients);
        RootAccess access = new RootAccess(
                List.of(new RootAccess.Key(OWN, "me@desk", "root", false)), List.of(), Cidr.parse("203.0.113.7"));
        Survey.Node fresh = new Survey.Node(
                node.place(),
                node.login(),
                node.publicKey(),
                Reading.known(access),
                KeyEntries.NONE,
                List.of(),
                LocalSubnet.Subnets.NONE,
                List.of(),
                List.of(),
                EarlierSetup.NONE,
                clients,
                Optional.empty());

        policy(
                survey(List.of(fresh), List.of()),
                isOffered ? List.of("none", "n") : List.of("none"),
                "--admin-network",
                "192.0.2.0/24",
                "--approve-access",
                "--backup-to",
                "none",
                "--admin-user",
                "none");

        assertThat(prompts.stream().anyMatch(prompt -> prompt.startsWith("Keep root's login")))
                .isEqualTo(isOffered);
    }

    @Test
    void serviceCanBePublicButTheApiCannot() throws IOException {
        policy(withServices("ams1"), List.of("1=public", "2=public"), DECIDED);

        assertThat(of("ams1").get(PolicyKeys.FIREWALL_PUBLIC_PORTS)).containsExactly(443);
        assertThat(services("ams1")).isEmpty();
    }

    @Test
    void oneOfSeveralKeysMustBeChosen() throws IOException {
        String second = PUBLIC_KEY.replace("GKJl", "GKJm");
        Survey survey = installation(PUBLIC_KEY + "\n" + second);
        assertThat(policy(survey, List.of("", "anna", "3", "x", "2", "", "none")))
                .contains(second)
                .doesNotContain(PUBLIC_KEY);
        assertThatThrownBy(() -> policy(survey, List.of(), "--admin-user", "anna"))
                .hasMessageContaining("--private-key");
    }

    @Test
    void missingKeyStopsWithTheCommandThatCreatesOne() throws IOException {
        assertThatThrownBy(() -> policy(installation(""), List.of(""))).hasMessageContaining("no SSH key");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("ssh-keygen -t ed25519");
        assertThat(policy(installation(""), List.of("", "", "none"), "--admin-user", "none"))
                .doesNotContain("admins:");
    }

    @Test
    void mixedAndTestChannelsAreNotProposed() {
        assertThat(installation("", "enterprise", "no-subscription").channel()).isEmpty();
        assertThat(installation("", "test").channel()).isEmpty();
    }

    @Test
    void unknownUpdateChannelHasNoDefault() throws IOException {
        Survey survey = survey(List.of(node("anna", "")), List.of());
        assertThat(policy(survey, List.of("y", "", "", "", "test", "no-subscription")))
                .contains("channel: no-subscription");
        assertThat(policy(survey, List.of(), "--update-channel", "enterprise")).contains("channel: enterprise");
        assertThat(policy(survey, List.of())).doesNotContain("channel");
    }

    @Test
    void networksCanBeEditedAfterApproval() throws IOException {
        assertThat(policy(survey(List.of(node("anna", "")), List.of()), List.of("y", "192.0.2.0/24", "", "none")))
                .contains(OWN + "\"  # me@desk", "192.0.2.0/24")
                .doesNotContain("203.0.113.7");
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .contains(
                        "203.0.113.7/32",
                        "other administrators",
                        "own subnet 198.51.100.0/24",
                        "That subnet is public");
    }

    @Test
    void rootKeysThatLoseAccessAreListed() throws IOException {
        Survey survey = survey(List.of(node("root", "")), List.of());
        policy(survey, List.of("", "", "", "", "none"));
        assertThat(screen.toString(StandardCharsets.UTF_8).split("lose access")[1])
                .contains(OTHER, "host.admins")
                .doesNotContain(OWN);
        screen.reset();
        policy(survey, List.of(), "--admin-user", "ops");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("lose access");
    }

    @Test
    void declinedProposalsAreNotRecorded() throws IOException {
        Survey survey = survey(List.of(node("root", "nas:/pve /mnt/pve/nas nfs rw 0 0\n")), List.of());
        assertThat(policy(
                        survey,
                        List.of(
                                "n",
                                "n",
                                "n",
                                "n",
                                "192.0.2.1/24",
                                "192.0.2.0/24, 2001:db8::/64",
                                "none",
                                "none",
                                "none")))
                .contains("admin_networks: [\"192.0.2.0/24\", \"2001:db8::/64\"]")
                .doesNotContain(OWN, OTHER, "host:", "backup:");
        assertThat(of("pve1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).containsExactly("host.admins");
    }

    @Test
    void noKeysOrUsersAreListedWhileNodeIsUnknown() throws IOException {
        Survey survey = survey(List.of(node("anna", "")), List.of("pve2: connection refused"));
        assertThat(policy(survey, List.of(), "--approve-access")).doesNotContain("authorized_keys", "root_users");
    }

    @Test
    void accountIsOfferedOnlyForRootLogin() throws IOException {
        assertThat(policy(survey(List.of(node("anna", "")), List.of()), List.of("y", "", "", "none")))
                .doesNotContain("admin_user");
    }

    @Test
    void withoutPromptsOnlyOptionsAreRecorded() throws IOException {
        assertThat(policy(
                        survey(List.of(node("root", "")), List.of()),
                        List.of(),
                        "--profile",
                        "enhanced",
                        "--break-glass",
                        "ops,anna"))
                .contains("profile: enhanced", "break_glass: [ops, anna]")
                .doesNotContain("authorized_keys", "host:", "firewall:");
    }

    @Test
    void plainAddressIsANetworkOfOneHost() throws IOException {
        assertThat(policy(survey(List.of(node("anna", "")), List.of()), List.of("y", "192.0.2.9", "", "none")))
                .contains("192.0.2.9/32");
    }

    @Test
    void clusterThatIsDownGetsTheOperatorsAccessButNoApprovals() throws IOException {
        isAdopted = true;
        down = List.of("ber1");
        policy(
                survey(withClients("ams1", "ams2").nodes(), List.of("ber1: timeout")),
                List.of(),
                "--approve-access",
                "--admin-network=192.0.2.0/24",
                "--admin-user",
                "ops",
                "--root-login-from",
                "192.0.2.7");
        assertThat(of("ber1").loginUsers()).contains("ops");
        assertThat(of("ber1").get(PolicyKeys.SSHD_ROOT_LOGIN_FROM)).hasSize(1);
        assertThat(of("ber1").get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).hasSize(1);
        assertThat(of("ber1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).isEmpty();
    }

    @Test
    void passwordOnOneNodeDoesNotHideTheRootKeyOfOthers() throws IOException {
        isAdopted = true;
        policy(Survey.joined(List.of(installation(PUBLIC_KEY), withClients("ams1"))), List.of(), DECIDED);
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("--root-login-from");
    }

    @Test
    void groupOfAllNodesGetsNoApprovalsEvenWithTheClustersName() throws IOException {
        isAdopted = true;
        assertThat(policy(inGroups("pve"), List.of(), DECIDED))
                .contains("  pve1:")
                .doesNotContain("  pve:");
    }

    /** Returns the cluster that the last group is named after, with its node in all these groups. */
    private Survey inGroups(String... groups) throws IOException {
        return inGroups(groups[groups.length - 1] + "1", List.of(groups));
    }

    private Survey inGroups(String host, List<String> groups) throws IOException {
        isAdopted = true;
        Path hosts = Files.write(
                directory.resolve("hosts"),
                groups.stream().map(group -> "[" + group + "]\n" + host).toList());
        Survey.Node node = node("anna", "");
        Survey.Place place = new Survey.Place(
                Inventory.load(List.of(hosts.toString())).hosts().getFirst(),
                place(host).cluster(),
                1);
        return survey(
                List.of(new Survey.Node(
                        place,
                        node.login(),
                        node.publicKey(),
                        node.access(),
                        KeyEntries.NONE,
                        List.of(),
                        LocalSubnet.Subnets.NONE,
                        List.of(),
                        List.of(),
                        node.earlier(),
                        NO_CLIENTS,
                        Optional.empty())),
                List.of());
    }

    @Test
    void approvalsGoToTheClustersGroupOrAChosenOne() throws IOException {
        down = List.of("lab1");
        assertThat(policy(inGroups("dell", "zfs", "prod"), List.of(), DECIDED))
                .contains("  prod:")
                .doesNotContain("zfs", "dell");
        Survey unnamed = inGroups("prod1", List.of("berlin", "zfs"));
        assertThat(policy(unnamed, List.of(), DECIDED)).contains("  zfs:").doesNotContain("prod1", "berlin");
        assertThat(policy(unnamed, List.of(""), DECIDED)).contains("  zfs:");
        assertThat(policy(inGroups("prod1", List.of("pve_cluster")), List.of(), DECIDED))
                .contains("  pve_cluster:");
        assertThat(policy(unnamed, List.of("none"), DECIDED))
                .contains("  prod1:")
                .doesNotContain("zfs", "berlin");
        assertThat(policy(unnamed, List.of("all", "berlin"), DECIDED))
                .contains("  berlin:")
                .doesNotContain("prod1");
    }

    @Test
    void groupWithAHostOutsideTheLimitGetsNoApprovals() throws IOException {
        outsideLimit = inGroups("nas1", List.of("physical", "prod")).hosts();

        assertThat(policy(inGroups("physical", "prod"), List.of(), DECIDED))
                .contains("  prod1:")
                .doesNotContain("physical", "  prod:");
    }

    @Test
    void laterApprovalsJoinTheClustersEntry() throws IOException {
        for (String entry : List.of("berlin", "gone,prod1")) {
            present = Optional.of("overrides:\n  %s:\n    sshd: {authorized_keys: ['%s']}\n".formatted(entry, OWN));
            assertThat(policy(inGroups("berlin", "prod"), List.of("y", "y"), DECIDED))
                    .containsOnlyOnce("authorized_keys")
                    .contains(OTHER, "root_users")
                    .doesNotContain("  prod:");
        }
    }

    @Test
    void clusterWithoutKeysGetsAList() throws IOException {
        policy(installation(PUBLIC_KEY), List.of());
        assertThat(of("pve1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).containsExactly("host.admins");
        assertThat(policy(installation(PUBLIC_KEY), List.of(), "--no-approve-access"))
                .doesNotContain("authorized_keys");
    }

    @Test
    void repeatedRunProposesTheListAfterEveryKey() throws IOException {
        present = Optional.of("host: {admins: [{name: anna, keys: ['%s']}]}\n".formatted(PUBLIC_KEY));
        Survey site = inGroups("ber1", List.of("proxmox"));
        String[] options = Arrays.copyOf(DECIDED, DECIDED.length - 1);
        assertThat(policy(site, List.of(), options)).doesNotContain("authorized_keys");
        assertThat(policy(site, List.of("n", "n"), options)).doesNotContain("authorized_keys");
        // The key has no default, and the list has.
        policy(site, List.of("", "n", ""), options);
        assertThat(of("ber1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).containsExactly("host.admins");
        assertThat(of("ams1").get(PolicyKeys.SSHD_AUTHORIZED_KEYS)).isEmpty();
    }

    @Test
    void operatorWithoutAnAccountIsOfferedOne() throws IOException {
        present = Optional.of(
                "host: {admins: [{name: alice, keys: ['%s']}]}\n".formatted(PUBLIC_KEY.replace("GKJl", "GKJm")));
        Survey survey = survey(List.of(node("root", "")), List.of());
        policy(survey, List.of(), "--admin-user", "alice");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("--admin-user and a new name");
        present = Optional.of(policy(survey, List.of("none", "alice", "bob", "", "none"), "--no-approve-access"));
        assertThat(of("pve1").get(PolicyKeys.HOST_ADMINS))
                .hasSize(2)
                .contains(new Admin("bob", PublicKeyLine.in(PUBLIC_KEY)));
        assertThat(policy(survey, List.of("none", "", "none"), "--no-approve-access"))
                .isEqualTo(present.orElseThrow());
    }

    @Test
    void repeatedOptionsAddButNeitherReplaceNorApproveALaterKey() throws IOException {
        present = Optional.of("sshd: {authorized_keys: [host.admins], root_login_from: [192.0.2.7]}\n");
        Survey survey = survey(List.of(node("root", "")), List.of());
        policy(survey, List.of(), "--root-login-from", "192.0.2.7/32,192.0.2.8/32");
        assertThat(of("pve1").get(PolicyKeys.SSHD_ROOT_LOGIN_FROM)).hasSize(2);
        assertThatThrownBy(() -> policy(survey, List.of(), "--approve-access"))
                .hasMessageContaining("--approve-access");
        assertThatThrownBy(() -> policy(survey, List.of(), "--profile", "enhanced"))
                .hasMessageContaining("--profile");
    }

    @Test
    void singleAdministratorIsRecordedForItsClusterOnly() throws IOException {
        Survey.Clients onlyRoot = new Survey.Clients(
                Reading.known(RecentLogins.Accepted.NONE),
                Reading.known(new ApiAccounts(List.of(), List.of(), List.of())),
                NO_CLIENTS.closedBy(),
                ExistingAccounts.NONE);
        assertThat(policy(with(onlyRoot, "ams1"), List.of(), DECIDED)).doesNotContain("single_administrator");
        policy(with(onlyRoot, "ams1", "ber1"), List.of("y", ""), DECIDED);
        assertThat(of("ams1").get(PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR)).isTrue();
        assertThat(of("ber1").get(PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR)).isFalse();
    }
}
