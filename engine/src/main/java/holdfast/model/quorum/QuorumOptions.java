package holdfast.model.quorum;

import holdfast.model.proxmox.CorosyncConf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The quorum options with which corosync exits at its start (exec/votequorum.c, votequorum_readconfig). corosync cannot
 * be queried for them: {@code corosync -t} ends before it reads them, and a reload continues with them.
 */
final class QuorumOptions {

    /** @param correction the edit of corosync.conf that resolves it */
    record Conflict(String why, String correction) {}

    private QuorumOptions() {}

    /** Returns why corosync would not start with a file; empty also if the file cannot be parsed. */
    static Optional<String> error(String text) {
        String reasons = CorosyncConf.read(text).map(QuorumOptions::conflicts).orElse(List.of()).stream()
                .map(Conflict::why)
                .collect(Collectors.joining(", and "));
        return reasons.isEmpty()
                ? Optional.empty()
                : Optional.of(reasons + " (a start fails, although corosync -t passes)");
    }

    /** Returns all conflicts, although corosync logs only the first, so that one edit suffices. */
    static List<Conflict> conflicts(CorosyncConf conf) {
        if (!conf.hasVotequorum()) {
            return List.of();
        }
        if (conf.device().isPresent()) {
            return withDevice(conf, conf.device().get());
        }
        if (hasTieBreaker(conf) && isOddWithoutWaiting(conf) && conf.rules().lastManStanding()) {
            return List.of(new Conflict(
                    "auto_tie_breaker with last_man_standing needs wait_for_all if the number of votes is odd",
                    "remove last_man_standing"));
        }
        return List.of();
    }

    private static List<Conflict> withDevice(CorosyncConf conf, CorosyncConf.Device device) {
        List<Conflict> conflicts = new ArrayList<>();
        if (conf.rules().twoNode()) {
            conflicts.add(excludedByDevice("two_node"));
        }
        if (conf.rules().lastManStanding()) {
            conflicts.add(excludedByDevice("last_man_standing"));
        }
        if (hasTieBreaker(conf) && !isOddWithoutWaiting(conf)) {
            conflicts.add(excludedByDevice("auto_tie_breaker"));
        }
        if (conf.rules().allowDownscale()) {
            conflicts.add(excludedByDevice("allow_downscale"));
        }
        conf.expectedVotes().ifPresent(expected -> {
            if (!device.hasExplicitVotes()) {
                conflicts.add(new Conflict("expected_votes is set without device.votes", "remove expected_votes"));
            } else if (device.votes() > 0 && expected - device.votes() < 2) {
                conflicts.add(
                        new Conflict("expected_votes must exceed device.votes by at least 2", "remove expected_votes"));
            }
        });
        if (!device.hasExplicitVotes() && memberVotes(conf) != conf.nodes().size()) {
            conflicts.add(new Conflict(
                    "device.votes must be set unless each member has one vote",
                    "add 'votes: 1' to the device section"));
        }
        return conflicts;
    }

    private static Conflict excludedByDevice(String option) {
        return new Conflict(option + " cannot be combined with a QDevice", "remove " + option);
    }

    /** corosync disables auto_tie_breaker if auto_tie_breaker_node is invalid. */
    private static boolean hasTieBreaker(CorosyncConf conf) {
        return conf.rules().autoTieBreaker()
                && conf.rules().autoTieBreakerNode().matches("lowest|highest|[+-]?0*[1-9].*");
    }

    /** In such a cluster, corosync does not use auto_tie_breaker. */
    private static boolean isOddWithoutWaiting(CorosyncConf conf) {
        return memberVotes(conf) % 2 == 1 && !conf.rules().waitForAll();
    }

    static int memberVotes(CorosyncConf conf) {
        return conf.nodes().stream().mapToInt(CorosyncConf.ConfNode::votes).sum();
    }
}
