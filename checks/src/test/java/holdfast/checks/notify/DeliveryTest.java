package holdfast.checks.notify;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.Policies;
import holdfast.testkit.CheckBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeliveryTest {

    private static final String CONFIG = "/etc/pve/notifications.cfg";
    private static final String PRIVATE = "/etc/pve/priv/notifications.cfg";
    private static final String SENDER = "/usr/share/perl5/PVE/Notify.pm";
    private static final String API = "/usr/share/perl5/PVE/API2/Cluster/Notifications.pm";
    private static final String QUEUE = "/var/lib/pve-manager/notifications/queue/";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path root;

    @SuppressWarnings("NullAway.Init")
    private ScriptNode node;

    @BeforeEach
    void install() throws IOException {
        node = new ScriptNode(root)
                .moving("var|proc|usr")
                .program("sendmail", "exit 1")
                .program("postfix", "exit 1")
                .program("journalctl", "")
                .file("/var/spool/postfix/pid/master.pid", "     77\n")
                .file("/proc/77/comm", "master\n")
                .file("/etc/pve/user.cfg", "user:root@pam:1:0:::SECRET@example.com:::\n");
        Files.createSymbolicLink(root.resolve("etc/pve/local"), Path.of("nodes/pve1"));
        installRelease("Proxmox::RS::Notify", "$config->send();");
        node.file(API, "'match-severity' => {},\nexpression => {},\n");
    }

    /** Installs the module that sends notifications, and a parser that accepts every file. */
    private void installRelease(String parser, String sending) {
        node.file(SENDER, "%s->parse_config($config, $priv_config);\n%s\n".formatted(parser, sending))
                .file(
                        moduleFile(parser),
                        "package %s; sub parse_config { bless [] } sub get_matchers { [] } 1;".formatted(parser));
    }

    private static String moduleFile(String module) {
        return "/usr/share/perl5/%s.pm".formatted(module.replace("::", "/"));
    }

    private void installWorker() {
        installRelease("PVE::RS::Notify", "PVE::RS::Notify::enqueue($severity);");
        node.file(QUEUE + ".lock", "");
        workerIs("loaded", "active");
    }

    private void workerIs(String load, String state) {
        node.program("systemctl", "echo LoadState=%s; echo ActiveState=%s".formatted(load, state));
    }

    private CheckBench bench() {
        return CheckBench.bench(
                new Delivery(),
                node.read(new Delivery().probe(Policies.builtIn().base())));
    }

    /** The first records of a queue file of Postfix 3.7. */
    private void queue(String path, long age) {
        node.file(
                "/var/spool/postfix/" + path,
                "C_            412             192               1               0             412               0T\u0011%d 482915A\u0016create_time SECRET"
                        .formatted(Instant.now().getEpochSecond() - age));
    }

    @Test
    void builtInTargetNeedsAnAddressAndPostfix() {
        bench().passes("errors are sent to mail-to-root");
        node.file("/var/spool/postfix/pid/master.pid", "78\n");
        bench().fails("needs Postfix, which is not running");
        node.file("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
        bench().fails("mail-to-root has no recipient").offersNoFix();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "disable true>false",
                "match-severity info,notice>false",
                "match-severity warning,error>true",
                "invert-match true>true",
                "invert-match 1;match-severity info>true",
                "mode any;match-severity error;match-field exact:type=vzdump>true",
                "match-field exact:type=package-updates>false",
                "match-field exact:type=vzdump, fencing,replication>true",
                "match-field regex:type=^(vz|fen|rep)>true",
                "match-field exact:type=system-mail;invert-match 1>true",
                "match-field exact:type=fencing;match-field exact:type=vzdump>false",
                "match-field exact:hostname=pve1>true",
                "match-field exact:hostname=pve2>false",
                "match-calendar mon..sun 00:00-23:59>true"
            })
    void matcherMustRouteErrors(String rules, boolean routes) {
        node.file(CONFIG, "matcher: default-matcher\n\ttarget mail-to-root\n\t" + rules.replace(";", "\n\t") + "\n");
        if (routes) {
            bench().passes();
        } else {
            bench().fails("no enabled matcher");
        }
    }

    private void matcher(String rules) {
        node.file(CONFIG, "matcher: default-matcher\n\ttarget mail-to-root\n\t" + rules + "\n");
    }

    @Test
    void eachTypeOfErrorNeedsARoute() {
        matcher("match-field exact:type=vzdump");
        bench().fails("fencing errors reach no working target; replication errors reach no working target");
    }

    @Test
    void eachJobNeedsARoute() {
        matcher("match-field exact:job-id=100-0\n\tinvert-match 1");
        bench().passes();
        node.file("/etc/pve/replication.cfg", "local: 100-0\n\ttarget pve2\n\nlocal: 101-0\n\ttarget pve2\n");
        bench().fails("errors of the replication job 100-0 reach no");
    }

    @Test
    void calendarsMustCoverTheWeek() {
        String workday = "match-calendar mon..fri 9-17:30";
        matcher(workday);
        bench().fails("fencing errors reach no working target at some times");
        matcher(workday + "\n\nmatcher: night\n\ttarget mail-to-root\n\tinvert-match 1\n\t" + workday);
        bench().passes();
    }

    @Test
    void errorThatDependsOnAnUnrecognizedRuleIsUnknown() {
        matcher("match-field regex:type=(");
        bench().isUnknown("default-matcher, which has a rule that holdfast cannot evaluate");
    }

    /** The expressions have the form in which proxmox-notify stores the rules of the web interface. */
    @ParameterizedTest
    @CsvSource(delimiter = '>', textBlock = """
            true  > {"constant":true}
            false > {"constant":false}
            true  > {"all-of":[{"match":{"type":"severity","severities":["error"]}}]}
            false > {"match":{"type":"severity","severities":["info","unknown"]}}
            true  > {"all-of":[{"match":{"type":"severity","severities":["info","notice","warning","error"]}},{"not":{"match":{"type":"field","field":"type","values":["system-mail"]}}}]}
            true  > {"match":{"type":"field","field":"type","values":["vzdump","fencing","replication"]}}
            false > {"match":{"type":"field","field":"type","values":["vzdump,fencing,replication"]}}
            true  > {"match":{"type":"field","field":"hostname","regex":"(?i)^PVE\\\\d{1,2}$"}}
            true  > {"not":{"match":{"type":"field","field":"missing","regex":".*"}}}
            true  > {"match":{"type":"field","field":"hostname","values":["SECRET\\"]}}","pve1"]}}
            true  > {"match":{"type":"calendar","schedule":"00:00-23:59"}}
            false > {"all-of":[{"constant":true},{"constant":false}]}
            true  > {"any-of":[{"constant":false},{"constant":true},{"constant":true}]}
            true  > {"not":{"any-of":[{"constant":false}]}}
            true  > {"one-of":[{"constant":false},{"constant":true}]}
            false > {"one-of":[{"constant":true},{"constant":true},{"constant":true}]}
            """)
    void expressionMustRouteErrors(boolean routes, String expression) throws IOException {
        matcher("expression " + expression);
        if (routes) {
            bench().passes();
        } else {
            bench().fails("no enabled matcher");
        }
        assertThat(Files.readString(root.resolve("out"))).doesNotContain("SECRET");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', textBlock = """
            ''
            {"constant":true}SECRET
            {"constant": true}
            {"all-of":[]}
            {"all-of":[{"constant":true}}
            {"none-of":[{"constant":false}]}
            {"not":{"constant":false},{"constant":false}}
            {"any-of":[{"constant":true},{"match":{"type":"SECRET"}}]}
            {"match":{"type":"severity","severities":["error","fatal"]}}
            {"match":{"type":"field","field":"type","regex":".","values":["vzdump"]}}
            {"not":{"match":{"type":"field","field":"type","regex":"(SECRET"}}}
            {"match":{"type":"field","field":"type","regex":"^(?!SECRET)"}}
            {"match":{"type":"field","field":"type","regex":"[a-z&&0-9]"}}
            {"not":{"match":{"type":"field","field":"hostname","regex":"\\\\<pve"}}}
            {"not":{"match":{"type":"calendar","schedule":"22-6"}}}
            """)
    void unrecognizedExpressionIsUnknown(String expression) throws IOException {
        matcher("expression " + expression);
        bench().isUnknown("default-matcher, which has a rule that holdfast cannot evaluate");
        assertThat(Files.readString(root.resolve("out")) + Files.readString(root.resolve("err")))
                .doesNotContain("SECRET");
    }

    @Test
    void advisedMatcherResolvesAnUnknownResult() {
        matcher("expression {}");
        bench().isUnknown("--name all-errors --match-severity error --target");
        matcher("expression {}\n\nmatcher: all-errors\n\tmatch-severity error\n\ttarget mail-to-root");
        bench().passes();
    }

    @Test
    void calendarsInExpressionsMustCoverTheWeek() {
        String workday = "{\"match\":{\"type\":\"calendar\",\"schedule\":\"mon,tue,wed,thu,fri 09:00-17:00\"}}";
        matcher("expression {\"not\":%s}".formatted(workday));
        bench().fails("fencing errors reach no working target at some times");
        matcher("expression {\"one-of\":[%s,{\"not\":%s}]}".formatted(workday, workday));
        bench().passes();
    }

    @Test
    void expressionOverridesOtherRules() {
        matcher("expression {\"constant\":true}\n\tmatch-severity info");
        bench().passes();
        matcher("expression {\"constant\":false}\n\tinvert-match true");
        bench().fails("no enabled matcher");
    }

    @Test
    void expressionOnAnOlderNodeIsUnknown() {
        node.file(API, "'match-severity' => {},\n");
        bench().passes();
        node.file(CONFIG, "matcher: other\n\texpression {\"constant\":true}\n");
        bench().isUnknown("upgrade the node");
        node.file(API, "'match-severity' => {},\nexpression => {},\n");
        bench().passes();
    }

    @Test
    void installedWorkerMustRun() {
        workerIs("not-found", "inactive");
        bench().passes();
        installWorker();
        workerIs("not-found", "inactive");
        bench().isUnknown("pve-notify-worker.service, which is missing");
        workerIs("loaded", "inactive");
        bench().fails("pve-notify-worker.service is not running").advising("systemctl enable --now");
        workerIs("loaded", "active");
        bench().passes();
        workerIs("loaded", "activating");
        bench().isUnknown("is activating: journalctl");
        node.program("systemctl", "echo Failed to connect to bus; exit 1");
        bench().isUnknown("Failed to connect to bus");
    }

    @Test
    void backupJobWithLegacyMailBypassesTheMatchers() throws IOException {
        String job = "vzdump: nightly\n\tall 1\n";
        node.file(CONFIG, "gotify: phone\n\nmatcher: default-matcher\n\ttarget phone\n")
                .file(PRIVATE, "gotify: phone\n\ttoken SECRET\n")
                .file("/etc/pve/jobs.cfg", job + "\tnotification-mode legacy-sendmail\n");
        bench().fails("backup job nightly bypass the matchers, and the legacy mail has no recipient");
        node.file("/etc/pve/jobs.cfg", job).file("/etc/vzdump.conf", "mailto: SECRET@example.com\n");
        bench().passes();
        node.file("/var/spool/postfix/pid/master.pid", "78\n");
        bench().fails("the legacy mail needs Postfix");
        assertThat(Files.readString(root.resolve("out"))).doesNotContain("SECRET");
        node.file("/etc/pve/jobs.cfg", job + "\tnotification-mode notification-system\n");
        bench().passes();
    }

    @Test
    void anotherTargetReplacesADisabledOneAndItsSecretsStay() throws IOException {
        String disabled = "sendmail: mail-to-root\n\tdisable true\n\tmailto-user root@pam\n\n";
        node.file(CONFIG, disabled);
        bench().fails("mail-to-root is disabled");
        node.file(CONFIG, disabled + """
                webhook: chat
                \turl https://chat.example.com/SECRET
                \theader name=Authorization,value=SECRET
                \tcomment SECRET

                matcher: all
                \ttarget chat
                """);
        bench().fails("chat has no section in");
        node.file(PRIVATE, "webhook: chat\n\tsecret SECRET\n");
        bench().passes("errors are sent to chat");
        assertThat(Files.readString(root.resolve("out"))).doesNotContain("SECRET");
    }

    @Test
    void invalidLineIsUnknown() throws IOException {
        node.file(CONFIG, "SECRET\n");
        bench().doesNotRecognize("line 1 of notifications.cfg is invalid");
        assertThat(Files.readString(root.resolve("out"))).doesNotContain("SECRET");
    }

    @Test
    void onlyOldMailIsStuck() {
        queue("deferred/A/A1", 600);
        bench().passes("no mail is stuck");
        queue("deferred/B/B1", 4000);
        bench().fails("1 message has been in the mail queue");
    }

    @Test
    void unmountedClusterFileSystemIsUnknown() throws IOException {
        Files.delete(root.resolve("etc/pve/local"));
        bench().isUnknown("/etc/pve is not mounted");
    }

    @Test
    void stoppedWorkerDoesNotHideMissingRecipient() {
        installWorker();
        workerIs("loaded", "inactive");
        node.file("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n");
        bench().fails("pve-notify-worker.service is not running")
                .showing("further fault")
                .showing("has no recipient");
    }

    /** The stand-in has the messages of proxmox-notify. */
    @ParameterizedTest
    @CsvSource({"Proxmox::RS::Notify", "PVE::RS::Notify"})
    void fileThatProxmoxRejectsFails(String parser) throws IOException {
        String module = moduleFile(parser);
        installRelease(parser, "");
        node.file(module, "package " + parser + ";" + """
                sub parse_config { die qq(parsing "SECRET" failed: line 1 - syntax error) if grep { /^#/ } @_; bless [$_[1]] }
                sub get_matchers { die {message => "invalid severity SECRET"} if $_[0][0] =~ /critical/; [] }
                1;
                """);
        matcher("match-severity error");
        bench().passes();
        node.file(PRIVATE, "# SECRET\n");
        bench().fails("priv/notifications.cfg:1, so");
        assertThat(Files.readString(root.resolve("out")) + Files.readString(root.resolve("err")))
                .doesNotContain("SECRET");
        matcher("match-severity error,critical");
        bench().fails("rejects /etc/pve/notifications.cfg, so");
        node.file(module, "die;");
        bench().isUnknown("parser could not be run");
    }

    /** Logs the deliveries of Postfix, the newest first. */
    private void logged(String... lines) {
        node.file("/mail.log", String.join("\n", lines) + "\n").program("journalctl", "cat @ROOT@/mail.log");
    }

    private static String delivery(String to, String code, String status) {
        return "4F2A1: %s, relay=mx[192.0.2.25]:25, delay=0.1, delays=0/0/0/0, dsn=%s, status=%s (SECRET)"
                .formatted(to, code, status);
    }

    @Test
    void bounceFailsUntilALaterMailIsDelivered() {
        String bounced = delivery("to=<secret@example.com>", "5.7.1", "bounced");
        logged(delivery("to=<root@pve1.example.com>, orig_to=<root>", "2.0.0", "sent"), bounced);
        bench().fails("a recipient of the target mail-to-root bounced with status 5.7.1")
                .advising("pvesh create /cluster/notifications/targets/mail-to-root/test");
        assertThat(root.resolve("out")).content().doesNotContainIgnoringCase("SECRET");

        logged(delivery("to=<secret@example.com>", "2.0.0", "sent"), bounced);
        bench().passes();
        logged(delivery("to=<other@example.com>", "5.1.1", "bounced"));
        bench().passes();
        node.program("journalctl", "echo Failed to open files >&2; exit 1");
        bench().isUnknown("the log of Postfix could not be read");
    }

    @Test
    void expiredOrRewrittenMailCountsAsBounced() {
        String deferred = delivery("to=<ops@example.org>, orig_to=<SECRET@example.com>", "4.4.1", "deferred");
        logged(deferred);
        bench().passes();
        logged("4F2A1: from=<root@pve1>, status=expired, returned to sender", deferred);
        bench().fails("bounced with status 4.4.1");
    }

    @Test
    void bounceCountsOnlyForRecipientsOfErrors() {
        logged(delivery("to=<old@example.com>", "5.1.1", "bounced"));
        node.file(CONFIG, "sendmail: unused\n\tmailto old@example.com\n");
        bench().passes();
        node.file("/etc/pve/jobs.cfg", "vzdump: nightly\n\tmailto old@example.com\n");
        bench().fails("a recipient of a backup job bounced");
    }

    @Test
    void targetThatTheLatestBackupCouldNotNotifyFailsUntilItIsEdited() {
        String task = "UPID:pve1:000F4A5C:0CBCF2F2:6AB13B8C:vzdump::root@pam:";
        long now = Instant.now().getEpochSecond();
        node.file(CONFIG, "gotify: phone\n\tserver https://gotify.example.com\n\nmatcher: all\n\ttarget phone\n")
                .file(PRIVATE, "gotify: phone\n\ttoken SECRET\n")
                .file(
                        "/var/log/pve/tasks/C/" + task,
                        "ERROR: could not notify via target `phone`: SECRET: status code 401\n")
                .file("/var/log/pve/tasks/index", "%s %08X OK\n".formatted(task, now + 600));
        bench().fails("the latest notification of the target phone could not be sent");
        assertThat(root.resolve("out")).content().doesNotContain("SECRET");

        node.file("/var/log/pve/tasks/index", "%s %08X OK\n".formatted(task, now - 600));
        bench().passes();
    }

    @ParameterizedTest
    @CsvSource({SENDER, API, "/usr/share/perl5/Proxmox/RS/Notify.pm"})
    void missingModuleIsUnknown(String module) throws IOException {
        matcher("expression {\"constant\":true}");
        bench().passes();
        Files.delete(Path.of(root + module));
        bench().isUnknown(module.contains("/RS/") ? "is not installed" : "could not be read");
    }

    private void offerModes(String modes) {
        node.file(
                "/usr/share/perl5/PVE/VZDump/Common.pm",
                "'notification-mode' => {\n enum => ['auto', %s],\n},".formatted(modes));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', textBlock = """
            /etc/pve/jobs.cfg    > vzdump: nightly; notification-mode none; mailto a@example.com
            /etc/pve/vzdump.cron > 0 1 * * * root vzdump --all 1 --notification-mode none
            /etc/vzdump.conf     > notification-mode: none
            """)
    void backupThatSendsNothingFailsWhereTheReleaseHasThatMode(String file, String text) {
        node.file(file, text.replace(';', '\n') + "\n");
        offerModes("'none'");
        bench().fails("are not sent, because notification-mode is none").advising("notification-system");
        offerModes("'legacy-sendmail'");
        bench().passes();
    }

    @Test
    void adviceChangesTheJobWhoseOwnModeWins() {
        node.file("/etc/pve/jobs.cfg", "vzdump: nightly\n\tnotification-mode none\n");
        offerModes("'none'");
        bench().fails("are not sent")
                .advising("pvesh set /cluster/backup/nightly --notification-mode notification-system");
    }

    @Test
    void modeOfALaterReleaseIsUnknown() {
        offerModes("'digest'");
        node.file("/etc/pve/jobs.cfg", "vzdump: nightly\n\tnotification-mode digest\n");
        bench().isUnknown("notification-mode that holdfast does not know");
    }

    @Test
    void onlyOldNotificationsAreStuck() throws IOException {
        installWorker();
        node.file(QUEUE + "notification-1.attempt-0", "").file(QUEUE + "notification-2.broken", "");
        FileTime old = FileTime.from(Instant.now().minusSeconds(4000));
        Files.setLastModifiedTime(Path.of(root + QUEUE, "notification-2.broken"), old);
        bench().passes();
        Files.setLastModifiedTime(Path.of(root + QUEUE, "notification-1.attempt-0"), old);
        bench().fails("1 notification has waited");
        Files.move(Path.of(root + QUEUE), root.resolve("moved"));
        bench().isUnknown("notifications/queue could not be read");
    }

    /** Sets the journal of the worker, and that of root's other programs. Each has the newest line first. */
    private void journal(String worker, String others) {
        node.file("/worker.log", worker)
                .file("/others.log", others)
                .program(
                        "journalctl",
                        "case $* in *--unit=*) cat @ROOT@/worker.log ;; *_TRANSPORT*) cat @ROOT@/others.log ;; esac");
    }

    private static String line(int inSeconds, String message) {
        return "%d.123456 pve1 pve-notify-worker[7]: %s\n"
                .formatted(Instant.now().getEpochSecond() + inSeconds, message);
    }

    @Test
    void targetThatFailsInTheWorkerFailsUntilItIsReachedOrEdited() {
        installWorker();
        node.file(CONFIG, "smtp: relay\n\tmailto a@example.com\n\nmatcher: all\n\ttarget relay\n")
                .file(PRIVATE, "smtp: relay\n");
        String error = "could not notify via target `relay`: SECRET notified via target `relay`";
        String failed = line(60, error);
        String reached = line(90, "notified via target `relay`");

        journal(line(90, "notified via target `mail-to-root`") + failed + line(30, "notified via target `relay`"), "");
        bench().fails("the latest notification of the target relay could not be sent")
                .advising("targets/relay/test");
        assertThat(root.resolve("out")).content().doesNotContain("SECRET");
        journal(reached + failed, "");
        bench().passes();
        journal(failed, reached);
        bench().passes();
        journal(line(-60, error), "");
        bench().passes();
        node.program("journalctl", "case $* in *--unit=*) echo Failed to open files; exit 1 ;; esac");
        bench().isUnknown("the log of pve-notify-worker.service could not be read");
    }

    @Test
    void legacyMailThatFailsInTheWorkerCountsWhileAJobHasItsAddress() {
        installWorker();
        journal(line(60, "could not notify via `a@example.com, b@example.com`: sendmail failed"), "");
        node.file("/etc/pve/jobs.cfg", "vzdump: nightly\n\tmailto b@example.com\n");
        bench().fails("the latest notification of a backup job could not be sent");
        node.file("/etc/pve/jobs.cfg", "vzdump: nightly\n\tmailto c@example.com\n");
        bench().passes();
    }
}
