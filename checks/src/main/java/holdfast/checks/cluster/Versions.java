package holdfast.checks.cluster;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.FaultId;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.proxmox.NodeFacts;
import holdfast.text.Clean;
import holdfast.text.PackageVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A running guest can be moved from each member to each other one. */
@CheckInfo(
        title = "All members have the same QEMU release",
        problem = "Running guests cannot move to members with an older version",
        severity = Severity.LOW,
        tags = {"availability"},
        references = {
            "QEMU, Migration, Backwards compatibility",
            "qemu-server src/PVE/QemuServer.pm, config_to_command",
            "Proxmox VE Administration Guide, Virtual Machine Migration"
        })
public final class Versions implements Check.OfCluster<NodeFacts> {

    private static final String QEMU = "pve-qemu-kvm";

    /** A machine type is named after the first two numbers of QEMU's version, and an older QEMU does not know it. */
    private static final Pattern SERIES = Pattern.compile("(?:\\d+:)?(\\d{1,4}\\.\\d{1,4})\\b.*");

    @Override
    public Probe<NodeFacts> probe(Policy policy) {
        return NodeFacts.PROBE;
    }

    @Override
    public Verdict judge(List<Member<NodeFacts>> members, Policy policy) {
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
                                    "%s: dpkg does not tell the version of %s".formatted(member.node(), QEMU)));
                    evidence.add(words(member.node(), facts));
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
                                    "a guest that was started by QEMU %s on %s cannot move to %s while it runs",
                                    newest,
                                    String.join(", ", bySeries.getOrDefault(newest, List.of())),
                                    behind.stream()
                                            .map(node -> "%s (%s)".formatted(node, seriesOf(bySeries, node)))
                                            .collect(Collectors.joining(", "))),
                            bySeries.entrySet().stream()
                                    .map(entry -> FaultId.of("qemu-release", entry.getKey(), entry.getValue())))
                    .expected("one series of QEMU on all members")
                    .actual(String.join(", ", series))
                    .evidence(evidence)
                    .remedy(Remedy.refused(
                            "an upgrade is somebody's to plan",
                            "bring %s up to the others' version, one at a time: apt update && apt full-upgrade (to another major version by its guide, after pve8to9 --full)"
                                    .formatted(String.join(", ", behind)),
                            "until then, move running guests towards the newer version only"));
        }
        if (!unread.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        return members.size() < 2
                ? notApplicable("one member was asked: there is nothing to compare")
                : pass("all %d members have QEMU %s", members.size(), String.join(", ", bySeries.keySet()));
    }

    private static String seriesOf(Map<String, List<String>> bySeries, String node) {
        return bySeries.entrySet().stream()
                .filter(entry -> entry.getValue().contains(node))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    private static String words(String node, NodeFacts facts) {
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
