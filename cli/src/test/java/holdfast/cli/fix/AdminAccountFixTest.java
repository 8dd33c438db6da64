package holdfast.cli.fix;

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
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fix that starts as root, creates the administrator account, and continues with it. */
@Tag("integration")
final class AdminAccountFixTest {

    private static final String OTHER_KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAANvLI4TGykabf83gXlLfG839noGc+YXDl9TEUkrvvw";

    private final SimulatedCluster cluster = SimulatedCluster.start(1);
    private final SimulatedNode node = cluster.node(1);

    @TempDir
    private Path directory;

    private String key = loginKey(cluster);
    private String admins = "";

    AdminAccountFixTest() throws IOException {
        node.file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n");
        Files.writeString(cluster.inventory(), "# Our nodes\n" + inventory());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    static String loginKey(SimulatedCluster cluster) {
        return cluster.node(1)
                .read("/home/ops/.ssh/authorized_keys")
                .lines()
                .findFirst()
                .orElseThrow();
    }

    private String inventory() throws IOException {
        return Files.readString(cluster.inventory());
    }

    private Invocation fix(String... more) throws IOException {
        Path policy = Files.writeString(
                directory.resolve("policy.yml"),
                admins.isEmpty()
                        ? "host: { admin_user: admin, admin_keys: ['%s'] }".formatted(key)
                        : "host: { admins: [%s] }".formatted(admins));
        List<String> words = new ArrayList<>(List.of(
                "fix",
                "--yes",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "--policy",
                policy.toString(),
                "--checks",
                "host.admin-account,sshd.root-login,sshd.password-authentication"));
        words.addAll(List.of(more));
        return Program.of(cluster).run(words);
    }

    private Invocation undo(String run) {
        return Program.of(cluster).run("undo", run, "--yes");
    }

    private static void assertExits(int code, Invocation run) {
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
    }

    @Test
    void oneFixSwitchesToTheAccountAndOneUndoRestoresEverything() throws IOException, JournalException {
        String before = inventory();
        SortedMap<String, String> files = FixBench.configuration(node);

        assertThat(fix("--check").out())
                .contains("ansible_user: admin", cluster.inventory().toString());
        assertThat(inventory()).isEqualTo(before);
        assertThat(FixBench.configuration(node)).isEqualTo(files);

        Invocation fixed = fix();
        assertExits(0, fixed);
        assertThat(fixed.out())
                .contains("changed:     pve1\n")
                .containsPattern("pve1 +administrator account admin: changed, verified and confirmed")
                .containsPattern("pve1 +the inventory now uses admin");
        assertThat(FixBench.journal(fixed).targets())
                .containsExactly("account admin on pve1", "inventory entry pve1", "pve1");
        assertThat(inventory()).startsWith("# Our nodes\n").contains("ansible_user: admin", "ansible_become: true");
        assertThat(node.read(FixBench.ROOT_LOGIN)).contains("PermitRootLogin no");
        assertThat(fix().out()).contains("nothing to change");

        Invocation undone = undo("last");
        assertExits(0, undone);
        assertThat(undone.out().replaceAll("\\s+", " "))
                .contains(
                        "remove the account admin", "remove sudo only if the fix installed it", "undone: pve1 to redo:")
                .doesNotContain("undo: ");
        assertThat(inventory()).isEqualTo(before);
        assertThat(FixBench.configuration(node)).isEqualTo(files);
        assertThat(node.has("/home/admin")).isFalse();

        assertExits(0, undo(FixBench.journal(undone).id()));
        assertThat(inventory()).contains("ansible_user: admin");
        assertThat(node.has(FixBench.ROOT_LOGIN)).isTrue();
    }

    @Test
    void failedLoginRollsBackTheAccountAndLeavesRootOpen() throws IOException {
        String before = inventory();
        SortedMap<String, String> files = FixBench.configuration(node);
        node.file("/state/refuse-admin", "");

        assertExits(4, fix("--max-fail", "5"));

        assertThat(inventory()).isEqualTo(before);
        assertThat(FixBench.configuration(node)).isEqualTo(files);
        assertThat(node.has("/home/admin")).isFalse();
    }

    @Test
    void emptyKeyFileAndSudoRuleAreRepaired() throws IOException {
        String keys = "/home/admin/.ssh/authorized_keys";
        String rule = "/etc/sudoers.d/holdfast-admin";
        String[] asRoot = {"-e", "ansible_user=root"};
        assertExits(0, fix());
        String written = node.read(rule);

        for (String damaged : List.of("", "\0\0\0")) {
            node.file(keys, damaged).file(rule, damaged);
            Invocation repair = fix(asRoot);
            assertThat(node.read(keys).lines()).as(repair.out() + repair.err()).contains(key);
            assertThat(node.read(rule)).isEqualTo(written);
        }

        node.file(rule, "# disabled by the owner\n");
        fix(asRoot);
        assertThat(node.read(rule)).isEqualTo("# disabled by the owner\n");
    }

    @Test
    void accountWithoutAKeyOfThisMachineIsRefused() throws IOException {
        key = OTHER_KEY;

        assertThat(fix().out().replaceAll("\\s+", " "))
                .contains("none of this machine's SSH keys", "root login remains enabled");

        assertThat(node.has("/home/admin")).isFalse();
        assertThat(node.has(FixBench.ROOT_LOGIN)).isFalse();
    }

    /** The second run also finds the state that an interruption after the account leaves. */
    @Test
    void rootStaysOpenUntilTheInventoryCanBeSwitched() throws IOException {
        String before = inventory();

        Invocation overridden = fix("-e", "ansible_user=root");

        assertExits(1, overridden);
        assertThat(overridden.out().replaceAll("\\s+", " "))
                .contains("set 'ansible_user: admin' and 'ansible_become: true' for pve1");
        assertThat(inventory()).isEqualTo(before);
        assertThat(node.has("/etc/ssh/sshd_config.d/00-holdfast-password-authentication.conf"))
                .isTrue();
        assertThat(node.has(FixBench.ROOT_LOGIN)).isFalse();

        assertExits(0, fix());
        assertThat(inventory()).contains("ansible_user: admin");
    }

    @Test
    void undoKeepsTheAccountWhileRootCannotLogIn() throws IOException {
        assertExits(0, fix());
        node.file("/state/refuse-root", "").file("/home/admin/notes", "mine");

        assertExits(1, undo("last"));
        assertThat(inventory()).contains("ansible_user: admin");
        assertThat(node.read("/etc/passwd")).contains("admin:");

        node.without("/state/refuse-root");
        assertExits(0, undo("last"));
        assertThat(node.read("/etc/passwd")).doesNotContain("admin:");
        assertThat(node.matching("/home/admin.removed-*/notes")).hasSize(1);
    }

    @Test
    @Tag("exhaustive")
    void everyAdministratorGetsAnAccountWhoseKeysFollowThePolicy() throws IOException, JournalException {
        String keys = "/home/bob/.ssh/authorized_keys";
        String newKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
        admins = "{name: bob, keys: ['%s']}, {name: ann, keys: ['%s']}".formatted(OTHER_KEY, key);

        assertExits(0, fix());
        assertThat(inventory()).contains("ansible_user: ann");
        assertThat(node.read(keys)).isEqualTo(OTHER_KEY + "\n");

        admins = admins.replace(OTHER_KEY, newKey);
        Invocation replaced = fix();
        assertExits(0, replaced);
        assertThat(replaced.out())
                .contains(
                        "SHA256:wG7HloOVqo9z4xPbysLDnojU4Z7+PT47Od5MPZf1SA4",
                        "SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU");
        assertThat(node.read(keys)).isEqualTo(newKey + "\n");

        assertExits(0, undo(FixBench.journal(replaced).id()));
        assertThat(node.read(keys)).isEqualTo(OTHER_KEY + "\n");

        admins = "{name: ann, keys: ['%s']}".formatted(newKey);
        assertExits(1, fix());
        assertThat(node.read("/home/ann/.ssh/authorized_keys")).contains(key, newKey);
    }

    @Test
    void adviceSelectsTheAccountCheck() throws IOException {
        Path policy = Files.writeString(
                directory.resolve("policy.yml"), "host: { admins: [{ name: admin, keys: ['%s'] }] }".formatted(key));
        Invocation plan = Program.of(cluster)
                .run(
                        "fix",
                        "--check",
                        "--checks=sshd.root-login",
                        "--policy=" + policy,
                        "-i",
                        cluster.inventory().toString(),
                        "-F",
                        cluster.sshConfig().toString());
        assertThat(plan.out())
                .as(plan.err())
                .contains("fix --checks host.admin-account,sshd.root-login")
                .doesNotContain("ssh-copy-id");
    }

    @Test
    @Tag("exhaustive")
    void installedKeyEndsWhenItLeavesThePolicyAndAnotherOneStays() throws IOException {
        String installed = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGkjOVmNXS+OUnwm+LnKfEuXAQ4z2BTWxWOcL28H0f8m carl";
        String manual = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIQ3dZcxvB/DhBk1YjoUXXtwDCDR3pIeE1cuiXIKqP6K own";
        String file = "/home/admin/.ssh/authorized_keys";
        key = loginKey(cluster) + "', '" + installed;
        assertExits(0, fix());
        node.file(file, node.read(file) + manual + "\n");
        key = loginKey(cluster);

        assertExits(0, fix());

        assertThat(node.read(file)).contains(key, manual).doesNotContain(installed);
    }
}
