package holdfast.cli.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Each command has an empty state directory, as on a runner that keeps nothing. */
@Tag("integration")
final class BaselineFileTest {

    private static final String CHECKS = "config.drift,site.job,firewall.enabled,sshd.root-login";

    @TempDir
    private Path directory;

    private SimulatedCluster cluster;
    private Path baseline;
    private Path proposal;

    @BeforeEach
    void start() throws IOException {
        TokenNodes.assumePerl();
        cluster = TokenNodes.start(3);
        baseline = directory.resolve("baseline.yml");
        proposal = directory.resolve("proposal.yml");
        cluster.node(1).file("/etc/cron.d/job", "# jobs\n");
        writeCheck("true");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** The fix of this check writes a cron job, and then runs a command that stands for a colleague at work. */
    private void writeCheck(String meanwhile) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("own")).resolve("job.yml"), """
                id: site.job
                title: The job exists
                severity: low
                require: [{file: /etc/cron.d/job, contains: daily}]
                fix: [{line: '@daily root true', in: /etc/cron.d/job}, {run: '%s', undo: 'true'}]
                """.formatted(meanwhile));
    }

    private Program runner() throws IOException {
        return Program.in(Files.createTempDirectory(directory, "state"));
    }

    private Invocation run(Program program, String command, String... more) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(more));
        words.addAll(TokenNodes.with(cluster));
        if (!command.equals("undo")) {
            words.addAll(List.of("--checks-dir", directory.resolve("own").toString()));
        }
        return program.run(words);
    }

    private void approve() throws IOException {
        run(runner(), "scan", "--checks", CHECKS, "--propose-baseline", baseline.toString());
    }

    private Invocation nightly(String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(List.of("--checks", CHECKS, "--format", "json", "--since", "approved", "--fail-on-drift"));
        words.addAll(List.of("--baseline", baseline.toString(), "--propose-baseline", proposal.toString()));
        return run(runner(), "scan", words.toArray(String[]::new));
    }

    private Invocation fix(Program program, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(
                List.of("--yes", "--checks", "site.job", "-l", cluster.node(1).name()));
        words.addAll(List.of("--baseline", baseline.toString()));
        return run(program, "fix", words.toArray(String[]::new));
    }

    private void commitProposal() throws IOException {
        Files.writeString(baseline, Files.readString(proposal));
    }

    private static List<String> differences(Invocation scan) {
        return scan.json()
                .at("/drift/differences")
                .valueStream()
                .map(one -> one.get("kind").asString() + " " + one.path("check").asString(""))
                .toList();
    }

    private static String configDrift(Invocation scan) {
        for (JsonNode finding : scan.json().at("/clusters/0/findings")) {
            if (finding.get("check").asString().equals("config.drift")) {
                return finding.get("message").asString();
            }
        }
        throw new AssertionError("config.drift has no result");
    }

    @Test
    void unchangedFleetHasNoDriftAndGivesTheSameBytes() throws IOException {
        approve();
        Path html = directory.resolve("scan.html");
        Path markdown = directory.resolve("scan.md");
        Invocation quiet = nightly("--report", "html=" + html, "--report", "markdown=" + markdown);
        assertThat(html).content().contains("the baseline file, <code>baseline.yml");
        assertThat(markdown).content().contains("since the baseline file `baseline.yml`");
        assertThat(quiet.code()).as(quiet.err()).isZero();
        assertThat(differences(quiet)).isEmpty();
        assertThat(proposal).hasSameBinaryContentAs(baseline);

        Program laptop = runner();
        run(laptop, "scan", "--checks", CHECKS);
        Path approved = directory.resolve("approved.yml");
        assertThat(laptop.run("approve", "last", "--why", "first", "--out", approved.toString())
                        .code())
                .isZero();
        assertThat(approved).hasSameBinaryContentAs(baseline);
        assertThat(Files.readString(baseline))
                .contains("site.job:\n      status: fail")
                .doesNotContain(LocalDate.now(ZoneOffset.UTC).toString(), directory.toString(), "first");
    }

    @Test
    void emptyStateFindsTheSameDriftAsAHistoryAndProposesTheFileThatAcceptsIt() throws IOException {
        Program laptop = runner();
        run(laptop, "scan", "--checks", CHECKS);
        laptop.run("approve", "last", "--why", "first", "--out", baseline.toString());

        cluster.node(2).file("/etc/cron.d/new", "* * * * * root echo PLANTED-SECRET\n");
        cluster.node(3).file("/etc/cron.d/job", "@daily root true\n");
        cluster.share("/etc/pve/firewall/cluster.fw", "[OPTIONS]\nenable: 0\n");
        Invocation withHistory = run(laptop, "scan", "--checks", CHECKS, "--format", "json", "--since", "approved");
        Invocation withFile = nightly();

        assertThat(withFile.code()).isEqualTo(1);
        assertThat(differences(withFile))
                .contains("failing config.drift", "failing firewall.enabled", "fixed site.job")
                .isEqualTo(differences(withHistory));
        assertThat(configDrift(withFile)).contains("/etc/cron.d/new added").isEqualTo(configDrift(withHistory));
        assertThat(Files.readString(proposal)).contains(":/etc/cron.d/new").doesNotContain("PLANTED-SECRET");

        commitProposal();
        assertThat(nightly().code()).isZero();
    }

    @Test
    void onlyRegressionsAreSentWithoutAChannelState() throws IOException {
        approve();
        Path sent = directory.resolve("sent");
        String channel = "command=tee " + sent;
        cluster.node(3).file("/etc/cron.d/job", "@daily root true\n");
        nightly("--notify", channel);
        assertThat(Files.readString(sent))
                .contains("/etc/cron.d/job", "proposal.yml")
                .doesNotContain("no longer");

        // Now the only difference is a check that has passed since.
        String withFailure = Files.readString(baseline);
        String accepted = Files.readString(proposal);
        int start = "\nconfiguration ".length();
        Files.writeString(
                baseline,
                withFailure.substring(0, withFailure.indexOf("\nconfiguration ") + start)
                        + accepted.substring(accepted.indexOf("\nconfiguration ") + start));
        Files.delete(sent);
        assertThat(differences(nightly("--notify", channel))).containsExactly("fixed site.job");
        assertThat(sent).doesNotExist();
    }

    @Test
    void failureOfACheckThatTheFileLacksIsDriftUntilItsProposalIsCommitted() throws IOException {
        run(runner(), "scan", "--checks", CHECKS.replace("site.job,", ""), "--propose-baseline", baseline.toString());

        Invocation added = nightly();
        assertThat(added.code()).isEqualTo(1);
        assertThat(differences(added)).containsOnly("failing site.job");

        commitProposal();
        assertThat(nightly().code()).isZero();
    }

    @Test
    void fixIsDriftUntilItsProposalIsCommitted() throws IOException {
        approve();
        String before = Files.readString(baseline);
        Program job = runner();
        Invocation fixed = fix(job, "--propose-baseline", proposal.toString());
        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
        assertThat(baseline).hasContent(before);
        String proposed = Files.readString(proposal);
        assertThat(configDrift(nightly())).contains("/etc/cron.d/job", "holdfast run");

        Files.writeString(baseline, proposed);
        assertThat(differences(nightly())).isEmpty();

        // The file has no earlier text of the cron job, so it cannot show that an undo has restored an approved one.
        assertThat(run(job, "undo", "last", "--yes", "--baseline", baseline.toString())
                        .code())
                .isZero();
        assertThat(differences(nightly())).containsExactlyInAnyOrder("failing site.job", "failing config.drift");
    }

    @Test
    void proposalOfAFixAcceptsNoOtherChange() throws IOException {
        approve();
        cluster.node(1).file("/etc/cron.d/earlier", "* * * * * root true\n");
        writeCheck("echo other >/etc/cron.d/meanwhile");
        assertThat(fix(runner()).code()).isZero();

        assertThat(configDrift(nightly()))
                .contains("/etc/cron.d/earlier", "/etc/cron.d/meanwhile")
                .doesNotContain("/etc/cron.d/job");
    }

    @Test
    void whatAScanDidNotReadStaysApproved() throws IOException {
        approve();
        nightly("-l", cluster.node(1).name());
        assertThat(proposal).hasSameBinaryContentAs(baseline);

        cluster.node(3).close();
        Invocation partial = nightly();
        assertThat(partial.code()).isEqualTo(3);
        assertThat(differences(partial)).contains("lost ");
        assertThat(proposal).hasSameBinaryContentAs(baseline);
    }

    @Test
    void missingBaselineIsNeverAQuietNight() throws IOException {
        Invocation refused = run(runner(), "scan", "--since", "approved", "--baseline", baseline.toString());
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("baseline.yml does not exist");

        assertThat(nightly().code()).isEqualTo(3);
        commitProposal();
        assertThat(nightly().code()).isZero();
    }

    @Test
    void fileOfAnotherKindIsNeverOverwritten() throws IOException {
        Files.writeString(proposal, "sshd: {max_auth_tries: 3}\n");
        Invocation refused = nightly();
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("proposal.yml:1", "not a baseline file");
        assertThat(proposal).hasContent("sshd: {max_auth_tries: 3}\n");
    }

    @Test
    void checkThatWouldWaitForAHistoryIsUnknownOnARunner() throws IOException {
        approve();
        String users = cluster.node(1).read("/etc/pve/user.cfg");
        cluster.share("/etc/pve/user.cfg", users + "user:unused-operator@pve:1:0::::::\n");
        String[] scan = {"--checks", "access.unused-users", "--format", "json", "--baseline", baseline.toString()};
        assertThat(run(runner(), "scan", scan).with("unknown")).hasSize(1);
        assertThat(run(runner(), "scan", "--checks", "access.unused-users", "--baseline", baseline.toString())
                        .out())
                .contains("\n    holdfast policy set access.unused_days 0\n");

        Program laptop = runner();
        run(laptop, "scan", scan);
        assertThat(run(laptop, "scan", scan).with("skip")).hasSize(1);
    }
}
