package holdfast.checks.backup;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CopiesScriptTest {

    @ParameterizedTest
    @CsvSource({
        "cp /root/certs/fullchain.pem /etc/pve/local/pveproxy-ssl.pem, false",
        "rsync -rt /srv/firewall/ /etc/pve/firewall/ >/dev/null 2>&1, false",
        "scp /etc/pve/pve-root-ca.pem web:/srv; systemctl restart pve-cluster, false",
        "cp -a /etc/pve /mnt/nas, true",
        "cp -t /mnt/nas /etc/pve/user.cfg, true",
        "tar czf /mnt/nas/pve.tgz /etc/pve, true"
    })
    void onlyJobsThatReadConfigurationCountAsPossibleBackups(String command, boolean listed, @TempDir Path root) {
        String output = new ScriptNode(root)
                .moving("var")
                .file("/etc/crontab", "0 3 * * * root " + command + "\n")
                .run(ConfigBackups.PROBE.commands().findFirst().orElseThrow())
                .stdout();

        assertThat(output.contains("perhaps")).as(output).isEqualTo(listed);
    }
}
