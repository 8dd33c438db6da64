package holdfast.operation.fix.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
import holdfast.inventory.Login;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.inventory.ansible.Vault;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sudo password from Ansible Vault, from the inventory to the logins of a fix. */
@Tag("slow")
final class VaultedSudoTest {

    /** Created by {@code ansible-vault encrypt}: s3cret and a newline. */
    private static final String WORD = """
            $ANSIBLE_VAULT;1.1;AES256
            38333261613636613761353031303065636334323331613339373662343837353764656138636339
            3235343261393964336239313334623638303661643664620a306130306630393633356664316439
            61343763666538356332376337323361396330363531303030303632343132393062346165623966
            6332303061363439640a666633333365613863303138303232613465313138353864613930326330
            3634
            """;

    /** Created by {@code ansible-vault encrypt}: the variable in_file with the value s3cret. */
    private static final String FILE = """
            $ANSIBLE_VAULT;1.1;AES256
            65663931373332393762376666386535623538383662626235623361323765333334663739643766
            3163356538363330633831346135316332306431336435350a396363623835643766313333383161
            33623866366264373338373335643935303663666539376532313538316336643764376438623664
            3731626635346331610a333035383031386464633830306166356433346661363236623433643631
            39646236623137616434643138383661373264613838346338313637633265666136
            """;

    private static final String INLINE = "ansible_become_password: VAULTED";

    @TempDir
    Path dir;

    private Vault vault = new Vault(List.of(secret("correct horse")));
    private Optional<Secret> prompted = Optional.empty();

    /** The password that sudo requires; empty for NOPASSWD. */
    private String required = "s3cret";

    /** The user of each command whose input had the encrypted password. */
    private final List<String> receivers = new ArrayList<>();

    private int sudoFailures;

    @ParameterizedTest
    @ValueSource(
            strings = {
                INLINE,
                "ansible_become_pass: VAULTED",
                "ansible_become_password: '{{ in_file | default(omit) }}'",
                "ansible_sudo_pass: VAULTED\nansible_become_password: old",
                "ansible_become_password: '{{ in_file }}'",
                "ansible_become_password: '{{ each[inventory_hostname] }}'\neach:\n  pve1: VAULTED"
            })
    void encryptedPasswordWorksWithoutFailedSudoCall(String variables) throws IOException, InterruptedException {
        assertThat(login(target(variables).onPort(2222).withPrivateKey(Optional.empty())))
                .isEmpty();
        assertThat(sudoFailures).isZero();
        assertThat(load(variables).notices()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3cret",
                "'{{ vault_plain }}'\nvault_plain: s3cret",
                "\"{{ none_such | default('s3cret') }}\"",
                "'{{ s3cret }}'",
                "\"{{ 'plain' | default(in_file) }}\"",
                "\"{{ in_file }}\\nmore\""
            })
    void plainOrUnusablePasswordIsNeitherSentNorShown(String value) throws IOException, InterruptedException {
        assertThat(login(target("ansible_become: true\nansible_become_password: " + value))
                        .orElseThrow())
                .doesNotContain("s3cret", "incorrect");
        assertThat(receivers).isEmpty();
    }

    @Test
    void passwordImpliesBecomeUnlessTheInventoryDisablesIt() throws IOException {
        assertThat(target(INLINE).become()).isTrue();
        assertThat(target("ansible_become: false\n" + INLINE).become()).isFalse();
        assertThat(target("ansible_user: ops").become()).isFalse();
    }

    @Test
    void rejectedPasswordIsNotTriedAgain() throws IOException, InterruptedException {
        required = "new";
        Target target = target(INLINE);
        for (int i = 0; i < 3; i++) {
            assertThat(login(target).orElseThrow())
                    .contains("incorrect", "pve1.yml:1")
                    .doesNotContain("s3cret");
        }
        assertThat(receivers).hasSize(1);
    }

    @Test
    void passwordRejectedDuringSessionIsNotTriedAgain() throws IOException, NodeException {
        try (RootSession session = sessions().open(target(INLINE))) {
            required = "new";
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> session.run("true", Duration.ofSeconds(1), 1))
                        .hasMessageContaining("incorrect");
            }
        }
        assertThat(sudoFailures).isEqualTo(1);
    }

    @Test
    void scriptsGetNoPasswordIfSudoDoesNotAsk() throws IOException, InterruptedException {
        required = "";
        assertThat(login(target(INLINE))).isEmpty();
        assertThat(receivers).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {INLINE, "ansible_become_password: '{{ in_file }}'"})
    void missingVaultPasswordMattersOnlyIfSudoAsks(String variables) throws IOException, InterruptedException {
        vault = new Vault(List.of());
        Target target = target(variables);
        assertThat(target.unusable()).isEmpty();
        assertThat(login(target).orElseThrow()).contains("--vault-password-file");
        required = "";
        assertThat(login(target)).isEmpty();
    }

    @Test
    void vaultPasswordIsBlamedOnlyIfAFileWasSkipped() throws IOException, InterruptedException {
        assertThat(login(target("ansible_become_password: '{{ in_file | mandatory }}'"))
                        .orElseThrow())
                .contains("refer to the encrypted variable directly, or use -K")
                .doesNotContain("--vault-password-file", "mandatory");
        vault = new Vault(List.of(secret("wrong")));
        assertThat(login(target("ansible_become_password: '{{ in_file }}'")).orElseThrow())
                .contains("a file that may define it cannot be decrypted: incorrect vault password");
    }

    @Test
    void promptedPasswordTakesPrecedence() throws IOException, InterruptedException {
        required = "typed";
        prompted = Optional.of(secret("typed"));
        assertThat(login(target(INLINE))).isEmpty();
        assertThat(receivers).isEmpty();
    }

    @Test
    void onlyRunUserGetsPasswordInBreakGlassLogin() throws IOException, InterruptedException {
        Logins logins = new Logins(sessions());
        assertThat(logins.breakGlass(target(INLINE), "rescue", "ops", 0)).isPresent();
        assertThat(logins.breakGlass(target(INLINE), "ops", "ops", 0)).isEmpty();
        assertThat(receivers).containsOnly("ops");
    }

    private static Secret secret(String text) {
        return Secret.of(text.toCharArray());
    }

    private Inventory load(String variables) throws IOException {
        Files.writeString(Files.createDirectories(dir.resolve("group_vars")).resolve("all.yml"), FILE);
        Files.writeString(
                Files.createDirectories(dir.resolve("host_vars")).resolve("pve1.yml"),
                variables.replace("VAULTED", "!vault |\n" + WORD.indent(4)));
        Path hosts = Files.writeString(dir.resolve("hosts.yml"), "all: {hosts: {pve1: {}}}");
        return Inventory.load(
                List.of(hosts.toString()),
                List.of(),
                List.of(),
                new InventoryContext(dir, name -> Optional.empty(), AnsibleConfig.NONE, vault));
    }

    private Target target(String variables) throws IOException {
        return load(variables).hosts().getFirst().target(Login.NONE);
    }

    private Optional<String> login(Target target) throws InterruptedException {
        return new Logins(sessions()).asRunUser(target, 0);
    }

    private Sessions sessions() {
        Connector connector = new Connector() {
            @Override
            public Connection open(Target target, Consumer<Phase> progress) {
                return new Sudo(target.user().orElse("ops"));
            }

            @Override
            public void close() {}
        };
        return new Sessions(connector, prompted, Clock.systemUTC());
    }

    /** Responds like sudo with a script that succeeds. */
    private final class Sudo implements Connection {
        private final String user;

        Sudo(String user) {
            this.user = user;
        }

        @Override
        public Execution execute(Command command) {
            assertThat(command.line()).doesNotContain("s3cret");
            List<String> input =
                    new String(command.input().getFirst(), UTF_8).lines().toList();
            if (input.contains("s3cret")) {
                receivers.add(user);
            }
            String output = "%1$s hello 0\n\n%1$s end 0\n".formatted(input.getLast());
            if (required.isEmpty()) {
                return result(0, output, "");
            }
            if (command.line().startsWith("sudo -n")) {
                return result(1, "", "sudo: a password is required\n");
            }
            String prompt = command.line().replaceFirst(".* -p (\\S+) -- .*", "$1");
            return input.getFirst().equals(required)
                    ? result(0, output, prompt)
                    : result(1, "", prompt + "Das hat nicht funktioniert.\n" + prompt);
        }

        private Execution result(int exit, String out, String err) {
            sudoFailures += exit;
            return new Execution(
                    OptionalInt.of(exit),
                    out.getBytes(UTF_8),
                    err.getBytes(UTF_8),
                    false,
                    null,
                    0,
                    OptionalLong.empty());
        }

        @Override
        public String address() {
            return "192.0.2.1:22";
        }

        @Override
        public String user() {
            return user;
        }

        @Override
        public boolean byKey() {
            return true;
        }

        @Override
        public Optional<HostKey> hostKey() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }
}
