package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.remote.probe.ScriptFile;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code host.boots} with the real systemd of both releases, whose debug output is no stable interface. */
@Tag("containers")
final class BootUnitsRealTest {
    private static final String STATES = ScriptFile.beside(BootUnitsRealTest.class, "unit-states.sh");

    @TempDir
    private Path directory;

    /** The verify command of systemd 252 does not report this itself. */
    @Test
    void missingSecondCommandOfSshIsFound() {
        examine(Release.BOOKWORM, Map.of("ssh-program", "ssh.service.d/local.conf"));
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    @Tag("exhaustive")
    void eachFaultNamesItsCause(Release release) {
        examine(
                release,
                Map.of(
                        "corosync-program",
                        "wait-for-vpn",
                        "alias-drop-in",
                        "sshd.service.d/local.conf",
                        "cycle",
                        "pve-cluster.service.d/local.conf",
                        "required-broken",
                        "/root/vpn.sh",
                        "required-failed",
                        "vpn.service",
                        "second-command",
                        "pveproxy.service.d/local.conf",
                        "environment-file",
                        "/etc/default/proxy",
                        "condition",
                        "wg0.conf",
                        "user",
                        "chrony.service.d/local.conf",
                        "rescue-target",
                        "set-default"));
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    @Tag("exhaustive")
    void faultsThatVerifyDoesNotReportAreFound(Release release) {
        examine(
                release,
                Map.of(
                        "writable-path",
                        "/srv/recordings",
                        "log-directory",
                        "/srv/log",
                        "shell-command",
                        "/root/vpn.sh",
                        "interpreter",
                        "/usr/bin/python2",
                        "requisite",
                        "vpn.service"));
    }

    private void examine(Release release, Map<String, String> causes) {
        RealCluster cluster = SharedCluster.fresh(release);
        RealFix bench = new RealFix(cluster, directory);
        RealNode node = cluster.node("pve1");
        enter(node, "save");
        assertThat(check(bench, node, "harmless").code()).isZero();
        causes.forEach((state, cause) -> assertThat(check(bench, node, state).out())
                .as(state)
                .contains(cause)
                .doesNotContain("PLANTED-SECRET"));
    }

    private static Invocation check(RealFix bench, RealNode node, String state) {
        try {
            enter(node, state);
            return bench.fix("ops", "{}", "-b", "--check", "--checks", "host.boots");
        } finally {
            enter(node, "healthy");
        }
    }

    private static void enter(RealNode node, String state) {
        node.sh("set -- " + state + "\n" + STATES);
    }
}
