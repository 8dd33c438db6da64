package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The fixes of the logging checks with Debian's rsyslog, journald and logrotate. A second node is the collector. */
@Tag("containers")
@Tag("exhaustive")
final class LoggingRealTest {

    private static final String INSTALL = "export DEBIAN_FRONTEND=noninteractive; apt-get -qq update &&"
            + " apt-get -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install %s 2>&1";

    private static final String STATE = "dpkg-query -W 'rsyslog*'; systemctl is-active rsyslog;"
            + " cat /etc/rsyslog.d/* 2>&1; ls /var/spool/rsyslog 2>&1; :";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void fixesAreVerifiedAndUndone() throws IOException, JournalException {
        RealCluster cluster = SharedCluster.fresh(Release.BOOKWORM);
        RealNode node = cluster.node("pve1");
        RealNode collector = cluster.node("pve2");
        String policy = prepare(node, collector);
        try {
            node.sh(INSTALL.formatted("logrotate"));
            node.writeFile(
                    "/etc/logrotate.d/pve", "/var/log/pveproxy/access.log {\n\trotate 3\n\tmissingok\n\tdaily\n}\n");
            node.writeFile("/etc/systemd/journald.conf.d/short.conf", "[Journal]\nMaxRetentionSec=1day\n");
            String before = node.sh(STATE);
            RealFix fix = new RealFix(cluster, directory);

            Invocation fixed =
                    fix.fix("ops", policy, "--yes", "-l", "pve1", "--checks", "logging.forwarding,logging.retention");

            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            awaitLine(collector, node.sh("cat /run/holdfast-log-marker").strip());
            assertThat(node.readFile("/etc/logrotate.d/pve")).contains("rotate 7");
            String lookup = policy.replace(
                    " }",
                    ", verify_command: 'echo $HOLDFAST_NODE $HOLDFAST_MARKER >%s; exit 1' }"
                            .formatted(directory.resolve("asked")));
            assertThat(fix.fix("ops", lookup, "--yes", "-l", "pve1", "--checks", "logging.forwarding")
                            .out())
                    .contains("[manual fix]");
            assertThat(directory.resolve("asked")).content().startsWith("pve1 holdfast-marker-");
            fix.undo(fixed);
            assertThat(node.sh(STATE)).isEqualTo(before);
            assertThat(node.sh("cat /etc/logrotate.d/pve /etc/systemd/journald.conf.d/zz-*"))
                    .contains("rotate 7", "MaxRetentionSec=7day");
        } finally {
            collector.sh("systemctl stop collector");
        }
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void linesWaitForATrustedCollector(Release release) throws IOException, JournalException {
        try (RealCluster cluster = RealCluster.standalone(2, release)) {
            RealNode node = cluster.node("pve1");
            RealNode collector = cluster.node("pve2");
            String policy = prepare(node, collector);
            // Like Proxmox VE, which has no rsyslog.
            node.sh("dpkg --purge rsyslog 2>&1; mkdir -p /var/log/pve/tasks");
            RealFix fix = new RealFix(cluster, directory);
            String[] words = {"--yes", "-l", "pve1", "--checks", "logging.forwarding"};

            collect(collector, "other.test");
            assertThat(fix.fix("ops", policy, words).code()).isEqualTo(4);
            assertThat(collector.sh("cat /root/received")).doesNotContain("holdfast-marker");

            collect(collector, "logs.test");
            Invocation fixed = fix.fix("ops", policy, words);
            assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
            node.sh("echo '::1 - - [01/01/2027:00:00:00 +0000] \"GET /console?vncticket=SECRET HTTP/1.1\" 101 -'"
                    + " >>/var/log/pveproxy/access.log; echo UPID:task >>/var/log/pve/tasks/index");
            awaitLine(collector, "GET /console HTTP/1.1\" 101");
            awaitLine(collector, "UPID:task");

            String stopped = node.sh("date +%s").strip();
            collector.sh("systemctl stop collector");
            assertThat(fix.fix("ops", policy, words).code()).isEqualTo(1);
            // Lines are lost until rsyslog notices that the connection is closed.
            node.await("suspended", "logger probe; journalctl -t rsyslogd -S @" + stopped + " | grep -q ' suspended'");
            node.sh("seq -f 'waiting-%g-' 3000 | logger");
            node.await("a queue on disk", "ls /var/spool/rsyslog/holdfast-queue.0*");
            node.sh("systemctl restart rsyslog");
            collect(collector, "logs.test");
            collector.await("all lines", """
                    grep -o 'waiting-[0-9]*-' /root/received >/root/found
                    ! seq -f 'waiting-%g-' 3000 | grep -vxFf /root/found | sed -n '1p;$p;$=' | grep .
                    """);

            // About 7 MB against a limit of 2 MB.
            collector.sh("systemctl stop collector");
            node.sh("sed -i s/256m/2m/ /etc/rsyslog.d/00-holdfast-forward.conf && systemctl restart rsyslog");
            node.sh("seq -f %01000g 6000 | logger");
            // journald drops lines while the syslog socket is full, so each attempt logs one.
            node.await("local logging", "logger after-the-flood; grep -q after-the-flood /var/log/syslog");
            assertThat(Integer.parseInt(node.sh("cat /var/spool/rsyslog/holdfast-queue.0* | wc -c")
                            .strip()))
                    .isLessThan(3 << 20);

            node.sh("sed -i s/\\\"2m/\\\"256m/ /etc/rsyslog.d/00-holdfast-forward.conf");
            fix.undo(fixed);
            assertThat(node.sh("command -v rsyslogd; find /var/spool -name 'holdfast-*'"))
                    .isEmpty();
        }
    }

    /** Starts the collector, and returns the policy. */
    private String prepare(RealNode node, RealNode collector) throws IOException {
        collector.sh(INSTALL.formatted("rsyslog-openssl"));
        collector.sh("""
                cd /root && : >received
                new() { name=$1; shift; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \\
                    -keyout $name.key -out $name.pem -subj /CN=$name "$@" 2>&1; }
                new ca
                for host in logs.test other.test; do new $host -addext subjectAltName=DNS:$host -CA ca.pem -CAkey ca.key; done
                """);
        collect(collector, "logs.test");
        node.sh("apt-get -qq update; echo '%s logs.test' >>/etc/hosts".formatted(collector.address()));
        Path ca = Files.writeString(directory.resolve("ca.pem"), collector.readFile("/root/ca.pem"));
        return "logging: { collector: 'logs.test:6514', collector_ca: '%s' }".formatted(ca);
    }

    private static void collect(RealNode collector, String name) {
        collector.writeFile("/root/collector.conf", """
                global(defaultNetstreamDriverCAFile="/root/ca.pem" defaultNetstreamDriverCertFile="/root/%1$s.pem"
                    defaultNetstreamDriverKeyFile="/root/%1$s.key")
                module(load="imtcp" streamDriver.name="ossl" streamDriver.mode="1" streamDriver.authMode="anon")
                input(type="imtcp" port="6514")
                *.* /root/received
                """.formatted(name));
        collector.sh("systemctl stop collector 2>&1;"
                + " systemd-run -q --collect -u collector -p Type=notify rsyslogd -n -iNONE -f /root/collector.conf");
    }

    private static void awaitLine(RealNode collector, String text) {
        collector.await(text, "grep -qF '%s' /root/received".formatted(text));
    }
}
