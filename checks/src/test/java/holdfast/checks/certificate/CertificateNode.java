package holdfast.checks.certificate;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.model.proxmox.RenewalRules;
import holdfast.testkit.ApiEndpointOutput;
import holdfast.testkit.FakeSource;
import holdfast.testkit.KeyOutput;
import holdfast.testkit.Pem;
import holdfast.testkit.RenewalOutput;
import java.time.Duration;
import java.time.Instant;

/** Builds the certificate files of a node and the certificate that its API serves. The default is healthy. */
final class CertificateNode {

    private String node = Pem.node(in(600));
    private String authority = section("pve-root-ca.pem", Pem.authority(in(3000)));
    private String custom = absent("pveproxy-ssl.pem");
    private boolean customKey;
    private String local = "nodes/pve1";
    private boolean acme;
    private String nodeSection = section("pve-ssl.pem", node);
    private String served = node;
    private String listeners = ApiEndpointOutput.PVEPROXY;
    private boolean issuerMissing;
    private String rules = new RenewalOutput().text();
    private String order = "";
    private String members = "{\n\"nodename\": \"pve1\",\n\"version\": 0\n}";
    private String hosts = "192.0.2.11 pve1.example.com pve1";
    private String resolver = "search example.com";

    /** Returns the time this many days and one hour after the fixed test time. */
    static Instant in(long days) {
        return FakeSource.NOW.plus(Duration.ofDays(days)).plus(Duration.ofHours(1));
    }

    CertificateNode node(String pem) {
        node = pem;
        served = pem;
        nodeSection = section("pve-ssl.pem", pem);
        return this;
    }

    CertificateNode withoutNode() {
        nodeSection = absent("pve-ssl.pem");
        return this;
    }

    CertificateNode authority(String pem) {
        authority = section("pve-root-ca.pem", pem);
        return this;
    }

    CertificateNode custom(String pem) {
        customKey = true;
        return customWithoutKey(pem).serves(pem);
    }

    CertificateNode customWithoutKey(String pem) {
        custom = section("pveproxy-ssl.pem", pem);
        return this;
    }

    /** Sets the target of /etc/pve/local. */
    CertificateNode local(String target) {
        local = target;
        return this;
    }

    CertificateNode ordersFromAcme() {
        acme = true;
        return this;
    }

    /** Sets the systemd state of the renewal timer. */
    CertificateNode renewedBy(String load, String active, String unitFile) {
        return rules(new RenewalOutput().timer(load, active, unitFile));
    }

    CertificateNode rules(RenewalOutput output) {
        rules = output.text();
        return this;
    }

    CertificateNode withoutSystemd() {
        rules = section("timer", "System has not been booted with systemd as init system (PID 1).", 1) + finished();
        return this;
    }

    /** Sets the age and the result of the last certificate order task. */
    CertificateNode ordered(long daysAgo, String ended) {
        order = "%d\nUPID:pve1:00000A1B:0000C3D4:6A000000:acmerenew::root@pam:\n%s"
                .formatted(in(-daysAgo).getEpochSecond(), ended);
        return this;
    }

    CertificateNode serves(String pem) {
        served = pem;
        return this;
    }

    CertificateNode issuerMissing() {
        issuerMissing = true;
        return this;
    }

    /** Sets the node's cluster address. */
    CertificateNode member(String address) {
        members = """
                {
                "nodename": "pve1",
                "version": 3,
                "cluster": { "name": "lab", "version": 1, "nodes": 1, "quorate": 1 },
                "nodelist": {
                  "pve1": { "id": 1, "online": 1, "ip": "%s"}
                  }
                }
                """.formatted(address);
        return this;
    }

    CertificateNode hosts(String lines) {
        hosts = lines;
        return this;
    }

    CertificateNode resolver(String lines) {
        resolver = lines;
        return this;
    }

    /** Sets the ss(8) output for the API port. */
    CertificateNode listener(String line) {
        listeners = line;
        return this;
    }

    private String missing = "";

    CertificateNode lacking(String accountOrPlugin) {
        missing = accountOrPlugin;
        return this;
    }

    private String roots = "";
    private String proxies = "";

    CertificateNode roots(String pem) {
        roots = section("roots", pem);
        return this;
    }

    CertificateNode proxies(String sections) {
        proxies = sections;
        return this;
    }

    FakeSource source() {
        ApiEndpointOutput api = new ApiEndpointOutput().listeners(listeners).serves(served);
        return new FakeSource()
                .outputs(KeyOutput.PROBE, KeyOutput.of("matches", customKey ? "matches" : "unused", "matches"))
                .outputs(RenewalRules.PROBE_NAME, rules)
                .outputs("proxmox.reverse-proxies", proxies + section("tested", proxies.isEmpty() ? "0" : "1"))
                .outputs(
                        "proxmox.certificates",
                        section("local", local)
                                + section("acme", "", acme ? 0 : 1)
                                + (acme ? section("missing", missing) + section("order", order) : "")
                                + nodeSection
                                + custom
                                + authority
                                + roots
                                + section("members", members)
                                + section("hosts", hosts)
                                + section("resolv.conf", resolver)
                                + section("pveproxy-ssl.key", "", customKey ? 0 : 1))
                .outputs(
                        "proxmox.api-endpoint",
                        issuerMissing ? api.issuerMissing().text() : api.text());
    }
}
