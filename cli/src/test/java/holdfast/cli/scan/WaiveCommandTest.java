package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.console.Operator;
import holdfast.cli.replay.Replay;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverEditor;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WaiveCommandTest {

    private static final String ORIGINAL = "# our policy\nprofile: baseline # for now\n";

    private static final String DISCARDS_LOGINS = "MaxLevelStore warning /etc/systemd/journald.conf";

    private Replay cluster;
    private Path policy;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = Replay.of(Replay.PVE9, directory).fault("pve2", "time.");
        Stream.of("pve1", "pve2", "pve3").forEach(node -> cluster.fault(node, "access.files"));
        policy = Files.writeString(directory.resolve("policy.yml"), ORIGINAL);
    }

    private Invocation run(String words) {
        return cluster.run(Stream.concat(Stream.of(words.split(" ")), Stream.of("--policy", policy.toString()))
                .toArray(String[]::new));
    }

    @Test
    void waivesFailingNodesAndScanListsTheExpiry() throws IOException {
        assertThat(run("scan --checks time.synchronized").code()).isEqualTo(1);
        Invocation waived = run("waive time.synchronized --until 2099-01-31 --why ticket");
        assertThat(waived.out())
                .startsWith("waived time.synchronized on pve2 until 2099-01-31 (owner: " + Operator.name());
        String written = Files.readString(policy);
        assertThat(written).startsWith(ORIGINAL);

        Invocation scan = run("scan --checks time.synchronized");
        assertThat(scan.code()).isZero();
        assertThat(scan.out()).contains("waived: time.synchronized on pve2 until 2099-01-31");
        assertThat(run("scan --checks time.synchronized -v").out()).contains("for pve2 by");

        assertThat(run("waive time.synchronized --until 2099-01-31 --why ticket")
                        .out())
                .startsWith("already waived");
        assertThat(policy).hasContent(written);
    }

    @Test
    void clusterCheckIsWaivedUnderTheClusterName() {
        assertThat(run("waive access.expired-tokens --until 30d --why ticket --who ops")
                        .out())
                .contains(" on recorded until ");
        assertThat(run("scan --checks access.expired-tokens").code()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "time.synchronised --until 30d | time.synchronized",
                "time.synchronized --until 2020-01-01 | is in the past",
                "time.synchronized --until 31.01.2099 | is not a valid date",
                "time.synchronized --until 30d --on pve22 | did you mean",
                "access.expired-tokens --until 30d --on pve1 | use --on recorded",
                "sshd.crypto --until 30d | does not fail"
            })
    void errorLeavesThePolicyUnchanged(String words, String message) {
        Invocation refused = run("waive " + words + " --why ticket");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains(message);
        assertThat(policy).hasContent(ORIGINAL);
    }

    @Test
    void refusesWhenTheInventoryOverridesTheWaivers() throws IOException {
        Files.writeString(
                cluster.inventory(),
                "holdfast={'waivers': [{'check': 'a', 'nodes': ['b'], 'reason': 'r', 'owner': 'o', 'expires': '2099-01-01'}]}\n",
                StandardOpenOption.APPEND);
        assertThat(run("waive time.synchronized --until 30d --why ticket").err())
                .contains("overrides the policy file");
        assertThat(policy).hasContent(ORIGINAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void preservesEncodingAndWindowsLineEndings(Charset charset) throws IOException {
        String original = "\uFEFF" + ORIGINAL.replace("\n", "\r\n");
        Files.writeString(policy, original, charset);
        assertThat(run("waive time.synchronized --on pve2 --until 30d --why ticket")
                        .code())
                .isZero();
        assertThat(Files.readString(policy, charset)).startsWith(original).doesNotContainPattern("[^\r]\n");
        assertThat(run("scan --checks time.synchronized").code()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "access.expired-tokens | pve1 | write nodes: [recorded]",
                "time.synchronized | recorded | write nodes: [pve1, pve2, pve3]",
                "access.expired-tokens | recordet | did you mean"
            })
    void unmatchedWaiverIsReportedWithTheCorrectName(String check, String node, String message) throws IOException {
        Files.writeString(
                policy,
                "waivers: [{check: %s, nodes: [%s], reason: r, owner: o, expires: 2099-01-01}]\n"
                        .formatted(check, node));
        assertThat(run("scan --checks " + check).out().replaceAll("\\s+", " ")).contains("waiver unmatched", message);
    }

    @Test
    void severalChecksAreWaivedTogetherOrNotAtAll() {
        assertThat(run("waive time.synchronized sshd.crypto --until 30d --why ticket")
                        .code())
                .isEqualTo(2);
        assertThat(policy).hasContent(ORIGINAL);
        run("waive time.synchronized access.expired-tokens --until 30d --why ticket");
        assertThat(run("scan --checks time.synchronized,access.expired-tokens").code())
                .isZero();
    }

    private void addRootToken() {
        cluster.section("access.files", "users", "user:root@pam:1:0::::::\ntoken:root@pam!all:0:0::\n");
    }

    private void addLogSetting(String node, String line) {
        cluster.edit(node, "logging.path", output -> output.replace("#: state\n", "#: state\n" + line + "\n"));
    }

    private Invocation choose(String... answers) {
        return cluster.program().answering(List.of(answers), cluster.words("waive", "--policy", policy.toString()));
    }

    @Test
    void promptAcceptsNeitherCriticalNorFixableFailures() throws IOException {
        addRootToken();
        Invocation waived = choose("99", "all", "yesterday", "", "", "ticket");
        assertThat(waived.code()).as(waived.err()).isZero();
        assertThat(waived.out()).contains("access.root-tokens on recorded: critical");
        assertThat(WaiverEditor.waivers(Files.readString(policy)))
                .noneMatch(Waiver::isEntire)
                .map(Waiver::check)
                .contains("access.token-ownership")
                .doesNotContain("access.root-tokens", "access.token-expiry");
        String written = Files.readString(policy);
        assertThat(choose().code()).isZero();
        assertThat(policy).hasContent(written);
    }

    @Test
    void promptAcceptsUnknownResultsWithTheFailureThatCausesThem() throws IOException {
        addLogSetting("pve1", DISCARDS_LOGINS);
        String scan = "scan --checks logging.retention,logging.auth-failures,host.brute-force";
        assertThat(run(scan + " --format json").with("unknown")).hasSize(2);

        Invocation waived = choose("all", "30d", "ticket");

        assertThat(waived.out())
                .contains("host.brute-force on pve1: unknown because of this failure")
                .doesNotContain("the result is unknown");
        assertThat(WaiverEditor.waivers(Files.readString(policy))).noneMatch(Waiver::isEntire);
        assertThat(run(scan).code()).isZero();
    }

    @Test
    void promptDoesNotAcceptAnUnknownResultWithAnotherCause() throws IOException {
        addLogSetting("pve1", DISCARDS_LOGINS);
        cluster.edit("pve2", "logging.path", output -> "");

        assertThat(choose("all", "30d", "ticket").out())
                .contains("logging.auth-failures on recorded: the result is unknown");
        assertThat(WaiverEditor.waivers(Files.readString(policy)))
                .filteredOn(waiver -> waiver.covers(Waiver.UNKNOWN))
                .singleElement()
                .returns("host.brute-force", Waiver::check)
                .returns(List.of("pve1"), Waiver::nodes);
    }

    @Test
    void promptDoesNotAcceptAnUnknownResultWithAnotherNodesFailure() throws IOException {
        cluster.edit("pve1", "logging.logs", output -> output.replace("stored disk", "stored memory"));
        addLogSetting("pve1", "Storage none /etc/systemd/journald.conf");
        addLogSetting("pve2", "journal-memory /var/log log2ram");

        assertThat(choose("all", "30d", "ticket").out())
                .contains("logging.retention on pve2", "logging.auth-failures on recorded: the result is unknown");
        assertThat(WaiverEditor.waivers(Files.readString(policy))).noneMatch(waiver -> waiver.covers(Waiver.UNKNOWN));
    }

    @Test
    void promptAcceptsAFailureAndAnUnknownResultOfOneCheck() throws IOException {
        addLogSetting("pve1", DISCARDS_LOGINS);
        cluster.edit(
                "pve2",
                "access.failed-logins",
                output -> output.replace("#: unstopped\n", "#: unstopped\nssh\t10.200.1.9\t1899000000"));
        String scan = "scan --checks host.brute-force";
        Invocation before = run(scan + " --format json");
        assertThat(before.with("unknown")).containsExactly("pve1 host.brute-force");
        assertThat(before.with("fail")).containsExactly("pve2 host.brute-force");

        Invocation waived = choose("all", "30d", "ticket");

        assertThat(run(scan).code()).as(waived.out()).isZero();
    }

    @Test
    void nothingIsWaivedWithoutACompleteChoice() {
        assertThat(choose("").code()).isZero();
        assertThat(choose("1", "30d").code()).isEqualTo(2);
        assertThat(run("waive --until 30d --why ticket").code()).isEqualTo(2);
        assertThat(policy).hasContent(ORIGINAL);
    }

    @Test
    void promptRenewsExpiredWaivers() throws IOException {
        addRootToken();
        choose("all", "2099-01-31", "ticket");
        String written = Files.readString(policy);
        Files.writeString(policy, written.replace("2099", "2020"));
        choose("all", "2099-01-31", "ticket");
        assertThat(policy).hasContent(written);
    }

    @Test
    void promptDoesNotRenewABroaderWaiver() throws IOException {
        addRootToken();
        Files.writeString(
                policy,
                "waivers:\n  - {check: access.token-ownership, nodes: [recorded], reason: r, owner: o, expires: 2020-01-01}\n");
        choose("all", "30d", "ticket");
        assertThat(policy).content().contains("2020-01-01");
        assertThat(run("scan --checks access.token-ownership").code()).isZero();
    }

    @Test
    void scanNamesWaiveOnlyIfItHasSomethingToOffer() {
        addRootToken();
        assertThat(run("scan --checks access.token-ownership").out().lines())
                .last()
                .asString()
                .contains(" waive ");
        assertThat(run("scan --checks access.root-tokens").out()).doesNotContain(" waive ");
        assertThat(run("scan --checks access.token-ownership,access.token-expiry")
                        .out())
                .doesNotContain(" waive ");
    }
}
