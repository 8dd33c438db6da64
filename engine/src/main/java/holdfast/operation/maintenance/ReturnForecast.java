package holdfast.operation.maintenance;

import holdfast.base.text.PackageVersion;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the guests that could not return to a node, because it is an {@link OlderMember} for their target. */
public final class ReturnForecast {

    private static final String UPGRADE_FIRST = "upgrade this node first, for example with --upgrade --in-place";

    final List<String> refusals = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();

    /** The warnings that no longer apply once the node is upgraded. */
    final List<String> untilUpgraded = new ArrayList<>();

    /** The moves, of which those that are certain to be final no longer return. */
    final List<GuestMove> moves;

    private ReturnForecast(List<GuestMove> moves) {
        this.moves = new ArrayList<>(moves);
    }

    static ReturnForecast of(
            Operations operations,
            MaintainedNode node,
            MaintenanceRequest request,
            Simulation simulation,
            GuestPlan guests) {
        ReturnForecast forecast = new ReturnForecast(guests.moves());
        if (returning(guests.moves()).isEmpty()) {
            return forecast;
        }
        List<OlderMember> limits = new ArrayList<>();
        for (String peer : node.peers()) {
            try {
                limitOf(operations, peer, node).ifPresent(limits::add);
            } catch (NodeException e) {
                forecast.warnings.add(
                        "could not determine whether guests can return from %s: %s".formatted(peer, e.why()));
            }
        }
        for (OlderMember limit : limits) {
            List<GuestMove> affected = returning(guests.moves()).stream()
                    .filter(move -> mayMoveTo(limit.source(), move, guests.placement()))
                    .toList();
            if (affected.isEmpty()) {
                continue;
            }
            if (reaches(simulation.changes(), limit.required())) {
                forecast.untilUpgraded.add(onlyAfterUpgrade(affected, limit.source(), limit.reason()));
            } else {
                boolean allRefuse = limits.size() == node.peers().size();
                forecast.addFinal(affected, limit, request, guests.placement(), allRefuse);
            }
        }
        return forecast;
    }

    /** Returns why a peer refuses to migrate guests to the node. */
    public static Optional<OlderMember> limitOf(Operations operations, String peer, MaintainedNode node)
            throws NodeException {
        return operations.olderMembers(peer).stream()
                .filter(older -> older.member().equals(node.member()))
                .findFirst();
    }

    /** Whether HA would repeat the refused return without end, as it does for a member with a higher priority. */
    public static boolean isRepeatedByHa(GuestMove move, OlderMember limit, GuestPlacement placement) {
        return move.isMovedByHa()
                && placement.failsBack(move.guest())
                && placement.priority(limit.member(), move.guest()) > placement.priority(limit.source(), move.guest());
    }

    private static boolean mayMoveTo(String member, GuestMove move, GuestPlacement placement) {
        String planned = move.target().orElseThrow();
        return move.managed()
                ? placement.choices(List.of(planned, member), move.guest()).contains(member)
                : planned.equals(member);
    }

    private void addFinal(
            List<GuestMove> affected,
            OlderMember limit,
            MaintenanceRequest request,
            GuestPlacement placement,
            boolean allRefuse) {
        warnings.add("%s cannot return from %s, and would keep running there, because %s; to avoid that, %s"
                .formatted(names(affected), limit.source(), limit.reason(), UPGRADE_FIRST));
        boolean operatorMayUpgrade =
                request.command().isPresent() || request.pause() == MaintenanceRequest.Pause.DRAINED;
        if (operatorMayUpgrade) {
            return;
        }
        moves.replaceAll(move -> affected.contains(move) && (allRefuse || !move.managed())
                ? move.stayingAway(GuestMove.Return.NODE_TOO_OLD)
                : move);
        List<GuestMove> repeated = affected.stream()
                .filter(move -> isRepeatedByHa(move, limit, placement))
                .toList();
        if (!repeated.isEmpty()) {
            refusals.add("HA would try without end to return %s from %s, because its rules prefer this node; %s"
                    .formatted(names(repeated), limit.source(), UPGRADE_FIRST));
        }
    }

    /** Adds a warning to each node that will be an older member only because the run upgrades others before it. */
    public static List<NodePlan> withOrder(List<NodePlan> plans, List<NodePlan> inOrder) {
        return plans.stream()
                .map(plan -> plan.warning(afterEarlierUpgrades(plan, inOrder)))
                .toList();
    }

    private static List<String> afterEarlierUpgrades(NodePlan plan, List<NodePlan> inOrder) {
        List<String> earlier = inOrder.subList(0, Math.max(0, inOrder.indexOf(plan))).stream()
                .filter(other -> plan.node().peers().contains(other.node().name()) && beginsToRefuse(other))
                .map(other -> other.node().member())
                .toList();
        List<GuestMove> returning = returning(plan.guests());
        if (earlier.isEmpty() || returning.isEmpty() || !beginsToRefuse(plan)) {
            return List.of();
        }
        // The targets are chosen again when the node's turn comes, so any guest may move to these members.
        String reason =
                "Proxmox VE %s and later migrate no guest to an older version".formatted(OlderMember.FIRST_REFUSING);
        return List.of(onlyAfterUpgrade(returning, String.join(" or ", earlier), reason));
    }

    private static boolean beginsToRefuse(NodePlan plan) {
        return reaches(plan.packages(), OlderMember.FIRST_REFUSING)
                && manager(plan.packages())
                        .filter(change -> isBefore(change.before(), OlderMember.FIRST_REFUSING))
                        .isPresent();
    }

    private static boolean reaches(List<PackageChange> changes, String version) {
        return manager(changes)
                .filter(change -> !isBefore(change.after(), version))
                .isPresent();
    }

    private static Optional<PackageChange> manager(List<PackageChange> changes) {
        return changes.stream()
                .filter(change -> change.name().equals("pve-manager"))
                .findFirst();
    }

    private static boolean isBefore(String version, String other) {
        return PackageVersion.ORDER.compare(version, other) < 0;
    }

    private static String onlyAfterUpgrade(List<GuestMove> moves, String members, String reason) {
        return "%s cannot return from %s until this node is upgraded, because %s; an abort before the upgrade leaves %s running there"
                .formatted(names(moves), members, reason, Plural.of(moves.size(), "it", "them"));
    }

    private static List<GuestMove> returning(List<GuestMove> moves) {
        return moves.stream()
                .filter(move -> move.target().isPresent() && move.returns())
                .toList();
    }

    private static String names(List<GuestMove> moves) {
        return Plural.list(moves.stream().map(GuestMove::guest).toList(), moves.size());
    }
}
