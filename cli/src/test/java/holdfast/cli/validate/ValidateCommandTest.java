package holdfast.cli.validate;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Launched;
import holdfast.cli.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValidateCommandTest {

    private static final String CHECK = """
            id: site.ntp
            title: The time server is set
            severity: low
            vars: {ntp: a}
            require:
              - file: /etc/ntp.conf
                contains: server ${ntp} iburst
            """;

    @TempDir
    Path dir;

    @BeforeEach
    void writeProject() throws IOException {
        write("hosts.yml", "prod:\n  hosts:\n    pve1:\n    pve2:\n");
        write("policy.yml", "vars: {ntp: b}\n");
        write("checks.d/ntp.yml", CHECK);
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        return Files.writeString(dir.resolve(name), text);
    }

    private static String waiver(String check, String node, String expires) {
        return "  - check: %s\n    nodes: [%s]\n    reason: r\n    owner: o\n    expires: %s\n"
                .formatted(check, node, expires);
    }

    private Invocation validate(String... more) {
        List<String> words = new ArrayList<>(List.of(
                "validate",
                "--inventory=" + dir.resolve("hosts.yml"),
                "--policy=" + dir.resolve("policy.yml"),
                "--checks-dir=" + dir.resolve("checks.d")));
        words.addAll(List.of(more));
        return Program.in(dir.resolve("state")).run(words);
    }

    @Test
    void validProjectMayReferToFrameworksAndClusters() throws IOException {
        write(
                "policy.yml",
                "vars: {ntp: b, cis_banner: Keep out}\noverrides: {prod: {vars: {ntp: c}}}\nwaivers:\n"
                        + waiver("cis.world-writable", "pve*", "2999-01-01")
                        + waiver("cluster.votes", "berlin", "2999-01-01"));

        Invocation result = validate();

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.out()).contains("No errors in 2 hosts", "1 custom check", "'berlin' is no host");
        assertThat(dir.resolve("state")).doesNotExist();
    }

    @Test
    void errorsOfAllFilesAreListedWithTheirLines() throws IOException {
        write("hosts.yml", "prod:\n  hosts:\n    pve1: {ansible_hots: a}\n    pve2: {ansible_port: 0}\n");
        write("group_vars/prod.yml", "holdfsat: {profile: enhanced}\n");
        write(
                "policy.yml",
                "sshd: {max_auth_trys: 3}\nvars: {npt: b}\noverrides: {prdo: {}}\nframeworks: [cys]\nwaivers:\n"
                        + waiver("sshd.root-logni", "pve9", "2020-01-01")
                        + waiver("sshd.root-login", "prod", "2999-01-01"));
        write("checks.d/broken.yml", "id: [\n");
        write("templates/sshd/root-login.conf.ftl", "${nope}\n");
        Files.write(dir.resolve("templates/sshd/crypto.conf.ftl"), new byte[] {-1});

        Invocation result = validate("--templates=" + dir.resolve("templates"));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.out()).doesNotContain("No errors");
        assertThat(result.err())
                .containsSubsequence(
                        "broken.yml:2:",
                        "prod.yml:1:",
                        "did you mean holdfast?",
                        "hosts.yml:3:",
                        "did you mean ansible_host?",
                        "hosts.yml:4:",
                        "policy.yml:1:",
                        "policy.yml:2:",
                        "did you mean \"ntp\"?",
                        "policy.yml:3:",
                        "did you mean \"prod\"?",
                        "policy.yml:4:",
                        "policy.yml:6:",
                        "did you mean \"sshd.root-login\"?",
                        "policy.yml:7:",
                        "'pve9'",
                        "policy.yml:10:",
                        "expired after 2020-01-01",
                        "policy.yml:12:",
                        "'prod' is a group",
                        "crypto.conf.ftl:1:",
                        "root-login.conf.ftl:1:",
                        "14 errors");
    }

    @Test
    void listOfOneGroupInsideTextIsAnError() throws IOException {
        write("policy.yml", "overrides: {pve2: {vars: {ntp: [a, b]}}}\n");

        assertThat(validate().err()).contains("ntp.yml:7:", "'ntp' must have exactly one value", "1 error");
    }

    @Test
    void invalidFileCausesNoErrorsInFilesThatReferToIt() throws IOException {
        write("hosts.yml", "prod: [\n");
        write("checks.d/ntp.yml", CHECK + "severty: low\n");
        write(
                "policy.yml",
                "vars: {ntp: b}\nwaivers:\n" + waiver("site.ntp", "pve1", "2999-01-01")
                        + waiver("site.ntp", "pve2", "2999-01-01"));

        Invocation result = validate();

        assertThat(result.err()).contains("2 errors").doesNotContain("policy.yml");
        assertThat(result.out()).containsOnlyOnce("a part of the inventory was not read");
    }

    @Test
    void failingTestCaseIsAnError() throws IOException {
        write(
                "checks.d/ntp.yml",
                CHECK + "tests:\n  - given: [{file: /etc/ntp.conf, exists: false}]\n    then: pass\n");

        assertThat(validate().err()).contains("ntp.yml:9:", "expected pass, but the result is fail");
    }

    @Test
    void secretsAndEnvironmentAreNeitherReadNorErrors() throws IOException {
        write("group_vars/prod.yml", "$ANSIBLE_VAULT;1.1;AES256\n00\n");
        write("hosts.yml", """
                prod:
                  hosts:
                    pve1: {ansible_host: "{{ vault_address }}"}
                    pve2: {ansible_host: "{{ lookup('env', 'PATH') }}/"}
                    pve3:
                      ansible_user: !vault |
                        $ANSIBLE_VAULT;1.1;AES256
                        00
                """);

        Invocation result = validate();

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.out())
                .contains("prod.yml: the file is encrypted", "hosts.yml:3:", "hosts.yml:4:", "hosts.yml:6:");
    }

    @Test
    void undefinedVariableIsAnErrorIfEveryFileWasRead() throws IOException {
        write("hosts.yml", "prod:\n  hosts:\n    pve1: {ansible_host: '{{ adress }}'}\n");

        assertThat(validate().err()).contains("hosts.yml:3:", "undefined variable adress");
    }

    @Test
    void variablesOfPluginsGroupsAreStillChecked() throws IOException {
        write("hosts.yml", "plugin: constructed\n");
        write("group_vars/generated.yml", "holdfast: {sshd: {max_auth_trys: 3}}\n");

        Invocation result = validate();

        assertThat(result.out()).contains("the inventory plugin was not run");
        assertThat(result.err()).contains("generated.yml:1:", "1 error");
    }

    @Test
    @Tag("integration")
    void trustedProjectRunsNoProgramAndWritesNothing() throws Exception {
        String touch = "touch " + dir.resolve("ran");
        for (String script : List.of("inventory.sh", "vault.sh")) {
            Files.setPosixFilePermissions(
                    write(script, "#!/bin/sh\n" + touch + "\n"), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        write(".config/holdfast/config.yml", "trust: " + dir + "\n");
        write(
                "holdfast.yml",
                "inventory: [hosts.yml, inventory.sh]\npolicy: policy.yml\nssh_config: ssh_config\nnotify: command="
                        + touch + "\n");
        write("ansible.cfg", "[defaults]\nvault_password_file = vault.sh\n");
        write("ssh_config", "Match exec \"%s\"\n  ProxyCommand %s\n".formatted(touch, touch));
        write("group_vars/all.yml", "$ANSIBLE_VAULT;1.1;AES256\n00\n");
        write("group_vars/prod.yml", "ansible_ssh_common_args: -o ProxyCommand='%s'\n".formatted(touch));
        write(
                "checks.d/run.yml",
                "{id: site.run, title: t, severity: low, require: [{command: %s, equals: a}]}".formatted(touch));
        List<Path> before = files();

        Launched result = Launched.in(dir, "", "validate");

        assertThat(result.code()).as(result.output()).isZero();
        assertThat(result.output()).contains("inventory.sh: the inventory script was not run", "2 custom checks");
        assertThat(files()).isEqualTo(before);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(dir)) {
            return all.sorted().toList();
        }
    }

    @Test
    @Tag("integration")
    void untrustedSettingsAreCheckedDespiteTheirErrors() throws Exception {
        write("holdfast.yml", "inventory: hosts.yml\nlimit: prdo\nforks: many\ntemplates: gone\nnotify: mial=a@b.c\n");

        assertThat(Launched.in(dir, "", "validate").output())
                .contains("holdfast.yml:2:", "holdfast.yml:3:", "holdfast.yml:4:", "holdfast.yml:5:", "4 errors");
    }

    @Test
    @Tag("integration")
    void emptyBaselineFileIsNamedAsEmpty() throws Exception {
        write("holdfast.yml", "inventory: hosts.yml\npolicy: policy.yml\nbaseline: baseline.yml\n");
        write("baseline.yml", "");

        Launched validation = Launched.in(dir, "", "validate");

        assertThat(validation.code()).as(validation.output()).isZero();
        assertThat(validation.output()).contains("baseline.yml is empty", "holdfast approve");
    }

    @Test
    @Tag("integration")
    void worldWritableCheckoutIsNamedUntilTheAdviceIsFollowed() throws Exception {
        write("holdfast.yml", "inventory: hosts.yml\npolicy: policy.yml\n");
        write("ansible.cfg", "");
        String open = "chmod -R a+w . && ";
        String advice = "chmod -R go-w " + dir.toRealPath();

        for (String command : List.of("validate", "config --trust", "scan --quiet")) {
            Launched refused = Launched.in(dir, open, command.split(" "));
            assertThat(refused.code()).as(command).isEqualTo(2);
            assertThat(refused.output()).contains("holdfast.yml", "ansible.cfg", "writable by others", advice);
        }
        assertThat(Launched.in(dir, advice + " && ", "validate").code()).isZero();
    }
}
