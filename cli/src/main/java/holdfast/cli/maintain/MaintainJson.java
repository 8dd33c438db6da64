package holdfast.cli.maintain;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders {@code holdfast.maintenance/1}. */
final class MaintainJson {

    private MaintainJson() {}

    static String render(Optional<String> run, List<NodePlan> plans, List<NodeOutcome> outcomes, int exitCode) {
        ObjectNode root = JsonMapper.shared()
                .createObjectNode()
                .put("schema", "holdfast.maintenance/1")
                .put("run", run.orElse(null))
                .put("exitCode", exitCode);
        ArrayNode planned = root.putArray("plan");
        for (NodePlan plan : plans) {
            ObjectNode json = node(planned, plan.node())
                    .put("hasWork", plan.hasWork())
                    .put("rebootReason", plan.rebootReason().map(Clean::line).orElse(null));
            ArrayNode guests = json.putArray("guests");
            for (GuestMove move : GuestMove.drainOrder(plan.guests())) {

                ObjectNode guest = guests.addObject()
                        .put("guest", Clean.line(move.guest()))
                        .put("action", MaintenanceRequest.label(move.action()))
                        .put("ha", move.managed())
                        .put("returns", move.returns())
                        .put(
                                "target",
                                move.managed()
                                        ? null
                                        : move.target().map(Clean::line).orElse(null))
                        .put(
                                "obstacle",
                                move.obstacle()
                                        .map(obstacle -> Clean.line(obstacle.text()))
                                        .orElse(null));
                ObjectNode disks = guest.putObject("localDiskBytes");
                new TreeMap<>(move.disks()).forEach((storage, bytes) -> disks.put(Clean.line(storage), bytes));
            }
            texts(json, "osds", plan.osds());
            packages(json, plan.packages());
            texts(json, "refusals", plan.refusals());
            Stream.of(Remark.STARTED_AT_BOOT, Remark.KEPT_BACK, Remark.REBOOT_NEEDED, Remark.WARNINGS)
                    .forEach(kind -> texts(json, name(kind), plan.remarks().getOrDefault(kind, List.of())));
        }
        ArrayNode nodes = root.putArray("nodes");
        for (NodeOutcome outcome : outcomes) {
            ObjectNode json = node(nodes, outcome.node())
                    .put("status", MaintenanceRequest.label(outcome.status()))
                    .put("step", outcome.step().label())
                    .put("rebooted", outcome.rebooted());
            packages(json, outcome.packages());
            texts(json, "reasons", outcome.reasons());
            texts(json, "stillSet", outcome.stillSet());
            new TreeMap<>(outcome.remarks()).forEach((kind, all) -> texts(json, name(kind), all));
        }
        return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root);
    }

    private static String name(Remark kind) {
        return switch (kind) {
            case STARTED_AT_BOOT -> "startedAtBoot";
            case GUEST_CHANGES -> "guestChanges";
            case GUEST_STATES -> "guestStates";
            case DIFFERENCES -> "differences";
            case KEPT_BACK -> "keptBack";
            case NEW_FILES -> "newFiles";
            case REBOOT_NEEDED -> "rebootNeeded";
            case WARNINGS -> "warnings";
            case LOGS -> "logs";
        };
    }

    private static ObjectNode node(ArrayNode array, MaintainedNode node) {
        return array.addObject()
                .put("node", Clean.line(node.name()))
                .put("cluster", node.cluster().isEmpty() ? null : Clean.line(node.cluster()));
    }

    private static void packages(ObjectNode json, List<PackageChange> changes) {
        ArrayNode array = json.putArray("packages");
        changes.forEach(change -> array.addObject()
                .put("name", Clean.line(change.name()))
                .put("before", change.before().isEmpty() ? null : Clean.line(change.before()))
                .put("after", change.after().isEmpty() ? null : Clean.line(change.after())));
    }

    private static void texts(ObjectNode json, String name, List<String> texts) {
        ArrayNode array = json.putArray(name);
        texts.forEach(text -> array.add(Clean.line(text.replace('\n', ' '), TextSize.PARAGRAPH)));
    }
}
