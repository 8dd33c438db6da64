package holdfast.checks.backup;

import holdfast.audit.check.PresentFiles;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Recipient;
import holdfast.model.fact.linux.PackageFact;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.retention.RetentionSetting;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.AptLock;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.RemoveFile;
import holdfast.remote.remedy.ServiceLoads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The fix that installs a script to back up a node's configuration once a day. The first backup verifies it. */
public final class DailyBackup {

    public static final String SCRIPT = RetentionSetting.Location.BACKUP_SCRIPT;
    public static final String SERVICE = "/etc/systemd/system/holdfast-backup.service";
    public static final String TIMER = "/etc/systemd/system/holdfast-backup.timer";

    private static final String LINK = "/etc/systemd/system/timers.target.wants/holdfast-backup.timer";

    /**
     * Ignores the result of the first backup: the check reports it afterwards, with the reason. This also keeps a
     * broken destination from blocking a rollback to an earlier script. A directory with unencrypted backups is
     * recorded, so that scans still examine it when the destination has changed.
     */
    private static final String RELOAD =
            """
            if grep -qs 'gz$' @STATE@/copies && grep -qs '^to /' @STATE@/last; then
                sed -n 's/^to //p' @STATE@/last >>@STATE@/destinations
            fi
            if [ -e @TIMER@ ]; then
                systemctl daemon-reload
                if [ -s @STATE@/copies ]; then touch @STATE@/delete-nothing; fi
                timeout 75 systemctl start holdfast-backup.service
                systemctl enable -q --now holdfast-backup.timer
            else
                systemctl stop holdfast-backup.timer holdfast-backup.service
                systemctl reset-failed holdfast-backup.service
                rm -f @LINK@ @STATE@/trouble @STATE@/last @STATE@/delete-nothing
                if [ -d /etc/holdfast ]; then rmdir --ignore-fail-on-non-empty /etc/holdfast; fi
                systemctl daemon-reload
            fi""".replace("@TIMER@", TIMER).replace("@LINK@", LINK).replace("@STATE@", "/var/lib/holdfast-backup");

    /** Allows for a backup that takes longer than the reload waits. */
    private static final Duration SETTLE = Duration.ofSeconds(40);

    /**
     * The model of the script template.
     *
     * @param target the backup destination
     * @param keep the number of backups to retain
     * @param recipients the keys that decrypt the backups
     */
    public record Script(BackupTarget target, int keep, List<Recipient> recipients) {
        public Script {
            recipients = List.copyOf(recipients);
        }
    }

    /**
     * The model of the service template.
     *
     * @param target the backup destination
     */
    public record Service(BackupTarget target) {}

    /** The model of the timer template, which has no variables. */
    public record Timer() {}

    /**
     * What the fix finds on the node.
     *
     * @param lacksAge the result of {@link DailyBackup#lacksAge}
     * @param exposure describes the earlier backups that other users can read
     * @param hasWorkingTimer whether the timer stays as it is, because its owner may have made it more frequent
     */
    record Existing(boolean lacksAge, Optional<String> exposure, boolean hasWorkingTimer) {}

    private DailyBackup() {}

    /** Replaces the withdrawn script without running the new one: pmxcfs may need a restart first. */
    static Remedy replacement(Script settings) {
        return Remedy.steps(
                        new Change.WriteFile(SCRIPT, "backup/copy.sh", settings),
                        new Change.Validate("sh -n " + SCRIPT, "the backup script"))
                .advising(List.of(Advice.holdfast("replace the script", "fix --checks backup.script")))
                .noting("the old script is not restored by a rollback or undo")
                .noting("afterward, restart pve-cluster on each node where backup.pmxcfs-log fails");
    }

    /**
     * Returns the fix that sets up daily backups.
     *
     * @param previousTarget the previous destination; empty if there was none
     * @param installing returns the fix for the policy's settings
     */
    static Remedy remedy(Policy policy, String previousTarget, Function<Script, Remedy.Steps> installing) {
        if (policy.get(PolicyKeys.BACKUP_TO).isEmpty()) {
            return Remedy.refused(
                    "the policy sets no backup destination",
                    BackupTarget.parse(previousTarget).isPresent()
                            ? PolicyEntry.set(PolicyKeys.BACKUP_TO, previousTarget)
                                    .step("to keep the current destination, add it to the policy")
                            : DestinationAccess.OTHER.step(
                                    "set a destination on another disk or machine in the policy"),
                    Advice.holdfast("then set up the backup", "fix --checks backup.cluster-config"));
        }
        if (policy.get(PolicyKeys.BACKUP_RECIPIENTS).stream()
                        .map(Recipient::isAgeKey)
                        .distinct()
                        .count()
                > 1) {
            return Remedy.refused(
                    "backup.recipients contains both age and GPG keys, which cannot be combined",
                    "use either age keys or GPG keys");
        }
        return installing.apply(new Script(
                policy.get(PolicyKeys.BACKUP_TO).get(),
                policy.get(PolicyKeys.BACKUP_KEEP),
                policy.get(PolicyKeys.BACKUP_RECIPIENTS)));
    }

    /** Reads whether the policy needs age, and the backup script would not find it. */
    static Probe<Boolean> lacksAge(Policy policy) {
        return policy.get(PolicyKeys.BACKUP_RECIPIENTS).stream().anyMatch(Recipient::isAgeKey)
                ? Probe.command(
                        "backup.age",
                        "PATH=/usr/sbin:/usr/bin:/sbin:/bin; command -v age || echo missing",
                        Duration.ofSeconds(10),
                        output -> output.stdout().strip().equals("missing"))
                : Probe.constant(false);
    }

    /** Stops the backups. The check then fails, as on a new node. */
    static Remedy removal(String destination, PresentFiles present) {
        RemoveFile removal = new RemoveFile("stop the daily configuration backup to " + destination);
        List<Change> changes = new ArrayList<>();
        Stream.of(SCRIPT, SERVICE, TIMER).filter(present::has).forEach(path -> changes.add(removal.at(path)));
        changes.add(new Change.Reload(RELOAD, "stop and disable holdfast-backup.timer", ServiceLoads.NONE)
                .declaring(Effect.unit("holdfast-backup.timer"))
                .keepingVote());
        changes.add(Change.Precondition.ends(
                "the daily configuration backup to %s; the existing backups stay".formatted(destination), ""));
        changes.add(new Change.Incomplete(Optional.empty()));
        return Remedy.steps(changes.toArray(Change[]::new));
    }

    /** Installs the current script with these settings, and makes a backup. */
    static Remedy.Steps installation(Script settings, Existing node) {
        BackupTarget target = settings.target();
        List<Change> changes = new ArrayList<>();
        if (node.lacksAge()) {
            changes.addAll(List.of(
                    AptLock.USABLE,
                    PackageFact.installable("age"),
                    PackageFact.install("age").keepingVote()));
        }
        changes.addAll(List.of(
                new Change.WriteFile(SCRIPT, "backup/copy.sh", settings),
                new Change.WriteFile(SERVICE, "backup/holdfast-backup.service", new Service(target))));
        if (!node.hasWorkingTimer()) {
            changes.add(new Change.WriteFile(TIMER, "backup/holdfast-backup.timer", new Timer()));
        }
        changes.addAll(List.of(
                new Change.Validate("sh -n " + SCRIPT, "the backup script"),
                new Change.Reload(RELOAD, "make a backup now, and schedule a daily one", ServiceLoads.NONE)
                        .declaring(Effect.unit("holdfast-backup.timer"))
                        .keepingVote()));
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new))
                .settlingWithin(SETTLE)
                .advising(List.of(Advice.holdfast(
                        "set up daily backups with a systemd service and timer", "fix --checks backup.cluster-config")))
                .caveat("an undo retains the backups, and the higher number of backups to keep");
        if (settings.recipients().isEmpty()) {
            steps = steps.noting(
                    "backups contain private keys and passwords, and are not encrypted because backup.recipients is empty");
        }
        if (node.exposure().isPresent()) {
            steps = steps.noting(
                    "%s; the fix neither moves nor deletes such files",
                    node.exposure().get());
        }
        return steps;
    }

    /** Makes a complete {@link #installation} depend on a test of its destination. */
    static Remedy.Steps tested(Remedy.Steps installation, Script settings) {
        return new DestinationAccess(
                        settings.target(),
                        /* isEncrypted= */ !settings.recipients().isEmpty())
                .guarding(installation);
    }
}
