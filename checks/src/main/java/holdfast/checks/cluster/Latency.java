package holdfast.checks.cluster;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.LinkStatistics;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Probe;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks that the corosync links are fast and stable. Whether they are up is the subject of {@link Links}. */
@CheckInfo(
        id = "cluster.latency",
        since = 3,
        title = "The corosync links are fast and stable",
        problem = "A corosync link has a high latency or goes down repeatedly",
        severity = Severity.MEDIUM,
        tags = {"availability"},
        references = {"Proxmox VE Administration Guide, Cluster Manager, Network Requirements", "cmap_keys(7)"},
        headlines = {
            @Headline(subject = "link-failures", text = "A corosync link goes down repeatedly"),
            @Headline(subject = "latency", text = "A corosync link has a high latency")
        })
public final class Latency implements Check.OfCluster<Latency.Facts> {

    record Facts(Membership membership, LinkStatistics statistics) {

        String name(int id) {
            return membership
                    .corosync()
                    .flatMap(conf -> conf.node(id))
                    .map(CorosyncConf.ConfNode::name)
                    .orElse("node " + id);
        }
    }

    /** A link between two members, whose names are in alphabetical order. */
    private record LinkEnds(int number, String first, String second) {

        static LinkEnds of(Facts member, LinkStatistics.Link link) {
            List<String> names = Stream.of(member.membership().nodeName(), member.name(link.peer()))
                    .sorted()
                    .toList();
            return new LinkEnds(link.number(), names.getFirst(), names.getLast());
        }

        /** The values are part of stored fingerprints, which omit a leading "and" or "between" of a name. */
        FaultId id(String kind) {
            return FaultId.of(kind, describe().replaceAll(" (between|and)", ""));
        }

        String describe() {
            return number + " between " + first + " and " + second;
        }
    }

    /** Each reboot of a member takes its links down once. */
    private static final int REPEATEDLY = 3;

    private static final Probe<Facts> PROBE = Probe.both(Membership.OF_COROSYNC, LinkStatistics.PROBE, Facts::new);

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        int limit = policy.get(PolicyKeys.CLUSTER_MAX_LATENCY_MS);
        Collection<Facts> known = Member.known(members).values();
        // Both ends report a link.
        Map<LinkEnds, Long> slow = new TreeMap<>(Comparator.comparing(LinkEnds::describe));
        Map<LinkEnds, Long> unstable = new TreeMap<>(Comparator.comparing(LinkEnds::describe));
        for (Facts member : known) {
            for (LinkStatistics.Link link : member.statistics().links()) {
                LinkEnds ends = LinkEnds.of(member, link);
                if (link.millis() > limit) {
                    slow.merge(ends, link.millis(), Math::max);
                }
                link.failures()
                        .filter(times -> times >= REPEATEDLY)
                        .ifPresent(times -> unstable.merge(ends, times, Math::max));
            }
        }
        Faults faults = new Faults();
        slow.forEach((link, millis) -> faults.add(
                link.id("latency"),
                "link %s has an average latency of %d ms".formatted(link.describe(), millis),
                "give corosync a network without storage, backup and migration traffic"));
        unstable.forEach((link, times) -> faults.add(
                link.id("link-failures"),
                "link %s went down %d times since the last scan".formatted(link.describe(), times),
                "unless a member was rebooted, check the cables, switch ports and load of that network; to see when the link went down, on %s: journalctl -u corosync -g 'is down'"
                        .formatted(link.first())));
        return faults.failure(
                        "at most %d ms, and fewer than %d failures between two scans".formatted(limit, REPEATEDLY))
                .or(() -> Member.unread(members))
                .orElseGet(() -> passed(known, limit));
    }

    private static Verdict passed(Collection<Facts> members, int limit) {
        List<LinkStatistics.Link> links = members.stream()
                .flatMap(member -> member.statistics().links().stream())
                .toList();
        String failures = links.stream().allMatch(link -> link.failures().isPresent())
                ? ", and none went down repeatedly since the last scan"
                : "; counting link failures needs an earlier scan in the history";
        long highest =
                links.stream().mapToLong(LinkStatistics.Link::millis).max().orElse(0);
        return Verdict.pass("no link has an average latency above %d ms%s", limit, failures)
                .evidence("latency_ave is at most %d ms".formatted(highest), LinkStatistics.SOURCE);
    }
}
