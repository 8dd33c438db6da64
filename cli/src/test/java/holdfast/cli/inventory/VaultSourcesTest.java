package holdfast.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VaultSourcesTest {

    /** The text 192.0.2.77 with the password "correct horse". */
    private static final String ENCRYPTED = """
            $ANSIBLE_VAULT;1.1;AES256
                  63333938353037376430396636343936363837333530363834326666323165626336356461383338
                  6335643762663364626464383737316365316331316537300a626430626432626465373933343564
                  62633633393562323065666634386261656666343638616164383665386636393232353764373865
                  3764626430363431370a366164326663623363366234386531373661643962343062303366663330
                  3066
        """;

    @TempDir
    private Path directory;

    private String[] list(String template, String configuration, String... more) throws IOException {
        Files.writeString(directory.resolve("right"), "correct horse\n");
        Files.writeString(directory.resolve("hosts.yml"), """
                all:
                  hosts:
                    pve1:
                      ansible_host: "%s"
                      site:
                        hash: "{{ x | password_hash }}"
                        address: !vault |
                """.formatted(template) + ENCRYPTED.indent(10));
        Path file = Files.writeString(
                directory.resolve("ansible.cfg"), "[defaults]\ninventory = hosts.yml\n" + configuration);
        return Stream.concat(
                        Stream.of("inventory", "list", "--strict", "--ansible-config", file.toString()),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    @Test
    void anySourceThatFitsIsEnough() throws IOException {
        String wrong = Files.writeString(directory.resolve("wrong"), "x").toString();
        assertThat(Invocation.of(list(
                                "{{ site.address }}",
                                "vault_identity_list = a@absent, b@prompt, c@right",
                                "--vault-password-file",
                                wrong))
                        .code())
                .isZero();
        assertThat(Invocation.of(list("{{ site.address }}", "", "--vault-id", "c@" + directory.resolve("right")))
                        .code())
                .isZero();
        assertThat(Invocation.of(list("{{ site.address }}", "vault_identity_list = a@absent, b@wrong"))
                        .err())
                .contains("absent", "does not exist", "incorrect");
    }

    @Test
    void promptNeedsATerminal() throws IOException {
        for (boolean isOption : List.of(true, false)) {
            String[] words = isOption
                    ? list("{{ site.address }}", "", "--ask-vault-pass")
                    : list("{{ site.address }}", "ask_vault_pass = true");
            assertThat(Program.in(directory)
                            .answering(List.of("correct horse"), words)
                            .code())
                    .isZero();
            assertThat(Invocation.of(words).err()).contains("no terminal");
        }
    }

    @Test
    void onlyTheUsedKeyAndDefaultMustBeReadable() throws IOException {
        assertThat(Invocation.of(list("{{ site.address | default(omit) }}", "vault_password_file = right"))
                        .code())
                .isZero();
        assertThat(Invocation.of(list("{{ site.hash | default('a') }}", "")).err())
                .contains("password_hash");
        assertThat(Invocation.of(list("{{ site.none | default(omit) }}", "")).err())
                .contains("omit");
    }

    @Test
    void sudoPasswordPromptsOnlyIfNoFileFits() throws IOException {
        String sudo =
                "@" + Files.writeString(directory.resolve("sudo.yml"), "ansible_become_password: '{{ site.address }}'");
        assertThat(answering("correct horse", list("192.0.2.1", "vault_identity_list = a@prompt, b@right", "-e", sudo)))
                .contains("pve1")
                .doesNotContain("vault password");
        assertThat(answering(
                        "correct horse", list("192.0.2.1", "vault_identity_list = a@prompt, b@prompt", "-e", sudo)))
                .containsOnlyOnce("vault password");
    }

    @Test
    void emptyAnswerIsAnIncorrectPassword() throws IOException {
        assertThat(answering("", list("{{ site.address }}", "", "--ask-vault-pass")))
                .contains("incorrect vault password");
    }

    @Test
    void timerIsValidatedWithoutAPrompt() throws IOException {
        list("{{ site.address }}", "ask_vault_pass = true");
        assertThat(answering(
                        "correct horse",
                        "schedule",
                        "print",
                        "--program",
                        "/bin/true",
                        "--",
                        "--ansible-config",
                        directory.resolve("ansible.cfg").toString()))
                .doesNotContain("correct horse");
    }

    private String answering(String answer, String... words) {
        Invocation run = Program.in(directory).answering(List.of(answer), words);
        return (run.out() + run.err()).replaceAll("\\s+", " ");
    }

    @Test
    void clientScriptGetsTheDefaultIdentity() throws IOException {
        Path script = Files.writeString(
                directory.resolve("keys-client"), "#!/bin/sh\n[ \"$2\" = prod ] && echo correct horse");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        assertThat(Invocation.of(list("{{ site.address }}", "vault_identity = prod\nvault_password_file = keys-client"))
                        .code())
                .isZero();
        assertThat(Invocation.of(list(
                                "{{ site.address }}", "vault_identity = prod", "--vault-pass-file", script.toString()))
                        .code())
                .isZero();
    }
}
