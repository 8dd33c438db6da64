package holdfast.checks.access;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Check;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** Builds the access probe output of a member. The default is a compliant standalone node. */
public final class AccessFixture {

    /** Returns the time this many days after the fixed test time, in seconds since 1970. */
    public static long in(int days) {
        return FakeSource.NOW.getEpochSecond() + days * 86_400L;
    }

    /** Users, a group of administrators who all have TOTP, and a narrowly scoped token. */
    static final String COMPLIANT = """
            user:alice@pve:1:0:::alice@example.org::x:
            token:alice@pve!backup:%d:1:owner=alice purpose=backups created=2026-11-01:
            user:bob@pve:1:0:::bob@example.org::x:
            user:carol@pve:1:0::::::
            user:root@pam:1:0::::::

            group:admins:alice@pve,bob@pve:Administrators:

            pool:prod:Production:100,101:local-zfs:

            role:Restart:VM.Audit,VM.PowerMgmt:

            acl:1:/:@admins:Administrator:
            acl:1:/pool/prod:alice@pve!backup:PVEVMUser:
            acl:1:/pool/prod:carol@pve:PVEVMUser,Restart:
            """.formatted(in(90));

    /** The matching policy. */
    static final String POLICY =
            "access: { administrators: ['@admins'], without_second_factor: [root@pam], unused_days: 5 }";

    /** Three users, one of whom has a token. */
    static final String USERS = """
            user:alice@pve:1:0::::::
            user:bob@pve:1:0::::::
            user:carol@corp:1:0::::::
            token:bob@pve!ci:0:1::
            """;

    static final String ADMINISTRATOR = "acl:1:/:alice@pve:Administrator:\n";

    /** Runs a check on {@link #USERS} plus additional lines of {@code user.cfg}. */
    static CheckBench withUsers(Check<?> check, String lines) {
        return bench(check, with(USERS + lines).source());
    }

    /** Runs a check on the user ci@pve with these tokens. */
    static CheckBench ofCi(Check<?> check, String tokens) {
        return bench(check, with("user:ci@pve:1:0::::::\n" + tokens).secrets("").source());
    }

    /** A user with a password and without a second factor. */
    static AccessFixture alice(String lines) {
        return with("user:alice@pve:1:0::::::\n" + lines).factors("").passwords("alice\n");
    }

    private static final String FACTORS = """
            lock\talice@pve\t0\t0
            factor\talice@pve\ttotp\t1\t1700000000\t1
            factor\talice@pve\trecovery\t1\t1700000000\t9
            lock\tbob@pve\t0\t0
            factor\tbob@pve\ttotp\t1\t1700000000\t1
            """;

    private final Map<String, String> sections = new TreeMap<>();
    private String version = "9.1.1";
    private String users = COMPLIANT;
    private String realms = "";
    private String datacenter = "";
    private String node = "pve1";
    private String members = "{\n\"nodename\": \"pve1\",\n\"version\": 3\n}\n";
    private String conf = absent("corosync.conf");
    private String log = log("alice@pve", "bob@pve", "carol@pve");
    private String certificates = "";
    private Instant now = FakeSource.NOW;
    private ApiUsageHistory memory = ApiUsageHistory.NONE;

    private AccessFixture() {
        sections.put("factors", section("factors", FACTORS));
        sections.put("secrets", section("secrets", "alice@pve!backup\n"));
        sections.put("passwords", section("passwords", "alice\nbob\ncarol\n"));
        guests(100, 101, 102);
        sections.put("storages", section("storages", "local\nlocal-zfs\n"));
        sections.put("backups", section("backups", "local\tdir\n"));
        sections.put("resources", section("resources", "/mapping/usb/key\n/sdn/zones/blue\n"));
        sections.put("strangers", section("strangers", ""));
        tokenPolicy("");
    }

    static AccessFixture compliant() {
        return new AccessFixture();
    }

    /** A freshly installed node. */
    static AccessFixture fresh() {
        return new AccessFixture()
                .users("")
                .factors("")
                .secrets("")
                .passwords("")
                .guests();
    }

    public static AccessFixture with(String userCfg) {
        return new AccessFixture().users(userCfg);
    }

    /** The user.cfg and domains.cfg recorded on a real node: {@code pve8} or {@code pve9}. */
    static AccessFixture genuine(String release) {
        return new AccessFixture()
                .version(release.equals("pve8") ? "8.2.2" : "9.0.5")
                .users(resource("/access/%s/user-cfg.txt".formatted(release)))
                .realms(resource("/access/%s/domains-cfg.txt".formatted(release)))
                .factors("")
                .secrets("alice@pve!ci\nroot@pam!auto\nroot@pam!mon\n")
                .passwords("");
    }

    private static String resource(String path) {
        try (InputStream in = AccessFixture.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalArgumentException("missing resource " + path);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public AccessFixture version(String installed) {
        version = installed;
        return this;
    }

    /** Sets user.cfg. */
    AccessFixture users(String text) {
        users = text;
        return this;
    }

    /** Appends lines to user.cfg. */
    AccessFixture and(String lines) {
        users = users + lines;
        return this;
    }

    /** Sets domains.cfg. */
    public AccessFixture realms(String text) {
        realms = text;
        return this;
    }

    /** Sets the summary of tfa.cfg. */
    AccessFixture factors(String lines) {
        sections.put("factors", section("factors", lines));
        return this;
    }

    public AccessFixture tokenPolicy(String properties) {
        sections.put("token-policy", section("token-policy", properties));
        return this;
    }

    AccessFixture secrets(String lines) {
        sections.put("secrets", section("secrets", lines));
        return this;
    }

    public AccessFixture passwords(String lines) {
        sections.put("passwords", section("passwords", lines));
        return this;
    }

    public AccessFixture guests(int... numbers) {
        StringBuilder ids = new StringBuilder();
        for (int number : numbers) {
            ids.append(ids.isEmpty() ? "" : ",\n")
                    .append("\"%d\": { \"node\": \"pve1\", \"type\": \"qemu\", \"version\": 1 }".formatted(number));
        }
        sections.put("guests", section("guests", "{\n\"version\": 1,\n\"ids\": {\n" + ids + "}\n}\n"));
        return this;
    }

    /** Sets the users of the pam realm that have no Linux account. */
    AccessFixture withoutLinuxAccount(String lines) {
        sections.put("strangers", section("strangers", lines));
        return this;
    }

    AccessFixture withoutLinuxPassword(String lines) {
        sections.put("passwordless", section("passwordless", lines));
        return this;
    }

    AccessFixture storages(String lines) {
        sections.put("storages", section("storages", lines));
        return this;
    }

    /** Sets the backup storages and their types, such as {@code nas nfs}. */
    AccessFixture backups(String lines) {
        sections.put("backups", section("backups", lines.replace(' ', '\t')));
        return this;
    }

    /** Sets the storages of the guests' disks, such as {@code local-zfs 100}. */
    AccessFixture disks(String lines) {
        sections.put("disks", section("disks", lines.replace(' ', '\t')));
        return this;
    }

    /** The {@code webauthn} line of datacenter.cfg. */
    AccessFixture webauthn(String line) {
        datacenter = line;
        return this;
    }

    /** Makes a section unreadable. */
    AccessFixture unread(String section) {
        sections.put(section, section(section, "cat: Input/output error\n", 1));
        return this;
    }

    /** Makes this node the given member of a quorate cluster of the given size. */
    public AccessFixture member(int number, int of) {
        return member(number, of, true);
    }

    AccessFixture member(int number, int of, boolean quorate) {
        node = "pve" + number;
        StringBuilder nodes = new StringBuilder();
        StringBuilder list = new StringBuilder();
        for (int id = 1; id <= of; id++) {
            list.append("%s  \"pve%d\": { \"id\": %d, \"online\": 1, \"ip\": \"192.0.2.1%d\"}"
                    .formatted(id == 1 ? "" : ",\n", id, id, id));
            nodes.append(
                    "  node {\n    name: pve%d\n    nodeid: %d\n    quorum_votes: 1\n    ring0_addr: 192.0.2.1%d\n  }\n"
                            .formatted(id, id, id));
        }
        members =
                "{\n\"nodename\": \"%s\",\n\"version\": 3,\n\"cluster\": { \"name\": \"lab\", \"version\": 3, \"nodes\": %d, \"quorate\": %d },\n\"nodelist\": {\n%s\n  }\n}\n"
                        .formatted(node, of, quorate ? 1 : 0, list);
        conf = section(
                "corosync.conf",
                "nodelist {\n%s}\nquorum {\n  provider: corosync_votequorum\n}\ntotem {\n  cluster_name: lab\n  config_version: 3\n  interface {\n    linknumber: 0\n  }\n  version: 2\n}\n"
                        .formatted(nodes));
        return this;
    }

    /** Sets the summary of the access log. */
    AccessFixture log(String lines) {
        log = lines;
        return this;
    }

    /** Sets the data retained from earlier scans. */
    AccessFixture withHistory(ApiUsageHistory known) {
        memory = known;
        return this;
    }

    AccessFixture certificates(String text) {
        certificates = text;
        return this;
    }

    /** Returns a log that spans ten days, in which these accounts used the API daily from one address. */
    static String log(String... who) {
        StringBuilder lines = new StringBuilder();
        for (int day = 12; day <= 22; day++) {
            lines.append("day\t2026-11-%d\n".formatted(day));
            for (String one : who) {
                lines.append(use(one, "192.0.2.77", day));
            }
        }
        return lines + "end\n";
    }

    /** Returns one line of the log summary. */
    static String use(String who, String address, int day) {
        return "use\t%s\t%s\t2026-11-%02d\t12\t0\n".formatted(who, address, day);
    }

    private static String sha256(String text) {
        try {
            return text.isEmpty()
                    ? "absent"
                    : HexFormat.of()
                            .formatHex(
                                    MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    public FakeSource source() {
        StringBuilder files =
                new StringBuilder(section("version", "libpve-access-control %s installed\n".formatted(version)));
        files.append(users.isEmpty() ? absent("users") : section("users", users));
        files.append(realms.isEmpty() ? absent("realms") : section("realms", realms));
        sections.values().forEach(files::append);
        if (!sections.containsKey("webauthn")) {
            files.append(section("webauthn", datacenter));
        }
        files.append(section(
                "digests",
                "%s  user.cfg\n%s  domains.cfg\n%s  datacenter.cfg\n"
                        .formatted(sha256(users), sha256(realms), sha256(datacenter))));
        files.append(finished());
        return new FakeSource()
                .now(now)
                .remembers(memory)
                .outputs("access.files", files.toString())
                .outputs("access.log", log)
                .outputs("cluster.members", members)
                .outputs("cluster.corosync-conf", conf + section("nodename", node))
                .outputs("proxmox.certificates", certificates);
    }
}
