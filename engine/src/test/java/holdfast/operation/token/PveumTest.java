package holdfast.operation.token;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.Pveum;
import holdfast.model.access.TokenNote;
import holdfast.model.access.UserConfig;
import holdfast.remote.node.Secret;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Verifies quoting: the real sh reports the arguments that pveum would receive. */
final class PveumTest {

    private static List<String> words(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "pveum() { for word in \"$@\"; do printf '%s\\0' \"$word\"; done; }\n" + command)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return List.of(out.split("\0", -1)).subList(0, out.split("\0", -1).length - 1);
    }

    private static TokenNote note(String owner, String purpose) {
        return new TokenNote(
                Optional.of(owner), Optional.of(purpose), Optional.empty(), Optional.empty(), Optional.empty());
    }

    @Test
    void utf8UserNameIsEncodedAsProxmoxStoresIt() throws Exception {
        byte[] file = "user:j\u00f8rn@pve:1:0::::::\ntoken:j\u00f8rn@pve!api:0:1::\n".getBytes(StandardCharsets.UTF_8);
        UserConfig config = UserConfig.parse(new String(file, StandardCharsets.ISO_8859_1), Privileges.PVE_8);
        Principal own = config.nativeForm(Principal.token("j\u00f8rn@pve!api"));
        assertThat(config.tokens()).containsKey("j\u00f8rn@pve!api");
        assertThat(words(Pveum.remove(own))).containsExactly("user", "token", "remove", "j\u00c3\u00b8rn@pve", "api");
        assertThat(new ApiCall("/version", "it").script(own, Secret.of("0123-4567-89ab".toCharArray()), 8006))
                .contains("'j%C3%B8rn@pve!api=''0123-4567-89ab'");
        assertThat(config.nativeForm(Principal.token("ci@pve!api"))).isEqualTo(Principal.token("ci@pve!api"));

        Path there = Files.write(Files.createTempFile("user", ".cfg"), file);
        try {
            String command = Pveum.exists(own).replace("/etc/pve/user.cfg", there.toString());
            assertThat(new ProcessBuilder("/bin/sh", "-c", command).start().waitFor())
                    .isZero();
        } finally {
            Files.delete(there);
        }
    }

    @Test
    void commandsUseFullOptionNames() throws Exception {
        assertThat(words(Pveum.add(Principal.token("ci@pve!deploy"), 1800000000L, true, note("ops", "nightly deploy"))))
                .containsExactly(
                        "user",
                        "token",
                        "add",
                        "ci@pve",
                        "deploy",
                        "--privsep",
                        "1",
                        "--expire",
                        "1800000000",
                        "--comment",
                        "owner=ops purpose=\"nightly deploy\"",
                        "--output-format",
                        "json");
        assertThat(words(Pveum.grant("/pool/web", Principal.token("ci@pve!deploy"), "PVEVMUser", false)))
                .containsExactly(
                        "acl",
                        "modify",
                        "/pool/web",
                        "--tokens",
                        "ci@pve!deploy",
                        "--roles",
                        "PVEVMUser",
                        "--propagate",
                        "0");
        assertThat(words(Pveum.withdraw("/", Principal.group("ops"), "PVEAdmin")))
                .containsExactly("acl", "delete", "/", "--groups", "ops", "--roles", "PVEAdmin");
    }

    private static Gen<String> userNames() {
        return Gen.chars("ab'\"$`\\!;&|<>(){}[]*?~#@%=+-.é").joined(1, 12);
    }

    @Test
    void namesAndCommentsRemainSingleArguments() {
        Property.tries(150).forAll(userNames(), userNames(), (name, comment) -> {
            Principal token = Principal.token(name + "@pve!t1");
            if (Principal.parse(token.id()).filter(token::equals).isEmpty()) {
                return;
            }
            assertThat(words(Pveum.remove(token))).containsExactly("user", "token", "remove", token.owner(), "t1");
            assertThat(words(Pveum.comment(token, comment)))
                    .containsExactly("user", "token", "modify", token.owner(), "t1", "--comment", comment);
            assertThat(words(Pveum.add(token, 0, false, note(comment, name))))
                    .hasSize(13)
                    .contains(token.owner());
        });
    }
}
