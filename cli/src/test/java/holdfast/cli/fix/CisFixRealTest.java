package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The CIS fixes and the guard of PAM changes. Containers share the host's kernel, so the tag kernel is always skipped. */
@Tag("containers")
@Tag("exhaustive")
final class CisFixRealTest {

    @TempDir
    private Path directory;

    private Invocation fix(RealFix fix, String checks) {
        return fix.fix("ops", "{}", "--yes", "-l", "pve1", "--checks", checks, "--skip-tags", "kernel");
    }

    private static List<String> planned(Invocation run) throws JournalException {
        return FixBench.journal(run).planned().values().stream()
                .flatMap(target -> target.checks().stream())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void fixesAreAppliedOnceAndUndone(Release release) throws JournalException {
        RealCluster cluster = SharedCluster.fresh(release);
        RealNode node = cluster.node("pve1");
        // These parameters belong to the container's network namespace.
        node.sh("for d in /proc/sys/net/ipv[46]; do mount --bind $d $d && mount -o remount,bind,rw $d; done");
        RealFix fix = new RealFix(cluster, directory);
        NodeState before = NodeState.withAllConfiguration(node);

        Invocation fixed = fix(fix, "cis.*");

        assertThat(FixBench.ended(FixBench.journal(fixed), State.APPLIED)).contains("pve1");
        assertThat(planned(fixed))
                .contains("cis.pam-faillock", "cis.pam-pwhistory", "cis.pam-nullok", "cis.sudo-log", "cis.sshd-banner");
        // The lab's package source lacks the module, which must not roll back the other fixes.
        assertThat(planned(fixed)).doesNotContain("cis.pam-pwquality-installed");

        NodeState after = NodeState.withAllConfiguration(node);
        assertThat(fix(fix, "cis.*").code()).isEqualTo(fixed.code());
        after.assertStillOn(node, "after the second fix");

        Invocation undone = fix.undo(fixed);
        before.assertStillOn(node, "after\n" + undone.out());
    }

    @ParameterizedTest
    @CsvSource({
        "requisite pam_deny.so, the correct password was rejected",
        "sufficient pam_permit.so, a wrong password was accepted"
    })
    void brokenAuthStackIsRolledBack(String rule, String reason) throws IOException {
        RealCluster cluster = SharedCluster.fresh(Release.TRIXIE);
        RealNode node = cluster.node("pve1");
        Path check = Files.writeString(directory.resolve("site.pam.yml"), """
                id: site.pam
                title: The auth stack is replaced
                severity: low
                require: [{file: /etc/pam.d/common-auth, contains: replaced}]
                fix: [{line: 'auth %s # replaced', in: /etc/pam.d/common-auth, replaces: '^auth.*pam_unix'}]
                """.formatted(rule));
        NodeState before = NodeState.withAllConfiguration(node);

        Invocation fixed = new RealFix(cluster, directory)
                .fix("ops", "{}", "--yes", "-l", "pve1", "--checks-dir", check.toString(), "--checks", "site.pam");

        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isEqualTo(4);
        assertThat(fixed.out().replaceAll("\\s+", " ")).contains(reason);
        before.assertStillOn(node, "after the rollback");
    }

    @Test
    void locallyModifiedStackRefusesOnlyTheFixesThatNeedPamAuthUpdate() throws JournalException {
        RealCluster cluster = SharedCluster.fresh(Release.TRIXIE);
        cluster.node("pve1").sh("sed -i '/^auth.*pam_unix/i auth optional pam_echo.so local' /etc/pam.d/common-auth");

        Invocation fixed = fix(new RealFix(cluster, directory), "cis.pam-faillock,cis.pam-pwhistory,cis.su-restricted");

        assertThat(planned(fixed)).containsExactly("cis.su-restricted");
        assertThat(FixBench.ended(FixBench.journal(fixed), State.APPLIED)).contains("pve1");
    }

    @Test
    void administratorAccountIgnoresTheDefaultExpiry() {
        RealCluster cluster = SharedCluster.fresh(Release.TRIXIE);
        RealNode node = cluster.node("pve1");
        node.sh("echo 'PASS_MAX_DAYS 365' >>/etc/login.defs; useradd -D -f 45 -e 2099-01-01");
        String policy = "host: { admin_user: chief, admin_keys: ['%s'] }"
                .formatted(node.sh("head -n 1 ~ops/.ssh/authorized_keys").strip());

        Invocation fixed = new RealFix(cluster, directory)
                .fix("ops", policy, "--yes", "-l", "pve1", "--checks", "host.admin-account");

        assertThat(fixed.code()).as(fixed.out() + fixed.err()).isZero();
        assertThat(node.sh("getent shadow chief | cut -d: -f5,7,8").strip()).isEqualTo("99999::");
    }
}
