package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.probe.ProbeCommand;
import holdfast.testkit.CheckBench;
import holdfast.testkit.Pem;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code proxies.pl} against servers on loopback, which it takes for port 443. */
@Tag("integration")
final class ReverseProxyTest {

    private static final Pem.Holder ROOT = Pem.holder("CN=Root");
    private static final Pem.Holder SITE = Pem.holder("CN=Site");
    private static final String VALID = ROOT.signs(SITE, in(80), "ui.example.com");
    private static final String EXPIRED = ROOT.signs(SITE, in(-3), "ui.example.com");
    private static final String NGINX = "server { server_name ui.example.com; }";

    private final List<Process> servers = new ArrayList<>();

    @TempDir
    private Path root;

    @AfterEach
    void stopServers() {
        servers.forEach(Process::destroy);
    }

    /** Returns the address that the server announces. */
    private String start(String... command) throws IOException {
        Process server = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        servers.add(server);
        return server.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith("ACCEPT "))
                .findFirst()
                .orElseThrow()
                .substring("ACCEPT ".length());
    }

    /** Serves {@code site} for ui.example.com, and {@code others} for all other names. */
    private String tls(String site, String others, String options) throws IOException {
        String key = SITE.privateKey();
        new ScriptNode(root).file("/certs/site.pem", site + key).file("/others.pem", others + key);
        return start(
                ("openssl s_server -www -accept 127.0.0.1:0 -cert others.pem -servername ui.example.com -cert2 certs/site.pem "
                                + options)
                        .strip()
                        .split(" ", -1));
    }

    private CheckBench scan(String program, String configuration, String address) {
        ProbeCommand probe = ReverseProxy.PROBE.commands().findFirst().orElseThrow();
        ScriptNode node = new ScriptNode(root)
                .moving("proc")
                .file("/proc/net/tcp", "0: 00000000:01BB 00000000:0000 0A \n")
                .file("/proc/sys/kernel/hostname", "pve1\n")
                .file("/etc/%s/site.conf".formatted(program), configuration)
                .program("ss", "echo 'LISTEN 0 9 *:443 *:* users:((\"%s\",pid=7,fd=6))'".formatted(program))
                .program("openssl", """
                        [ "$1" != s_client ] || exec </dev/null
                        exec /usr/bin/openssl $(echo "$*" | sed s/127.0.0.1:443/%s/)""".formatted(address));
        return bench(new Served(), new CertificateNode().source().gives(probe.name(), node.run(probe)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nginx   | server { server_name _ "ui.example.com"; }
            haproxy | bind :443 ssl crt @ROOT@/certs/ strict-sni
            haproxy | @ROOT@/certs/site.pem [alpn h2]
            caddy   | a.example.com, https://ui.example.com:443 {
            apache2 | ServerName ui.example.com
            traefik | rule: Host(`ui.example.com`)
            """)
    void configuredNamesAreRequested(String program, String configuration) throws IOException {
        scan(program, configuration, tls(EXPIRED, ROOT.signs(SITE, in(80), "default.test"), "-servername_fatal"))
                .fails("certificate for ui.example.com that expired");
    }

    @Test
    void expiredDefaultCertificateCountsOnlyWithoutAMatchingOne() throws IOException {
        String server = tls(VALID, ROOT.signs(SITE, in(-3), "default.test"), "");

        scan("nginx", NGINX, server).passes();
        scan("nginx", "", server).fails("default.test");
    }

    @Test
    void rejectedNameBesideAnAcceptedOnePasses() throws IOException {
        scan("nginx", NGINX, tls(VALID, VALID, "-servername_fatal")).passes();
    }

    @Test
    void serverThatRejectsEveryHandshakeIsUnknown() throws IOException {
        scan("docker-proxy", "", tls(VALID, VALID, "-tls1_2 -cipher aRSA"))
                .isUnknown("docker-proxy on port 443 completed no TLS handshake");
    }

    @Test
    void rootCaOfTheNodeMakesAnExpiredCrossSignatureUnnecessary() throws IOException {
        ScriptNode node =
                new ScriptNode(root).file("/cross.pem", Pem.holder("CN=Old").signs(ROOT, in(-9)));
        String server = tls(VALID, VALID, "-cert_chain cross.pem");
        scan("nginx", "", server).fails("CA CN=Root (signed by CN=Old) expired");

        // The file's name is OpenSSL's hash of the subject.
        node.file("/etc/ssl/certs/dcaaf7f0.0", ROOT.signs(ROOT, in(700)));
        scan("nginx", "", server).passes();
    }

    @ParameterizedTest
    @CsvSource({"nginx, HTTP/1.1 400 Bad Request, true", "openvpn, '', true", "nginx, '', false"})
    void otherProtocolIsIgnoredUnlessAProxyOnlyClosesTheConnection(String program, String response, boolean passes)
            throws IOException {
        CheckBench result = scan(program, "", start("perl", "-MIO::Socket::INET", "-e", """
                my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 5);
                syswrite STDOUT, "ACCEPT 127.0.0.1:" . $server->sockport . "\\n";
                while (my $client = $server->accept) { sysread $client, my $hello, 9999; print $client $ARGV[0] }
                """, response));

        if (passes) {
            result.passes();
        } else {
            result.isUnknown("completed no TLS handshake");
        }
    }
}
