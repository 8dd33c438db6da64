package holdfast.checks.backup;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Determines before the fix whether the backup script would refuse the policy's local directory. */
final class LocalDestination {

    private static final String SCRIPT = ScriptFile.beside(LocalDestination.class, "destination.sh");

    private LocalDestination() {}

    /** If the directory cannot be examined, the first backup decides. */
    static Probe<Reading<Optional<Remedy>>> refusal(Policy policy) {
        return Probe.attempt(policy.get(PolicyKeys.BACKUP_TO)
                .filter(target -> !target.isRemote())
                .map(BackupTarget::text)
                .map(LocalDestination::probe)
                .orElseGet(() -> new Probe.Several<>(List.of(), source -> Optional.empty())));
    }

    static Probe<Optional<Remedy>> probe(String directory) {
        return Probe.command(
                "backup.destination",
                "set -- " + Shell.quote(directory) + "\n" + SCRIPT,
                Duration.ofSeconds(25),
                output -> refusal(directory, output.stdout().strip()));
    }

    private static Optional<Remedy> refusal(String directory, String state) {
        return switch (state) {
            case "system-disk" ->
                Optional.of(Remedy.refused(
                        directory + " is on the system disk, so the backups would be lost with it",
                        "mount the storage, or set backup.to in the policy to another disk or machine"));
            case "missing" ->
                Optional.of(Remedy.refused(
                        "the parent directory of %s does not exist".formatted(directory),
                        "bring the storage online, or correct backup.to in the policy"));
            default -> Optional.empty();
        };
    }
}
