package holdfast.operation.fix.planning;

import holdfast.audit.result.Finding;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.operation.access.AccessHistory;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Keeps an outdated access list from creating a user that was offboarded. The records of all nodes of the run count. */
public record OffboardedUsers(FleetRecords records) {

    private record Node(String name, Reading<AccessHistory> history) {}

    /** Returns the scan with a refusal in place of each such fix. */
    public Scan.Result withheld(Scan.Result scan) {
        if (Stream.concat(
                        scan.nodes().stream().flatMap(node -> node.findings().stream()),
                        scan.clusters().stream().flatMap(cluster -> cluster.findings().stream()))
                .allMatch(finding -> created(finding).isEmpty())) {
            return scan;
        }
        List<Node> fleet = records.reached().stream()
                .map(node -> new Node(node.target().name(), records.of(node)))
                .toList();
        return new Scan.Result(
                scan.nodes().stream()
                        .map(node -> node.withFindings(node.findings().stream()
                                .map(finding -> checked(finding, List.of(node.name()), fleet))
                                .toList()))
                        .toList(),
                scan.clusters().stream()
                        .map(cluster -> cluster.withFindings(cluster.findings().stream()
                                .map(finding -> checked(finding, cluster.members(), fleet))
                                .toList()))
                        .toList(),
                scan.seen(),
                scan.aliases(),
                scan.uses());
    }

    private static List<String> created(Finding finding) {
        return finding.status() == Finding.Status.FAIL && finding.remedy().orElse(null) instanceof Remedy.Steps steps
                ? steps.changes().stream()
                        .flatMap(change -> change instanceof Change.Run run ? run.effects().stream() : Stream.empty())
                        .filter(effect -> effect.applies(Effect.Kind.USER))
                        .map(Effect::name)
                        .toList()
                : List.of();
    }

    private static Finding checked(Finding finding, List<String> members, List<Node> fleet) {
        List<String> users = created(finding);
        if (users.isEmpty()) {
            return finding;
        }
        for (Node node : fleet) {
            if (members.contains(node.name()) && node.history() instanceof Reading.Unknown<AccessHistory>(var why)) {
                return finding.withRemedy(Remedy.refused(
                        "could not determine whether a run on %s has offboarded a listed user: %s"
                                .formatted(node.name(), Clean.line(why, TextSize.VALUE)),
                        "resolve the error, then try again"));
            }
        }
        List<String> reasons = new ArrayList<>();
        List<String> advice =
                new ArrayList<>(List.of("update your clone of the policy, or remove the user from its access list"));
        for (String user : users) {
            fleet.stream()
                    .flatMap(node -> node.history().stream())
                    .flatMap(history -> history.offboardedUser(user).stream())
                    .findFirst()
                    .ifPresent(run -> {
                        reasons.add("%s offboarded the user %s, so it is not created".formatted(run.describe(), user));
                        advice.add("or, to create the user on purpose, run on a node: pveum user add "
                                + Shell.quote(user));
                    });
        }
        return reasons.isEmpty()
                ? finding
                : finding.withRemedy(Remedy.refused(String.join("; ", reasons), advice.toArray(String[]::new)));
    }
}
