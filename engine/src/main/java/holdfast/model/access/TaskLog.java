package holdfast.model.access;

import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node's task index and its copy of the cluster log. Proxmox VE limits the size of both.
 *
 * @param entries by a key that is the same on all members; each time is by the clock of the entry's node
 * @param begins the time before which tasks were discarded
 * @param hasClusterLog whether the cluster log could be read
 */
public record TaskLog(Map<List<String>, Activity> entries, Optional<Instant> begins, boolean hasClusterLog) {

    private record Row(long time, String node, String id, String who, String action, String status) {}

    public static final Probe<TaskLog> PROBE = Probe.any(
            "access.tasks",
            Perl.command(PerlScript.beside(TaskLog.class, "tasks.pl")),
            Duration.ofSeconds(30),
            output -> output.ok() ? parse(output.stdout()) : Reading.unknown("%s", output.errorMessage()));

    static Reading<TaskLog> parse(String text) {
        Map<List<String>, Activity> entries = new LinkedHashMap<>();
        Optional<Instant> begins = Optional.empty();
        boolean hasClusterLog = true;
        for (KeywordLine line : KeywordLine.all(text)) {
            switch (line.keyword()) {
                case "task", "cluster" -> {
                    Row row = line.as(Row.class);
                    Activity.Kind kind = line.keyword().equals("task") ? Activity.Kind.TASK : Activity.Kind.CLUSTER;
                    entries.merge(
                            List.of(line.keyword(), Long.toString(row.time()), row.node(), row.id()),
                            new Activity(
                                    CallPage.instant(row.time()),
                                    row.node(),
                                    kind,
                                    row.who(),
                                    "",
                                    row.action(),
                                    row.status()),
                            TaskLog::withResult);
                }
                case "begins" -> begins = Optional.of(CallPage.instant(Long.parseLong(line.rest())));
                case "unreadable" -> hasClusterLog = false;
                case "end" -> {
                    return Reading.known(new TaskLog(entries, begins, hasClusterLog));
                }
                default -> {
                    return Reading.unknown("the output of the task index is incomplete");
                }
            }
        }
        return Reading.unknown("the output of the task index is incomplete");
    }

    /** Of two records of a task, returns the one that has its result. */
    public static Activity withResult(Activity one, Activity other) {
        return one.status().isEmpty() ? other : one;
    }
}
