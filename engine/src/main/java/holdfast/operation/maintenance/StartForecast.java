package holdfast.operation.maintenance;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.InactiveStorages;
import holdfast.model.proxmox.StartObstacle;
import holdfast.model.quorum.GuestNeed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides which of the things that a guest lacks for a planned start are refusals, and which are warnings. */
public final class StartForecast {
    public final List<String> refusals = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    private final InactiveStorages inactive = new InactiveStorages();
    private final MaintainedNode node;
    private final MaintenanceRequest request;

    /**
     * Evaluates the moves.
     *
     * @param here the result of the node itself
     * @param elsewhere those of the other members, which the choice of the targets has already considered
     */
    public StartForecast(
            MaintainedNode node,
            MaintenanceRequest request,
            List<GuestMove> moves,
            GuestStarts here,
            Map<String, GuestStarts> elsewhere) {
        this.node = node;
        this.request = request;
        for (GuestMove move : moves) {
            if (move.action() == GuestMove.Action.SHUTDOWN) {
                List<StartObstacle> obstacles = here.of(move.guest(), StartObstacle.Mode.START);
                add(move, obstacles, "start again after its shutdown");
                if (obstacles.isEmpty()) {
                    adviseOnTargets(move, elsewhere);
                }
            } else {
                add(move, here.of(move.guest(), StartObstacle.Mode.MIGRATION), "return to " + node.name());
                warnOfTargets(move, elsewhere);
            }
        }
        warnings.addAll(inactive.warnings());
    }

    private void add(GuestMove move, List<StartObstacle> obstacles, String start) {
        List<String> lines = new ArrayList<>();
        for (StartObstacle obstacle : obstacles) {
            if (obstacle.isCertain() && !request.assumesStart(move.guest())) {
                lines.add(obstacle.describe(start));
                lines.add("on %s, %s".formatted(node.name(), obstacle.repair()));
            } else if (obstacle.lacksStorage()) {
                inactive.add(node.name(), obstacle);
            } else if (obstacle.certainty() == StartObstacle.Certainty.DOUBTFUL) {
                warnings.add(obstacle.describe(start));
            } else {
                warnings.add(obstacle.describe(start) + "; " + obstacle.repair());
            }
        }
        if (!lines.isEmpty()) {
            lines.add("to continue regardless, add --assume-starts " + Job.id(move.guest()));
            refusals.add(String.join("\n", lines));
        }
    }

    private void warnOfTargets(GuestMove move, Map<String, GuestStarts> elsewhere) {
        elsewhere.forEach((member, starts) -> {
            boolean mayBeTarget = move.managed() || move.target().equals(Optional.of(member));
            for (StartObstacle obstacle : starts.of(move.guest(), StartObstacle.Mode.MIGRATION)) {
                if (mayBeTarget && obstacle.lacksStorage()) {
                    inactive.add(member, obstacle);
                } else if (mayBeTarget && !obstacle.isCertain()) {
                    warnings.add(obstacle.describe("start on " + member));
                }
            }
        });
    }

    /** The reason why a guest cannot move names one thing that each member lacks. This adds the repair of all of them. */
    private void adviseOnTargets(GuestMove move, Map<String, GuestStarts> elsewhere) {
        List<GuestNeed> lacking = move.obstacle().orElseThrow().lacking();
        Map<StartObstacle, List<String>> members = new LinkedHashMap<>();
        elsewhere.forEach((member, starts) -> {
            boolean isTheReason = starts.againstMigration(move.guest())
                    .filter(first -> lacking.contains(GuestNeed.against(first)))
                    .isPresent();
            for (StartObstacle obstacle : starts.of(move.guest(), StartObstacle.Mode.MIGRATION)) {
                if (isTheReason && obstacle.isCertain()) {
                    members.computeIfAbsent(obstacle, first -> new ArrayList<>())
                            .add(member);
                }
            }
        });
        Set<String> repairs = new LinkedHashSet<>();
        members.forEach((obstacle, names) -> repairs.add(obstacle.repairOn(Plural.list(names, 8))));
        warnings.addAll(repairs);
    }
}
