package holdfast.model.accounts;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Whether a user can log in over SSH with a key. For a user that does not exist yet, it is a prediction.
 *
 * @param listed the fingerprints in the user's key files
 * @param accepted those that give a shell
 * @param obstacle what blocks the login whichever keys are listed
 * @param uncertainties why the keys may be incomplete
 */
public record KeyAccess(
        Set<String> listed, Set<String> accepted, Optional<String> obstacle, List<String> uncertainties) {

    public KeyAccess {
        listed = Set.copyOf(listed);
        accepted = Set.copyOf(accepted);
        uncertainties = List.copyOf(uncertainties);
    }
}
