package holdfast.checks.host;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import holdfast.checks.LibraryChecks;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApiProxiesTest {

    private static final Remedy.Steps FIX = Remedy.steps(new Change.Caveat("the jails"));

    @TempDir
    private Path root;

    private static String request(String address, String user) {
        return "%s - %s [02/01/2027:10:00:00 +0000] \"GET /api2/json/cluster/resources HTTP/1.1\" 200 72\n"
                .formatted(address, user);
    }

    private Remedy plan(String settings, String log, String... listed) {
        String script =
                ScriptFile.beside(ApiProxies.class, "api-clients.sh").replaceAll(" /(?=etc|var)", " " + root + "/");
        Output output = new ScriptNode(root)
                .file("/etc/default/pveproxy", settings)
                .file("/var/log/pveproxy/access.log", log)
                .run(new ProbeCommand("test", script, Duration.ofSeconds(20)));
        assertThat(output.exit()).isZero();
        List<Cidr> policy =
                Stream.of(listed).map(text -> Cidr.parse(text).orElseThrow()).toList();
        ApiProxies proxies = new ApiProxies(
                FIX,
                policy,
                Cidr.parse("10.0.0.2").stream().toList(),
                Cidr.parse("192.0.2.0/24").stream().toList());
        return LibraryChecks.planned(proxies.fixWithQuery(), output.stdout());
    }

    private static String advice(Remedy remedy) {
        return String.join("\n", ((Remedy.Refused) remedy).instead());
    }

    @Test
    void directClientsAndTokensNeedNoDecision() {
        String log = request("::ffff:192.0.2.5", "root@pam")
                + request("::ffff:10.0.0.2", "anna@pve")
                + request("::ffff:10.0.0.2", "root@pam")
                + request("::ffff:203.0.113.6", "root@pam")
                + request("::ffff:203.0.113.7", "anna@pve")
                + request("::ffff:203.0.113.8", "ci@pve!one")
                + request("::ffff:203.0.113.8", "ci@pve!two")
                + request("::ffff:127.0.0.1", "-");
        assertThat(plan("", log)).isEqualTo(FIX);
        assertThat(plan("", "")).isEqualTo(FIX);
    }

    @Test
    void sessionTestOfAnOffboardingIsNoProxy() {
        String local = request("::ffff:127.0.0.1", "root@pam");

        assertThat(advice(plan("", local))).contains("127.0.0.1");
        assertThat(plan("", local.replace("/cluster/resources", "/version"))).isEqualTo(FIX);
    }

    @Test
    void sharedAddressNeedsADecisionUntilItIsListed() {
        String only = request("::ffff:203.0.113.7", "root@pam");
        String several = only + request("::ffff:203.0.113.7", "anna@pve") + request("::ffff:192.0.2.5", "root@pam");
        for (String log : List.of(only, only + request("10.0.0.2", "root@pam"), several)) {
            assertThat(advice(plan("", log))).contains("policy add host.fail2ban_exempt 203.0.113.7");
            assertThat(plan("", log, "203.0.113.7")).isEqualTo(FIX);
        }
    }

    @Test
    void proxyInAnAdminNetworkNeedsADecision() {
        assertThat(advice(plan("", request("192.0.2.5", "root@pam") + request("192.0.2.5", "anna@pve"))))
                .contains("192.0.2.5");
    }

    @Test
    void proxyOnTheNodeNeedsADecision() {
        assertThat(advice(plan("LISTEN_IP=\"127.0.0.1\"\n", ""))).contains("host.fail2ban_exempt 127.0.0.1");
        assertThat(advice(plan("", request("::ffff:127.0.0.1", "root@pam")))).contains("127.0.0.1");
        assertThat(plan("LISTEN_IP=127.0.0.1\n", request("127.0.0.1", "root@pam"), "127.0.0.1"))
                .isEqualTo(FIX);
    }

    @Test
    void headerNamesTheProxyOrAsksForIt() {
        String header = "PROXY_REAL_IP_HEADER=X-Forwarded-For\n";
        String log = request("198.51.100.1", "root@pam");
        assertThat(advice(plan(header + "PROXY_REAL_IP_ALLOW_FROM=192.0.2.9\n", log)))
                .contains("192.0.2.9")
                .doesNotContain("198.51.100.1");
        assertThat(advice(plan(header, log))).contains("host.fail2ban_exempt ADDRESS");
        assertThat(advice(plan(header + "PROXY_REAL_IP_ALLOW_FROM=10.0.0.0/8,192.0.2.1-192.0.2.2\n", log)))
                .contains("host.fail2ban_exempt ADDRESS");
        assertThat(plan(header, log, "192.0.2.9")).isEqualTo(FIX);
    }
}
