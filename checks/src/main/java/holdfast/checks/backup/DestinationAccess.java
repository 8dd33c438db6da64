package holdfast.checks.backup;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tests whether root on a node can write to the backup destination, and whether other users could read an unencrypted
 * backup there. A scan does not run this test, because it creates an empty file for a moment.
 */
public record DestinationAccess(BackupTarget target, boolean isEncrypted) {

    /** The entry for another destination. */
    static final PolicyEntry OTHER = PolicyEntry.set(PolicyKeys.BACKUP_TO, "USER@HOST:/DIRECTORY");

    private static final String SCRIPT = ScriptFile.beside(DestinationAccess.class, "destination-access.sh");

    private static final String NEW_FILE =
            ExposedBackups.FUNCTION + ScriptFile.beside(DestinationAccess.class, "new-file.sh");

    private static final String EXPOSED = "exposed";

    /** Reads why a scan would refuse the place of a directory on the node. */
    public Probe<Optional<Remedy>> place() {
        return target.isRemote() ? Probe.constant(Optional.empty()) : LocalDestination.probe(target.directory());
    }

    /** Returns the command for the node. */
    public String query() {
        return "set -- %s %s %s\n%s"
                .formatted(
                        Shell.quote(target.login()),
                        Shell.quote(target.directory()),
                        Shell.quote(isEncrypted ? "" : NEW_FILE),
                        SCRIPT);
    }

    /** Whether the output of {@link #query} says that the destination is usable only with encryption. */
    public static boolean needsEncryption(List<String> output) {
        return output.equals(List.of(EXPOSED));
    }

    /** Returns what is missing according to the output of {@link #query}. */
    public Optional<Remedy.Refused> refusal(List<String> output) {
        if (output.isEmpty()) {
            return Optional.empty();
        }
        String error = Clean.line(output.getLast().strip(), TextSize.VALUE);
        String login = Shell.word(target.login());
        String failedLogin =
                "root on the node cannot log in to the backup destination %s: %s".formatted(target.login(), error);
        return Optional.of(
                switch (output.getFirst()) {
                    case "login" ->
                        Remedy.refused(
                                failedLogin,
                                "as root on each node, accept the host key and install root's key: ssh-copy-id "
                                        + login);
                    case "changed-key" ->
                        Remedy.refused(
                                "the host key of the backup destination %s has changed".formatted(target.login()),
                                "verify the new key, and replace the old one as ssh explains to root on the node: ssh %s true"
                                        .formatted(login));
                    case "unreachable" ->
                        Remedy.refused(
                                failedLogin,
                                "correct backup.to in the policy or the network, until this works as root on the node: ssh %s true"
                                        .formatted(login));
                    case "missing" ->
                        Remedy.refused(
                                "the parent directory of %s does not exist".formatted(target.text()),
                                "create the directory, as root on the node: ssh %s mkdir -p %s"
                                        .formatted(login, Shell.word(target.directory())));
                    case "read-only" ->
                        Remedy.refused(
                                "the backup destination %s is not a writable directory".formatted(target.text()),
                                "make it writable for %s, or correct backup.to in the policy"
                                        .formatted(target.isRemote() ? target.login() : "root"));
                    case EXPOSED ->
                        Remedy.refused(
                                "other users could read the unencrypted backups in %s, which contain the cluster's private keys"
                                        .formatted(target.text()),
                                ExposedBackups.CREATE_KEY,
                                ExposedBackups.ADD_KEY,
                                OTHER.alternative("set a destination that keeps new files private in the policy"));
                    case "failed" ->
                        Remedy.refused(
                                "the backup destination %s could not be tested: %s".formatted(target.text(), error),
                                "bring the storage online, or correct backup.to in the policy");
                    case "same-machine" ->
                        Remedy.refused(
                                "the backup destination %s is the node itself".formatted(target.login()),
                                OTHER.step("set a destination on another machine in the policy"));
                    default ->
                        Remedy.refused(
                                "the backup destination %s could not be tested: %s".formatted(target.text(), error),
                                OTHER.step("set a directory, or an account with a POSIX shell, in the policy"));
                });
    }

    /** Makes the fix depend on this test, because a failed first backup would roll back the node's other fixes. */
    Remedy.Steps guarding(Remedy.Steps fix) {
        return fix.given(Change.Precondition.keeps(
                query(), "the backup destination could not be tested", new Replanning(this, fix)));
    }

    /** A record, so that equal policies give equal remedies. */
    private record Replanning(DestinationAccess access, Remedy.Steps fix) implements Function<List<String>, Remedy> {
        @Override
        public Remedy apply(List<String> output) {
            Optional<Remedy.Refused> refusal = access.refusal(output);
            return refusal.isPresent() ? refusal.get() : fix;
        }
    }
}
