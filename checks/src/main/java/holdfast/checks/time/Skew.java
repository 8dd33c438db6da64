package holdfast.checks.time;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * Checks that the members of a cluster agree on the time, measured against the controller's clock.
 *
 * <p>Network latency makes each measurement a range. For example, pve1 is at 0 ± 10 ms and pve2 at 70 ± 10 ms, so they
 * are between 50 and 90 ms apart. The check fails with a limit of 40 ms, passes with 100 ms, and is unknown with 60 ms.
 */
@CheckInfo(
        id = "time.skew",
        title = "The clocks of the cluster members agree",
        problem = "Clock skew between cluster members",
        severity = Severity.HIGH,
        tags = {"cluster"},
        references = {
            "Proxmox VE Administration Guide, Cluster Manager, Requirements",
            "pve-ha-manager: timestamps more than 2 s ahead count as drift",
            "Ceph mon_clock_drift_allowed, 0.05 s"
        },
        sources = "The node's clock, and that of the controller")
public final class Skew implements Check.OfCluster<ClockOffset> {

    private record Measured(String node, ClockOffset clock) {

        double earliest() {
            return clock.millis() - clock.uncertaintyMillis();
        }

        double latest() {
            return clock.millis() + clock.uncertaintyMillis();
        }

        String evidence() {
            return "%s: %+.0f ms ± %.0f ms relative to this machine"
                    .formatted(node, clock.millis(), clock.uncertaintyMillis());
        }
    }

    /** The two clocks whose ranges are farthest apart. */
    private record ClockPair(Measured slow, Measured fast) {

        static ClockPair of(List<Measured> measured) {
            return new ClockPair(
                    Collections.min(measured, Comparator.comparingDouble(Measured::latest)),
                    Collections.max(measured, Comparator.comparingDouble(Measured::earliest)));
        }

        double minimumSkew() {
            return fast.earliest() - slow.latest();
        }

        double measuredSkew() {
            return fast.clock().millis() - slow.clock().millis();
        }

        String text(int limit) {
            double uncertainty = slow.clock().uncertaintyMillis() + fast.clock().uncertaintyMillis();
            return "the clocks of %s and %s are %.0f ms apart (measured to ±%.0f ms), which exceeds the limit of %d ms"
                    .formatted(slow.node(), fast.node(), measuredSkew(), uncertainty, limit);
        }

        Remedy remedy() {
            Advice sameSources = Advice.onNode(
                    "if they differ, configure the same sources in /etc/chrony, comment out makestep in chrony.conf until the clocks agree, and restart chrony",
                    "systemctl restart chrony");
            return Remedy.refused(
                    "aligning the clocks immediately would make the time jump, which HA and Ceph treat as a fault",
                    Advice.holdfast("if time.synchronized fails, fix it first", "fix --checks time.synchronized"),
                    "compare the time sources of %s and %s: chronyc -n sources".formatted(slow.node(), fast.node()),
                    sameSources.loading(Service.CHRONY.restart()),
                    "wait for chrony to slew the clocks, then scan again; never step the clock of a running member");
        }
    }

    @Override
    public Probe<ClockOffset> probe(Policy policy) {
        return new Probe.Clock();
    }

    @Override
    public Verdict evaluate(List<Member<ClockOffset>> members, Policy policy) {
        List<Measured> measured = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (Member<ClockOffset> member : members) {
            switch (member.reading()) {
                case Reading.Known(var clock) -> measured.add(new Measured(member.node(), clock));
                case Reading.Unknown<ClockOffset> _ -> unread.add(member.node());
            }
        }
        if (members.size() == 1) {
            return nothingToExamine("only one member of this cluster was scanned, so there is nothing to compare");
        }
        if (measured.size() < 2) {
            return unknown("the clocks of fewer than two members could be read");
        }
        int limit = policy.get(PolicyKeys.TIME_MAX_SKEW_MS);
        ClockPair widest = ClockPair.of(measured);
        return widest.minimumSkew() > limit ? failure(widest, measured, limit) : passOrUnknown(measured, unread, limit);
    }

    private static Verdict failure(ClockPair pair, List<Measured> measured, int limit) {
        return fail("%s", pair.text(limit))
                .comparedOn("outlier", outliers(measured, limit))
                .comparedOn("max-skew-ms", limit)
                .expected("at most %d ms".formatted(limit))
                .actual("%.0f ms".formatted(pair.measuredSkew()))
                .evidence(measured.stream().map(Measured::evidence).toList())
                .remedy(pair.remedy());
    }

    private static Verdict passOrUnknown(List<Measured> measured, List<String> unread, int limit) {
        double latest = measured.stream().mapToDouble(Measured::latest).max().orElseThrow();
        double earliest =
                measured.stream().mapToDouble(Measured::earliest).min().orElseThrow();
        double maximumSkew = latest - earliest;
        DoubleSummaryStatistics offsets =
                measured.stream().mapToDouble(one -> one.clock().millis()).summaryStatistics();
        double skew = offsets.getMax() - offsets.getMin();
        double uncertainty = maximumSkew - skew;
        if (uncertainty > limit) {
            return unknown(
                    "network latency is too high to measure a clock skew of %d ms: the accuracy is ±%.0f ms",
                    limit, uncertainty);
        }
        if (maximumSkew > limit) {
            return unknown(
                    "the clocks appear to be %.0f ms apart, but network latency limits the accuracy to ±%.0f ms",
                    skew, uncertainty);
        }
        if (!unread.isEmpty()) {
            return unknown("the clock of %s could not be read; the other clocks agree", String.join(", ", unread));
        }
        return pass("the clocks of %d members agree to within %.0f ms (±%.0f ms)", measured.size(), skew, uncertainty)
                .evidence("the clocks differ by at most %d ms".formatted(limit), "date +%s.%N on each member");
    }

    /** Returns the members more than half the limit from the median. Unlike the extremes, noise rarely changes them. */
    private static List<String> outliers(List<Measured> measured, int limit) {
        double[] sorted = measured.stream()
                .mapToDouble(one -> one.clock().millis())
                .sorted()
                .toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        return measured.stream()
                .filter(one -> Math.abs(one.clock().millis() - median) > limit / 2.0)
                .map(Measured::node)
                .sorted()
                .toList();
    }
}
