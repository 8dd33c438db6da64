package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import java.util.List;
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

    private static final String READABLE = "cd / && setpriv --reuid 65534 --regid 65534 --clear-groups"
            + " find %s -name '*.tar.gz' -readable -printf '%%f\\n'".formatted(SHARE);

    @Test
    void backupThatOtherUsersCanReadIsRefusedOrReported() {
        Node node = cluster.first();
        assumeFalse(node.has("/etc/holdfast/backup.sh"), "the node already backs up its configuration");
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
