package holdfast.cli.token;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code holdfast token} on container nodes: what it reports about a token matches the API's behavior. */
@Tag("containers")
@Tag("exhaustive")
final class RealTokenTest extends OwnState {

    /** One user per test. All except {@code ci@pve} and {@code bare@pve} have a permission that a token can share. */
    private static final String USER_CFG = """
            user:root@pam:1:0::::::
            user:bare@pve:1:0::::::
            user:ci@pve:1:0::::::
            user:diag@pve:1:0::::::
            user:off@pve:1:0::::::
            user:rev@pve:1:0::::::
            user:rot@pve:1:0::::::
            user:trace@pve:1:0::::::

            pool:web::100,101::

            acl:1:/pool/web:diag@pve,off@pve,rev@pve,rot@pve,trace@pve:PVEVMUser:
            """;

    private static final String DESCRIBED = "--comment 'owner=ops purpose=test created=2026-10-01'";

    @SuppressWarnings("NullAway.Init")
    private RealCluster cluster;

    @BeforeEach
    void start() {
        cluster = SharedCluster.fresh(Release.BOOKWORM);
        cluster.shortenDelays();
        cluster.access(USER_CFG);
        // A lab node's log does not exist before the first request.
        cluster.onEveryNode(node -> node.sh("runuser -u www-data touch /var/log/pveproxy/access.log"));
    }

    // ------------------------------------------------------------------ helpers

    private Invocation run(RealCluster target, String... more) {
        try {
            Path inventory = Files.writeString(directory.resolve("ops.yml"), target.inventory("ops"));
            Path config = Files.writeString(
                    directory.resolve("ssh_config"),
                    "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(target.knownHosts()));
            List<String> words = new ArrayList<>(List.of("token"));
            words.addAll(List.of(more));
            words.addAll(List.of("-i", inventory.toString(), "-F", config.toString(), "--timeout", "8"));
            return program().run(words.toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asserts the exit code, and returns all output as a single line. */
    private String output(int code, String... more) {
        Invocation result = run(cluster, more);
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return (result.out() + result.err()).strip().replaceAll("\\s+", " ");
    }

    private String[] create(String id, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "create",
                id,
                "--role",
                "PVEVMUser",
                "--path",
                "/pool/web",
                "--owner",
                "ops",
                "--purpose",
                "a test",
                "--expires",
                "30d"));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    private RealNode first() {
        return cluster.node("pve1");
    }

    private String users() {
        return first().readFile("/etc/pve/user.cfg");
    }

    private String secrets() {
        return first().readFile("/etc/pve/priv/token.cfg");
    }

    private static String authorization(String id, String secret) {
        return "PVEAPIToken=" + id + "=" + secret;
    }

    private static int version(RealNode node, String id, String secret) {
        return node.callApi(authorization(id, secret), "GET", "/version").status();
    }

    private String createToken(String user, String name, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add(DESCRIBED);
        String secret = cluster.token(user, name, all.toArray(String[]::new));
        first().sh("pveum acl modify /pool/web --tokens '%s!%s' --roles PVEVMUser".formatted(user, name));
        return secret;
    }

    private static String in(int days) {
        return "--expire " + Instant.now().plusSeconds(days * 86_400L).getEpochSecond();
    }

    private Path secretFile(String name, String secret) throws IOException {
        return Files.writeString(directory.resolve(name), secret + "\n");
    }

    // ------------------------------------------------------------------ create

    /** Records the arguments and environment of every process on a node, as fast as possible. */
    private static void watchProcesses(RealNode node) {
        node.writeFile("/root/watch", """
                exec >/root/seen 2>/dev/null
                while [ ! -e /root/enough ]; do
                    cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ
                done | tr '\\0' '\\n' | LC_ALL=C awk '!seen[$0]++'
                touch /root/watched
                """);
        node.sh("rm -f /root/enough /root/watched; setsid sh /root/watch </dev/null >/dev/null 2>&1 &");
    }

    private static String watched(RealNode node) {
        node.sh("touch /root/enough");
        node.await("done with watching", "[ -e /root/watched ]");
        return node.readFile("/root/seen");
    }

    @Test
    void tokenIsCreatedVerifiedAndDelivered() throws IOException {
        String before = users();
        Path file = directory.resolve("deploy.secret");
        assertThat(output(4, create("ci@pve!deploy", "--secret-file", file.toString())))
                .contains(
                        "nothing was changed",
                        "ci@pve lacks ",
                        " on /pool/web; grant the role to the user first",
                        "VM.PowerMgmt",
                        "pveum acl modify '/pool/web' --users 'ci@pve' --roles 'PVEVMUser'");
        assertThat(users()).isEqualTo(before);
        assertThat(file).doesNotExist();

        first().sh("pveum acl modify /pool/web --users ci@pve --roles PVEVMUser");
        cluster.nodes().forEach(RealTokenTest::watchProcesses);
        assertThat(output(0, create("ci@pve!deploy", "--secret-file", file.toString())))
                .contains(
                        "created ci@pve!deploy",
                        "status 200 for /version on pve1, pve2, pve3",
                        "status 403 for /cluster/status (the token lacks Sys.Audit on /)");
        String secret = Files.readString(file).strip();
        assertThat(UUID.fromString(secret)).hasToString(secret);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        for (RealNode node : cluster.nodes()) {
            String seen = watched(node);
            // The watcher saw the process that used the secret, so it would have seen a leak.
            assertThat(seen).contains("\ns_client\n");
            assertThat(seen).doesNotContain(secret);
            assertThat(version(node, "ci@pve!deploy", secret)).isEqualTo(200);
        }
        assertThat(users()).contains("token:ci@pve!deploy:", "owner=ops");

        assertThat(output(0, "list"))
                .contains("ci@pve!deploy owner: ops; purpose: a test; expires on", "PVEVMUser on /pool/web");
        assertThat(output(0, "verify", "ci@pve!deploy", "--secret-from", file.toString()))
                .contains("status 200 for /version", "pve1, pve2, pve3", "403 for /cluster/status");
        assertThat(output(
                        1,
                        "verify",
                        "ci@pve!deploy",
                        "--secret-from",
                        secretFile("wrong", UUID.randomUUID().toString()).toString()))
                .contains("pve1 returned 401", "pve2 returned 401", "pve3 returned 401");
    }

    @Test
    void failedSecretDeliveryRemovesToken() throws IOException, InterruptedException {
        Path vault = directory.resolve("vault");
        output(
                0,
                create(
                        "rev@pve!vault",
                        "--secret-command",
                        "umask 077; { echo \"$HOLDFAST_TOKEN\"; cat; } > '%s'".formatted(vault)));
        List<String> delivered = Files.readAllLines(vault);
        assertThat(delivered).hasSize(2).first().isEqualTo("rev@pve!vault");
        assertThat(version(first(), "rev@pve!vault", delivered.get(1))).isEqualTo(200);

        String usersBefore = users();
        String secretsBefore = secrets();
        output(4, create("rev@pve!lost", "--secret-command", "cat >/dev/null; exit 1"));
        assertThat(users()).isEqualTo(usersBefore);
        assertThat(secrets()).isEqualTo(secretsBefore);

        Path away = Files.createDirectory(directory.resolve("away"));
        // Token verification waits for the API, so the directory is deleted before the secret is written.
        first().sh("systemctl kill -s STOP pveproxy");
        Thread deleter = Thread.ofPlatform().start(() -> {
            first().await("made", "grep -q 'rev@pve!lost' /etc/pve/user.cfg");
            try {
                Files.delete(away);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            first().sh("systemctl kill -s CONT pveproxy");
        });
        output(
                4,
                create(
                        "rev@pve!lost",
                        "--secret-file",
                        away.resolve("lost.secret").toString()));
        deleter.join();
        assertThat(users()).isEqualTo(usersBefore);
        assertThat(secrets()).isEqualTo(secretsBefore);
    }

    @Test
    void memberWithStoppedApiIsReportedAndDoesNotBlockCreation() {
        RealNode down = cluster.node("pve2");
        down.stopProxy();
        assertThat(output(
                        0,
                        create(
                                "diag@pve!two",
                                "--secret-file",
                                directory.resolve("two.secret").toString())))
                .contains("pve1, pve3", "pve2");
    }

    @Test
    void nothingIsChangedWithoutQuorum() {
        createToken("rev@pve", "stays", in(30));
        cluster.node("pve3").stopCorosync();
        first().await("two left", "corosync-quorumtool -s | grep -q '^Nodes: *2$'");
        // The last two members are just enough for quorum, and a write does not cost a vote.
        createToken("rev@pve", "urgent", in(30));
        output(0, "revoke", "rev@pve!urgent", "--yes", "--watch", "0");
        String before = users();
        cluster.node("pve2").stopCorosync();
        first().awaitNotQuorate();
        String file = directory.resolve("none.secret").toString();
        output(4, create("rev@pve!none", "--secret-file", file));
        output(4, "revoke", "rev@pve!stays", "--yes");
        output(4, "rotate", "rev@pve!stays", "--secret-file", file);
        output(4, "drill");
        assertThat(users()).isEqualTo(before);
        assertThat(Path.of(file)).doesNotExist();
    }

    // ------------------------------------------------------------------ rotate

    @Test
    void rotationFinishesWhenClientsUseNewToken() throws IOException {
        String old = createToken("rot@pve", "ci", in(30));
        assertThat(version(first(), "rot@pve!ci", old)).isEqualTo(200);
        Path file = directory.resolve("r2.secret");
        output(0, "rotate", "rot@pve!ci", "--secret-file", file.toString());
        assertThat(users()).contains("rotated=", "replaces=ci");
        String next = Files.readString(file).strip();

        output(1, "rotate", "rot@pve!ci");
        // holdfast's own verification requests do not count as use.
        output(0, "verify", "rot@pve!ci-r2", "--secret-from", file.toString());
        output(1, "rotate", "rot@pve!ci");
        assertThat(version(first(), "rot@pve!ci", old)).isEqualTo(200);

        assertThat(version(cluster.node("pve3"), "rot@pve!ci-r2", next)).isEqualTo(200);
        output(1, "rotate", "rot@pve!ci");
        first().sh("sed -i '/ rot@pve!ci \\[/s,\\[[0-9/]*:,[01/12/2026:,' /var/log/pveproxy/access.log");
        output(0, "rotate", "rot@pve!ci");
        for (RealNode node : cluster.nodes()) {
            assertThat(version(node, "rot@pve!ci", old)).isEqualTo(401);
            assertThat(version(node, "rot@pve!ci-r2", next)).isEqualTo(200);
        }
        assertThat(users()).contains("token:rot@pve!ci-r2:").doesNotContain("rot@pve!ci:", "replaces=");
        assertThat(secrets()).doesNotContain(old);
        assertThat(first().callApi(authorization("rot@pve!ci-r2", next), "GET", "/nodes/pve1/qemu/100/config")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void tokenStillInUseIsRevokedOnlyWithFinish() throws IOException {
        String old = createToken("rot@pve", "busy", in(30));
        Path file = directory.resolve("busy.secret");
        output(2, "rotate", "rot@pve!busy", "--finish");
        output(0, "rotate", "rot@pve!busy", "--secret-file", file.toString());
        String next = Files.readString(file).strip();
        assertThat(version(first(), "rot@pve!busy-r2", next)).isEqualTo(200);
        assertThat(version(first(), "rot@pve!busy", old)).isEqualTo(200);
        assertThat(output(1, "rotate", "rot@pve!busy")).contains(cluster.controller(), "--finish");
        output(0, "rotate", "rot@pve!busy", "--finish");
        assertThat(version(first(), "rot@pve!busy", old)).isEqualTo(401);
        assertThat(version(first(), "rot@pve!busy-r2", next)).isEqualTo(200);
    }

    // ------------------------------------------------------------------ revoke, trace, drill

    @Test
    void clientStillUsingRevokedTokenIsReported() throws InterruptedException {
        String secret = createToken("rev@pve", "leaked", in(30));
        assertThat(version(first(), "rev@pve!leaked", secret)).isEqualTo(200);
        AtomicBoolean trying = new AtomicBoolean(true);
        Thread client = Thread.ofPlatform().start(() -> {
            while (trying.get()) {
                version(cluster.node("pve2"), "rev@pve!leaked", secret);
            }
        });
        try {
            assertThat(output(1, "revoke", "rev@pve!leaked", "--yes", "--watch", "8s"))
                    .contains("pve1, pve2, pve3", cluster.controller());
        } finally {
            trying.set(false);
            client.join();
        }
        assertThat(users()).doesNotContain("token:rev@pve!leaked:");
        // The token's ACL entry has no effect, and is dropped with the next change of any kind.
        first().sh("pveum user modify rev@pve --comment leaked");
        assertThat(users()).doesNotContain("rev@pve!leaked");
        output(2, "revoke", "rev@pve!leaked", "--yes");
    }

    @Test
    void traceShowsRequestsAndTasks() {
        String secret = createToken("trace@pve", "bot", in(30));
        String credential = authorization("trace@pve!bot", secret);
        assertThat(first().callApi(credential, "POST", "/nodes/pve1/qemu/100/status/start")
                        .status())
                .isEqualTo(200);
        assertThat(cluster.node("pve3")
                        .callApi(credential, "GET", "/cluster/status")
                        .status())
                .isEqualTo(403);
        assertThat(output(0, "trace", "trace@pve!bot"))
                .contains(
                        "trace@pve!bot: 2 requests and 1 task ",
                        "2 requests from " + cluster.controller(),
                        "1 request denied with 403",
                        "pve1 200 POST /api2/json/nodes/pve1/qemu/100/status/start",
                        "pve1 OK task qmstart 100",
                        "pve3 403 GET /api2/json/cluster/status");
    }

    @Test
    void drillTimesEveryMemberAndLeavesNothingBehind() {
        // pveum rewrites the file in its own format.
        first().sh("pveum user modify root@pam --comment drill");
        String before = users();
        assertThat(output(0, "drill")).contains("pve1: ", "pve2: ", "pve3: ");
        assertThat(users()).isEqualTo(before);
    }

    // ------------------------------------------------------------------ diagnose

    /** Returns the result of each step. */
    private Map<String, String> diagnosed(int code, String id, String... more) {
        List<String> words = new ArrayList<>(List.of("diagnose", id, "--format", "json"));
        words.addAll(List.of(more));
        Invocation result = run(cluster, words.toArray(String[]::new));
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        Map<String, String> steps = new LinkedHashMap<>();
        for (JsonNode step : result.json().get("steps")) {
            steps.put(
                    step.get("step").asString(),
                    step.get("state").asString() + " " + step.get("because").asString());
        }
        return steps;
    }

    @Test
    void diagnoseConfirmsWorkingToken() throws IOException {
        String secret = createToken("diag@pve", "works", in(30));
        Map<String, String> steps = diagnosed(
                0,
                "diag@pve!works",
                "--privilege",
                "VM.PowerMgmt",
                "--path",
                "/vms/100",
                "--secret-from",
                secretFile("works", secret).toString());
        assertThat(steps.values()).hasSize(9).allMatch(step -> step.startsWith("right"));
        assertThat(diagnosed(
                        1,
                        "diag@pve!works",
                        "--path",
                        "/vms/4711",
                        "--secret-from",
                        secretFile("works", secret).toString()))
                .containsEntry("path", "wrong guest 4711 does not exist in this cluster")
                .hasEntrySatisfying("authentication", step -> assertThat(step).startsWith("right"));
        assertThat(diagnosed(
                        1,
                        "diag@pve!works",
                        "--secret-from",
                        secretFile("wrong", UUID.randomUUID().toString()).toString()))
                .hasEntrySatisfying("token", step -> assertThat(step).startsWith("right"))
                .hasEntrySatisfying(
                        "authentication",
                        step -> assertThat(step)
                                .startsWith("wrong pve1: a request with the given secret")
                                .contains("401"));
    }

    @Test
    void diagnoseExplainsWhyTokenIsRejected() {
        createToken("diag@pve", "over", in(-3));
        assertThat(diagnosed(1, "diag@pve!over"))
                .hasEntrySatisfying("token", step -> assertThat(step).startsWith("wrong the token expired on 20"));
        createToken("diag@pve", "unborn", "--expire 31536000");
        assertThat(diagnosed(1, "diag@pve!unborn").get("token"))
                .startsWith("wrong the token expired on 1971-01-01: it was never valid");
        createToken("off@pve", "ci", in(30));
        first().sh("pveum user modify off@pve --enable 0");
        assertThat(diagnosed(1, "off@pve!ci").get("token"))
                .isEqualTo("wrong user off@pve is disabled, so all of its tokens are rejected");
        createToken("diag@pve", "empty", in(30));
        first().sh(
                        "grep -v '^diag@pve!empty ' /etc/pve/priv/token.cfg >/root/left; cat /root/left >/etc/pve/priv/token.cfg");
        assertThat(diagnosed(1, "diag@pve!empty").get("token"))
                .isEqualTo("wrong token.cfg has no secret for the token, so it cannot authenticate");
        assertThat(diagnosed(1, "diag@pve!nosuch").get("token"))
                .startsWith("wrong diag@pve has no token named nosuch; existing tokens: ");
    }

    @Test
    void tokenLacksPrivilegesThatItsUserLacks() throws IOException {
        String secret = createToken("bare@pve", "ci", in(30));
        assertThat(diagnosed(
                        1,
                        "bare@pve!ci",
                        "--privilege",
                        "VM.PowerMgmt",
                        "--path",
                        "/vms/100",
                        "--secret-from",
                        secretFile("bare", secret).toString()))
                .hasEntrySatisfying("authentication", step -> assertThat(step).startsWith("right"))
                .hasEntrySatisfying("authorization", step -> assertThat(step).startsWith("wrong"))
                .hasEntrySatisfying(
                        "privilege separation",
                        step -> assertThat(step)
                                .startsWith("wrong PVEVMUser on /pool/web")
                                .contains("which user bare@pve lacks on that path"));
    }

    @Test
    void diagnoseReportsStoppedProxy() throws IOException {
        String secret = createToken("diag@pve", "proxy", in(30));
        RealNode down = cluster.node("pve2");
        down.stopProxy();
        assertThat(diagnosed(
                        1,
                        "diag@pve!proxy",
                        "--secret-from",
                        secretFile("proxy", secret).toString()))
                .containsEntry("API reachable", "wrong pve2: nothing is listening on port 8006")
                .containsEntry("services", "wrong pve2: pveproxy.service is inactive")
                .hasEntrySatisfying("authentication", step -> assertThat(step).startsWith("unknown pve2:"));
    }

    // ------------------------------------------------------------------ Proxmox VE 9

    @Test
    void tokenCommandsWorkOnProxmoxVe9() throws IOException {
        RealCluster members = cluster;
        try (RealCluster nine = RealCluster.standalone(1, Release.TRIXIE)) {
            cluster = nine;
            nine.shortenDelays();
            nine.access(USER_CFG);
            Path file = directory.resolve("nine.secret");
            output(0, create("diag@pve!nine", "--secret-file", file.toString()));
            assertThat(diagnosed(0, "diag@pve!nine", "--secret-from", file.toString())
                            .get("authentication"))
                    .startsWith("right");
            Path next = directory.resolve("nine-r2.secret");
            output(0, "rotate", "diag@pve!nine", "--secret-file", next.toString());
            output(1, "rotate", "diag@pve!nine");
            String secret = Files.readString(next).strip();
            assertThat(version(first(), "diag@pve!nine-r2", secret)).isEqualTo(200);
            output(0, "rotate", "diag@pve!nine");
            output(0, "revoke", "diag@pve!nine-r2", "--yes", "--watch", "0");
            assertThat(version(first(), "diag@pve!nine-r2", secret)).isEqualTo(401);
            assertThat(output(0, "drill"))
                    .containsPattern("pve1: rejected the token [0-9.]+ s after the revocation started");
            assertThat(output(0, "list")).contains("0 tokens");
        } finally {
            cluster = members;
        }
    }

    @Test
    void interruptDuringPveumLeavesNoToken() throws InterruptedException {
        first().writeFile("/root/slow-pveum", """
        #!/bin/sh
        case "$*" in *'token add'*) touch /root/adding; sleep 3; trap 'touch /root/added' EXIT ;; esac
        /root/pveum "$@"
        """);
        first().sh("cp /usr/sbin/pveum /root/ && cat /root/slow-pveum >/usr/sbin/pveum");
        try {
            Thread command = Thread.ofPlatform()
                    .start(() -> run(cluster, create("rev@pve!late", "--secret-command", "cat >/dev/null")));
            first().await("adding", "[ -e /root/adding ]");
            command.interrupt();
            command.join();
            first().await("added", "[ -e /root/added ]");
        } finally {
            first().sh("cd /root && mv pveum /usr/sbin/ && rm -f slow-pveum adding added");
        }
        assertThat(users()).doesNotContain("rev@pve!late");
    }
}
