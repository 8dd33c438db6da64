package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.quorum.ClusterState.MemberView;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The part of a {@link QuorumAssessment} that only informs, and never changes the decision. */
record QuorumNotes(ClusterState cluster, QuorumQuery query, QuorumFindings findings) {

    void addFormerMembersAndAliases() {
        cluster.former().forEach(former -> findings.addNote(former.describe()));
        for (MemberView view : cluster.queried()) {
            for (String alias : view.aliases()) {
                findings.addNote("%s is the same machine as %s and was counted once".formatted(alias, view.node()));
            }
        }
    }

    /** The range in which a member's clock is, given the uncertainty of the measurement. */
    private record ClockRange(String node, double earliest, double latest) {
        static ClockRange of(String node, ClockOffset clock) {
            return new ClockRange(
                    node, clock.millis() - clock.uncertaintyMillis(), clock.millis() + clock.uncertaintyMillis());
        }
    }

    /** Reports only a definite skew, which is the gap between two ranges. */
    void addClockSkew() {
        List<ClockRange> clocks = new ArrayList<>();
        for (MemberView view : cluster.queried()) {
            view.state().then(MemberState::clock).ifKnown(clock -> clocks.add(ClockRange.of(view.node(), clock)));
        }
        if (clocks.isEmpty()) {
            return;
        }
        ClockRange slow = Collections.min(clocks, Comparator.comparingDouble(ClockRange::latest));
        ClockRange fast = Collections.max(clocks, Comparator.comparingDouble(ClockRange::earliest));
        double skew = fast.earliest() - slow.latest();
        if (skew > query.maxSkewMillis() && !slow.node().equals(fast.node())) {
            findings.addNote(
                    "the clocks of %s and %s are %.1f s apart".formatted(slow.node(), fast.node(), skew / 1000));
        }
    }

    void addUncountedDevice(Votes votes) {
        Optional<QuorumDecision.DeviceView> device = new DecisionDetails(cluster, query.without()).deviceView(votes);
        if (device.isPresent() && !device.get().notCounting().isEmpty()) {
            String subject = Plural.of(device.get().votes(), "vote is", "votes are");
            String members = String.join(", ", device.get().notCounting());
            findings.addNote("the QDevice's %s not counted by %s".formatted(subject, members));
        }
    }

    void addHighAvailability() {
        switch (cluster.highAvailability()) {
            case Reading.Unknown(var why) ->
                findings.addNote("the HA status could not be read, so the fencing risk is unknown: " + why);
            case Reading.Known(var ha) -> addHighAvailability(ha);
        }
    }

    private void addHighAvailability(HighAvailability ha) {
        List<String> moving = ha.services().stream()
                .filter(HighAvailability.Service::moving)
                .map(service -> "%s (%s, %s)".formatted(service.id(), service.node(), service.state()))
                .toList();
        if (!moving.isEmpty()) {
            findings.addNote("HA is moving or recovering %s".formatted(QuorumAssessment.listed(moving)));
        }
        ha.nodes().forEach((node, state) -> {
            if (state.equals("fence") || state.equals("unknown")) {
                findings.addNote("HA state of %s: %s".formatted(node, state));
            }
        });
        for (String node : cluster.names().values()) {
            if (ha.inMaintenance(node)) {
                findings.addNote("%s is in HA maintenance mode: it still votes but accepts no guests".formatted(node));
            }
        }
    }

    /** For a loss of quorum, after which every armed watchdog fires, including on the remaining members. */
    void addFencedMembers(Votes votes) {
        if (!(cluster.highAvailability() instanceof Reading.Known(var ha))) {
            return;
        }
        List<String> armed = votes.present().stream()
                .filter(voter -> !query.without().contains(voter.id()))
                .map(Votes.Voter::name)
                .filter(ha::fences)
                .toList();
        if (!armed.isEmpty()) {
            findings.addNote("HA would also reset %s: without quorum, the watchdog fires after about a minute"
                    .formatted(String.join(", ", armed)));
        }
    }
}
