package holdfast.model.quorum;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.quorum.RejoinFault.Cause;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Whether the members of a cluster would rejoin it after a restart.
 *
 * @param unread why that could not be determined, by inventory name
 * @param unexamined a line of the boot configuration that could not be evaluated, by inventory name
 * @param warnings the faults of services without which a member would still rejoin, each with its member
 * @param sharedError corosync's error if every member that tested the shared file rejects it; unknown if none tested it
 */
public record Rejoin(
        List<RejoinFault> faults,
        Map<String, String> unread,
        Map<String, String> unexamined,
        List<String> warnings,
        Reading<Optional<String>> sharedError) {

    /** The key of one member's fault in a failure of {@code cluster.config}. Its value starts with the member's inventory name. */
    public static final String MEMBER_KEY = "no-rejoin";

    /** The key of a fault of the shared file, which concerns every member. */
    public static final String SHARED_KEY = "shared-file";

    /** The check that reports the faults of corosync's next start. */
    public static final String CHECK = "cluster.config";

    /** For a decision that restarts no member. */
    static final Rejoin NOT_EXAMINED =
            new Rejoin(List.of(), Map.of(), Map.of(), List.of(), Reading.known(Optional.empty()));

    public Rejoin {
        faults = List.copyOf(faults);
        unread = Collections.unmodifiableMap(new LinkedHashMap<>(unread));
        unexamined = Map.copyOf(unexamined);
    }

    /**
     * Evaluates the next start of corosync on each queried member.
     *
     * @param starts by inventory name
     */
    public static Rejoin of(ClusterState cluster, Map<String, Reading<CorosyncStart>> starts) {
        return new RejoinAnalysis(cluster, starts).result();
    }

    /** Returns a copy with a member's faults outside corosync. */
    public Rejoin with(String node, Reading<HostObstacles> host) {
        List<RejoinFault> allFaults = new ArrayList<>(faults);
        Map<String, String> allUnread = new LinkedHashMap<>(unread);
        Map<String, String> allUnexamined = new HashMap<>(unexamined);
        List<String> allWarnings = new ArrayList<>(warnings);
        switch (host) {
            case Reading.Unknown(var why) -> allUnread.putIfAbsent(node, why);
            case Reading.Known(var obstacles) -> {
                RejoinFault.Effect effect =
                        obstacles.isCertain() ? RejoinFault.Effect.NO_REJOIN : RejoinFault.Effect.UNCERTAIN;
                obstacles
                        .reasons()
                        .forEach(why -> allFaults.add(new RejoinFault(node, Cause.HOST, why, List.of(), effect)));
                obstacles.warnings().forEach(why -> allWarnings.add("on %s, %s".formatted(node, why)));
                if (!obstacles.unrecognized().isEmpty()) {
                    allUnexamined.put(node, Clean.line(obstacles.unrecognized().getFirst(), TextSize.VALUE));
                }
            }
        }
        return new Rejoin(allFaults, allUnread, allUnexamined, allWarnings, sharedError);
    }

    /**
     * Returns a copy without the false alarms.
     *
     * @param restarting the inventory names of the members that are taken down. A fault of the shared file must be
     *     ignored for each of them
     */
    public Rejoin ignoring(List<IgnoredFault> ignored, List<String> restarting) {
        boolean ignoresSharedFile = !restarting.isEmpty()
                && restarting.stream().map(this::ofSharedFile).allMatch(ignored::contains);
        Predicate<RejoinFault> isIgnored =
                fault -> fault.cause() == Cause.SHARED_FILE ? ignoresSharedFile : ignored.contains(of(fault));
        List<RejoinFault> remaining = faults.stream().filter(isIgnored.negate()).toList();
        Map<String, String> remainingUnread = new LinkedHashMap<>(unread);
        remainingUnread.keySet().removeIf(node -> ignored.contains(ofUnread(node)));
        Reading<Optional<String>> error = ignoresSharedFile ? sharedError.map(_ -> Optional.empty()) : sharedError;
        return new Rejoin(remaining, remainingUnread, unexamined, warnings, error);
    }

    /** Returns the value of {@link #SHARED_KEY}; empty if the shared file has no fault. */
    public Optional<String> sharedFault() {
        if (isSharedFileRejected()) {
            return Optional.of("rejected");
        }
        return has(Cause.SHARED_FILE) ? Optional.of("incompatible") : Optional.empty();
    }

    // These name each fault as the check does, so that one option works for quorum and for a maintenance.

    IgnoredFault ofSharedFile(String node) {
        return new IgnoredFault(node, SHARED_KEY + " " + sharedFault().orElse(""));
    }

    static IgnoredFault of(RejoinFault fault) {
        return new IgnoredFault(
                fault.node(),
                "%s %s %s".formatted(MEMBER_KEY, fault.node(), fault.cause().name()));
    }

    static IgnoredFault ofUnread(String node) {
        return new IgnoredFault(node, IgnoredFault.unknownResultOf(CHECK));
    }

    public boolean isSharedFileRejected() {
        return sharedError.matches(Optional::isPresent);
    }

    public boolean has(Cause cause) {
        return faults.stream().anyMatch(fault -> fault.cause() == cause);
    }

    /**
     * Describes the given faults, and then the differences between the members' configurations that they do not explain.
     *
     * @param without the IDs of members whose differences do not matter
     */
    public List<String> describeWithDifferences(List<RejoinFault> shown, ClusterState cluster, Set<Integer> without) {
        List<String> sentences = new ArrayList<>(describe(shown));
        Set<Integer> explained = new HashSet<>(without);
        for (RejoinFault fault : shown) {
            if (fault.isInFile()) {
                cluster.idOf(fault.node()).ifPresent(explained::add);
            }
        }
        // No member would start with the shared file, or each has a more specific fault.
        if (shown.stream().noneMatch(fault -> fault.cause() == Cause.SHARED_FILE)) {
            sharedError.orElse(Optional.empty()).ifPresent(error -> sentences.addFirst(rejection(error)));
        }
        sentences.addAll(cluster.divergences(explained));
        return sentences;
    }

    /** Returns one sentence for each fault, with all members that have it. */
    static List<String> describe(List<RejoinFault> faults) {
        Map<String, List<String>> nodesByFault = new LinkedHashMap<>();
        for (RejoinFault fault : faults) {
            nodesByFault
                    .computeIfAbsent(fault.predicate(), _ -> new ArrayList<>())
                    .add(fault.node());
        }
        List<String> sentences = new ArrayList<>();
        nodesByFault.forEach((predicate, nodes) -> sentences.add(QuorumAssessment.listed(nodes) + " " + predicate));
        return sentences;
    }

    static String rejection(String error) {
        return "corosync rejects %s: %s".formatted(StartingMember.SHARED_FILE, error);
    }
}
