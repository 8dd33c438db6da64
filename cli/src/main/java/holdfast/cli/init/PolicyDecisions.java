package holdfast.cli.init;

import holdfast.model.policy.Waiver;
import java.util.List;
import java.util.Optional;

/**
 * The result of the questions about the policy. Nothing is written yet.
 *
 * @param text the policy file
 * @param administrator the operator's new account in it
 * @param isRecorded whether the file has every decision
 */
record PolicyDecisions(
        String text,
        Optional<String> administrator,
        List<Waived> waivers,
        boolean isRecorded,
        boolean acceptsRecommendations) {
    /** A waiver that the operator chose, and the hosts whose present faults it accepts. */
    record Waived(Waiver waiver, List<String> hosts) {}
}
