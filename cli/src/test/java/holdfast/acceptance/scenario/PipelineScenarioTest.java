package holdfast.acceptance.scenario;

import static holdfast.acceptance.CleanUp.ADMINISTRATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import holdfast.acceptance.Node;
import holdfast.acceptance.Pipeline;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** A team runs the cluster from Git, with the jobs of {@code deploy/}. The steps build on each other. */
@Tag("exhaustive")
@SuppressWarnings("NullAway.Init")
final class PipelineScenarioTest extends Scenario {

    /** The other checks can depend on the load of a test machine, or install updates. */
    private static final String CHECKS = "--checks=sshd.*,host.admin-account,config.drift";

    private static final String CRON_JOB = "/etc/cron.d/acceptance";
    private static final String COLLEAGUE = "acceptance-leaver";
    private static final int WARNING = 10;
    private static final String LOGIN = "group_vars/all.yml";
    private static final Pattern UNDO = Pattern.compile("UNDO_RUN set to (\\d{8}T\\d{6}Z-\\w+)");

    private Pipeline pipeline;
    private String policy;
    private String closingRun;
    private String revertingRun;

    @TestFactory
    List<DynamicTest> fleetIsRunFromGitOnRunnersThatKeepNothing() {
        cleanUp.removeAdministrator(cluster.nodes());
        cleanUp.restore(cluster.nodes(), "", "/etc/sudoers.d/holdfast-" + COLLEAGUE);
        cleanUp.removeAccount(cluster.nodes(), COLLEAGUE);
        cleanUp.restore(cluster.last(), "", CRON_JOB);
        cleanUp.restoreAccess();
        createProject();
        pipeline.run(0, Map.of(), "validate");
        pipeline.run(3, Map.of(), "scan", CHECKS);
        pipeline.commitProposal();

        return List.of(
                dynamicTest("… the first commit creates the account, on a canary first", this::createAccount),
                dynamicTest("… the second commit closes root's login", this::closeRoot),
                dynamicTest("… a change of the policy and its revert are applied", this::changeAndRevert),
                dynamicTest("… the night after an undo is quiet", this::undoRevert),
                dynamicTest("… a cron job causes an alert until a commit approves it", this::addCronJob),
                dynamicTest("… a removed person causes a warning until a job offboards them", this::removePerson),
                dynamicTest("… an account without a recorded use is no quiet night", this::addIdleUser),
                dynamicTest("… an undo reopens root's login", this::reopenRoot));
    }

    private void createProject() {
        pipeline = new Pipeline(cluster, client, holdfast.files());
        StringBuilder hosts = new StringBuilder();
        cluster.nodes().forEach(node -> hosts.append("%s ansible_host=%s\n".formatted(node.name(), node.address())));
        policy = "host: { admins: [{ name: %s, keys: ['%s'] }] }\n".formatted(ADMINISTRATOR, cluster.publicKey());
        pipeline.commit("hosts", hosts.toString());
        pipeline.commit(LOGIN, "ansible_user: root\n");
        pipeline.commit("policy.yml", policy);
        pipeline.commit(
                "holdfast.yml", "inventory: hosts\npolicy: policy.yml\nbaseline: baseline.yml\ntime_factor: 5\n");
    }

    private void createAccount() {
        pipeline.run(0, Map.of(), "plan", CHECKS);
        assertThat(pipeline.result("plan.md")).contains(ADMINISTRATOR, "```diff");
        pipeline.run(0, Map.of("CANARY", cluster.first().name()), "canary");
        for (Node node : cluster.nodes()) {
            assertThat(client.logsIn(node, ADMINISTRATOR)).isEqualTo(node == cluster.first());
        }
        pipeline.run(0, Map.of(), "apply");
        pipeline.commitProposal();
        assertLogins(/* rootLogsIn= */ true);
        assertQuietNight();
    }

    private void closeRoot() {
        closingRun = apply(LOGIN, "ansible_user: %s\nansible_become: true\n".formatted(ADMINISTRATOR));
        assertLogins(/* rootLogsIn= */ false);
    }

    private void changeAndRevert() {
        apply("policy.yml", policy + "sshd: { max_auth_tries: 4 }\n");
        assertTries(4);
        revertingRun = apply("policy.yml", policy);
        assertTries(6);
        assertLogins(/* rootLogsIn= */ false);
    }

    private void undoRevert() {
        pipeline.run(0, Map.of("UNDO_RUN", revertingRun), "undo");
        pipeline.commitProposal();
        assertTries(4);
        assertLogins(/* rootLogsIn= */ false);
        assertQuietNight();
    }

    private void addCronJob() {
        cluster.last().write(CRON_JOB, "0 3 1 1 * root true\n");
        assertThat(pipeline.run(WARNING, Map.of(), "plan", CHECKS)).contains("config.drift (newly failing)");
        assertThat(night(1)).contains(CRON_JOB, Pipeline.PROPOSAL);
        pipeline.commitProposal();
        assertQuietNight();
    }

    private void removePerson() {
        apply(
                "policy.yml",
                policy.replace(
                        "}] }",
                        "}, { name: %s, keys: ['%s'] }] }"
                                .formatted(COLLEAGUE, holdfast.files().createKey("colleague"))));
        pipeline.commit("policy.yml", policy);

        String warning = "warning: %s is no longer in host.admins".formatted(COLLEAGUE);
        assertThat(pipeline.run(WARNING, Map.of(), "plan", CHECKS + ",host.former-admins"))
                .contains(warning);
        assertThat(pipeline.run(WARNING, Map.of(), "apply")).contains(warning, "OFFBOARD set to " + COLLEAGUE + "@pam");

        Map<String, String> person = Map.of("OFFBOARD", COLLEAGUE + "@pam");
        pipeline.run(0, person, "offboard", "--check");
        assertColleagueLogsIn(true);
        pipeline.run(0, person, "offboard");
        assertColleagueLogsIn(false);
        pipeline.commitProposal();
        assertThat(night(0)).isEmpty();
    }

    private Path colleagueKeyFile() {
        return holdfast.files().directory().resolve("colleague");
    }

    private void assertColleagueLogsIn(boolean expected) {
        cluster.onEveryNode(node -> assertThat(
                        client.ssh(node, COLLEAGUE, colleagueKeyFile(), "true").exit() == 0)
                .isEqualTo(expected));
    }

    private void addIdleUser() {
        cluster.first().sh("pveum user add acceptance-idle@pve");
        assertThat(pipeline.run(WARNING, Map.of(), "plan", "--checks=access.unused-users"))
                .contains("access.unused-users (unknown)");
        assertThat(pipeline.run(3, Map.of(), "scan", "--checks=access.unused-users"))
                .contains("holdfast policy set access.unused_days 0");
        pipeline.commit("policy.yml", policy + "access: { unused_days: 0 }\n");
        pipeline.run(0, Map.of(), "scan", "--checks=access.unused-users");
    }

    private void reopenRoot() {
        pipeline.run(0, Map.of("UNDO_RUN", closingRun), "undo");
        assertLogins(/* rootLogsIn= */ true);
    }

    /** Merges a change, applies its plan, and merges the proposed baseline. Returns the ID of the run. */
    private String apply(String file, String content) {
        pipeline.commit(file, content);
        pipeline.run(0, Map.of(), "plan", CHECKS);
        Matcher run = UNDO.matcher(pipeline.run(0, Map.of(), "apply"));
        assertThat(run.find()).as("the apply job names its run").isTrue();
        pipeline.commitProposal();
        return run.group(1);
    }

    /** Returns the alert; empty if none was sent. */
    private String night(int code) {
        Path inbox = holdfast.files().write("inbox", "");
        pipeline.run(code, Map.of("HOLDFAST_NOTIFY", "command=cat >" + Shell.word(inbox.toString())), "scan", CHECKS);
        return holdfast.files().read("inbox");
    }

    private void assertQuietNight() {
        assertThat(night(0)).isEmpty();
        assertThat(pipeline.result(Pipeline.PROPOSAL)).isEqualTo(pipeline.committed("baseline.yml"));
    }

    private void assertTries(int tries) {
        cluster.onEveryNode(node -> assertThat(node.sh("sshd -T")).contains("maxauthtries " + tries + "\n"));
    }

    private void assertLogins(boolean rootLogsIn) {
        cluster.onEveryNode(node -> {
            assertThat(client.logsIn(node, "root")).as("root's login").isEqualTo(rootLogsIn);
            assertThat(client.ssh(node, ADMINISTRATOR, cluster.privateKey(), "sudo -n id -u")
                            .out())
                    .isEqualTo("0\n");
        });
    }
}
