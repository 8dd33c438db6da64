package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.AdviceLayout;
import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fixes and undos on a node whose real sshd has files that it has not loaded. */
@Tag("containers")
class UnloadedEditRealTest {

    private static final String OWN = "/etc/ssh/sshd_config.d/50-own.conf";
    private static final String CRYPTO = "sshd.crypto";

    private RealNode node;
    private RealFix fix;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        RealCluster cluster = SharedCluster.fresh(Release.BOOKWORM);
        node = cluster.node("pve1");
        fix = new RealFix(cluster, directory);
    }

    private Invocation fix(String checks) {
        return fix.fix("ops", "", "--yes", "-l", "pve1", "--time-factor", "3", "--checks", checks);
    }

    /** Runs the fix of a check file with one step. */
    private Invocation own(String step, String test) throws IOException {
        Path checks = Files.createDirectories(directory.resolve("checks"));
        Files.writeString(checks.resolve("site.own.yml"), """
    id: site.own
    title: The site's setting is applied
    problem: The site's setting is missing
    severity: low
    require: [{command: %s, exit_code: 0}]
    fix: [%s]
    """.formatted(test, step));
        return fix.fix("ops", "", "--yes", "-l", "pve1", "--checks-dir", checks.toString(), "--checks", "site.own");
    }

    private void assertLoginWorks() {
        assertThat(fix.canLogIn(node, "ops")).as("a new login").isTrue();
        assertThat(NodeState.leftovers(node)).isEmpty();
    }

    @Test
    void editThatWouldEndTheLoginRefusesOnlyTheFixesOfSshd() {
        node.stopChrony();
        for (String line : List.of("AllowGroups sshusers", "Port 2244")) {
            node.writeFile(OWN, line + "\n");

            Invocation run = fix(CRYPTO + ",time.synchronized");

            assertLoginWorks();
            assertThat(run.code()).as(run.out()).isEqualTo(1);
            assertThat(run.out()).contains(line, OWN + ":1").doesNotContain("reload ssh");
            assertThat(node.sh("systemctl is-active chrony")).isEqualTo("active\n");
        }
    }

    @Test
    void accessThatTheRollbackDoesNotRestoreIsReportedWithItsRepair() {
        Outcome outcome = fix.run()
                .at("verify a new login", () -> {
                    node.writeFile(OWN, "DenyUsers ops\n");
                    node.sh("systemctl restart ssh");
                })
                .one(fix.plan("", CRYPTO, node));

        assertThat(outcome.state()).isEqualTo(State.UNCONFIRMED);
        List<String> repair = outcome.lostAccess().orElseThrow().repair();
        assertThat(repair.getFirst()).contains("DenyUsers ops", OWN);
        node.sh("rm " + OWN + "; " + AdviceLayout.of(repair.getLast()).command());
        assertLoginWorks();
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"lock, REFUSED", "validate, ROLLED_BACK"})
    void editAfterThePlanIsNotLoaded(String step, State expected) {
        Outcome outcome =
                fix.run().at(step, () -> node.writeFile(OWN, "Port 2244\n")).one(fix.plan("", CRYPTO, node));

        assertThat(outcome.state()).as(outcome.message()).isEqualTo(expected);
        assertThat(outcome.message()).contains("Port 2244");
        assertLoginWorks();
    }

    @Test
    @Tag("exhaustive")
    void harmlessEditIsNamedAndHarmfulOneRefusesTheUndo() throws JournalException {
        node.writeFile(OWN, "AllowUsers root ops\n");
        Invocation fixed = fix(CRYPTO);
        assertThat(fixed.code()).as(fixed.out()).isZero();
        assertThat(fixed.out()).contains(OWN);

        node.writeFile(OWN, "AllowUsers ops\n");
        Invocation refused = fixed.program().run("undo", "last", "--yes");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.out()).contains("AllowUsers ops", "members");

        node.sh("rm " + OWN);
        fix.undo(fixed);
        assertLoginWorks();
    }

    @Test
    @Tag("exhaustive")
    void changeThatRemovesTheFaultProceeds() throws IOException {
        node.writeFile(OWN, "DenyUsers ops\n");

        Invocation run = own("{write: " + OWN + ", template: 'Compression no'}", "grep -q Compression " + OWN);

        assertThat(run.code()).as(run.out() + run.err()).isZero();
        assertLoginWorks();
    }

    @Test
    @Tag("exhaustive")
    void restartInCheckFileNeedsValidFilesUnlessTheServiceIsDown() throws IOException {
        String step = "{run: 'touch /run/done; systemctl try-restart chrony', undo: rm /run/done}";
        node.sh("rm -f /run/done; echo 'sever 127.0.0.1' >>/etc/chrony/chrony.conf");

        Invocation refused = own(step, "test -e /run/done");
        assertThat(refused.code()).as(refused.err()).isEqualTo(1);
        assertThat(refused.out()).contains("/etc/chrony/chrony.conf");
        assertThat(node.sh("systemctl is-active chrony")).isEqualTo("active\n");

        node.stopChrony();
        assertThat(own(step, "test -e /run/done").code()).isZero();
    }

    @Test
    @Tag("exhaustive")
    void stoppedClusterFileSystemIsNamedFirst() {
        Outcome outcome = fix.run()
                .at("verify a new login", () -> node.sh("systemctl stop pve-cluster"))
                .one(fix.plan("", CRYPTO, node));
        node.sh("systemctl start pve-cluster");

        assertThat(outcome.message())
                .startsWith("/etc/pve is not mounted on pve1")
                .contains("systemctl start pve-cluster");
    }

    @Test
    @Tag("exhaustive")
    void fixOfRootLoginOverridesAnEditThatWouldRefuseTheMembers() {
        // The sshd checks compare times in whole seconds.
        node.await("loaded earlier", "[ $(($(date +%s) - $(stat -c %Y /run/sshd.pid))) -gt 3 ]");
        node.writeFile(OWN, "PermitRootLogin no\n");

        Invocation run = fix("sshd.root-login");

        assertThat(run.code()).as(run.out()).isZero();
        assertThat(run.out()).contains(OWN, "changed:     pve1");
        assertLoginWorks();
    }
}
