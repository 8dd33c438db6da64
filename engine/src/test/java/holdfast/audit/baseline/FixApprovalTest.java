package holdfast.audit.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policies;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FixApprovalTest {

    private static final String CHECK = "a.check";

    /** The text is a status, or a severity followed by the faults of a failure. */
    private static Finding finding(String text) {
        List<String> words = List.of(text.split(" "));
        String first = words.getFirst().toUpperCase(Locale.ROOT);
        List<String> faults = words.subList(1, words.size());
        boolean startsWithStatus = faults.isEmpty() || first.equals("WAIVED");
        Finding.Status status = startsWithStatus ? Finding.Status.valueOf(first) : Finding.Status.FAIL;
        Severity severity = startsWithStatus ? Severity.HIGH : Severity.valueOf(first);
        return new Finding(
                CHECK,
                "",
                severity,
                status,
                "",
                Finding.Observation.NONE,
                Finding.Repair.NONE,
                Optional.empty(),
                Fingerprint.of(status, severity, faults),
                status == Finding.Status.SKIP
                        ? Basis.of(Optional.of(SkipReason.NOT_CONFIGURED), Optional.empty())
                        : Basis.of(faults, List.of(), List.of()));
    }

    private static Scan.Result scan(String result) {
        NodeResult node = new NodeResult(
                "pve1",
                "",
                Optional.empty(),
                NodeResult.State.OK,
                Optional.empty(),
                Optional.empty(),
                0,
                List.of(finding(result)),
                List.of());
        return new Scan.Result(List.of(node), List.of(), List.of(), List.of(), Map.of());
    }

    private static ApprovedFleet baseline(String result) {
        ApprovedFleet.Node node = new ApprovedFleet.Node(
                Optional.empty(), Optional.empty(), Map.of(CHECK, ApprovedResult.of(finding(result))));
        return new ApprovedFleet(Set.of(CHECK), Map.of("pve1", node), List.of(), List.of(), Map.of());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # approved,    before the fix, after it,     proposed
            high password, high password,  pass,         pass
            high a b,      high a b,       high a,       high a
            high password, high password,  medium key,   medium key
            high a,        high a,         high a b,     high a
            high a,        high a,         high b,       high a
            high a,        high a b,       medium b,     high a
            high a,        pass,           pass,         high a
            high a,        high a,         unknown,      high a
            pass,          skip,           skip,         skip
            pass,          pass,           low intruder, pass
            pass,          high a b,       high a,       pass
            high a,        waived a,       waived a,     waived a
            unknown,       waived a,       waived a,     waived a
            waived a,      high a,         high a,       waived a
            """)
    void onlyWhatTheFixHasImprovedIsProposed(String approved, String before, String after, String proposed) {
        assertThat(FixApproval.of(baseline(approved), scan(before), scan(after)))
                .isEqualTo(baseline(proposed));
    }

    @ParameterizedTest
    @CsvSource({"pass", "waived a"})
    void resultFromCachedOutputIsNotProposed(String after) {
        Target target =
                new Target("pve1", "pve1", OptionalInt.empty(), Optional.empty(), Optional.empty(), true, false);
        Scan.Seen seen = new Scan.Seen(
                new Assignment(target, Policies.builtIn().base()),
                Reading.unknown("not needed"),
                Reading.unknown("not needed"),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Set.of(CHECK));
        Scan.Result cached = new Scan.Result(scan(after).nodes(), List.of(), List.of(seen), List.of(), Map.of());

        Scan.Result cachedFirst =
                new Scan.Result(scan("high a").nodes(), List.of(), List.of(seen), List.of(), Map.of());

        assertThat(FixApproval.of(baseline("high a"), scan("high a"), cached)).isEqualTo(baseline("high a"));
        assertThat(FixApproval.of(baseline("high a"), cachedFirst, scan(after))).isEqualTo(baseline("high a"));
    }
}
