package holdfast.operation.fix.plan;

import holdfast.audit.scan.FixObstacles;
import holdfast.base.text.PublicKeyLine;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.PlannedLoss;
import holdfast.operation.journal.Entry;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.SshdService;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * All planned changes to one node or one cluster.
 *
 * @param target the node's name, or {@code cluster NAME}
 * @param account the user of an {@link Stage#ACCOUNT} target
 * @param cluster the cluster's name, for a cluster-wide change
 * @param inCluster the cluster of {@code executor}; empty for a standalone node
 * @param executor the node that applies the change
 * @param verifiedOn the nodes on which it is verified: the node itself, or every member
 * @param peers the cluster that {@code executor} belongs to
 * @param guarded whether it can cut off access
 * @param checks the failed checks that it fixes
 * @param files in write order
 * @param commands in execution order
 * @param validations run before anything takes effect
 * @param reloads run last
 * @param rescues restore access if files cannot be restored immediately
 * @param notes information for the operator
 * @param leftBy the interrupted run whose rollback script on the node is the only thing to run; empty for a normal plan
 * @param isUndo whether it undoes an earlier run
 * @param access who gains or loses access
 */
public record TargetPlan(
        String target,
        Stage stage,
        Optional<String> account,
        Optional<String> cluster,
        Optional<String> inCluster,
        Assignment executor,
        List<Assignment> verifiedOn,
        Peers peers,
        boolean guarded,
        List<PlannedCheck> checks,
        List<PlannedFile> files,
        List<PlannedCommand> commands,
        List<Change.Validate> validations,
        List<Change.Reload> reloads,
        List<Change.Rescue> rescues,
        List<String> notes,
        Optional<String> leftBy,
        boolean isUndo,
        AccessSummary access) {

    /** The timeouts of many short commands would otherwise add up to hours, and a lockout would last as long. */
    public static final Duration MAX_EXTENSION = Duration.ofMinutes(10);

    /** The time for writing and validating the files, which the verification does not lose. */
    private static final Duration PREPARATION = Duration.ofSeconds(30);

    private static final Pattern SSHD_CONFIGURATION = Pattern.compile("/etc/ssh/sshd_config(\\.d/[^/]+\\.conf)?");

    public TargetPlan {
        verifiedOn = List.copyOf(verifiedOn);
        checks = List.copyOf(checks);
        files = List.copyOf(files);
        commands = List.copyOf(commands);
        validations = List.copyOf(validations);
        reloads = List.copyOf(reloads);
        rescues = List.copyOf(rescues);
        notes = List.copyOf(notes);
    }

    /** Returns a copy in which each node's login and policy are replaced. */
    public TargetPlan with(UnaryOperator<Assignment> change) {
        return new TargetPlan(
                target,
                stage,
                account,
                cluster,
                inCluster,
                change.apply(executor),
                verifiedOn.stream().map(change).toList(),
                peers,
                guarded,
                checks,
                files,
                commands,
                validations,
                reloads,
                rescues,
                notes,
                leftBy,
                isUndo,
                access);
    }

    /** Returns the key under which changes are serialized: the cluster, or the node if it is standalone. */
    public String lane() {
        return cluster.or(() -> inCluster).map(name -> "cluster " + name).orElse("node " + target);
    }

    /**
     * Whether this is a cluster change that only runs Proxmox VE commands, which write to {@code /etc/pve} and restart
     * nothing. This allows fixing users and permissions on a two-node cluster, which cannot lose a member.
     */
    boolean writesOnly() {
        return cluster.isPresent()
                && !guarded
                && leftBy.isEmpty()
                && files.isEmpty()
                && reloads.isEmpty()
                && rescues.isEmpty();
    }

    /** The removal of a key, which may be stolen, must not wait for a missing vote. */
    private boolean onlyEditsKeys() {
        boolean runsNothing = leftBy.isEmpty() && commands.isEmpty() && reloads.isEmpty() && rescues.isEmpty();
        return runsNothing
                && !files.isEmpty()
                && files.stream().map(PlannedFile::path).allMatch(FixObstacles::isKeyFile);
    }

    /** Whether it changes only the configuration of sshd, which has no effect on the logins that start on the node. */
    public boolean onlyConfiguresSshd() {
        boolean runsNothingElse = leftBy.isEmpty()
                && commands.isEmpty()
                && rescues.isEmpty()
                && reloads.stream().map(Change.Reload::command).allMatch(SshdService.RELOAD.command()::equals);
        return runsNothingElse
                && !files.isEmpty()
                && files.stream().map(PlannedFile::path).allMatch(SSHD_CONFIGURATION.asMatchPredicate());
    }

    /** Returns what the change puts at risk. Running commands or loading firewall rules can take a member down. */
    public QuorumImpact quorumImpact() {
        if (writesOnly() || onlyEditsKeys()) {
            return QuorumImpact.NOTHING;
        }
        boolean keepsVote = leftBy.isEmpty()
                && rescues.isEmpty()
                && commands.stream().allMatch(PlannedCommand::keepsVote)
                && reloads.stream().allMatch(Change.Reload::keepsVote)
                && files.stream().map(PlannedFile::path).noneMatch(FixObstacles::risksVote);
        return keepsVote || stage() == Stage.ACCOUNT ? QuorumImpact.SERVICE : QuorumImpact.MEMBER;
    }

    /** Whether a step of this guarded plan can keep an administrator from logging in. */
    public boolean canLockOut() {
        return guarded
                && (leftBy.isPresent()
                        || !rescues.isEmpty()
                        || files.stream().anyMatch(file -> Lockout.byFile(file.path()) || Lockout.byFile(file.named()))
                        || commands.stream().anyMatch(command -> Lockout.byCommand(command.command()))
                        || reloads.stream().anyMatch(Lockout::isPossible));
    }

    /** Returns the time that the rollback timer allows for the guarded commands. */
    public Duration timerExtension() {
        Duration sum = commands.stream()
                .filter(PlannedCommand::guarded)
                .map(PlannedCommand::limit)
                .reduce(Duration.ZERO, Duration::plus);
        return sum.compareTo(MAX_EXTENSION) < 0 ? sum : MAX_EXTENSION;
    }

    /** Returns the time that the rollback timer allows for the effect of the fixes that cannot cut off access. */
    public Duration settlingTime() {
        return checks.stream()
                .filter(check -> !check.guarded())
                .map(PlannedCheck::settle)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /**
     * Returns the longest time for which the change can stay unconfirmed, counted from before its first write.
     *
     * @param confirm the time for the reloads and the verification
     */
    public Duration longestUnconfirmed(Duration confirm) {
        Duration ofOtherCommands = commands.stream()
                .filter(command -> !command.guarded())
                .map(PlannedCommand::limit)
                .reduce(Duration.ZERO, Duration::plus);
        return PREPARATION
                .plus(confirm)
                .plus(ofOtherCommands)
                .plus(timerExtension())
                .plus(settlingTime());
    }

    /** Whether an undo of this plan would be refused, because none of its commands can be reversed. */
    public boolean isIrreversible() {
        return isIrreversible(entry(Instant.EPOCH));
    }

    /** Returns each access that the plan ends. Those in use and the owner's services come first. */
    public List<PlannedLoss> losses() {
        return Stream.of(
                        access.nodes().stream().flatMap(node -> node.ends(!isUndo).stream()),
                        checks.stream().flatMap(check -> check.losses().stream()),
                        access.ends().stream()
                                .map(text -> new PlannedLoss(
                                        text, List.of(text), /* isOwn= */ false, /* isUrgent= */ false)))
                .flatMap(part -> part)
                .distinct()
                .sorted(Comparator.comparing(loss -> !loss.isUrgent()))
                .toList();
    }

    /** Returns the general remarks, which only a verbose plan shows. */
    public List<String> caveats() {
        return Stream.concat(
                        checks.stream()
                                .flatMap(check -> check.changes().stream())
                                .flatMap(change ->
                                        change instanceof Change.Caveat(var text) ? Stream.of(text) : Stream.empty()),
                        access.nodes().stream().flatMap(node -> node.caveat().stream()))
                .distinct()
                .toList();
    }

    /** Whether the plan may discard the owner's settings in a file. */
    public boolean showsDiff(PlannedFile file) {
        return checks.stream().anyMatch(check -> check.changes().contains(new Change.ShowDiff(file.named())));
    }

    /** Whether there is anything to do. An undo that keeps a retention is recorded even if it writes nothing. */
    public boolean changes() {
        return leftBy.isPresent()
                || (isUndo && !files.isEmpty())
                || files.stream().anyMatch(PlannedFile::changes)
                || !commands.isEmpty()
                || !reloads.isEmpty();
    }

    /** Whether the plan may change an account, a key or a permission. Any command may. */
    public boolean mayChangeAccess() {
        return commands.stream().anyMatch(command -> !command.isSideEffect())
                || files.stream()
                        .flatMap(file -> Stream.concat(file.before().stream(), file.after().stream()))
                        .anyMatch(text -> !PublicKeyLine.in(text).isEmpty());
    }

    /** Whether the plan sets up an administrator account or switches the inventory to one. */
    public boolean changesLogins() {
        return stage() == Stage.ACCOUNT
                || stage() == Stage.INVENTORY
                || effects().stream().anyMatch(effect -> effect.applies(Effect.Kind.ACCOUNT));
    }

    /** Returns what the commands and reloads declare, in order. */
    public List<Effect> effects() {
        return Stream.concat(
                        commands.stream().map(PlannedCommand::effects),
                        reloads.stream().map(Change.Reload::effects))
                .flatMap(List::stream)
                .toList();
    }

    public TargetPlan noting(String note) {
        return with(Stream.concat(notes.stream(), Stream.of(note)).toList(), access);
    }

    public TargetPlan with(AccessSummary other) {
        return with(notes, other);
    }

    public TargetPlan with(List<String> otherNotes, AccessSummary otherAccess) {
        return new TargetPlan(
                target,
                stage,
                account,
                cluster,
                inCluster,
                executor,
                verifiedOn,
                peers,
                guarded,
                checks,
                files,
                commands,
                validations,
                reloads,
                rescues,
                otherNotes,
                leftBy,
                isUndo,
                otherAccess);
    }

    /** Returns the plan as the journal and the node record it. */
    public Entry.Planned entry(Instant at) {
        return new Entry.Planned(
                at,
                target,
                executor.target().name(),
                cluster.isPresent()
                        ? verifiedOn.stream()
                                .map(assignment -> assignment.target().name())
                                .toList()
                        : List.of(),
                checks.stream().map(check -> check.check().id()).distinct().toList(),
                guarded,
                files.stream().map(PlannedFile::entry).toList(),
                commands.stream()
                        .map(command -> new Entry.CommandChange(
                                        command.command(),
                                        command.purpose(),
                                        command.undo(),
                                        command.touches(),
                                        command.keepsVote(),
                                        List.of())
                                .declaring(command.effects()))
                        .toList(),
                validations.stream()
                        .map(validate -> new Entry.Purpose(validate.command(), validate.purpose()))
                        .toList(),
                reloads.stream().map(Entry.Purpose::of).toList(),
                stage.label(),
                account,
                JournaledAccessRules.of(access),
                Optional.empty());
    }

    /** Whether the change consists only of reloads, and of commands that cannot be undone. */
    public static boolean isIrreversible(Entry.Planned entry) {
        return entry.files().isEmpty()
                && !(entry.commands().isEmpty() && entry.reloads().isEmpty())
                && entry.commands().stream().allMatch(command -> command.undo().isBlank());
    }
}
