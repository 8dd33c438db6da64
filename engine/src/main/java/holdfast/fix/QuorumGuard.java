package holdfast.fix;

import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.proxmox.SystemState;
import holdfast.quorum.MemberState;
import holdfast.quorum.QuorumAssessment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether a member of a cluster may be touched now, by the same rules as {@code holdfast quorum --without} it: it is
 * quorate, nothing is wrong with how it sees the cluster, and the others keep quorum should it be lost. It is asked
 * alone, just before it is changed: corosync's count is the whole partition's. What cannot be told keeps the gate shut.
 */
final class QuorumGuard {

    private QuorumGuard() {}

    /** What a change can cost the cluster. */
    enum Stake {
        /** It writes to {@code /etc/pve} alone. */
        NOTHING,
        /** It lets a service of the node read its files anew; corosync is none of them. */
        SERVICE,
        /** The node's vote. */
        MEMBER
    }

    /** What has to be read for it. */
    static List<ProbeCommand> commands(Stake stake) {
        return Stream.concat(
                        MemberState.PROBE.commands(),
                        stake == Stake.NOTHING ? Stream.empty() : SystemState.OF_PEERS.commands())
                .distinct()
                .toList();
    }

    /** A member that root cannot log in to counts as corosync reports it: that login may be what the fix repairs. */
    private static Map<String, SystemState> peers(Source source) {
        return SystemState.OF_PEERS.read(source) instanceof Reading.Known<Map<String, SystemState>>(var states)
                ? states
                : Map.of();
    }

    /** The name of the node's cluster; empty when it is standalone, or when that is not known. */
    static Optional<String> cluster(Source source) {
        return MemberState.PROBE.read(source) instanceof Reading.Known<MemberState>(var state)
                ? state.membership()
                        .clusterName()
                        .filter(name -> state.membership().clustered())
                : Optional.empty();
    }

    /**
     * Why the node must not be touched now; empty when it may be.
     *
     * @param stake what the change can cost
     */
    static Optional<String> blocked(Source source, Stake stake) {
        return switch (MemberState.PROBE.read(source)) {
            case Reading.Unknown<MemberState>(var why) ->
                Optional.of("it is not known whether this node is in a cluster: " + why);
            case Reading.Known<MemberState>(var state) ->
                !state.clustered()
                        ? Optional.empty()
                        : switch (stake) {
                            case NOTHING -> QuorumAssessment.againstWriting(state);
                            case SERVICE -> QuorumAssessment.againstReloading(state, peers(source));
                            case MEMBER -> QuorumAssessment.against(state, peers(source));
                        };
        };
    }
}
