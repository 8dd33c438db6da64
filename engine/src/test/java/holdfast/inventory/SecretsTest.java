package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.ProblemsException;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.inventory.ansible.Vault;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Encrypted inventory values are used but never shown. */
final class SecretsTest {

    /** Created by {@code ansible-vault encrypt_string}: s3cret. */
    private static final String ENCRYPTED_WORD = """
        !vault |
          $ANSIBLE_VAULT;1.1;AES256
          36333637376337646231373661306231346665356366356161353364366662376137626434646566
          3336376431636237613136643364346235333231346264610a666339373436636534323837383336
          35353863373836383135626234313032356634333566636533333564376461343764323666353166
          3366616639623065350a643332313937613633333035633635366436633561333333356563383438
          6233
        """;

    /** Created by {@code ansible-vault encrypt}: the invalid time server "hunter2 x". */
    private static final String ENCRYPTED_POLICY = """
        $ANSIBLE_VAULT;1.1;AES256
        39323862316463333530313834636435646134623233646538353932303766373362656236353563
        3634363735376632333336646333613537333761623939610a666236666266393565663665626432
        32663332623565616564623164663666326361343630613064376231323437663237383032333637
        3962373865616231340a626566323639306138313137616231323734363961306139643838376662
        37663232653234383564386661653863363539383637313662636233363734366238616165306563
        3232613435336535616136343264326236623939303865346135
        """;

    /** Created by {@code ansible-vault encrypt}: an inventory with the host hunter2/x!y$z. */
    private static final String ENCRYPTED_HOST = """
        $ANSIBLE_VAULT;1.1;AES256
        62306339376230346232656434343961383965666530383634316638376130633863336132393932
        6334333431633065326564336565666330326162666161630a313839656136643863353031383162
        37393364633638313932373535323761303738313862366336636161306230376634313339636363
        3164383065623031650a343932663465633763346161613139343638646238336330383862646162
        38653730636337316433343339333938373663636137336236326537306133353832643664313135
        6363363663366132653637306161643534313665353831633038
        """;

    @TempDir
    Path dir;

    private Inventory load(Path file) {
        return Inventory.load(
                List.of(file.toString()),
                List.of(),
                List.of(),
                new InventoryContext(
                        dir,
                        name -> Optional.empty(),
                        AnsibleConfig.NONE,
                        new Vault(List.of(Secret.of("correct horse".toCharArray())))));
    }

    private static List<String> messages(Inventory inventory) {
        List<String> messages = new ArrayList<>(inventory.notices());
        for (Runnable action : List.<Runnable>of(inventory::select, inventory::strict)) {
            try {
                action.run();
            } catch (ProblemsException e) {
                e.problems().forEach(problem -> messages.add(problem.toString()));
            }
        }
        return messages;
    }

    @ParameterizedTest
    @ValueSource(strings = {"ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"})
    void sshArgumentsDerivedFromSecretAreMarkedSecret(String variable) throws IOException {
        Path file = Files.writeString(
                dir.resolve("h.yml"),
                "all:\n  hosts:\n    pve1: {%s: 'x {{ sshpw }}'}\n    pve2: {%s: '-4'}\n  vars:\n    sshpw: %s"
                        .formatted(variable, variable, ENCRYPTED_WORD.indent(4).strip()));
        Inventory inventory = load(file);
        Target target = inventory.hosts().getFirst().target(Login.NONE);

        assertThat(target.sshArguments()).containsExactly("x", "s3cret");
        assertThat(target.secretArguments()).isTrue();
        assertThat(target.as("ops").withPrivateKey(Optional.empty()).secretArguments())
                .isTrue();
        assertThat(List.of(target, inventory.hosts().getFirst().access(), inventory.hosts()))
                .noneMatch(shown -> shown.toString().contains("s3cret"));
        assertThat(inventory.hosts().getLast().target(Login.NONE).secretArguments())
                .isFalse();
    }

    @Test
    void invalidValueInEncryptedFileIsReportedByLocationOnly() throws IOException {
        Files.createDirectory(dir.resolve("group_vars"));
        Files.writeString(dir.resolve("group_vars/all.yml"), ENCRYPTED_POLICY);
        Path hosts = Files.writeString(dir.resolve("hosts.yml"), "all: {hosts: {pve1: }}");
        Path sealed =
                Files.writeString(Files.createDirectory(dir.resolve("other")).resolve("hosts.yml"), ENCRYPTED_HOST);

        for (Path file : List.of(hosts, sealed)) {
            assertThat(messages(load(file)))
                    .isNotEmpty()
                    .noneMatch(text -> text.contains("hunter2"))
                    .anyMatch(text -> text.matches(".*\\.yml:1:\\d+: invalid line in an encrypted file.*"));
        }
    }
}
