package holdfast.output.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.text.Digests;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

final class ConfigBackupReaderTest {

    private static ConfigBackupSummary read(byte[] bytes) throws InvalidBackupException {
        return ConfigBackupReader.read(new ByteArrayInputStream(bytes));
    }

    @Test
    void intactBackupIsSummarizedWithoutSecrets() throws InvalidBackupException {
        ConfigBackupSummary copy = read(new SampleBackup().bytes());
        assertThat(copy)
                .isEqualTo(new ConfigBackupSummary(
                        "pve1",
                        Optional.of("lab"),
                        Instant.parse("2026-12-21T02:00:00Z"),
                        Optional.of("9.2.11"),
                        5,
                        1,
                        List.of("pve1", "pve2"),
                        2,
                        1,
                        2,
                        2,
                        List.of()));
        assertThat(copy.toString()).doesNotContain("secret");
    }

    @Test
    void modifiedMissingAndAddedFilesAreReported() throws InvalidBackupException {
        SampleBackup copy = new SampleBackup();
        String manifest = copy.manifest();
        copy.file("pve/user.cfg", "user:eve@pam:1:0:::::\n");
        copy.file("pve/more", "");
        copy.files.remove("host/etc/hosts");
        assertThat(read(copy.bytes(manifest)).faults())
                .containsExactly(
                        "host/etc/hosts is missing",
                        "pve/user.cfg was modified after the backup",
                        "pve/more was added after the backup",
                        "user.cfg differs between config.db and the archive",
                        "pve/more is not in config.db");
    }

    @Test
    void emptyDatabaseIsReported() throws InvalidBackupException {
        SampleBackup copy = SampleBackup.of(Map.of());
        assertThat(read(copy.file("pve/user.cfg", "user:root@pam:1:0:::::\n").bytes())
                        .faults())
                .containsExactly("pve/user.cfg is not in config.db", "config.db contains no files");
    }

    @Test
    void corruptDatabaseIsReportedDespiteMatchingDigest() throws InvalidBackupException {
        SampleBackup copy = new SampleBackup();
        byte[] database = copy.files.getOrDefault("config.db", new byte[0]);
        Arrays.fill(database, 4200, Math.min(database.length, 8000), (byte) 7);
        assertThat(read(copy.bytes()).faults()).anyMatch(fault -> fault.startsWith("config.db"));
        assertThat(read(copy.file("config.db", "nonsense").bytes()).faults())
                .anyMatch(fault -> fault.startsWith("cannot open config.db: "));
    }

    /** A newly installed node has no user.cfg yet. */
    @Test
    void backupOfFreshNodeIsIntact() throws InvalidBackupException {
        assertThat(read(SampleBackup.of(Map.of("datacenter.cfg", "keyboard: de\n"))
                                .bytes())
                        .faults())
                .isEmpty();
    }

    @Test
    void invalidBackupIsRejectedWithReason() {
        assertThatThrownBy(() -> read(new byte[0])).isInstanceOf(InvalidBackupException.class);
        assertThatThrownBy(() -> read("PK\u0003\u0004".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("not a valid tar.gz archive");
        assertThatThrownBy(() -> read(new SampleBackup().bytes("holdfast.backup/2\n\n")))
                .hasMessageContaining("created by a newer holdfast (holdfast.backup/2)");
        assertThatThrownBy(() -> read(new SampleBackup().bytes("hello\n")))
                .hasMessageContaining("not a holdfast manifest");
    }

    private static String content(byte[] file) {
        try (InputStream unpacked = new GZIPInputStream(new ByteArrayInputStream(file))) {
            return Digests.sha256(unpacked);
        } catch (IOException e) {
            return "damaged";
        }
    }

    /** Truncation or corruption at any position is reported and causes no other failure. */
    @Test
    void corruptFileIsNeverIntact() {
        byte[] intact = new SampleBackup().bytes();
        Random random = new Random(19);
        for (int i = 0; i < 60; i++) {
            byte[] damaged = i % 2 == 0 ? Arrays.copyOf(intact, random.nextInt(intact.length)) : intact.clone();
            if (i % 2 == 1) {
                // Skip the gzip header, whose time and name are irrelevant.
                damaged[10 + random.nextInt(intact.length - 10)] ^= (byte) (1 + random.nextInt(255));
            }
            if (content(damaged).equals(content(intact))) {
                // A bit that gzip does not use.
                continue;
            }
            try {
                assertThat(read(damaged).isIntact())
                        .as(
                                "sample %d of %d bytes, differs from %d",
                                i, intact.length, Arrays.mismatch(intact, damaged))
                        .isFalse();
            } catch (InvalidBackupException e) {
                assertThat(e.why()).isNotBlank();
            }
        }
    }
}
