package holdfast.checks.backup;

import holdfast.base.text.Plural;
import holdfast.base.text.Recipient;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * The retention and the encryption of a node's configuration backups, including manual settings. A plain fix keeps both,
 * and only a reconciliation loosens them.
 *
 * @param keep the number of backups that the node keeps
 * @param recipients empty if the backups are not encrypted
 * @param recorded the number of backups that exist
 */
record BackupProtection(int keep, List<Recipient> recipients, int recorded) {

    /** The backup that verifies a fix, and the next daily one, which deletes the surplus. */
    private static final int UNTIL_DELETION = 2;

    /** Reads the script's settings. If it has none that are recognized, the record of its last backup has them. */
    static BackupProtection of(Optional<Script.Installed> script, ConfigBackups copies, int ofPolicy) {
        int recorded = copies.recorded();
        // The backups outlast the removal of their script. A small surplus comes from verifying a fix and its undo.
        int withoutScript = recorded > ofPolicy + UNTIL_DELETION ? recorded : 0;
        return script.flatMap(Script.Installed::settings)
                .map(settings -> new BackupProtection(settings.keep(), settings.recipients(), recorded))
                .or(() -> copies.last().map(last -> new BackupProtection(last.keptCount(), recipients(last), recorded)))
                .orElseGet(() -> new BackupProtection(withoutScript, List.of(), recorded));
    }

    private static List<Recipient> recipients(ConfigBackups.ConfigBackup last) {
        return last.recipients().stream()
                .sorted()
                .flatMap(text -> Recipient.parse(text).stream())
                .toList();
    }

    /** Returns the fix that installs the policy's settings, except where those of the node are stricter. */
    Remedy.Steps keptBy(DailyBackup.Script ofPolicy, DailyBackup.Existing node) {
        DailyBackup.Script settings = new DailyBackup.Script(
                ofPolicy.target(),
                Math.max(keep, ofPolicy.keep()),
                ofPolicy.recipients().isEmpty() ? recipients : ofPolicy.recipients());
        Remedy.Steps steps = DailyBackup.installation(settings, node);
        if (isShortenedBy(ofPolicy.keep())) {
            steps = steps.noting(
                    "the node still keeps %s, although backup.keep is %d; only --reconcile lowers the retention",
                    Plural.count(keep, "backup"), ofPolicy.keep());
        }
        if (isUnencryptedBy(ofPolicy)) {
            steps = steps.noting(
                    "the backups stay encrypted, although backup.recipients is empty; only --reconcile ends the encryption");
        }
        return DailyBackup.tested(
                settings.equals(ofPolicy) ? steps : steps.describing(new Change.KeepsStricter()), settings);
    }

    /** Returns the reconciliation that installs exactly the policy's settings, and names what that ends. */
    Remedy.Steps replacedBy(DailyBackup.Script ofPolicy, DailyBackup.Existing node) {
        Remedy.Steps steps = DailyBackup.installation(ofPolicy, node);
        if (isShortenedBy(ofPolicy.keep())) {
            steps = steps.given(lostRetention(ofPolicy.keep()));
        }
        if (isUnencryptedBy(ofPolicy)) {
            steps = steps.given(Change.Precondition.ends(
                    "the encryption of new configuration backups, which contain the cluster's private keys", ""));
        }
        return DailyBackup.tested(steps, ofPolicy);
    }

    boolean isShortenedBy(int wanted) {
        return wanted < keep;
    }

    private boolean isUnencryptedBy(DailyBackup.Script wanted) {
        return wanted.recipients().isEmpty() && !recipients.isEmpty();
    }

    private Change.Precondition lostRetention(int wanted) {
        String retention = "the retention of %d configuration backups, which falls to %d".formatted(keep, wanted);
        int deleted = Math.clamp((long) recorded + UNTIL_DELETION - wanted, 0, recorded);
        String deletion = deleted == 0
                ? "no present backup is deleted yet"
                : "the next daily backup deletes the oldest %d of the present %d, and no undo restores them"
                        .formatted(deleted, recorded);
        // A saved plan stays valid when the node makes another backup.
        return Change.Precondition.ends(retention + "; " + deletion, "")
                .identifiedBy(Change.Precondition.Identity.of(List.of(retention)));
    }
}
