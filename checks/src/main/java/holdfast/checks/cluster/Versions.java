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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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

    private static final String QEMU = "pve-qemu-kvm";

    /** A machine type is named after QEMU's major and minor version, and an older QEMU does not support it. */
    private static final Pattern SERIES = Pattern.compile("(?:\\d+:)?(\\d{1,4}\\.\\d{1,4})\\b.*");

    @Override
    public Probe<NodeFacts> probe(Policy policy) {
        return NodeFacts.PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<NodeFacts>> members, Policy policy) {
        Map<String, List<String>> bySeries = new TreeMap<>(PackageVersion.ORDER);
        List<String> unread = new ArrayList<>();
        List<String> evidence = new ArrayList<>();
        for (Member<NodeFacts> member : members) {
            switch (member.reading()) {
                case Reading.Unknown<NodeFacts>(var why) -> unread.add("%s: %s".formatted(member.node(), why));
                case Reading.Known<NodeFacts>(var facts) -> {
                    Optional<String> series = Optional.ofNullable(
                                    facts.packages().get(QEMU))
                            .map(SERIES::matcher)
                            .filter(Matcher::matches)
                            .map(match -> match.group(1));
                    series.ifPresentOrElse(
                            known -> bySeries.computeIfAbsent(known, key -> new ArrayList<>())
                                    .add(member.node()),
                            () -> unread.add(
                                    "%s: dpkg did not report the version of %s".formatted(member.node(), QEMU)));
                    evidence.add(describe(member.node(), facts));
                }
            }
        }
        if (bySeries.size() > 1) {
            List<String> series = List.copyOf(bySeries.keySet());
            String newest = series.get(series.size() - 1);
            List<String> behind = bySeries.entrySet().stream()
                    .filter(entry -> !entry.getKey().equals(newest))
                    .flatMap(entry -> entry.getValue().stream())
                    .sorted(Comparator.naturalOrder())
                    .toList();
            return FaultId.addTo(
                            fail(
                                    "a guest started with QEMU %s on %s cannot live-migrate to %s",
                                    newest,
                                    String.join(", ", bySeries.getOrDefault(newest, List.of())),
                                    behind.stream()
                                            .map(node -> "%s (%s)".formatted(node, seriesOf(bySeries, node)))
                                            .collect(Collectors.joining(", "))),
                            bySeries.entrySet().stream()
                                    .map(entry -> FaultId.of("qemu-release", entry.getKey(), entry.getValue())))
                    .expected("the same QEMU release on all members")
                    .actual(String.join(", ", series))
                    .evidence(evidence)
                    .remedy(Remedy.refused(
                            "upgrades must be planned and run manually",
                            "upgrade %s, one node at a time (for a major version, follow the upgrade guide and run 'pve8to9 --full' first): apt update && apt full-upgrade"
                                    .formatted(String.join(", ", behind)),
                            "until then, migrate running guests only to members with the same or a newer version"));
        }
        if (!unread.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        return members.size() < 2
                ? nothingToExamine("only one member was scanned, so there is nothing to compare")
                : pass("all %d members have QEMU %s", members.size(), String.join(", ", bySeries.keySet()))
                        .evidence("QEMU " + String.join(", ", bySeries.keySet()), "dpkg -l pve-qemu-kvm");
    }

    private static String seriesOf(Map<String, List<String>> bySeries, String node) {
        return bySeries.entrySet().stream()
                .filter(entry -> entry.getValue().contains(node))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    private static String describe(String node, NodeFacts facts) {
        return "%s: Proxmox VE %s, QEMU %s, qemu-server %s, kernel %s"
                .formatted(
                        node,
                        version(facts, "pve-manager"),
                        version(facts, QEMU),
                        version(facts, "qemu-server"),
                        Clean.line(facts.kernel(), 60));
    }

    private static String version(NodeFacts facts, String name) {
        return Clean.line(facts.packages().getOrDefault(name, "unknown"), 40);
    }
}
