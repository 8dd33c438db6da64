package holdfast.cli.fix;

import holdfast.cli.fix.GitHistory.Commit;
import holdfast.cli.options.InventoryOptions;
import holdfast.inventory.Inventory;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.record.NodeRecord;
import holdfast.operation.fix.planning.ProjectHistory;
import holdfast.operation.journal.JournalDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers from the journals and from Git. Neither is read before a plan changes an entry that a node has a record of. */
final class ProjectPast implements ProjectHistory {

    private interface Question {
        boolean ask(CommittedPolicies repository) throws IOException;
    }

    private final CommittedPolicies.Inputs inputs;
    private final Inventory present;
    private final JournalDirectory journals;
    private @Nullable ProjectJournals runs;
    private Optional<CommittedPolicies> committed = Optional.empty();
    private boolean isOpened;
    private boolean isUnreadable;

    ProjectPast(CommittedPolicies.Inputs inputs, Inventory present, JournalDirectory journals) {
        this.inputs = inputs;
        this.present = present;
        this.journals = journals;
    }

    /** Call this after the options have loaded the inventory. */
    static ProjectPast of(InventoryOptions options, Inventory loaded, JournalDirectory journals) {
        CommittedPolicies.Inputs inputs = new CommittedPolicies.Inputs(
                options.sources, options.variables(), options.policyFiles(), options.loadedContext());
        return new ProjectPast(inputs, loaded, journals);
    }

    private ProjectJournals runs() {
        if (runs == null) {
            runs = ProjectJournals.read(journals, inputs.policies(), inputs.sources());
        }
        return runs;
    }

    /** Without a readable repository, the answer is no. */
    private boolean isTrue(Question question) {
        if (!isOpened) {
            committed = CommittedPolicies.of(inputs, present);
            isOpened = true;
        }
        try {
            return committed.isPresent() && question.ask(committed.get());
        } catch (IOException e) {
            isUnreadable = true;
            return false;
        }
    }

    private boolean has(String host, GuardedEntry entry) {
        return present.host(host)
                .filter(known -> GuardedEntry.idsOf(known.policy()).contains(entry.id()))
                .isPresent();
    }

    @Override
    public boolean hasHad(String host, GuardedEntry entry) {
        return has(host, entry)
                || runs().had(host, entry)
                || isTrue(repository -> isInAny(repository, repository.git().changes(), host, entry));
    }

    private static boolean isInAny(CommittedPolicies repository, List<Commit> commits, String host, GuardedEntry entry)
            throws IOException {
        for (Commit commit : commits) {
            if (repository.in(commit.id(), host).has(entry)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean hasStarted(NodeRecord run) {
        return runs().includes(run.run());
    }

    @Override
    public boolean hasCommitOf(NodeRecord run) {
        Optional<String> commit = run.by().commit();
        return commit.isEmpty() || isTrue(repository -> repository.git().isReachable(commit.get()));
    }

    @Override
    public boolean hasAddedSince(NodeRecord removal, String host, GuardedEntry entry) {
        // An entry in an untracked file seems to be missing from every commit.
        return has(host, entry)
                && isTrue(repository -> !repository.git().hasUntrackedFiles()
                        && (wasMissingIn(repository, removal.by().commit(), host, entry)
                                || hasReturnedAfter(repository, removal.since(), host, entry)));
    }

    private static boolean wasMissingIn(
            CommittedPolicies repository, Optional<String> commit, String host, GuardedEntry entry) throws IOException {
        return commit.isPresent()
                && repository.git().isReachable(commit.get())
                && repository.in(commit.get(), host).lacks(entry);
    }

    /** A run's commit does not show its removal if that was committed later, and a rebase or a squash replaces it. */
    private static boolean hasReturnedAfter(CommittedPolicies repository, Instant time, String host, GuardedEntry entry)
            throws IOException {
        List<Commit> commits = repository.git().changesOfBranch();
        // The work tree has the entry, so it has returned just now unless a commit has it too.
        Instant returned = Instant.MAX;
        for (int i = 0; i < commits.size(); i++) {
            CommittedPolicies.Version version = repository.in(commits.get(i).id(), host);
            if (!version.has(entry)) {
                return version.lacks(entry)
                        && !returned.isBefore(time)
                        && isInAny(repository, commits.subList(i, commits.size()), host, entry);
            }
            returned = commits.get(i).authored();
        }
        return false;
    }

    @Override
    public Commits commits() {
        if (isTrue(repository -> repository.git().isShallow())) {
            return Commits.SHALLOW_CLONE;
        }
        if (committed.isEmpty()) {
            return Commits.NO_REPOSITORY;
        }
        return isUnreadable ? Commits.UNREADABLE : Commits.ALL;
    }
}
