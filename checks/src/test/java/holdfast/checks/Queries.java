package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.accounts.AccessComparison;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.NodeUse;
import holdfast.model.accounts.PlannedLoss;
import holdfast.model.accounts.SshFilter;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.AdvisedCommands;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Examines and runs the queries that a fix makes for its plan. */
public final class Queries {

    private Queries() {}

    /** The changes without the queries. */
    public static List<Change> actions(Remedy.Steps steps) {
        return steps.changes().stream()
                .filter(change -> !(change instanceof Precondition
                        || change instanceof Change.Caveat
                        || change instanceof AccessEffect
                        || change instanceof Change.Verify
                        || change instanceof Change.Lifetime))
                .toList();
    }

    /** The accesses that end, as far as the scan knows their users. */
    public static List<String> ends(Remedy.Steps steps) {
        return Stream.concat(
                        all(steps).filter(query -> query.command().isEmpty()).map(Precondition::why),
                        ends(compared(steps)).stream())
                .toList();
    }

    public static List<String> ends(AccessComparison access) {
        List<String> losses = access.ends(true).stream().map(PlannedLoss::text).toList();
        losses.forEach(AdvisedCommands::verify);
        return losses;
    }

    /** The comparison of access without recent clients. */
    public static AccessComparison compared(Remedy.Steps steps) {
        AccessEffect change = AccessEffect.in(steps.changes().stream());
        return new AccessComparison(
                "pve1",
                change,
                change,
                new NodeUse(
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        NodeUse.Search.COMPLETE,
                        true,
                        false),
                SshFilter.UNKNOWN);
    }

    /** The same with the clients of the {@link ScriptNode} in this directory. */
    public static AccessComparison compared(Remedy.Steps steps, Path root) {
        AccessEffect change = compared(steps).change();
        return new AccessComparison(
                "pve1",
                change,
                change,
                NodeUse.parse(String.join("\n", run(NodeUse.query(change), root)), change, new LoginUsed("ops", true)),
                SshFilter.UNKNOWN);
    }

    /** The notes that only a verbose plan shows. */
    public static List<String> caveats(Remedy.Steps steps) {
        return steps.changes().stream()
                .flatMap(change -> change instanceof Change.Caveat(var text) ? Stream.of(text) : Stream.empty())
                .toList();
    }

    /** The only query whose sentence contains this text. */
    public static Precondition query(Remedy.Steps steps, String text) {
        List<Precondition> found =
                all(steps).filter(query -> query.why().contains(text)).toList();
        assertThat(found).hasSize(1);
        return found.getFirst();
    }

    /** Runs a command with the files and programs of a {@link ScriptNode} in this directory, and returns its lines. */
    public static List<String> run(String command, Path root) {
        String moved = command.replaceAll("(?<![\\w/.])/(?=(etc|var|sys|proc)/)", root + "/");
        Output output = new ScriptNode(root).run(new ProbeCommand("query", moved, Duration.ofSeconds(30)));
        assertThat(output.stderr()).isEmpty();
        assertThat(output.ok()).as(output.stdout()).isTrue();
        return output.stdout().replace(root.toString(), "").lines().toList();
    }

    private static Stream<Precondition> all(Remedy.Steps steps) {
        return steps.changes().stream().filter(Precondition.class::isInstance).map(Precondition.class::cast);
    }
}
