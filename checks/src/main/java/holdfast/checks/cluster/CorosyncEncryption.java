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
import holdfast.model.quorum.MemberState;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;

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

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.RUNNING;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        List<String> unencrypted = new ArrayList<>();
        List<String> evidence = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        List<String> found = new ArrayList<>();
        List<FaultId> ids = new ArrayList<>();
        boolean onlyInFile = false;
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state() instanceof Reading.Unknown<MemberState>(var why)) {
                unread.add("%s (%s)".formatted(view.node(), why));
            }
        }
        for (ClusterState.ConfigView view : cluster.configs()) {
            switch (view.running()) {
                case Reading.Unknown<CorosyncConf>(var why) -> unread.add("%s (%s)".formatted(view.node(), why));
                case Reading.Known<CorosyncConf>(var running) -> {
                    String description = description(running.protection());
                    found.add(description);
                    boolean enabledInFile = view.local()
                            .matches(file -> file.filter(
                                            copy -> copy.conf().protection().encrypted())
                                    .isPresent());
                    if (!running.protection().encrypted()) {
                        unencrypted.add(view.node());
                        ids.add(FaultId.of(
                                "unencrypted",
                                view.node(),
                                running.protection().transport(),
                                running.protection().cipher(),
                                running.protection().hash(),
                                enabledInFile));
                        onlyInFile |= enabledInFile;
                    }
                    evidence.add("%s: running with %s; /etc/corosync/corosync.conf: %s"
                            .formatted(view.node(), description, enabledInFile ? "encrypted" : "not encrypted"));
                }
            }
        }
        if (!unencrypted.isEmpty()) {
            return FaultId.addTo(
                            fail(
                                    "corosync on %s does not encrypt cluster traffic%s",
                                    String.join(", ", unencrypted),
                                    onlyInFile ? ": corosync.conf enables encryption, but has not been loaded" : ""),
                            ids.stream())
                    .expected("transport knet with a cipher and a hash: secauth: on")
                    .actual(String.join("; ", found.stream().distinct().toList()))
                    .evidence(evidence)
                    .remedy(Remedy.refused(
                            "members with and without encryption cannot communicate, so the cluster loses quorum during the change",
                            "schedule a maintenance window and disarm HA, because a member without quorum is fenced",
                            "if /etc/corosync/authkey does not exist, create it and copy it to all members: corosync-keygen",
                            "in a copy of /etc/pve/corosync.conf, set 'secauth: on' in the totem section, remove its transport, crypto_cipher and crypto_hash, and increase config_version, then move the copy into place (see the Administration Guide)",
                            "on all members: systemctl restart corosync",
                            "when the cluster is quorate, arm HA again"));
        }
        return unread.isEmpty() && !found.isEmpty()
                ? pass(
                                "corosync traffic is encrypted on every member that was checked: %s",
                                String.join("; ", found.stream().distinct().toList()))
                        .evidence(
                                "running totem settings",
                                found.stream().distinct().toList(),
                                "corosync-cmapctl totem")
                : unknown("the running corosync configuration could not be read on %s", String.join("; ", unread));
    }

    private static String description(CorosyncConf.Protection protection) {
        return "transport %s, cipher %s, hash %s"
                .formatted(protection.transport(), protection.cipher(), protection.hash());
    }
}
