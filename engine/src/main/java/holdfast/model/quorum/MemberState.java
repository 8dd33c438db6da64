package holdfast.model.quorum;

import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.Quorum;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.proxmox.SystemState;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Everything that one member reports about its cluster.
 *
 * @param membership its corosync.conf and pmxcfs's view
 * @param count corosync's vote count, or why there is none
 * @param corosync the running corosync state, or why it is unknown
 * @param files the data from {@code /etc/pve}, or why it could not be read
 * @param clock its clock offset from the controller
 * @param system whether it is up, booting or shutting down
 * @param pmxcfs whether its cluster file system works
 */
public record MemberState(
        Membership membership,
        Reading<Quorum> count,
        Reading<RunningCorosync> corosync,
        Reading<ClusterFiles> files,
        Reading<ClockOffset> clock,
        Reading<SystemState> system,
        Reading<Pmxcfs> pmxcfs) {

    /** Reads each part separately, so that a hung {@code /etc/pve} or a stopped corosync does not hide the others. */
    public static final Probe<MemberState> PROBE = Probe.both(Basics.PROBE, Rest.PROBE, MemberState::of);

    private record Basics(Membership membership, Reading<Quorum> count, Reading<Pmxcfs> pmxcfs) {
        static final Probe<Basics> PROBE = Probe.both(
                Probe.both(Membership.EVEN_IF_INVALID, Probe.attempt(Quorum.PROBE), Map::entry),
                Probe.attempt(Pmxcfs.PROBE),
                (counted, pmxcfs) -> new Basics(counted.getKey(), counted.getValue(), pmxcfs));
    }

    private record Rest(
            Reading<RunningCorosync> corosync,
            Reading<ClusterFiles> files,
            Reading<ClockOffset> clock,
            Reading<SystemState> system) {
        static final Probe<Rest> PROBE = Probe.both(
                Probe.both(Probe.attempt(RunningCorosync.PROBE), Probe.attempt(ClusterFiles.PROBE), Map::entry),
                Probe.both(Probe.attempt(new Probe.Clock()), Probe.attempt(SystemState.PROBE), Map::entry),
                (cluster, node) -> new Rest(cluster.getKey(), cluster.getValue(), node.getKey(), node.getValue()));
    }

    private static MemberState of(Basics basics, Rest rest) {
        return new MemberState(
                basics.membership(),
                basics.count(),
                rest.corosync(),
                rest.files(),
                rest.clock(),
                rest.system(),
                basics.pmxcfs());
    }

    /** The member's name in its cluster. */
    public String name() {
        return membership.nodeName();
    }

    /**
     * Whether the node is a cluster member: a corosync that counts votes is in a cluster, even if its files are
     * missing.
     */
    public boolean clustered() {
        return membership.clustered() || count.isKnown();
    }

    /** Returns the running corosync settings. */
    public Reading<RunningCorosync.Settings> settings() {
        return corosync.then(RunningCorosync::settings);
    }

    /**
     * Returns why {@code /etc/pve} is not writable although corosync has quorum; empty if pmxcfs reports it as
     * writable. pmxcfs lags corosync by a few seconds.
     */
    public Optional<String> filesProblem() {
        return switch (membership.members()) {
            case Reading.Unknown(var why) ->
                pmxcfsFault().or(() -> Optional.of("/etc/pve is not responding (%s)".formatted(why)));
            case Reading.Known(var members) ->
                members.quorate()
                        ? Optional.empty()
                        : Optional.of("/etc/pve is read-only: corosync has quorum, but pmxcfs does not");
        };
    }

    /** Returns the fault that {@code cluster.filesystem} reports. Unlike {@link #filesProblem}, it includes refused writes. */
    public Optional<String> pmxcfsFault() {
        return pmxcfs.toOptional().flatMap(Pmxcfs::fault);
    }

    /** The votes as this member's corosync counts them. */
    public Reading<Votes> votes() {
        return count.then(known -> settings().map(settings -> votes(known, settings)))
                .then(this::withDeviceMember);
    }

    private Reading<Votes> withDeviceMember(Votes votes) {
        if (votes.device().isEmpty()) {
            return Reading.known(votes);
        }
        return servesDevice().map(serves -> votes.withDeviceOn(serves ? Optional.of(name()) : deviceAddressOwner()));
    }

    /** Whether the server of the cluster's QDevice runs on this member. */
    Reading<Boolean> servesDevice() {
        return switch (corosync.then(RunningCorosync::servesDevice)) {
            case Reading.Known<Boolean> known -> known;
            case Reading.Unknown(var why) ->
                Reading.unknown("could not determine whether the QDevice runs on %s: %s", name(), why);
        };
    }

    /** Returns the member whose name or link address is the QDevice host. That member need not be queried. */
    private Optional<String> deviceAddressOwner() {
        if (!(settings() instanceof Reading.Known(var settings))
                || settings.conf().device().isEmpty()) {
            return Optional.empty();
        }
        String host = settings.conf().device().get().host();
        return settings.conf().nodes().stream()
                .filter(node ->
                        node.name().equalsIgnoreCase(host) || node.addresses().contains(host))
                .map(CorosyncConf.ConfNode::name)
                .findFirst();
    }

    private static Votes votes(Quorum count, RunningCorosync.Settings settings) {
        CorosyncConf conf = settings.conf();
        List<Votes.Voter> voters = new ArrayList<>();
        conf.nodes().forEach(node -> voters.add(voter(node, count)));
        // A member that was removed from the node list but is still present counts, under corosync's name for it.
        count.members().stream()
                .filter(row -> row.id() != 0 && conf.node(row.id()).isEmpty())
                .forEach(row -> voters.add(new Votes.Voter(
                        row.id(),
                        row.name(),
                        row.votes(),
                        /* present= */ true,
                        /* deviceVote= */ false,
                        /* masterWins= */ false)));
        return new Votes(
                voters,
                conf.device().map(device -> new Votes.Device(device.votes(), Votes.Algorithm.of(device.algorithm()))),
                count.quorate(),
                count.expected(),
                count.needed(),
                rules(count, settings, voters));
    }

    private static Votes.Voter voter(CorosyncConf.ConfNode node, Quorum count) {
        Optional<Quorum.Voter> row = count.members().stream()
                .filter(voter -> voter.id() == node.id())
                .findFirst();
        int votes = row.map(Quorum.Voter::votes).orElse(node.votes());
        String deviceFlags = row.flatMap(Quorum.Voter::device).orElse("");
        boolean hasDeviceVote = deviceFlags.startsWith("A,V,");
        boolean masterWins = deviceFlags.endsWith(",MW");
        return new Votes.Voter(node.id(), node.name(), votes, row.isPresent(), hasDeviceVote, masterWins);
    }

    /** The flags show which rules are active; the settings only supply their parameters. */
    private static Votes.Rules rules(Quorum count, RunningCorosync.Settings settings, List<Votes.Voter> voters) {
        CorosyncConf.Rules configured = settings.conf().rules();
        return new Votes.Rules(
                count.twoNode(),
                count.flags().contains("WaitForAll"),
                count.flags().contains("LastManStanding"),
                configured.lastManStandingWindowMillis(),
                count.flags().contains("AutoTieBreaker")
                        ? tieBreaker(configured.autoTieBreakerNode(), settings, voters)
                        : new Votes.TieBreaker.None());
    }

    private static Votes.TieBreaker tieBreaker(
            String node, RunningCorosync.Settings settings, List<Votes.Voter> voters) {
        if (node.equals("highest")) {
            return new Votes.TieBreaker.Highest(settings.highestId()
                    .orElseGet(() ->
                            present(voters).mapToInt(Votes.Voter::id).max().orElse(0)));
        }
        boolean isListOfIds = node.matches("[0-9 ]+");
        boolean hasNonZeroId = node.matches("[0 ]*+[1-9].*");
        if (isListOfIds && hasNonZeroId) {
            return new Votes.TieBreaker.Listed(Arrays.stream(node.strip().split("\\s+"))
                    .filter(id -> id.length() < 10)
                    .map(Integer::parseInt)
                    .toList());
        }
        return new Votes.TieBreaker.Lowest(settings.lowestId()
                .orElseGet(() -> present(voters).mapToInt(Votes.Voter::id).min().orElse(0)));
    }

    private static Stream<Votes.Voter> present(List<Votes.Voter> voters) {
        return voters.stream().filter(Votes.Voter::present);
    }
}
