package holdfast.model.quorum;

import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * An order for taking down all members one at a time: the least loaded first, the HA master last.
 *
 * @param steps one per configured member, in that order
 */
public record MaintenanceOrder(List<Step> steps) {

    /**
     * One member's turn.
     *
     * @param name the member
     * @param present whether it is present now; an absent member need not be taken down
     * @param forecast the quorum state while it is down
     * @param guests how many guests must migrate or wait; empty if unknown
     * @param services its HA resources; empty if unknown
     * @param master whether it is the HA master
     * @param servesDevice whether it runs the QDevice's server, which votes even if the member is absent
     */
    public record Step(
            String name,
            boolean present,
            Forecast forecast,
            Optional<Integer> guests,
            Optional<List<HighAvailability.Service>> services,
            boolean master,
            boolean servesDevice) {

        /** Whether quorum survives it. */
        public boolean possible() {
            return (!present && !servesDevice) || forecast.quorate();
        }
    }

    public MaintenanceOrder {
        steps = List.copyOf(steps);
    }

    /** Whether every member can be taken down. */
    public boolean possible() {
        return steps.stream().allMatch(Step::possible);
    }

    /** Returns the order for a cluster; unknown if its votes are unknown. */
    public static Reading<MaintenanceOrder> of(ClusterState cluster) {
        return cluster.votes()
                .map(votes -> of(votes, cluster.beingChanged(), cluster.guests(), cluster.highAvailability()));
    }

    /** @param changing the members that count as absent during each step */
    static MaintenanceOrder of(
            Votes votes, Set<Integer> changing, Reading<List<Guest>> guests, Reading<HighAvailability> haState) {
        Optional<HighAvailability> ha = haState.toOptional();
        List<Step> steps = new ArrayList<>();
        for (Votes.Voter voter : votes.voters()) {
            Set<Integer> lost = new TreeSet<>(changing);
            lost.add(voter.id());
            String name = voter.name();
            boolean isMaster = ha.flatMap(HighAvailability::master).equals(Optional.of(name));
            steps.add(new Step(
                    name,
                    voter.present(),
                    votes.forOthers(lost),
                    guests.toOptional().map(all -> countOn(name, all)),
                    ha.map(services -> services.on(name)),
                    isMaster,
                    votes.servesDevice(voter)));
        }
        // Members that cannot be taken down come last, so that the earlier steps can still be done.
        steps.sort(Comparator.comparingInt((Step step) -> step.possible() ? 0 : 1)
                .thenComparingInt(step -> step.master() ? 1 : 0)
                .thenComparingInt(step -> step.services().map(List::size).orElse(0))
                .thenComparingInt(step -> step.guests().orElse(0)));
        return new MaintenanceOrder(steps);
    }

    private static int countOn(String member, List<Guest> guests) {
        return (int)
                guests.stream().filter(guest -> guest.node().equals(member)).count();
    }
}
