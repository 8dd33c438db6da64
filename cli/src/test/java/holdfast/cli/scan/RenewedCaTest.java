package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.CertificateAuthority;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A cluster stays the same when Proxmox VE renews its CA's certificate, and does not when the key changes. */
@Tag("integration")
final class RenewedCaTest {

    private static final String CERTIFICATE = "/etc/pve/pve-root-ca.pem";
    private static final String USERS = "/etc/pve/user.cfg";
    private static final String TOKEN = "idle@pve!unused";
    private static final String LIST = "access.approved-list";
    private static final String CHECKS = "--checks=certificate.expiry,config.drift,access.unused-tokens," + LIST;

    @TempDir
    private Path directory;

    private SimulatedCluster cluster;
    private Path history;
    private Path policy;

    @BeforeEach
    void start() throws IOException {
        TokenNodes.assumePerl();
        cluster = TokenNodes.start(2);
        history = directory.resolve("history.db");
        policy = Files.writeString(directory.resolve("policy.yml"), "profile: baseline\n");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Invocation run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(TokenNodes.with(cluster));
        all.addAll(List.of("--policy", policy.toString()));
        return Program.in(directory).run(all);
    }

    private Invocation scan(String... more) {
        List<String> words = new ArrayList<>(List.of("scan", "--format=json"));
        words.addAll(List.of(more));
        return run(words.toArray(String[]::new));
    }

    private Invocation storedScan(String... more) {
        List<String> words = new ArrayList<>(List.of(CHECKS, "--store=" + history));
        words.addAll(List.of(more));
        return scan(words.toArray(String[]::new));
    }

    private void approve() {
        Invocation approval = Program.in(directory).run("approve", "last", "--why=test", "--store=" + history);
        assertThat(approval.code()).as(approval.err()).isZero();
    }

    private static String result(Invocation scan, String check) {
        for (JsonNode finding : scan.json().at("/clusters/0/findings")) {
            if (finding.get("check").asString().equals(check)) {
                return finding.get("status").asString() + ": "
                        + finding.get("message").asString();
            }
        }
        throw new AssertionError(check + " has no result");
    }

    /** Approves the present access in a list that names the certificate. Returns the SHA-256 of that certificate. */
    private String listByCertificate() throws IOException {
        String id = scan("--checks=cluster.quorum", "--store=none")
                .json()
                .at("/clusters/0/id")
                .asString();
        Files.writeString(
                policy, run("access", "export").out().replace("cluster: practice", "cluster: '%s'".formatted(id)));
        return id;
    }

    private void renew(int... usages) throws IOException {
        List<Extension> extensions = new ArrayList<>();
        for (int usage : usages) {
            extensions.add(Extension.create(Extension.keyUsage, true, new KeyUsage(usage)));
        }
        cluster.share(CERTIFICATE, cluster.authority().renew(extensions.toArray(Extension[]::new)));
    }

    private void replaceCertificate() {
        cluster.share(CERTIFICATE, new CertificateAuthority("practice").pem());
    }

    private void addUser() {
        cluster.share(USERS, cluster.node(1).read(USERS) + "user:eve@pve:1:0::::::\n");
    }

    private void addToken() {
        String secrets = "/etc/pve/priv/token.cfg";
        cluster.share(
                USERS, cluster.node(1).read(USERS) + "user:idle@pve:1:0::::::\ntoken:%s:0:1::\n".formatted(TOKEN));
        cluster.share(secrets, cluster.node(1).read(secrets) + TOKEN + " 11111111-2222-3333-4444-555555555555\n");
    }

    private void execute(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + history);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Removes what schema 8 has not recorded. */
    private void downgradeHistory() throws SQLException {
        execute(
                "DROP TABLE host_authority",
                "DELETE FROM holdfast_schema WHERE version = 9",
                "DELETE FROM config_item WHERE item = '%s'".formatted(CERTIFICATE));
    }

    @Test
    void approvalUsageAndListOfAnEarlierHistoryContinue() throws Exception {
        addToken();
        String id = listByCertificate();
        storedScan("--notify=command=cat >/dev/null");
        approve();
        execute("UPDATE api_use SET first_day = first_day - 30 WHERE name = ''");
        String usage = result(storedScan("--notify=command=cat >/dev/null"), "access.unused-tokens");
        downgradeHistory();

        renew(KeyUsage.keyCertSign | KeyUsage.cRLSign);
        Invocation renewed = storedScan("--since=approved", "--notify=command=cat >/dev/null");
        assertThat(result(renewed, "config.drift")).startsWith("pass");
        assertThat(result(renewed, LIST)).startsWith("pass");
        assertThat(result(renewed, "access.unused-tokens")).isEqualTo(usage).containsPattern("day 3\\d of");
        assertThat(renewed.json().at("/clusters/0/earlierIds/0").asString()).isEqualTo(id);
        assertThat(renewed.json().at("/drift/differences")).isEmpty();
        assertThat(renewed.err()).contains("no new events");

        renew();
        String listed = cluster.node(1).read(USERS);
        addUser();
        Invocation later = storedScan();
        assertThat(result(later, LIST)).startsWith("fail").contains("eve@pve");
        assertThat(result(later, "access.unused-tokens")).isEqualTo(usage);

        cluster.share(USERS, listed + "acl:1:/vms/100:idle@pve:PVEVMAdmin:\n");
        Invocation fix = run("fix", "--yes", "--checks=" + LIST, "--store=" + history);
        assertThat(fix.code()).as(fix.out() + fix.err()).isZero();
        assertThat(cluster.node(1).read(USERS)).doesNotContain("/vms/100:idle@pve");
    }

    @Test
    void baselineFileOfVersion1ContinuesWithoutAHistory() throws IOException {
        String id = listByCertificate();
        Path baseline = directory.resolve("baseline.yml");
        Path proposal = directory.resolve("proposal.yml");
        scan(CHECKS, "--store=none", "--propose-baseline=" + baseline);
        String approved = Files.readString(baseline)
                .replaceAll("(?m)^.?item practice %s.*\\n(?: .*\\n)*".formatted(CERTIFICATE), "")
                .replaceAll("ca-key:\\p{XDigit}{64}", id);
        Files.writeString(baseline, approved.replace("format: 2", "format: 1"));
        String[] nightly = {
            CHECKS, "--store=none", "--since=approved", "--baseline=" + baseline, "--propose-baseline=" + proposal
        };

        renew(KeyUsage.keyCertSign | KeyUsage.digitalSignature);
        assertThat(result(scan(nightly), "config.drift")).startsWith("fail").contains("other constraints");
        renew(KeyUsage.keyCertSign | KeyUsage.cRLSign);
        Invocation partial =
                scan("--checks=access.unused-tokens", "--store=none", "--since=approved", "--baseline=" + baseline);
        assertThat(partial.json().at("/drift/differences")).isEmpty();
        Invocation renewed = scan(nightly);
        assertThat(result(renewed, "config.drift")).startsWith("pass");
        assertThat(renewed.json().at("/drift/differences")).isEmpty();
        assertThat(proposal).content().contains("key: " + id, "id: ca-key:", "key ca-key:");

        addUser();
        assertThat(result(scan("--checks=" + LIST, "--store=none", "--baseline=" + baseline), LIST))
                .startsWith("fail");
        scan(nightly);
        Files.writeString(baseline, Files.readString(proposal));
        assertThat(result(scan(nightly), LIST)).startsWith("fail");
    }

    /** The private key that the digests depend on is unchanged, but the certificate has another one. */
    @Test
    void equalDigestsProveNothingAboutACertificateOfAnotherKey() throws SQLException {
        cluster.share("/etc/pve/priv/pve-root-ca.key", CertificateAuthority.OTHER_KEY);
        storedScan();
        approve();
        downgradeHistory();
        replaceCertificate();

        assertThat(result(storedScan(), "config.drift")).startsWith("fail: the Proxmox VE CA changed");
    }

    @Test
    void addedKeyUsageIsNoDriftButAWiderOneIs() throws IOException, SQLException {
        storedScan();
        approve();
        renew(KeyUsage.keyCertSign);
        assertThat(result(storedScan(), "config.drift")).startsWith("pass");
        approve();
        downgradeHistory();
        storedScan();

        renew(KeyUsage.keyCertSign | KeyUsage.cRLSign);
        assertThat(result(storedScan(), "config.drift")).startsWith("fail").contains("other constraints");
        renew();
        String console = run("scan", CHECKS, "--store=" + history).out();
        assertThat(console).contains("other constraints").doesNotContain("--checks config.drift");
        assertThat(console.split("show the diff:", -1)[1].strip().lines().findFirst())
                .get()
                .asString()
                .contains(LIST)
                .endsWith(" -v");
    }

    @Test
    void newKeyKeepsTheEndedAccessAndLeavesTheListUnknownUntilItsLineIsChanged() throws IOException {
        String id = listByCertificate();
        String opensslFormat = HexFormat.ofDelimiter(":")
                .withUpperCase()
                .formatHex(HexFormat.of().parseHex(id));
        Files.writeString(policy, Files.readString(policy).replace(id, opensslFormat) + "    - users: []\n");
        addToken();
        String backup = cluster.node(1).read(USERS);
        Invocation revocation = run("token", "revoke", TOKEN, "--yes", "--watch=0", "--store=" + history);
        assertThat(revocation.code()).as(revocation.out() + revocation.err()).isZero();
        storedScan();
        approve();

        replaceCertificate();
        cluster.share(USERS, backup);
        Invocation replaced = storedScan();
        assertThat(result(replaced, "config.drift")).contains(TOKEN + " is back", "the Proxmox VE CA changed");
        assertThat(replaced.out()).contains("if no administrator has installed this CA, replace the CA on one member");
        assertThat(result(replaced, LIST)).startsWith("unknown");
        assertThat(run("fix", "--yes", "--checks=" + LIST, "--store=" + history, "--series=other")
                        .code())
                .isEqualTo(3);
        assertThat(run("access", "diff").code()).isEqualTo(3);
        assertThat(cluster.node(1).read(USERS)).isEqualTo(backup);

        String line = result(replaced, LIST).replaceFirst(".* to '(cluster: \\S+)'.*", "$1");
        Files.writeString(policy, Files.readString(policy).replaceFirst("cluster: .*", line));
        assertThat(result(storedScan(), LIST)).startsWith("fail").contains("idle@pve");
    }

    @Test
    void listOfAnotherClusterIsQuietOnceThatClusterIsKnown() throws IOException {
        cluster.close();
        cluster = SimulatedCluster.fleet(2, 2);
        String other = scan("--checks=cluster.quorum", "--store=none")
                .json()
                .at("/clusters/1/caKey")
                .asString();
        Files.writeString(policy, "access: { lists: [{ cluster: '%s' }] }\n".formatted(other));

        assertThat(result(storedScan("--limit=c1n*"), LIST)).startsWith("unknown");
        assertThat(result(storedScan(), LIST)).startsWith("skip");
        assertThat(result(storedScan("--limit=c1n*"), LIST)).startsWith("skip");
    }
}
