package holdfast.checks.sshd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the probe with this machine's ssh-keygen and recorded sshd output. */
final class KeyScriptTest {

    private static final String ED25519 =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIkS9m7vS1z6XH2pJr8WQeF2mMpf3QyqTGSeGZ7bkJ0";
    private static final String RSA =
            "AAAAB3NzaC1yc2EAAAADAQABAAABgQCPOO5YxMNp6Qcn6XzaQocyVsgrYaBpQnpfXavFmXUEld0F9JJCqAmRWAh97s+sDaJ2FTy4K+906CIYN5pKNd409kF1C8n8GGkIUol306nxKetmyzHWN8LxSLG0QhxlnRa/rXQOEnJ6wifodfCyS4RGZV8/2hGpRho4ir7YVwEDZ9BaE7cCKEkhu3Zovnyar6wXgeMVapUIEmLDCmlOjhkFlw7FKawh/vo9gCHE23yqnuNwAdZrOMtoOcac0kbqKgFsP3LzLFrnFeswjvBeVjHh/MJcSj8GacZLSXxTla+8+DZGu6B4lw8gHV83bu0kJw3MYPSYh3zQ5pOHt9Ya4dvIJp9G2riz+FQnr1GCR+qUzD4FTxJERfys6AZ+5CsdzG+Hq3d+3XTvBs5wJz4KRl+e7RR7dgtiPVUjCPGYfr4sWA1Os2lfIxEFSd5/BDODOkTnmMr5bQLe9dGWpq7E8jN8bPPak8UhOue7oR0wW1K0KTHSvtHFhyOz3SYgK9LgaBk=";

    @TempDir
    private Path root;

    private ScriptNode node;

    @BeforeEach
    void node() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ssh-keygen")));
        node = new ScriptNode(root);
        try (InputStream defaults = getClass().getResourceAsStream("/sshd/defaults.txt")) {
            node.file("/defaults", new String(defaults.readAllBytes(), UTF_8));
        }
        node.file("/etc/nsswitch.conf", "passwd: files\ngroup: files\n")
                .file("/etc/passwd", "root:x:0:0::@ROOT@/root:/bin/sh\n")
                .file("/etc/group", "")
                .file("/etc/ssh/sshd_config", "Match Address 192.0.2.50\n  AuthorizedKeysFile /lan/%u\n")
                .program("systemctl", "")
                .program("ss", "")
                .program("sshd", """
                        cat @ROOT@/defaults
                        echo hostkey @ROOT@/host-key
                        case $* in
                        *addr=192.0.2.50*) echo authorizedkeysfile @ROOT@/lan/%u ;;
                        *) echo 'authorizedkeysfile .ssh/authorized_keys .ssh/authorized_keys.d/*' ;;
                        esac""");
    }

    private List<LoginKey> keys(String owner) {
        Probe<Sshd> probe = Sshd.probe(Policies.builtIn().base());
        Reading<Sshd> reading = probe.read(node.read(probe));
        assertThat(reading).isInstanceOf(Reading.Known.class);
        Sshd sshd = ((Reading.Known<Sshd>) reading).value();
        assertThat(sshd.unrecognized()).isEmpty();
        assertThat(sshd.keys().error()).isEmpty();
        return sshd.keys().of(owner).stream()
                .map(KeyFile::keys)
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void filesOfWildcardsAndMatchBlocksAreRead() {
        node.file("/root/.ssh/authorized_keys.d/bob", ED25519 + "1 wildcard\n")
                .file("/lan/root", ED25519 + "2 match\n");
        assertThat(keys("root")).extracting(LoginKey::comment).containsExactlyInAnyOrder("wildcard", "match");
    }

    /** OpenSSH 9.2 and 10.0 accept a login with each of the removed lines. */
    @Test
    void everyLineThatSshdAcceptsIsFoundAndCanBeRemoved() {
        String kept =
                "# %1$s1 comment\n\nenvironment=\"X= %1$s1 \\\" y\" %1$s2 kept é\r\nnoise AAAA\n".formatted(ED25519);
        String text = "rsa-sha2-512 %s signature-name\n".formatted(RSA)
                + kept
                + "no-pty   %s1 blanks\n".formatted(ED25519)
                + ED25519.replace("AAAAC3", "AAAA\rC3") + "3 return é\n"
                + ED25519 + "4\0junk";
        node.file("/root/.ssh/authorized_keys", text);

        List<LoginKey> keys = keys("root");

        assertThat(keys)
                .extracting(LoginKey::comment)
                .containsExactly("signature-name", "kept é", "blanks", "return é", "");
        Set<Long> lines = keys.stream()
                .filter(key -> !key.comment().startsWith("kept"))
                .map(LoginKey::line)
                .collect(Collectors.toSet());
        assertThat(new RemoveKeys(List.of(), lines).apply(Optional.of(text))).isEqualTo(kept);
    }

    @Test
    void optionsAreParsedOnlyOutsideQuotes() {
        node.file("/root/.ssh/authorized_keys", """
                expiry-time="20200101Z",no-pty %1$s1
                environment="A=,command=x" %1$s2
                Cert-Authority,frobnicate %1$s3
                """.formatted(ED25519));
        assertThat(keys("root"))
                .extracting(LoginKey::marks)
                .containsExactly(Set.of("expired"), Set.of(), Set.of("authority", "invalid"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RFC4716", "PEM"})
    void hostKeySizeComesFromPrivateKey(String format) throws Exception {
        assertThat(new ProcessBuilder(
                                "ssh-keygen",
                                "-q",
                                "-N",
                                "",
                                "-t",
                                "rsa",
                                "-b",
                                "1024",
                                "-m",
                                format,
                                "-f",
                                root + "/host-key")
                        .start()
                        .waitFor())
                .isZero();
        node.file("/host-key.pub", "ssh-rsa " + RSA + "\n");
        assertThat(keys(LoginKeys.HOST)).extracting(LoginKey::bits).containsExactly(1024);
    }
}
