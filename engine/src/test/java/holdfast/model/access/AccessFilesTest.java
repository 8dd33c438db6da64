package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the probe scripts with the real sh, awk, sed and perl on files in a temporary directory. */
final class AccessFilesTest {

    private static final String SECRET = "PLANTED-SECRET";

    @TempDir
    Path root;

    @BeforeEach
    void createNode() throws IOException {
        write("etc/pve/local", "");
        write("etc/passwd", "root:x:0:0:root:/root:/bin/bash\n");
        write("var/lib/dpkg/status", """
                Package: libpve-apiclient-perl
                Status: install ok installed
                Version: 3.3.2

                Package: libpve-access-control
                Status: install ok installed
                Priority: optional
                Version: 8.2.3
                Description: Proxmox VE access control library

                Package: libpve-cluster-perl
                Status: deinstall ok config-files
                Version: 8.1.0
                """);
        write(
                "etc/pve/.vmlist",
                "{\"version\": 1, \"ids\": {\"100\": { \"node\": \"pve1\", \"type\": \"qemu\", \"version\": 1 }}}");
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    private Output run(Probe<?> probe) throws Exception {
        return run(probe.commands().findFirst().orElseThrow().command());
    }

    private Output run(String command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                "/bin/sh",
                "-c",
                command.replace("/etc/pve", root + "/etc/pve")
                        .replace("/etc/logrotate.d", root + "/etc/logrotate.d")
                        .replace("/etc/passwd", root + "/etc/passwd")
                        .replaceAll("/etc/(shadow|pam\\.d|nsswitch)", root + "$0")
                        .replace("/var/lib/dpkg", root + "/var/lib/dpkg")
                        .replace("/var/log", root + "/var/log"));
        builder.environment().put("PATH", root + "/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        Path out = root.resolve("out");
        Path err = root.resolve("err");
        Process process =
                builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        process.getOutputStream().close();
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        return Output.of(process.exitValue(), Files.readAllBytes(out), Files.readAllBytes(err), false);
    }

    private static FakeSource source(Probe<?> probe, Output output) {
        return new FakeSource().gives(probe.commands().findFirst().orElseThrow().name(), output);
    }

    private static <T> Reading<T> parse(Probe<T> probe, Output output) {
        return probe.read(source(probe, output));
    }

    private static String logCommand() {
        return AccessLog.PROBE.commands().findFirst().orElseThrow().command();
    }

    private <T> T read(Probe<T> probe) throws Exception {
        Output output = run(probe);
        assertThat(output.stdout() + output.stderr()).doesNotContain(SECRET).doesNotContain("JBSWY3DPEHPK3PXP");
        Reading<T> reading = parse(probe, output);
        assertThat(reading).as(output.stdout() + output.stderr()).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<T>) reading).value();
    }

    @Test
    void noSecretLeavesNode() throws Exception {
        write("etc/pve/user.cfg", """
                user:root@pam:1:0:::::x:
                user:old@pve:1:0:::::PLANTED-SECRET:more PLANTED-SECRET:
                   user:odd@pve:1:0::::: PLANTED-SECRET :
                token:root@pam!ci:0:1:owner=ops:PLANTED-SECRET:
                PLANTED-SECRET
                secret:PLANTED-SECRET:
                role:Mine:VM.Audit:PLANTED-SECRET
                """);
        write("etc/pve/domains.cfg", """
                openid: sso
                \tclient-id app
                \tclient-key PLANTED-SECRET
                client-key PLANTED-SECRET
                \tissuer-url https://sso.example.com

                pve: pve
                \ttfa type=yubico,id=1,key=PLANTED-SECRET,url=https://y.example.com
                """);
        write("etc/pve/priv/tfa.cfg", """
                {"users":{"root@pam":{"totp":[{"id":"a","description":"PLANTED-SECRET","created":1700000000,
                "entry":"otpauth://totp/x?secret=PLANTED-SECRET"},{"id":"b","created":"PLANTED-SECRET","enable":false,"entry":{}}],
                "recovery":{"secret":"PLANTED-SECRET","entries":["PLANTED-SECRET",null,"PLANTED-SECRET"],"created":1700000001},
                "totp-locked":true,"tfa-locked-until":1700003600},"PLANTED-SECRET":{},"a b@pve":{}},
                "webauthn":{"x":"PLANTED-SECRET"}}
                """);
        write("etc/pve/priv/token.cfg", """
                root@pam!ci 6f3b2f0e-PLANTED-SECRET
                PLANTED-SECRET
                gone@pve!old PLANTED-SECRET
                broken@pve!x PLANTED-SECRET PLANTED-SECRET
                """);
        write("etc/pve/priv/shadow.cfg", "alice:$5$PLANTED-SECRET:\nPLANTED-SECRET\nbob:\n");
        write("etc/pve/storage.cfg", "nfs-ganesha_x: vault\n\tpath /mnt\n\ncifs: share\n\tpassword PLANTED-SECRET\n");
        write(
                "etc/pve/datacenter.cfg",
                "keyboard: de\nwebauthn: id=example.com,origin=https://pve.example.com,rp=Lab\n");

        AccessFiles files = read(AccessFiles.PROBE);

        assertThat(files.config().users().keySet()).containsExactly("odd@pve", "old@pve", "root@pam");
        assertThat(files.config().user("old@pve").orElseThrow().legacyKeys()).isTrue();
        assertThat(files.config().user("odd@pve").orElseThrow().legacyKeys()).isTrue();
        assertThat(files.config().user("root@pam").orElseThrow().legacyKeys()).isFalse();
        assertThat(files.config().token("root@pam!ci").orElseThrow().note().owner())
                .hasValue("ops");
        assertThat(files.config().dropped())
                .extracting(UserConfig.Dropped::line)
                .containsExactly(5, 6);
        assertThat(files.config().role("Mine").orElseThrow().privileges()).containsExactly("VM.Audit");
        assertThat(files.realm("pve").orElseThrow().requiredFactor()).hasValue("yubico");
        assertThat(files.realm("sso").orElseThrow().option("issuer-url")).hasValue("https://sso.example.com");
        assertThat(files.realm("sso").orElseThrow().option("client-key")).isEmpty();
        assertThat(files.factors())
                .isEqualTo(Reading.known(new SecondFactors(java.util.Map.of(
                        "root@pam",
                        new SecondFactors.OfUser(
                                List.of(
                                        new SecondFactors.Factor("totp", true, 1700000000, 1),
                                        new SecondFactors.Factor("totp", false, 0, 1),
                                        new SecondFactors.Factor("recovery", true, 1700000001, 2)),
                                true,
                                1700003600)))));
        assertThat(files.secrets())
                .isEqualTo(Reading.known(new java.util.TreeSet<>(List.of("gone@pve!old", "root@pam!ci"))));
        assertThat(files.passwords()).isEqualTo(Reading.known(new java.util.TreeSet<>(List.of("alice@pve"))));
        assertThat(files.storages())
                .isEqualTo(Reading.known(new java.util.TreeSet<>(List.of("local", "share", "vault"))));
        assertThat(files.webauthn())
                .isEqualTo(Reading.known(
                        java.util.Map.of("id", "example.com", "origin", "https://pve.example.com", "rp", "Lab")));
        assertThat(files.digests()).containsOnlyKeys("user.cfg", "domains.cfg", "datacenter.cfg");
        assertThat(files.mayHaveGuest(100)).isTrue();
        assertThat(files.mayHaveGuest(101)).isFalse();
    }

    /** One encoding is written by pveum of Proxmox VE 8.4, the other by a realm sync. */
    @Test
    void namesInBothEncodingsRemainDistinct() throws Exception {
        write("bin/getent", "#!/bin/sh\n[ \"$3\" = kim ]  || exit 2\n");
        assertThat(root.resolve("bin/getent").toFile().setExecutable(true)).isTrue();
        Files.write(root.resolve("etc/pve/user.cfg"), """
                user:j\u00f8rn@pve:0:0:J%C3%B8rn:::::
                user:j\u00e6rn@pve:1:0::::::
                token:j\u00e6rn@pve!ci:0:0::
                user:\u00c3\u00a5se@corp:1:0::::::
                user:bj\u00f6rn@pve:1:0::::::
                user:bj\u00c3\u00b6rn@pve:1:0::::::
                user:kim@pam:1:0::::::
                user:lee@pam:1:0::::::
                group:ops:\u00c3\u00a5se@corp,j\u00f8rn@pve::
                acl:1:/:\u00c3\u00a5se@corp:Administrator:
                """.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
        write("etc/pve/priv/tfa.cfg", "{\"users\":{\"j\u00e6rn@pve\":{\"totp\":[{\"entry\":{}}]}}}");
        Files.write(
                root.resolve("etc/pve/priv/shadow.cfg"),
                "j\u00e6rn:$5$x:\n".getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));

        AccessFiles files = read(AccessFiles.PROBE);

        assertThat(files.config().users().keySet())
                .containsExactlyInAnyOrder(
                        "j\u00f8rn@pve",
                        "j\u00e6rn@pve",
                        "\u00e5se@corp",
                        "bj\u00f6rn@pve",
                        "bj\u00c3\u00b6rn@pve",
                        "kim@pam",
                        "lee@pam",
                        "root@pam");
        assertThat(files.config().user("j\u00f8rn@pve").orElseThrow().enabled()).isFalse();
        assertThat(files.config().user("j\u00f8rn@pve").orElseThrow().firstName())
                .isEqualTo("J\u00f8rn");
        assertThat(files.config().token("j\u00e6rn@pve!ci")).isPresent();
        assertThat(files.config().groups().values())
                .singleElement()
                .satisfies(group -> assertThat(group.members()).containsExactly("j\u00f8rn@pve", "\u00e5se@corp"));
        assertThat(new Permissions(files.config()).isAdministrator(Principal.user("\u00e5se@corp")))
                .isTrue();
        assertThat(files.config().nativeNames()).containsExactly(java.util.Map.entry("\u00e5se@", "\u00c3\u00a5se@"));
        assertThat(files.factors()
                        .then(factors ->
                                Reading.known(factors.of("j\u00e6rn@pve").active(true))))
                .isEqualTo(Reading.known(true));
        assertThat(files.passwords()).isEqualTo(Reading.known(new java.util.TreeSet<>(List.of("j\u00e6rn@pve"))));
        assertThat(files.withoutLinuxAccount()).isEqualTo(Reading.known(new java.util.TreeSet<>(List.of("lee@pam"))));
    }

    @Test
    void lockedPasswordCountsOnlyWithPamUnixAlone() throws Exception {
        write("etc/pve/user.cfg", "user:kim@pam:1:0::::::\nuser:lee@pam:1:0::::::\nuser:max@pam:1:0::::::\n");
        write("etc/passwd", "kim:x:1:1:::\nlee:x:2:2:::\nmax:x:3:3:::\n");
        write("etc/shadow", "kim:!:1:\nlee:$y$" + SECRET + ":1:\nmax::1:\n");
        write("etc/pam.d/other", "@include common-auth\n");
        write(
                "etc/pam.d/common-auth",
                "auth [success=1 default=ignore] pam_unix.so nullok\nauth requisite pam_deny.so\nauth required pam_permit.so\n");
        String output = run(AccessFiles.PROBE).stdout();
        assertThat(output).doesNotContain(SECRET);
        assertThat(Sections.parse(output).required("passwordless").strip()).isEqualTo("kim");

        write("etc/pam.d/proxmox-ve-auth", "auth sufficient pam_sss.so\n@include common-auth\n");
        assertThat(Sections.parse(run(AccessFiles.PROBE).stdout()).required("passwordless"))
                .isBlank();
    }

    @Test
    void mappingsAndZonesAreReadAsAclPaths() throws Exception {
        write("etc/pve/mapping/pci.cfg", "gpu\n\tmap id=10de:2204,node=pve1,path=0000:01:00\n\nnic-2\n\tmap x\n");
        write("etc/pve/sdn/zones.cfg", "simple: blue\n\tipam pve\n\nvlan: green\n\tbridge vmbr0\n");
        assertThat(read(AccessFiles.PROBE).resources())
                .isEqualTo(Reading.known(new java.util.TreeSet<>(
                        List.of("/mapping/pci/gpu", "/mapping/pci/nic-2", "/sdn/zones/blue", "/sdn/zones/green"))));
    }

    @Test
    void backupStoragesAreSelectedByContentType() throws Exception {
        write("etc/pve/storage.cfg", """
                dir: local
                \tpath /var/lib/vz
                \tcontent iso,vztmpl

                nfs: nas
                \tpath /mnt/pve/nas
                \tserver 192.0.2.9
                \tcontent images,backup

                nfs: old
                \tcontent backup
                \tdisable

                pbs: vault
                \tdatastore main
                \tpassword PLANTED-SECRET

                lvmthin: local-lvm
                \tvgname pve
                \tcontent rootdir,images
                """);
        assertThat(read(AccessFiles.PROBE).backupStorages())
                .isEqualTo(Reading.known(new java.util.TreeMap<>(java.util.Map.of("nas", "nfs", "vault", "pbs"))));
    }

    /** Proxmox VE defines the storage "local" implicitly. */
    @Test
    void localIsDefaultBackupStorage() throws Exception {
        var local = Reading.known(new java.util.TreeMap<>(java.util.Map.of("local", "dir")));
        assertThat(read(AccessFiles.PROBE).backupStorages()).isEqualTo(local);
        write("etc/pve/storage.cfg", "zfspool: tank\n\tpool tank\n");
        assertThat(read(AccessFiles.PROBE).backupStorages()).isEqualTo(local);
    }

    @Test
    void freshNodeWithoutFilesHasDefaults() throws Exception {
        AccessFiles files = read(AccessFiles.PROBE);
        assertThat(files.config().users().keySet()).containsExactly("root@pam");
        assertThat(files.realms().keySet()).containsExactly("pam", "pve");
        assertThat(files.factors()).isEqualTo(Reading.known(new SecondFactors(java.util.Map.of())));
        assertThat(files.secrets()).isEqualTo(Reading.known(new java.util.TreeSet<>()));
        assertThat(files.digests()).containsEntry("user.cfg", "absent");
    }

    @Test
    void corruptTfaConfigIsUnknownAndNotDisclosed() throws Exception {
        write("etc/pve/priv/tfa.cfg", "{\"users\":{\"root@pam\": PLANTED-SECRET");
        assertThat(read(AccessFiles.PROBE).factors()).isInstanceOf(Reading.Unknown.class);
        write("etc/pve/priv/tfa.cfg", "root@pam:oath:SlBCU1dZM0RQRUhQSzNQWFA=\n");
        assertThat(read(AccessFiles.PROBE).factors())
                .isEqualTo(Reading.known(new SecondFactors(java.util.Map.of(
                        "root@pam",
                        new SecondFactors.OfUser(List.of(new SecondFactors.Factor("totp", true, 0, 1)), false, 0)))));
    }

    @Test
    void unmountedClusterFileSystemIsUnknown() throws Exception {
        Files.delete(root.resolve("etc/pve/local"));
        assertThat(parse(AccessFiles.PROBE, run(AccessFiles.PROBE))).isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void redactionPreservesRecordedFiles() throws Exception {
        String genuine = PermissionsTest.recorded("pve8/user-cfg.txt");
        write("etc/pve/user.cfg", genuine);
        write("etc/pve/domains.cfg", PermissionsTest.recorded("pve8/domains-cfg.txt"));
        AccessFiles files = read(AccessFiles.PROBE);
        assertThat(files.config()).isEqualTo(UserConfig.parse(genuine, Privileges.PVE_8));
        assertThat(files.realm("ldap1").orElseThrow().mode()).isEqualTo("ldap");
    }

    private static final String LOG = "var/log/pveproxy/access.log";

    private static String call(String address, String who, int day, int status) {
        return "%s - %s [%02d/11/2026:08:00:00 +0000] \"GET /api2/json/nodes HTTP/1.1\" %d 586\n"
                .formatted(address, who, day, status);
    }

    private void writeGzip(String file, String text) throws IOException {
        write(file, "");
        try (OutputStream writeGzip = new GZIPOutputStream(Files.newOutputStream(root.resolve(file)))) {
            writeGzip.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static AccessLog.Use use(String who, String address, int day, int calls, int refused) {
        return new AccessLog.Use(who, address, LocalDate.of(2026, 11, day), calls, refused);
    }

    @Test
    void logIsSummarizedByUserAddressAndDay() throws Exception {
        write(
                LOG,
                call("::ffff:172.17.0.5", "svc@pve!restic", 21, 200)
                        + call("::ffff:172.17.0.5", "svc@pve!restic", 21, 403)
                        + call("::ffff:172.17.0.9", "-", 21, 401)
                        + call("2001:db8::1", "root@pam", 22, 200)
                        + "nonsense\n"
                        + call("::ffff:1.2.3.4", "a\tb@pve", 22, 200)
                        + call("::ffff:1.2.3.4", "x@pve", 99, 200));
        writeGzip(LOG + ".2.gz", call("10.0.0.1", "root@pam", 20, 200));
        AccessLog log = read(AccessLog.PROBE);
        assertThat(log.uses())
                .containsExactlyInAnyOrder(
                        use("svc@pve!restic", "172.17.0.5", 21, 2, 0),
                        use("-", "172.17.0.9", 21, 1, 1),
                        use("root@pam", "2001:db8::1", 22, 1, 0),
                        use("root@pam", "10.0.0.1", 20, 1, 0));
        assertThat(log.since()).hasValue(LocalDate.of(2026, 11, 20));
        assertThat(log.lastUse())
                .containsEntry("root@pam", LocalDate.of(2026, 11, 22))
                .containsKey("svc@pve!restic");
    }

    /** logrotate names the files by number or date, and optionally compresses them. */
    @Test
    void everyRotatedFileIsCounted() throws Exception {
        write(LOG, call("10.0.0.1", "a@pve", 22, 200));
        write(LOG + ".1", call("10.0.0.1", "a@pve", 21, 200));
        write(LOG + "-20261120", call("10.0.0.1", "a@pve", 20, 200));
        writeGzip(LOG + "-20261119.gz", call("10.0.0.1", "a@pve", 19, 200));
        assertThat(read(AccessLog.PROBE).uses()).extracting(AccessLog.Use::day).hasSize(4);
    }

    @Test
    void logIsCompleteUntilOldestFileIsRotatedOut() throws Exception {
        write(LOG, "");
        assertThat(read(AccessLog.PROBE).complete()).isFalse();
        write("etc/logrotate.d/pve", "/var/log/pveproxy/access.log {\n        rotate 2\n\tdaily\n}\n");
        write(LOG + ".1", call("10.0.0.1", "a@pve", 21, 200));
        assertThat(read(AccessLog.PROBE).complete()).isTrue();
        writeGzip(LOG + ".2.gz", call("10.0.0.1", "a@pve", 20, 200));
        assertThat(read(AccessLog.PROBE).complete()).isFalse();
    }

    @Test
    void entriesFromWrongClockDoNotExtendCoverage() throws Exception {
        write(
                LOG,
                call("10.0.0.1", "a@pve", 21, 200).replace("/2026:", "/2020:")
                        + call("10.0.0.1", "a@pve", 20, 200)
                        + call("10.0.0.1", "a@pve", 22, 200)
                        + call("10.0.0.1", "a@pve", 22, 200).replace("/2026:", "/2099:"));
        assertThat(read(AccessLog.PROBE).since()).hasValue(LocalDate.of(2026, 11, 20));
    }

    /** Reads the log with a size limit of 300 bytes. */
    private AccessLog limited() throws Exception {
        Output output = run(logCommand().replace("'" + (64 << 20) + "'", "300"));
        return ((Reading.Known<AccessLog>) parse(AccessLog.PROBE, output)).value();
    }

    @Test
    void oversizedLogCoversOnlyNewestEntries() throws Exception {
        write("etc/logrotate.d/pve", "rotate 7\n");
        write(LOG, call("10.0.0.1", "a@pve", 22, 200).repeat(2));
        write(LOG + ".1", call("10.0.0.1", "b@pve", 21, 200).repeat(9));
        writeGzip(LOG + ".2.gz", call("10.0.0.1", "c@pve", 20, 200));
        assertThat(limited().lastUse()).containsOnlyKeys("a@pve", "b@pve");
        assertThat(limited().since()).hasValue(LocalDate.of(2026, 11, 21));
        assertThat(limited().complete()).isFalse();
        write(LOG, call("10.0.0.1", "a@pve", 21, 200).repeat(30) + call("10.0.0.1", "a@pve", 22, 200));
        assertThat(limited().lastUse()).containsOnlyKeys("a@pve");
        assertThat(limited().uses()).contains(use("a@pve", "10.0.0.1", 22, 1, 0));
        assertThat(limited().since()).hasValue(LocalDate.of(2026, 11, 22));
    }

    private static String line(String address, String who, String time, String request) {
        return "::ffff:%s - %s [21/11/2026:%s +0000] \"%s HTTP/1.1\" 200 586\n".formatted(address, who, time, request);
    }

    private static final String TICKET = "POST /api2/json/access/ticket";
    private static final String RESOURCES = "GET /api2/json/cluster/resources";

    @Test
    void scriptLoginIsDistinguishedFromBrowserTicketRenewal() throws Exception {
        StringBuilder log = new StringBuilder();
        for (int hour = 10; hour < 14; hour++) {
            // A browser that has been idle for days, with the page's files in its cache.
            log.append(line("192.0.2.7", "ann@pve", hour + ":00:01", RESOURCES))
                    .append(line("192.0.2.7", "-", hour + ":00:02", TICKET))
                    .append(line("192.0.2.7", "ann@pve", hour + ":00:03", "GET /api2/json/cluster/tasks"))
                    // A script behind the same address, and a token, which needs no login.
                    .append(line("192.0.2.7", "-", hour + ":30:59", TICKET))
                    .append(line("192.0.2.7", "bot@pve", hour + ":31:00", RESOURCES))
                    .append(line("192.0.2.7", "bot@pve", hour + ":31:01", RESOURCES))
                    .append(line("192.0.2.7", "ci@pve!run", hour + ":31:01", RESOURCES));
        }
        // A mistyped password, a login through the login dialog, and a user with an older ticket.
        log.append(line("192.0.2.8", "-", "10:00:00", TICKET).replace(" 200 ", " 401 "))
                .append(line("192.0.2.8", "-", "10:00:09", "POST /api2/extjs/access/ticket"))
                .append(line("192.0.2.8", "eve@pve", "10:00:10", "GET /api2/extjs/version"))
                .append(line("192.0.2.9", "-", "10:00:00", TICKET))
                .append(line("192.0.2.9", "old@pve", "10:20:00", RESOURCES));
        write(LOG, log.toString());
        assertThat(read(AccessLog.PROBE).logins())
                .containsExactly(new AccessLog.Login(
                        "bot@pve",
                        "192.0.2.7",
                        LocalDate.of(2026, 11, 21),
                        4,
                        /* browser= */ false,
                        List.of(
                                LocalTime.of(10, 30),
                                LocalTime.of(11, 30),
                                LocalTime.of(12, 30),
                                LocalTime.of(13, 30))));
    }

    private String count(String before) throws Exception {
        return run("export before='" + before + "'\n" + logCommand()).stdout();
    }

    private void dated(String file, int day) throws IOException {
        Files.setLastModifiedTime(
                root.resolve(file),
                FileTime.from(LocalDate.of(2026, 11, day)
                        .atTime(23, 59)
                        .atZone(ZoneId.systemDefault())
                        .toInstant()));
    }

    /** Holds regardless of how the log grows and is rotated between two counts. */
    @Test
    void incrementalCountMatchesFullCount() throws Exception {
        Random random = new Random(18);
        String known = "";
        StringBuilder today = new StringBuilder();
        String yesterday = "";
        int gone = 0;
        for (int day = 10; day < 16; day++) {
            int clock = 0;
            for (int step = 0; step < 6; step++) {
                for (int i = random.nextInt(12); i > 0; i--) {
                    clock += random.nextInt(2);
                    String address = "192.0.2." + random.nextInt(3);
                    String minute = "09:%02d:00".formatted(clock % 60);
                    boolean login = random.nextInt(3) == 0;
                    today.append(line(
                                    address,
                                    login ? "-" : random.nextBoolean() ? "ann@pve" : "bob@pve",
                                    minute,
                                    login ? TICKET : random.nextInt(12) == 0 ? "GET /api2/extjs/nodes" : RESOURCES)
                            .replace("[21/", "[%02d/".formatted(day)));
                }
                // Written in place, so that it remains the same file.
                Files.createDirectories(root.resolve(LOG).getParent());
                Files.writeString(
                        root.resolve(LOG), today, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING);
                if (random.nextInt(4) == 0) {
                    continue;
                }
                String end = LogCount.end(known);
                String now = count(end);
                gone += now.contains("continued\t") ? 1 : 0;
                known = known.isEmpty() ? now : LogCount.merge(known, now);
                AccessLog all = known(AccessLog.parse(count("")));
                AccessLog both = known(AccessLog.parse(known));
                assertThat(both.uses())
                        .as("day %d, count %d", day, step)
                        .containsExactlyInAnyOrderElementsOf(all.uses());
                assertThat(both.logins()).containsExactlyInAnyOrderElementsOf(all.logins());
                assertThat(both.since()).isEqualTo(all.since());
                assertThat(both.days()).isEqualTo(all.days());
            }
            if (!yesterday.isEmpty()) {
                writeGzip(LOG + "." + (20 - day) + ".gz", yesterday);
                dated(LOG + "." + (20 - day) + ".gz", day - 1);
            }
            Files.move(root.resolve(LOG), root.resolve(LOG + ".1"), StandardCopyOption.REPLACE_EXISTING);
            dated(LOG + ".1", day);
            yesterday = today.toString();
            today.setLength(0);
        }
        assertThat(gone).as("incremental counts").isGreaterThan(15);
    }

    private static AccessLog known(Reading<AccessLog> reading) {
        return ((Reading.Known<AccessLog>) reading).value();
    }

    @Test
    void rewrittenLogIsCountedFromStart() throws Exception {
        write(LOG, call("10.0.0.1", "a@pve", 20, 200).repeat(3));
        String first = count("");
        assertThat(count(LogCount.end(first))).startsWith("continued").doesNotContain("use\t");
        Files.writeString(root.resolve(LOG), call("10.0.0.2", "b@pve", 21, 200).repeat(9));
        String then = count(LogCount.end(first));
        assertThat(LogCount.merge(first, then))
                .isEqualTo(then)
                .contains("b@pve")
                .doesNotContain("a@pve");
    }

    @Test
    void unreadableLogIsUnknown() throws Exception {
        Probe<AccessLog> probe = AccessLog.PROBE;
        assertThat(parse(probe, run(probe))).isInstanceOf(Reading.Unknown.class);
        write("var/log/pveproxy/access.log", "");
        write("var/log/pveproxy/access.log.2.gz", "not packed");
        assertThat(parse(probe, run(probe))).isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void tokenThatOnlyGets403CountsAsUsed() throws Exception {
        write(LOG, call("198.51.100.11", "ci@pve!good", 21, 403));
        assertThat(read(AccessLog.PROBE).lastUse()).containsKey("ci@pve!good");
    }

    @Test
    void logLinesInAnotherFormatAreUnrecognized() throws Exception {
        String known = call("10.0.0.1", "a@pve", 22, 200);
        write(LOG, known + call("-", "-", 22, 500) + "\0\0" + known + "10.0.0.1 - a@pve [22/1");
        assertThat(AccessLog.PROBE.unrecognized(source(AccessLog.PROBE, run(AccessLog.PROBE))))
                .isEmpty();

        write(LOG, known + known.replace("/11/", "/Nov/"));
        assertThat(AccessLog.PROBE.unrecognized(source(AccessLog.PROBE, run(AccessLog.PROBE))))
                .singleElement()
                .asString()
                .contains("not in pveproxy's format");
    }

    @Test
    void unknownTypesOfRealmAndSecondFactorAreUnrecognized() throws Exception {
        write("etc/pve/domains.cfg", "saml: " + SECRET + "\n\tcomment x\n");
        write("etc/pve/priv/tfa.cfg", "{\"users\":{\"a@pve\":{\"passkey\":[{}],\"totp-locked\":true}}}");
        Probe<AccessFiles> probe = ExpectedLines.of(
                ExpectedLines.of(AccessFiles.PROBE, "access.files", AccessFiles.LINES),
                "access.files",
                Map.of("factors", SecondFactors.LINES));
        assertThat(probe.unrecognized(source(probe, run(probe))))
                .containsExactly(
                        "access.files, realms: a realm of an unknown type",
                        "access.files, factors: factor\ta@pve\tunknown-type\t0\t0\t1");
    }

    @Test
    void ownTokenTestsAreNoUse() throws Exception {
        String version = "GET /api2/json/version";
        String status = "GET /api2/json/cluster/status";
        write(
                LOG,
                line("127.0.0.1", "a@pve!tested", "08:00:00", version)
                        + line("127.0.0.1", "a@pve!tested", "08:00:01", status).replace(" 200 ", " 403 ")
                        + line("127.0.0.1", "a@pve!tested", "08:00:01", status + "//")
                        + line("127.0.0.1", "a@pve!local", "08:00:02", status)
                        + line("192.0.2.7", "a@pve!remote", "08:00:03", version));
        AccessLog log = known(AccessLog.parse(count("")));
        assertThat(log.uses()).extracting(AccessLog.Use::who).containsExactlyInAnyOrder("a@pve!local", "a@pve!remote");
    }
}
