package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.OfferedAlgorithms;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AnonymizerTest {

    private static String anonymized(String node, String output) {
        Recording.Node recorded = new Recording.Node(
                "ops",
                "",
                new OfferedAlgorithms("", List.of(), List.of(), List.of(), List.of()),
                new TreeMap<>(Map.of("probe 0", Recording.Output.of(0, output, ""))));
        return Anonymizer.anonymize(new Recording("", Instant.EPOCH, new TreeMap<>(Map.of(node, recorded))))
                .text()
                .strip();
    }

    @Test
    void corosyncKeyIsNoHostName() {
        assertThat(anonymized("node1", "node1 stats.knet.node1.link0.connected"))
                .isEqualTo("pve1 stats.knet.node1.link0.connected");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "3f2a9c1e-7b4d-4e8a-9c3b-5d6e7f8a9b0c",
                "5eb50a4ac560413684333e273e46e419",
                "$y$j9T$F5Jx5fExrKuPp53xLKQ..1$X3DX6M94c7o.9agCG9G317fhZg9SqC.5i5rd.RhAtQ7",
                "AQBvaBFZAAAAABAA9VHgwCg3rWn8fMaX8KL01A==",
                "SHA256:o/iFg7yx7oA5DvNr1qxxXKmkmpdR+YRBDJxRjqJWoy4",
                "AAAAC3NzaC1lZDI1NTE5AAAAIBZmDgF0dNoJLJ++LhxwwnFE7hhD1FGsFkKCmfkH9Zn5",
                "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEI\n-----END PRIVATE KEY-----",
                "bc:24:11:5e:0a:77",
                "172.16.5.11",
                "93.184.216.34",
                "2a01:4f8:c17:b8f::2",
                "fe80::be24:11ff:fe5e:a77",
                "anna@corp.de",
                "anna@corp.internal",
                "castor"
            })
    void valueIsReplacedConsistently(String value) {
        List<String> lines = anonymized("castor", value + "\n" + value).lines().toList();

        assertThat(lines).hasSize(2).doesNotContain(value).containsOnly(lines.getFirst());
    }

    @Test
    void subnetsAndNamesStayConsistent() {
        assertThat(anonymized(
                        "castor",
                        "cluster_name: prod\n172.16.5.11 castor.corp.de\n172.16.5.0/24 prod AC10050B 0B0510AC"))
                .isEqualTo(
                        "cluster_name: recorded\n10.200.5.11 pve1.example.com\n10.200.5.0/24 recorded 0AC8050B 0B05C80A");
    }

    @Test
    void hostNameIsReplacedWhenInventoryUsesAlias() {
        assertThat(anonymized("first", "\"nodename\": \"castor\" castor.corp.de"))
                .isEqualTo("\"nodename\": \"pve1\" pve1.example.com");
    }

    @Test
    void ipv6SubnetsStayConsistent() {
        assertThat(anonymized("castor", "2a01:4f8:c17:b::2 2a01:4f8:c17:b::/64"))
                .isEqualTo("2a01:a000:a001:a002::a003 2a01:a000:a001:a002::/64");
    }

    @Test
    void nonIdentifyingValuesAreKept() {
        String text =
                "127.0.0.1 0.0.0.0/0 255.255.255.0 8.4.21 2026 04:47:25 root@pam ceph-osd@0.service umac-128@openssh.com";

        assertThat(anonymized("castor", text)).isEqualTo(text);
    }

    @Test
    void certificatesGetNewKeysAndNamesButKeepDatesAndChain() throws GeneralSecurityException, IOException {
        // The certificates of pve2 and its CA, with short keys: replacing the 4096-bit key of a real CA takes half a
        // minute.
        String output = Files.readString(Path.of("src/test/resources/short-rsa-chain.pem"));
        String replaced = anonymized("pve2", output);
        X509Certificate before = certificate(output, 0);
        X509Certificate after = certificate(replaced, 0);

        after.verify(certificate(replaced, 1).getPublicKey());
        assertThat(after.getPublicKey()).isNotEqualTo(before.getPublicKey());
        assertThat(after.getNotAfter()).isEqualTo(before.getNotAfter());
        assertThat(after.getSubjectAlternativeNames().toString())
                .contains("pve1")
                .doesNotContain("pve2");
    }

    private static X509Certificate certificate(String text, int index) throws GeneralSecurityException {
        String pem = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList()
                .get(index);
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }
}
