package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.ServiceLoads;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The fix of host.brute-force with Debian's fail2ban. */
@Tag("containers")
@Tag("exhaustive")
final class Fail2banRealTest {

    private static final String CHECK = "host.brute-force";
    private static final String ADMINS = "198.51.100.0/24";
    private static final String POLICY = "firewall: { admin_networks: [%s] }".formatted(ADMINS);
    private static final String OLD_JAIL = "/etc/fail2ban/jail.d/holdfast.conf";
    private static final String STATE = "systemctl is-active fail2ban; systemctl is-enabled fail2ban;"
            + " find /etc/fail2ban -type f | sort | xargs sha256sum | sha256sum";

    @TempDir
    Path directory;

    @Test
    void fixKeepsExemptionsAndUndoRestoresTheNode() {
        RealCluster cluster = SharedCluster.fresh(Release.BOOKWORM);
        RealNode node = cluster.node("pve1");
        attackWithFail2banStopped(node);
        operatorsExemptionsAreKeptAndUndoRestoresTheUnit(new RealFix(cluster, directory), node);
    }

    private static void attackWithFail2banStopped(RealNode node) {
        node.installFail2ban();
        // Like Proxmox VE, which has no rsyslog.
        node.sh("systemctl stop syslog.socket rsyslog && rm -f /var/log/auth.log");
        node.sh("printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/ports.conf && systemctl restart ssh");
        node.sh("for i in $(seq 110); do logger -t sshd --id=$((20000+i))"
                + " \"Connection closed by authenticating user root 203.0.113.77 port $i [preauth]\"; done");
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void fixUndoAndUpgradeWorkOnEveryRelease(Release release) {
        try (RealCluster lab = RealCluster.standalone(1, release)) {
            RealNode node = lab.node("pve1");
            RealFix fix = new RealFix(lab, directory);
            attackWithFail2banStopped(node);
            TargetPlan template = fix.plan(POLICY, CHECK, node).targets().getFirst();

            operatorsExemptionsAreKeptAndUndoRestoresTheUnit(fix, node);
            oldJailIsReplacedAndItsUndoKeepsExemptions(fix, node, template);
            overriddenExemptionsAreRolledBack(fix, node);
        }
    }

    private static void operatorsExemptionsAreKeptAndUndoRestoresTheUnit(RealFix fix, RealNode node) {
        node.sh("cp /etc/fail2ban/jail.conf /etc/fail2ban/jail.local");
        node.writeFile("/etc/fail2ban/jail.d/custom.conf", """
                [DEFAULT]
                ignoreip = 127.0.0.1/8 192.0.2.40
                [own_jail]
                enabled = true
                backend = systemd
                filter = sshd
                ignoreip = 192.0.2.41
                """);
        String before = node.sh(STATE);
        NodeState state = NodeState.withRuntime(node);
        RealFix.Run run = applied(fix, fix.plan(POLICY, CHECK, node));

        assertThat(exempt(node, "sshd")).contains("192.0.2.40", ADMINS);
        assertThat(exempt(node, "holdfast-proxmox")).contains("192.0.2.40", ADMINS);
        assertThat(exempt(node, "own_jail")).contains("192.0.2.41", ADMINS);
        assertThat(node.sh("systemctl is-enabled fail2ban")).isEqualTo("enabled\n");
        node.sh("for i in $(seq 6); do logger -t sshd --id=$((30000+i))"
                + " \"Connection closed by authenticating user root 203.0.113.78 port $i [preauth]\"; done");
        node.await("banning rejected keys", "fail2ban-client status sshd | grep -F 203.0.113.78");
        node.await("blocking both ports", "{ iptables -S; nft list ruleset; } | grep -E '22, ?2222'");
        assertThat(fix.plan(POLICY, CHECK, node).targets()).isEmpty();

        applied(fix, fix.undo(run));
        assertThat(node.sh(STATE)).isEqualTo(before);
        state.assertStillOn(node, "undone");
        node.sh("rm /etc/fail2ban/jail.d/custom.conf");
    }

    private static void oldJailIsReplacedAndItsUndoKeepsExemptions(RealFix fix, RealNode node, TargetPlan template) {
        node.writeFile("/etc/fail2ban/jail.local", "[DEFAULT]\nignoreip = 127.0.0.1/8 192.0.2.42\n");
        RealFix.Run old = applied(fix, oldFix(template));
        assertThat(exempt(node, "sshd")).doesNotContain(ADMINS);
        node.sh("fail2ban-client set holdfast-proxmox banip 198.51.100.5");

        RealFix.Run upgrade = applied(fix, fix.plan(POLICY, CHECK, node));
        node.sh("test ! -e " + OLD_JAIL);
        assertThat(exempt(node, "sshd")).contains("192.0.2.42", ADMINS);
        assertThat(node.sh("fail2ban-client status holdfast-proxmox")).doesNotContain("198.51.100.5");
        assertThat(fix.undo(old).refusals())
                .singleElement()
                .satisfies(refusal -> assertThat(refusal.why()).contains("filter.d/holdfast-proxmox"));

        applied(fix, fix.undo(upgrade));
        assertThat(exempt(node, "sshd")).contains("192.0.2.42", ADMINS);
        assertThat(exempt(node, "holdfast-proxmox")).contains("192.0.2.42", ADMINS);
    }

    private static void overriddenExemptionsAreRolledBack(RealFix fix, RealNode node) {
        node.writeFile("/etc/fail2ban/jail.d/zzz.local", "[holdfast-proxmox]\nignoreip = ::1\n");
        String before = node.sh(STATE);
        Outcome outcome = fix.run().one(fix.plan(POLICY, CHECK, node));
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.ROLLED_BACK);
        assertThat(outcome.message()).contains("holdfast-proxmox does not exempt " + ADMINS);
        assertThat(node.sh(STATE)).isEqualTo(before);
    }

    private static String exempt(RealNode node, String jail) {
        node.await("running the jail " + jail, "fail2ban-client get %s actions | grep following".formatted(jail));
        return node.sh("fail2ban-client get %s ignoreip".formatted(jail));
    }

    private static RealFix.Run applied(RealFix fix, Plan plan) {
        assertThat(plan.refusals()).isEmpty();
        RealFix.Run run = fix.run();
        Outcome outcome = run.one(plan);
        assertThat(outcome.state()).as(outcome.message()).isEqualTo(State.APPLIED);
        return run;
    }

    /** The plan that earlier versions created. */
    private static Plan oldFix(TargetPlan template) {
        Optional<String> jail = Optional.of("""
                # Written by holdfast for the check host.brute-force.
                [DEFAULT]
                ignoreip = 127.0.0.1/8 ::1 198.51.100.0/24

                [sshd]
                enabled = true
                backend = systemd
                journalmatch = _SYSTEMD_UNIT=ssh.service + _COMM=sshd + _COMM=sshd-session

                [holdfast-proxmox]
                enabled = true
                backend = systemd
                port = 8006
                maxretry = 5
                findtime = 1h
                bantime = 1h
                """);
        TargetPlan old = new TargetPlan(
                template.target(),
                template.stage(),
                template.account(),
                template.cluster(),
                template.inCluster(),
                template.executor(),
                template.verifiedOn(),
                template.peers(),
                true,
                List.of(),
                List.of(
                        template.files().getFirst(),
                        new PlannedFile(
                                OLD_JAIL, OLD_JAIL, Optional.empty(), jail, jail, PlannedFile.ABSENT, "0644", false)),
                List.of(),
                List.of(new Change.Validate("fail2ban-client -t", "fail2ban accepts its files")),
                List.of(new Change.Reload(
                        "systemctl restart fail2ban.service", "fail2ban reads its files", ServiceLoads.NONE)),
                List.of(),
                List.of(),
                Optional.empty(),
                false,
                AccessSummary.NONE);
        return new Plan(List.of(old), List.of(), List.of());
    }
}
