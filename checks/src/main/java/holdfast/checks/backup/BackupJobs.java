package holdfast.checks.backup;

import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.SectionConfig;
import holdfast.model.proxmox.SectionConfig.Section;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backup jobs as one member sees them (pve-manager, PVE/VZDump.pm and PVE/Jobs.pm).
 *
 * @param results the outcome of each job's last run on this member
 * @param defaults the member's {@code /etc/vzdump.conf}
 */
record BackupJobs(
        List<Section> jobs,
        Map<String, String> results,
        List<Section> storages,
        Section defaults,
        List<Section> pools) {

    private static final String NAME = "backup.jobs";
    private static final String RETENTION =
            "(?:storage|dumpdir) \\S+|maxfiles \\d+|remove [01]|prune-backups (?:keep-(?:all|last|hourly|daily|weekly|monthly|yearly)=\\d+[, ]*)+";

    static final Probe<BackupJobs> PROBE = ExpectedLines.of(
            Probe.command(
                            NAME,
                            Perl.command(PerlScript.beside(BackupJobs.class, "jobs.pl")),
                            Duration.ofSeconds(8),
                            output -> parse(Sections.parse(output.stdout()).finished()))
                    .withSources("Backup jobs: `jobs.cfg`, `vzdump.cron` and `storage.cfg` in `/etc/pve`,"
                            + " `/etc/vzdump.conf` and `/var/lib/pve-manager/jobs`"),
            NAME,
            Map.of(
                    "jobs",
                            "(?:vzdump|realm-sync): \\S+|(?:enabled|all)(?: [01])?|(?:exclude|vmid) [\\d,; ]+|(?:pool|node) \\S+|"
                                    + RETENTION,
                    "results", "\\S+ (?:ok|failed|pending|stuck)",
                    "storages", "\\S+: \\S+|" + RETENTION,
                    "defaults", "node: defaults|" + RETENTION,
                    "pools", "pool: \\S+|vmid(?: [\\d,]+)?"));

    private record LastResult(String job, @FieldSyntax(".*") String status) {}

    static BackupJobs parse(Sections sections) {
        Function<String, List<Section>> config =
                name -> SectionConfig.parse(sections.text(name).orThrow());
        Map<String, String> results = new HashMap<>();
        RowFormat.words(LastResult.class)
                .recognized(sections.text("results").orThrow())
                .forEach(row -> results.put(row.job(), row.status()));
        return new BackupJobs(
                config.apply("jobs").stream()
                        .filter(job -> job.type().equals("vzdump"))
                        .toList(),
                results,
                config.apply("storages"),
                config.apply("defaults").stream()
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("the defaults are missing")),
                config.apply("pools"));
    }

    static boolean isEnabled(Section job) {
        return job.option("enabled").isEmpty() || job.flag("enabled");
    }

    static boolean runsOn(Section job, String node) {
        return job.option("node").orElse(node).equals(node);
    }

    /** Returns the test for the guests that a job selects. */
    Predicate<Guest> selection(Section job) {
        Set<String> listed = job.option("pool")
                .map(name -> pools.stream()
                        .filter(pool -> pool.name().equals(name))
                        .flatMap(pool -> pool.list("vmid").stream())
                        .collect(Collectors.toSet()))
                .orElseGet(() -> Set.copyOf(job.list("vmid")));
        Set<String> excluded = Set.copyOf(job.list("exclude"));
        boolean all =
                job.option("pool").or(() -> job.option("vmid")).isEmpty() && (job.flag("all") || !excluded.isEmpty());
        return guest -> runsOn(job, guest.node())
                && (all
                        ? !excluded.contains(Integer.toString(guest.id()))
                        : listed.contains(Integer.toString(guest.id())));
    }

    private Optional<Section> storage(Section job) {
        Section target = job.option("storage").or(() -> job.option("dumpdir")).isPresent() ? job : defaults;
        String name = target.option("storage").orElse(target.option("dumpdir").isPresent() ? "" : "local");
        return storages.stream().filter(storage -> storage.name().equals(name)).findFirst();
    }

    /** Whether its target is a Proxmox Backup Server, which usually has its own prune jobs. */
    boolean isOnBackupServer(Section job) {
        return storage(job).filter(storage -> storage.type().equals("pbs")).isPresent();
    }

    /**
     * Whether old backups are removed. The job's setting overrides the storage's, which overrides the node's.
     *
     * @param withMaxfiles whether that former option counts, which Proxmox VE 9 has dropped
     */
    boolean prunes(Section job, boolean withMaxfiles) {
        return !job.option("remove")
                        .or(() -> defaults.option("remove"))
                        .orElse("1")
                        .equals("0")
                && settings(job)
                        .flatMap(section -> retention(section, withMaxfiles).stream())
                        .findFirst()
                        .orElse(false);
    }

    Optional<String> maxfiles(Section job) {
        return settings(job)
                .flatMap(section -> section.option("maxfiles").stream())
                .findFirst();
    }

    private Stream<Section> settings(Section job) {
        return Stream.of(Optional.of(job), storage(job), Optional.of(defaults)).flatMap(Optional::stream);
    }

    private static Optional<Boolean> retention(Section section, boolean withMaxfiles) {
        return section.option("prune-backups")
                .map(keep -> !keep.contains("keep-all=1") && keep.matches(".*=0*[1-9].*"))
                .or(() ->
                        section.option("maxfiles").filter(count -> withMaxfiles).map(count -> !count.equals("0")));
    }
}
