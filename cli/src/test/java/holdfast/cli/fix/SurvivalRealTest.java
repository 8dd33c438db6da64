package holdfast.cli.fix;

import static holdfast.cli.fix.FixBench.journal;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.journal.JournalException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Faults that threaten the availability of a real cluster are found, fixed and undone, one at a time. */
@Tag("containers")
@Tag("exhaustive")
final class SurvivalRealTest {

    private static final String CHECKS = "host.boots,cluster.versions,storage.redundancy,cluster.member-login";

    @ParameterizedTest
    @EnumSource(Release.class)
    void availabilityFaultsAreFoundAndFixed(Release release, @TempDir Path directory) throws JournalException {
        RealCluster cluster = SharedCluster.fresh(release);
        RealFix bench = new RealFix(cluster, directory);
        assertThat(bench.fix("ops", "{}", "-b", "--check", "--checks", CHECKS, "--format", "json")
                        .changes())
                .isEmpty();

        runningButDisabledService(cluster.node("pve2"), bench);
        memberWithWrongHostKey(cluster.node("pve3"), bench);
        memberWithOlderQemu(cluster.node("pve2"), bench);
        hostnameResolvingToLoopback(cluster.node("pve1"), bench);
    }

    /** Returns the output as a single line. */
    private static String words(Invocation run) {
        return run.out().replaceAll("\\s+", " ");
    }

    private static void runningButDisabledService(RealNode node, RealFix bench) throws JournalException {
        node.sh("systemctl disable ssh");

        Invocation fixed = bench.fix("ops", "{}", "-b", "--yes", "-v", "--checks", "host.boots");

        assertThat(words(fixed)).contains("changed: pve2").contains("ssh.service is running but disabled");
        assertThat(node.sh("systemctl is-enabled ssh; systemctl daemon-reload; systemctl is-active ssh"))
                .isEqualTo("enabled\nactive\n");
        assertThat(fixed.program().run("undo", journal(fixed).id(), "--yes").code())
                .isZero();
        assertThat(node.exec("systemctl is-enabled ssh").out()).isEqualTo("disabled\n");
        node.sh("systemctl add-wants multi-user.target ssh.service");
    }

    private static void memberWithWrongHostKey(RealNode node, RealFix bench) {
        String known = "/etc/pve/nodes/pve3/ssh_known_hosts";
        String published = node.readFile(known);
        // Another member's key, as after reinstalling a node under an old name.
        node.sh("sed 's/^pve1 /pve3 /' /etc/pve/nodes/pve1/ssh_known_hosts >/tmp/k && cat /tmp/k >" + known);

        Invocation fixed = bench.fix("ops", "{}", "-b", "--yes", "-v", "--checks", "cluster.member-login");

        assertThat(words(fixed))
                .contains("2 members cannot log in to pve3: Host key verification failed.")
                .contains("changed: cluster lab on pve3");
        assertThat(node.readFile(known).strip()).isEqualTo(published.strip());
    }

    private static void memberWithOlderQemu(RealNode node, RealFix bench) {
        node.sh(
                "cp /var/lib/dpkg/status /root/status && sed -i '/^Package: pve-qemu-kvm$/,/^$/s/^Version: .*/Version: 8.1.5-6/' /var/lib/dpkg/status");

        try {
            Invocation run = bench.fix("ops", "{}", "-b", "--check", "--checks", "cluster.versions");

            assertThat(words(run)).contains("upgrade pve2, one node at a time");
        } finally {
            // SharedCluster does not restore this file.
            node.sh("mv /root/status /var/lib/dpkg/status");
        }
    }

    private static void hostnameResolvingToLoopback(RealNode node, RealFix bench) {
        node.sh("cp /etc/hosts /root/hosts && printf '127.0.0.1 localhost\\n127.0.1.1 pve1\\n' >/etc/hosts");

        Invocation run = bench.fix("ops", "{}", "-b", "--check", "--checks", "host.boots");

        assertThat(words(run)).contains("make this the only line for that name in /etc/hosts");
        node.sh("cat /root/hosts >/etc/hosts");
    }
}
