package holdfast.checks.backup;

import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class BackupEncryptionTest {

    private static final String KEY = "4A:5b:6c:7d:8e:9f:a0:b1:" + "00:".repeat(23) + "ff";

    private static CheckBench on(BackupNode node) {
        return bench(new BackupEncryption(), node.source());
    }

    @Test
    void onSiteBackupsNeedNoEncryption() {
        for (String address : new String[] {"192.168.1.5", "10.0.0.1", "100.70.1.1", "fd00::1"}) {
            on(new BackupNode(1).server("pbs", address, "-").backup("pbs", 100, 1))
                    .skips("no backup storage has a public address");
        }
    }

    @Test
    void unencryptedOffSiteBackupsFail() {
        on(new BackupNode(1).server("pbs", "8.8.4.4", "-").backup("pbs", 100, 1))
                .failsAs(Severity.MEDIUM, "the backups on pbs are not encrypted")
                .advising("test -e /etc/pve/priv/storage/pbs.enc || pvesm set pbs --encryption-key autogen")
                .offersNoFix();
        on(new BackupNode(1).folder("usb").backup("usb", 100, 1))
                .under("backup: { offsite: [usb] }")
                .fails("the backups on usb (dir) are not encrypted");
    }

    @Test
    void keyMustHaveCopyOutsideCluster() {
        BackupNode node = new BackupNode(1).server("pbs", "2001:db8::5", KEY).encrypted("pbs", 100, 1);
        on(node).fails("the encryption key of storage pbs has no known copy outside the cluster")
                .advising("key paperkey /etc/pve/priv/storage/pbs.enc");
        on(node).under("backup: { kept_keys: ['4a:5b:6c:7d:8e:9f:a0:b1'] }")
                .passes("listed in backup.kept_keys")
                .detectsMutations();
        on(node).under("backup: { kept_keys: ['" + KEY + "'] }").passes();
        on(node).under("backup: { kept_keys: ['aa:5b:6c:7d:8e:9f:a0:b1'] }").fails("no known copy");
        on(new BackupNode(1)
                        .row("storage", "pbs", "pbs", "away", "2001:db8::5", KEY, "1")
                        .encrypted("pbs", 100, 1))
                .passes();
    }

    @Test
    void backupOlderThanKeyIsReported() {
        on(new BackupNode(1)
                        .row("storage", "pbs", "pbs", "away", "2001:db8::5", KEY, "1")
                        .backup("pbs", 100, 1))
                .failsAs(Severity.LOW, "the newest backup of some guests is not encrypted");
    }

    @Test
    void unreachableServerIsUnknown() {
        on(new BackupNode(1)
                        .row("storage", "pbs", "pbs", "away", "2001:db8::5", KEY, "1")
                        .row("silent", "pbs", "connection refused"))
                .isUnknown("cannot determine whether the backups on pbs are encrypted: connection refused");
    }

    @Test
    void adviceRecordsFingerprintFromKeyFile() {
        on(new BackupNode(1).server("pbs", "8.8.4.4", "1").encrypted("pbs", 100, 1))
                .fails("the encryption key of storage pbs has no known copy outside the cluster")
                .advising("pvesm set pbs --encryption-key /etc/pve/priv/storage/pbs.enc");
    }

    @Test
    void encryptedBackupsWithoutKeyRequireOldKey() {
        on(new BackupNode(1).server("pbs", "8.8.4.4", "-").encrypted("pbs", 100, 1))
                .fails("storage pbs contains encrypted backups but has no key")
                .advising("pvesm set pbs --encryption-key KEY_FILE");
    }

    @Test
    void serverThatDoesNotResolveMayBeOffSite() {
        on(new BackupNode(1).server("pbs", "pbs.example.com", "-")).isUnknown("does not resolve");
    }

    @Test
    void everyStorageGetsItsAdvice() {
        on(new BackupNode(1)
                        .server("one", "8.8.4.4", "-")
                        .backup("one", 100, 1)
                        .server("two", "8.8.4.4", "-")
                        .backup("two", 100, 1))
                .advising("pvesm set one")
                .advising("pvesm set two");
    }
}
