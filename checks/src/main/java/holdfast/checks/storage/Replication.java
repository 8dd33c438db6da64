package holdfast.checks.storage;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ReplicationJob;
import holdfast.remote.probe.Probe;
import java.time.Duration;
import java.util.List;

/** Checks that the replication jobs of the node's guests succeed on schedule. */
@CheckInfo(
        id = "storage.replication",
        since = 2,
        title = "Storage replication is up to date",
        problem = "A replication job fails or is overdue",
        severity = Severity.HIGH,
        tags = {"availability", "guests"},
        references = {"Proxmox VE Administration Guide, Storage Replication", "pvesr(1)"},
        headlines = {
            @Headline(subject = "failing", text = "A replication job fails"),
            @Headline(subject = "overdue", text = "A replication job is overdue")
        })
public final class Replication implements Check.OfNode<List<ReplicationJob>> {

    /** Jobs run one after another, and a change of daylight saving time shifts the schedule by an hour. */
    private static final Duration GRACE = Duration.ofHours(2);

    /** A first transfer can take many hours, but one that hangs must not pass forever. */
    private static final Duration GRACE_WHILE_RUNNING = Duration.ofHours(24);

    @Override
    public Probe<List<ReplicationJob>> probe(Policy policy) {
        return ReplicationJob.PROBE;
    }

    @Override
    public Verdict evaluate(List<ReplicationJob> jobs, Policy policy) {
        if (jobs.isEmpty()) {
            // Not a skip, because a migration would then be drift.
            return Verdict.pass("no guest on this node has an enabled replication job")
                    .examining(jobs)
                    .evidence("enabled jobs: none", "pvesr status");
        }
        Duration grace = jobs.stream().anyMatch(ReplicationJob::running) ? GRACE_WHILE_RUNNING : GRACE;
        Faults faults = new Faults();
        for (ReplicationJob job : jobs) {
            String last = job.lastSync().map(time -> "last success: " + time).orElse("it has never succeeded");
            if (job.failures() > 0) {
                faults.add(
                        FaultId.of("failing", job.id(), job.target()),
                        "job %s to %s fails (%s)".formatted(job.id(), job.target(), last),
                        "read the error on the node: pvesr status");
            } else if (job.due()
                    .filter(due -> due.plus(grace).isBefore(job.now()))
                    .isPresent()) {
                faults.add(
                        FaultId.of("overdue", job.id(), job.target()),
                        "job %s to %s is overdue (%s)".formatted(job.id(), job.target(), last),
                        "check the scheduler on the node: systemctl status pvescheduler");
            }
        }
        return faults.failure("every job succeeds on schedule")
                .orElseGet(() -> Verdict.pass(
                                "%s, none failing or overdue", Plural.count(jobs.size(), "replication job"))
                        .evidence(
                                "jobs without failures",
                                jobs.stream()
                                        .map(job -> job.id() + " to " + job.target())
                                        .toList(),
                                "pvesr status"));
    }
}
