package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.PackageVersion;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that all members have the same QEMU release, so that a running guest can migrate between any two. */
@CheckInfo(
        id = "cluster.versions",
        title = "All members have the same QEMU release",
        problem = "Running guests cannot migrate to members with an older QEMU",
        severity = Severity.LOW,
        tags = {"availability"},
        references = {
            "QEMU, Migration, Backwards compatibility",
            "qemu-server src/PVE/QemuServer.pm, config_to_command",
            "Proxmox VE Administration Guide, Virtual Machine Migration"
        })
public final class Versions implements Check.OfCluster<NodeFacts> {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_KERNEL_LENGTH = 60;

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_VERSION_LENGTH = 40;

    private static final String QEMU = "pve-qemu-kvm";

    /** A machine type is named after QEMU's major and minor version, and an older QEMU does not support it. */
    private static final Pattern SERIES = Pattern.compile("(?:\\d+:)?(?<series>\\d{1,4}\\.\\d{1,4})\\b.*");

    /** The members by their QEMU release, the newest last. */
    private record MixedReleases(NavigableMap<String, List<String>> bySeries) {

        Verdict.Fail failure() {
            Stream<FaultId> ids = bySeries.entrySet().stream()
                    .map(entry -> FaultId.of("qemu-release", entry.getKey(), entry.getValue()));
            return FaultId.addTo(fail("%s", text()), ids)
                    .expected("the same QEMU release on all members")
                    .actual(String.join(", ", bySeries.keySet()))
                    .remedy(remedy());
        }

        /** Returns the release of each member that does not have the newest. */
        private Map<String, String> outdated() {
            Map<String, String> byNode = new TreeMap<>();
            bySeries.headMap(bySeries.lastKey())
                    .forEach((series, nodes) -> nodes.forEach(node -> byNode.put(node, series)));
            return byNode;
        }

        private String text() {
            String sources = String.join(", ", bySeries.lastEntry().getValue());
            String targets = outdated().entrySet().stream()
                    .map(node -> "%s (%s)".formatted(node.getKey(), node.getValue()))
                    .collect(Collectors.joining(", "));
            return "a guest started with QEMU %s on %s cannot live-migrate to %s"
                    .formatted(bySeries.lastKey(), sources, targets);
        }

        private Remedy remedy() {
            return Remedy.refused(
                    "upgrades must be planned and run manually",
                    "on %s, upgrade one node at a time (for a major version, follow the upgrade guide and run 'pve8to9 --full' first): apt update && apt full-upgrade"
                            .formatted(String.join(", ", outdated().keySet())),
                    "until then, migrate running guests only to members with the same or a newer version");
        }
    }

    @Override
    public Probe<NodeFacts> probe(Policy policy) {
        return NodeFacts.PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<NodeFacts>> members, Policy policy) {
        NavigableMap<String, List<String>> bySeries = new TreeMap<>(PackageVersion.ORDER);
        List<String> unread = new ArrayList<>();
        List<String> evidence = new ArrayList<>();
        for (Member<NodeFacts> member : members) {
            member.reading().ifKnown(facts -> evidence.add(describe(member.node(), facts)));
            switch (member.reading().then(Versions::series)) {
                case Reading.Unknown(var why) -> unread.add("%s: %s".formatted(member.node(), why));
                case Reading.Known(var series) ->
                    bySeries.computeIfAbsent(series, _ -> new ArrayList<>()).add(member.node());
            }
        }
        if (bySeries.size() > 1) {
            return new MixedReleases(bySeries).failure().evidence(evidence);
        }
        if (!unread.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        return members.size() < 2
                ? nothingToExamine("only one member was scanned, so there is nothing to compare")
                : pass("all %d members have QEMU %s", members.size(), String.join(", ", bySeries.keySet()))
                        .evidence("QEMU " + String.join(", ", bySeries.keySet()), "dpkg -l pve-qemu-kvm");
    }

    private static Reading<String> series(NodeFacts facts) {
        Matcher version = SERIES.matcher(facts.packages().getOrDefault(QEMU, ""));
        return version.matches()
                ? Reading.known(version.group("series"))
                : Reading.unknown("dpkg did not report the version of %s", QEMU);
    }

    private static String describe(String node, NodeFacts facts) {
        return "%s: Proxmox VE %s, QEMU %s, qemu-server %s, kernel %s"
                .formatted(
                        node,
                        version(facts, "pve-manager"),
                        version(facts, QEMU),
                        version(facts, "qemu-server"),
                        Clean.line(facts.kernel(), FINGERPRINT_KERNEL_LENGTH));
    }

    private static String version(NodeFacts facts, String name) {
        return Clean.line(facts.packages().getOrDefault(name, "unknown"), FINGERPRINT_VERSION_LENGTH);
    }
}
