package holdfast.cli.fix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.PublicKeyLine;
import holdfast.cli.Invocation;
import holdfast.cli.Launched;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixes in an Ansible project. */
@Tag("integration")
final class AnsibleAdviceTest {

    private static final String SSHD = "sshd.root-login,sshd.password-authentication";
    private static final String ALL = "host.admin-account," + SSHD;
    private static final String WHOAMI = "ansible pve1 -m raw -a 'echo login=$PRACTICE_USER' -e ansible_become=false";

    private final SimulatedCluster cluster = SimulatedCluster.start(1);
    private final Path project = cluster.inventory().resolveSibling(".").normalize();
    private final Path hosts = project.resolve("hosts.ini");

    AnsibleAdviceTest() throws IOException {}

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void given(String variables, String defaults, String sshd) throws IOException {
        cluster.node(1).file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n");
        Files.writeString(hosts, "pve1 %s\n".formatted(variables));
        Files.writeString(
                project.resolve("ansible.cfg"), "[defaults]\ninventory = hosts.ini\n%s\n".formatted(defaults));
        Files.writeString(
                project.resolve("own.yml"),
                "host: { admins: [{name: alice, keys: ['%s']}] }\nsshd: { %s }"
                        .formatted(AdminAccountFixTest.loginKey(cluster), sshd));
    }

    private String[] words(String checks, String... more) {
        return Stream.concat(
                        Stream.of(
                                "fix",
                                "--checks",
                                checks,
                                "-F",
                                cluster.sshConfig().toString(),
                                "--ansible-config",
                                project.resolve("ansible.cfg").toString(),
                                "--policy",
                                project.resolve("own.yml").toString()),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private Invocation fix(String checks, String... more) {
        return Program.of(cluster).runWithColumns(1000, words(checks, more));
    }

    private String summaryAsOps() {
        String out = fix(SSHD, "--check", "-e", "ansible_user=ops", "-b").out();
        assertThat(out).contains("Summary:");
        return out.substring(out.indexOf("Summary:"));
    }

    private String ansible(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(project.toFile())
                .redirectErrorStream(true);
        builder.environment().put("HOME", project.toString());
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("ANSIBLE_SSH_ARGS", "-n -F " + cluster.sshConfig());
        builder.environment().put("ANSIBLE_SSH_USETTY", "false");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return output;
    }

    @ParameterizedTest
    @CsvSource({
        "ansible_user=root, '', ansible_user",
        "'', remote_user = root, ansible_user",
        "ansible_ssh_user=root, '', ansible_ssh_user"
    })
    void summaryHasBothOptionsAlthoughHoldfastUsesAnotherLogin(String variables, String defaults, String name)
            throws IOException {
        given(variables, defaults, "root_login_from: [192.0.2.9]");

        assertThat(summaryAsOps())
                .contains(
                        "Ansible's login as root with a key",
                        "%s=ops".formatted(name),
                        hosts.toString(),
                        "root_login_from:",
                        "[\"127.0.0.1\"]");
    }

    @Test
    void blockedSwitchAdvisesTheVariableThatTheHostHas() throws IOException {
        given("ansible_ssh_user=root", "", "");

        Invocation plan = fix(ALL, "--check");

        assertThat(plan.out().replaceAll("\\s+", " "))
                .as(plan.err())
                .contains("set 'ansible_ssh_user: alice'")
                .doesNotContain("set 'ansible_user: alice'");
    }

    @Test
    void rootLoginStaysOpenUntilSshArgsNoLongerForceIt() throws IOException {
        given("ansible_user=ops", "[ssh_connection]\nssh_args = -o User=root", "");
        String inventory = Files.readString(hosts);

        Invocation refused = fix(ALL, "--yes");

        assertThat(refused.out() + refused.err())
                .contains(
                        "ssh_args in " + project.resolve("ansible.cfg") + " forces that user",
                        "overrides ansible_user and the options");
        assertThat(hosts).hasContent(inventory);
        assertThat(fix("sshd.root-login", "--check").out()).contains("forces that user");

        Files.writeString(project.resolve("ansible.cfg"), "[defaults]\ninventory = hosts.ini\n");
        Files.writeString(hosts, "pve1 ansible_user=root\n");
        Invocation fixed = fix(ALL, "--yes");
        assertThat(fixed.code()).as(fixed.out()).isZero();
        assertThat(hosts).content().contains("ansible_user=alice");
    }

    @ParameterizedTest
    @CsvSource({"ansible_ssh_args='-l root', ''", "'', ssh_args = -l root", "'', ssh_args = -o X=1 -o User=root -o Y=1"
    })
    void rootLoginStaysOpenIfOnlyAnsibleIsForcedToUseIt(String variables, String setting) throws IOException {
        given(variables, "[ssh_connection]\n" + setting, "");

        Invocation plan = fix(SSHD, "--check", "-b", "-e", "ansible_user=ops ansible_ssh_args=-C");

        assertThat(plan.out()).as(plan.err()).contains("forces that user");
    }

    /** Creates a key that no node accepts, and returns its public half. */
    private String newKey(String name) throws IOException, InterruptedException {
        Path file = project.resolve(name);
        new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file.toString())
                .start()
                .waitFor();
        return Files.readString(project.resolve(name + ".pub")).strip();
    }

    @Test
    void ownLoginWithAnUnlistedKeyDoesNotVerifyTheAccount() throws IOException, InterruptedException {
        given("ansible_user=ops ansible_become=true", "", "");
        String policy = "host: { admins: [{name: ops, keys: ['%s']}] }";
        String absent = newKey("absent");
        String authorized = "/home/ops/.ssh/authorized_keys";
        cluster.node(1).file(authorized, cluster.node(1).read(authorized).strip() + "\n" + absent + "\n");
        Files.writeString(project.resolve("own.yml"), policy.formatted(absent));

        assertThat(fix(ALL, "--check").out())
                .contains("no break-glass login was verified", "add the public key that this machine logs in with");

        Files.writeString(project.resolve("own.yml"), policy.formatted(AdminAccountFixTest.loginKey(cluster)));
        Invocation fixed = fix(SSHD, "--yes");
        assertThat(fixed.code()).as(fixed.out()).isZero();
    }

    @Test
    void rootLoginStaysOpenUntilAnsiblesKeyIsListedForTheAccount() throws IOException, InterruptedException {
        String deploy = newKey("deploy");
        given("ansible_user=root ansible_ssh_private_key_file=" + project.resolve("deploy"), "", "");
        String inventory = Files.readString(hosts);

        assertThat(fix(ALL, "--yes").out()).contains("is not listed for alice");
        assertThat(hosts).hasContent(inventory);
        assertThat(cluster.node(1).has(FixBench.ROOT_LOGIN)).isFalse();

        Path policy = project.resolve("own.yml");
        Files.writeString(policy, Files.readString(policy).replace("keys: [", "keys: ['%s', ".formatted(deploy)));
        Invocation fixed = fix(ALL, "--yes");
        assertThat(fixed.code()).as(fixed.out()).isZero();
        assertThat(hosts).content().contains("ansible_user=alice");
    }

    @Test
    void unlistedKeyOfAnsibleIsKeptOrNamedInThePlan() throws IOException, InterruptedException {
        String own = AdminAccountFixTest.loginKey(cluster);
        String other = newKey("other");
        String login = "ansible_user=ops ansible_become=true ansible_ssh_private_key_file=";
        String policy = "host: { admins: [{name: ops, keys: ['%s']}] }\nsshd: { authorized_keys: [host.admins] }";
        String authorized = "/home/ops/.ssh/authorized_keys";
        Path ownFile = cluster.directory().resolve("id_ed25519");
        given(login + project.resolve("other"), "", "");
        cluster.node(1).file(authorized, own + "\n" + other + "\n");
        Files.writeString(project.resolve("own.yml"), policy.formatted(own));

        Invocation withOption = fix("host.admin-account", "--check", "-e", "ansible_ssh_private_key_file=" + ownFile);

        assertThat(withOption.out())
                .contains(
                        PublicKeyLine.parse(other).orElseThrow().fingerprint(),
                        "did not try Ansible's login with " + project.resolve("other"));

        given(login + ownFile, "", "");
        Files.writeString(project.resolve("own.yml"), policy.formatted(other));
        Invocation fixed = fix("host.admin-account,sshd.authorized-keys", "--yes");
        assertThat(fixed.out()).contains("keeps the key of this run").doesNotContain("did not try");
        assertThat(cluster.node(1).read(authorized)).contains(own);
    }

    @Test
    void passwordOfARoleIsTakenFromTheLog() throws IOException {
        given("", "", "");
        cluster.node(1)
                .file(
                        "/state/journal",
                        "1795400000.000000 pve1 sshd[7]: Accepted password for root from 127.0.0.1 port 4711 ssh2\n");
        cluster.node(1).file("/root/.ssh/authorized_keys", "");

        assertThat(summaryAsOps())
                .contains("Ansible's login as root with a password", "{ user: root, from:", "the role")
                .doesNotContain("root_login_from", "host variables");
    }

    @ParameterizedTest
    @CsvSource({"ansible_password=hunter2, '', ansible_password", "'', ask_pass = True, ask_pass"})
    void summaryNamesPasswordLogin(String variables, String defaults, String name) throws IOException {
        given("ansible_user=deploy " + variables, defaults, "");

        assertThat(summaryAsOps())
                .contains("remove " + name, "password_logins:", "- { user: deploy, from: [\"127.0.0.1\"] }")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ansible_user=deploy | ''",
                "ansible_user=ops ansible_password=x | ''",
                "ansible_user=root | root_login: prohibit-password",
                "ansible_user=root | root_login_from: [127.0.0.1]",
                "ansible_user=ops ansible_password=x | password_logins: [{user: ops, from: [127.0.0.1]}]"
            })
    void loginThatKeepsWorkingGetsNoAdvice(String variables, String sshd) throws IOException {
        given(variables, "", sshd);

        assertThat(summaryAsOps()).containsOnlyOnce("Ansible").contains("Ansible keeps its login", "with a key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"root_login: prohibit-password", "root_login_from: [127.0.0.1]"})
    @Tag("exhaustive")
    void keptRootLoginLeavesInventoryUnchanged(String sshd) throws IOException {
        given("ansible_user=root", "", sshd);

        Invocation fixed = fix("host.admin-account,sshd.password-authentication", "--yes");

        assertThat(fixed.code()).as(fixed.out()).isZero();
        assertThat(hosts).hasContent("pve1 ansible_user=root");
        assertThat(cluster.node(1).has("/home/alice")).isTrue();
        assertThat(Program.of(cluster).run("undo", "last", "--yes").code()).isZero();
        assertThat(cluster.node(1).has("/home/alice")).isFalse();
    }

    @Test
    @Tag("ansible")
    void adviceForColleaguesAndLocalTasksWorks() throws IOException, InterruptedException {
        given("", "remote_user = root", "");
        String local = "vars: { ansible_become: false }";

        assertThat(fix(ALL, "--yes", "-v").out()).contains("-e ansible_user=NAME", local, "to commit:   " + hosts);

        assertThat(ansible(WHOAMI + " -u ops")).contains("login=alice");
        assertThat(ansible(WHOAMI + " -e ansible_user=ops")).contains("login=ops");
        Files.writeString(project.resolve("play.yml"), """
                - hosts: all
                  gather_facts: false
                  tasks:
                    - { raw: 'true', connection: local, %s }
                    - { raw: 'true', connection: local, become: false }
                """.formatted(local));
        assertThat(ansible("ANSIBLE_BECOME_EXE=false ANSIBLE_BECOME_ALLOW_SAME_USER=1 ansible-playbook play.yml"))
                .contains("ok=1", "failed=1");
    }

    @Test
    @Tag("ansible")
    @Tag("exhaustive")
    void userSettingDoesNotCountForAnsible() throws IOException, InterruptedException {
        String setting = "export HOLDFAST_USER=alice; ";
        String advice = "export ANSIBLE_REMOTE_USER=alice";
        given("", "remote_user = root", "");
        cluster.node(1).file("/state/refuse-alice", "");
        assertThat(Launched.in(project, setting, "inventory", "list").output())
                .contains("alice@pve1", "Ansible uses root");
        assertThat(Launched.in(project, setting, words(ALL, "--check")).output())
                .containsIgnoringWhitespaces("holdfast inventory sync --restored pve1");
        String[] sync = {
            "inventory",
            "sync",
            "--restored",
            "pve1",
            "--yes",
            "-F",
            cluster.sshConfig().toString()
        };
        Launched synced = Launched.in(project, setting + "chgrp $(id -g) hosts.ini; ", sync);
        assertThat(synced.code()).as(synced.output()).isZero();

        cluster.node(1).without("/state/refuse-alice");
        Launched fixed = Launched.in(project, setting + "chgrp $(id -g) hosts.ini; ", words(ALL, "--yes"));

        assertThat(fixed.output())
                .containsSubsequence("Summary:", "root_login_from:", "[\"127.0.0.1\"]", advice, "to commit:");
        assertThat(ansible(WHOAMI)).contains("login=root");
        assertThat(ansible(advice + "; " + WHOAMI)).contains("login=alice");
    }

    @Test
    void managedFileNamesTheLineForItsTemplate() throws IOException {
        given("ansible_user=ops", "", "");
        cluster.node(1)
                .file("/etc/ssh/sshd_config", "# Ansible managed\nPermitRootLogin yes\nUsePAM yes\n")
                .without("/etc/ssh/sshd_config.d/00-root.conf");
        assertThat(summaryAsOps())
                .contains(
                        "Ansible manages /etc/ssh/sshd_config",
                        "before all settings: Include /etc/ssh/sshd_config.d/*.conf");
    }
}
