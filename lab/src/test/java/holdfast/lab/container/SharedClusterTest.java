package holdfast.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("containers")
@Tag("exhaustive")
final class SharedClusterTest {

    private static final String STATE = """
            sshd -T | sort; cat /etc/hosts /etc/passwd /etc/pve/user.cfg; iptables-legacy -S; nft list tables
            ls -A /etc/pve/firewall /etc/pve/local/ /var/lib | grep -v lrm_status; stat -c '%n %a' /etc/ssh/*
            systemctl is-enabled pveproxy; systemctl is-active pveproxy chrony corosync pve-firewall squatter
            openssl s_client -connect 127.0.0.1:8006 </dev/null 2>/dev/null | openssl x509 -noout -fingerprint
            journalctl -q -o cat -t marker; dpkg-query -W; corosync-quorumtool -s | grep votes:
            """;

    private static List<String> state(RealCluster cluster) {
        return cluster.nodes().stream().map(node -> node.sh(STATE)).toList();
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void nextRequestClearsFaults(Release release) {
        RealCluster cluster = SharedCluster.fresh(release);
        List<String> before = state(cluster);
        RealNode first = cluster.node("pve1");
        RealNode second = cluster.node("pve2");
        RealNode third = cluster.node("pve3");
        cluster.harden();
        first.sh("useradd -m extra; echo '192.0.2.1 extra' >>/etc/hosts; chmod 600 /etc/ssh/sshd_config;"
                + " logger -t marker used; mkdir /var/lib/holdfast /mnt/nas; mount -t tmpfs nas /mnt/nas");
        first.expireNodeCertificate(3);
        first.stopChrony();
        second.disableProxy();
        second.squatOnProxyPort();
        second.dropSsh();
        second.hangClusterFiles();
        third.stopCorosync();

        assertThat(SharedCluster.fresh(release)).isSameAs(cluster);
        assertThat(state(cluster)).isEqualTo(before);
    }

    @Test
    void clusterThatCannotBeRestoredIsReplaced() {
        RealCluster cluster = SharedCluster.fresh(Release.BOOKWORM);
        cluster.node("pve2").sh("ip link add vmbr1 type bridge");

        RealCluster next = SharedCluster.fresh(Release.BOOKWORM);

        assertThat(next).isNotSameAs(cluster);
        assertThat(next.node("pve2").sh("ls /sys/class/net")).doesNotContain("vmbr1");
    }
}
