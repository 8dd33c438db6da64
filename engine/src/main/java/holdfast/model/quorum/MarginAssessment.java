package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.Votes.CriticalVoter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The part of a {@link QuorumAssessment} that decides whether enough votes are spare. */
record MarginAssessment(ClusterState cluster, QuorumQuery query, MissingMembers missing, QuorumFindings findings) {

    /** Applies the policy's margin, for a query that takes no member down. */
    void assessMargin(RespondingMember reference, Optional<Votes> votes) {
        QuorumDecision.Count count = new DecisionDetails(cluster, query.without()).count(reference, votes);
        if (!count.quorate()) {
            return;
        }
        String tally =
                "%d of %d votes present, %d needed".formatted(count.present(), count.configured(), count.needed());
        if (votes.filter(Votes::single).isPresent()) {
            findings.addCalculation(
                    "%s; this is the only member, so no other node depends on its vote".formatted(tally));
            return;
        }
        String device = cluster.deviceMember()
                .map(member -> "; " + VoteAdvice.deviceOn(member))
                .orElse("");
        if (count.margin() < query.minMargin()) {
            reportTooFewVotes(
                    belowPolicy(tally + lowerCount(reference, count.margin()), count.margin()) + device, votes);
            return;
        }
        List<CriticalVoter> critical =
                query.minMargin() > 0 ? votes.map(Votes::criticalVoters).orElse(List.of()) : List.of();
        if (critical.isEmpty()) {
            findings.addCalculation("%s, %s%s".formatted(tally, spareVotes(count.margin()), device));
        } else {
            reportTooFewVotes(tally + dependsOn(critical), votes);
        }
    }

    /** Applies the policy's margin to the votes of the members that holdfast is not changing. */
    boolean lacksMarginDuringWork(Votes votes) {
        Set<Integer> changing = cluster.beingChanged();
        boolean risksVote = votes.present().stream().map(Votes.Voter::id).anyMatch(changing::contains);
        if (!risksVote || !votes.quorate() || votes.single()) {
            return false;
        }
        Forecast forecast = votes.forOthers(changing);
        int spare = forecast.votes() - forecast.needed();
        String sentence = describeLoss(changing, forecast);
        if (forecast.quorate() && spare >= query.minMargin()) {
            findings.addCalculation(sentence);
            return false;
        }
        findings.addObstacle(forecast.quorate() ? belowPolicy(sentence, spare) : sentence);
        return true;
    }

    /** Forecasts the loss of the query's members, together with those that count as absent. */
    Forecast assessLoss(Votes votes) {
        Set<Integer> lost = new TreeSet<>(query.without());
        lost.addAll(cluster.countedAsAbsent());
        Forecast forecast = votes.forOthers(lost);
        if (forecast.quorate()) {
            findings.addCalculation(describeLoss(lost, forecast));
            if (votes.rules().waitForAll()) {
                findings.addNote(
                        "wait_for_all: if quorum is lost, it returns only after all members have been seen once");
            }
        } else if (votes.quorate()) {
            reportTooFewVotes(describeLoss(lost, forecast), Optional.of(votes));
        }
        return forecast;
    }

    private void reportTooFewVotes(String sentence, Optional<Votes> votes) {
        findings.addObstacle(sentence + missing.report());
        votes.ifPresent(this::suggestSpareVotes);
    }

    private String describeLoss(Set<Integer> lost, Forecast forecast) {
        return "without %s: %s".formatted(cluster.namesOf(lost), forecast.because());
    }

    private String belowPolicy(String count, int margin) {
        return "%s: %s, but the policy requires a margin of %d (cluster.min_margin)"
                .formatted(count, spareVotes(margin), query.minMargin());
    }

    private static String spareVotes(int margin) {
        return margin <= 0 ? "no votes to spare" : Plural.count(margin, "vote") + " to spare";
    }

    private static String dependsOn(List<CriticalVoter> voters) {
        String names = voters.stream().map(CriticalVoter::label).collect(Collectors.joining(" or "));
        return ", but losing %s alone would break quorum: %s"
                .formatted(names, voters.getFirst().because());
    }

    /** Names the member that the margin comes from, if it counts fewer spare votes than the reference member. */
    private String lowerCount(RespondingMember reference, int margin) {
        if (margin >= reference.count().margin()) {
            return "";
        }
        for (RespondingMember member : cluster.responding()) {
            Quorum count = member.count();
            if (count.quorate() && count.margin() == margin) {
                return count.total() < reference.count().total()
                        ? ", but %s counts only %d".formatted(member.node(), count.total())
                        : ", but %s needs %d".formatted(member.node(), count.needed());
            }
        }
        return "";
    }

    /** Suggests how to gain spare votes, other than from the missing members. */
    private void suggestSpareVotes(Votes votes) {
        DeviceAdvice device = new DeviceAdvice(cluster);
        List<RespondingMember> withoutDevice = cluster.responding().stream()
                .filter(member -> member.lacksDevice() && cluster.isPresent(member.node()))
                .filter(member -> !cluster.isAmong(member.node(), query.without()))
                .toList();
        boolean isComplete = votes.absent().isEmpty();
        if (votes.deviceMember().isPresent() || (isComplete && device.isUseless())) {
            device.replacement().forEach(findings::addStep);
        } else if (!withoutDevice.isEmpty()) {
            device.repair(withoutDevice).forEach(findings::addStep);
        }
        // A cluster with two votes can never spare one.
        if (votes.configured() < 3 && !votes.rules().twoNode() && device.canBeAdded()) {
            findings.addStep("quorum requires all %d configured votes; add a third member, or a QDevice as follows"
                    .formatted(votes.configured()));
            device.addition().forEach(findings::addStep);
        }
        if (query.without().size() > 1
                && query.without().stream()
                        .allMatch(id -> votes.without(Set.of(id)).quorate())) {
            findings.addStep(
                    "take the members down one at a time, waiting for each to rejoin (--plan suggests an order)");
        }
    }
}
