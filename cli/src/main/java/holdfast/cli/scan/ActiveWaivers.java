package holdfast.cli.scan;

import holdfast.audit.result.Run;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.Plural;
import holdfast.model.policy.Waiver;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The short form of the waivers that a run has used. Those that need no attention yet share one line. */
record ActiveWaivers(Run run) {

    /** A summary of this many lines would save too little. */
    private static final int FEW = 2;

    private static final int NAMES = 4;

    List<String> lines() {
        List<Waiver> used = run.waivers().stream()
                .filter(review -> review.state() == WaiverReview.State.USED)
                .map(WaiverReview::waiver)
                .toList();
        List<Waiver> routine = used.stream()
                .filter(waiver -> !needsOwnLine(waiver))
                .sorted(Comparator.comparing(Waiver::expires))
                .toList();
        if (describe(routine).size() <= FEW) {
            return describe(used);
        }
        List<String> lines = new ArrayList<>(
                describe(used.stream().filter(this::needsOwnLine).toList()));
        long checks = routine.stream().map(Waiver::check).distinct().count();
        lines.add("%s until %s or later; use --all to list them"
                .formatted(
                        Plural.count(checks, lines.isEmpty() ? "check" : "more check"),
                        routine.getFirst().expires()));
        return lines;
    }

    /** An offline member is a node that was not checked. */
    private boolean needsOwnLine(Waiver waiver) {
        return waiver.isForOffline() || waiver.endsSoon(LocalDate.ofInstant(run.startedAt(), ZoneOffset.UTC));
    }

    /** Waivers that differ only in their subjects have the same line. */
    private static List<String> describe(List<Waiver> waivers) {
        return waivers.stream().map(ActiveWaivers::line).distinct().toList();
    }

    private static String line(Waiver waiver) {
        String nodes = Plural.list(waiver.nodes(), NAMES);
        return waiver.isForOffline()
                ? "%s may be offline until %s".formatted(nodes, waiver.expires())
                : "%s on %s until %s".formatted(waiver.check(), nodes, waiver.expires());
    }
}
