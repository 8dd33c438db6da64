package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ConfigAdvice;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.Rejoin;
import holdfast.model.quorum.RejoinFault;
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

/** Checks that every member runs corosync with the cluster's configuration, and would rejoin after a restart. */
@CheckInfo(
        id = "cluster.config",
        title = "All members use the same corosync.conf",
        problem = "corosync.conf differs between cluster members",
        severity = Severity.HIGH,
        tags = {"change-gate"},
        references = {
            "corosync.conf(5), cmap_keys(7), corosync(8)",
            "Proxmox VE Administration Guide, Cluster Manager, Corosync Configuration"
        },
        headlines = {
            @Headline(subject = "shared-file rejected", text = "corosync rejects its configuration"),
            @Headline(subject = "shared-file incompatible", text = "corosync cannot load its changed configuration"),
            @Headline(subject = "no-rejoin \\S+ UNKNOWN"),
            @Headline(subject = "no-rejoin", text = "A member may not rejoin the cluster after a restart"),
            @Headline(subject = "\\S+-version|same-text")
        })
public final class Config implements Check.OfCluster<Config.Facts> {

    record Facts(MemberState state, Reading<CorosyncStart> start) {}

    private static final Probe<Facts> PROBE = Probe.both(
            ExpectedLines.of(
                    MemberProbes.CONFIGURATIONS,
                    "cluster.corosync-conf",
                    Map.of("corosync.conf", CorosyncConf.FILE_LINES)),
            Probe.attempt(CorosyncStart.PROBE),
            Facts::new);

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<Member<MemberState>> states = new ArrayList<>();
        Map<String, Reading<CorosyncStart>> starts = new HashMap<>();
        for (Member<Facts> member : members) {
            states.add(new Member<>(member.node(), member.reading().map(Facts::state)));
            starts.put(member.node(), member.reading().then(Facts::start));
        }
        ClusterState cluster = MemberProbes.of(states);
        Rejoin rejoin = Rejoin.of(cluster, starts);
        List<String> faults = rejoin.describeWithDifferences(rejoin.faults(), cluster, Set.of());
        return faults.isEmpty() ? withoutFault(cluster, rejoin) : failure(cluster, rejoin, faults);
    }

    private static Verdict failure(ClusterState cluster, Rejoin rejoin, List<String> faults) {
        List<FaultId> ids = new ArrayList<>();
        if (!cluster.divergences(Set.of()).isEmpty()) {
            ids.addAll(differenceIds(cluster));
        }
        rejoin.sharedFault().ifPresent(fault -> ids.add(FaultId.of(Rejoin.SHARED_KEY, fault)));
        for (RejoinFault fault : rejoin.faults()) {
            if (fault.cause() != RejoinFault.Cause.SHARED_FILE) {
                ids.add(FaultId.of(Rejoin.MEMBER_KEY, fault.node(), fault.cause()));
            }
        }
        // The failure of one member must not let a maintenance reboot another that was not examined.
        List<String> sentences = new ArrayList<>(faults);
        for (ClusterState.MemberView view : cluster.queried()) {
            String why = rejoin.unread().get(view.node());
            if (why != null && view.state().isKnown()) {
                ids.add(FaultId.of(Rejoin.MEMBER_KEY, view.node(), "UNKNOWN"));
                sentences.add(undetermined(view.node(), why));
            }
        }
        return FaultId.addTo(fail("%s", String.join("; ", sentences)), ids.stream())
                .expected(
                        "one valid configuration and one key on every member, both in the running corosync and in its files")
                .actual(Plural.count(faults.size(), "fault"))
                .evidence(cluster.configs().stream().map(Config::evidence).toList())
                .remedy(Remedy.refused(
                        "holdfast cannot determine which configuration is correct, and a wrong one stops corosync on all members at once",
                        new ConfigAdvice(cluster, rejoin).steps().toArray(String[]::new)));
    }

    private static Verdict withoutFault(ClusterState cluster, Rejoin rejoin) {
        List<String> unread = unread(cluster, rejoin);
        Optional<Long> version = cluster.configs().stream()
                .flatMap(view -> view.local().orElse(Optional.empty()).stream())
                .map(copy -> copy.conf().configVersion())
                .findFirst();
        if (!unread.isEmpty() || version.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        String former = MemberProbes.former(cluster);
        return pass(
                        "corosync.conf version %d is loaded and matches both files on every member that was checked%s",
                        version.get(), former)
                .evidence(
                        "config_version " + version.get(),
                        "corosync-cmapctl totem.config_version; /etc/corosync/corosync.conf; /etc/pve/corosync.conf")
                .evidence("corosync accepts the file, and no key file differs", "corosync -t; /etc/corosync/authkey");
    }

    private static List<String> unread(ClusterState cluster, Rejoin rejoin) {
        List<String> unread = new ArrayList<>();
        for (ClusterState.MemberView view : cluster.queried()) {
            if (view.state() instanceof Reading.Unknown(var why)) {
                unread.add("%s could not be queried (%s)".formatted(view.node(), why));
            }
        }
        for (ClusterState.ConfigView view : cluster.configs()) {
            if (view.running() instanceof Reading.Unknown(var why)) {
                unread.add("the running corosync configuration on %s is unknown (%s)".formatted(view.node(), why));
            }
            if (view.local().matches(Optional::isEmpty)) {
                unread.add("%s has no /etc/corosync/corosync.conf".formatted(view.node()));
            }
            if (view.shared() instanceof Reading.Unknown(var why)) {
                unread.add("/etc/pve/corosync.conf on %s could not be read (%s)".formatted(view.node(), why));
            }
        }
        if (unread.isEmpty()) {
            cluster.unresponsive()
                    .forEach(member ->
                            unread.add("%s reported no vote count (%s)".formatted(member.node(), member.why())));
            rejoin.unread().forEach((node, why) -> unread.add(undetermined(node, why)));
        }
        return unread;
    }

    private static String undetermined(String node, String why) {
        return "could not determine whether %s would rejoin after a restart: %s".formatted(node, why);
    }

    private static String evidence(ClusterState.ConfigView view) {
        String running = switch (view.running()) {
            case Reading.Known(var conf) -> Long.toString(conf.configVersion());
            case Reading.Unknown(var why) -> "unknown (%s)".formatted(why);
        };
        return "%s: running %s, /etc/corosync %s, /etc/pve %s"
                .formatted(view.node(), running, version(view.local()), version(view.shared()));
    }

    private static String version(Reading<Optional<ClusterState.Copy>> file) {
        return switch (file) {
            case Reading.Unknown(var why) -> "unknown (%s)".formatted(why);
            case Reading.Known(var copy) ->
                copy.map(present -> Long.toString(present.conf().configVersion()))
                        .orElse("no file");
        };
    }

    /** Each member's versions, and which of the configurations are equal. */
    private static List<FaultId> differenceIds(ClusterState cluster) {
        List<FaultId> ids = new ArrayList<>();
        Map<String, List<String>> filesByText = new HashMap<>();
        for (ClusterState.ConfigView view : cluster.configs()) {
            for (ConfigFile file : ConfigFile.known(view)) {
                ids.add(file.versionId());
                file.text()
                        .ifPresent(text -> filesByText
                                .computeIfAbsent(text, _ -> new ArrayList<>())
                                .add(file.name()));
            }
            view.running().ifKnown(running -> ids.add(runningId(view, running)));
        }
        filesByText.values().forEach(files -> ids.add(FaultId.of("same-text", files)));
        return ids;
    }

    private static FaultId runningId(ClusterState.ConfigView view, CorosyncConf running) {
        Optional<CorosyncConf> local = view.local().orElse(Optional.empty()).map(ClusterState.Copy::conf);
        return FaultId.of("running-version", view.node(), running.configVersion(), local.equals(Optional.of(running)));
    }

    /** A member's local or shared corosync.conf. The copy is empty if the file does not exist. */
    private record ConfigFile(String node, String place, Optional<ClusterState.Copy> copy) {

        static List<ConfigFile> known(ClusterState.ConfigView view) {
            List<ConfigFile> files = new ArrayList<>();
            view.local().ifKnown(copy -> files.add(new ConfigFile(view.node(), "local", copy)));
            view.shared().ifKnown(copy -> files.add(new ConfigFile(view.node(), "shared", copy)));
            return files;
        }

        String name() {
            return node + "/" + place;
        }

        Optional<String> text() {
            return copy.map(file -> file.text().strip());
        }

        FaultId versionId() {
            List<Long> version =
                    copy.stream().map(file -> file.conf().configVersion()).toList();
            return FaultId.of(place + "-version", node, version);
        }
    }
}
