package holdfast.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.access.AccessFault;
import holdfast.lab.access.HealthyAccess;
import holdfast.lab.access.LargeAccess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users, tokens, permissions and the API of simulated nodes match recordings from real nodes and retain state. */
@Tag("containers")
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LabAccessTest {

    /** Commands, keyed by the name of the standard output recorded on a real node. */
    private static final Map<String, String> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("pveum-acl-list", "pveum acl list --output-format json");
        COMMANDS.put("pveum-acl-list-text", "pveum acl list");
        COMMANDS.put("pveum-group-list", "pveum group list --output-format json");
        COMMANDS.put("pveum-pool-list", "pveum pool list --output-format json");
        COMMANDS.put("pveum-realm-list", "pveum realm list --output-format json");
        COMMANDS.put("pveum-role-list", "pveum role list --output-format json");
        COMMANDS.put("pveum-tfa-list", "pveum user tfa list");
        COMMANDS.put("pveum-token-list-alice", "pveum user token list alice@pve --output-format json");
        COMMANDS.put("pveum-token-list-none", "pveum user token list bob@pve --output-format json");
        COMMANDS.put("pveum-token-list-root", "pveum user token list root@pam --output-format json");
        COMMANDS.put("pveum-token-permissions-auto", "pveum user token permissions root@pam auto --output-format json");
        COMMANDS.put("pveum-token-permissions-ci", "pveum user token permissions alice@pve ci --output-format json");
        COMMANDS.put("pveum-token-permissions-mon", "pveum user token permissions root@pam mon --output-format json");
        COMMANDS.put("pveum-user-list", "pveum user list --output-format json");
        COMMANDS.put("pveum-user-list-full", "pveum user list --full 1 --output-format json");
        COMMANDS.put("pveum-user-list-text", "pveum user list");
        COMMANDS.put("pveum-user-permissions-alice", "pveum user permissions alice@pve --output-format json");
        COMMANDS.put("pveum-user-permissions-carol", "pveum user permissions carol@pve --output-format json");
        COMMANDS.put("pveum-user-permissions-root", "pveum user permissions root@pam --output-format json");
        COMMANDS.put("pveum-user-permissions-root-text", "pveum user permissions alice@pve --path /nodes");
        COMMANDS.put("pvesh-access-tfa", "pvesh get /access/tfa --output-format json");
        COMMANDS.put("pvesh-cluster-options", "pvesh get /cluster/options --output-format json");
        COMMANDS.put("user-cfg", "cat /etc/pve/user.cfg");
        COMMANDS.put("domains-cfg", "cat /etc/pve/domains.cfg");
    }

    /** Commands that fail with exit code 255, keyed by the name of the standard error recorded on a real node. */
    private static final Map<String, String> REFUSED = Map.of(
            "pveum-acl-bad-role", "pveum acl modify / --roles NoSuch --users alice@pve",
            "pveum-add-dup-token", "pveum user token add root@pam auto",
            "pveum-add-dup-user", "pveum user add alice@pve",
            "pveum-token-list-nouser", "pveum user token list nobody@pve --output-format json");

    @SuppressWarnings("NullAway.Init")
    private RealCluster lab;

    @SuppressWarnings("NullAway.Init")
    private RealNode node;

    @BeforeAll
    void start() {
        lab = RealCluster.standalone(1, Release.BOOKWORM);
        node = lab.node("pve1");
        lab.shortenDelays();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private static String recorded(Release release, String name) {
        String path = "/access/pve" + (release == Release.BOOKWORM ? "8/" : "9/") + name;
        try (InputStream in = LabAccessTest.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalStateException("no recording " + path);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The real programs list entries in Perl hash order, which differs on every run. */
    private static List<String> inAnyOrder(String text) {
        return Arrays.stream(text.strip().replaceAll("^\\[|\\]$", "").split("(?<=\\}),(?=\\{)"))
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void commandOutputMatchesRealNode(Release release) {
        try (RealCluster other = RealCluster.standalone(1, release)) {
            RealNode fresh = other.node("pve1");
            if (release == Release.TRIXIE) {
                // The recording was made without the TFA module.
                fresh.sh("rm /etc/pve/priv/tfa.cfg");
            }
            String everything = COMMANDS.entrySet().stream()
                    .map(entry -> "echo '#### " + entry.getKey() + "'; LC_ALL=C " + entry.getValue())
                    .collect(Collectors.joining("\n"));
            Map<String, String> outputs = new LinkedHashMap<>();
            for (String output : fresh.sh(everything).split("(?m)^#### ")) {
                if (!output.isEmpty()) {
                    int end = output.indexOf('\n');
                    outputs.put(output.substring(0, end), output.substring(end + 1));
                }
            }
            assertThat(outputs.keySet()).isEqualTo(COMMANDS.keySet());
            outputs.forEach((name, output) -> {
                String genuine = recorded(release, name);
                if (name.endsWith("list") || name.endsWith("-root")) {
                    assertThat(inAnyOrder(output)).as(name).isEqualTo(inAnyOrder(genuine));
                } else {
                    assertThat(output).as(name).isEqualTo(genuine);
                }
            });
            REFUSED.forEach((name, command) -> assertThat(fresh.exec(command))
                    .as(name)
                    .isEqualTo(new ExecOutcome(255, "", recorded(release, name))));
            int schema = release == Release.BOOKWORM ? 255 : 2;
            assertThat(fresh.exec("pveum user token modify alice@pve ci --expire 2026-12-31"))
                    .isEqualTo(new ExecOutcome(schema, "", """
                            400 Parameter verification failed.
                            expire: type check ('integer') failed - got '2026-12-31'
                            pveum user token modify <userid> <tokenid> [OPTIONS] [FORMAT_OPTIONS]
                            """));
            String foreign = release == Release.BOOKWORM ? "VM.Replicate" : "VM.Monitor";
            assertThat(fresh.exec("pveum role add Foreign --privs VM.Audit," + foreign))
                    .extracting(ExecOutcome::exit, ExecOutcome::err)
                    .containsExactly(
                            schema,
                            "400 Parameter verification failed.\nprivs: invalid format - invalid privilege '" + foreign
                                    + "'\n\npveum role add <roleid> [OPTIONS]\n");
            ExecOutcome regenerated =
                    fresh.exec("pveum user token modify alice@pve ci --regenerate 1 --output-format json");
            if (release == Release.BOOKWORM) {
                assertThat(regenerated.exit()).isEqualTo(255);
                assertThat(regenerated.err()).startsWith("Unknown option: regenerate\n");
            } else {
                assertThat(regenerated.out()).contains("\"full-tokenid\":\"alice@pve!ci\"", "\"value\":\"");
            }
        }
    }

    private String userCfg() {
        return node.readFile("/etc/pve/user.cfg");
    }

    /** Perl writes one byte per Latin-1 character, but the entire file as UTF-8 if any character is outside Latin-1. */
    @Test
    void namesAreEncodedAsPerlEncodesThem() {
        String letters =
                "LC_ALL=C.UTF-8 pveum user add %s@pve; grep -a '^user:.*rn@pve' /etc/pve/user.cfg | od -An -tx1";
        assertThat(node.sh(letters.formatted("j\u00f8rn"))).contains("6a f8 72 6e");
        assertThat(node.sh(letters.formatted("\u0142ara"))).contains("6a c3 b8 72 6e");
        node.sh("export LC_ALL=C.UTF-8; pveum user delete 'j\u00c3\u00b8rn@pve'");
        assertThat(userCfg()).doesNotContain("rn@pve");
    }

    @Test
    void changesArePersisted() {
        String before = userCfg();
        node.sh("pveum user add stay@pve --comment 'owner=ops: 100% true' --groups ops --password long-enough-1");
        String secret = lab.token("stay@pve", "ci", "--expire 1999999999", "--comment 'owner=ops purpose=test'");
        node.sh("pveum role add Watch --privs VM.Audit && pveum role modify Watch --privs VM.Console --append"
                + " && pveum pool add stay && pveum pool add stay/below --comment 'one: two'"
                + " && pveum pool modify stay/below --vms 100,101 --storage local"
                + " && pveum acl modify /pool/stay --users stay@pve --tokens 'stay@pve!ci' --roles Watch"
                + " && pveum acl modify /vms/100 --users stay@pve --roles PVEVMUser --propagate 0");
        assertThat(userCfg())
                .contains(
                        "user:stay@pve:1:0::::owner=ops%3A 100%25 true::\n",
                        "token:stay@pve!ci:1999999999:1:owner=ops purpose=test:\n",
                        "group:ops:alice@pve,stay@pve:Operators:\n",
                        "pool:stay::::\n",
                        "pool:stay/below:one%3A two:100,101:local:\n",
                        "role:Watch:VM.Audit,VM.Console:\n",
                        "acl:1:/pool/stay:stay@pve,stay@pve!ci:Watch:\n",
                        "acl:0:/vms/100:stay@pve:PVEVMUser:\n");
        assertThat(node.sh("stat -c %a /etc/pve/priv/token.cfg; cat /etc/pve/priv/token.cfg"))
                .startsWith("600\n")
                .contains("stay@pve!ci " + secret + "\n");
        assertThat(node.sh("pveum user token permissions stay@pve ci --path /vms/101 --output-format json"))
                .isEqualTo("{\"/vms/101\":{\"VM.Audit\":0,\"VM.Console\":0}}\n");
        node.sh("pveum acl delete /vms/100 --users stay@pve --roles PVEVMUser && pveum user token remove stay@pve ci");
        assertThat(node.exec("pveum user token delete stay@pve ci")).isEqualTo(new ExecOutcome(255, "", """
                        user config - ignore invalid acl token 'stay@pve!ci'
                        no such token 'ci' for user 'stay@pve'
                        """));
        assertThat(node.readFile("/etc/pve/priv/token.cfg")).doesNotContain("stay@pve");
        // As on a real node, the token's ACL entry remains until the next write.
        assertThat(userCfg())
                .contains("acl:1:/pool/stay:stay@pve,stay@pve!ci:Watch:\n")
                .doesNotContain("token:stay@pve");
        ExecOutcome next = node.exec("pveum user delete stay@pve");
        assertThat(next.err()).isEqualTo("user config - ignore invalid acl token 'stay@pve!ci'\n");
        assertThat(userCfg()).doesNotContain("stay@pve");
        node.sh("pveum pool modify stay/below --vms 100,101 --storage local --delete && pveum pool delete stay/below"
                + " && pveum pool delete stay && pveum role delete Watch");
        assertThat(userCfg()).isEqualTo(before);
    }

    private static String tokenHeader(String token, String secret) {
        return "PVEAPIToken=" + token + "=" + secret;
    }

    private String journal(String program) {
        return node.sh("journalctl -t " + program + " -o cat --no-pager");
    }

    @Test
    void apiEnforcesTokenPermissionsAndLogsRequests() {
        node.sh("mkdir -p /etc/pve/nodes/pve1/qemu-server && for id in 100 101; do"
                + " echo name: vm$id > /etc/pve/nodes/pve1/qemu-server/$id.conf; done");
        node.sh("pveum user add api@pve && pveum pool add api && pveum pool modify api --vms 100");
        String credential = tokenHeader("api@pve!ci", lab.token("api@pve", "ci"));
        assertThat(node.callApi(credential, "GET", "/access/permissions").body())
                .isEqualTo("{\"data\":{}}");
        node.sh("pveum acl modify /pool/api --tokens 'api@pve!ci' --roles PVEVMUser");
        // Only the token has a role. Its user has none, so the intersection is empty.
        assertThat(node.callApi(credential, "GET", "/access/permissions").body())
                .isEqualTo("{\"data\":{}}");
        node.sh("pveum acl modify /pool/api --users api@pve --roles PVEVMUser");

        assertThat(node.callApi(credential, "GET", "/version").body()).contains("\"version\":\"8.4.21\"");
        assertThat(node.callApi(credential, "GET", "/cluster/resources").body())
                .contains("qemu/100")
                .doesNotContain("qemu/101");
        assertThat(node.callApi(credential, "GET", "/nodes").status()).isEqualTo(200);
        RealNode.HttpResult denied = node.callApi(credential, "GET", "/cluster/status");
        assertThat(denied)
                .isEqualTo(new RealNode.HttpResult(
                        403, "{\"data\":null,\"message\":\"Permission check failed (/, Sys.Audit)\\n\"}"));
        assertThat(node.callApi(credential, "GET", "/nodes/pve1/qemu/101/config")
                        .status())
                .isEqualTo(403);
        RealNode.HttpResult started = node.callApi(credential, "POST", "/nodes/pve1/qemu/100/status/start");
        assertThat(started.status()).isEqualTo(200);
        assertThat(node.sh("tail -n 1 /var/log/pve/tasks/index"))
                .matches("UPID:pve1(:[0-9A-F]{8}){3}:qmstart:100:api@pve!ci: [0-9A-F]{8} OK\n");
        assertThat(started.body()).matches("\\{\"data\":\"UPID:pve1(:[0-9A-F]{8}){3}:qmstart:100:api@pve!ci:\"\\}");
        assertThat(journal("pvedaemon")).contains("<api@pve!ci> starting task UPID:pve1:");

        List<String> log = node.accessLog();
        assertThat(log)
                .anyMatch(line -> line.matches(
                        "::ffff:[0-9.]+ - api@pve!ci \\[\\d\\d/\\d\\d/\\d{4}:\\d\\d:\\d\\d:\\d\\d \\+0000\\]"
                                + " \"GET /api2/json/cluster/status HTTP/1.1\" 403 "
                                + denied.body().length()))
                .anyMatch(line -> line.endsWith("\"GET /api2/json/access/permissions HTTP/1.1\" 200 11"));
        node.sh("pveum user delete api@pve && pveum pool modify api --vms 100 --delete && pveum pool delete api");
    }

    @Test
    void apiLogsTokenRejectionReasonOnlyToJournal() {
        node.sh("pveum user add out@pve");
        String secret = lab.token("out@pve", "ci");
        String old = lab.token("out@pve", "old", "--expire 31536000");
        for (String credential : List.of(
                "",
                tokenHeader("out@pve!ci", "00000000-0000-4000-8000-000000000000"),
                tokenHeader("out@pve!old", old),
                tokenHeader("out@pve!none", secret),
                tokenHeader("nobody@pve!ci", secret))) {
            assertThat(node.callApi(credential, "GET", "/version")).isEqualTo(new RealNode.HttpResult(401, ""));
        }
        assertThat(node.callApi(tokenHeader("out@pve!ci", secret), "GET", "/version")
                        .status())
                .isEqualTo(200);
        node.sh("pveum user modify out@pve --enable 0");
        assertThat(node.callApi(tokenHeader("out@pve!ci", secret), "GET", "/version")
                        .status())
                .isEqualTo(401);
        node.sh("pveum user modify out@pve --enable 1 --expire 1000");
        assertThat(node.callApi(tokenHeader("out@pve!ci", secret), "GET", "/version")
                        .status())
                .isEqualTo(401);
        assertThat(journal("pveproxy"))
                .contains(
                        "authentication failure: invalid token value!",
                        "authentication failure: token 'old' access expired",
                        "authentication failure: no such token 'none' for user 'out@pve'",
                        "authentication failure: no such user ('nobody@pve')",
                        "authentication failure: user 'out@pve' is disabled",
                        "authentication failure: user 'out@pve' access expired");
        assertThat(node.accessLog())
                .anyMatch(line ->
                        line.matches("::ffff:[0-9.]+ - - \\[[^]]+\\] \"GET /api2/json/version HTTP/1.1\" 401 -"));
        node.sh("pveum user delete out@pve");
    }

    @Test
    void passwordOpensSessionAndFailedLoginIsLogged() {
        node.sh(
                "pveum user add log@pve --password correct-horse && pveum acl modify / --users log@pve --roles PVEAuditor");
        RealNode.HttpResult in =
                node.callApi(Map.of(), "POST", "/access/ticket", "username=log%40pve&password=correct-horse");
        assertThat(in.status()).isEqualTo(200);
        Matcher ticket = Pattern.compile("\"ticket\":\"(PVE:log@pve:[^\"]+)\"").matcher(in.body());
        assertThat(ticket.find()).isTrue();
        Map<String, String> cookie = Map.of("Cookie", "PVEAuthCookie=" + ticket.group(1));
        assertThat(node.callApi(cookie, "GET", "/cluster/status", "").status()).isEqualTo(200);
        // Write requests require a CSRF token.
        assertThat(node.callApi(cookie, "POST", "/nodes/pve1/qemu/100/status/start", "")
                        .status())
                .isEqualTo(401);
        assertThat(node.callApi(Map.of(), "POST", "/access/ticket", "username=log%40pve&password=wrong"))
                .isEqualTo(new RealNode.HttpResult(401, ""));
        assertThat(node.callApi(Map.of(), "POST", "/access/ticket", "username=ghost%40pve&password=wrong")
                        .status())
                .isEqualTo(401);
        assertThat(node.callApi(
                                Map.of(),
                                "POST",
                                "/access/ticket",
                                "username=root%40pam&password=" + lab.keys().rootPassword())
                        .body())
                .contains("\"NeedTFA\":1");
        assertThat(journal("pvedaemon"))
                .contains("<root@pam> successful auth for user 'log@pve'")
                .containsPattern("authentication failure; rhost=::ffff:[0-9.]+ user=log@pve msg=invalid credentials")
                .containsPattern("rhost=::ffff:[0-9.]+ user=ghost@pve msg=no such user \\('ghost@pve'\\)");
        node.sh("pveum user delete log@pve");
        assertThat(node.callApi(cookie, "GET", "/cluster/status", "").status()).isEqualTo(401);
    }

    @Test
    void nodeWithoutQuorumAllowsReadsAndRejectsWrites() {
        RealCluster cluster = SharedCluster.fresh(Release.BOOKWORM);
        RealNode first = cluster.node("pve1");
        cluster.shortenDelays();
        first.sh("pveum user add everywhere@pve");
        cluster.onEveryNode(member ->
                assertThat(member.sh("pveum user list --output-format json")).contains("everywhere@pve"));
        cluster.partition(first);
        first.awaitNotQuorate();
        String before = first.readFile("/etc/pve/user.cfg");
        assertThat(first.exec("pveum user modify alice@pve --comment 'Alice Ops'"))
                .isEqualTo(new ExecOutcome(13, "", recorded(Release.BOOKWORM, "no-quorum")));
        assertThat(first.exec("pveum user token add alice@pve late").err())
                .endsWith("generating token failed: cfs-lock 'file-user_cfg' error: no quorum!\n");
        assertThat(first.exec("pvesh set /cluster/options --keyboard de"))
                .extracting(ExecOutcome::exit)
                .isEqualTo(13);
        assertThat(first.readFile("/etc/pve/user.cfg")).isEqualTo(before);
        assertThat(first.sh("pveum user list --output-format json")).contains("everywhere@pve");
    }

    @Test
    void hardenedAndLargeAccessConfigurationsLoad() {
        try (RealCluster other = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode healthy = other.node("pve1");
            other.harden();
            assertThat(healthy.exec("pveum acl list --output-format json").err())
                    .isEmpty();
            assertThat(healthy.sh(
                            "pveum user token permissions monitoring@pve metrics --path /vms/100 --output-format json"))
                    .contains("VM.Audit");
            assertThat(healthy.accessLog()).anyMatch(line -> line.contains(" - " + HealthyAccess.TOKEN + " ["));

            LargeAccess large = LargeAccess.at(Instant.now().minus(Duration.ofMinutes(1)), 9);
            other.access(large);
            ExecOutcome listed = healthy.exec("pveum user list --full 1 --output-format json");
            assertThat(listed.err()).isEqualToNormalizingNewlines("""
                            user config - ignore invalid privilege 'VM.Config'
                            user config - ignore invalid privilege 'VM.Monitor'
                            user config - ignore invalid acl group 'departed'
                            user config - ignore invalid acl member 'ghost@pve'
                            user config - ignore invalid acl token 'svc-01@pve!vanished'
                            """);
            assertThat(listed.out().split("\"userid\":")).hasSize(LargeAccess.USERS + 1);
            assertThat(listed.out().split("\"tokenid\":")).hasSize(LargeAccess.TOKENS + 1);
            assertThat(healthy.sh("pvesh get /access/tfa --output-format json"))
                    .contains("\"totp-locked\":1")
                    .doesNotContain(LargeAccess.SECRET);
            // Rewriting the file only drops the entries that Proxmox VE also drops.
            String before = healthy.readFile("/etc/pve/user.cfg");
            healthy.sh("pveum role add Passing --privs VM.Audit && pveum role delete Passing");
            assertThat(healthy.readFile("/etc/pve/user.cfg"))
                    .isEqualTo(before.replace("VM.Audit,VM.Config:", "VM.Audit:")
                            .replace("VM.Audit,VM.Monitor:", "VM.Audit:")
                            .replace(",svc-01@pve!vanished:", ":"));
            assertThat(large.culprits(AccessFault.ORPHANED_ACL)).contains("svc-01@pve!vanished");
        }
    }
}
