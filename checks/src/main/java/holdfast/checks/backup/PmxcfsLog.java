package holdfast.checks.backup;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks that the running pmxcfs writes to a write-ahead log that still exists on disk. */
@CheckInfo(
        id = "backup.pmxcfs-log",
        since = 2,
        title = "The write-ahead log of pmxcfs is intact",
        problem = "pmxcfs writes to a deleted write-ahead log",
        severity = Severity.HIGH,
        references = {"pve-cluster src/pmxcfs/database.c", "sqlite.org, Write-Ahead Logging"})
public final class PmxcfsLog implements Check.OfNode<PmxcfsLog.OpenFiles> {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_FILE_LENGTH = 40;

    private static final String DELETED = " (deleted)";

    /**
     * The database files that pmxcfs has open.
     *
     * @param names their names, with the kernel's suffix on deleted ones
     */
    record OpenFiles(List<String> names) implements Partial {
        @Override
        public List<String> unrecognized() {
            return names.stream()
                    .filter(name -> !name.matches("config\\.db(?:-wal|-shm)?(?: \\(deleted\\))?"))
                    .map(name -> "open file of pmxcfs: " + name)
                    .toList();
        }

        List<String> deleted() {
            return names.stream()
                    .filter(name -> name.endsWith(DELETED))
                    .map(name -> Clean.line(name.replace(DELETED, ""), FINGERPRINT_FILE_LENGTH))
                    .toList();
        }
    }

    static final Probe<OpenFiles> PROBE = Probe.any(
                    "backup.pmxcfs-log",
                    Perl.command(PerlScript.beside(PmxcfsLog.class, "pmxcfs-log.pl")),
                    Duration.ofSeconds(10),
                    output -> output.ok()
                            ? Sections.parse(output.stdout())
                                    .finished()
                                    .text("open")
                                    .map(text -> new OpenFiles(text.lines().toList()))
                            : Reading.unknown(
                                    "the open files of pmxcfs could not be listed: %s", output.errorMessage()))
            .withSources("The open files of pmxcfs: `/proc/PID/fd`");

    static final List<CharSequence> RESTART = List.of(
            Advice.holdfast("stop any job that opens the live config.db with SQLite", "fix --checks backup.script"),
            Advice.holdfast(
                    "then, one member at a time, check that the cluster stays quorate without it",
                    "quorum --without NODE"),
            "on that node: systemctl restart pve-cluster");

    @Override
    public Probe<OpenFiles> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(OpenFiles open, Policy policy) {
        if (!open.deleted().isEmpty()) {
            return fail(
                            "pmxcfs writes to deleted files (%s): recent changes to /etc/pve are missing from backups and would be lost in a crash",
                            String.join(", ", open.deleted()))
                    .comparedOn("deleted-file", open.deleted())
                    .expected("config.db-wal on disk")
                    .actual("deleted")
                    .remedy(new Remedy.Refused(
                            "restarting pve-cluster makes /etc/pve briefly unavailable on this node, so it must be done manually",
                            RESTART,
                            Optional.empty()));
        }
        return open.names().contains("config.db-wal")
                ? pass("pmxcfs has config.db-wal open, and the file exists")
                        .evidence(
                                "open files of pmxcfs",
                                open.names().stream().sorted().toList(),
                                "ls -l /proc/$(pidof pmxcfs)/fd")
                : unknown("pmxcfs has no write-ahead log open");
    }
}
