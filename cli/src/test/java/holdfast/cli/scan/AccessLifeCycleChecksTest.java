package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("integration")
final class AccessLifeCycleChecksTest {

    private static final String LIVE = "11111111-2222-4333-8444-555555555555";
    private static final String EXPIRED = "aaaaaaaa-2222-4333-8444-555555555555";

    @TempDir
    private Path directory;

    private SimulatedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        TokenNodes.assumePerl();
        cluster = TokenNodes.start(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Invocation scan(String check, String policy) throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yml"), policy);
        return Program.in(directory.resolve("state"))
                .run(Stream.concat(
                                Stream.of("scan", "--checks", check, "--format", "json", "--policy", file.toString()),
                                TokenNodes.with(cluster).stream())
                        .toList());
    }

    private String result(String check, String policy) throws IOException {
        JsonNode finding = scan(check, policy).json().at("/nodes/0/findings/0");
        return finding.get("status").asString() + ": " + finding.get("message").asString();
    }

    @Test
    void nodeWithEveryCheckSkippedIsNotClean() {
        Invocation scan = Program.in(directory.resolve("state"))
                .run(Stream.concat(Stream.of("scan", "--checks", "access.pools"), TokenNodes.with(cluster).stream())
                        .toList());
        assertThat(scan.out()).contains("1 node: 1 with every check skipped").doesNotContain("clean");
    }

    @Test
    void findsOnlyLiveSecretsAndKeepsThemOnTheNode() throws IOException {
        SimulatedNode node = cluster.node(1)
                .file("/etc/pve/user.cfg", "user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1::\ntoken:ci@pve!old:5:1::\n")
                .file("/etc/pve/priv/token.cfg", "ci@pve!run %s\nci@pve!old %s\n".formatted(LIVE, EXPIRED))
                .file("/root/.bash_history", "curl -H x=%s\n".formatted(EXPIRED))
                .file("/etc/exporter.yml", LIVE)
                .file("/root/%s.sh".formatted(LIVE), "TOKEN=" + LIVE.toUpperCase(Locale.ROOT))
                .record();
        assertThat(result("host.plain-secrets", "{}"))
                .isEqualTo("fail: the secret of ci@pve!run is in /root/(hidden).sh");
        node.without("/root/%s.sh".formatted(LIVE));
        assertThat(result("host.plain-secrets", "{}")).isEqualTo("pass: no secret of 1 live token was found");
        assertThat(node.exchanges()).noneMatch(exchange -> exchange.printed().contains("4333-8444"));
    }

    @Test
    void rootsPasswordMustNotBeEmptyOrTooOld() throws IOException {
        assertThat(result("host.root-password", "{}")).isEqualTo("pass: root's password is set");
        assertThat(result("host.root-password", "host: {root_password_days: 30}"))
                .startsWith("fail: root's password is ")
                .endsWith("days old");
        cluster.node(1).file("/etc/shadow", "root::20000:0:99999:7:::\n");
        assertThat(result("host.root-password", "{}")).isEqualTo("fail: root's password is empty");
    }

    @Test
    void anApprovalWithAnEndCountsAsAReviewUntilThen() throws IOException {
        assertThat(result("access.review", "access: {review_days: 90}")).startsWith("fail");
        Program.in(directory.resolve("state")).run(List.of("approve", "last", "--why", "review", "--for", "30d"));
        assertThat(result("access.review", "{}")).startsWith("pass");
        Program.in(directory.resolve("state")).run(List.of("approve", "last", "--why", "review", "--for", "0d"));
        assertThat(result("access.review", "{}")).startsWith("fail");
    }

    @Test
    void theTokenPolicyIsRequiredFromVersion93() throws IOException {
        SimulatedNode node = cluster.node(1);
        assertThat(result("access.token-policy", "{}")).startsWith("skip: needs Proxmox VE 9.3");
        node.file("/state/packages", node.read("/state/packages").replace("pve-manager 8.4.21", "pve-manager 9.3.1"))
                .file(
                        "/etc/pve/datacenter.cfg",
                        "token-policy: max-lifetime=31536000,require-privilege-separation=1\n");
        assertThat(result("access.token-policy", "{}")).startsWith("pass");
        assertThat(result("access.token-policy", "profile: enhanced"))
                .isEqualTo("fail: a new token can be valid for more than 90 days");
    }
}
