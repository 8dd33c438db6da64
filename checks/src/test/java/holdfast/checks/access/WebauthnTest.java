package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Pem;
import holdfast.testkit.SectionOutput;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebauthnTest {

    private static CheckBench webauthn(String setting, String... names) {
        String pem = Pem.certificate("CN=pve1", "CN=CA", FakeSource.NOW.plus(Duration.ofDays(90)), names);
        return bench(
                new Webauthn(),
                alice("")
                        .webauthn(setting)
                        .certificates(SectionOutput.section("local", "nodes/pve1")
                                + SectionOutput.section("acme", "", 1)
                                + SectionOutput.section("pve-ssl.pem", pem)
                                + SectionOutput.absent("pveproxy-ssl.pem")
                                + SectionOutput.absent("pve-root-ca.pem")
                                + SectionOutput.section("pveproxy-ssl.key", "", 1))
                        .source());
    }

    @Test
    void nodeWithoutKeysOrSettingIsSkipped() {
        webauthn("", "pve1.example.org").skips("no user has a WebAuthn key");
        bench(
                        new Webauthn(),
                        alice("")
                                .factors("factor\talice@pve\twebauthn\t1\t0\t1\n")
                                .source())
                .failsAs(
                        Severity.MEDIUM,
                        "datacenter.cfg has no webauthn setting, so the WebAuthn keys of alice@pve cannot be used; "
                                + Webauthn.WITHOUT_SETTING);
    }

    @ParameterizedTest
    @CsvSource({
        "'id=pve1.example.org,origin=https://pve1.example.org:8006,rp=Lab', pve1.example.org",
        "'id=example.org,origin=https://pve1.example.org:8006', pve1.example.org",
        "'id=example.org,origin=https://pve1.example.org:8006', *.example.org",
        "id=example.org, pve1.example.org",
        "id=Example.org, PVE1.example.org"
    })
    void domainCoveredByCertificatePasses(String setting, String name) {
        webauthn(setting, name).passes("a member's certificate covers the WebAuthn domain");
    }

    @Test
    void unrecognizedInputNeverPasses() {
        webauthn("id=example.org", "pve1.example.org").detectsMutations();
    }

    @ParameterizedTest
    @CsvSource({
        "'id=pve.example.org,origin=https://pve.example.org:8006', no member serves a certificate for the WebAuthn domain pve.example.org",
        "'id=other.org,origin=https://pve1.example.org:8006', 'the WebAuthn ID other.org is neither'",
        "id=example.net, no member serves a certificate for the WebAuthn domain example.net or a subdomain",
        "id=192.0.2.10, browsers do not accept IP addresses",
        "'id=example.org,origin=http://pve1.example.org', the WebAuthn origin is not a valid HTTPS URL",
        "rp=Lab, the WebAuthn ID is not a valid host name"
    })
    void mismatchedSettingsAreReported(String setting, String why) {
        webauthn(setting, "pve1.example.org").failsAs(Severity.MEDIUM, why).advising("pvesh set /cluster/options");
    }
}
