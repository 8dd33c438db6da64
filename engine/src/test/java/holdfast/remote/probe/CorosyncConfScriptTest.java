package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected values follow corosync's exec/coroparse.c and exec/totemconfig.c. */
final class CorosyncConfScriptTest {

    @TempDir
    private Path root;

    /** Runs code with the file's content in {@code $text}. A tilde stands for the byte A0. */
    private String run(String conf, String code) {
        String script = "# requires: corosync-conf\nmy $text = $ARGV[0] =~ tr/~/\\xa0/r;\n" + code;
        Output output = new ScriptNode(root)
                .run(new ProbeCommand("conf", InlineScript.command(script, conf), Duration.ofSeconds(60)));
        assertThat(output.ok()).as(output.stderr()).isTrue();
        return output.stdout();
    }

    private String nodes(String conf) {
        return run(conf, "print map { qq($_->{name}=@{ $_->{addresses} };) } corosync_nodes($text);");
    }

    private String node(String options) {
        return nodes("nodelist {\n  node {\n%s\n  }\n}\n".formatted(options));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ring0_addr:fd00::1",
                "\tring0_addr : fd00::1 ",
                "ring0_addr: fd00::1\r",
                "~ring0_addr~:~fd00::1~"
            })
    void whiteSpaceAroundKeyAndValueIsOptional(String line) {
        assertThat(node("name: pve1\n" + line)).isEqualTo("pve1=fd00::1;");
    }

    @Test
    void onlyRingAddressesUpToSevenAreLinks() {
        assertThat(node("name: pve1\nlink1_addr: b\nring7_addr: c\nring8_addr: d\nring0_addr: a"))
                .isEqualTo("pve1=a c;");
    }

    @Test
    void lastOfTwoEqualKeysWins() {
        assertThat(node("name: pve1\nring0_addr: old\nring0_addr: new")).isEqualTo("pve1=new;");
    }

    @Test
    void firstAddressIsTheNameOfANodeWithoutOne() {
        assertThat(node("ring0_addr: pve1")).isEqualTo("pve1=pve1;");
    }

    @Test
    void commentNeitherSetsAnAddressNorEndsTheNode() {
        assertThat(node("name: pve1\n  # ring1_addr: old }\nring0_addr: a")).isEqualTo("pve1=a;");
    }

    @Test
    void onlyNodesOfTheNodeListCount() {
        assertThat(nodes("unused {\nnode {\nring0_addr: old\n}\n}\nnodelist: {\nnode{\nring0_addr: a\n}\n}\n"))
                .isEqualTo("a=a;");
    }

    @ParameterizedTest
    @ValueSource(strings = {"logging {\nnodelist {\n", "nodelist {\n}\n"})
    void unbalancedBraceHidesNoNode(String start) {
        assertThat(nodes(start + "node {\nring0_addr: a\n}\nnode {\nring0_addr: b\n}\n}\n"))
                .isEqualTo("a=a;b=b;");
    }

    @Test
    void onlyTotemSelectsTheKeyFile() {
        String conf = "totem {\nsecauth: on\n}\ntotem {\nkeyfile: /keys/my key\n}\nunused {\nsecauth: off\n}\n";

        assertThat(run(conf, "print corosync_key_file($text);")).isEqualTo("/keys/my key");
    }
}
