package holdfast.checks.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.check.Severity;
import holdfast.model.policy.Policies;
import holdfast.remote.remedy.EditException;
import holdfast.testkit.CheckBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogRetentionTest {

    private static final String JOURNAL = "/var/log/journal/abc/system.journal";
    private static final String OWN = "/etc/systemd/journald.conf.d/own.conf";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path root;

    @SuppressWarnings("NullAway.Init")
    private ScriptNode node;

    @BeforeEach
    void install() {
        node = new ScriptNode(root)
                .moving("var|usr|proc")
                .program("stat", "echo 4096 25000000 20000000")
                .file("/etc/machine-id", "abc\n")
                .file("/etc/logrotate.conf", "weekly\n")
                .file(
                        "/var/log/pve/tasks/index",
                        "UPID:pve3:000000C6:0038EBDF:6B3001DF:clusterjoin::root@pam: 6B3001EE OK\n")
                .file(JOURNAL, "");
        rotates(" after 1 days (7 rotations)\nempty log files are not rotated, old logs are removed");
    }

    private void rotates(String rule) {
        node.program("logrotate", """
                echo 'Handling 9 logs

                rotating pattern: @ROOT@/var/log/pveproxy/access.log %s
                considering log @ROOT@/var/log/pveproxy/access.log
                Creating new state' >&2""".formatted(rule));
    }

    private void journalStartsAnHourAgo(long firstEntry) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(1 << 20).order(ByteOrder.LITTLE_ENDIAN);
        header.putLong(168, firstEntry).putLong(184, (Instant.now().getEpochSecond() - 3700) * 1_000_000);
        Files.write(Path.of(root + JOURNAL), header.array());
    }

    /** A process that started 90 seconds after the boot. */
    private static String stat(int pid, String name, int parent) {
        return "%d (%s) S %d%s 9000\n".formatted(pid, name, parent, " 0".repeat(17));
    }

    private CheckBench bench() {
        return CheckBench.bench(
                new LogRetention(),
                node.read(new LogRetention().probe(Policies.builtIn().base())));
    }

    @Test
    void defaultsPassTheBaselineOnly() {
        bench().passes("at least 7 days; the task index starts on 2026-12-26");
        rotates("after 1 days empty log files are not rotated, (7 rotations), old logs are removed");
        bench().passes()
                .under("logging: { days: 90 }")
                .fails("access log for 7 days")
                .advising("set rotate 90");
    }

    @Test
    void intervalAndMaxageCount() {
        rotates("weekly (1 rotations)");
        bench().passes();
        node.file("/etc/logrotate.d/pve", "/var/log/pveproxy/access.log {\n\tmaxage 3\n}\n");
        bench().fails("access log for 3 days").refusesToFix("limited by size or age");
    }

    @Test
    void rotationBySizeFailsOnceItHasDeletedRecentEntries() {
        rotates("1048576 bytes (1 rotations)");
        bench().passes();
        node.file("/var/log/pveproxy/access.log.1", "");
        bench().fails("was rotated only less than an hour ago");
    }

    @Test
    void journalInMemoryFails() throws IOException {
        node.file("/run/log/journal/abc/system.journal", "").file(JOURNAL, "");
        bench().passes();
        Files.setLastModifiedTime(Path.of(root + JOURNAL), FileTime.fromMillis(1_000_000));
        bench().fails("not stored on disk");
    }

    @Test
    void levelBelowInfoFails() {
        node.file(OWN, "[Journal]\nMaxLevelStore=info\n");
        bench().passes();
        node.file(OWN, "[Journal]\nMaxLevelStore = notice\n");
        bench().fails("MaxLevelStore=notice").advising("own.conf").offersNoFix();
        node.file(OWN, "").file("/proc/cmdline", "quiet systemd.journald.max_level_store=3\n");
        bench().fails("MaxLevelStore=3");
    }

    @Test
    void scansOwnLoginMustBeInTheJournal() {
        // The script's process has the id of the shell that starts it.
        node.program(
                        "perl",
                        "mkdir -p @ROOT@/proc/$$; printf '%s' >@ROOT@/proc/$$/stat; exec /usr/bin/perl \"$@\""
                                .formatted(stat(9, "perl", 2)))
                .file("/proc/2/stat", stat(2, "sshd-session", 0))
                .file("/proc/uptime", "100.00 1.00\n")
                .program("journalctl", "case $* in *_PID=2) echo Accepted publickey for root ;; esac");
        bench().passes();
        node.program("journalctl", "echo session opened");
        bench().fails("the SSH login of this scan is not in the journal");
        node.file("/proc/uptime", "9000.00 1.00\n");
        bench().passes();
    }

    @Test
    void accessLogLinkedToDevNullFails() throws IOException {
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("var/log/pveproxy")).resolve("access.log"), Path.of("/dev/null"));
        bench().fails("the API access log is discarded");
    }

    private void mountedAs(String typeAndSource) throws IOException {
        long device = (Long) Files.getAttribute(root, "unix:dev");
        node.file(
                "/proc/self/mountinfo",
                "90 1 %d:%d / /var/log rw shared:1 - %s rw\n"
                        .formatted((device >> 8) & 0xfff, (device & 0xff) | ((device >> 12) & 0xfff00), typeAndSource));
    }

    @Test
    void fileSystemInMemoryFails() throws IOException {
        mountedAs("ext4 /dev/sda1");
        bench().passes();
        mountedAs("tmpfs tmpfs");
        bench().failsAs(Severity.MEDIUM, "/var/log is a tmpfs mount");
        mountedAs("ext4 /dev/zram1");
        bench().fails("/var/log is a zram mount");
        mountedAs("tmpfs log2ram");
        bench().failsAs(Severity.LOW, "/var/log is a log2ram mount");
    }

    @Test
    void lastDropInSetsTheAge() {
        node.file("/etc/systemd/journald.conf", "[Journal]\nMaxRetentionSec=1month\n")
                .file(OWN, "[Journal]\nMaxRetentionSec = 2d 12h\n");
        bench().fails("after 2 days").offers(JournaldLimits.DROP_IN, """
                # Written by holdfast for the check logging.retention.
                [Journal]
                Storage=persistent
                MaxRetentionSec=7day
                SystemMaxFiles=100
                """);
        node.file(OWN, "[Journal]\nMaxRetentionSec=soon\n");
        bench().isUnknown("unrecognized limit soon");
    }

    @Test
    void sizeLimitFailsOnlyAfterItHasDeletedEntries() throws IOException {
        journalStartsAnHourAgo(5000);
        bench().passes();
        node.file(OWN, "[Journal]\nSystemMaxUse=1M\n");
        bench().fails("covers only 1 hour").advising("restart systemd-journald");
        node.program("stat", "echo 4096 25000000 100");
        bench().refusesToFix("needs 256 MB for 7 days");
        journalStartsAnHourAgo(1);
        bench().passes();
    }

    @Test
    void editChangesOnlyTheAccessLogsStanza() throws EditException {
        String text = "/var/log/other {\n\trotate 7\n}\n/var/log/pveproxy/access.log {\n\trotate %d\n\tdaily\t\n}\n";
        AccessLogRotation.SetCount edit = new AccessLogRotation.SetCount(90);
        assertThat(edit.apply(Optional.of(text.formatted(7)))).isEqualTo(text.formatted(90));
        assertThatThrownBy(() -> edit.apply(Optional.of("/var/log/pveproxy/access.log {\n}\n/x {\nrotate 1\n}\n")))
                .isInstanceOf(EditException.class);
    }

    @Test
    void manualFaultDoesNotHideTheFixOfAnother() {
        node.file(OWN, "[Journal]\nMaxLevelStore=notice\nMaxRetentionSec=1day\n");
        bench().fails("MaxLevelStore=notice").advising("holdfast fix --checks logging.retention");
    }
}
