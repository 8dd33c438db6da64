package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a channel receives from a new machine, a narrower scan, and a scan whose history is broken. */
@Tag("slow")
final class AlertArrivesTest {

    private static final String FIREWALL = "--checks firewall.enabled";
    private static final String FAILING = "failing pve2 firewall.enabled";
    private static final String NEW = "newly " + FAILING;
    private static final String ENDED = "no longer " + FAILING;

    @TempDir
    private Path directory;

    private Replay cluster;

    @SuppressWarnings("NullAway.Init")
    private Invocation last;

    private final List<JsonNode> notices = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = Replay.of(Replay.PVE8, directory);
    }

    /** Returns the events that this scan passed to the channel. The channel fails while the file "down" exists. */
    private List<String> scan(String options) throws IOException {
        Path inbox = Files.writeString(directory.resolve("inbox"), "");
        List<String> words = new ArrayList<>(List.of(("scan " + options).strip().split(" ")));
        words.addAll(
                List.of("--notify", "command=cat >>%s && test ! -e %s".formatted(inbox, directory.resolve("down"))));
        last = cluster.run(words.toArray(String[]::new));
        List<String> events = new ArrayList<>();
        for (String line : Files.readAllLines(inbox)) {
            notices.add(JsonMapper.shared().readTree(line));
            for (JsonNode event : notices.getLast().path("events")) {
                events.add("%s %s %s"
                        .formatted(
                                event.path("description").asString(),
                                event.path("subject").asString(),
                                event.path("check").asString(""))
                        .strip());
            }
        }
        return events;
    }

    private void stopFirewall() {
        cluster.fault("pve2", "firewall.");
    }

    @Test
    void scanWithoutStateSendsItsFailuresWithAdvice() throws IOException {
        stopFirewall();

        assertThat(scan(FIREWALL + " --store none")).containsExactly(FAILING);
        assertThat(scan(FIREWALL)).containsExactly(FAILING);
        assertThat(scan(FIREWALL)).isEmpty();

        assertThat(notices.getLast().path("text").asString())
                .contains("For firewall.enabled on pve2:", "holdfast scan -v --checks firewall.enabled")
                .doesNotContain("report show", "--store");
    }

    @Test
    void narrowerScanRepeatsNothingAndHidesNothing() throws IOException {
        stopFirewall();
        assertThat(scan("")).contains(FAILING);
        assertThat(scan("-l pve2")).isEmpty();
        assertThat(scan(FIREWALL)).isEmpty();
        cluster.restore();
        assertThat(scan(FIREWALL)).containsExactly(ENDED);
        assertThat(scan("")).doesNotContain(ENDED);
        stopFirewall();
        assertThat(scan("")).contains(NEW);
        assertThat(scan(FIREWALL)).isEmpty();
    }

    @Test
    void nodeThatAnotherScanReportedAsUnreachableIsReportedAgainAfterItsReturn() throws IOException {
        scan(FIREWALL);
        cluster.down("pve2");
        assertThat(scan(FIREWALL + " -l pve2")).containsExactly("unreachable pve2");
        cluster.restore();
        assertThat(scan(FIREWALL)).containsExactly("reachable again pve2");
        cluster.down("pve2");
        assertThat(scan(FIREWALL)).containsExactly("unreachable pve2");
    }

    @Test
    void failureThatReturnsAfterAnotherScanReportedItsEndIsSent() throws IOException {
        stopFirewall();
        scan(FIREWALL);
        cluster.restore();
        assertThat(scan(FIREWALL + " -l pve2")).containsExactly(ENDED);
        stopFirewall();
        assertThat(scan(FIREWALL)).containsExactly(NEW);
    }

    @Test
    void scanWithASelectionReportsThatItSucceedsAgain() throws IOException {
        scan("");
        scan(FIREWALL);
        assertThat(scan(FIREWALL + " --policy " + directory.resolve("missing.yml")))
                .containsExactly("run failed");
        assertThat(scan(FIREWALL)).containsExactly("run succeeded again");
    }

    @Test
    void failureThatABaselineHidesFromOneScanIsSentByAnother() throws IOException {
        scan(FIREWALL);
        stopFirewall();
        cluster.run("scan", "--checks", "firewall.enabled", "-l", "pve2");
        assertThat(scan(FIREWALL + " -l pve2 --since last")).isEmpty();
        assertThat(scan(FIREWALL + " -l pve2")).isEmpty();
        assertThat(scan(FIREWALL)).containsExactly(NEW);
    }

    @Test
    void limitWithAllMembersKeepsTheClustersResultCurrent() throws IOException {
        String checks = "--checks access.token-expiry";
        Runnable fault = () -> List.of("pve1", "pve2", "pve3").forEach(node -> cluster.fault(node, "access.files"));
        fault.run();
        assertThat(scan(checks + " -l pve*")).singleElement().asString().startsWith("failing");
        cluster.restore();
        assertThat(scan(checks)).singleElement().asString().startsWith("no longer");
        fault.run();
        assertThat(scan(checks + " -l pve*")).singleElement().asString().startsWith("newly failing");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void lastMessageAboutEverythingThatAScanExaminedIsTrueAndNoneIsRepeated(int seed) throws IOException {
        Random random = new Random(seed);
        List<String> nodes = List.of("pve1", "pve2", "pve3");
        Set<String> reported = new HashSet<>();
        for (int step = 0; step < 25; step++) {
            cluster.restore();
            Set<String> faults = new HashSet<>();
            for (String fault : List.of("pve2", "pve2 firewall.enabled", "pve2 time.synchronized")) {
                if (random.nextInt(3) == 0) {
                    faults.add(fault);
                    switch (fault) {
                        case "pve2" -> cluster.down("pve2");
                        case "pve2 firewall.enabled" -> stopFirewall();
                        default -> cluster.fault("pve2", "time.");
                    }
                }
            }
            List<String> hosts =
                    List.of(nodes, nodes, List.of("pve1"), List.of("pve2")).get(random.nextInt(4));
            String checks = List.of("firewall.enabled", "time.synchronized", "firewall.enabled,time.synchronized")
                    .get(random.nextInt(3));
            String options = "--checks " + checks + (hosts.size() == 1 ? " -l " + hosts.getFirst() : "");

            for (String event : scan(options)) {
                String fault = event.substring(event.indexOf("pve"));
                boolean hasEnded = event.startsWith("no longer failing") || event.startsWith("reachable again");
                assertThat(hasEnded ? reported.remove(fault) : reported.add(fault))
                        .as("step %d (%s): '%s' is new", step, options, event)
                        .isTrue();
            }

            Set<String> examined = new HashSet<>(hosts);
            if (hosts.contains("pve2") && !faults.contains("pve2")) {
                List.of(checks.split(",")).forEach(check -> examined.add("pve2 " + check));
            }
            for (String subject : examined) {
                assertThat(reported.contains(subject))
                        .as("step %d (%s): a fault of '%s' is reported", step, options, subject)
                        .isEqualTo(faults.contains(subject));
            }
        }
    }

    private void changeFileOf(String node) {
        cluster.edit(node, "config.files", text -> text.replace("bridge-fd 0", "bridge-fd 2"));
    }

    @Test
    void scanOfOneMemberNeitherRepeatsNorEndsAWiderFailureOfTheCluster() throws IOException {
        String nightly = "--checks config.drift";
        String narrow = nightly + " -l pve2";
        cluster.run("scan");
        cluster.program().run("approve", "last", "--why", "test");
        changeFileOf("pve2");
        changeFileOf("pve3");
        assertThat(scan(nightly)).hasSize(1);
        assertThat(scan(narrow)).isEmpty();
        assertThat(scan(nightly)).isEmpty();

        cluster.restore();
        changeFileOf("pve3");
        assertThat(scan(narrow)).isEmpty();
        assertThat(scan(nightly)).containsExactly("improved recorded config.drift");

        changeFileOf("pve2");
        assertThat(scan(narrow)).containsExactly("changed recorded config.drift");
    }

    @Test
    void returningFailureOfAClusterIsSentOnceByTheNarrowerOrTheFullScan() throws IOException {
        String nightly = "--checks access.token-expiry";
        String narrow = nightly + " -l pve2";
        Runnable fault = () -> List.of("pve1", "pve2", "pve3").forEach(node -> cluster.fault(node, "access.files"));
        fault.run();
        assertThat(scan(narrow)).hasSize(1);
        assertThat(scan(nightly)).isEmpty();
        cluster.restore();
        assertThat(scan(nightly)).hasSize(1);
        fault.run();

        List<String> events = new ArrayList<>(scan(narrow));
        events.addAll(scan(nightly));

        assertThat(events).containsExactly("newly failing recorded access.token-expiry");
    }

    @Test
    void scansOfSingleMembersRepeatNothingOfAFaultyCluster() throws IOException {
        cluster = Replay.of(Replay.PVE8_FAULTY, directory);
        scan("");

        for (String options : List.of("-l pve1", "-l pve3", "", "-l pve1", "-l pve3", "")) {
            assertThat(scan(options)).as(options).isEmpty();
        }
    }

    @Test
    void subjectCountsTheFailuresAndEqualAdviceIsPrintedOnce() throws IOException {
        cluster = Replay.of(Replay.PVE8_FAULTY, directory);
        scan("--checks sshd.root-login,sshd.password-authentication,time.synchronized,firewall.enabled");

        assertThat(notices.getLast().path("headline").asString())
                .isEqualTo("holdfast: HIGH: 12 failures on pve1, pve2, pve3; worst: firewall.enabled");
        assertThat(notices.getLast().path("text").asString())
                .contains("For sshd.password-authentication, sshd.root-login on pve1, pve2, pve3:")
                .contains("00-holdfast-password-authentication.conf", "00-holdfast-root-login.conf")
                .contains("holdfast fix --checks firewall.enabled,time.synchronized ")
                .containsOnlyOnce("keep a root session open")
                .containsOnlyOnce("holdfast fix");
    }

    @ParameterizedTest
    @ValueSource(strings = {"part", "entry"})
    void shardThatCannotBeStoredSendsItsFailures(String table) throws IOException, SQLException {
        Path history = directory.resolve("history.db");
        String options = FIREWALL + " --shard 1/1 --store " + history;
        scan(options);
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + history);
                Statement statement = database.createStatement()) {
            statement.execute(
                    "CREATE TRIGGER full BEFORE INSERT ON %s BEGIN SELECT RAISE(FAIL, 'full'); END".formatted(table));
        }
        stopFirewall();

        assertThat(scan(options)).containsExactly(FAILING, "history not written");
        assertThat(last.code()).isEqualTo(3);
    }

    @Test
    void advisedCommandsKeepTheLimit() throws IOException {
        cluster = Replay.of(Replay.PVE8_FAULTY, directory);
        scan("--checks time.synchronized,sshd.root-login,sshd.crypto -l pve2");

        assertThat(notices.getLast().path("text").asString().lines())
                .filteredOn(line -> line.startsWith("holdfast fix") || line.startsWith("holdfast scan"))
                .anyMatch(line -> line.startsWith("holdfast fix"))
                .allMatch(line -> line.matches(".* (-l|--limit) pve2( .*)?"));
    }

    @Test
    void firstFailureOfACheckThatAnUpgradeAddsIsSentOnce() throws IOException {
        cluster = Replay.of(Replay.PVE8_FAULTY, directory);
        String check = "cluster.migration-encryption";
        Path policy = Files.writeString(directory.resolve("policy.yml"), "checks_version: 1\n");
        String options = "--checks %s --policy %s".formatted(check, policy);
        assertThat(scan(options)).isEmpty();
        Files.writeString(policy, "checks_version: latest\n");

        assertThat(scan(options)).singleElement().asString().contains("failing", check);
        assertThat(scan(options)).isEmpty();
    }

    @Test
    void narrowerScanDoesNotReportTheRestOfItsBaselineAsRemoved() throws IOException {
        Path report = directory.resolve("baseline.json");
        cluster.run("scan", "--checks", "firewall.enabled", "--report", "json=" + report);
        stopFirewall();

        assertThat(scan(FIREWALL + " -l pve2 --store none --since " + report)).containsExactly(NEW);
    }

    @Test
    void retryKeepsItsIdAndAReturningFailureGetsANewOne() throws IOException {
        stopFirewall();
        Path down = Files.createFile(directory.resolve("down"));
        scan(FIREWALL);
        Files.delete(down);
        scan(FIREWALL);
        for (int i = 0; i < 2; i++) {
            cluster.restore();
            scan(FIREWALL);
            stopFirewall();
            scan(FIREWALL);
        }

        List<String> ids =
                notices.stream().map(notice -> notice.path("id").asString()).toList();
        assertThat(ids.get(1)).isEqualTo(ids.get(0));
        assertThat(ids.subList(1, ids.size())).hasSize(5).doesNotHaveDuplicates();
    }

    @Test
    void historyThatCannotBeWrittenStopsNoNotification() throws IOException, SQLException {
        Path history = directory.resolve("history.db");
        String options = FIREWALL + " --store " + history;
        scan(options);
        // File modes do not stop root.
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + history);
                Statement statement = database.createStatement()) {
            statement.execute(
                    "CREATE TRIGGER full BEFORE INSERT ON notification_state BEGIN SELECT RAISE(FAIL, 'full'); END");
        }
        stopFirewall();

        assertThat(scan(options)).containsExactly(NEW, "history not written");
        assertThat(last.code()).isEqualTo(3);
        assertThat(scan(options + " --policy " + directory.resolve("missing.yml")))
                .containsExactly("run failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --since last", " --since approved", " --since 20260101T", " --shard 1/1"})
    void historyThatCannotBeCreatedStopsNoNotification(String option) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        stopFirewall();

        assertThat(scan(FIREWALL + option + " --store " + file.resolve("history.db")))
                .containsExactly(FAILING, "history not written");
        assertThat(last.code()).isEqualTo(3);
    }
}
