package holdfast.model.proxmox;

import holdfast.base.yaml.Value;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An enabled storage replication job of one of the node's guests.
 *
 * @param lastSync the start of its last successful run; empty if there has been none
 * @param due when the next run after that was or is scheduled
 * @param failures the number of failed runs since then
 * @param now the node's time
 */
public record ReplicationJob(
        String id,
        String target,
        Optional<Instant> lastSync,
        Optional<Instant> due,
        long failures,
        boolean running,
        Instant now) {

    /** The node's clock, the last change of replication.cfg, and the offset of the node's time zone. */
    private record Times(Instant now, Instant configured, int offsetMinutes) {}

    public static final Probe<List<ReplicationJob>> PROBE = ExpectedLines.of(
            Probe.command(
                            "storage.replication",
                            Perl.command(PerlScript.beside(ReplicationJob.class, "replication.pl")),
                            Duration.ofSeconds(8),
                            output -> parse(Sections.parse(output.stdout()).finished()))
                    .withSources("Replication: `/etc/pve/replication.cfg` and"
                            + " `/var/lib/pve-manager/pve-replication-state.json`"),
            "storage.replication",
            Map.of("jobs", "local: \\d+-\\d+|target \\S+|schedule .+|disable(?: [01])?|remove_job (?:local|full)"));

    static List<ReplicationJob> parse(Sections sections) {
        List<SectionConfig.Section> jobs = SectionConfig.parse(
                        sections.text("jobs").orThrow())
                .stream()
                .filter(job -> !job.flag("disable") && job.option("remove_job").isEmpty())
                .toList();
        if (jobs.isEmpty()) {
            return List.of();
        }
        Value.Mapping all = PmxcfsJson.object(
                "pve-replication-state.json", sections.text("state").orThrow());
        Times times = RowFormat.of(
                Times.class, List.of(sections.text("times").orThrow().split(" ")));
        ZoneOffset zone = ZoneOffset.ofTotalSeconds(Math.multiplyExact(times.offsetMinutes(), 60));
        return jobs.stream()
                .map(job -> {
                    String target =
                            job.option("target").orElseThrow(() -> new IllegalArgumentException("a job has no target"));
                    Value.Mapping state = PmxcfsJson.inner(
                            PmxcfsJson.inner(all, job.name().replaceFirst("-.*", "")), "local/" + target);
                    Optional<Instant> lastSync = Optional.of(number(state, "last_sync"))
                            .filter(time -> time > 0)
                            .map(Instant::ofEpochSecond);
                    return new ReplicationJob(
                            job.name(),
                            target,
                            lastSync,
                            // A job that has never run is at most as old as the last change of the file.
                            CalendarEvent.parse(job.option("schedule").orElse("*/15"))
                                    .next(lastSync.orElse(times.configured()), zone),
                            number(state, "fail_count"),
                            number(state, "pid") > 0,
                            times.now());
                })
                .toList();
    }

    private static long number(Value.Mapping state, String key) {
        return state.get(key).isEmpty() ? 0 : Long.parseLong(PmxcfsJson.text(state, key));
    }
}
