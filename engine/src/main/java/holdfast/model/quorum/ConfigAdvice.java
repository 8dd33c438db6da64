package holdfast.model.quorum;

import static holdfast.model.quorum.StartingMember.LOCAL_FILE;
import static holdfast.model.quorum.StartingMember.SHARED_FILE;
import static holdfast.model.quorum.StartingMember.isSame;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.RejoinFault.Cause;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The steps that repair corosync's configuration without a loss of quorum. Keys and names come first, because each write
 * to the shared file makes all members reload them. Members outside the quorum come last, and get the corrected file.
 *
 * <p>For example, pve1 and pve2 have quorum, and corosync rejects the shared file, so it has not started on pve3. The
 * steps are then: correct a copy of the shared file on pve1, test it and move it into place, copy it to pve3, and
 * restart corosync on pve3 only.
 */
public final class ConfigAdvice {

    private record Member(String node, MemberState state) {

        Optional<String> local() {
            return state.membership().corosyncText();
        }

        Optional<String> shared() {
            return state.files().then(ClusterFiles::corosyncConf).orElse(Optional.empty());
        }

        long localVersion() {
            return CorosyncConf.versionOf(local().orElse(""));
        }

        Optional<CorosyncConf> running() {
            return state.settings().map(RunningCorosync.Settings::conf).toOptional();
        }
    }

    private final ClusterState cluster;
    private final Rejoin rejoin;
    private final Reading<Optional<String>> sharedReading;
    private final Optional<String> shared;
    private final Optional<CorosyncConf> sharedConf;
    private final List<Member> all = new ArrayList<>();
    private final List<Member> inQuorum = new ArrayList<>();
    private final Set<String> steps = new LinkedHashSet<>();
    private final List<String> restarted = new ArrayList<>();

    /** Composes the steps for all faults of corosync's next start, and for all differences between the configurations. */
    public ConfigAdvice(ClusterState cluster, Rejoin rejoin) {
        this.cluster = cluster;
        this.rejoin = rejoin;
        this.sharedReading = cluster.sharedText();
        this.shared = sharedReading.orElse(Optional.empty());
        this.sharedConf = shared.flatMap(text -> CorosyncConf.read(text).toOptional());
        boolean isQuorate = cluster.referenceMember()
                .filter(member -> member.count().quorate())
                .isPresent();
        for (ClusterState.MemberView view : cluster.queried()) {
            view.state().ifKnown(state -> all.add(new Member(view.node(), state)));
        }
        all.stream()
                .filter(member -> isQuorate && cluster.isPresent(member.node()))
                .forEach(inQuorum::add);
        if (!all.isEmpty()) {
            compose();
        }
    }

    public List<String> steps() {
        return List.copyOf(steps);
    }

    /** Whether the steps start this absent member, so that no other advice applies to it. */
    boolean restarts(String node) {
        return restarted.contains(node);
    }

    private void compose() {
        List<RejoinFault> faults = rejoin.faults().stream()
                .filter(fault -> fault.cause() != Cause.HOST)
                .toList();
        boolean hasOnlyDifferences = faults.isEmpty() && !rejoin.isSharedFileRejected();
        if (hasOnlyDifferences && !inQuorum.isEmpty()) {
            steps.add("retry in a few seconds: a corosync.conf change may still be propagating");
        }
        // With two_node or a QDevice, half of the members can have quorum.
        if (inQuorum.isEmpty() && 2 * all.size() <= cluster.names().size()) {
            steps.add(
                    "query all members before you change a file: the others may have quorum, and a newer configuration");
            return;
        }
        faults.forEach(fault -> steps.addAll(fault.steps()));
        if (inQuorum.isEmpty() && needsCorrection()) {
            correctWithoutQuorum();
            restoreDevice();
            return;
        }
        boolean changesShared = !inQuorum.isEmpty() && repairInQuorum();
        for (Member member : all) {
            if (!inQuorum.contains(member)) {
                repairOutsideQuorum(member, changesShared);
            }
        }
        if (!restarted.isEmpty()) {
            steps.add("then on %s: systemctl restart corosync".formatted(String.join(", ", restarted)));
        }
        restoreDevice();
    }

    /** With conflicting options, the client fails until its start limit, and pvecm qdevice setup does not enable it. */
    private void restoreDevice() {
        if (optionConflicts().isEmpty()
                || sharedConf.flatMap(CorosyncConf::device).isEmpty()) {
            return;
        }
        RestartAdvice.ofBlockedDevice(cluster).ifPresent(steps::add);
        if (!restarted.isEmpty()
                || cluster.responding().stream().anyMatch(ClusterState.RespondingMember::lacksDevice)) {
            steps.add(
                    "then on every member: systemctl reset-failed corosync-qdevice; systemctl enable --now corosync-qdevice");
        }
    }

    /** A rejection that a name or a key explains needs no edit. */
    private boolean needsCorrection() {
        boolean isExplained = rejoin.has(Cause.LINK_NAME) || rejoin.has(Cause.KEY);
        return rejoin.has(Cause.SHARED_FILE) || (rejoin.isSharedFileRejected() && !isExplained);
    }

    /** Returns whether the steps change the shared file. */
    private boolean repairInQuorum() {
        String first = inQuorum.getFirst().node();
        if (!sharedReading.isKnown()) {
            steps.add("on %s, check why /etc/pve is not available: systemctl status pve-cluster".formatted(first));
            return false;
        }
        long highestRunning = inQuorum.stream()
                .flatMap(member -> member.running().stream())
                .mapToLong(CorosyncConf::configVersion)
                .max()
                .orElse(0);
        boolean isOutdated = CorosyncConf.versionOf(shared.orElse("")) < highestRunning;
        if (shared.isEmpty() || (isOutdated && doAllRunSameLocalFile())) {
            steps.add("make the running configuration the shared one; on %s: cp %s %s"
                    .formatted(first, LOCAL_FILE, SHARED_FILE));
            return true;
        }
        if (isOutdated || needsCorrection()) {
            editSharedFile(first);
            return true;
        }
        List<String> differing = inQuorum.stream()
                .filter(member -> !isSame(member.local(), shared))
                .map(Member::node)
                .toList();
        if (!differing.isEmpty()) {
            steps.add("replace the local file with the shared one; on %s: cp %s %s"
                    .formatted(String.join(", ", differing), SHARED_FILE, LOCAL_FILE));
        }
        addReloadSteps(first);
        return false;
    }

    private boolean doAllRunSameLocalFile() {
        Optional<String> first = inQuorum.getFirst().local();
        for (Member member : inQuorum) {
            boolean runsIt = member.running().equals(member.state().membership().corosync());
            if (!runsIt || !isSame(member.local(), first) || hasFault(member)) {
                return false;
            }
        }
        return true;
    }

    private void editSharedFile(String node) {
        if (needsCorrection()) {
            steps.add("do not restart corosync or reboot a member until the file is corrected");
        }
        if (!optionConflicts().isEmpty()) {
            RestartAdvice.ofRemovingTwoNode(cluster).ifPresent(steps::add);
        }
        String correction = needsCorrection() ? correction() + ", and " : "";
        steps.addAll(SharedFileEdit.steps(node, correction + "set config_version to " + nextVersion()));
        if (needsCorrection() && !rejoin.isSharedFileRejected()) {
            steps.add(RestartAdvice.ofIncompatibleFile(cluster));
        }
    }

    private void correctWithoutQuorum() {
        Member first = Collections.max(all, Comparator.comparingLong(Member::localVersion));
        steps.add("/etc/pve is read-only without quorum, so edit %s on %s: %s, and set config_version to %d"
                .formatted(LOCAL_FILE, first.node(), correction(), nextVersion()));
        steps.add("test it on %s: corosync -t".formatted(first.node()));
        for (Member member : all) {
            if (!member.equals(first)) {
                steps.add(
                        "on %s: %s".formatted(member.node(), copyFrom(cluster, first.node(), LOCAL_FILE, LOCAL_FILE)));
            }
            restarted.add(member.node());
        }
        steps.add("then on %s: systemctl restart corosync".formatted(String.join(", ", restarted)));
        steps.add(
                "when the cluster has quorum again, on %s: cp %s %s".formatted(first.node(), LOCAL_FILE, SHARED_FILE));
    }

    private String correction() {
        if (!rejoin.isSharedFileRejected()) {
            return "restore the settings that the members run";
        }
        List<String> edits = new ArrayList<>();
        // An error of corosync -t hides those of the quorum options.
        if (!rejoin.sharedError().orThrow().equals(shared.flatMap(QuorumOptions::error))) {
            edits.add("correct the error");
        }
        optionConflicts().forEach(conflict -> edits.add(conflict.correction()));
        return String.join(", ", edits);
    }

    private List<QuorumOptions.Conflict> optionConflicts() {
        return sharedConf.map(QuorumOptions::conflicts).orElse(List.of());
    }

    /** Loads a valid shared file, which needs a restart only for the settings that a reload leaves as they are. */
    private void addReloadSteps(String node) {
        Optional<Member> outdated =
                inQuorum.stream().filter(this::runsOtherConfiguration).findFirst();
        Optional<Member> refusing = inQuorum.stream()
                .filter(member -> member.state().settings().matches(RunningCorosync.Settings::isReloadRefused))
                .findFirst();
        if (outdated.isEmpty() && refusing.isEmpty() && !rejoin.has(Cause.UNLOADED_KEY)) {
            return;
        }
        steps.add(
                "reload corosync on all members, which keeps their votes; on %s: corosync-cfgtool -R".formatted(node));
        if (rejoin.has(Cause.REFUSED_RELOAD)) {
            String withLog = refusing.map(Member::node).orElse(node);
            steps.add(
                    "if corosync refuses again, undo the last change of %s and set config_version to %d; for the reason, on %s: journalctl -e -u corosync"
                            .formatted(SHARED_FILE, nextVersion(), withLog));
        } else {
            outdated.filter(this::needsOnlyRestart)
                    .ifPresent(member -> steps.addAll(RestartAdvice.ofMember(cluster, member.node())));
        }
    }

    private boolean runsOtherConfiguration(Member member) {
        return member.running().isPresent()
                && sharedConf.isPresent()
                && !member.running().equals(sharedConf);
    }

    /** Whether the member has loaded the shared file's version, and nothing is known against its restart. */
    private boolean needsOnlyRestart(Member member) {
        return member.running().map(CorosyncConf::configVersion).equals(sharedConf.map(CorosyncConf::configVersion))
                && rejoin.faults().stream().allMatch(fault -> fault.cause() == Cause.HOST)
                && !rejoin.unread().containsKey(member.node());
    }

    /** Such a member has no vote that a restart could cost, and its own {@code /etc/pve} receives no changes. */
    private void repairOutsideQuorum(Member member, boolean changesShared) {
        boolean needsFile = shared.isPresent() && (changesShared || !isSame(member.local(), shared));
        List<Member> candidates = inQuorum.isEmpty() ? all : inQuorum;
        Optional<Member> source = candidates.stream()
                .filter(other -> isSame(other.shared(), shared))
                .findFirst();
        if (needsFile && source.isPresent()) {
            String command = source.get().equals(member)
                    ? "cp %s %s".formatted(SHARED_FILE, LOCAL_FILE)
                    : copyFrom(cluster, source.get().node(), SHARED_FILE, LOCAL_FILE);
            steps.add("on %s: %s".formatted(member.node(), command));
        }
        if (needsFile || runsOtherConfiguration(member) || hasFault(member)) {
            restarted.add(member.node());
        }
    }

    private boolean hasFault(Member member) {
        return rejoin.faults().stream()
                .anyMatch(fault -> fault.node().equals(member.node()) && fault.cause() != Cause.HOST);
    }

    /** pmxcfs replaces no local file that has a higher version. */
    private long nextVersion() {
        long highest = CorosyncConf.versionOf(shared.orElse(""));
        for (Member member : all) {
            highest = Math.max(highest, member.localVersion());
            highest = Math.max(
                    highest, member.running().map(CorosyncConf::configVersion).orElse(0L));
        }
        return highest + 1;
    }

    /** Returns the command that fetches a file from a member, whose name may not resolve. It uses the host key that Proxmox VE uses. */
    public static String copyFrom(ClusterState cluster, String node, String from, String to) {
        String address = cluster.loginAddress(node);
        String host = address.contains(":") ? "[" + address + "]" : address;
        OptionalInt id = cluster.idOf(node);
        String name = Clean.line(id.isPresent() ? cluster.nameOf(id.getAsInt()) : node, TextSize.NAME);
        return "scp -o %s -o %s %s %s"
                .formatted(
                        Shell.word("HostKeyAlias=" + name),
                        Shell.word("UserKnownHostsFile=/etc/pve/nodes/%s/ssh_known_hosts".formatted(name)),
                        Shell.word(Clean.line("root@%s:%s".formatted(host, from), TextSize.VALUE)),
                        Shell.word(Clean.line(to, TextSize.NAME)));
    }
}
