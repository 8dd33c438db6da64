package holdfast.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stand-in for pve-firewall skips unchanged files. Like the real daemon, it must still load every change. */
@Tag("containers")
@Tag("exhaustive")
final class LabFirewallTest {

    private static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";
    private static final String ENABLED = "[OPTIONS]\nenable: 1\n";
    private static final String RULES = "iptables-legacy -w -S PVEFW-HOST-IN";

    private final RealNode node = SharedCluster.fresh(Release.BOOKWORM).node("pve1");

    @Test
    void loadsFileThatChangesDuringUpdate() {
        node.writeFile(CLUSTER_FILE, ENABLED);
        node.awaitFirewall();

        // The daemon runs ip after it has parsed the file.
        interceptNextCall("ip", "printf '[RULES]\\nIN ACCEPT -p tcp -dport 4444\\n' >>" + CLUSTER_FILE);

        node.await("allowing port 4444", RULES + " | grep -q 4444");
    }

    @Test
    void repeatsFailedUpdate() {
        interceptNextCall("iptables-legacy-restore", "cat >/dev/null; exit 4");

        node.writeFile(CLUSTER_FILE, ENABLED);

        node.awaitFirewall();
        assertThat(node.sh("journalctl -q -u pve-firewall")).contains("failed: exit code 4");
    }

    /** Runs a shell command when the daemon next calls the program. */
    private void interceptNextCall(String program, String command) {
        node.writeFile("/root/wrapper", """
                #!/bin/sh
                if [ "$PPID" = "$(cat /run/pve-firewall.pid)" ]; then rm "$0"; %s; fi
                PATH=/usr/sbin:/usr/bin exec %s "$@"
                """.formatted(command, program));
        node.sh("chmod 0755 /root/wrapper && mv /root/wrapper /usr/local/sbin/" + program);
    }
}
