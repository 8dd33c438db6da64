package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import holdfast.acceptance.Holdfast;
import holdfast.acceptance.Scenario;
import holdfast.base.text.PublicKeyLine;
import holdfast.cli.Invocation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Two clones follow docs/guides/team.md, and one of them forgets a pull. The steps build on each other. */
@Tag("exhaustive")
final class TeamScenarioTest extends Scenario {

    private static final String BOB = "acceptance-bob";
    private static final String KEYS = "--checks=host.admin-account,sshd.authorized-keys";
    private static final String ACCESS = KEYS + ",sshd.root-login,sshd.password-authentication,firewall.*";
    private static final String NETWORK = "203.0.113.0/28";
    private static final String CLUSTER_FW = "/etc/pve/firewall/cluster.fw";

    @TestFactory
    List<DynamicTest> twoClonesShareAProject() {
        cluster.assumeNoWatchdog();
        cleanUp.removeAdministrator(cluster.nodes());
        cleanUp.restore(cluster.nodes(), "", "/etc/sudoers.d/holdfast-" + BOB);
        cleanUp.removeAccount(cluster.nodes(), BOB);
        cleanUp.restoreFirewall();
        cleanUp.restoreAccess();
        for (String name : List.of("old", "new", "spare")) {
            cluster.workspace().createKey(name);
        }

        holdfast.initWithAdministrator();
        holdfast.expect(0, "fix", "--yes", ACCESS);
        git(holdfast, "init", "-q", "-b", "main");
        git(holdfast, "init", "-q", "-b", "main", "--bare", remote());
        git(holdfast, "remote", "add", "origin", remote());
        push(holdfast);

        Holdfast bob = holdfast.colleague("bob");
        return List.of(
                dynamicTest("… a new administrator scans from a clone", () -> addAdministrator(bob)),
                dynamicTest("… a clone that was not pulled removes no key and no network", () -> forgetAPull(bob)),
                dynamicTest("… a key is rotated, and the outdated clone does not restore it", () -> rotate(bob)),
                dynamicTest("… a lost key is replaced", this::replaceLostKey),
                dynamicTest("… an administrator is removed", this::removeAdministrator));
    }

    private void addAdministrator(Holdfast bob) {
        policy(holdfast, "add", "host.admins", entry("old"));
        policy(holdfast, "add", "firewall.admin_networks", "198.51.100.0/24");
        holdfast.expect(0, "fix", "--yes", ACCESS);
        push(holdfast);

        git(bob, "clone", "-q", remote(), ".");
        assertThat(bob.runOffline("config", "--trust", "--user", BOB).code()).isZero();
        bob.useKey(key("old"));
        bob.expect(0, "scan", KEYS);
    }

    private void forgetAPull(Holdfast bob) {
        policy(bob, "add", "host.admins", entry("new"));
        policy(bob, "add", "firewall.admin_networks", NETWORK);
        bob.expect(0, "fix", "--yes", ACCESS);
        push(bob);

        Invocation refused = holdfast.expect(1, "fix", "--yes", ACCESS);
        assertThat(refused.out()).contains("git pull", NETWORK);
        assertThat(logins("new")).containsOnly(true);
        assertThat(cluster.first().sh("cat " + CLUSTER_FW)).contains(NETWORK);

        holdfast.expect(0, printedRemovalOf(refused, "new"));
        assertThat(logins("new")).containsOnly(false);
        assertThat(cluster.first().sh("cat " + CLUSTER_FW)).contains(NETWORK);

        bob.expect(0, "fix", "--yes", KEYS);
        assertThat(logins("new")).containsOnly(true);
    }

    /** The options of the login are left out, because {@link Holdfast#run} adds them. */
    private String[] printedRemovalOf(Invocation refused, String key) {
        String fingerprint = PublicKeyLine.parse(publicKey(key)).orElseThrow().fingerprint();
        Matcher command = Pattern.compile(
                        "holdfast (fix --checks \\S+ --remove-entry '?%s)".formatted(Pattern.quote(fingerprint)))
                .matcher(refused.out());
        assertThat(command.find()).as(refused.out()).isTrue();
        return (command.group(1).replace("'", "") + " --yes").split(" ");
    }

    private void rotate(Holdfast bob) {
        policy(bob, "remove", "host.admins", entry("old"));
        bob.useKey(key("new"));
        bob.expect(0, "fix", "--yes", KEYS);
        push(bob);

        holdfast.expect(1, "fix", "--yes", KEYS);
        assertThat(logins("old")).containsOnly(false);
        assertThat(logins("new")).containsOnly(true);

        git(holdfast, "pull", "-q", "origin", "main");
        holdfast.expect(0, "fix", "--yes", ACCESS);
    }

    private void replaceLostKey() {
        policy(holdfast, "add", "host.admins", entry("spare"));
        policy(holdfast, "remove", "host.admins", entry("new"));
        holdfast.expect(0, "fix", "--yes", KEYS);
        push(holdfast);

        assertThat(logins("new")).containsOnly(false);
        assertThat(logins("spare")).containsOnly(true);
    }

    private void removeAdministrator() {
        policy(holdfast, "remove", "host.admins", "{name: %s}".formatted(BOB));
        policy(holdfast, "remove", "firewall.admin_networks", NETWORK);
        assertThat(holdfast.expect(1, "scan", "--checks=host.former-admins").out())
                .contains("access offboard");

        // Sessions that are still closing remain as a manual step.
        Invocation offboard = holdfast.run("access", "offboard", BOB + "@pam", "--linux-user", BOB, "--yes");
        assertThat(logins("spare")).as(offboard.out() + offboard.err()).containsOnly(false);
        holdfast.expect(0, "fix", "--yes", ACCESS);
        assertThat(cluster.first().sh("cat " + CLUSTER_FW)).doesNotContain(NETWORK);
    }

    private List<Boolean> logins(String key) {
        return cluster.fromEveryNode(
                node -> client.ssh(node, BOB, key(key), "true").exit() == 0);
    }

    private Path key(String name) {
        return cluster.workspace().directory().resolve(name);
    }

    private String publicKey(String name) {
        return cluster.workspace().read(name + ".pub").strip();
    }

    private String entry(String key) {
        return "{name: %s, keys: ['%s']}".formatted(BOB, publicKey(key));
    }

    private String remote() {
        return holdfast.files().directory().resolve("fleet.git").toString();
    }

    private static void policy(Holdfast clone, String action, String key, String value) {
        Invocation edit = clone.runOffline("policy", action, key, value);
        assertThat(edit.code()).as(edit.out() + edit.err()).isZero();
    }

    private void push(Holdfast clone) {
        git(clone, "add", "-A");
        git(clone, "-c", "user.name=Ann", "-c", "user.email=ann@example.com", "commit", "-qm", "Change the fleet");
        git(clone, "push", "-q", "origin", "main");
    }

    private void git(Holdfast clone, String... words) {
        List<String> command = new ArrayList<>(List.of(
                "git", "-C", clone.files().directory().resolve("project").toString()));
        command.addAll(List.of(words));
        assertThat(cluster.workspace().run(command.toArray(String[]::new)).exit())
                .as(String.join(" ", command))
                .isZero();
    }
}
