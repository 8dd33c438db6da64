package holdfast.cli.fix;

import static holdfast.cli.fix.Team.fingerprint;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Program;
import holdfast.cli.fix.Team.Result;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fix ends another run's entry only if its project has had that entry. All clones share one user's journals. */
@Tag("integration")
final class OutdatedProjectTest {

    private static final String KEYS = "--checks host.admin-account,sshd.authorized-keys";
    private static final String FIREWALL = "--checks firewall.admin-networks,firewall.exposure";
    private static final String BACKUP = "--checks backup.cluster-config";
    private static final String CLUSTER_FW = "/etc/pve/firewall/cluster.fw";
    private static final String SCRIPT = "/etc/holdfast/backup.sh";
    private static final String RECIPIENT = "A1B2".repeat(10);

    @TempDir
    private Path directory;

    private Team team;
    private SimulatedNode node;
    private Clone current;

    @BeforeEach
    void start() throws IOException {
        team = new Team(1);
        node = team.cluster.node(1);
        current = project("current");
    }

    @AfterEach
    void stop() {
        team.close();
    }

    private Clone project(String name) throws IOException {
        return new Clone(directory.resolve(name)).write("inventory.yml", Files.readString(team.cluster.inventory()));
    }

    private String bob(int... keys) {
        return "sshd: { break_glass: [ops], authorized_keys: ['%s'] }\nhost: { admins: [{ name: bob, keys: ['%s'] }] }\n"
                .formatted(
                        team.first.approved.getFirst(),
                        IntStream.of(keys)
                                .mapToObj(number -> Team.key(number).text())
                                .collect(Collectors.joining("', '")));
    }

    private static String firewall(String networks, String ports) {
        return "firewall: { admin_networks: [192.0.2.0/24, 127.0.0.1%s], private_services: [{ protocol: tcp, ports: [%s], from: [198.51.100.9] }] }"
                .formatted(networks, ports);
    }

    /** Runs a command on the clone's inventory, without its policy. */
    private Result runOutside(Clone clone, String line) {
        String command = "%s -i %s -F %s -u ops -b"
                .formatted(line, clone.directory().resolve("inventory.yml"), team.cluster.sshConfig());
        return new Result(Program.of(team.cluster).runWithColumns(4000, command.split(" +")));
    }

    private Result run(Clone clone, String line) {
        return runOutside(clone, line + " --policy " + clone.directory().resolve("policy.yml"));
    }

    private Result fix(Clone clone, String options) {
        return run(clone, "fix --yes " + options);
    }

    /** Runs the printed command that has this option, with nothing added but the confirmation. */
    private Result follow(Result refused, String option) {
        String line = refused.text()
                .lines()
                .filter(text -> text.contains("holdfast fix ") && text.contains(option))
                .findFirst()
                .orElseThrow(() -> new AssertionError(refused.text()));
        List<String> words = new ArrayList<>(List.of(
                line.substring(line.indexOf("holdfast fix ")).replace("'", "").split(" +")));
        words.removeFirst();
        words.add("--yes");
        return new Result(Program.of(team.cluster).runWithColumns(4000, words.toArray(String[]::new)));
    }

    /** Returns a clone that lacks the last commit, which the current one has applied. */
    private Clone behind(String older, String newer, String checks) {
        current.policy(older).init().commit();
        Clone behind = current.cloneAs("behind");
        current.policy(newer).commit();
        fix(current, checks).exits(0);
        return behind;
    }

    @Test
    void colleaguesKeyStaysUntilThePrintedCommandAndACurrentCloneRepairsThat() {
        Clone behind = behind(bob(1), bob(1, 2, 3), KEYS);
        String keys = "/home/bob/.ssh/authorized_keys";
        node.file(keys, node.read(keys) + Team.key(7).text() + "\n");

        Result refused = fix(behind.policy(bob(1, 4)), KEYS).exits(1);
        assertThat(refused.text())
                .containsPattern("run \\S+ by \\S+ at .* added the key")
                .contains("git pull");
        // No run has added key 7, and the other changes of the account are made.
        assertThat(team.working(1, "bob")).containsExactly(1, 2, 3, 4);

        // The current clone does not have this commit.
        behind.commit();
        follow(refused, "--remove-entry " + fingerprint(2)).exits(1);
        assertThat(team.working(1, "bob")).containsExactly(1, 3, 4);

        fix(current.policy(bob(1, 2, 3, 4)), KEYS).exits(0);
        assertThat(team.working(1, "bob")).containsExactly(1, 2, 3, 4);
    }

    @Test
    void lostKeyIsReplacedFromAnyCloneAndNoRecordBlocksARemovalOnPurpose() {
        current.policy(bob(1)).init();
        fix(current, KEYS).exits(0);
        current.commit();
        fix(current.cloneAs("colleague").policy(bob(2)), KEYS).exits(0);
        assertThat(team.working(1, "bob")).containsExactly(2);

        assertThat(fix(current, KEYS).exits(1).text()).contains("--restore-key " + fingerprint(1));
        assertThat(team.working(1, "bob")).containsExactly(2);

        fix(current, KEYS + " --remove-entry " + fingerprint(2)).exits(1);
        assertThat(team.working(1, "bob")).isEmpty();
    }

    @Test
    @Tag("exhaustive")
    void keyIsRotatedWithoutGitOnceARunFromTheDirectoryHasHadIt() throws IOException {
        fix(current.policy(bob(1, 2)), KEYS).exits(0);
        Clone copy = project("copy");
        assertThat(fix(copy.policy(bob(2)), KEYS).exits(1).text()).contains("--remove-entry " + fingerprint(1));

        fix(copy.policy(bob(1, 2)), KEYS).exits(0);
        fix(copy.policy(bob(2)), KEYS).exits(0);
        assertThat(team.working(1, "bob")).containsExactly(2);
    }

    @Test
    @Tag("exhaustive")
    void keyThatAShallowCloneRemovedOnPurposeDoesNotReturn() {
        behind(bob(1), bob(1, 2), KEYS);
        Clone outdated = current.cloneAs("outdated");
        current.policy(bob(1)).commit();
        fix(current.cloneAs("shallow", "--depth=1"), KEYS + " --remove-entry " + fingerprint(2))
                .exits(0);

        fix(outdated, KEYS).exits(1);
        assertThat(team.working(1, "bob")).containsExactly(1);
    }

    @Test
    @Tag("exhaustive")
    void keyWhoseRecordIsTooOldIsRemoved() {
        Clone behind = behind(bob(1), bob(1, 2), KEYS);
        node.snapshot().keySet().stream()
                .filter(file -> file.matches("/var/lib/holdfast/[^/]+/access"))
                .forEach(node::without);

        fix(behind, KEYS).exits(0);
        assertThat(team.working(1, "bob")).containsExactly(1);
    }

    @Test
    @Tag("exhaustive")
    void outdatedCloneOffboardsAnAccountThatItNeverHad() {
        Clone behind = behind("profile: baseline", bob(1), KEYS);

        run(behind, "access offboard bob@pam --linux-user bob --reviewed --yes");
        assertThat(team.working(1, "bob")).isEmpty();
    }

    @Test
    @Tag("exhaustive")
    void savedPlanOfAShallowPipelineKeepsTheKeyAndAFullCloneRemovesIt() {
        behind(bob(1), bob(1, 2), KEYS);
        current.policy(bob(1)).commit();
        Path plan = directory.resolve("plan.json");
        String save = "fix --check --reconcile --detailed-exitcode --out %s %s".formatted(plan, KEYS);
        String apply = "--reconcile --detailed-exitcode --plan " + plan;

        Clone shallow = current.cloneAs("shallow", "--depth=1");
        assertThat(run(shallow, save).exits(1).text()).contains("git pull --unshallow");
        fix(shallow, apply).exits(0);
        run(current.cloneAs("plan"), save).exits(6);
        fix(shallow, apply).exits(1);
        assertThat(team.working(1, "bob")).containsExactly(1, 2);

        fix(current.cloneAs("apply"), apply).exits(0);
        assertThat(team.working(1, "bob")).containsExactly(1);
    }

    @Test
    @Tag("exhaustive")
    void networkAndServiceAreNeitherRemovedNorRestoredByAnOutdatedClone() {
        Clone behind = behind(firewall("", "9100"), firewall(", 203.0.113.0/28", "9100, 9200"), FIREWALL);
        String hostFile = "/etc/pve/nodes/pve1/host.fw";

        assertThat(fix(behind, FIREWALL).exits(1).text())
                .contains(
                        "--remove-entry firewall.admin_networks=203.0.113.0/28",
                        "--remove-entry firewall.private_services=tcp/9200@198.51.100.9");
        runOutside(current, "fix --yes " + FIREWALL).exits(1);
        assertThat(node.read(CLUSTER_FW)).contains("203.0.113.0/28");
        assertThat(node.read(hostFile)).contains("9100", "9200");

        behind.git("pull", "-q");
        String removal = current.policy(firewall("", "9100")).commit();
        fix(current, FIREWALL).exits(0);
        assertThat(fix(behind.policy(firewall(", 203.0.113.0/28", "9100, 9200, 9300")), FIREWALL)
                        .exits(1)
                        .text())
                .contains("--restore-entry firewall.admin_networks=203.0.113.0/28");
        assertThat(node.read(CLUSTER_FW)).doesNotContain("203.0.113.0/28");
        assertThat(node.read(hostFile)).contains("9300").doesNotContain("9200");

        current.git("revert", "--no-edit", removal);
        fix(current.cloneAs("reverted"), "--checks firewall.admin-networks").exits(0);
        assertThat(node.read(CLUSTER_FW)).contains("203.0.113.0/28");
        assertThat(node.read(hostFile)).contains("9200");
    }

    @Test
    @Tag("exhaustive")
    void rootLoginExceptionStaysWithAndWithoutReconcile() {
        String checks = "--checks sshd.root-login";
        Clone behind = behind(
                "sshd: { root_login_from: [198.51.100.7] }",
                "sshd: { root_login_from: [198.51.100.7, 198.51.100.9] }",
                checks);

        fix(behind, checks).exits(1);
        behind.policy("sshd: { root_login_from: [198.51.100.8] }");
        Result refused = fix(behind, checks + " --reconcile").exits(1);
        assertThat(node.read(FixBench.ROOT_LOGIN))
                .contains("198.51.100.8", "198.51.100.9")
                .doesNotContain("198.51.100.7");

        follow(refused, "--remove-entry sshd.root_login_from=198.51.100.9").exits(0);
        assertThat(node.read(FixBench.ROOT_LOGIN)).doesNotContain("198.51.100.9");

        fix(current.policy("sshd: { root_login_from: [198.51.100.8, 198.51.100.9] }"), checks)
                .exits(0);
        assertThat(node.read(FixBench.ROOT_LOGIN)).contains("198.51.100.9");
    }

    @Test
    void backupsStayEncryptedAndScheduled() {
        node.without("/var/lib/holdfast-backup/last")
                .without("/etc/systemd/system/timers.target.wants/holdfast-backup.timer");
        String plain = "backup: { to: 'ops@nas:/copies' }";
        Clone behind =
                behind("profile: baseline", plain.replace(" }", ", recipients: [%s] }".formatted(RECIPIENT)), BACKUP);
        String script = node.read(SCRIPT);

        assertThat(fix(behind, BACKUP + " --reconcile").exits(1).text()).contains("--remove-entry backup.to=");
        fix(behind.policy(plain), BACKUP).exits(0);
        assertThat(fix(behind, BACKUP + " --reconcile").exits(1).text())
                .contains("--remove-entry backup.recipients=" + RECIPIENT);
        assertThat(node.read(SCRIPT)).isEqualTo(script);
    }
}
