package holdfast.model.quorum;

import static holdfast.model.quorum.StartingMember.LOCAL_FILE;
import static holdfast.model.quorum.StartingMember.SHARED_FILE;
import static holdfast.model.quorum.StartingMember.isSame;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.JoinConflicts.WrongName;
import holdfast.model.quorum.RejoinFault.Cause;
import holdfast.model.quorum.RejoinFault.Effect;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Determines for each member whether its corosync would start at the next boot, and join the running cluster. */
final class RejoinAnalysis {

    private final ClusterState cluster;
    private final Optional<String> sharedText;
    private final Optional<CorosyncConf> running;
    private final List<StartingMember> members = new ArrayList<>();
    private final List<Optional<String>> sharedErrors;
    private final List<RejoinFault> faults = new ArrayList<>();
    private final Map<String, String> unread = new LinkedHashMap<>();

    RejoinAnalysis(ClusterState cluster, Map<String, Reading<CorosyncStart>> starts) {
        this.cluster = cluster;
        this.sharedText = cluster.sharedText().orElse(Optional.empty());
        this.running = cluster.referenceMember().flatMap(member -> runningConf(member.state()));
        for (ClusterState.MemberView view : cluster.queried()) {
            Reading<CorosyncStart> start = starts.getOrDefault(view.node(), Reading.unknown("not queried"));
            switch (view.state().then(state -> start.map(known -> new StartingMember(view.node(), state, known)))) {
                case Reading.Known(var member) -> members.add(member);
                case Reading.Unknown(var why) -> unread.put(view.node(), why);
            }
        }
        this.sharedErrors = sharedErrors();
    }

    Rejoin result() {
        members.forEach(this::examine);
        KeyComparison keys = new KeyComparison(cluster, members);
        faults.addAll(keys.faults());
        members.forEach(this::addRefusedReload);
        for (String node : keys.undetermined()) {
            unread.putIfAbsent(node, "its key could not be compared with that of the other present members");
        }
        return new Rejoin(faults, unread, Map.of(), List.of(), sharedError());
    }

    /** Returns corosync's error for the shared file, if every member that has tested the file rejects it. */
    private Reading<Optional<String>> sharedError() {
        if (sharedErrors.isEmpty()) {
            return Reading.unknown("%s", unread.values().stream().findFirst().orElse("no member could test it"));
        }
        return Reading.known(isRejectedByAll() ? sharedErrors.getFirst() : Optional.empty());
    }

    /** Returns the result of each member that has tested the cluster's shared file. */
    private List<Optional<String>> sharedErrors() {
        List<Optional<String>> errors = new ArrayList<>();
        for (StartingMember member : members) {
            if (isSame(member.sharedText().orElse(Optional.empty()), sharedText)) {
                member.sharedError().ifKnown(errors::add);
            }
        }
        return errors;
    }

    private boolean isRejectedByAll() {
        return !sharedErrors.isEmpty() && sharedErrors.stream().allMatch(Optional::isPresent);
    }

    /** Whether the member would start with the cluster's shared file. */
    private boolean usesShared(StartingMember member) {
        return isSame(member.bootText(), sharedText);
    }

    private void examine(StartingMember member) {
        if (!usesShared(member) && member.sharedText() instanceof Reading.Unknown(var why)) {
            unread.put(member.node(), "%s could not be read (%s)".formatted(SHARED_FILE, why));
            return;
        }
        if (member.bootText().isEmpty()) {
            unread.put(member.node(), "it has no corosync.conf to start with");
            return;
        }
        if (member.start().names() instanceof Reading.Unknown(var why)) {
            unread.put(member.node(), "the link addresses could not be resolved (%s)".formatted(why));
        }
        Optional<JoinConflicts> conflicts = running.map(
                conf -> new JoinConflicts(cluster, conf, member.start().names().orElse(Map.of())));
        List<WrongName> wrongNames = conflicts.map(JoinConflicts::wrongNames).orElse(List.of());
        Optional<String> error = member.start().error().orElse(Optional.empty());
        if (!wrongNames.isEmpty()) {
            Set<Integer> links = wrongNames.stream().map(WrongName::link).collect(Collectors.toSet());
            boolean keepsLink = error.isEmpty() && conflicts.get().leavesLink(links);
            faults.add(nameFault(member, wrongNames, error, keepsLink ? Effect.LOST_LINK : Effect.NO_REJOIN));
        }
        if (member.start().error() instanceof Reading.Unknown(var why)) {
            unread.put(member.node(), "corosync -t has no result (%s)".formatted(why));
        } else if (error.isEmpty()) {
            examineAcceptedFile(member, conflicts);
        } else if (!isExplained(error.get(), member, wrongNames)) {
            faults.add(rejection(member, error.get()));
        }
    }

    /** {@code corosync -t} accepts quorum options that conflict, and settings that the running members cannot work with. */
    private void examineAcceptedFile(StartingMember member, Optional<JoinConflicts> conflicts) {
        Optional<String> optionError = member.bootText().flatMap(QuorumOptions::error);
        if (optionError.isPresent()) {
            faults.add(rejection(member, optionError.get()));
        } else {
            compare(member, conflicts);
        }
    }

    /** Whether corosync's error names an unresolved address or a missing key, each of which is a fault of its own. */
    private static boolean isExplained(String error, StartingMember member, List<WrongName> wrongNames) {
        boolean namesKey = member.start()
                .key()
                .filter(key -> key.digest().isEmpty() && error.contains(key.file()))
                .isPresent();
        return namesKey
                || wrongNames.stream().anyMatch(wrong -> wrong.resolved().isEmpty() && error.contains(wrong.name()));
    }

    private static RejoinFault nameFault(
            StartingMember member, List<WrongName> wrongNames, Optional<String> error, Effect effect) {
        List<String> clauses = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (WrongName wrong : wrongNames) {
            String used = wrong.used().orElse("ADDRESS");
            clauses.add(wrong.resolved()
                    .map(address -> "%s resolves to %s instead of %s".formatted(wrong.name(), address, used))
                    .orElse(wrong.name() + " does not resolve"));
            lines.add("'%s %s'".formatted(used, wrong.name()));
        }
        return new RejoinFault(
                member.node(),
                Cause.LINK_NAME,
                "among the link addresses, " + QuorumAssessment.listed(clauses)
                        + error.map(" (corosync: %s)"::formatted).orElse(""),
                List.of("on %s, replace any entries for these names in /etc/hosts with %s"
                        .formatted(member.node(), String.join(", ", lines))),
                effect);
    }

    private RejoinFault rejection(StartingMember member, String error) {
        if (!usesShared(member)) {
            return new RejoinFault(
                    member.node(), Cause.OWN_FILE, "corosync rejects %s: %s".formatted(ownFile(member), error));
        }
        String why = Rejoin.rejection(error);
        if (isRejectedByAll()) {
            return new RejoinFault(member.node(), Cause.SHARED_FILE, why);
        }
        String step =
                "the file is valid on other members; on %s, correct what the error names until this test passes: corosync -t -c %s"
                        .formatted(member.node(), SHARED_FILE);
        return new RejoinFault(member.node(), Cause.ENVIRONMENT, why, List.of(step));
    }

    /** Compares a file that corosync accepts with what the cluster runs. */
    private void compare(StartingMember member, Optional<JoinConflicts> conflicts) {
        Reading<CorosyncConf> parsed = CorosyncConf.read(member.bootText().orElse(""));
        if (parsed instanceof Reading.Unknown(var why)) {
            unread.put(member.node(), why);
            return;
        }
        if (conflicts.isEmpty()) {
            if (cluster.referenceMember().isPresent()) {
                unread.put(member.node(), "the running configuration is unknown");
            }
            return;
        }
        CorosyncConf file = parsed.orThrow();
        boolean isRunning = member.state().count().isKnown();
        JoinConflicts.Conflicts found =
                conflicts.get().with(file, isRunning ? Optional.of(member.start()) : Optional.empty());
        if (found.settings().isEmpty()) {
            versionFault(member, file.configVersion()).ifPresent(faults::add);
        } else {
            faults.add(settingsFault(member, found));
        }
    }

    private RejoinFault settingsFault(StartingMember member, JoinConflicts.Conflicts conflicts) {
        String why = "%s has %s"
                .formatted(
                        bootFile(member), Clean.line(QuorumAssessment.listed(conflicts.settings()), TextSize.SENTENCE));
        Effect effect = conflicts.keepsLink() ? Effect.LOST_LINK : Effect.NO_REJOIN;
        if (!usesShared(member)) {
            return new RejoinFault(member.node(), Cause.OWN_FILE, why, List.of(), effect);
        }
        String state = isReloadRefused()
                ? ", and corosync has refused to reload it"
                : ", which the running corosync does not use";
        return new RejoinFault(member.node(), Cause.SHARED_FILE, why + state, List.of(), effect);
    }

    /** A joining corosync exits if another member runs a higher version (corosync, cmap_sync_activate). */
    private Optional<RejoinFault> versionFault(StartingMember member, long own) {
        long others = highestVersionWithout(member).orElse(own);
        if (own == others || (own > others && usesShared(member))) {
            return Optional.empty();
        }
        String effect = own < others ? "it would exit when it joins" : "they would exit at their next start";
        String why = "%s has version %d, but other members run version %d, so %s"
                .formatted(bootFile(member), own, others, effect);
        return Optional.of(
                new RejoinFault(member.node(), usesShared(member) ? Cause.LOW_VERSION : Cause.OWN_FILE, why));
    }

    private String bootFile(StartingMember member) {
        return usesShared(member) ? SHARED_FILE : ownFile(member);
    }

    /** {@code corosync -t} accepts some changes that a reload refuses, such as another transport for a link. */
    private void addRefusedReload(StartingMember member) {
        boolean isExplained = faults.stream().anyMatch(fault -> fault.node().equals(member.node()));
        if (!isExplained && member.state().settings().matches(RunningCorosync.Settings::isReloadRefused)) {
            faults.add(new RejoinFault(
                    member.node(),
                    Cause.REFUSED_RELOAD,
                    "corosync has refused to reload its configuration",
                    List.of(),
                    Effect.UNCERTAIN));
        }
    }

    private static String ownFile(StartingMember member) {
        return member.start().keepsLocalFile()
                ? LOCAL_FILE + " (which pmxcfs does not replace)"
                : "its outdated copy of " + SHARED_FILE;
    }

    private boolean isReloadRefused() {
        return cluster.referenceMember()
                .filter(member -> member.state().settings().matches(RunningCorosync.Settings::isReloadRefused))
                .isPresent();
    }

    private Optional<Long> highestVersionWithout(StartingMember starting) {
        return cluster.responding().stream()
                .filter(other -> !other.node().equals(starting.node()) && cluster.isPresent(other.node()))
                .flatMap(other -> runningConf(other.state()).stream())
                .map(CorosyncConf::configVersion)
                .max(Long::compare);
    }

    private static Optional<CorosyncConf> runningConf(MemberState state) {
        return state.settings().map(RunningCorosync.Settings::conf).toOptional();
    }
}
