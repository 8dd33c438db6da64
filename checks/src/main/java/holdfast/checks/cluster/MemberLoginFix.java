package holdfast.checks.cluster;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Member;
import holdfast.base.text.Names;
import holdfast.model.proxmox.MemberLogins;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The fix of {@link MemberLogin}. It publishes a member's keys if only their absence makes the logins fail. */
record MemberLoginFix(List<Member<MemberLogins>> members, LoginCauses settings) {

    /** Without quorum, the command waits 80 s before it fails. */
    private static final Duration UPDATECERTS = Duration.ofSeconds(100);

    /** A member whose keys the cluster does not know. */
    private record UnknownKeyMember(String node, MemberLogins logins) {}

    /** Returns the fix for the logins that no setting of sshd or ssh explains. */
    Remedy remedy(List<FailedLogin> failed) {
        CharSequence[] named = failed.stream()
                .flatMap(login -> login.namedRepairs().stream())
                .distinct()
                .toArray(CharSequence[]::new);
        if (named.length > 0) {
            return refused("holdfast changes neither root's password nor root's key", named);
        }
        List<UnknownKeyMember> causes = unknownKeyMembers(failed);
        String unlinked = causes.stream()
                .filter(member -> !member.logins().isLinked())
                .map(UnknownKeyMember::node)
                .collect(Collectors.joining(", "));
        if (!unlinked.isEmpty()) {
            return localKeyFile(unlinked);
        }
        if (causes.size() == 1) {
            MemberLogins only = causes.getFirst().logins();
            if (failed.stream().allMatch(login -> login.isExplainedBy(only)) && Names.isNodeName(only.name())) {
                return publishKeys(causes.getFirst());
            }
        }
        List<CharSequence> advice = new ArrayList<>();
        causes.forEach(member -> advice.add("on %s: pvecm updatecerts".formatted(member.node())));
        advice.add(diagnosis(failed.getFirst()));
        String reason = causes.isEmpty()
                ? "the cluster already has the keys of all members, so the logins fail for another reason"
                : "the logins fail for more than one reason";
        return refused(reason, advice.toArray(CharSequence[]::new));
    }

    private List<UnknownKeyMember> unknownKeyMembers(List<FailedLogin> failed) {
        List<UnknownKeyMember> found = new ArrayList<>();
        for (Member<MemberLogins> member : members) {
            if (member.reading() instanceof Reading.Known(var logins)
                    && failed.stream().anyMatch(login -> login.isExplainedBy(logins))) {
                found.add(new UnknownKeyMember(member.node(), logins));
            }
        }
        return found;
    }

    private static Remedy localKeyFile(String nodes) {
        return refused(
                "/root/.ssh/authorized_keys on %s is a local file instead of a link to the cluster's file, so its keys could be lost"
                        .formatted(nodes),
                "back up the file on %s: cp -L /root/.ssh/authorized_keys /root/authorized_keys.kept".formatted(nodes),
                "then on %s, merge its keys into the cluster's file and restore the link: pvecm updatecerts"
                        .formatted(nodes));
    }

    private static Remedy publishKeys(UnknownKeyMember member) {
        String name = member.logins().name();
        String purpose = "publish the SSH keys of %s to the cluster".formatted(name);
        List<String> files =
                List.of("/etc/pve/priv/authorized_keys", "/etc/pve/nodes/%s/ssh_known_hosts".formatted(name));
        Change publish = new Change.Run("pvecm updatecerts", purpose, "", files, UPDATECERTS);
        Change gain = new Change.Gain("root access on all members for the SSH key of root on " + name);
        return Remedy.steps(publish, gain)
                .guarded()
                .needing(Remedy.Need.EVERY_MEMBER)
                .on(member.node())
                .given(new Change.Precondition(
                        "test -e /etc/pve/priv/pve-root-ca.key",
                        "the key of the cluster CA is missing, so 'pvecm updatecerts' would replace the CA",
                        "restore that key first: see certificate.expiry"))
                .advising(List.of("on %s: pvecm updatecerts".formatted(member.node())));
    }

    /** Returns the step that shows the cause of a login for which no setting was found. */
    private Advice diagnosis(FailedLogin login) {
        String target = login.targetName();
        if (login.isRefused()) {
            return Advice.onNode(
                    "on %s, test the configuration and start sshd; correct any line that the test names, and repeat. If sshd was already running, a firewall rejects the connection"
                            .formatted(target),
                    "mkdir -p /run/sshd && sshd -t && systemctl reset-failed ssh && systemctl start ssh");
        }
        if (settings.limitsUsers(login.from(), login.to())) {
            return Advice.holdfast(
                    "sshd on %s admits only certain users or groups; check that these include root from the members"
                            .formatted(target),
                    "scan --checks sshd.root-login");
        }
        return Advice.onNode(
                "on %s, read why sshd has rejected the login; if it has logged none, sshd is stopped or a firewall blocks it"
                        .formatted(target),
                "journalctl -u ssh -n 30");
    }
}
