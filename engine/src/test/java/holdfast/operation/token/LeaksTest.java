package holdfast.operation.token;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.Secret;
import holdfast.remote.probe.Reading;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LeaksTest {

    private static final String SECRET = "0a1b2c3d-0000-4000-8000-123456789abc";

    private static List<String> search(String text, String charset) throws Exception {
        List<String> found = new ArrayList<>();
        SecretSearch.search(
                new ByteArrayInputStream(text.getBytes(Charset.forName(charset))),
                (secret, id, line) -> found.add(line + " " + id.orElse("-") + " " + secret.reveal()));
        return found;
    }

    @Test
    void secretsAreFoundInEveryEncoding() throws Exception {
        String text = "ü\nPVEAPIToken=ci@pve!run=%1$s\r\nsecret = \"%2$s\"\nci%%40pve%%21run%%3D%1$s\n%3$s"
                .formatted(SECRET, SECRET.toUpperCase(Locale.ROOT), SECRET.substring(1));
        for (String charset : List.of("UTF-8", "UTF-16", "UTF-16LE", "UTF-32BE")) {
            assertThat(search(text, charset))
                    .containsExactly("2 ci@pve!run " + SECRET, "3 - " + SECRET, "4 ci@pve!run " + SECRET);
        }
    }

    @Test
    void secretIsFoundAcrossBufferBoundaries() throws Exception {
        for (int padding = 16 * 1024 - 40; padding <= 16 * 1024; padding++) {
            assertThat(search("f".repeat(padding) + SECRET + "f", "UTF-8")).containsExactly("1 - " + SECRET);
        }
    }

    @Test
    void batchesAndUnmatchedCandidatesAreBounded() throws Exception {
        Secret live = Secret.of(SECRET.toCharArray());
        Leaks leaks = new Leaks(digests -> {
            assertThat(digests.size()).isLessThanOrEqualTo(Leaks.BATCH);
            return Map.of(
                    SecretLookup.digest(live),
                    List.of(new Leaks.Match("prod", List.of("pve1"), "ci@pve!run", Optional.empty())));
        });
        for (int i = 0; i < 2 * Leaks.BATCH; i++) {
            leaks.add(Secret.of(new UUID(0, i).toString().toCharArray()), Optional.of("ci@pve!old"), "log:" + i);
        }
        for (int i = 0; i < 100; i++) {
            leaks.add(live, Optional.empty(), "env:" + i);
        }
        List<Leaks.Leak> found = List.copyOf(leaks.finish());
        assertThat(found).hasSize(Leaks.MAX_UNMATCHED + 1);
        assertThat(found.getLast().matches()).hasSize(1);
        assertThat(found.getLast().places()).hasSize(5);
        assertThat(leaks.omitted()).isEqualTo(2 * Leaks.BATCH - Leaks.MAX_UNMATCHED);
    }

    @Test
    void incompleteOutputIsUnknown() {
        assertThat(SecretLookup.parse(true, "complete\n")).isEqualTo(Reading.known(Map.of()));
        for (String output : List.of("", "other\ncomplete", "0".repeat(32) + " 61")) {
            assertThat(SecretLookup.parse(true, output)).isInstanceOf(Reading.Unknown.class);
        }
    }

    @Test
    void secretBelongsToTheIdOnTheLineBefore() throws Exception {
        for (String start : List.of(
                "ci@pve!run\n",
                "pm_api_token_id = \"ci@pve!run\"\r\npm_api_token_secret = \"",
                "export PVE_TOKEN_ID='ci@pve!run'\nexport PVE_TOKEN_SECRET='",
                "  \"id\": \"ci@pve!run\",\n  \"value\": \"",
                "old@pve!other\nusername: ci@pve!run\npassword: ")) {
            assertThat(search(start + SECRET, "UTF-8"))
                    .singleElement()
                    .asString()
                    .contains(" ci@pve!run ");
        }
        for (String start : List.of("ci@pve!run\nsmbios1: uuid=", "ci@pve!run\n\nsecret: ", "ci@pve!run logged in\n")) {
            assertThat(search(start + SECRET, "UTF-8"))
                    .singleElement()
                    .asString()
                    .contains(" - ");
        }
    }
}
