package holdfast.audit.scan;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.QuorumAssessment;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The refusals of a fix that need no further query, so that a scan and a plan agree on them. */
public final class FixObstacles {

    private static final Pattern SSHD_FILES = Pattern.compile("/etc/ssh/|/etc/pam\\.d/sshd|authorized_keys");

    /** The files that Proxmox VE applies by itself to corosync, the firewall, the network or HA. */
    private static final Pattern VOTE_FILES = Pattern.compile("/etc/pve/(?:corosync\\.conf|.*\\.fw|(?:sdn|ha)/.*)");

    public static final String DECLARE_VOTE =
            "if the check file's run and reload steps affect neither corosync, pve-cluster nor the network, add 'keeps_vote: true' to them";

    public static final Advice ADD_OUTSIDE_LOGIN =
            Advice.of("add your own key or password login to the policy; init proposes it", Advice.INIT);

    public static final String CONSOLE_ONLY =
            "or, if you want to use only the console, run the fix or undo with the option: --console-only";

    private static final String REMOVE_MEMBER =
            "if a member will never return, remove it from the cluster: pvecm delnode NAME";

    private FixObstacles() {}

    /** Whether these changes have a check file's {@code run} or {@code reload} step without {@code keeps_vote}. */
    public static boolean lacksVoteKey(List<Change> changes) {
        return changes.contains(new Change.UndeclaredVote());
    }

    /** Whether the steps change sshd or its keys. */
    public static boolean changesSshd(Remedy.Steps steps) {
        return steps.needs().stream()
                        .anyMatch(need -> need != Remedy.Need.EVERY_MEMBER && need != Remedy.Need.EVERY_ONLINE_MEMBER)
                || (steps.risk() == FixRisk.GUARDED
                        && steps.changes().stream()
                                .flatMap(change ->
                                        change instanceof Change.Run run ? Stream.of(run.command()) : change.paths())
                                .anyMatch(SSHD_FILES.asPredicate()));
    }

    /** A file in {@code /etc/pve} outside {@code /etc/pve/nodes} is shared by all members. */
    public static boolean isForCluster(Remedy.Steps steps) {
        return steps.changes().stream().anyMatch(FixObstacles::isShared);
    }

    public static boolean isShared(Change change) {
        return change.paths().anyMatch(path -> path.startsWith("/etc/pve/") && !path.startsWith("/etc/pve/nodes/"));
    }

    public static Remedy.Refused otherServer(String node, String server) {
        return Remedy.refused(
                "holdfast logs in to %s through %s, so a new login cannot verify a change of sshd or its keys"
                        .formatted(node, server),
                "set the node's ansible_host and ansible_port to an address and port of sshd");
    }

    public static Remedy.Refused local(String node) {
        return Remedy.refused(
                "%s is this machine and is not accessed over SSH, so a new login cannot be verified".formatted(node),
                "run holdfast from another machine, over SSH");
    }

    /** Returns the users that must still be able to log in: those in the policy, or else this run's user. */
    public static List<String> breakGlassUsers(Policy policy, LoginUsed login) {
        return policy.get(PolicyKeys.SSHD_BREAK_GLASS).isEmpty()
                ? List.of(login.user())
                : policy.get(PolicyKeys.SSHD_BREAK_GLASS);
    }

    public static Remedy.Refused onlyRoot() {
        return Remedy.refused(
                "the node needs a second administrator login first, because root's SSH keys are unavailable when pve-cluster stops",
                Lockout.ADD_ACCOUNT,
                PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, PolicyEntry.Placeholder.USER)
                        .alternative(
                                "name an existing user with an SSH key under /home and sudo access without a password in the policy"));
    }

    /** Replaces {@link #onlyRoot} where holdfast runs in the node's own cluster. */
    public static Remedy.Refused noOutsideLogin() {
        return Remedy.refused(
                "holdfast runs on a node, and the policy names no login for your own computer",
                ADD_OUTSIDE_LOGIN,
                CONSOLE_ONLY);
    }

    /** A cluster-wide change is verified on every member; one that is not queried could be locked out unnoticed. */
    public static Optional<Remedy.Refused> unreadMembers(List<Membership> read) {
        Set<String> missing = missing(read);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        List<CharSequence> steps =
                new ArrayList<>(List.of("select all cluster members and make sure that each is reachable"));
        if (!offlineMembers(read).isEmpty()) {
            steps.add(REMOVE_MEMBER);
        }
        return Optional.of(new Remedy.Refused(unverifiable(missing), steps, Optional.empty()));
    }

    /** Like {@link #unreadMembers(List)}, for a fix that the operator can apply without the members that are offline. */
    public static Optional<Remedy.Refused> unreadMembersWithOverride(List<Membership> read) {
        Set<String> offline = offlineMembers(read);
        if (offline.isEmpty()) {
            return unreadMembers(read);
        }
        String cluster = Shell.word(Clean.line(read.getFirst().clusterName().orElse(""), TextSize.NAME));
        return Optional.of(Remedy.refused(
                unverifiable(offline),
                "bring each member online; if one stays offline, change the others now: run the same command with --ignore-quorum "
                        + cluster));
    }

    /** Returns the members that were not read, if the cluster has quorum and reports all of them as offline. */
    public static Set<String> offlineMembers(List<Membership> read) {
        Set<String> missing = missing(read);
        for (Membership member : read) {
            if (!(member.members() instanceof Reading.Known<Membership.Members>(var view)) || !view.quorate()) {
                return Set.of();
            }
            if (missing.stream().map(view.nodes()::get).anyMatch(node -> node == null || node.online())) {
                return Set.of();
            }
        }
        return missing;
    }

    private static Set<String> missing(List<Membership> read) {
        Set<String> missing = new LinkedHashSet<>();
        read.forEach(member -> missing.addAll(member.memberNames()));
        read.forEach(member -> missing.remove(member.nodeName()));
        return missing;
    }

    private static String unverifiable(Set<String> members) {
        return "the change would also affect %s, where this run cannot verify access"
                .formatted(String.join(", ", members));
    }

    /**
     * Returns the refusal of a fix that risks a member's vote, if the cluster cannot spare it even with all votes present.
     * A vote that is only missing now may be back when the change starts.
     */
    public static Optional<Remedy.Refused> tooSmall(Source source, String check, boolean lacksVoteKey) {
        return MemberState.PROBE
                .read(source)
                .toOptional()
                .filter(QuorumAssessment::isAlwaysNeeded)
                .flatMap(state -> state.membership().clusterName())
                .map(cluster -> Remedy.refused(
                        "the fix can cost a member its vote, and the cluster would lose quorum without that vote",
                        Advice.holdfast(
                                (lacksVoteKey ? DECLARE_VOTE + "; otherwise " : "")
                                        + "add a QDevice, or accept the risk",
                                "fix --checks %s --ignore-quorum %s"
                                        .formatted(check, Shell.word(Clean.line(cluster, TextSize.NAME))))));
    }

    /**
     * Whether the quorum gate requires a spare vote for a fix.
     *
     * @param ofCluster whether it is applied once for a cluster
     */
    public static boolean needsSpareVote(Remedy.Steps steps, boolean ofCluster) {
        boolean onlyWrites = ofCluster
                && steps.risk() != FixRisk.GUARDED
                && steps.changes().stream()
                        .noneMatch(change -> change instanceof Change.Reload
                                || change.paths().findAny().isPresent());
        return !onlyWrites
                && !steps.needs().contains(Remedy.Need.ADMIN_KEY)
                && steps.changes().stream().anyMatch(FixObstacles::risksVote);
    }

    /** Whether a step can cost a member its vote. A command can, unless it declares otherwise. */
    public static boolean risksVote(Change change) {
        return switch (change) {
            case Change.Run run when !run.keepsVote() -> true;
            case Change.Reload reload -> !reload.keepsVote();
            case Change.Rescue rescue -> true;
            default -> change.paths().anyMatch(FixObstacles::risksVote);
        };
    }

    /** Whether a change of this file can cost a member its vote. */
    public static boolean risksVote(String path) {
        return VOTE_FILES.matcher(path).matches();
    }

    /** Whether a file lists the keys for SSH logins. */
    public static boolean isKeyFile(String path) {
        return path.endsWith("/authorized_keys") || path.endsWith("/authorized_keys2");
    }

    /** Whether the steps only edit such files. That needs quorum, but no vote to spare. */
    public static boolean onlyEditsKeys(Remedy.Steps steps) {
        return steps.changes().stream()
                .allMatch(change -> change instanceof Change.Precondition
                        || (change instanceof Change.EditFile edit && isKeyFile(edit.path())));
    }
}
