package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ConfigAdvice;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.SharedFileEdit;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks that the running corosync encrypts and authenticates the traffic between members. */
@CheckInfo(
        id = "cluster.encryption",
        title = "Corosync traffic is encrypted",
        problem = "Corosync traffic is not encrypted",
        severity = Severity.HIGH,
        tags = {"encryption"},
        references = {
            "corosync.conf(5), totem.secauth, totem.crypto_cipher, totem.crypto_hash",
            "HomeSecExplorer Proxmox Hardening Guide 3.2"
        })
public final class CorosyncEncryption implements Check.OfCluster<MemberState> {

    private static final String KEY = "/etc/corosync/authkey";

    /** How the running corosync of one member protects its traffic, and whether its file enables encryption. */
    private record MemberProtection(String node, CorosyncConf.Protection running, boolean isEnabledInFile) {

        static MemberProtection of(ClusterState.ConfigView view, CorosyncConf running) {
            boolean isEnabledInFile = view.local()
                    .orElse(Optional.empty())
                    .filter(copy -> copy.conf().protection().encrypted())
                    .isPresent();
            return new MemberProtection(view.node(), running.protection(), isEnabledInFile);
        }

        FaultId id() {
            return FaultId.of(
                    "unencrypted", node, running.transport(), running.cipher(), running.hash(), isEnabledInFile);
        }

        String settings() {
            return "transport %s, cipher %s, hash %s".formatted(running.transport(), running.cipher(), running.hash());
        }

        String evidence() {
            String inFile = isEnabledInFile ? "encrypted" : "not encrypted";
            return "%s: running with %s; /etc/corosync/corosync.conf: %s".formatted(node, settings(), inFile);
        }
    }

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.RUNNING;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        List<MemberProtection> found = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state() instanceof Reading.Unknown(var why)) {
                unread.add("%s (%s)".formatted(view.node(), why));
            }
        }
        for (ClusterState.ConfigView view : cluster.configs()) {
            switch (view.running()) {
                case Reading.Unknown(var why) -> unread.add("%s (%s)".formatted(view.node(), why));
                case Reading.Known(var running) -> found.add(MemberProtection.of(view, running));
            }
        }
        List<MemberProtection> unencrypted =
                found.stream().filter(member -> !member.running().encrypted()).toList();
        if (!unencrypted.isEmpty()) {
            return failure(cluster, unencrypted, found);
        }
        if (!unread.isEmpty() || found.isEmpty()) {
            return unknown("the running corosync configuration could not be read on %s", String.join("; ", unread));
        }
        List<String> settings = settings(found);
        return pass("corosync traffic is encrypted on every member that was checked: %s", String.join("; ", settings))
                .evidence("running totem settings", settings, "corosync-cmapctl totem");
    }

    private static Verdict failure(
            ClusterState cluster, List<MemberProtection> unencrypted, List<MemberProtection> all) {
        String names = unencrypted.stream().map(MemberProtection::node).collect(Collectors.joining(", "));
        String cause = unencrypted.stream().anyMatch(MemberProtection::isEnabledInFile)
                ? ": corosync.conf enables encryption, but has not been loaded"
                : "";
        Verdict.Fail failure = fail("corosync on %s does not encrypt cluster traffic%s", names, cause)
                .expected("transport knet with a cipher and a hash: secauth: on")
                .actual(String.join("; ", settings(all)))
                .evidence(all.stream().map(MemberProtection::evidence).toList())
                .remedy(remedy(cluster, all));
        return FaultId.addTo(failure, unencrypted.stream().map(MemberProtection::id));
    }

    private static List<String> settings(List<MemberProtection> members) {
        return members.stream().map(MemberProtection::settings).distinct().toList();
    }

    private static Remedy remedy(ClusterState cluster, List<MemberProtection> members) {
        String first = members.getFirst().node();
        List<String> steps = new ArrayList<>(List.of(
                "schedule a maintenance window",
                "if the cluster uses HA, stop it, because it fences a member without quorum; first on every member: systemctl stop pve-ha-lrm",
                "if you stop HA, then on every member: systemctl stop pve-ha-crm"));
        // A key that encrypts a member's traffic already must stay.
        if (members.stream().noneMatch(member -> member.running().encrypted())) {
            steps.add("on %s, create a key unless it has one: test -e %s || corosync-keygen".formatted(first, KEY));
            String others = cluster.names().values().stream()
                    .filter(name -> !cluster.idOf(name).equals(cluster.idOf(first)))
                    .collect(Collectors.joining(", "));
            if (!others.isEmpty()) {
                steps.add("on %s: %s".formatted(others, ConfigAdvice.copyFrom(cluster, first, KEY, KEY)));
            }
        }
        if (!members.stream().allMatch(MemberProtection::isEnabledInFile)) {
            steps.addAll(SharedFileEdit.steps(
                    cluster,
                    "set 'secauth: on' in the totem section, remove its transport, crypto_cipher and crypto_hash"));
        }
        steps.add("on every member: systemctl restart corosync");
        steps.add(
                "if you have stopped HA, wait for quorum, and then on every member: systemctl start pve-ha-crm pve-ha-lrm");
        return Remedy.refused(
                "members with and without encryption cannot communicate, so the cluster loses quorum during the change",
                steps.toArray(String[]::new));
    }
}
