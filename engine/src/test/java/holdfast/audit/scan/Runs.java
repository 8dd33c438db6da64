package holdfast.audit.scan;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.model.policy.Waiver;
import holdfast.remote.node.Phase;
import holdfast.testkit.StoredFindings;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Synthetic runs for tests of code that processes runs. */
public final class Runs {

    /** The start time of the first run. */
    public static final Instant START = Instant.parse("2026-11-22T04:00:00Z");

    private Runs() {}

    /** Returns a finding whose fingerprint is derived from its status and message. */
    public static Finding finding(String check, Severity severity, Finding.Status status, String message) {
        boolean failing = status == Finding.Status.FAIL || status == Finding.Status.WAIVED;
        return StoredFindings.withoutBasis(
                check,
                "Title of " + check,
                severity,
                status,
                message,
                failing ? "the wanted state" : "",
                failing ? message : "",
                failing ? List.of("evidence of " + message) : List.of(),
                failing ? List.of("fix it") : List.of(),
                Optional.empty(),
                Optional.empty(),
                status == Finding.Status.WAIVED ? Optional.of(waiver(check, "2027-01-31")) : Optional.empty(),
                false,
                Fingerprint.of(status, severity, List.of(message)));
    }

    /** The finding as an older release stored it, with a fingerprint of its wording. */
    public static Finding inVersion1(Finding finding) {
        return StoredFindings.withoutBasis(
                finding.check(),
                finding.title(),
                finding.severity(),
                finding.status(),
                finding.message(),
                finding.expected(),
                finding.actual(),
                finding.evidence(),
                finding.advice(),
                finding.snippet(),
                finding.remedy(),
                finding.waiver(),
                finding.fixable(),
                Fingerprint.ofWording(finding.status(), finding.severity(), finding.message()));
    }

    /** A failure whose waiver has expired. */
    public static Finding expired(String check, Severity severity, String message) {
        Finding failing = finding(check, severity, Finding.Status.FAIL, message);
        return StoredFindings.withoutBasis(
                failing.check(),
                failing.title(),
                severity,
                failing.status(),
                message,
                failing.expected(),
                failing.actual(),
                failing.evidence(),
                failing.advice(),
                failing.snippet(),
                failing.remedy(),
                Optional.of(waiver(check, "2026-10-31")),
                failing.fixable(),
                failing.fingerprint());
    }

    /** A waiver of a check on all nodes. */
    public static Waiver waiver(String check, String expires) {
        return new Waiver(check, List.of("*"), "until the move", "ops", LocalDate.parse(expires));
    }

    /** A node that was read. */
    public static NodeResult node(String name, Finding... findings) {
        return new NodeResult(
                name,
                "192.0.2.1",
                Optional.empty(),
                NodeResult.State.OK,
                Optional.empty(),
                Optional.empty(),
                100,
                List.of(findings),
                List.of());
    }

    /** Returns an unreachable node whose results are all unknown. */
    public static NodeResult unreachable(String name, String... checks) {
        return new NodeResult(
                name,
                "192.0.2.9",
                Optional.empty(),
                NodeResult.State.UNREACHABLE,
                Optional.of(new NodeResult.NodeError(Phase.CONNECT, "no route to host")),
                Optional.empty(),
                5000,
                Stream.of(checks)
                        .map(check -> finding(check, Severity.HIGH, Finding.Status.UNKNOWN, "no route to host"))
                        .toList(),
                List.of());
    }

    /** Returns the cluster after its CA was renewed. */
    public static ClusterResult renewed(ClusterResult earlier, String id) {
        return new ClusterResult(
                earlier.name(),
                Optional.of(id),
                new ClusterResult.Lineage(
                        Optional.of("key of " + id), List.of(earlier.id().orElseThrow())),
                earlier.members(),
                earlier.count(),
                earlier.findings(),
                List.of());
    }

    /** A cluster with its findings. */
    public static ClusterResult cluster(String name, String id, List<String> members, Finding... findings) {
        return new ClusterResult(
                name,
                id.isEmpty() ? Optional.empty() : Optional.of(id),
                members,
                Optional.empty(),
                List.of(findings),
                List.of());
    }

    /** The run of the given day, counted from the first one. */
    public static Run run(int day, List<NodeResult> nodes, ClusterResult... clusters) {
        Instant started = START.plus(Duration.ofDays(day));
        return new Run(
                "%tY%<tm%<tdT040000Z-%06x".formatted(started.atZone(ZoneOffset.UTC), day),
                "scan",
                started,
                started.plusSeconds(2),
                new Run.Context(
                        "0.1.0", "ops", "desk", List.of("fleet.yml"), "0".repeat(64), "", Series.parse("fleet.yml")),
                Stream.concat(
                                nodes.stream().flatMap(node -> node.findings().stream()),
                                Stream.of(clusters).flatMap(cluster -> cluster.findings().stream()))
                        .map(Finding::check)
                        .distinct()
                        .sorted()
                        .toList(),
                nodes,
                List.of(clusters));
    }
}
