package holdfast.checks;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Severity;
import holdfast.checks.certificate.Expiry;
import holdfast.checks.certificate.Served;
import holdfast.checks.pveproxy.Listening;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FakeSource;
import holdfast.testkit.KeyOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of the certificates and the API together, on the output of Proxmox VE in {@code resources/api}. */
@ParameterizedClass
@ValueSource(strings = {"pve8", "pve9"})
final class RecordedApiTest {

    private static final List<Check<?>> CHECKS = List.of(new Expiry(), new Served(), new Listening());
    private static final String REISSUE = "pvecm updatecerts --force && systemctl reload pveproxy";
    private static final String DAEMON = "proxmox.api-daemon";

    private final String release;

    RecordedApiTest(String release) {
        this.release = release;
    }

    /** Returns the healthy node, with the output of these states in place of its own. */
    private FakeSource node(String... states) {
        FakeSource node = new FakeSource().now(Instant.parse("2027-01-03T00:00:00Z"));
        load(node, "healthy");
        for (String state : states) {
            load(node, state);
        }
        return node;
    }

    private void load(FakeSource node, String state) {
        try {
            String text = Files.readString(Path.of("src/test/resources/api", release, state + ".txt"));
            for (String probe : text.substring("==> ".length()).split("(?m)^==> ", -1)) {
                String[] parts = probe.split("\n", 2);
                node.outputs(parts[0], parts[1]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void healthyNodePasses() {
        CHECKS.forEach(check -> bench(check, node()).passes());
    }

    @Test
    void onlyCaWithoutKeyUsageIsNamed() {
        var check = bench(new Expiry(), node("wrong-key"));
        if (release.equals("pve9")) {
            check.notShowing("keyUsage");
            return;
        }
        check.showing("keyUsage");
        bench(new Expiry(), node())
                .observed(
                        "the CA has no keyUsage extension, so Python 3.13 and later reject it by default (/etc/pve/pve-root-ca.pem)");
    }

    @Test
    void wrongNodeKeyFailsBeforeAnyReload() {
        bench(new Expiry(), node("wrong-key"))
                .failsAs(Severity.HIGH, "pve-ssl.key does not match")
                .advising(REISSUE);
        bench(new Served(), node("wrong-key"))
                .fails("pve-ssl.key does not match")
                .advising(REISSUE);
        bench(new Listening(), node("wrong-key")).passes();
    }

    @Test
    void loadedWrongKeyIsNamedAndTheFingerprintStays() {
        FakeSource node = node("wrong-key", "wrong-key-loaded");
        CHECKS.forEach(check -> bench(check, node)
                .fails("pve-ssl.key does not match pve-ssl.pem")
                .advising(REISSUE));
        bench(new Listening(), node).isTheSameAfter(node("wrong-key-loaded"));
    }

    @Test
    void emptyCertificateHasOneFixForBothChecks() {
        FakeSource node = node("empty-certificate");
        assertThat(bench(new Listening(), node)
                        .fails("pve-ssl.pem contains no readable certificate")
                        .remedy())
                .isInstanceOf(Remedy.Steps.class)
                .isEqualTo(bench(new Expiry(), node).remedy());
    }

    @Test
    void customCertificateWithWrongKeyIsNeitherLoadedNorReplaced() {
        FakeSource node = node("renewed-without-key");
        bench(new Served(), node)
                .refusesToFix("pveproxy-ssl.key does not match")
                .notAdvising("systemctl reload")
                .differsAfter(node.copy().outputs(KeyOutput.PROBE, KeyOutput.of("matches", "matches", "matches")));
        for (Check<?> check : CHECKS) {
            bench(check, node("renewed-without-key", "wrong-key-loaded"))
                    .fails("pveproxy-ssl.key does not match")
                    .refusesToFix("never replaces a custom certificate")
                    .advising("pvenode cert set");
        }
    }

    @Test
    void emptyCaKeyFails() {
        bench(new Expiry(), node("empty-ca-key"))
                .fails("pve-root-ca.key is not a private key")
                .refusesToFix("cannot sign");
    }

    @Test
    void nothingIsIssuedUnlessTheCaKeyMatches() {
        for (String state : List.of("invalid", "missing", "differs", "encrypted", "zzqx")) {
            FakeSource node =
                    node("wrong-key-loaded").outputs(KeyOutput.PROBE, KeyOutput.of("differs", "unused", state));
            CHECKS.forEach(
                    check -> bench(check, node).refusesToFix("pve-root-ca.key").notAdvising("updatecerts"));
        }
    }

    @Test
    void proxyIsNotStartedIfThatReplacesTheCa() {
        bench(new Listening(), node("stopped").outputs(KeyOutput.PROBE, KeyOutput.of("matches", "unused", "missing")))
                .refusesToFix("replaces the cluster CA");
    }

    @Test
    void invalidNodeKeyIsReplacedBeforeTheStart() {
        bench(new Listening(), node("stopped").outputs(KeyOutput.PROBE, KeyOutput.of("invalid", "unused", "matches")))
                .advising("rm -f /etc/pve/local/pve-ssl.key && pvecm updatecerts --force && systemctl enable");
    }

    @Test
    void reissueIsNotProposedByACheckThatWouldStillFail() {
        bench(new Served(), node("wrong-key"))
                .under("certificates: { require_trusted: true }")
                .refusesToFix("the policy");
    }

    @Test
    void standaloneNodeGetsNoRemarkAboutQuorum() {
        assertThat(List.of(
                        bench(new Expiry(), node("wrong-key")).remedy(),
                        bench(new Listening(), node("stopped")).remedy(),
                        bench(new Listening(), node())
                                .under("pveproxy: { addresses: [192.0.2.1] }")
                                .remedy()))
                .noneMatch(remedy -> remedy.toString().contains("quorum"));
    }

    @Test
    void hungDaemonFails() {
        bench(new Listening(), node("hung-daemon"))
                .fails("pvedaemon on 127.0.0.1:85 does not respond")
                .advising("systemctl restart pvedaemon");
    }

    @Test
    void brokenLoginPageAndFutureTicketKeyAreBothReported() {
        bench(new Listening(), node("broken-page"))
                .fails("the login page returns HTTP 500 file error - parse error")
                .fails("the ticket key /etc/pve/authkey.pub is dated 2027-02-04")
                .advising("apt install --reinstall pve-manager")
                .advising("touch -c /etc/pve/authkey.pub /etc/pve/authkey.pub.old");
    }

    @Test
    void daemonErrorFailsAndAFailedTestIsUnknown() {
        bench(new Listening(), node().outputs(DAEMON, section("response", "HTTP/1.1 500 error")))
                .fails("HTTP 500");
        bench(new Listening(), node().outputs(DAEMON, section("response", "bash: connect: Connection refused", 1)))
                .fails("refuses");
        bench(new Listening(), node().outputs(DAEMON, section("response", "bash: not found", 127)))
                .isUnknown("pvedaemon");
    }
}
