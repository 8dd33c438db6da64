package holdfast.operation.fix.planning;

import holdfast.inventory.Assignment;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.node.RemoteFiles;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Creates plans for changes that an operator requests, and that no check proposes. */
public final class DirectPlans {

    private DirectPlans() {}

    /** The steps of a target; {@code guarded} if they can cut off access. */
    public record Steps(List<PlannedCommand> commands, List<PlannedFile> files, List<String> notes, boolean guarded) {}

    public static TargetPlan onNode(Assignment node, Membership membership, Steps steps) {
        return plan(node.target().name(), Optional.empty(), List.of(node), membership, steps);
    }

    /**
     * Plans a change to {@code /etc/pve}.
     *
     * @param members the members that verify it; the first applies it
     */
    public static TargetPlan onCluster(String name, List<Assignment> members, Membership membership, Steps steps) {
        return plan("cluster " + name, Optional.of(name), members, membership, steps);
    }

    private static TargetPlan plan(
            String target, Optional<String> cluster, List<Assignment> nodes, Membership membership, Steps steps) {
        return new TargetPlan(
                target,
                cluster.isPresent() ? Stage.CLUSTER : Stage.NODE,
                Optional.empty(),
                cluster,
                membership.clustered()
                        ? Optional.of(membership.clusterName().orElse("without a name"))
                        : Optional.empty(),
                nodes.getFirst(),
                nodes,
                Peers.of(membership),
                steps.guarded(),
                List.of(),
                steps.files(),
                steps.commands(),
                List.of(),
                List.of(),
                List.of(),
                steps.notes(),
                Optional.empty(),
                false,
                AccessSummary.NONE);
    }

    /** Reads existing files, and plans an edit that takes effect immediately. */
    public static Reading<List<PlannedFile>> edit(
            Sessions sessions, Assignment node, Set<String> paths, UnaryOperator<String> edit) {
        if (paths.isEmpty()) {
            return Reading.known(List.of());
        }
        try (RootSession session = sessions.open(node.target())) {
            Map<String, RemoteFiles.RemoteFile> found = RemoteFiles.inspect(session, paths, Set.of());
            List<PlannedFile> files = new ArrayList<>();
            for (String path : paths) {
                RemoteFiles.RemoteFile file = found.get(path);
                if (file == null || !PlannedFile.digest(file.text()).equals(file.digest())) {
                    return Reading.unknown("%s could not be read", path);
                }
                files.add(new PlannedFile(
                        file.real(),
                        path,
                        file.text(),
                        file.text(),
                        file.text().map(edit),
                        file.digest(),
                        "0600",
                        false));
            }
            return Reading.known(files);
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        } catch (PlanException e) {
            return new Reading.Unknown<>(e.reason().why());
        }
    }
}
