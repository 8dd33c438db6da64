package holdfast.checks.backup;

import holdfast.change.Change;
import holdfast.change.Remedy;
import holdfast.policy.Policy;
import holdfast.text.BackupTarget;
import holdfast.text.Recipient;
import java.time.Duration;
import java.util.List;

/** Has a node copy its configuration once a day, by a script of its own; the first copy is the proof. */
public final class DailyCopy {

    public static final String SCRIPT = "/etc/holdfast/backup.sh";
    public static final String SERVICE = "/etc/systemd/system/holdfast-backup.service";
    public static final String TIMER = "/etc/systemd/system/holdfast-backup.timer";

    private static final String LINK = "/etc/systemd/system/timers.target.wants/holdfast-backup.timer";

    /**
     * Whether the first copy went well the check tells afterwards, with the reason: on the way back to an earlier script whatever
     * is wrong with its target keeps nobody from it.
     */
    private static final String RELOAD = """
            if [ -e @TIMER@ ]; then
                systemctl daemon-reload
                timeout 75 systemctl start holdfast-backup.service
                systemctl enable -q --now holdfast-backup.timer
            else
                systemctl stop holdfast-backup.timer holdfast-backup.service
                systemctl reset-failed holdfast-backup.service
                rm -f @LINK@ /var/lib/holdfast-backup/trouble /var/lib/holdfast-backup/last
                if [ -d /etc/holdfast ]; then rmdir --ignore-fail-on-non-empty /etc/holdfast; fi
                systemctl daemon-reload
            fi""".replace("@TIMER@", TIMER).replace("@LINK@", LINK);

    /** For a copy that takes longer than the reload waits. */
    private static final Duration SETTLE = Duration.ofSeconds(40);

    /**
     * @param target where copies go
     * @param keep how many stay there
     * @param recipients whose keys open them
     */
    public record Script(BackupTarget target, int keep, List<Recipient> recipients) {
        public Script {
            recipients = List.copyOf(recipients);
        }
    }

    /** @param target where copies go */
    public record Service(BackupTarget target) {}

    /** The timer's text is always the same. */
    public record Timer() {}

    private DailyCopy() {}

    /** Replaces the withdrawn script without running the new one: pmxcfs may need a restart first. */
    static Remedy replacement(Script settings) {
        return Remedy.steps(
                        new Change.WriteFile(SCRIPT, "backup/copy.sh", settings),
                        new Change.Validate("sh -n " + SCRIPT, "the script that copies"))
                .advising(List.of("replace the script: holdfast fix --checks backup.script"))
                .noting("the old script is never restored, neither by a rollback nor by undo")
                .noting("afterwards, restart pve-cluster where backup.pmxcfs-log fails");
    }

    /** @param former where copies went until now; empty for nowhere */
    static Remedy remedy(Policy.Backup backup, String former) {
        if (backup.to().isEmpty()) {
            return Remedy.refused(
                    "the policy does not say where copies go",
                    BackupTarget.parse(former).isPresent()
                            ? "say in the policy that copies go on going there: backup: { to: '%s' }".formatted(former)
                            : "name another disk or machine in the policy: backup: { to: 'root@backup.example.com:/srv/pve' }",
                    "then let holdfast set it up: holdfast fix --checks backup.cluster-config");
        }
        if (backup.recipients().stream().map(Recipient::isOfAge).distinct().count() > 1) {
            return Remedy.refused(
                    "backup.recipients has keys of age and of gpg, and no program encrypts to both",
                    "take keys of one kind");
        }
        BackupTarget target = backup.to().get();
        Remedy.Steps steps = Remedy.steps(
                        new Change.WriteFile(
                                SCRIPT, "backup/copy.sh", new Script(target, backup.keep(), backup.recipients())),
                        new Change.WriteFile(SERVICE, "backup/holdfast-backup.service", new Service(target)),
                        new Change.WriteFile(TIMER, "backup/holdfast-backup.timer", new Timer()),
                        new Change.Validate("sh -n " + SCRIPT, "the script that copies"),
                        new Change.Reload(RELOAD, "make a first copy, and one each day"))
                .settlingWithin(SETTLE)
                .advising(
                        List.of(
                                "let holdfast set up the copies, with a service and a timer: holdfast fix --checks backup.cluster-config"))
                .noting("an undo takes away the script and its timer, and keeps the copies");
        if (target.isRemote()) {
            steps = steps.noting(
                    "root of each node has to get in there without a password, and to know the host's key: ssh-copy-id %s",
                    target.text().substring(0, target.text().indexOf(':')));
        }
        return backup.recipients().isEmpty()
                ? steps.noting(
                        "copies hold private keys and passwords, and are not encrypted: backup.recipients is empty")
                : steps;
    }
}
