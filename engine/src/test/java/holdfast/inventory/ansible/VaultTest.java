package holdfast.inventory.ansible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Data encrypted by ansible-vault can be decrypted with the correct password only. */
@Tag("slow")
final class VaultTest {

    /** Created by {@code ansible-vault encrypt_string}, indented as in YAML. */
    private static final String ENCRYPTED = """
        $ANSIBLE_VAULT;1.1;AES256
                  63333938353037376430396636343936363837333530363834326666323165626336356461383338
                  6335643762663364626464383737316365316331316537300a626430626432626465373933343564
                  62633633393562323065666634386261656666343638616164383665386636393232353764373865
                  3764626430363431370a366164326663623363366234386531373661643962343062303366663330
                  3066
        """;

    @Test
    void correctPasswordDecrypts() throws UnreadableValueException {
        Vault vault = new Vault(List.of(secret("wrong"), secret("correct horse")));

        assertThat(vault.open(ENCRYPTED).reveal()).isEqualTo("192.0.2.77");
        assertThat(vault.open(ENCRYPTED.replaceAll("\\s+", "\r\n")).reveal()).isEqualTo("192.0.2.77");
    }

    @Test
    void missingOrWrongPasswordIsReported() {
        assertThatThrownBy(() -> new Vault(List.of()).open(ENCRYPTED))
                .hasMessage(
                        "is encrypted with ansible-vault: specify the password file with --vault-password-file, or use --ask-vault-pass");
        assertThatThrownBy(() -> new Vault(List.of(secret("wrong"))).open(ENCRYPTED))
                .hasMessage("cannot be decrypted: incorrect vault password");
        assertThatThrownBy(() ->
                        new Vault(List.of(secret("wrong"))).open(ENCRYPTED.replace("1.1;AES256", "1.2;AES256;prod")))
                .hasMessageEndingWith("incorrect vault password (vault ID prod)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "$ANSIBLE_VAULT;1.1;AES256 | is encrypted with ansible-vault but is corrupt",
                "$ANSIBLE_VAULT;1.1;AES256 zz | is encrypted with ansible-vault but is corrupt",
                "$ANSIBLE_VAULT;1.1;AES256 3031 | is encrypted with ansible-vault but is corrupt",
                "$ANSIBLE_VAULT;1.0;AES 3031 | is encrypted with the unsupported cipher AES: re-encrypt it with ansible-vault rekey",
                "hunter2 | is marked as encrypted but has no valid ansible-vault header",
            })
    void corruptDataIsReportedWithoutItsContent(String encrypted, String why) {
        assertThatThrownBy(() -> new Vault(List.of(secret("x"))).open(encrypted))
                .isInstanceOf(UnreadableValueException.class)
                .hasMessage(why);
    }

    @Test
    void modifiedCiphertextIsRejected() {
        assertThatThrownBy(() -> new Vault(List.of(secret("correct horse"))).open(ENCRYPTED.replace("3330", "3331")))
                .isInstanceOf(UnreadableValueException.class)
                .hasMessageContaining("incorrect vault password");
    }

    @Test
    @Tag("ansible")
    void everythingAnsibleEncryptsIsDecrypted(@TempDir Path dir)
            throws IOException, InterruptedException, UnreadableValueException {
        JsonMapper mapper = new JsonMapper();
        Random random = new Random(20261218);
        List<Map<String, String>> cases = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            cases.add(Map.of(
                    "text", "ü€\n x".repeat(random.nextInt(9)) + "y".repeat(random.nextInt(33)),
                    "password", "pä$ " + random.nextInt(1000),
                    "label", i % 2 == 0 ? "" : "prod"));
        }
        List<String> queries = cases.stream().map(mapper::writeValueAsString).toList();

        List<String> results = AnsibleOracle.query(dir, "/ansible/sealed.py", queries, Map.of());

        for (int i = 0; i < cases.size(); i++) {
            String encrypted = mapper.readTree(results.get(i)).asString();
            assertThat(new Vault(List.of(secret(String.valueOf(cases.get(i).get("password")))))
                            .open(encrypted)
                            .reveal())
                    .isEqualTo(cases.get(i).get("text"));
        }
    }

    private static Secret secret(String password) {
        return Secret.of(password.toCharArray());
    }
}
