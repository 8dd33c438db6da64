package holdfast.operation.fix.guard;

import holdfast.audit.scan.FixObstacles;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.accounts.NodeKeys.KeyLine;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.access.Reversal;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.QuorumImpact;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names where a key that a plan removes still works: other accounts, the policy, open sessions, and members that the run
 * does not change.
 *
 * @param ignoreQuorum the clusters for which the operator disabled the quorum check
 * @param resume the command that completes the run on the nodes that it could not reach
 */
public record KeyRemovals(Sessions sessions, int forks, List<String> ignoreQuorum, String resume) {

    private static final Probe<NodeKeys> KEYS = NodeKeys.probe(List.of());

    private record Found(TargetPlan target, List<String> remains) {}

    /** Returns the plan of a fix with these lines. */
    public Plan describe(Plan plan, Scan.Result scanned) throws InterruptedException {
        Set<String> read = scanned.seen().stream()
                .flatMap(seen -> seen.membership().stream())
                .map(Membership::nodeName)
                .collect(Collectors.toSet());
        return describe(plan, scanned.seen().stream().map(Scan.Seen::assignment).toList(), read::contains);
    }

    /**
     * Returns the plan with these lines.
     *
     * @param all the nodes with their present logins; the plan's may be those of an account that does not exist yet
     * @param isCovered whether a cluster member is part of the run, or needs no change
     */
    public Plan describe(Plan plan, List<Assignment> all, Predicate<String> isCovered) throws InterruptedException {
        List<TargetPlan> removing =
                plan.changing().stream().filter(KeyRemovals::removesKey).toList();
        List<Found> results = Parallel.map(
                forks,
                all.stream().filter(node -> !on(node, removing).isEmpty()).toList(),
                node -> find(node, on(node, removing), isCovered));
        List<TargetPlan> targets = new ArrayList<>();
        for (TargetPlan target : plan.targets()) {
            TargetPlan described = target;
            for (Found found : results) {
                if (found.target().target().equals(target.target())) {
                    described = described.with(described.access().remaining(found.remains()));
                }
            }
            targets.add(described);
        }
        return new Plan(targets, plan.refusals(), plan.aliases());
    }

    private static List<TargetPlan> on(Assignment node, List<TargetPlan> targets) {
        return targets.stream()
                .filter(target -> target.verifiedOn().stream()
                        .anyMatch(other ->
                                other.target().name().equals(node.target().name())))
                .toList();
    }

    /** Whether a fix removes a key from a file, and each of its checks is fixed in such a file. */
    public static boolean isOnlyPurposeOf(TargetPlan target) {
        return !target.checks().isEmpty()
                && target.checks().stream().allMatch(check -> editsKeyFile(check.changes()))
                && removesKey(target);
    }

    public static boolean editsKeyFile(List<Change> changes) {
        return changes.stream()
                .anyMatch(change -> change instanceof Change.EditFile edit && FixObstacles.isKeyFile(edit.path()));
    }

    public static boolean removesKey(TargetPlan target) {
        return target.files().stream().anyMatch(file -> !removed(file).isEmpty())
                || undone(target)
                        .anyMatch(change -> change.accounts().stream()
                                .anyMatch(account -> !change.addedKeys(account).isEmpty()));
    }

    private static boolean removes(TargetPlan target, KeyLine line) {
        return target.files().stream()
                        .anyMatch(file ->
                                file.path().equals(line.path()) && removed(file).contains(line.fingerprint()))
                || undone(target)
                        .anyMatch(change -> line.accounts().stream()
                                .anyMatch(account -> change.addedKeys(account).contains(line.fingerprint())));
    }

    /** The undo of the account stage returns to root's login on purpose, and ends the account's sessions. */
    private static Stream<AccountChanges> undone(TargetPlan target) {
        return target
                .access()
                .reversal()
                .filter(undo -> target.stage() != Stage.ACCOUNT)
                .map(Reversal::change)
                .stream();
    }

    private static Set<String> removed(PlannedFile file) {
        Set<String> keys = new LinkedHashSet<>();
        PublicKeyLine.in(file.before().orElse("")).forEach(key -> keys.add(key.fingerprint()));
        PublicKeyLine.in(file.after().orElse("")).forEach(key -> keys.remove(key.fingerprint()));
        return keys;
    }

    private Found find(Assignment node, List<TargetPlan> targets, Predicate<String> isCovered) {
        String name = node.target().name();
        Found found = new Found(targets.getFirst(), new ArrayList<>());
        QuorumImpact impact = targets.stream()
                .map(TargetPlan::quorumImpact)
                .max(Enum::compareTo)
                .orElseThrow();
        try (RootSession session = sessions.open(node.target())) {
            List<ProbeCommand> commands = Stream.of(
                            KEYS.commands(), Membership.PROBE.commands(), QuorumGuard.commands(impact).stream())
                    .flatMap(some -> some)
                    .distinct()
                    .toList();
            Source source = session.read(commands);
            switch (KEYS.read(source)) {
                case Reading.Unknown<NodeKeys>(var why) -> found.remains().add(unknown(name, why));
                case Reading.Known<NodeKeys>(var keys) -> {
                    List<KeyLine> lines = keys.authorized()
                            .filter(line -> targets.stream().anyMatch(target -> removes(target, line)))
                            .toList();
                    if (lines.isEmpty()) {
                        return found;
                    }
                    Set<String> named = new HashSet<>();
                    lines.stream()
                            .filter(line -> named.add(line.fingerprint()))
                            .forEach(line -> found.remains().addAll(elsewhere(line, lines, keys, node)));
                    Stream.of(keys.gaps(), keys.unread(), keys.limits())
                            .flatMap(List::stream)
                            .forEach(why -> found.remains().add(unknown(name, why)));
                    if (lines.stream().anyMatch(line -> !line.path().startsWith("/etc/pve/"))) {
                        Membership.PROBE
                                .read(source)
                                .ifKnown(members -> found.remains().addAll(missed(members, isCovered)));
                    }
                }
            }
            QuorumGuard.blocked(source, impact)
                    .flatMap(why -> QuorumGuard.cluster(source))
                    .filter(cluster -> !ignoreQuorum.contains(cluster))
                    .ifPresent(cluster -> found.remains()
                            .add(
                                    "the quorum check will refuse this change; to remove the key now, run this command again with: --ignore-quorum "
                                            + Shell.word(Clean.line(cluster, TextSize.NAME))));
        } catch (NodeException e) {
            found.remains().add(unknown(name, e.why()));
        }
        return found;
    }

    private static String unknown(String node, String why) {
        return "a removed key may still work on %s: %s".formatted(node, Clean.line(why, TextSize.VALUE));
    }

    private static List<String> elsewhere(KeyLine line, List<KeyLine> removed, NodeKeys keys, Assignment node) {
        String fingerprint = line.fingerprint();
        String key = "the key " + line.describe();
        String name = node.target().name();
        List<String> lines = new ArrayList<>();
        keys.authorized()
                .filter(other -> other.fingerprint().equals(fingerprint) && !removed.contains(other))
                .forEach(other -> lines.add("%s is still accepted for %s on %s, in %s"
                        .formatted(
                                key,
                                Plural.list(other.accounts(), 5),
                                name,
                                Clean.line(other.path(), TextSize.VALUE))));
        List<String> places = approvals(node.policy(), fingerprint);
        if (!places.isEmpty()) {
            lines.add("%s is still approved in the policy; if it is lost, %s"
                    .formatted(key, String.join(", and ", places)));
        }
        keys.sessions().stream()
                .filter(session -> session.fingerprint().equals(fingerprint))
                .forEach(session -> lines.add("%s has an open session as %s on %s; to end it, run as root there: %s"
                        .formatted(key, Clean.line(session.account(), TextSize.NAME), name, session.endCommand())));
        return lines;
    }

    /** An empty sshd.authorized_keys would keep the fix from removing the key from root's file. */
    private static List<String> approvals(Policy policy, String fingerprint) {
        List<String> listed = policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS);
        return Stream.concat(
                        Stream.of(
                                        listed.size() == 1
                                                ? "replace it in sshd.authorized_keys with the entry host.admins"
                                                : "delete it from sshd.authorized_keys")
                                .filter(step -> listed.contains(fingerprint)),
                        policy.adminAccounts().stream()
                                .filter(admin -> admin.fingerprints().contains(fingerprint))
                                .map(admin -> policy.get(PolicyKeys.HOST_ADMINS).contains(admin)
                                        ? "delete it from %s in host.admins".formatted(admin.name())
                                        : "delete it from host.admin_keys"))
                .toList();
    }

    private List<String> missed(Membership membership, Predicate<String> isCovered) {
        Predicate<String> isOnline = member -> membership
                .members()
                .matches(members ->
                        Stream.ofNullable(members.nodes().get(member)).anyMatch(Membership.MemberNode::online));
        List<String> lines = new ArrayList<>();
        membership.memberNames().stream()
                .filter(isCovered.negate())
                .collect(Collectors.groupingBy(isOnline::test, TreeMap::new, Collectors.toList()))
                .forEach((online, members) -> {
                    String names = Clean.line(Plural.list(members, 32), TextSize.PARAGRAPH);
                    lines.add(
                            online
                                    ? "this run does not change %s, where a removed key works until a fix removes it there"
                                            .formatted(names)
                                    : "%s %s down, and a removed key still works there; to finish later: %s"
                                            .formatted(names, members.size() == 1 ? "is" : "are", resume));
                });
        return lines;
    }
}
