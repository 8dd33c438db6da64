package holdfast.model.proxmox;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import holdfast.testkit.Transcripts;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class CertificatesTest {

    /** Returns pvenode's listing of the same files, which provides the expected values. */
    private static List<JsonNode> listed(String transcript) {
        JsonNode all = JsonMapper.builder().build().readTree(Transcripts.read(transcript));
        return Stream.iterate(0, i -> i < all.size(), i -> i + 1).map(all::get).toList();
    }

    private static String pem(String transcript, String file) {
        return listed(transcript).stream()
                .filter(one -> one.get("filename").asString().equals(file))
                .map(one -> one.get("pem").asString())
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "certs/self-ca-pvenode-info.stdout",
                "certs/custom-10days.stdout",
                "certs/custom-expired.stdout",
                "quorate-pve9/pvenode-cert-info.stdout"
            })
    void parsedValuesMatchPvenode(String transcript) {
        assertThat(listed(transcript)).isNotEmpty().allSatisfy(one -> {
            List<Certificates.Certificate> read =
                    Certificates.parse(one.get("pem").asString());
            assertThat(read).hasSize(1);
            assertThat(read.get(0).fingerprint())
                    .isEqualTo(
                            one.get("fingerprint").asString().replace(":", "").toLowerCase(Locale.ROOT));
            assertThat(read.get(0).notAfter())
                    .isEqualTo(Instant.ofEpochSecond(one.get("notafter").asLong()));
            assertThat(read.get(0).notBefore())
                    .isEqualTo(Instant.ofEpochSecond(one.get("notbefore").asLong()));
        });
    }

    @Test
    void nodeCertificateNamesAreParsed() {
        Certificates.Certificate node = Certificates.parse(pem("certs/self-ca-pvenode-info.stdout", "pve-ssl.pem"))
                .get(0);
        assertThat(node.subject()).isEqualTo("CN=cnode2,O=Proxmox Virtual Environment,OU=PVE Cluster Node");
        assertThat(node.names()).contains("127.0.0.1", "localhost", "172.29.77.12", "cnode2");
        assertThat(node.notAfter()).isEqualTo(Instant.parse("2028-11-19T23:11:57Z"));
    }

    @Test
    void hostNamesAreMatchedLikeTlsClient() {
        Certificates.Certificate certificate = new Certificates.Certificate(
                "CN=common.example.com",
                "CN=CA",
                Instant.EPOCH,
                Instant.EPOCH,
                "",
                List.of(
                        "pve1",
                        "PVE.example.com",
                        "*.lab.example.com",
                        "*.lan",
                        "192.0.2.1",
                        "0:0:0:0:0:0:0:1",
                        "10.0.0.1"),
                List.of("192.0.2.1", "0:0:0:0:0:0:0:1"));
        assertThat(List.of("pve1", "pve.EXAMPLE.com", "a.lab.example.com", "192.0.2.1", "::1"))
                .allMatch(certificate::isFor);
        assertThat(List.of(
                        "common.example.com",
                        "lab.example.com",
                        "a.b.lab.example.com",
                        "pve1.lan",
                        "pve1.example.com",
                        // Listed as a DNS name, not as an IP address.
                        "10.0.0.1",
                        "192.0.2.2"))
                .noneMatch(certificate::isFor);
    }

    @Test
    void daysAreRoundedDown() {
        Certificates.Certificate node = Certificates.parse(pem("certs/self-ca-pvenode-info.stdout", "pve-ssl.pem"))
                .get(0);
        assertThat(node.daysLeft(node.notAfter())).isZero();
        assertThat(node.daysLeft(node.notAfter().minusSeconds(86_399))).isZero();
        assertThat(node.daysLeft(node.notAfter().minusSeconds(86_400))).isEqualTo(1);
        assertThat(node.daysLeft(node.notAfter().plusSeconds(1))).isEqualTo(-1);
    }

    @Test
    void truncatedCertificateIsIgnored() {
        String pem = pem("certs/self-ca-pvenode-info.stdout", "pve-ssl.pem").strip();
        for (int end = 0; end < pem.length(); end++) {
            assertThat(Certificates.parse(pem.substring(0, end)))
                    .as("cut at %d", end)
                    .isEmpty();
        }
    }

    @Test
    void numberOfParsedCertificatesIsLimited() {
        assertThat(Certificates.parse(
                        pem("certs/self-ca-pvenode-info.stdout", "pve-ssl.pem").repeat(50)))
                .hasSize(10);
    }

    @Test
    void arbitraryTextNeverThrows() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(Certificates.parse("-----BEGIN CERTIFICATE-----\n" + text + "\n-----END CERTIFICATE-----\n"))
                    .isEmpty();
        });
    }

    // ------------------------------------------------------------------ the probe

    private static Certificates known(String text) {
        return Certificates.PROBE.read(new FakeSource().outputs("proxmox.certificates", text))
                        instanceof Reading.Known<Certificates>(var certificates)
                ? certificates
                : org.assertj.core.api.Assertions.fail("not known");
    }

    private static final String NODE = pem("certs/custom-10days.stdout", "pve-ssl.pem");
    private static final String CUSTOM = pem("certs/custom-10days.stdout", "pveproxy-ssl.pem");
    private static final String AUTHORITY = pem("certs/custom-10days.stdout", "pve-root-ca.pem");

    @Test
    void customCertificateIsServedOnlyWithItsKey() {
        String files = section("pve-ssl.pem", NODE)
                + section("pveproxy-ssl.pem", CUSTOM)
                + section("pve-root-ca.pem", AUTHORITY);
        assertThat(known(files + section("pveproxy-ssl.key", "")).servedFile()).isEqualTo("pveproxy-ssl.pem");
        assertThat(known(files + section("pveproxy-ssl.key", "", 1)).servedFile())
                .isEqualTo("pve-ssl.pem");
    }

    @Test
    void caFingerprintRequiresCompleteOutput() {
        String authority = section("pve-root-ca.pem", AUTHORITY);
        assertThat(caFingerprint(authority + absent("pveproxy-ssl.key")))
                .contains(Certificates.parse(AUTHORITY).getFirst().fingerprint());
        assertThat(caFingerprint(authority)).isEmpty();
    }

    private static Optional<String> caFingerprint(String text) {
        return AuthorityCertificate.IDENTITY
                .read(new FakeSource().outputs("proxmox.certificates", text))
                .orThrow()
                .map(CaIdentity::certificate);
    }

    @Test
    void absentCustomCertificateDiffersFromUnreadable() {
        assertThat(known(section("pve-ssl.pem", NODE)
                                + absent("pveproxy-ssl.pem")
                                + section("pve-root-ca.pem", AUTHORITY)
                                + section("pveproxy-ssl.key", "", 1))
                        .custom())
                .isEmpty();
        assertThat(known(section("pve-ssl.pem", NODE)
                                + section("pveproxy-ssl.pem", "sed: Input/output error", 4)
                                + section("pve-root-ca.pem", AUTHORITY)
                                + section("pveproxy-ssl.key", "", 1))
                        .custom())
                .hasValueSatisfying(custom -> assertThat(custom).isInstanceOf(Reading.Unknown.class));
    }
}
