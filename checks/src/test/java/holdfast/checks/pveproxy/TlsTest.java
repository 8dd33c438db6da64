package holdfast.checks.pveproxy;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.checks.Queries;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.ApiEndpointOutput;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Pem;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsTest {

    private static final String OLD = ApiEndpointOutput.accepted("TLSv1.1", "ECDHE-RSA-AES256-SHA");
    private static final String STATIC = ApiEndpointOutput.accepted("TLSv1.2", "AES256-GCM-SHA384");

    private static final String CERTIFICATE = Pem.node(FakeSource.NOW);

    private static ApiEndpointOutput api() {
        return new ApiEndpointOutput().serves(CERTIFICATE);
    }

    private static CheckBench on(ApiEndpointOutput response) {
        return on(response, CERTIFICATE);
    }

    /**
     * Runs the check on an API response.
     *
     * @param disk the certificate that a reload would read
     */
    private static CheckBench on(ApiEndpointOutput response, String disk) {
        return bench(
                new Tls(),
                new FakeSource()
                        .outputs("proxmox.api-endpoint", response.text())
                        .outputs(
                                "proxmox.certificates",
                                section("pve-ssl.pem", disk)
                                        + absent("pveproxy-ssl.pem")
                                        + section("pveproxy-ssl.key", "", 1)));
    }

    @Test
    void rejectingBothWeakHandshakesPasses() {
        on(api()).passesThoughUnread("port 8006 rejects TLS 1.1 and older, and cipher suites without forward secrecy");
        on(api().outdated(
                                "error:0A00042E:SSL routines:ssl3_read_bytes:tlsv1 alert protocol version:SSL alert number 70")
                        .staticKey("error:0A000102:SSL routines:ssl_choose_client_version:unsupported protocol"))
                .passesThoughUnread("");
    }

    @Test
    void acceptedProtocolAndCipherAreReported() {
        on(api().outdated(OLD)).fails("port 8006 accepts TLSv1.1 with ECDHE-RSA-AES256-SHA");
        on(api().staticKey(STATIC).settings("CIPHERS=\"HIGH\""))
                .fails("port 8006 accepts TLSv1.2 with AES256-GCM-SHA384, which has no forward secrecy")
                .showing("/etc/default/pveproxy: CIPHERS=\"HIGH\"");
        on(api().outdated(OLD).staticKey(STATIC)).fails("ECDHE-RSA-AES256-SHA, and TLSv1.2 with");
        // A server that supports nothing newer does not even send its certificate.
        on(api().tls("error:0A00042E:SSL routines:ssl3_read_bytes:tlsv1 alert protocol version")
                        .outdated(ApiEndpointOutput.accepted("TLSv1", "ECDHE-RSA-AES256-SHA")))
                .fails("port 8006 accepts TLSv1 with");
    }

    @Test
    void clientSideFailureIsUnknown() {
        on(api().outdated("error:0A0000BF:SSL routines:tls_setup_handshake:no protocols available"))
                .isUnknown("no protocols available");
        on(api().staticKey("")).isUnknown("openssl could not run the test");
        on(api().outdated("").staticKey(STATIC)).fails("which has no forward secrecy");
        on(api().tls("connect:errno=111")).isUnknown("see pveproxy.listening");
    }

    @Test
    void fixRestoresProxmoxDefaultCiphers() {
        on(api().staticKey(STATIC))
                .fixedBy(steps -> assertThat(Queries.actions(steps)).containsExactly(Tls.ACCEPTED, ApiEndpoint.RELOAD));
        on(api().staticKey(STATIC).settings("CIPHERS=HIGH")).fixedBy(steps -> {
            assertThat(Queries.actions(steps)).hasSize(3).contains(Tls.ACCEPTED, ApiEndpoint.RELOAD);
            assertThat(steps.changes().get(0))
                    .isInstanceOfSatisfying(
                            Change.EditFile.class,
                            edit -> assertThat(edit.path()).isEqualTo("/etc/default/pveproxy"));
            assertThat(steps.risk()).isEqualTo(FixRisk.GUARDED);
        });
        on(api().staticKey(STATIC), "garbage").refusesToFix("must be fixed first");
        on(api().staticKey(STATIC).listeners("LISTEN 0 511 *:8006 *:* users:((\"nginx\",pid=77,fd=6))"))
                .refusesToFix("port 8006 is in use by nginx");
    }

    // ------------------------------------------------------------------ file edit

    private static String edited(String text) throws EditException {
        return new DefaultCiphers(List.of()).apply(Optional.of(text));
    }

    @Test
    void otherLinesArePreserved() throws EditException {
        assertThat(edited(
                        "# ours\nALLOW_FROM=\"10.0.0.0/8\"\nCIPHERS=\"HIGH\" # old\nexport CIPHERS=ALL\nPOLICY=deny\n"))
                .isEqualTo(
                        "# ours\nALLOW_FROM=\"10.0.0.0/8\"\n#CIPHERS=\"HIGH\" # old\n#export CIPHERS=ALL\nPOLICY=deny\n");
    }

    @Test
    void fileWithoutCiphersLineIsUnchanged() throws EditException {
        assertThat(new DefaultCiphers(List.of()).apply(Optional.empty())).isEmpty();
        assertThat(edited("CIPHERSUITES=X\n#CIPHERS=ALL\nPOLICY=deny"))
                .isEqualTo("CIPHERSUITES=X\n#CIPHERS=ALL\nPOLICY=deny");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CIPHERS=\"HIGH:\\\n!kRSA\"",
                "CIPHERS='HIGH\n'",
                "CIPHERS=HIGH; POLICY=deny",
                "CIPHERS=A POLICY=deny"
            })
    void complexCiphersLineIsRejected(String text) {
        assertThatThrownBy(() -> edited(text)).isInstanceOf(EditException.class);
    }

    @Test
    void fixEnablesNoSuiteThatTheNodeHasExcluded(@TempDir Path root) throws EditException {
        assertThat(planned("CIPHERS=AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384", root))
                .endsWith("\nCIPHERS=\"ECDHE-RSA-AES256-GCM-SHA384\"\n");
        assertThat(planned("CIPHERS='HIGH:!AES128'", root).lines().toList().getLast())
                .contains("CHACHA20")
                .doesNotContain("AES128");
        assertThat(planned("CIPHERS=HIGH", root)).isEqualTo("#CIPHERS=HIGH\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CIPHERS=NO-SUCH-SUITE", "CIPHERS="})
    void invalidOrEmptyListIsReplacedWithTheDefaults(String line, @TempDir Path root) throws EditException {
        assertThat(planned(line, root)).isEqualTo("#" + line + "\n");
    }

    @Test
    void listWithoutADefaultSuiteRefusesTheFix(@TempDir Path root) {
        assertThat(refusal("CIPHERS=AES256-GCM-SHA384:DHE-RSA-AES256-GCM-SHA384", root))
                .contains("none of Proxmox VE's default suites");
    }

    @Test
    void failedQueryRefusesTheFix(@TempDir Path root) {
        assertThat(refusal("CIPHERS=HIGH\nexit", root)).contains("bash cannot read the file");
        new ScriptNode(root).program("openssl", "echo 'cannot load libssl' >&2; exit 127");
        assertThat(refusal("CIPHERS=HIGH", root)).contains("could not be listed", "cannot load libssl");
        new ScriptNode(root).program("openssl", "true");
        assertThat(replanned("CIPHERS=HIGH", root)).isInstanceOf(Remedy.Refused.class);
    }

    private static String refusal(String line, Path root) {
        return ((Remedy.Refused) replanned(line, root)).why();
    }

    /** Returns the file as the plan edits it. */
    private static String planned(String line, Path root) throws EditException {
        Remedy.Steps steps = (Remedy.Steps) replanned(line, root);
        return ((Change.EditFile) steps.changes().getFirst()).edit().apply(Optional.of(line + "\n"));
    }

    private static Remedy replanned(String line, Path root) {
        new ScriptNode(root).file("/etc/default/pveproxy", line + "\n");
        Remedy.Steps typical =
                (Remedy.Steps) on(api().staticKey(STATIC).settings(line)).remedy();
        Change.Precondition query = Queries.query(typical, "further cipher suites");
        return query.keeping().orElseThrow().apply(Queries.run(query.command(), root));
    }
}
