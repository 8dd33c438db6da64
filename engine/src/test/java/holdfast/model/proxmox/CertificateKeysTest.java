package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.CertificateKeys.State;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the probe with the real OpenSSL. */
@Tag("integration")
final class CertificateKeysTest {

    /** Creates the custom certificate $c with the key $k, and the unrelated pair other.pem and other.key. */
    private static final String SETUP = """
            set -e
            cd "/etc/pve/local"
            c=pveproxy-ssl.pem k=pveproxy-ssl.key settings="/etc/default/pveproxy"
            new() { openssl req -x509 -nodes -subj /CN=pve1 -keyout $k -out $c -newkey "$@"; }
            convert() { openssl pkey -in $k -out new "$@"; mv new $k; }
            new ec -pkeyopt group:P-256; mv $c other.pem; mv $k other.key
            new ec -pkeyopt group:P-256
            """;

    private static ScriptNode node(Path root, String edit) {
        ScriptNode node = new ScriptNode(root)
                .program("setpriv", "echo a warning >&2; shift 5; exec \"$@\"")
                .file("/etc/default/pveproxy", "")
                .file("/etc/pve/local/config", "");
        Output setup = node.run(new ProbeCommand("test.setup", SETUP + edit, Duration.ofSeconds(30)));
        assertThat(setup.ok()).as(setup.stderr()).isTrue();
        return node;
    }

    private static Reading<State> state(ScriptNode node) {
        return CertificateKeys.of(CertificateKeys.PROBE.read(node.read(CertificateKeys.PROBE)))
                .custom()
                .state();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            MATCHES      | true
            MATCHES      | new rsa:2048; convert -traditional
            MATCHES      | new ed25519
            MATCHES      | convert -traditional -ec_conv_form compressed
            MATCHES      | openssl ecparam -name prime256v1 >new; cat $k >>new; mv new $k
            MATCHES      | sed -i 's/$/\\r/' $c $k
            MATCHES      | cat $k $c other.pem >new; cp new $c; cp new $k
            DIFFERS      | cat other.pem $c >new; mv new $c
            DIFFERS      | cp other.key $k
            DIFFERS      | : >$c
            INVALID      | : >$k
            INVALID      | sed -i 3d $k
            INVALID      | convert -outform DER
            ENCRYPTED    | convert -aes256 -passout pass:secret
            ENCRYPTED    | convert -traditional -aes256 -passout pass:secret
            UNUSED       | rm $k
            MATCHES      | mv $k 'a b'; echo "d=$PWD;" 'export TLS_KEY_FILE="$d/a b"' >$settings
            MATCHES      | echo 'TLS_KEY_FILE=""' >$settings
            DIFFERS      | echo "TLS_KEY_FILE=$PWD/other.key" >$settings
            INACCESSIBLE | printf 'TLS_KEY_FILE=%s\\r\\n' $PWD/$k >$settings
            """)
    void onlyTheResultOfTheComparisonIsPrinted(State expected, String edit, @TempDir Path root) {
        ScriptNode node = node(root, edit);
        assertThat(state(node)).isEqualTo(Reading.known(expected));
        Output output = node.run(CertificateKeys.PROBE.commands().findFirst().orElseThrow());
        assertThat((output.stdout() + output.stderr()).lines()).allMatch(line -> line.matches("#[:=] .{1,16}|[a-z]*"));
    }

    @Test
    void missingOpensslIsUnknown(@TempDir Path root) {
        assertThat(state(node(root, "").program("openssl", "exit 127")).isKnown())
                .isFalse();
    }

    @Test
    void unreadableKeyIsUnknown(@TempDir Path root) {
        assertThat(state(node(root, "rm $k; mkdir $k")).isKnown()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"$k, true", "other.key, false", "/dev/null, false"})
    void fixValidatesTheKeyOfTheCa(String key, boolean isValid, @TempDir Path root) {
        ScriptNode node =
                node(root, "mkdir ../priv; cp $c ../pve-root-ca.pem; cp %s ../priv/pve-root-ca.key".formatted(key));
        String command = Reissue.AUTHORITY_KEY.command().replace("/etc/", root + "/etc/");
        assertThat(node.run(new ProbeCommand("test.validate", command, Duration.ofSeconds(30)))
                        .ok())
                .isEqualTo(isValid);
    }
}
