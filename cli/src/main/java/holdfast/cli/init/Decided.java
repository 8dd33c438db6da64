package holdfast.cli.init;

import holdfast.cli.console.EditedFile;
import java.util.Optional;

/**
 * The result of the second stage of {@code init}.
 *
 * @param file the policy as it was before the questions; empty for a new one
 * @param decisions empty if nothing was asked
 * @param isComplete false if nodes could not be read, or a decision could not be recorded
 */
record Decided(Optional<EditedFile> file, Optional<PolicyDecisions> decisions, boolean isComplete) {
    static final Decided NOTHING = new Decided(Optional.empty(), Optional.empty(), true);
}
