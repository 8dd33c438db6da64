package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.framework.Control;
import holdfast.audit.framework.Control.Coverage;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A small framework, and runs with results for it. */
public final class FrameworkSamples {

    public static final String NOTICE = "This is not a certification.";

    private FrameworkSamples() {}

    public static Framework framework(String name, String debian) {
        return new Framework(
                name,
                "Example Benchmark for Debian " + debian,
                "",
                debian,
                NOTICE,
                Map.of("1", "System"),
                List.of(
                        new Control("1.1", "First", Coverage.COVERED, "", List.of("cis.a")),
                        new Control("1.2", "Second", Coverage.COVERED, "", List.of("cis.b")),
                        new Control("1.3", "Third", Coverage.COVERED, "", List.of("cis.c")),
                        new Control("1.4", "rsync", Coverage.DEVIATION, "Proxmox VE needs it.", List.of()),
                        new Control("1.5", "Review", Coverage.MANUAL, "Read the list.", List.of())),
                true);
    }

    public static List<Framework> both() {
        return List.of(framework("cis-debian12", "12"), framework("cis-debian13", "13"));
    }

    public static Finding finding(String check, Status status, String message) {
        return ReportSamples.finding(
                new CheckPage(
                        check,
                        "Title of " + check,
                        "Problem",
                        List.of(),
                        Severity.LOW,
                        false,
                        List.of(),
                        List.of(),
                        ""),
                status,
                message,
                status == Status.WAIVED
                        ? Optional.of(ReportSamples.waivers().getFirst().waiver())
                        : Optional.empty());
    }

    public static NodeResult node(String name, String debian, Finding... findings) {
        return new NodeResult(
                name,
                "10.0.0.1",
                Optional.empty(),
                NodeResult.State.OK,
                Optional.empty(),
                Optional.of(new NodeFacts(name, "Debian GNU/Linux " + debian, "6.8", Map.of("pve-manager", "9.0"))),
                1,
                List.of(findings),
                List.of());
    }

    /** Returns a node with these results for the three checks. A skip is a deviation. */
    public static NodeResult node(String name, String debian, Status a, Status b, Status c) {
        return node(name, debian, result("cis.a", a), result("cis.b", b), result("cis.c", c));
    }

    private static Finding result(String check, Status status) {
        return finding(check, status, status == Status.SKIP ? "deviation: the node routes" : "as found");
    }

    public static NodeResult unreachable(String name) {
        return new NodeResult(
                name,
                "10.0.0.2",
                Optional.empty(),
                NodeResult.State.UNREACHABLE,
                Optional.of(new NodeResult.NodeError(Phase.CONNECT, "no route to host")),
                Optional.empty(),
                1,
                List.of(),
                List.of());
    }

    /** Returns a run that selected the checks for which a node has a finding. */
    public static Run run(NodeResult... nodes) {
        Run sample = ReportSamples.run();
        return new Run(
                sample.id(),
                "scan",
                sample.startedAt(),
                sample.finishedAt(),
                sample.context(),
                Stream.of(nodes)
                        .flatMap(node -> node.findings().stream())
                        .map(Finding::check)
                        .distinct()
                        .toList(),
                List.of(nodes),
                List.of());
    }

    /** Two releases, with a failure on two nodes, a deviation and a waiver: 5 of 7 control results pass. */
    public static Run mixed(NodeResult... more) {
        return run(Stream.concat(
                        Stream.of(
                                node("old", "12", Status.PASS, Status.PASS, Status.PASS),
                                node("pve1", "13", Status.PASS, Status.FAIL, Status.SKIP),
                                node("pve2", "13", Status.PASS, Status.FAIL, Status.WAIVED)),
                        Stream.of(more))
                .toArray(NodeResult[]::new));
    }

    public static Finding with(Finding finding, Basis basis) {
        return new Finding(
                finding.check(),
                finding.title(),
                finding.severity(),
                finding.status(),
                finding.message(),
                finding.observation(),
                finding.repair(),
                finding.waiver(),
                finding.fingerprint(),
                basis);
    }
}
