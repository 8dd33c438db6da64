package holdfast.cli;

import static holdfast.cli.token.TokenNodes.with;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.token.TokenNodes;
import holdfast.lab.access.LargeAccess;
import holdfast.lab.embedded.CertificateAuthority;
import holdfast.lab.embedded.EmbeddedNode;
import holdfast.lab.embedded.EmbeddedNode.Exchange;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No command leaks a node's secrets over the connection or into output, reports or journals. A secret that holdfast
 * creates appears in three places only: the response that returns it, the scripts that verify it, and the sink.
 */
@Tag("integration")
final class SecretsStayTest {

    /** Where Proxmox VE stores secrets, in addition to those of {@link LargeAccess}. */
    private static final Map<String, String> PLANTED = Map.ofEntries(
            Map.entry("/etc/pve/priv/storage/backup.pw", "%s\n"),
            Map.entry("/etc/pve/priv/storage/share.pw", "password=%s\n"),
            Map.entry("/etc/pve/priv/storage/keys.enc", "{\"data\":\"%s\"}\n"),
            Map.entry("/etc/pve/priv/realm/ldap.pw", "%s\n"),
            Map.entry("/etc/pve/priv/authkey.key", "-----BEGIN RSA PRIVATE KEY-----\n%s\n"),
            Map.entry("/etc/pve/priv/pve-root-ca.key", CertificateAuthority.MATCHING_KEY + "%s\n"),
            Map.entry("/etc/pve/priv/notifications.cfg", "smtp: mail\n\tpassword %s\n"),
            Map.entry(
                    "/etc/pve/notifications.cfg",
                    "webhook: chat\n\turl https://chat.example.invalid/%1$s\n\theader name=Key,value=%1$s\n\nmatcher: all\n\ttarget chat\n"),
            Map.entry("/etc/pve/priv/acme/default", "{\"key\":\"%s\"}\n"),
            Map.entry("/etc/pve/local/pve-ssl.key", CertificateAuthority.MATCHING_KEY + "%s\n"),
            Map.entry("/etc/fstab", "curlftpfs#ftp://backup:%s@nas.example.invalid /mnt/ftp fuse nofail 0 0\n"),
            Map.entry("/etc/apt/auth.conf.d/pve.conf", "machine enterprise.proxmox.com login key password %s\n"),
            Map.entry(
                    "/etc/apt/sources.list.d/vendor.list",
                    "deb https://me:%1$s@apt.example.invalid/%1$s/deb any main\n"),
            Map.entry("/etc/corosync/authkey", "%s"),
            Map.entry("/etc/shadow", "root:$y$%s:20000:0:99999:7:::\n"),
            Map.entry("/root/.ssh/id_rsa", "-----BEGIN OPENSSH PRIVATE KEY-----\n%s\n"),
            Map.entry(
                    "/home/ops/.ssh/authorized_keys",
                    "environment=\"KEY=%s\" ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIkS9m7vS1z6XH2pJr8WQeF2mMpf3QyqTGSeGZ7bkJ01 ops\n"),
            // A user typed a password into the user name field.
            Map.entry("/state/journal", """
                    1795390000.1 pve1 pvedaemon[1]: authentication failure; rhost=::ffff:192.0.2.9 user=%1$s@pam msg=no such user ('%1$s@pam')
                    1795390001.1 pve1 sshd[7]: Failed password for invalid user %1$s from 192.0.2.9 port 5 ssh2
                    """));

    private static final String TRIES = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";
    private static final String ROOT_LOGIN = "/etc/ssh/sshd_config.d/00-holdfast-root-login.conf";
    private static final String SCRIPT = "/etc/holdfast/backup.sh";

    /** Lines that an administrator appends to holdfast's files. */
    private static final Map<String, String> ADDED = Map.of(
            TRIES,
            "# the password is %1$s\nSetEnv KEY=%1$s\n",
            ROOT_LOGIN,
            "Match User deploy\n    SetEnv API_KEY=%s\n",
            "/etc/systemd/system/holdfast-backup.service",
            "Environment=RESTIC_PASSWORD=%1$s\nExecStartPost=/usr/bin/report --token \\\n    %1$s --quiet\n",
            SCRIPT,
            "curl https://monitor.example.invalid/%1$s\nPASSWORD=%1$s");

    private static final String ID = "svc-01@pve!fresh";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private SimulatedCluster cluster;

    private final Map<String, Invocation> invocations = new LinkedHashMap<>();

    @BeforeAll
    static void requirePerl() {
        TokenNodes.assumePerl();
    }

    @BeforeEach
    void start() throws IOException {
        cluster = TokenNodes.start(3).share(LargeAccess.at(Instant.now(), 8).files());
        PLANTED.forEach((path, text) -> cluster.share(path, text.formatted(LargeAccess.SECRET)));
        for (SimulatedNode node : cluster.nodes()) {
            // Legacy second-factor seeds, an unknown line, and an extra field.
            node.file("/etc/pve/user.cfg", node.read("/etc/pve/user.cfg") + """
                                    user:olaf.oldkeys@pve:1:0:::::%1$s-keys:
                                    user:otto.overlong@pve:1:0:::::x:%1$s-field:
                                    token:svc-01@pve!main:0:1:ci:%1$s-field:
                                    secret:svc-01@pve!main:%1$s-line:
                                    %1$s-no-line-at-all
                                    """.formatted(LargeAccess.SECRET))
                    .file("/etc/pve/domains.cfg", node.read("/etc/pve/domains.cfg") + """
                                    ldap: staff
                                    \tserver1 ldap.example.invalid
                                    \tbase_dn dc=example
                                    \tbind_dn cn=%1$s-dn
                                    \tpassword %1$s-ldap
                                    \ttfa type=yubico,id=1,key=%1$s-yubico,url=https://%1$s-url/

                                    """.formatted(LargeAccess.SECRET))
                    .file(
                            "/etc/pve/storage.cfg",
                            "dir: local\n\tpath /var/lib/vz\n\ncifs: share\n\tpassword %s-storage\n"
                                    .formatted(LargeAccess.SECRET))
                    .file(
                            "/etc/pve/datacenter.cfg",
                            node.read("/etc/pve/datacenter.cfg")
                                    + "http_proxy: http://me:%s-proxy@proxy.example.invalid\n"
                                            .formatted(LargeAccess.SECRET))
                    .file(
                            "/var/log/pveproxy/access.log",
                            node.read("/var/log/pveproxy/access.log")
                                    + "::ffff:192.0.2.7 - svc-01@pve!main [01/10/2026:10:00:00 +0000] \"GET /api2/json/x?vncticket=%s-query HTTP/1.1\" 200 5\n"
                                            .formatted(LargeAccess.SECRET))
                    .record();
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Invocation run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        if (!words[0].equals("history")) {
            all.addAll(with(cluster));
        }
        Invocation one = Program.in(directory.resolve("state")).run(all);
        invocations.put(invocations.size() + " " + String.join(" ", words), one);
        return one;
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    @Test
    void sshdAndOpensslOutputIsRedacted() {
        SimulatedNode node = cluster.node(1)
                .file(
                        "/etc/ssh/sshd_config",
                        "AuthorizedKeysCommand /usr/bin/ask-ldap -w %s\n".formatted(LargeAccess.SECRET))
                .file("/state/tls-session", """
                        SSL-Session:
                            Session-ID: %1$s
                            Master-Key: %1$s
                            Resumption PSK: %1$s
                            TLS session ticket:
                            0000 - 5c 1e   %1$s
                        """.formatted(LargeAccess.SECRET));

        run("scan", "-l", node.name(), "--checks", "sshd.*,pveproxy.*");

        assertThat(node.exchanges().stream().map(EmbeddedNode.Exchange::printed).collect(Collectors.joining()))
                .contains("/usr/bin/ask-ldap", "TLS session ticket:")
                .doesNotContain(LargeAccess.SECRET);
    }

    /** Lets the node fail the checks that write the files of {@link #ADDED}. */
    private SimulatedNode unhardened() {
        return cluster.node(1)
                .file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n")
                .without("/etc/ssh/sshd_config.d/00-root.conf")
                .without("/var/lib/holdfast-backup/last")
                .without("/etc/systemd/system/timers.target.wants/holdfast-backup.timer");
    }

    /** Runs a fix with a policy that differs for each number. */
    private Invocation fix(int number, String... more) throws IOException {
        Path policy = Files.writeString(directory.resolve("policy.yml"), """
                sshd: { max_auth_tries: %1$d, root_login: 'no', root_login_from: [198.51.100.%1$d] }
                backup: { to: 'ops@nas:/copies', keep: 2%1$d }
                """.formatted(number));
        List<String> words =
                new ArrayList<>(List.of("fix", "-l", cluster.node(1).name(), "--policy", policy.toString()));
        words.addAll(List.of("--checks", "sshd.max-auth-tries,sshd.root-login,backup.cluster-config", "--diff"));
        for (String format : List.of("markdown", "html", "json")) {
            words.addAll(List.of("--report", format + "=" + file(invocations.size() + "." + format)));
        }
        words.addAll(List.of(more));
        return run(words.toArray(String[]::new));
    }

    /** Applies such a fix, and returns the ID of its run. */
    private String applied(int number, String... more) throws IOException {
        Invocation fix = fix(
                number,
                Stream.concat(Stream.of("--yes", "--confirm-timeout", "15"), Stream.of(more))
                        .toArray(String[]::new));
        Matcher id = Pattern.compile("holdfast undo (\\S+)").matcher(fix.out());
        assertThat(id.find()).as(fix.out() + fix.err()).isTrue();
        assertThat(run("history", id.group(1)).code()).isZero();
        assertThat(run("history", id.group(1), "--format", "json").code()).isZero();
        return id.group(1);
    }

    private static void addLines(SimulatedNode node, Collection<String> paths) {
        ADDED.forEach((path, lines) -> {
            if (paths.contains(path)) {
                node.file(path, node.read(path) + lines.formatted(LargeAccess.SECRET));
            }
        });
    }

    private static Map<String, String> editedFiles(SimulatedNode node) {
        return ADDED.keySet().stream().collect(Collectors.toMap(path -> path, node::read));
    }

    private void checkAddedValuesAreHidden() throws IOException {
        checkOutput(List.of(LargeAccess.SECRET));
        checkLocalFiles(List.of(LargeAccess.SECRET));
    }

    @Test
    void valuesOfDiscardedLinesAreHiddenAndAnUndoRestoresThem() throws IOException {
        SimulatedNode node = unhardened();
        String first = applied(2);
        addLines(node, ADDED.keySet());

        assertThat(run("undo", first, "--check").out())
                .contains("been modified", "+Environment=***", "+Match User deploy");
        assertThat(fix(3, "--reconcile", "--check").out()).contains("--overwrite " + SCRIPT);
        Map<String, String> edited = editedFiles(node);

        List<String> overwriting = new ArrayList<>(List.of("--reconcile"));
        ADDED.keySet().forEach(path -> overwriting.add("--overwrite=" + path));
        String discarded = applied(4, overwriting.toArray(String[]::new));
        assertThat(editedFiles(node).values()).noneMatch(text -> text.contains(LargeAccess.SECRET));
        assertThat(run("undo", discarded, "--diff", "--yes", "--confirm-timeout", "15")
                        .out())
                .contains("+Environment=***", "+Match User deploy", "-MaxAuthTries 4");
        // The undo keeps the higher retention.
        edited.replaceAll((_, text) -> text.replace("\nkeep=22\n", "\nkeep=24\n"));
        assertThat(editedFiles(node)).isEqualTo(edited);
        checkAddedValuesAreHidden();
    }

    @Test
    void valuesAreHiddenInFilesThatACheckFileWrites() throws IOException {
        SimulatedNode node = unhardened();
        List<String> paths = List.of("/etc/holdfast-limits.conf", "/etc/limits.conf");
        paths.forEach(path -> node.file(path, "limit=9\npassword=%s\n".formatted(LargeAccess.SECRET)));
        Path checks = Files.createDirectories(directory.resolve("checks"));
        Files.writeString(checks.resolve("limit.yml"), """
                id: site.limit
                title: The limit is set
                severity: low
                why: For a test.
                require:
                  - {file: %1$s, contains: limit=1}
                fix:
                  - {write: %1$s, template: "limit=1\\n"}
                  - {write: %2$s, template: "limit=1\\n"}
                """.formatted(paths.getFirst(), paths.getLast()));

        assertThat(run("fix", "--checks-dir=" + checks, "--checks=site.limit", "--diff", "--yes")
                        .out())
                .contains("+limit=1", "-password=***");
        assertThat(node.read(paths.getFirst())).contains("limit=1", LargeAccess.SECRET);
        checkAddedValuesAreHidden();
    }

    @Test
    void valuesAreHiddenInFilesWithoutARecordAndInRemovedFiles() throws IOException {
        SimulatedNode node = unhardened();
        node.file(TRIES, "MaxAuthTries 2 # %1$s\nSetEnv KEY=%1$s\n".formatted(LargeAccess.SECRET));
        node.file(SCRIPT, "to='ops@nas:/copies'\nkeep=1\nexport PASSWORD=%s\n".formatted(LargeAccess.SECRET));

        assertThat(fix(3, "--reconcile", "--check").out()).contains("SetEnv ***", "-export ***");
        assertThat(fix(10, "--reconcile", "--check", "--overwrite", TRIES).out())
                .contains("-SetEnv ***");
        checkAddedValuesAreHidden();
    }

    @Test
    void valuesOfKeptLinesAreHiddenButAnUntrustedRecordHidesNothingThatItAdds() throws IOException {
        // A simulated node rewrites the PATH of the backup script, which damages the record of such a run.
        String sshdOnly = "--skip-tags=backup";
        SimulatedNode node = unhardened();
        String first = applied(2, sshdOnly);
        addLines(node, List.of(TRIES, ROOT_LOGIN));
        assertThat(run("undo", first, "--check", "--from-nodes").out()).contains("been modified", "+SetEnv ***");
        assertThat(fix(3, sshdOnly, "--reconcile", "--check", "--out", file("plan.json"))
                        .out())
                .contains(
                        "-MaxAuthTries 2",
                        "SetEnv ***",
                        "-Match User root Address 198.51.100.2",
                        "+Match User root Address 198.51.100.3");
        String kept = applied(3, sshdOnly, "--reconcile");
        assertThat(List.of(node.read(TRIES), node.read(ROOT_LOGIN)))
                .allMatch(text -> text.contains(LargeAccess.SECRET));
        assertThat(run("undo", kept, "--check", "--from-nodes").out()).contains("+MaxAuthTries 2", "SetEnv ***");
        checkAddedValuesAreHidden();

        String discarded = applied(4, sshdOnly, "--reconcile", "--overwrite", TRIES);
        checkAddedValuesAreHidden();
        assertThat(run("undo", discarded, "--check", "--from-nodes").out())
                .contains("+SetEnv KEY=" + LargeAccess.SECRET);
    }

    private void everythingThatReads() throws IOException {
        assertThat(run("scan", "-v", "--fail-on", "critical").out()).contains("svc-02@pve!full");
        run("scan", "--checks", "access.*", "--format", "json", "--report", "json=" + file("scan.json"));
        run("quorum", "--plan");
        run("fix", "--check", "--diff");
        run("fix", "--check", "--diff", "--format", "json", "--report", "json=" + file("plan.json"));
        for (String format : List.of("console", "json")) {
            run("access", "can", "svc-01@pve!main", "VM.Audit", "/pool/lab", "--format", format);
        }
        for (String format : List.of("console", "json", "csv", "html")) {
            run("access", "matrix", "--format", format);
            run("access", "matrix", "--effective", "--format", format, "-o", file("matrix." + format));
        }
        assertThat(run("access", "export", "-o", file("access.yml")).code()).isZero();
        run("access", "export", "--format", "json");
        Path list = directory.resolve("access.yml");
        Files.writeString(directory.resolve("other.yml"), Files.readString(list).replace("svc-02@pve", "svc-77@pve"));
        for (String format : List.of("console", "json", "csv")) {
            run("access", "diff", "--policy", list.toString(), "--format", format);
            run("access", "diff", "--policy", file("other.yml"), "--format", format, "-o", file("diff." + format));
        }
        for (String format : List.of("console", "json")) {
            assertThat(run("access", "failures", "--format", format).out()).contains("192.0.2.9");
            assertThat(run("token", "list", "--format", format).out()).contains("svc-01@pve!main");
            assertThat(run("token", "trace", "svc-01@pve!main", "--format", format)
                            .out())
                    .contains("GET /api2/json/x?...");
            run("token", "trace", "root@pam", "--format", format);
            run("token", "diagnose", "svc-01@pve!main", "--path", "/pool/lab", "--format", format);
            run("token", "diagnose", "svc-11@pve!secretless", "--format", format);
        }
    }

    /** Creates and uses tokens, with some failures, and returns the secrets that were created. */
    private List<String> everythingThatChanges() throws IOException {
        List<String> secrets = new ArrayList<>();
        String[] made = TokenNodes.create(ID, "--secret-file", file("sink-1"));
        made[List.of(made).indexOf("PVEVMUser")] = "Operate";
        made[List.of(made).indexOf("/pool/production")] = "/pool/lab";
        assertThat(run(Stream.concat(Stream.of("token"), Stream.of(made)).toArray(String[]::new))
                        .code())
                .isZero();
        secrets.add(Files.readString(directory.resolve("sink-1")).strip());
        String wrong = UUID.randomUUID().toString();
        Files.writeString(directory.resolve("sink-wrong"), wrong);
        secrets.add(wrong);
        for (String sink : List.of("sink-1", "sink-wrong")) {
            run("token", "verify", ID, "--secret-from", file(sink));
            for (String format : List.of("console", "json")) {
                run("token", "diagnose", ID, "--secret-from", file(sink), "--format", format);
            }
        }
        // A failed delivery: the command saves the secret and then fails.
        assertThat(run(
                                "token",
                                "rotate",
                                "svc-03@pve!main",
                                "--secret-command",
                                "cat > '%s'; exit 1".formatted(file("sink-lost")))
                        .code())
                .isEqualTo(4);
        secrets.add(Files.readString(directory.resolve("sink-lost")).strip());
        assertThat(run("token", "rotate", ID, "--secret-file", file("sink-2")).code())
                .isZero();
        secrets.add(Files.readString(directory.resolve("sink-2")).strip());
        assertThat(run("token", "rotate", ID).code()).isEqualTo(1);
        assertThat(run("token", "rotate", ID, "--finish").code()).isZero();
        assertThat(run("token", "revoke", ID + "-r2", "--yes", "--watch", "3s").code())
                .isZero();
        assertThat(run("token", "drill").code()).isZero();
        // The drill does not output its secret, so it appears only in the node's response.
        cluster.nodes().stream()
                .flatMap(node -> node.exchanges().stream())
                .filter(SecretsStayTest::createsToken)
                .forEach(exchange ->
                        secrets.add(exchange.printed().replaceAll("(?s).*\"value\":\"([0-9a-f-]{36})\".*", "$1")));
        assertThat(run(
                                "fix",
                                "--yes",
                                "--confirm-timeout",
                                "15",
                                "--checks",
                                "access.*",
                                "--report",
                                "json=" + file("fix.json"))
                        .out())
                .containsPattern("changed: +cluster practice");
        run("fix", "--yes", "--confirm-timeout", "15", "--checks", "sshd.*,time.*");
        String history = run("history").out();
        run("history", "--format", "json");
        for (String id : history.lines()
                .flatMap(line -> Stream.of(line.strip().split("\\s+")))
                .filter(word -> word.matches("\\d{8}T\\d{6}Z-[0-9a-f]{6}"))
                .toList()) {
            assertThat(run("history", id).code()).isZero();
            run("history", id, "--format", "json");
            run("undo", id, "--yes", "--confirm-timeout", "15");
        }
        return secrets.stream().distinct().toList();
    }

    private static boolean createsToken(Exchange exchange) {
        return exchange.input().contains("pveum user token add ");
    }

    @Test
    void noCommandLeaksSecrets() throws IOException {
        everythingThatReads();
        List<String> made = everythingThatChanges();
        // Ensures that the assertions below are not vacuous.
        assertThat(made).hasSizeGreaterThanOrEqualTo(5).allMatch(secret -> secret.matches("[0-9a-f-]{36}"));
        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.read("/etc/pve/priv/token.cfg")).contains(LargeAccess.SECRET);
            assertThat(node.exchanges()).anyMatch(exchange -> exchange.printed().contains("svc-01@pve!main"));
        });

        List<String> secrets = new ArrayList<>(made);
        secrets.add(LargeAccess.SECRET);
        checkOutput(secrets);
        checkLocalFiles(secrets);
        for (SimulatedNode node : cluster.nodes()) {
            checkNodeFiles(node, made);
            checkTraffic(node, made);
        }
    }

    /** Both streams of every command. */
    private void checkOutput(List<String> secrets) {
        invocations.forEach((command, one) -> {
            for (String secret : secrets) {
                assertThat(one.out()).as("standard output of " + command).doesNotContain(secret);
                assertThat(one.err()).as("standard error of " + command).doesNotContain(secret);
                assertThat(command).doesNotContain(secret);
            }
        });
    }

    /** Checks journals, reports and lists: every file except the sinks. */
    private void checkLocalFiles(List<String> secrets) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(Files::isRegularFile)
                    .filter(file -> !file.getFileName().toString().startsWith("sink-"))
                    .toList();
        }
        assertThat(files).anyMatch(file -> file.startsWith(directory.resolve("state")));
        for (Path file : files) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (String secret : secrets) {
                assertThat(text).as(file.toString()).doesNotContain(secret);
            }
        }
    }

    /** On the node, token secrets exist only where Proxmox VE stores them, and only root can read a fix's backups. */
    private static void checkNodeFiles(SimulatedNode node, List<String> made) {
        node.snapshot().forEach((path, content) -> {
            if (!path.startsWith("/etc/pve/priv/")) {
                for (String secret : made) {
                    assertThat(content).as(node.name() + " " + path).doesNotContain(secret);
                }
            }
            if (path.startsWith("/var/lib/holdfast/") && content.contains(LargeAccess.SECRET)) {
                assertThat(content).as(node.name() + " " + path).startsWith("rw------- ");
            }
        });
    }

    private static List<String> lines(String text, String secret) {
        return text.lines().filter(line -> line.contains(secret)).toList();
    }

    /** Checks everything that was sent over the connections. */
    private static void checkTraffic(SimulatedNode node, List<String> made) {
        for (Exchange exchange : node.exchanges()) {
            for (String text : List.of(exchange.line(), exchange.input(), exchange.printed())) {
                assertThat(lines(text, LargeAccess.SECRET)).as(node.name()).isEmpty();
            }
            for (String secret : made) {
                // The command line is what ps(1) shows on the node.
                assertThat(exchange.line()).doesNotContain(secret);
                if (!createsToken(exchange)) {
                    assertThat(lines(exchange.printed(), secret))
                            .as(exchange.input())
                            .isEmpty();
                }
                if (exchange.input().contains(secret)) {
                    // The secret is in a shell variable, which the built-in printf pipes to openssl.
                    assertThat(lines(exchange.input(), secret))
                            .singleElement()
                            .asString()
                            .startsWith("token='");
                    assertThat(lines(exchange.input(), "$token"))
                            .singleElement()
                            .asString()
                            .startsWith("printf ");
                }
            }
        }
    }
}
