package holdfast.checks.config;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Approved runs that have another CA, or that are older than some watched items. */
final class BaselineTest {

    private static final String AUTH = "pve1:/etc/pam.d/common-auth";
    private static final String SSHD = "pve1:/etc/ssh/sshd_config";
    private static final String CERTIFICATE = "pve1:" + ConfigSnapshot.CUSTOM_CERTIFICATE;
    private static final String KERNELS = "pve1:" + ConfigSnapshot.KERNEL_LIST;
    private static final String DIRECTIVES = "pve1:" + ConfigSnapshot.KERNEL_DIRECTIVES;

    private final DriftBench node = new DriftBench(Map.of(
            "pve1:/",
            "",
            "pve1:" + ConfigSnapshot.PACKAGES,
            "offered openssh-server 1\nshipped openssh-server /etc/ssh/sshd_config\n",
            "pve1:" + ConfigSnapshot.SSHD_READ,
            "",
            SSHD,
            "Port 22\n",
            AUTH,
            "auth required pam_unix.so (hidden, a000000000000001)\nlocal changes: (hidden, a000000000000002)\n",
            "pve1:/etc/crontab",
            "(hidden, a000000000000003)\n",
            KERNELS,
            "entire file: (hidden, a000000000000004)\n",
            DIRECTIVES,
            ""));

    private void changeKey() {
        node.now.replaceAll((item, text) -> text.replace("(hidden, a", "(hidden, b"));
    }

    @Test
    void newCaIsNamedOnceAndTheOtherItemsAreStillCompared() {
        changeKey();
        node.changedIdentity = Optional.of(new ConfigIdentity("old pve1", "new pve1"));
        assertThat(node.fails()).matches("the Proxmox VE CA changed, so edits of [^;]*");
        node.edit(AUTH, "auth required", "auth sufficient pam_permit.so\nauth required");
        node.append("pve1:/etc/cron.d/new", "(hidden, b000000000000005)");
        assertThat(node.fails()).contains("'auth sufficient pam_permit.so' added", "cron.d/new added");
        assertThat(((Verdict.Fail) node.verdict()).actual()).isEqualTo("3 differences");
    }

    @Test
    void newKeyFailsAlsoWithTheSameCertificate() {
        changeKey();
        assertThat(node.fails()).startsWith("the key of the Proxmox VE CA changed");
    }

    @Test
    void digestsAreComparedWhileTheKeyIsTheSame() {
        node.changedIdentity = Optional.of(new ConfigIdentity("ca pve1", "ca lab"));
        node.edit("pve1:/etc/crontab", "03", "99");
        assertThat(node.fails()).contains("changed from pve1 to lab", "/etc/crontab changed");
    }

    @Test
    void unreadableCaNeverPasses() {
        node.changedIdentity =
                Optional.of(new ConfigIdentity("ca pve1", ConfigIdentity.withoutCa("fleet.yml", "pve1")));
        node.edit(SSHD, "22", "23");
        assertThat(node.fails()).startsWith("the Proxmox VE CA cannot be read").contains("'Port 23' added");
    }

    @Test
    void ambiguousBaselineFailsWithoutComparing() {
        node.approved.clear();
        node.changedIdentity = Optional.of(new ConfigIdentity("", "new pve1"));
        assertThat(node.fails()).isEqualTo("the Proxmox VE CA changed, so nothing can be compared (author unknown)");
    }

    @Test
    void sshdSettingsAreNamedWithTheirBlock() {
        node.append("pve1:/etc/ssh/Include/opt/site.conf", "Match User ann\nPermitTunnel yes");
        assertThat(node.fails())
                .contains("sshd setting 'PermitTunnel yes' under 'Match User ann' added to pve1:/opt/site.conf");
    }

    @Test
    void upgradeOfTheUnmodifiedSshdConfigIsNoDrift() {
        node.mode = "report";
        node.append(SSHD, "UsePAM yes");
        node.edit("pve1:" + ConfigSnapshot.PACKAGES, "server 1", "server 2");
        node.passes();
    }

    @Test
    void approvalWithoutSshdStillPasses() {
        node.approved.keySet().removeIf(key -> ConfigItem.of(key).group() == ConfigItem.Group.SSHD);
        node.edit(KERNELS, "04", "99");
        assertThat(node.passes())
                .contains("sshd's configuration")
                .endsWith("compared only after you approve a new scan");
        node.now.put(DIRECTIVES, "(hidden, a000000000000005)\n");
        assertThat(node.fails()).startsWith(KERNELS + " changed");
    }

    @Test
    void lostCustomCertificateIsDrift() {
        node.approved.put(CERTIFICATE, "in use\n");
        node.now.put(CERTIFICATE, "in use\n");
        node.passes();
        node.now.put(CERTIFICATE, "not in use\n");
        assertThat(node.fails()).contains("pve1 lost its custom certificate or its key");
    }

    @Test
    void approvalWithoutTheUseOfACertificateStillPasses() {
        node.now.put(CERTIFICATE, "in use\n");
        assertThat(node.passes())
                .endsWith("the use of a custom certificate is compared only after you approve a new scan");
    }
}
