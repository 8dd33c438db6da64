package holdfast.checks.backup;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Recipient;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a recent, verified backup of the cluster database and the node's own files exists on another disk or
 * machine.
 */
@CheckInfo(
        id = "backup.cluster-config",
        title = "The node configuration is backed up to another disk or machine",
        problem = "No recent configuration backup on another disk or machine",
        severity = Severity.MEDIUM,
        references = {
            "Proxmox VE Administration Guide, Proxmox Cluster File System (pmxcfs), Recovery",
            "pve-cluster src/pmxcfs/database.c",
            "sqlite.org, Write-Ahead Logging"
        },
        headlines = {
            @Headline(
                    subject = "readable-by-others",
                    text = "Other users can read the cluster's private keys in a configuration backup"),
            @Headline(subject = "no-backup|never-succeeded", text = "The node's configuration has no backup"),
            @Headline(subject = "backup-lost", text = "The last configuration backup is lost"),
            @Headline(
                    subject = "deleted-wal|withdrawn-script",
                    text = "The configuration backups can lack recent changes"),
            @Headline(subject = "run-failed|last-run-failed", text = "The last configuration backup failed"),
            @Headline(subject = "too-old", text = "The last configuration backup is too old"),
            @Headline(subject = "timer-disabled", text = "No further configuration backup is scheduled"),
            @Headline(
                    subject = "settings-differ",
                    text = "The configuration backup has other settings than the policy"),
            @Headline(subject = "future-date", text = "The last configuration backup is dated in the future"),
            @Headline(subject = "script-untested", text = "The changed backup script has not run yet"),
            @Headline(
                    subject = "interface-names-omitted",
                    text = "The configuration backup lacks the pinned interface names"),
            @Headline(subject = "job")
        })
public final class ClusterConfig implements Check.WithFiles<ClusterConfig.Facts> {

    record Facts(ConfigBackups copies, Instant now, Source source, Optional<Remedy> refusal, boolean lacksAge) {
        DailyBackup.Existing existing(boolean hasWorkingTimer) {
            return new DailyBackup.Existing(lacksAge, copies.exposed().problem(), hasWorkingTimer);
        }

        /** The timer works if it has started the script recently enough, even if that run failed. */
        boolean hasWorkingTimer(Policy policy) {
            Duration limit = Duration.ofHours(policy.get(PolicyKeys.BACKUP_MAX_HOURS));
            boolean hasRun = copies.last()
                    .filter(last -> last.made().plus(limit).isAfter(now)
                            || !copies.lastError().isEmpty())
                    .isPresent();
            return copies.isScheduled() && source.script().isPresent() && hasRun;
        }

        BackupProtection protection(Policy policy) {
            return BackupProtection.of(source.script(), copies, policy.get(PolicyKeys.BACKUP_KEEP));
        }
    }

    /** The backup script and the database that it reads. */
    record Source(Optional<Script.Installed> script, PmxcfsLog.OpenFiles database) {}

    /**
     * A backup dated further ahead than this was made with a wrong clock, and would otherwise keep counting as recent.
     */
    private static final Duration MAX_FUTURE_OFFSET = Duration.ofHours(1);

    @Override
    public List<Snippet> templates() {
        return List.of(
                new Snippet("backup/copy.sh", DailyBackup.SCRIPT, id(), DailyBackup.Script.class),
                new Snippet("backup/holdfast-backup.service", DailyBackup.SERVICE, id(), DailyBackup.Service.class),
                new Snippet("backup/holdfast-backup.timer", DailyBackup.TIMER, id(), DailyBackup.Timer.class));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(ConfigBackups.PROBE, new Probe.Now(), Map::entry),
                Probe.both(
                        Probe.both(Script.PROBE, PmxcfsLog.PROBE, Source::new),
                        Probe.both(LocalDestination.refusal(policy), DailyBackup.lacksAge(policy), Map::entry),
                        Map::entry),
                (read, ends) -> new Facts(
                        read.getKey(),
                        read.getValue(),
                        ends.getKey(),
                        ends.getValue().getKey().orElse(Optional.empty()),
                        ends.getValue().getValue()));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict verdict = evaluateFixed(facts, policy);
        Verdict ofBackups = facts.source()
                .script()
                .filter(script -> script.omitsPins() && !script.withdrawn())
                .map(script -> withoutPins(script, facts, policy))
                .map(fault -> verdict instanceof Verdict.Pass ? fault : FaultId.withFurther(verdict, fault))
                .orElse(verdict);
        return facts.copies().exposed().addTo(ofBackups, policy);
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(
                OwnFile.of(DailyBackup.SCRIPT, "(keep|recipients)=.*"),
                OwnFile.of(DailyBackup.SERVICE),
                OwnFile.of(DailyBackup.TIMER));
    }

    @Override
    public Optional<Remedy> reconcile(Facts facts, Policy policy, PresentFiles present) {
        if (!present.has(DailyBackup.TIMER)) {
            return Optional.empty();
        }
        if (policy.get(PolicyKeys.BACKUP_TO).isEmpty()) {
            String destination = facts.source()
                    .script()
                    .flatMap(Script.Installed::settings)
                    .map(settings -> settings.target().text())
                    .orElse("its former destination");
            return Optional.of(DailyBackup.removal(destination, present));
        }
        DailyBackup.Existing node = facts.existing(/* hasWorkingTimer= */ false);
        Remedy remedy = DailyBackup.remedy(
                policy, "", settings -> facts.protection(policy).replacedBy(settings, node));
        if (!(remedy instanceof Remedy.Steps steps)) {
            return Optional.of(remedy);
        }
        int keep = policy.get(PolicyKeys.BACKUP_KEEP);
        if (facts.refusal().orElse(null) instanceof Remedy.Refused refused) {
            return Optional.of(refused.then(steps));
        }
        if (facts.protection(policy).isShortenedBy(keep)
                && !present.userKeys().contains(PolicyKeys.BACKUP_KEEP.path())) {
            return Optional.of(Remedy.refused(
                            "a lower retention deletes backups, and its number of %d comes only from the profile"
                                    .formatted(keep),
                            PolicyEntry.set(
                                            PolicyKeys.BACKUP_KEEP,
                                            facts.protection(policy).keep())
                                    .step("set the number of backups that you want to keep in the policy"))
                    .then(steps));
        }
        return Optional.of(steps);
    }

    /** The script keeps its own settings if the policy has none. */
    private static Verdict withoutPins(Script.Installed script, Facts facts, Policy policy) {
        Verdict.Fail fault = failed(
                        FaultId.of("interface-names-omitted"),
                        "the backup script omits the pinned interface names in /usr/local/lib/systemd/network",
                        "a backup without the interface names",
                        facts,
                        policy)
                .alsoEvidence(List.of("a custom template backup/copy.sh must list that directory too"));
        return script.settings()
                .filter(any -> policy.get(PolicyKeys.BACKUP_TO).isEmpty())
                .map(settings -> fault.remedy(
                        facts.protection(policy).keptBy(settings, facts.existing(facts.hasWorkingTimer(policy)))))
                .orElse(fault);
    }

    /**
     * A custom template may omit the interface names, and other users may be able to read earlier backups. Neither is a
     * reason to roll back a working backup.
     */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        List<Verdict> faults = new ArrayList<>();
        if (facts.source().script().filter(Script.Installed::withdrawn).isPresent()) {
            faults.add(fail("backups are made by a withdrawn version of the backup script and may lack recent changes")
                    .comparedOn("withdrawn-script")
                    .expected("a backup made by the current script")
                    .actual("the withdrawn script")
                    .remedy(Remedy.refused(
                            "the backup script must be replaced first",
                            Advice.holdfast("", "fix --checks backup.script"))));
        }
        if (!facts.source().database().deleted().isEmpty()) {
            faults.add(fail("backups are out of date because pmxcfs writes to a deleted write-ahead log")
                    .comparedOn("deleted-wal")
                    .expected("a backup of the current database")
                    .actual("config.db-wal is deleted")
                    .remedy(new Remedy.Refused(
                            "pve-cluster must be restarted first", PmxcfsLog.RESTART, Optional.empty())));
        }
        faults.add(facts.copies()
                .last()
                .map(last -> withBackup(facts, policy, last))
                .orElseGet(() -> withoutBackup(facts, policy)));
        return faults.stream().reduce(FaultId::withFurther).orElseThrow();
    }

    private Verdict withBackup(Facts facts, Policy policy, ConfigBackups.ConfigBackup last) {
        ConfigBackups copies = facts.copies();
        Duration age = Duration.between(last.made(), facts.now());
        String where = Clean.line(last.to(), TextSize.VALUE);
        List<Verdict> faults = new ArrayList<>();
        if (last.damage().isPresent()) {
            ConfigBackups.Damage damage = last.damage().get();
            faults.add(failed(
                    FaultId.of("backup-lost", last.to(), damage.key()),
                    "%s/%s %s".formatted(where, Clean.line(last.file(), TextSize.VALUE), damage.description()),
                    "none",
                    facts,
                    policy));
        }
        if (age.compareTo(MAX_FUTURE_OFFSET.negated()) < 0) {
            faults.add(failed(
                    FaultId.of("future-date"),
                    "the last configuration backup is dated in the future: the node's clock was wrong",
                    "a backup dated in the future",
                    facts,
                    policy));
        }
        String ageText = Plural.count(age.toHours(), "hour");
        if (age.toHours() >= policy.get(PolicyKeys.BACKUP_MAX_HOURS)) {
            faults.add(failed(
                    FaultId.of("too-old"),
                    "the last configuration backup is %s old".formatted(ageText),
                    "a backup that is %s old".formatted(ageText),
                    facts,
                    policy));
        }
        if (!copies.lastError().isEmpty()) {
            faults.add(failed(
                    FaultId.of("run-failed"),
                    "the last successful backup is %s old".formatted(ageText),
                    "a failed backup run",
                    facts,
                    policy));
        }
        if (copies.isScriptUntested()) {
            faults.add(failed(
                    FaultId.of("script-untested"),
                    "the backup script has not run since it was changed",
                    "a backup made by an earlier version of the script",
                    facts,
                    policy));
        }
        if (last.state() == ConfigBackups.FileState.UNREACHABLE) {
            faults.add(unknown("the backup storage %s did not respond", where));
        }
        Optional<String> other = policyMismatch(last, policy);
        if (other.isPresent()) {
            faults.add(failed(
                    FaultId.of(
                            "settings-differ",
                            last.to(),
                            last.recipients(),
                            last.keep(),
                            policy.get(PolicyKeys.BACKUP_TO)
                                    .map(to -> to.text())
                                    .orElse(""),
                            policy.get(PolicyKeys.BACKUP_KEEP)),
                    other.get(),
                    where,
                    facts,
                    policy));
        }
        if (!copies.isScheduled()) {
            faults.add(failed(
                    FaultId.of("timer-disabled"),
                    "no further backups are scheduled: holdfast-backup.timer is disabled",
                    "a backup, but no schedule",
                    facts,
                    policy));
        }
        return faults.stream()
                .reduce(FaultId::withFurther)
                .orElseGet(() -> pass("configuration backed up to %s, %s ago", where, ageText)
                        .evidence(
                                "the timer is enabled, and the last backup went to " + where,
                                "systemctl status holdfast-backup.timer holdfast-backup.service"));
    }

    private static Verdict withoutBackup(Facts facts, Policy policy) {
        ConfigBackups copies = facts.copies();
        if (!copies.lastError().isEmpty()) {
            return failed(
                    FaultId.of("never-succeeded"), "no configuration backup has been made yet", "none", facts, policy);
        }
        for (ConfigBackups.Job job : copies.others()) {
            // If the policy names a destination, backups must go there regardless of other jobs.
            if (!job.excludesEtcPve() && policy.get(PolicyKeys.BACKUP_TO).isEmpty()) {
                return unknown(
                        "another job copies files with %s (%s): verify manually that /etc/pve can be restored from it",
                        Clean.line(job.program(), TextSize.NAME), Clean.line(job.file(), TextSize.NAME));
            }
        }
        return failed(
                FaultId.of("no-backup"),
                copies.others().stream()
                        .filter(ConfigBackups.Job::excludesEtcPve)
                        .map(job ->
                                "%s backs up /etc but not /etc/pve, which is a separate file system: users, permissions and guest configurations are missing"
                                        .formatted(Clean.line(job.file(), TextSize.NAME)))
                        .findFirst()
                        .orElse("no job backs up this node's configuration"),
                "none",
                facts,
                policy);
    }

    /**
     * Describes how the backup settings fall short of the policy. A policy without a destination requires no settings.
     */
    private static Optional<String> policyMismatch(ConfigBackups.ConfigBackup last, Policy wanted) {
        if (wanted.get(PolicyKeys.BACKUP_TO).isEmpty()) {
            return Optional.empty();
        }
        String to = wanted.get(PolicyKeys.BACKUP_TO).get().text();
        Set<String> recipients = wanted.get(PolicyKeys.BACKUP_RECIPIENTS).stream()
                .map(Recipient::text)
                .collect(Collectors.toSet());
        if (!to.equals(last.to())) {
            return Optional.of("backups are stored in %s, but the policy requires %s"
                    .formatted(Clean.line(last.to(), TextSize.VALUE), to));
        }
        if (!recipients.isEmpty() && !recipients.equals(last.recipients())) {
            return Optional.of(
                    last.recipients().isEmpty()
                            ? "backups are not encrypted, although the policy sets backup.recipients"
                            : "the backups' encryption keys do not match backup.recipients");
        }
        return last.keptCount() >= wanted.get(PolicyKeys.BACKUP_KEEP)
                ? Optional.empty()
                : Optional.of("the number of backups to retain is set to %s, but the policy requires %d"
                        .formatted(Clean.line(last.keep(), TextSize.NAME), wanted.get(PolicyKeys.BACKUP_KEEP)));
    }

    private static Verdict.Fail failed(FaultId id, String because, String actual, Facts facts, Policy policy) {
        List<String> evidence = new ArrayList<>();
        facts.copies()
                .last()
                .ifPresent(last -> evidence.add("last backup: %s/%s"
                        .formatted(Clean.line(last.to(), TextSize.VALUE), Clean.line(last.file(), TextSize.VALUE))));
        facts.copies()
                .others()
                .forEach(job -> evidence.add("%s runs %s%s"
                        .formatted(
                                Clean.line(job.file(), TextSize.NAME),
                                Clean.line(job.program(), TextSize.NAME),
                                job.excludesEtcPve() ? ", excluding /etc/pve" : "")));
        String lastError = Clean.line(facts.copies().lastError(), TextSize.SENTENCE);
        return FaultId.addTo(
                        fail("%s%s", because, lastError.isEmpty() ? "" : "; the last run failed: " + lastError),
                        Stream.of(
                                id,
                                FaultId.of("max-hours", policy.get(PolicyKeys.BACKUP_MAX_HOURS)),
                                FaultId.of("last-run-failed", !lastError.isEmpty()),
                                FaultId.of(
                                        "other-jobs",
                                        facts.copies().others().stream()
                                                .map(job -> FaultId.of(
                                                        "job", job.file(), job.program(), job.excludesEtcPve()))
                                                .toList())))
                .expected("a backup on another disk or machine, at most %s old"
                        .formatted(Plural.count(policy.get(PolicyKeys.BACKUP_MAX_HOURS), "hour")))
                .actual(actual)
                .evidence(evidence)
                .remedy(facts.refusal().orElseGet(() -> remedy(facts, policy)));
    }

    private static Remedy remedy(Facts facts, Policy policy) {
        boolean hasUnknownSettings = facts.copies().isScriptUntested()
                && facts.source().script().flatMap(Script.Installed::settings).isEmpty();
        if (hasUnknownSettings) {
            return Remedy.refused(
                    "%s was edited, and its destination, retention or recipients are not recognized"
                            .formatted(DailyBackup.SCRIPT),
                    "run the script once, so that it records its settings: systemctl start holdfast-backup.service",
                    Advice.or(
                            "remove the script; the fix then keeps the retention and encryption of the last backup: rm "
                                    + DailyBackup.SCRIPT));
        }
        String previousTarget =
                facts.copies().last().map(ConfigBackups.ConfigBackup::to).orElse("");
        DailyBackup.Existing node = facts.existing(facts.hasWorkingTimer(policy));
        return DailyBackup.remedy(
                policy, previousTarget, settings -> facts.protection(policy).keptBy(settings, node));
    }
}
