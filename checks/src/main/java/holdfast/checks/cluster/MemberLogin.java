package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.MemberLogins;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.List;

/** Checks that root on each member can log in to every other member with a key, as Proxmox VE does. */
@CheckInfo(
        id = "cluster.member-login",
        title = "Online cluster members can log in to each other over SSH",
        problem = "SSH login between cluster members fails",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "pve-cluster src/PVE/SSHInfo.pm, src/PVE/Cluster/Setup.pm",
            "Proxmox VE Administration Guide, Cluster Manager, Role of SSH in Proxmox VE Clusters"
        },
        headlines = {
            @Headline(
                    subject = "login-denied|host-key-rejected|connection-refused|(?:network-)?login-failed",
                    text = "SSH login between cluster members fails"),
            @Headline(
                    subject = "migration-tunnel-failed",
                    text = "A live migration between cluster members would fail"),
            @Headline(subject = "console-failed", text = "Consoles or shells fail between cluster members")
        })
public final class MemberLogin implements Check.OfCluster<MemberLogins> {

    @Override
    public Probe<MemberLogins> probe(Policy policy) {
        return MemberLogins.PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<MemberLogins>> members, Policy policy) {
        return evaluate(members, known(members));
    }

    /** A fix that has restored the logins must not be rolled back because a tunnel or a console fails. */
    @Override
    public Verdict evaluateFixed(List<Member<MemberLogins>> members, Policy policy) {
        return evaluate(members, List.of());
    }

    private static List<MemberLogins> known(List<Member<MemberLogins>> members) {
        return members.stream().flatMap(member -> member.reading().stream()).toList();
    }

    /** Evaluates the logins of all members, and also the tunnels and consoles of those in {@code withFeatures}. */
    private static Verdict evaluate(List<Member<MemberLogins>> members, List<MemberLogins> withFeatures) {
        LoginResults logins = new LoginResults(members);
        LoginCauses causes = new LoginCauses();
        known(members).forEach(causes::add);
        TunnelFaults tunnels = new TunnelFaults();
        withFeatures.forEach(tunnels::add);
        List<ConsoleFaults.Fault> consoles = ConsoleFaults.find(withFeatures, causes);
        MemberLoginFaults faults = new MemberLoginFaults(logins.failed(), logins.tested(), tunnels, consoles, causes);

        List<String> unread = new ArrayList<>(logins.unknown());
        unread.addAll(tunnels.unknown());
        // A maintenance ignores consoles, so they must not hide a login whose result is unknown.
        if (faults.includeLoginsOrTunnels() || (!consoles.isEmpty() && unread.isEmpty())) {
            return faults.failure(new MemberLoginFix(members, causes));
        }
        for (MemberLogins member : withFeatures) {
            if (!member.settings().unread().isEmpty()) {
                unread.add("sshd on %s did not report whether it permits terminals"
                        .formatted(Clean.line(member.name(), TextSize.NAME)));
            }
        }
        if (!unread.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        return logins.tested() == 0 ? nothingToExamine("no other member is online") : passed(logins, tunnels);
    }

    private static Verdict passed(LoginResults logins, TunnelFaults tunnels) {
        String text = logins.tested() < logins.possible()
                ? "%d of the %d SSH logins between members were tested and succeeded"
                        .formatted(logins.tested(), logins.possible())
                : "all %d SSH logins between members succeeded".formatted(logins.tested());
        if (tunnels.tested() > 0) {
            text += ", and so did %s for live migrations".formatted(Plural.count(tunnels.tested(), "tunnel"));
        }
        return pass("%s", text)
                .evidence("successful logins as root", logins.describeTested(), "ssh -o BatchMode=yes MEMBER true");
    }
}
