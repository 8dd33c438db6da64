package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.ExecOutcome;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.journal.JournalException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster member backs up its configuration to a mounted storage and to another machine, and the backup can be
 * restored.
 */
@Tag("containers")
@Tag("exhaustive")
final class BackupRealTest {

    private static final String CHECK = "backup.cluster-config";
    private static final String STORAGE = "/mnt/nas/holdfast";

    /**
     * Extracts every file from the database into its /etc/pve layout, using a different query than the backup script.
     */
    private static final String RESTORE = """
            mkdir -p /root/back/tree && cd /root/back && tar -xzf "$(ls -t %s/*.tar.gz | head -n 1)" && cd tree || exit
            sqlite3 ../config.db 'SELECT inode FROM tree WHERE type = 8 AND inode > 0' | while read -r inode; do
                path= at=$inode
                while [ "$at" != 0 ]; do
                    path=/$(sqlite3 ../config.db "SELECT name FROM tree WHERE inode = $at")$path
                    at=$(sqlite3 ../config.db "SELECT parent FROM tree WHERE inode = $at")
                done
                mkdir -p ".$(dirname "$path")"
                sqlite3 ../config.db "SELECT hex(data) FROM tree WHERE inode = $inode" | perl -ne 'chomp; print pack "H*", $_' >".$path"
            done
            """.formatted(STORAGE);

    /**
     * Lists every file with its digest, except pmxcfs's virtual files and the status files that HA rewrites constantly.
     */
    private static final String FILES =
            "cd %s && find . -type f ! -path './.*' ! -name 'lrm_status*' ! -name 'manager_status*' ! -name 'holdfast-change-*' -exec sha256sum {} + | sort -k 2";

    private static final String OPEN_FILES = "ls -l /proc/$(cat /run/pve-cluster.pid)/fd";

    private RealCluster cluster;
    private RealNode node;
    private RealFix fix;

    @BeforeEach
    void mountStorage(@TempDir Path directory) {
        cluster = SharedCluster.fresh(Release.BOOKWORM);
        node = cluster.node("pve1");
        fix = new RealFix(cluster, directory);
        node.sh("mkdir -p /mnt/nas && mount -t tmpfs -o size=4m nas /mnt/nas");
        node.sh("echo 'IN ACCEPT -source 192.0.2.77' >/etc/pve/firewall/late.fw");
        node.await("stored", "grep -qa late.fw /var/lib/pve-cluster/config.db*");
    }

    @Test
    void backupIsCompleteAndDoesNotDamagePmxcfs() throws JournalException {
        NodeState before = NodeState.withRuntime(node);
        Invocation fixed = fixCreatesFirstBackup(node, fix);
        backupContainsEveryFile(node);
        undoRetainsBackups(node, fix, fixed);
        before.assertStillOn(node, "undone");
        withdrawnScriptIsFoundAndReplaced(node, fix);
    }

    @Test
    void oldBackupsArePrunedAndSurviveFailures() {
        fixCreatesFirstBackup(node, fix);
        oldestBackupIsPruned(node);
        failuresLeaveOldBackupsIntact(node);
    }

    @Test
    void backupIsSentToAnotherMachine() {
        backupReachesAnotherMachine(cluster, fix);
    }

    private static Invocation fixCreatesFirstBackup(RealNode node, RealFix fix) {
        Invocation fixed = fix(fix, "{ to: %s, keep: 2 }".formatted(STORAGE));
        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
        assertThat(backups(node)).hasSize(1);
        assertThat(node.sh(OPEN_FILES)).contains("config.db-wal").doesNotContain("deleted");
        assertThat(node.sh("stat -c '%a %U' " + STORAGE + "/*")).isEqualTo("600 root\n");
        assertThat(node.sh("systemctl is-enabled holdfast-backup.timer; systemctl is-active holdfast-backup.timer"))
                .isEqualTo("enabled\nactive\n");
        assertThat(node.exec("ls -d /run/holdfast-backup").exit()).isNotZero();
        return fixed;
    }

    private static void backupContainsEveryFile(RealNode node) {
        node.sh(RESTORE);
        assertThat(node.sh(FILES.formatted("/root/back/tree")))
                .isEqualTo(node.sh(FILES.formatted("/etc/pve")))
                .isEqualTo(node.sh(FILES.formatted("/root/back/pve")));
        assertThat(node.readFile("/root/back/tree/firewall/late.fw")).contains("192.0.2.77");
        assertThat(node.sh("sqlite3 /root/back/config.db 'PRAGMA integrity_check'"))
                .isEqualTo("ok\n");
        assertThat(node.sh("cmp /etc/hosts /root/back/host/etc/hosts; sed -n 1,6p /root/back/manifest"))
                .matches(
                        "holdfast\\.backup/1\nnode pve1\ncluster lab\nmade \\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ\nproxmox 8\\.4\\.21\n\n");
        assertThat(node.exec("cd /root/back && sed '1,/^$/d' manifest | sha256sum -c --quiet")
                        .exit())
                .isZero();
        assertThat(node.sh("tar -tzf " + STORAGE + "/*.tar.gz | head -n 2")).isEqualTo("manifest\nconfig.db\n");
    }

    private static void oldestBackupIsPruned(RealNode node) {
        // A backup from another machine with the same name.
        node.sh("touch " + STORAGE + "/holdfast-pve1-20250101T000000Z.tar.gz");
        String first = backups(node).getLast();
        for (int i = 0; i < 2; i++) {
            node.sh("sleep 1; systemctl start holdfast-backup");
        }
        assertThat(backups(node)).hasSize(3).doesNotContain(first).contains("holdfast-pve1-20250101T000000Z.tar.gz");
    }

    private static void failuresLeaveOldBackupsIntact(RealNode node) {
        List<String> before = backups(node);
        node.exec("cat /dev/zero >/mnt/nas/full");
        assertThat(failureMessage(node)).contains(STORAGE + " is full: 0 KiB are free");
        assertThat(backups(node)).isEqualTo(before);
        node.sh("rm /mnt/nas/full");

        node.hangClusterFiles();
        assertThat(failureMessage(node)).contains("/etc/pve is not mounted or does not respond");
        node.resumeClusterFiles();

        node.sh("mkdir /mnt/aside && mount --move /mnt/nas /mnt/aside");
        assertThat(failureMessage(node)).contains("check that the storage is mounted");
        assertThat(node.sh("ls -A /mnt/nas")).isEmpty();
        node.sh("rmdir /mnt/nas");
        assertThat(failureMessage(node)).contains("/mnt/nas does not exist");
        node.sh("mkdir /mnt/nas && mount --move /mnt/aside /mnt/nas");

        assertThat(backups(node)).isEqualTo(before);
        node.sh("systemctl start holdfast-backup");
        assertThat(node.exec("cat /var/lib/holdfast-backup/trouble").exit()).isNotZero();
    }

    private static void undoRetainsBackups(RealNode node, RealFix fix, Invocation fixed) throws JournalException {
        List<String> before = backups(node);
        fix.undo(fixed);
        assertThat(backups(node)).isEqualTo(before);
        assertThat(node.exec(
                                "ls -d /etc/holdfast /etc/systemd/system/holdfast-* /etc/systemd/system/timers.target.wants/holdfast-* 2>/dev/null; systemctl is-active holdfast-backup.timer")
                        .out())
                .isEqualTo("inactive\n");
    }

    private static void withdrawnScriptIsFoundAndReplaced(RealNode node, RealFix fix) {
        node.sh("mkdir /etc/holdfast");
        node.writeFile(WithdrawnScriptTest.PATH, WithdrawnScriptTest.RELEASED);
        node.sh("sh " + WithdrawnScriptTest.PATH);
        assertThat(node.sh(OPEN_FILES)).contains("config.db-wal (deleted)");

        Invocation fixed = fix.fix("ops", "{}", "--yes", "--checks", "backup.script,backup.pmxcfs-log", "-l", "pve1");

        assertThat(fixed.out()).contains("changed:     pve1", "systemctl restart pve-cluster");
        node.exec("mkdir /tmp/work && RUNTIME_DIRECTORY=/tmp/work sh " + WithdrawnScriptTest.PATH);
        assertThat(node.readFile("/var/lib/holdfast-backup/trouble")).contains("deleted write-ahead log");
        node.sh("rm -r /etc/holdfast /var/lib/holdfast-backup/trouble && systemctl restart pve-cluster");
    }

    /** Uses the other member as the backup target: first with a truncated transfer, then with a complete one. */
    private static void backupReachesAnotherMachine(RealCluster cluster, RealFix fix) {
        RealNode node = cluster.node("pve1");
        RealNode target = cluster.node("pve2");
        String policy = "{ to: 'ops@%s:/home/ops/copies' }".formatted(target.address());

        Invocation unknownHost = fix(fix, policy);
        assertThat(unknownHost.code()).isNotZero();
        assertThat(unknownHost.out() + unknownHost.err()).contains("Host key verification failed");

        node.sh("[ -e /root/.ssh/copies ] || ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/copies");
        node.sh("printf 'Host %s\\nIdentityFile /root/.ssh/copies\\n' >>/root/.ssh/config".formatted(target.address()));
        node.writeFile("/root/.ssh/known_hosts", target.knownHosts());
        target.writeFile("/usr/local/bin/cut-off", """
                #!/bin/sh
                case $SSH_ORIGINAL_COMMAND in *'cat >'*) if [ -e /tmp/cuts ]; then head -c 50000 | sh -c "$SSH_ORIGINAL_COMMAND"; exit; fi ;; esac
                exec sh -c "$SSH_ORIGINAL_COMMAND"
                """);
        target.sh("chmod 755 /usr/local/bin/cut-off; touch /tmp/cuts; install -d -o ops /home/ops/copies");
        target.sh("echo 'command=\"/usr/local/bin/cut-off\" "
                + node.readFile("/root/.ssh/copies.pub").strip() + "' >>/home/ops/.ssh/authorized_keys");

        Invocation cut = fix(fix, policy);
        assertThat(cut.code()).isNotZero();
        assertThat((cut.out() + cut.err()).replaceAll("\\s+", " ")).contains("differs from what was written");
        assertThat(target.sh("ls -A /home/ops/copies")).isEmpty();

        target.sh("rm /tmp/cuts");
        Invocation fixed = fix(fix, policy);
        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
        assertThat(target.sh("cd /home/ops/copies && ls -A && tar -tzf *.tar.gz manifest"))
                .matches("holdfast-pve1-\\d{8}T\\d{6}Z\\.tar\\.gz\nmanifest\n");
    }

    private static Invocation fix(RealFix fix, String backup) {
        return fix.fix("ops", "backup: " + backup, "--yes", "--checks", CHECK, "-l", "pve1");
    }

    private static List<String> backups(RealNode node) {
        return node.sh("ls -A " + STORAGE).lines().toList();
    }

    /** Runs a backup that must fail, and returns its error message. */
    private static String failureMessage(RealNode node) {
        ExecOutcome ran = node.exec("systemctl start holdfast-backup");
        assertThat(ran.exit()).isNotZero();
        return node.readFile("/var/lib/holdfast-backup/trouble");
    }
}
