package holdfast.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        interceptNextCall("ip", "route", "printf '[RULES]\\nIN ACCEPT -p tcp -dport 4444\\n' >>" + CLUSTER_FILE);

        node.await("allowing port 4444", RULES + " | grep -q 4444");
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-legacy-restore", "ipset"})
    void repeatsFailedUpdate(String program) {
        interceptNextCall(program, "restore", "cat >/dev/null; exit 4");

        node.writeFile(CLUSTER_FILE, ENABLED + "[IPSET management]\n198.51.100.7\n");

        node.awaitFirewall();
        node.await("filling the IP set", "ipset list PVEFW-0-management-v4 | grep -qF 198.51.100.7");
        assertThat(node.sh("journalctl -q -u pve-firewall")).contains("failed: exit code 4");
    }

    /** Runs a shell command when the daemon next calls the program with this word in its command line. */
    private void interceptNextCall(String program, String word, String command) {
        node.writeFile("/root/wrapper", """
                #!/bin/sh
                if [ "$PPID" = "$(cat /run/pve-firewall.pid)" ] && echo "$0 $*" | grep -q %s; then rm "$0"; %s; fi
                PATH=/usr/sbin:/usr/bin exec %s "$@"
                """.formatted(word, command, program));
        node.sh("chmod 0755 /root/wrapper && mv /root/wrapper /usr/local/sbin/" + program);
    }
}
