package holdfast.cli.token;

import static holdfast.cli.token.TokenNodes.output;
import static holdfast.cli.token.TokenNodes.token;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import holdfast.cli.Invocation;
import holdfast.cli.Main;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.cli.console.Terminal;
import holdfast.lab.access.HealthyAccess;
import holdfast.lab.access.LargeAccess;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.remote.node.Command;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What each {@code holdfast token} subcommand does and refuses, over real SSH to embedded clusters. */
@Tag("integration")
@Tag("exhaustive")
final class TokenCommandTest extends OwnState {

    private static final String ID = "olga.operator@pve!deploy";
    private static final DateTimeFormatter LOGGED =
            DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx").withZone(ZoneOffset.UTC);

    @BeforeAll
    static void requirePerl() {
        TokenNodes.assumePerl();
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private String secret(String name) throws IOException {
        return Files.readString(directory.resolve(name)).strip();
    }

    private static void used(SimulatedNode node, String id, String address, Instant at, String request, int status) {
        String log = "/var/log/pveproxy/access.log";
        node.file(
                log,
                node.read(log)
                        + "::ffff:%s - %s [%s] \"%s HTTP/1.1\" %d 63\n"
                                .formatted(address, id, LOGGED.format(at), request, status));
    }

    private static List<String> records(SimulatedCluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> Stream.of(node.read("/etc/pve/user.cfg"), node.read("/etc/pve/priv/token.cfg")))
                .toList();
    }

    // ------------------------------------------------------------------ token life cycle

    @Test
    void tokenIsCreatedVerifiedRotatedAndRevoked() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            String one = secret("one");
            assertThat(UUID.fromString(one)).hasToString(one);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("one"))))
                    .isEqualTo("rw-------");
            output(cluster, 4, TokenNodes.create(ID, "--secret-file", file("again")));
            assertThat(directory.resolve("again")).doesNotExist();

            assertThat(output(cluster, 0, "verify", ID, "--secret-from", file("one")))
                    .contains("status 200 for /version", "pve1, pve2", "403 for /cluster/status");
            Files.writeString(directory.resolve("wrong"), UUID.randomUUID().toString());
            assertThat(output(cluster, 1, "verify", ID, "--secret-from", file("wrong")))
                    .contains("pve1 returned 401", "pve2 returned 401");
            assertThat(output(cluster, 0, "list"))
                    .contains(
                            HealthyAccess.TOKEN, ID, "nightly deploy", "192.0.2.200", "PVEVMUser", "/pool/production");

            output(cluster, 0, "rotate", ID, "--secret-file", file("two"), "--yes");
            output(cluster, 1, "rotate", ID);
            used(cluster.node(2), ID + "-r2", "198.51.100.7", Instant.now(), "GET /api2/json/nodes", 200);
            assertThat(output(cluster, 0, "rotate", ID))
                    .contains(ID + "-r2 is in use (last", "revoked " + ID + " in", "removal verified on pve1, pve2");
            assertThat(records(cluster)).noneMatch(text -> text.contains(ID + ":") || text.contains("replaces="));
            assertThat(output(cluster, 1, "verify", ID, "--secret-from", file("one")))
                    .contains("401");
            output(cluster, 0, "verify", ID + "-r2", "--secret-from", file("two"));

            assertThat(output(cluster, 0, "revoke", ID + "-r2", "--yes", "--watch", "0"))
                    .contains("401", "pve1, pve2");
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).doesNotContain(ID);
            output(cluster, 2, "revoke", ID + "-r2", "--yes");
            assertThat(output(cluster, 1, "verify", ID + "-r2", "--secret-from", file("two")))
                    .contains("401");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedPrivilegeTestIsAWarningUnlessItWasInterrupted(boolean isInterrupted) throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            List<String> words = new ArrayList<>(List.of("token"));
            words.addAll(List.of(TokenNodes.create(ID, "--secret-file", file("one"))));
            words.addAll(TokenNodes.with(cluster));
            Invocation run = Program.of(cluster)
                    .intercepting((method, arguments) -> {
                        if (method.equals("execute")
                                && arguments.getFirst() instanceof Command command
                                && command.input().stream()
                                        .anyMatch(part ->
                                                new String(part, StandardCharsets.UTF_8).contains("aliases//"))) {
                            if (isInterrupted) {
                                Thread.currentThread().interrupt();
                            }
                            throw new NodeException(Phase.PROBE, "ended early");
                        }
                        return Optional.empty();
                    })
                    .run(words);
            Thread.interrupted();

            assertThat((run.out() + run.err()).replaceAll("\\s+", " "))
                    .contains(isInterrupted ? "interrupted" : "failed: ended early; test the token with its client");
            assertThat(List.of(
                            run.code() == 0,
                            Files.exists(directory.resolve("one")),
                            cluster.node(1).read("/etc/pve/user.cfg").contains(ID)))
                    .containsOnly(!isInterrupted);
        }
    }

    @Test
    void secretIsDeliveredToCommandOrTerminal() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            String vault = directory.resolve("vault").toString();
            output(
                    cluster,
                    0,
                    TokenNodes.create(
                            ID, "--secret-command", "{ echo \"$HOLDFAST_TOKEN\"; cat; } > '%s'".formatted(vault)));
            assertThat(Files.readAllLines(Path.of(vault))).hasSize(2).first().isEqualTo(ID);

            ByteArrayOutputStream screen = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(screen, true, StandardCharsets.UTF_8);
            List<String> words = new ArrayList<>(List.of("token"));
            words.addAll(List.of(TokenNodes.create(ID + "2")));
            words.addAll(TokenNodes.with(cluster));
            assertThat(Main.run(
                            Program.of(cluster).environment(new Terminal(out, out, true, false, false, true, 100)),
                            words.toArray(String[]::new)))
                    .isZero();
            String shown = screen.toString(StandardCharsets.UTF_8);
            assertThat(shown).containsPattern("(?m)^" + ID + "2=[0-9a-f-]{36}$");
            assertThat(cluster.node(1).read("/etc/pve/priv/token.cfg"))
                    .contains(ID + "2 " + shown.replaceAll("(?s).*" + ID + "2=([0-9a-f-]{36}).*", "$1"));
        }
    }

    @Test
    void failedSecretDeliveryLeavesFilesUnchanged() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            // The first write sorts the file, and later writes keep that order.
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            List<String> before = records(cluster);
            output(cluster, 4, TokenNodes.create(ID + "2", "--secret-command", "cat >/dev/null; exit 3"));
            assertThat(records(cluster)).isEqualTo(before);
            output(cluster, 4, TokenNodes.create(ID + "2", "--secret-file", file("x".repeat(300))));
            assertThat(records(cluster)).isEqualTo(before);
        }
    }

    @Test
    void syslogFailureIsIgnored() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            cluster.node(1).file("/bin/logger", "#!/bin/sh\nexit 1\n");
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            output(cluster, 0, "verify", ID, "--secret-from", file("one"));
        }
    }

    @Test
    void secretPrintedByFailingCommandIsRedacted() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            String leaked = UUID.randomUUID().toString();
            String pveum = cluster.node(1).read("/bin/pveum");
            cluster.node(1)
                    .file(
                            "/bin/pveum",
                            pveum.replaceFirst(
                                    "\n",
                                    "\ncase \"\\$*\" in *'token add'*) echo '{\"value\":\"%s\"}'; exit 7;; esac\n"
                                            .formatted(leaked)));
            assertThat(output(cluster, 4, TokenNodes.create(ID, "--secret-file", file("one"))))
                    .contains("user token add")
                    .doesNotContain(leaked);
            try (Stream<Path> own = Files.walk(directory);
                    Stream<Path> state = Files.walk(Program.of(cluster).state())) {
                for (Path path :
                        Stream.concat(own, state).filter(Files::isRegularFile).toList()) {
                    assertThat(Files.readString(path, StandardCharsets.ISO_8859_1))
                            .doesNotContain(leaked);
                }
            }
        }
    }

    @Test
    void drillReportsEveryMemberAndLeavesNothingBehind() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(3)) {
            assertThat(output(cluster, 0, "drill")).contains("pve1: ", "pve3: ");
            assertThat(records(cluster)).noneMatch(text -> text.contains("holdfast-drill"));
        }
    }

    @Test
    void nothingIsChangedWithoutQuorum() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(3)) {
            cluster.stopCorosync(cluster.node(2), cluster.node(3));
            List<String> before = records(cluster);
            output(cluster, 4, TokenNodes.create(ID, "--secret-file", file("one")));
            output(cluster, 4, "revoke", HealthyAccess.TOKEN, "--yes");
            output(cluster, 4, "rotate", HealthyAccess.TOKEN, "--secret-file", file("one"));
            output(cluster, 4, "drill");
            assertThat(records(cluster)).isEqualTo(before);
            assertThat(directory.resolve("one")).doesNotExist();
            // Read-only commands still work.
            output(cluster, 0, "list");
        }
    }

    @Test
    void clusterWithoutSpareVoteCanStillRevoke() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(3)) {
            cluster.stopCorosync(cluster.node(3));
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            output(cluster, 0, "revoke", ID, "--yes", "--watch", "0");
        }
    }

    @Test
    void expiredSuccessorCannotFinishRotation() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            output(cluster, 0, "rotate", ID, "--secret-file", file("two"));
            output(cluster, 1, "rotate", ID);
            SimulatedNode node = cluster.node(1);
            node.file(
                    "/etc/pve/user.cfg",
                    node.read("/etc/pve/user.cfg").replaceAll("(deploy-r2):\\d+:", "$1:1577836800:"));
            assertThat(output(cluster, 2, "rotate", ID, "--finish")).contains("holdfast token revoke '" + ID + "-r2'");
            assertThat(node.read("/etc/pve/user.cfg")).contains("token:" + ID + ":");
        }
    }

    @Test
    void rotationRequiresLogsOfAllMembers() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            output(cluster, 0, "rotate", ID, "--secret-file", file("two"));
            used(cluster.node(1), ID + "-r2", "198.51.100.7", Instant.now(), "GET /api2/json/nodes", 200);
            used(cluster.node(2), ID, "198.51.100.8", Instant.now().plusSeconds(5), "GET /api2/json/nodes", 200);
            assertThat(output(cluster, 1, "rotate", ID, "-l", "pve1")).contains("pve2");
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).contains("token:" + ID + ":");
            assertThat(output(cluster, 1, "rotate", ID)).contains("198.51.100.8");
        }
    }

    @Test
    void onlyOneClusterIsChangedAtOnce() throws IOException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(2, 1)) {
            for (String[] verb : List.of(
                    TokenNodes.create(ID, "--secret-file", file("one")),
                    new String[] {"revoke", HealthyAccess.TOKEN, "--yes"},
                    new String[] {"rotate", HealthyAccess.TOKEN, "--secret-file", file("one")},
                    new String[] {"diagnose", HealthyAccess.TOKEN},
                    new String[] {"drill"})) {
                assertThat(output(fleet, 2, verb)).contains("practice1", "c2n1", "-l");
            }
            assertThat(output(fleet, 0, "list")).contains("practice1: 1 token", "c2n1", HealthyAccess.TOKEN);
            output(fleet, 0, TokenNodes.create(ID, "--secret-file", file("one"), "-l", "c2n1"));
            assertThat(fleet.node(1).read("/etc/pve/user.cfg")).doesNotContain(ID);
            assertThat(fleet.node(3).read("/etc/pve/user.cfg")).contains("token:" + ID);
        }
    }

    // ------------------------------------------------------------------ read-only commands

    private static JsonNode json(SimulatedCluster cluster, int code, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(List.of("--format", "json"));
        Invocation result = token(cluster, words.toArray(String[]::new));
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        try (InputStream schema =
                Objects.requireNonNull(TokenReport.class.getResourceAsStream(TokenReport.SCHEMA_RESOURCE))) {
            assertThat(SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                            .getSchema(schema)
                            .validate(result.out(), InputFormat.JSON))
                    .extracting(Error::toString)
                    .isEmpty();
        }
        return result.json();
    }

    @Test
    void reportsMatchSchema() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            cluster.share(LargeAccess.at(Instant.now(), 8).files());
            JsonNode list = json(cluster, 0, "list");
            assertThat(list.get("clusters")).hasSize(1);
            assertThat(list.get("clusters").get(0).get("tokens")).hasSize(LargeAccess.TOKENS);

            String id = "svc-01@pve!main";
            Instant at = Instant.parse("2026-10-01T08:00:00Z");
            cluster.node(1).file("/var/log/pveproxy/access.log", "");
            cluster.node(2).file("/var/log/pveproxy/access.log", "");
            used(cluster.node(1), id, "198.51.100.7", at, "GET /api2/json/nodes", 200);
            used(cluster.node(2), id, "198.51.100.8", at.plusSeconds(9), "GET /api2/json/cluster/status", 403);
            cluster.node(2)
                    .file(
                            "/var/log/pve/tasks/index",
                            "UPID:pve2:0000ABCD:00012345:%08X:qmstart:100:%s: %08X OK\n"
                                    .formatted(
                                            at.plusSeconds(5).getEpochSecond(),
                                            id,
                                            at.plusSeconds(6).getEpochSecond()));
            JsonNode events = json(cluster, 0, "trace", id).get("events");
            assertThat(events).hasSize(3);
            assertThat(events.get(0).get("address").asString()).isEqualTo("198.51.100.7");
            assertThat(events.get(1).get("what").asString()).isEqualTo("task qmstart 100");
            assertThat(events.get(1).get("address").isNull()).isTrue();
            assertThat(events.get(2).get("status").asString()).isEqualTo("403");
            assertThat(output(cluster, 0, "trace", id, "--last", "1"))
                    .contains("198.51.100.8", "403")
                    .doesNotContain("qmstart");

            JsonNode steps = json(cluster, 1, "diagnose", "svc-11@pve!secretless", "--path", "/storage/none")
                    .get("steps");
            assertThat(steps).hasSize(9);
            assertThat(steps.get(2).get("because").asString()).contains("token.cfg has no secret for the token");
        }
    }

    @Test
    void listReportsUnreachableClusterSeparately() throws IOException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(1, 1)) {
            fleet.node(2).refuse();
            Invocation result = token(fleet, "list", "--format", "json");
            assertThat(result.code()).isEqualTo(3);
            assertThat(result.json().get("unanswered").get(0).get("node").asString())
                    .isEqualTo("c2n1");
            assertThat(result.json().get("clusters")).hasSize(1);
        }
    }

    @Test
    void diagnoseNamesCaWithoutKeyUsageButFailsOnlyForHungDaemon() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            assertThat(output(cluster, 0, "diagnose", ID)).contains("keyUsage");
            cluster.node(1).file("/state/pvedaemon.hung", "");
            assertThat(output(cluster, 1, "diagnose", ID)).contains("127.0.0.1:85");
        }
    }

    @Test
    void diagnoseIgnoresVerificationRequests() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            // The log contains the request that was meant to be denied, which diagnose must not count as a failure.
            assertThat(cluster.node(1).read("/var/log/pveproxy/access.log")).contains("\" 403 ");
            output(
                    cluster,
                    0,
                    "diagnose",
                    ID,
                    "--privilege",
                    "VM.PowerMgmt",
                    "--path",
                    "/vms/100",
                    "--secret-from",
                    file("one"));
            output(cluster, 0, "diagnose", ID, "--secret-from", file("one"));
            used(cluster.node(1), ID, "198.51.100.7", Instant.now(), "GET /api2/json/cluster/status", 403);
            output(cluster, 1, "diagnose", ID, "--secret-from", file("one"));
        }
    }

    // ------------------------------------------------------------------ usage errors

    static Stream<Arguments> usageErrors() {
        return Stream.of(
                Arguments.of("'ci@pve' is not a valid token ID", TokenNodes.create("ci@pve")),
                Arguments.of("has at least two characters", TokenNodes.create("ci@pve!x")),
                Arguments.of("'@ops' is not a valid token ID", TokenNodes.create("@ops")),
                Arguments.of("'ci!x' is not a valid token ID", new String[] {"revoke", "ci!x", "--yes"}),
                Arguments.of("quoted, because ! is special in the shell", new String[] {"rotate", "ci@pve"}),
                Arguments.of("is not a valid token (such as 'ci@pve!deploy') or user", new String[] {"trace", "@ops"}),
                Arguments.of("--last must be between 1 and 100000, not 0", new String[] {"trace", ID, "--last", "0"}),
                Arguments.of("--format expects console or json, not 'csv'", new String[] {"list", "--format", "csv"}),
                Arguments.of("--format expects console or json, not 'x'", new String[] {"trace", ID, "--format", "x"}),
                Arguments.of(
                        "--format expects console or json, not 'x'", new String[] {"diagnose", ID, "--format", "x"}),
                Arguments.of("--privilege requires --path", new String[] {"diagnose", ID, "--privilege", "VM.Audit"}),
                Arguments.of("the secret is printed only to a terminal", TokenNodes.create(ID)),
                Arguments.of(
                        "--secret-file and --secret-command cannot be combined",
                        TokenNodes.create(ID, "--secret-file", "x", "--secret-command", "cat")),
                Arguments.of(
                        "already exists and will not be overwritten",
                        TokenNodes.create(ID, "--secret-file", "/etc/passwd")),
                Arguments.of("is not a writable directory", TokenNodes.create(ID, "--secret-file", "/nowhere/at/all")),
                Arguments.of("--role and --path must be used together", new String[] {
                    "create", ID, "--role", "PVEVMUser", "--owner", "a", "--purpose", "b", "--secret-file", "x"
                }),
                Arguments.of(
                        "--role cannot be combined with --no-privilege-separation",
                        TokenNodes.create(ID, "--no-privilege-separation")),
                Arguments.of("2001-01-01 is in the past", TokenNodes.create(ID, "--expires", "2001-01-01")),
                Arguments.of("2001-01-01 is in the past", new String[] {"rotate", ID, "--expires", "2001-01-01"}),
                Arguments.of("must be a number of days", TokenNodes.create(ID, "--expires", "soon")),
                Arguments.of("must be a number of days", TokenNodes.create(ID, "--expires", "0")),
                Arguments.of("must be a number of days", TokenNodes.create(ID, "--expires", "2027-02-30")),
                Arguments.of("must be a number of days", TokenNodes.create(ID, "--expires", "-1d")),
                Arguments.of("--owner", new String[] {"create", ID, "--purpose", "b"}),
                Arguments.of("a single line", TokenNodes.create(ID, "--owner", "a\nb")),
                Arguments.of("a single line", TokenNodes.create(ID, "--purpose", " ")),
                Arguments.of("is not a valid role name", TokenNodes.create(ID, "--role", "a b")),
                Arguments.of("--watch expects a duration", new String[] {"revoke", ID, "--watch", "always"}),
                Arguments.of("--of must be a user", new String[] {"drill", "--of", "ops"}),
                Arguments.of("--secret-from", new String[] {"verify", ID}),
                Arguments.of("cannot read /nowhere", new String[] {"verify", ID, "--secret-from", "/nowhere"}),
                Arguments.of(
                        "does not contain a valid token secret",
                        new String[] {"verify", ID, "--secret-from", "/dev/null"}),
                Arguments.of(
                        "does not contain a valid token secret",
                        new String[] {"diagnose", ID, "--secret-from", "/dev/null"}),
                Arguments.of(
                        "does not contain a valid token secret",
                        new String[] {"verify", ID, "--secret-from", "/dev/zero"}),
                Arguments.of("unknown option '--frobnicate'", new String[] {"list", "--frobnicate"}));
    }

    @ParameterizedTest
    @MethodSource("usageErrors")
    void usageErrorIsReportedBeforeAnyConnection(String words, String[] verb) throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            // If an option is repeated, keep only its last value.
            List<String> once = new ArrayList<>(List.of(verb));
            for (String option : List.of("--expires", "--owner", "--purpose")) {
                if (once.indexOf(option) != once.lastIndexOf(option)) {
                    once.remove(once.indexOf(option) + 1);
                    once.remove(once.indexOf(option));
                }
            }
            Invocation result = token(cluster, once.toArray(String[]::new));
            assertThat(result.err()).contains(words);
            assertThat(result.code()).isEqualTo(2);
            assertThat(cluster.node(1).commands()).isEmpty();
            assertThat(Program.of(cluster).state()).doesNotExist();
        }
    }

    @Test
    void subcommandIsRequired() {
        Invocation result = Invocation.of("token");
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("list, create, verify");
    }

    @Test
    void nonInteractiveUseRequiresExplicitOptions() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            assertThat(output(cluster, 2, "revoke", HealthyAccess.TOKEN)).contains("--yes");
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).contains(HealthyAccess.TOKEN);
            output(cluster, 2, "rotate", HealthyAccess.TOKEN);
            output(cluster, 2, "rotate", HealthyAccess.TOKEN, "--finish");
            output(cluster, 2, "rotate", "monitoring@pve!none");
            assertThat(records(cluster)).noneMatch(text -> text.contains("-r2"));
        }
    }

    @Test
    void createAndRotateRespectClusterTokenPolicy() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            String unseparated = "olga.operator@pve!whole";
            output(
                    cluster,
                    0,
                    "create",
                    unseparated,
                    "--no-privilege-separation",
                    "--owner",
                    "ops",
                    "--purpose",
                    "test",
                    "--secret-file",
                    file("whole"));
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            cluster.share(
                    "/etc/pve/datacenter.cfg", "token-policy: max-lifetime=604800,require-privilege-separation=1\n");
            List<String> before = records(cluster);
            assertThat(output(cluster, 4, TokenNodes.create(ID + "2", "--secret-file", file("two"))))
                    .contains("max-lifetime=604800", "--expires");
            assertThat(output(cluster, 4, "rotate", unseparated, "--secret-file", file("two")))
                    .contains("fix --checks access.token-privilege-separation");
            assertThat(records(cluster)).isEqualTo(before);
            assertThat(output(cluster, 0, "rotate", ID, "--secret-file", file("two")))
                    .contains("max-lifetime=604800");
        }
    }

    @Test
    void finishPromptsInATerminalIfTheNewTokenWasNeverUsed() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(cluster, 0, TokenNodes.create(ID, "--secret-file", file("one")));
            output(cluster, 0, "rotate", ID, "--secret-file", file("two"));
            String[] finish = Stream.concat(
                            Stream.of("token", "rotate", ID, "--finish"), TokenNodes.with(cluster).stream())
                    .toArray(String[]::new);

            assertThat(Program.of(cluster).answering(List.of("no"), finish).code())
                    .isEqualTo(1);
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).contains("token:" + ID + ":");
            assertThat(Program.of(cluster).answering(List.of("yes"), finish).code())
                    .isZero();
            assertThat(cluster.node(1).read("/etc/pve/user.cfg")).doesNotContain("token:" + ID + ":");
        }
    }
}
