package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.testkit.ApiEndpointOutput;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Gen;
import holdfast.testkit.Pem;
import holdfast.testkit.Property;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ApiEndpointTest {

    private static ApiEndpoint parse(ApiEndpointOutput response) {
        return ApiEndpoint.parse(Sections.parse(response.text()));
    }

    @Test
    void listenersHaveAddressesAndProcesses() {
        assertThat(parse(new ApiEndpointOutput()
                                .listeners(ApiEndpointOutput.PVEPROXY
                                        + "\nLISTEN 0 128 [::1]:8006 [::]:* users:((\"socat\",pid=1,fd=5))\n"
                                        + "LISTEN 0 128 192.0.2.1%vmbr0:8006 0.0.0.0:*"))
                        .listeners())
                .containsExactly(
                        new ApiEndpoint.Listener(
                                "*",
                                List.of("pveproxy worker", "pveproxy"),
                                List.of(
                                        "pveproxy worker (pid 143)",
                                        "pveproxy worker (pid 142)",
                                        "pveproxy (pid 140)")),
                        new ApiEndpoint.Listener("[::1]", List.of("socat"), List.of("socat (pid 1)")),
                        new ApiEndpoint.Listener("192.0.2.1%vmbr0", List.of(), List.of()));
    }

    @Test
    void statusAndCertificateChainAreParsed() {
        String leaf = Pem.node(FakeSource.NOW);
        ApiEndpoint endpoint = parse(new ApiEndpointOutput().serves(leaf + Pem.authority(FakeSource.NOW)));
        assertThat(endpoint.connected()).isTrue();
        assertThat(endpoint.status()).contains("200 OK");
        assertThat(endpoint.chain()).hasSize(2);
        assertThat(endpoint.chain().get(0)).isEqualTo(Certificates.parse(leaf).get(0));
        assertThat(endpoint.requestAddress()).contains("127.0.0.1");
    }

    @Test
    void untrustedClusterCaIsNotConnectionError() {
        ApiEndpoint endpoint = parse(new ApiEndpointOutput()
                .tls("depth=0 OU=PVE Cluster Node\nverify error:num=20:unable to get local issuer certificate\n"
                        + "CONNECTED(00000003)\nstatus 124"));
        assertThat(endpoint.error()).isEmpty();
    }

    /**
     * Old pveproxy workers keep running for a few seconds after a reload. Their certificate must not cause a finding.
     */
    @Test
    void certificateFromOldWorkerIsQueriedAgain(@TempDir Path dir) throws IOException, InterruptedException {
        String before = Pem.node(FakeSource.NOW);
        String after = Pem.node(FakeSource.NOW.plusSeconds(86400));
        Files.writeString(dir.resolve("before.pem"), before);
        Files.createDirectories(dir.resolve("etc/pve/local"));
        Files.writeString(dir.resolve("etc/pve/local/pve-ssl.pem"), after);
        program(dir, "ss", "echo '%s'".formatted(ApiEndpointOutput.PVEPROXY));
        program(dir, "ps", "echo 3");
        program(dir, "openssl", """
                cat >/dev/null
                echo 'CONNECTED(00000003)'
                if [ -e @DIR@/asked ]; then cat @DIR@/etc/pve/local/pve-ssl.pem; else cat @DIR@/before.pem; fi
                touch @DIR@/asked
                printf 'HTTP/1.1 200 OK\\r\\n\\r\\n'
                """.replace("@DIR@", dir.toString()));
        assertThat(runProbe(dir, 8006).chain()).containsExactlyElementsOf(Certificates.parse(after));
    }

    /** Runs the probe script locally, using the files and programs in the given directory. */
    private static ApiEndpoint runProbe(Path dir, int port) throws IOException, InterruptedException {
        String script =
                ApiEndpoint.probe(port).commands().findFirst().orElseThrow().command();
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", "-c", script.replace("/etc/", dir + "/etc/")).redirectErrorStream(true);
        builder.environment().put("PATH", dir + ":/usr/bin:/bin");
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return ApiEndpoint.parse(Sections.parse(printed));
    }

    /**
     * Uses real openssl on both sides, because a protocol that the client cannot offer would look like a rejection by
     * the server.
     */
    @ParameterizedTest
    @CsvSource(nullValues = "refused", textBlock = """
                    -tls1 -cipher ALL:@SECLEVEL=0       | TLSv1 with   | refused
                    -cipher ALL:@SECLEVEL=0           | TLSv1.1 with | TLSv1.2 with AES256-GCM-SHA384
                    -cipher HIGH:@SECLEVEL=2          | refused      | TLSv1.2 with AES256-GCM-SHA384
                    -cipher ECDHE+AESGCM:@SECLEVEL=2  | refused      | refused
                    -tls1_3                           | refused      | refused
                    """, delimiter = '|')
    @Tag("integration")
    void weakProtocolsAndCiphersAreDetected(
            String server, @Nullable String outdated, @Nullable String staticKey, @TempDir Path dir)
            throws IOException, InterruptedException {
        Files.createDirectories(dir.resolve("etc/pve/local"));
        Path certificate = dir.resolve("etc/pve/local/pve-ssl.pem");
        Path key = dir.resolve("key.pem");
        assertThat(openssl("req -x509 -newkey rsa:2048 -nodes -batch -subj /CN=pve1 -keyout %s -out %s"
                                .formatted(key, certificate))
                        .waitFor())
                .isZero();
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        program(
                dir,
                "ss",
                "echo 'LISTEN 0 128 127.0.0.1:%d 0.0.0.0:* users:((\"pveproxy\",pid=1,fd=6))'".formatted(port));
        Process serving = openssl("s_server -www -quiet -accept 127.0.0.1:%d -cert %s -key %s %s"
                .formatted(port, certificate, key, server.strip()));
        try {
            awaitListening(port, serving);

            ApiEndpoint endpoint = runProbe(dir, port);

            assertSession(endpoint.outdated(), outdated);
            assertSession(endpoint.staticKey(), staticKey);
        } finally {
            serving.destroy();
        }
    }

    private static void assertSession(Reading<Optional<String>> reading, @Nullable String expected) {
        assertThat(reading).isInstanceOfSatisfying(Reading.Known.class, known -> {
            if (expected == null) {
                assertThat(known.value()).isEqualTo(Optional.empty());
            } else {
                assertThat(String.valueOf(known.value())).contains(expected);
            }
        });
    }

    private static Process openssl(String arguments) throws IOException {
        return new ProcessBuilder(("openssl " + arguments).split("\\s+"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static void awaitListening(int port, Process server) throws InterruptedException {
        while (server.isAlive()) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (IOException e) {
                Thread.sleep(20);
            }
        }
        throw new AssertionError("openssl s_server ended");
    }

    private static void program(Path dir, String name, String text) throws IOException {
        Files.writeString(dir.resolve(name), "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(dir.resolve(name), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void refusedConnectionIsNotConnected() {
        ApiEndpoint endpoint = parse(new ApiEndpointOutput()
                .tls("4007:error:8000006F:system library::Connection refused\nconnect:errno=111"));
        assertThat(endpoint.connected()).isFalse();
        assertThat(endpoint.status()).isEmpty();
        assertThat(endpoint.error()).contains("Connection refused");
    }

    @Test
    void portWithoutListenerIsNotQueried() {
        ApiEndpoint endpoint = parse(new ApiEndpointOutput().listeners(""));
        assertThat(endpoint.listeners()).isEmpty();
        assertThat(endpoint.requestAddress()).isEmpty();
    }

    @Test
    void truncatedOutputNeverHasStatus() {
        String text = new ApiEndpointOutput().serves(Pem.node(FakeSource.NOW)).text();
        for (int end = 0; end < text.stripTrailing().length(); end++) {
            Reading<ApiEndpoint> reading = ApiEndpoint.probe(8006)
                    .read(new FakeSource().outputs("proxmox.api-endpoint", text.substring(0, end)));
            if (reading instanceof Reading.Known<ApiEndpoint>(var endpoint)) {
                assertThat(endpoint.status()).as("cut at %d", end).isEmpty();
            }
        }
    }

    @Test
    void arbitraryTextNeverThrows() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(ApiEndpoint.probe(8006).read(new FakeSource().outputs("proxmox.api-endpoint", text)))
                    .isNotNull();
            assertThat(ApiEndpoint.probe(8006)
                            .read(new FakeSource()
                                    .outputs("proxmox.api-endpoint", "#: listeners\n" + text + "\n#= 0\n")))
                    .isNotNull();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "*, 192.0.2.11:0, -bind=192.0.2.11:0 192.0.2.11",
        "*, ::11]:0, -bind=[2001:db8::11]:0 [2001:db8::11]",
        "192.0.2.11, 127.0.0.1:0, -bind=127.0.0.1:0 192.0.2.11",
        "0.0.0.0, ::11]:8006, 127.0.0.1",
        "*, 127.0.0.1:8006, 127.0.0.1"
    })
    void connectsFromAnAddressThatTheAccessListAccepts(
            String listener, String accepted, String chosen, @TempDir Path root) {
        ScriptNode node = new ScriptNode(root)
                .file("/etc/default/pveproxy", "DENY_FROM=all\n")
                .program("ss", "echo 'LISTEN 0 4096 %s:8006 *:*'".formatted(listener))
                .program("ip", "printf '1: x inet %s scope global\\n' 127.0.0.1/8 192.0.2.11/24 2001:db8::11/64")
                .program("openssl", "echo \"$*\" | grep -qF '%s'".formatted(accepted));
        String script = ApiEndpoint.address(8006).replace(" /etc/", " " + root + "/etc/") + "echo \"$bind $address\"";

        assertThat(node.run(new ProbeCommand("address", script, Duration.ofSeconds(9)))
                        .stdout()
                        .strip())
                .isEqualTo(chosen);
    }
}
