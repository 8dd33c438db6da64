package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.Node;
import holdfast.acceptance.Pipeline;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
final class BackupScenarioTest extends Scenario {

    private static final String SHARE = "/mnt/holdfast-acceptance";
    private static final String CHECKS = "--checks=backup.cluster-config";

    /** The example in the manual of age. */
    private static final String KEY = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

    /** A default ACL of u::rwx,g::rx,o::rx overrides the umask, as the mount options of a CIFS share do. */
    private static final String IGNORE_MODES = """
            cd %s && chmod 755 . && perl -e '
            require "syscall.ph";
            my ($path, $name) = (".", "system.posix_acl_default");
            my $acl = pack "V(vvV)3", 2, 1, 7, -1, 4, 5, -1, 32, 5, -1;
            syscall(SYS_setxattr(), $path, $name, $acl, length $acl, 0) == 0 or die $!'""".formatted(SHARE);

    private static final String SCRIPT = "/etc/holdfast/backup.sh";

    private static final String OLD_BACKUPS = """
            cd %s && for n in $(seq 10 55); do install -m 600 /dev/null "holdfast-old${n}Z.tar.gz.age"; done
            { ls holdfast-old*; ls | grep -v holdfast-old; } >/var/lib/holdfast-backup/copies""".formatted(SHARE);

    private static final String READABLE = "cd / && setpriv --reuid 65534 --regid 65534 --clear-groups"
            + " find %s -name '*.tar.gz' -readable -printf '%%f\\n'".formatted(SHARE);

    @Test
    void backupThatOtherUsersCanReadIsRefusedOrReported() {
        Node node = cluster.first();
        assumeFalse(node.has(SCRIPT), "the node already backs up its configuration");
        mountShare(node);
        holdfast.usePolicy("backup: { to: %s }".formatted(SHARE));
        String fix =
                holdfast.expect(0, "fix", "--yes", "-l", node.name(), CHECKS).out();
        assertThat(node.sh(READABLE)).as(fix).isEmpty();

        node.sh(IGNORE_MODES);
        node.sh("sleep 1; systemctl start holdfast-backup");
        String exposed = node.sh(READABLE).strip();
        assertThat(exposed).hasLineCount(1);
        assertThat(holdfast.expect(1, "scan", "-l", node.name(), CHECKS, "--format=json")
                        .out())
                .contains(SHARE + "/" + exposed);

        holdfast.usePolicy("backup: { to: %s/other }".formatted(SHARE));
        String before = node.sh("ls -A " + SHARE);
        assertThat(holdfast.expect(1, "fix", "--yes", "-l", node.name(), CHECKS).out())
                .contains("age-keygen");
        assertThat(node.sh("ls -A " + SHARE)).isEqualTo(before);

        holdfast.usePolicy("backup: { to: %s/other, recipients: [%s] }".formatted(SHARE, KEY));
        holdfast.expect(1, "fix", "--yes", "-l", node.name(), CHECKS);
        assertThat(node.sh("head -n 1 %s/other/*".formatted(SHARE))).isEqualTo("age-encryption.org/v1");
        assertThat(node.sh(READABLE).strip()).isEqualTo(exposed);

        node.sh("chmod 600 %s/%s".formatted(SHARE, exposed));
        holdfast.expect(0, "scan", "-l", node.name(), CHECKS);
    }

    @Test
    void onlyAReconciliationDeletesBackupsOrEndsTheirEncryption() {
        Node node = cluster.first();
        assumeFalse(node.has(SCRIPT), "the node already backs up its configuration");
        mountShare(node);
        String limit = "--limit=" + node.name();
        String policy = "backup: { to: %s, keep: %%d, recipients: [%%s] }".formatted(SHARE);
        holdfast.usePolicy(policy.formatted(14, KEY));
        holdfast.expect(0, "fix", "--yes", limit, CHECKS);

        // A rollback, because this service cannot make a backup.
        node.sh(OLD_BACKUPS);
        holdfast.usePolicy(policy.formatted(50, KEY));
        holdfast.files()
                .write(
                        "templates/backup/holdfast-backup.service.ftl",
                        "[Service]\nType=oneshot\nExecStart=/bin/false\n");
        String templates = "--templates=" + holdfast.files().directory().resolve("templates");
        assertThat(words(holdfast.expect(4, "fix", "--yes", limit, CHECKS, templates)))
                .contains("keeps the higher retention");
        assertKept(node, 50);

        holdfast.usePolicy(policy.formatted(55, KEY));
        holdfast.expect(0, "fix", "--yes", "--reconcile", limit, CHECKS);
        assertThat(words(holdfast.expect(0, "undo", "last", "--yes"))).contains("keeps the higher retention");
        assertKept(node, 55);

        node.sh("sleep 1; sed -i 's/^keep=55$/keep=60/' " + SCRIPT);
        holdfast.usePolicy(policy.formatted(14, ""));
        assertThat(words(holdfast.expect(0, "fix", "--yes", limit, CHECKS)))
                .contains("still keeps 60 backups", "stay encrypted");
        assertKept(node, 60);
        assertThat(node.sh("ls " + SHARE).lines()).allMatch(name -> name.endsWith(".age"));
        assertThat(holdfast.expect(0, "fix", "--yes", limit, CHECKS).out()).contains("nothing to change");

        reconcileInAPipeline(node, policy);
    }

    /** The plan's count is what the next daily backup really deletes. */
    private void reconcileInAPipeline(Node node, String policy) {
        Pipeline pipeline = new Pipeline(cluster, client, holdfast.files());
        pipeline.commit("hosts", "%s ansible_host=%s ansible_user=root\n".formatted(node.name(), node.address()));
        pipeline.commit("holdfast.yml", "inventory: hosts\npolicy: policy.yml\ntime_factor: 5\n");
        pipeline.commit("policy.yml", policy.formatted(60, KEY));
        pipeline.commit("policy.yml", "backup: { to: %s, recipients: [%s] }".formatted(SHARE, KEY));
        Map<String, String> options = Map.of("FIX_OPTIONS", "--overwrite=" + SCRIPT);
        assertThat(pipeline.run(10, options, "plan", CHECKS)).contains("backup.keep");

        pipeline.commit("policy.yml", policy.formatted(14, ""));
        List<String> before = node.sh("ls " + SHARE).lines().toList();
        String plan = pipeline.run(0, options, "plan", CHECKS).replaceAll("\\s+", " ");
        assertThat(plan)
                .contains("ends the retention of 60", "the encryption of new")
                .doesNotContain("risk safe");
        pipeline.run(0, options, "apply");
        assertKept(node, 14);

        node.sh("sleep 1; systemctl start holdfast-backup");
        List<String> after = node.sh("ls " + SHARE).lines().toList();
        long deleted = before.stream().filter(name -> !after.contains(name)).count();
        assertThat(after).hasSize(14).last().asString().endsWith(".tar.gz");
        assertThat(plan).contains("deletes the oldest %d of the present %d".formatted(deleted, before.size()));
    }

    private static void assertKept(Node node, int keep) {
        assertThat(node.sh("grep ^keep= " + SCRIPT).strip()).isEqualTo("keep=" + keep);
        assertThat(node.sh("ls %s/holdfast-old*".formatted(SHARE))).hasLineCount(46);
    }

    private static String words(Invocation command) {
        return (command.out() + command.err()).replaceAll("\\s+", " ");
    }

    private void mountShare(Node node) {
        if (!node.hasProgram("age")) {
            cleanUp.run(node, "! dpkg -s age || apt-get -y -o DPkg::Lock::Timeout=60 purge age");
            node.exec("apt-get -qq update");
        }
        cleanUp.run(node, "! mountpoint -q %1$s || umount %1$s; [ ! -d %1$s ] || rmdir %1$s".formatted(SHARE));
        cleanUp.restore(
                List.of(node),
                "systemctl daemon-reload",
                "/etc/holdfast",
                "/etc/systemd/system/holdfast-backup.service",
                "/etc/systemd/system/holdfast-backup.timer",
                "/var/lib/holdfast-backup");
        cleanUp.run(node, "systemctl disable --now holdfast-backup.timer || :");
        node.sh("mkdir %1$s && mount -t tmpfs -o size=256m,mode=755 share %1$s".formatted(SHARE));
    }
}
