package holdfast.checks.backup;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.access.GuestPools;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.proxmox.SectionConfig.Section;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/** Checks that the backup jobs are enabled, succeed, remove old backups, and select every guest. */
@CheckInfo(
        id = "backup.jobs",
        since = 2,
        title = "Backup jobs work and include every guest",
        problem = "A backup job is disabled, failed or has no retention, or a guest is in no job",
        severity = Severity.MEDIUM,
        tags = {"guests"},
        references = {
            "Proxmox VE Administration Guide, Backup and Restore, Backup Jobs",
            "Proxmox VE Administration Guide, Backup and Restore, Backup Retention"
        },
        headlines = {
            @Headline(subject = "no-node", text = "A guest belongs to a node that no longer exists"),
            @Headline(subject = "rejected-option", text = "A backup job cannot start"),
            @Headline(subject = "failed", text = "A backup job failed"),
            @Headline(subject = "stuck", text = "A backup job does not finish"),
            @Headline(subject = "no-job", text = "A guest is in no backup job"),
            @Headline(subject = "disabled", text = "A backup job is disabled"),
            @Headline(subject = "no-retention", text = "A backup job keeps all backups")
        })
public final class Jobs implements Check.OfCluster<Jobs.Facts> {

    /** @param orphans the guests of nodes that no longer exist */
    record Facts(
            String node,
            List<Guest> guests,
            Set<Guest> orphans,
            BackupJobs config,
            GuestPools pools,
            boolean hasMaxfiles) {
        boolean prunes(Section job) {
            return config.prunes(job, hasMaxfiles);
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(Membership.OF_COROSYNC, ClusterFiles.PROBE, Map::entry),
                Probe.both(
                        Probe.both(
                                BackupJobs.PROBE,
                                GuestPools.probe(policy.get(PolicyKeys.BACKUP_GUESTS_WITHOUT)),
                                Map::entry),
                        NodeFacts.SOFTWARE,
                        Map::entry),
                (cluster, jobs) -> new Facts(
                        cluster.getKey().nodeName(),
                        cluster.getValue().guests().orThrow(),
                        OrphanedGuests.of(cluster.getKey(), cluster.getValue()),
                        jobs.getKey().getKey(),
                        jobs.getKey().getValue(),
                        jobs.getValue()
                                .pveVersion()
                                .filter(version -> version.matches("[78]\\..*"))
                                .isPresent()));
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        SequencedMap<String, Facts> read = Member.known(members);
        if (read.isEmpty()) {
            return Member.unread(members).orElseThrow();
        }
        Facts first = read.firstEntry().getValue();
        if (first.guests().isEmpty()) {
            return Verdict.nothingToExamine("there are no guests");
        }
        Faults faults = new Faults();
        List<Section> jobs = first.config().jobs();
        jobs.forEach(job -> examine(job, read.values(), faults));
        // A disabled job is reported once, not again for each of its guests.
        List<Predicate<Guest>> selections =
                jobs.stream().map(first.config()::selection).toList();
        List<String> exempted = new ArrayList<>();
        for (Guest guest : first.guests()) {
            boolean isOrphan = first.orphans().contains(guest);
            if (isOrphan) {
                faults.add(
                        FaultId.of("no-node", guest.serviceId()),
                        OrphanedGuests.describe(guest),
                        OrphanedGuests.repair(guest));
            }
            if (selections.stream().anyMatch(selection -> selection.test(guest))) {
                continue;
            }
            Optional<String> exemption =
                    first.pools().exemption(policy.get(PolicyKeys.BACKUP_GUESTS_WITHOUT), Integer.toString(guest.id()));
            if (exemption.isPresent()) {
                exempted.add(exemption.get());
            } else if (isOrphan) {
                // Waivers store this subject, but no job can help until the guest has a node.
                faults.add(
                        FaultId.of("no-job", guest.serviceId()),
                        OrphanedGuests.describe(guest),
                        OrphanedGuests.repair(guest));
            } else {
                faults.add(
                        FaultId.of("no-job", guest.serviceId()),
                        guest.serviceId() + " is in no backup job",
                        PolicyEntry.add(PolicyKeys.BACKUP_GUESTS_WITHOUT, guest.id())
                                .step("add %s to a job under Datacenter > Backup, or exempt it in the policy"
                                        .formatted(guest.serviceId())));
            }
        }
        boolean onServer = jobs.stream().anyMatch(job -> !first.prunes(job));
        return faults.failure("enabled jobs with retention that succeed and include every guest")
                .or(() -> Member.unread(members))
                .orElseGet(() -> Verdict.pass(
                                "%s in %s, and no job is known to have failed%s",
                                Plural.count(first.guests().size() - exempted.size(), "guest"),
                                Plural.count(jobs.size(), "enabled job"),
                                onServer ? "; the retention on Proxmox Backup Server is not checked" : "")
                        .evidence(
                                "enabled jobs", jobs.stream().map(Section::name).toList(), "/etc/pve/jobs.cfg")
                        .exempting(PolicyKeys.BACKUP_GUESTS_WITHOUT, exempted));
    }

    private static void examine(Section job, Collection<Facts> members, Faults faults) {
        if (!BackupJobs.isEnabled(job)) {
            faults.add(
                    FaultId.of("disabled", job.name()),
                    "job %s is disabled".formatted(job.name()),
                    "enable or remove the job under Datacenter > Backup");
            return;
        }
        List<Facts> running = members.stream()
                .filter(member -> BackupJobs.runsOn(job, member.node()))
                .toList();
        for (Facts member : running) {
            if ("stuck".equals(member.config().results().get(job.name()))) {
                faults.add(
                        FaultId.of("stuck", job.name(), member.node()),
                        "job %s has been running on %s for more than two days".formatted(job.name(), member.node()),
                        "find the task on that node: pvenode task list --typefilter vzdump --source active");
            }
            if ("failed".equals(member.config().results().get(job.name()))) {
                faults.add(
                        FaultId.of("failed", job.name(), member.node()),
                        "the last scheduled run of job %s failed on %s".formatted(job.name(), member.node()),
                        "find the failed task on that node: pvenode task list --typefilter vzdump --errors");
            }
        }
        if (job.name().startsWith("vzdump.cron/")
                && job.option("maxfiles").isPresent()
                && running.stream().anyMatch(member -> !member.hasMaxfiles())) {
            faults.add(
                    FaultId.of("rejected-option", job.name(), "maxfiles"),
                    "job %s cannot start, because vzdump 9 rejects --maxfiles".formatted(job.name()),
                    "in /etc/pve/vzdump.cron, replace --maxfiles N with --prune-backups keep-last=N");
            return;
        }
        running.stream()
                .filter(member -> !member.prunes(job) && !member.config().isOnBackupServer(job))
                .findFirst()
                .ifPresent(member -> addUnlimited(job, member.config(), faults));
    }

    private static void addUnlimited(Section job, BackupJobs config, Faults faults) {
        Optional<String> dropped = config.maxfiles(job).filter(count -> config.prunes(job, /* withMaxfiles= */ true));
        faults.add(
                FaultId.of("no-retention", job.name()),
                "job %s keeps all backups%s"
                        .formatted(job.name(), dropped.isPresent() ? ", because Proxmox VE 9 has no maxfiles" : ""),
                dropped.map(
                                "replace maxfiles with prune-backups keep-last=%s, in the job, its storage or /etc/vzdump.conf"
                                        ::formatted)
                        .orElse(
                                "set the retention of the job or of its storage, so that the storage does not fill up"));
    }
}
