package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PublicKeyLineTest {

    private static final String KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAANvLI4TGykabf83gXlLfG839noGc+YXDl9TEUkrvvw";

    @Test
    void fingerprintMatchesSshKeygen() {
        for (String line : List.of(KEY, KEY + " alice's laptop")) {
            assertThat(PublicKeyLine.parse(line).map(PublicKeyLine::fingerprint))
                    .contains("SHA256:wG7HloOVqo9z4xPbysLDnojU4Z7+PT47Od5MPZf1SA4");
        }
    }

    @Test
    void rejectsOptionsSecondLinesAndDamagedKeys() {
        assertThat(List.of(
                        "",
                        "restrict " + KEY,
                        KEY + " a\n" + KEY,
                        KEY + "\n",
                        KEY.substring(0, KEY.length() - 4),
                        KEY.replace("ssh-ed25519", "ssh-rsa"),
                        KEY.replace("ssh-ed25519", "ssh-dss")))
                .allMatch(line -> PublicKeyLine.parse(line).isEmpty());
    }
}
