package holdfast.model.quorum;

import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Whether it is safe to work on a cluster now.
 *
 * @param decision the decision
 * @param reasons why it is not GO, or the vote count that makes it GO; never empty
 * @param next the steps that resolve a NO-GO or an unknown result, as commands if possible; empty for a GO
 * @param notes information that does not affect the decision
 * @param count corosync's vote count; empty if no member reported it
 * @param device the QDevice; empty if none is configured or that is unknown
 * @param members every configured or queried member
 * @param forecast the votes left after the planned loss; empty if none is planned or they are unknown
 * @param losses what runs on each member that would be lost
 */
public record QuorumDecision(
        Decision decision,
        List<String> reasons,
        List<String> next,
        List<String> notes,
        Optional<Count> count,
        Optional<DeviceView> device,
        List<Member> members,
        Optional<Forecast> forecast,
        List<Loss> losses) {

    public enum Decision {
        GO,
        NO_GO,
        /** Too few members responded, or data is missing. Never treated as GO. */
        CANNOT_TELL;

        private Decision worse(Decision other) {
            return this == GO || other == NO_GO ? other : this;
        }

        /** Returns the text to display. */
        public String label() {
            return switch (this) {
                case GO -> "GO";
                case NO_GO -> "NO-GO";
                case CANNOT_TELL -> "UNKNOWN";
            };
        }
    }

    /**
     * The vote count.
     *
     * @param quorate whether any partition has quorum
     * @param present the votes present, including the QDevice's
     * @param expected the votes that corosync expects
     * @param configured the votes of all configured members and the QDevice
     * @param needed the votes required for quorum
     * @param margin how many more votes can be lost, by the most conservative member's count
     */
    public record Count(boolean quorate, int present, int expected, int configured, int needed, int margin) {}

    /**
     * The state of the QDevice.
     *
     * @param votes its votes
     * @param algorithm as configured, such as {@code ffsplit}
     * @param host where qnetd runs
     * @param counting the members that count its votes
     * @param notCounting the present members that do not, each with its client's state if known
     */
    public record DeviceView(
            int votes, String algorithm, String host, List<String> counting, List<String> notCounting) {
        public DeviceView {
            counting = List.copyOf(counting);
            notCounting = List.copyOf(notCounting);
        }
    }

    /**
     * One member's view.
     *
     * @param name its name in the cluster, or in the inventory if it did not respond
     * @param node its inventory name; empty if it was not queried
     * @param view what it reported
     * @param present whether the other members see it; empty if unknown
     */
    public record Member(String name, Optional<String> node, View view, Optional<Boolean> present) {}

    /** What a member reported. */
    public sealed interface View {
        /**
         * A member that reported a vote count.
         *
         * @param quorate whether its corosync reports quorum
         * @param present the votes it sees
         * @param expected the votes it expects
         * @param ringId changes with each membership change
         * @param links how many links reach every other present member; empty if unknown
         * @param configVersion its running corosync.conf version; empty if unknown
         * @param files the problem with its {@code /etc/pve}; empty if there is none
         */
        record Reported(
                boolean quorate,
                int present,
                int expected,
                String ringId,
                OptionalInt links,
                Optional<Long> configVersion,
                Optional<String> files)
                implements View {}

        /**
         * A member that was queried but reported no vote count.
         *
         * @param reached whether the login succeeded, so that only corosync failed to respond
         */
        record NoResponse(String why, boolean reached) implements View {}

        /** A member that is not in the inventory or is excluded by the limit. */
        record NotQueried() implements View {}
    }

    /**
     * What runs on a member that would be lost.
     *
     * @param name the member
     * @param present whether it is present now
     * @param guests its guests, or why they are unknown
     * @param services its HA resources, or why they are unknown
     * @param fenced whether its watchdog resets it after an unclean stop or a loss of quorum
     */
    public record Loss(
            String name,
            boolean present,
            Reading<List<Guest>> guests,
            Reading<List<HighAvailability.Service>> services,
            Reading<Boolean> fenced) {}

    /**
     * Combines this decision with another: NO-GO overrides unknown, which overrides GO.
     *
     * @param other the other decision
     * @param otherReasons its reasons
     * @param steps the steps that resolve it; empty for a GO
     */
    public QuorumDecision and(Decision other, List<String> otherReasons, List<String> steps) {
        Decision both = decision.worse(other);
        List<String> allReasons = new ArrayList<>();
        List<String> allNotes = new ArrayList<>(notes);
        // Reasons for an unknown result become notes of a NO-GO; the vote count of a GO is dropped.
        if (decision == both) {
            allReasons.addAll(reasons);
        } else if (decision == Decision.CANNOT_TELL) {
            allNotes.addAll(reasons);
        }
        if (other == both) {
            allReasons.addAll(otherReasons);
        } else if (other == Decision.CANNOT_TELL) {
            allNotes.addAll(otherReasons);
        }
        List<String> allSteps = new ArrayList<>(next);
        allSteps.addAll(steps);
        return new QuorumDecision(both, allReasons, allSteps, allNotes, count, device, members, forecast, losses);
    }

    /** Returns a copy with more notes. */
    public QuorumDecision noting(List<String> more) {
        List<String> all = new ArrayList<>(notes);
        all.addAll(more);
        return new QuorumDecision(decision, reasons, next, all, count, device, members, forecast, losses);
    }

    public QuorumDecision {
        reasons = List.copyOf(reasons);
        next = List.copyOf(next);
        notes = List.copyOf(notes);
        members = List.copyOf(members);
        losses = List.copyOf(losses);
    }
}
