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
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.MemberState;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that every member runs corosync with the cluster's configuration, and would use it again after a restart. */
@CheckInfo(
        id = "cluster.config",
        title = "All members use the same corosync.conf",
        problem = "corosync.conf differs between cluster members",
        severity = Severity.HIGH,
        tags = {"change-gate"},
        references = {
            "corosync.conf(5), cmap_keys(7)",
            "Proxmox VE Administration Guide, Cluster Manager, Corosync Configuration"
        })
public final class Config implements Check.OfCluster<MemberState> {

    private static final Probe<MemberState> PROBE = Probe.both(
            ExpectedLines.of(Views.RUNNING, "cluster.corosync-conf", Map.of("corosync.conf", CorosyncConf.FILE_LINES)),
            Probe.attempt(ClusterFiles.PROBE),
            (state, files) -> new MemberState(
                    state.membership(), state.count(), state.corosync(), files, state.clock(), state.system()));

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = Views.of(members);
        List<String> divergences = cluster.divergences(Set.of());
        if (!divergences.isEmpty()) {
            return FaultId.addTo(fail("%s", String.join("; ", divergences)), ids(cluster))
                    .expected(
                            "the same version and contents on every member, both in the running corosync and in the two corosync.conf files")
                    .actual(Plural.count(divergences.size(), "difference"))
                    .evidence(evidence(cluster))
                    .remedy(
                            Remedy.refused(
                                    "holdfast cannot determine which configuration is correct, and a wrong one stops corosync on all members at once",
                                    "scan again in a few seconds: pmxcfs copies the shared file to each quorate member",
                                    "if the difference persists, compare /etc/pve/corosync.conf, /etc/corosync/corosync.conf and the running version on each member: corosync-cmapctl totem.config_version",
                                    "edit a copy of /etc/pve/corosync.conf, set config_version above the highest version on any member, and move the copy into place (see the Administration Guide)",
                                    "if the running configuration still differs, disarm HA, because a member without quorum is fenced, restart corosync on one member at a time, and arm HA again"));
        }
        List<String> unread = new ArrayList<>();
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state() instanceof Reading.Unknown<MemberState>(var why)) {
                unread.add("%s could not be queried (%s)".formatted(view.node(), why));
            }
        }
        Optional<Long> version = Optional.empty();
        for (ClusterState.ConfigView view : cluster.configs()) {
            if (view.running() instanceof Reading.Unknown<CorosyncConf>(var why)) {
                unread.add("the running corosync configuration on %s is unknown (%s)".formatted(view.node(), why));
            }
            if (view.local() instanceof Reading.Known<Optional<ClusterState.Copy>>(var local)) {
                if (local.isEmpty()) {
                    unread.add("%s has no /etc/corosync/corosync.conf".formatted(view.node()));
                }
                version = version.or(() -> local.map(copy -> copy.conf().configVersion()));
            }
            if (view.shared() instanceof Reading.Unknown<Optional<ClusterState.Copy>>(var why)) {
                unread.add("/etc/pve/corosync.conf on %s could not be read (%s)".formatted(view.node(), why));
            }
        }
        return unread.isEmpty() && version.isPresent()
                ? pass(
                                "corosync.conf version %d is loaded and matches both files on every member that was checked%s",
                                version.get(), Views.former(cluster))
                        .evidence(
                                "config_version " + version.get(),
                                "corosync-cmapctl totem.config_version; /etc/corosync/corosync.conf; /etc/pve/corosync.conf")
                : unknown("%s", String.join("; ", unread));
    }

    private static List<String> evidence(ClusterState cluster) {
        return cluster.configs().stream()
                .map(view -> "%s: running %s, /etc/corosync %s, /etc/pve %s"
                        .formatted(
                                view.node(),
                                switch (view.running()) {
                                    case Reading.Known<CorosyncConf>(var conf) -> conf.configVersion();
                                    case Reading.Unknown<CorosyncConf>(var why) -> "unknown (%s)".formatted(why);
                                },
                                version(view.local()),
                                version(view.shared())))
                .toList();
    }

    private static String version(Reading<Optional<ClusterState.Copy>> file) {
        return switch (file) {
            case Reading.Unknown<Optional<ClusterState.Copy>>(var why) -> "unknown (%s)".formatted(why);
            case Reading.Known<Optional<ClusterState.Copy>>(var copy) ->
                copy.map(there -> Long.toString(there.conf().configVersion())).orElse("no file");
        };
    }

    /** Each member's versions, and which of the configurations are equal. */
    private static Stream<FaultId> ids(ClusterState cluster) {
        Map<String, List<String>> sameText = new HashMap<>();
        List<FaultId> ids = new ArrayList<>();
        for (ClusterState.ConfigView view : cluster.configs()) {
            Map.of("local", view.local(), "shared", view.shared()).forEach((place, file) -> {
                if (file instanceof Reading.Known<Optional<ClusterState.Copy>>(var copy)) {
                    ids.add(FaultId.of(
                            place + "-version",
                            view.node(),
                            copy.stream()
                                    .map(there -> there.conf().configVersion())
                                    .toList()));
                    copy.ifPresent(
                            there -> sameText.computeIfAbsent(there.text().strip(), text -> new ArrayList<>())
                                    .add(view.node() + "/" + place));
                }
            });
            if (view.running() instanceof Reading.Known<CorosyncConf>(var running)) {
                ids.add(FaultId.of(
                        "running-version",
                        view.node(),
                        running.configVersion(),
                        view.local()
                                .matches(local -> local.filter(
                                                copy -> copy.conf().equals(running))
                                        .isPresent())));
            }
        }
        return Stream.concat(ids.stream(), sameText.values().stream().map(files -> FaultId.of("same-text", files)));
    }
}
