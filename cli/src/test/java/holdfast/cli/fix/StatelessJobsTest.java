package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.ROOT_LOGIN;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jobs of a pipeline. Each has an empty state directory, and only the saved plan is passed on. */
@NullUnmarked
@Tag("integration")
final class StatelessJobsTest {

    private static final String HARDENING = "host.admin-account,sshd.root-login,sshd.password-authentication";

    private static final String FIREWALL = "/etc/pve/firewall/cluster.fw";

    @TempDir
    private Path directory;

    private SimulatedCluster cluster;
    private int jobs;

    private SimulatedNode start(int size) throws IOException {
        cluster = SimulatedCluster.start(size);
        for (SimulatedNode node : cluster.nodes()) {
            node.file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n");
        }
        policy("");
        return cluster.node(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void policy(String more) throws IOException {
        Files.writeString(
                directory.resolve("policy.yml"),
                "host: { admins: [{ name: ci, keys: ['%s'] }] }\n%s"
                        .formatted(AdminAccountFixTest.loginKey(cluster), more));
    }

    private void commitLogin(String user) throws IOException {
        Path variables = Files.createDirectories(cluster.inventory().resolveSibling("group_vars"));
        Files.writeString(
                variables.resolve("all.yml"),
                "ansible_user: %s\nansible_become: %s\n".formatted(user, !user.equals("root")));
    }

    private Invocation job(int code, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(List.of(
                "-i", cluster.inventory().toString(), "-F", cluster.sshConfig().toString()));
        words.add("--policy=" + directory.resolve("policy.yml"));
        Invocation run = Program.in(directory.resolve("state" + ++jobs)).run(words);
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    private Invocation fix(int code, List<String> fixed, String... more) {
        List<String> words = new ArrayList<>(List.of("fix", "--reconcile", "--detailed-exitcode"));
        words.addAll(fixed);
        words.addAll(List.of(more));
        return job(code, words.toArray(String[]::new));
    }

    private Invocation plan(int code, String... more) {
        return fix(
                code,
                List.of(
                        "--check",
                        "--out=" + directory.resolve("plan.json"),
                        "--report=markdown=" + directory.resolve("plan.md")),
                more);
    }

    private Invocation apply(int code, String... more) {
        return fix(code, List.of("--yes", "--plan=" + directory.resolve("plan.json")), more);
    }

    private Invocation undo(int code, Invocation fix, String... more) throws JournalException {
        List<String> words =
                new ArrayList<>(List.of("undo", FixBench.journal(fix).id(), "--from-nodes", "--yes"));
        words.addAll(List.of(more));
        return job(code, words.toArray(String[]::new));
    }

    @Test
    void firstHardeningTakesTwoCommitsAndIsUndoneFromTheNodes() throws IOException, JournalException {
        SimulatedNode node = start(1);
        String inventory = Files.readString(cluster.inventory());
        Map<String, String> before = FixBench.configuration(node);

        assertThat(plan(6, "--checks", HARDENING).out()).containsIgnoringWhitespaces("set 'ansible_user: ci'");
        Invocation first = apply(0);
        assertThat(cluster.inventory()).hasContent(inventory);
        assertThat(node.has("/home/ci")).isTrue();
        assertThat(node.has(ROOT_LOGIN)).isFalse();
        plan(0, "--checks", HARDENING);

        commitLogin("ci");
        plan(6, "--checks", HARDENING);
        Invocation second = apply(0);
        assertThat(node.read(ROOT_LOGIN)).contains("PermitRootLogin no");

        assertThat(undo(0, second).err()).contains("root's login is open again, and was verified");
        assertThat(undo(0, first, "-e", "ansible_user=root").err())
                .contains("keeps its administrator accounts, because the inventory logs in as ci");
        assertThat(node.has("/home/ci")).isTrue();

        commitLogin("root");
        undo(0, first);
        assertThat(node.has("/home/ci")).isFalse();
        assertThat(FixBench.configuration(node)).isEqualTo(before);
        undo(1, first);
    }

    @Test
    void refusedLoginsAreReportedWithThePolicysAccount() throws IOException, JournalException {
        SimulatedNode node = start(1);
        Invocation fixed = job(0, "fix", "--yes", "--checks", HARDENING);
        node.file("/state/refuse-root", "");

        assertThat(job(3, "scan", "--checks", "sshd.root-login", "-e", "ansible_user=root")
                        .out())
                .containsIgnoringWhitespaces("the policy lists the offered key for the account ci");
        assertThat(undo(1, fixed).err()).contains("root still cannot log in", "keeps its administrator accounts");
        assertThat(node.has("/home/ci")).isTrue();
    }

    @Test
    void archiveOfAnotherMachineNamesTheRunThatItLacks() throws IOException, JournalException {
        start(1);
        Invocation fix = job(0, "fix", "--yes", "--checks", "host.admin-account");
        job(0, "scan", "--checks", "host.admin-account");

        Invocation export = Program.in(directory.resolve("state" + jobs))
                .run(
                        "report",
                        "evidence",
                        "--from",
                        "1d",
                        "--from-nodes",
                        "-o",
                        directory + "/evidence.zip",
                        "-i",
                        cluster.inventory().toString(),
                        "-F",
                        cluster.sshConfig().toString());

        assertThat(export.err())
                .contains("that this history lacks", FixBench.journal(fix).id());
    }

    @Test
    void planWarnsOfAFormerAdministratorAndOfTheNextScan() throws IOException {
        start(1);
        job(0, "fix", "--yes", "--checks", "host.admin-account");
        String baseline = directory.resolve("baseline.yml").toString();
        job(0, "scan", "--checks", "host.former-admins", "--propose-baseline", baseline);
        Path policy = directory.resolve("policy.yml");
        Files.writeString(policy, Files.readString(policy).replace("name: ci", "name: ann"));

        String warning = "warning: ci is no longer in host.admins, but still has access to pve1";
        assertThat(plan(0, "--checks", "host.former-admins", "--baseline", baseline)
                        .err())
                .contains(warning, "host.former-admins (newly failing)");
        assertThat(apply(0).err()).contains(warning, "access offboard ci@pam");
    }

    @Test
    void planWarnsOfDriftAndCanStillBeApplied() throws IOException {
        SimulatedNode node = start(1);
        String checks = "config.drift,host.admin-account";
        String baseline = directory.resolve("baseline.yml").toString();
        job(0, "scan", "--checks", "config.drift", "--propose-baseline", baseline);
        node.file("/etc/cron.d/job", "0 3 1 1 * root true\n");

        assertThat(plan(6, "--checks", checks, "--baseline", baseline).err()).contains("config.drift (newly failing)");
        apply(0, "--baseline", baseline);
    }

    @Test
    void revertedPolicyGivesAPlanThatReverts() throws IOException {
        SimulatedNode node = start(1);
        policy("sshd: { max_auth_tries: 3, break_glass: [ops] }");
        plan(6, "--checks", "sshd.max-auth-tries");
        assertThat(job(2, "fix", "--yes", "--plan=" + directory.resolve("plan.json"))
                        .err())
                .contains("repeat this command with: --reconcile");
        apply(0);
        Map<String, String> tightened = FixBench.configuration(node);
        assertThat(tightened.toString()).contains("MaxAuthTries 3");

        policy("sshd: { break_glass: [ops] }");
        job(0, "fix", "--yes", "--checks", "sshd.max-auth-tries");
        assertThat(FixBench.configuration(node)).isEqualTo(tightened);
        plan(6, "--checks", "sshd.max-auth-tries");
        assertThat(directory.resolve("plan.md")).content().contains("-MaxAuthTries 3");
        apply(0);
        assertThat(FixBench.configuration(node).toString()).doesNotContain("MaxAuthTries 3");
    }

    @Test
    void planSuppliesItsHostsAndAnOlderPlanStillApplies() throws IOException {
        start(2);
        plan(6, "--checks", "host.admin-account", "-l", "pve2");
        assertThat(apply(2, "-l", "pve1").err()).contains("is only for pve2");
        apply(0);
        assertThat(cluster.nodes()).map(node -> node.has("/home/ci")).containsExactly(false, true);

        plan(6, "--checks", "host.admin-account");
        Path file = directory.resolve("plan.json");
        Files.writeString(file, Files.readString(file).replace("\"selection\"", "\"unknown\""));
        apply(0, "--checks", "host.admin-account");
        assertThat(cluster.node(1).has("/home/ci")).isTrue();
    }

    @Test
    void canaryGetsItsOwnChangesAndTheSharedOnesWait() throws IOException {
        start(3);
        cluster.nodes().forEach(node -> node.file(FIREWALL, "[OPTIONS]\nenable: 0\n"));
        commitLogin("ops");
        plan(6, "--checks", "sshd.root-login,firewall.enabled");
        assertThat(directory.resolve("plan.md"))
                .content()
                .startsWith("## holdfast plan: 4 changes on 3 nodes\n\n### Access\n")
                .containsOnlyOnce("+++ " + ROOT_LOGIN);

        Invocation canary = apply(0, "-l", "pve2");
        assertThat(canary.err()).contains("left out the changes to pve1, pve3", "wait until all members are selected");
        assertThat(cluster.nodes()).map(node -> node.has(ROOT_LOGIN)).containsExactly(false, true, false);
        assertThat(cluster.node(1).read(FIREWALL)).contains("enable: 0");

        apply(0);
        assertThat(cluster.nodes())
                .allMatch(node -> node.read(ROOT_LOGIN).equals(cluster.node(2).read(ROOT_LOGIN)));
        assertThat(cluster.node(1).read(FIREWALL)).contains("enable: 1");
        assertThat(apply(0).out()).contains("nothing to change");
    }
}
