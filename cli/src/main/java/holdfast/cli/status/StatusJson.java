package holdfast.cli.status;

import holdfast.audit.result.Finding;
import holdfast.cli.console.ProgramName;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A status as {@code holdfast.status/1}. */
final class StatusJson {

    private StatusJson() {}

    static String of(Status status, Optional<String> next) {
        ObjectNode root = JsonMapper.shared()
                .createObjectNode()
                .put("schema", "holdfast.status/1")
                .put("series", status.series().text());
        root.putNull("lastScan");
        status.run()
                .ifPresent(run -> root.putObject("lastScan")
                        .put("run", run.id())
                        .put("command", run.command())
                        .put("finishedAt", run.finishedAt().toString())
                        .put("ageSeconds", status.age().orElseThrow().toSeconds())
                        .put("outdated", status.isStale()));
        list(
                root,
                "changedSince",
                status.changedSince(),
                (json, run) -> run.changedNodes()
                        .forEach(json.put("run", run.id())
                                .put("command", run.started().command())
                                .putArray("nodes")::add));
        root.putNull("newerScan");
        status.newer()
                .ifPresent(run -> root.putObject("newerScan")
                        .put("run", run.id())
                        .put("series", run.series().text()));
        list(root, "groups", status.groups(), (json, group) -> {
            json.put("name", group.name())
                    .put("cluster", group.isCluster())
                    .put("nodes", group.nodes())
                    .put("failures", group.failures())
                    .put("unknown", group.unknownResults());
            group.failed().forEach(json.putArray("failedChecks")::add);
            group.unknown().forEach(json.putArray("unknownChecks")::add);
            group.unread().forEach(json.putArray("unreadNodes")::add);
        });
        list(
                root,
                "trend",
                status.trend(),
                (json, point) -> json.put("run", point.run())
                        .put("at", point.at().toString())
                        .put("failures", point.counts().of(Finding.Status.FAIL))
                        .put("unknown", point.counts().of(Finding.Status.UNKNOWN)));
        list(
                root,
                "pinnedKernels",
                List.copyOf(status.pinnedKernels().entrySet()),
                (json, pin) -> pin.getValue()
                        .forEach(json.put("running", pin.getKey().running())
                                .put("newer", pin.getKey().newer())
                                .putArray("nodes")::add));
        list(
                root,
                "waivers",
                status.endingWaivers(),
                (json, waiver) -> waiver.nodes()
                        .forEach(json.put("check", waiver.check())
                                .put("owner", waiver.owner())
                                .put("expires", waiver.expires().toString())
                                .putArray("nodes")::add));
        list(
                root,
                "configuration",
                List.copyOf(status.configNotes().entrySet()),
                (json, notes) -> notes.getValue()
                        .accepted()
                        .forEach(json.put("name", notes.getKey())
                                .put("partialBaseline", notes.getValue().isPartial())
                                .putArray("routineChanges")::add));
        list(
                root,
                "grants",
                status.work().grants(),
                (json, grant) -> json.put("id", grant.role().id())
                        .put("description", grant.description())
                        .put("reason", grant.reason())
                        .put("role", grant.role().name())
                        .put("endsAt", grant.role().end().toString()));
        list(
                root,
                "unfinished",
                status.work().unfinished(),
                (json, run) -> run.nodes()
                        .forEach(json.put("run", run.run())
                                .put("command", run.command())
                                .put("state", run.state().label())
                                .put("next", ProgramName.asTyped() + " " + run.next())
                                .putArray("nodes")::add));
        list(
                root,
                "timers",
                status.timers(),
                (json, timer) -> json.put("name", timer.name())
                        .put("userUnit", timer.isUserUnit())
                        .put("active", timer.isActive())
                        .put("failed", timer.hasFailed())
                        .put("nextRun", timer.nextRun())
                        .put("lastRun", timer.lastRun())
                        .put(
                                "oldLimit",
                                timer.oldLimit().map(old -> old.pattern()).orElse(null))
                        .put("reason", timer.reason().orElse(null)));
        status.limit().ifPresent(limit -> root.put("limit", limit));
        status.policyErrors().forEach(root.putArray("policyErrors")::add);
        return root.put("next", next.orElse(null)).toPrettyString();
    }

    private static <T> void list(ObjectNode root, String name, List<T> items, BiConsumer<ObjectNode, T> writer) {
        ArrayNode array = root.putArray(name);
        items.forEach(item -> writer.accept(array.addObject(), item));
    }
}
