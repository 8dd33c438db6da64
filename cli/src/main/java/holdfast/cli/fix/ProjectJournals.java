package holdfast.cli.fix;

import holdfast.cli.options.RunIdentity;
import holdfast.model.policy.GuardedEntry;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The journaled runs from one project directory. The clones of one user share their journals, so a run counts only if it
 * had a policy file in the same directory, or had the same inventory and no policy file either.
 */
record ProjectJournals(List<Entry.Started> runs) {

    /** A journal that cannot be read shows nothing, which can only cause a refusal. */
    static ProjectJournals read(JournalDirectory journals, List<Path> policies, List<String> sources) {
        Optional<Path> directory = directory(policies);
        List<String> inventory = RunIdentity.absolute(sources);
        try {
            return new ProjectJournals(journals.all(_ -> {}).stream()
                    .map(RecordedRun.Summary::started)
                    .filter(run -> directory.equals(directory(policiesOf(run))))
                    .filter(run -> directory.isPresent() || run.inventory().equals(inventory))
                    .toList());
        } catch (JournalException e) {
            return new ProjectJournals(List.of());
        }
    }

    /** The last file has the highest precedence. An earlier one can be shared by several projects. */
    private static Optional<Path> directory(List<Path> policies) {
        return policies.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(CommittedPolicies.real(policies.getLast()).getParent());
    }

    private static List<Path> policiesOf(Entry.Started run) {
        List<Path> files = new ArrayList<>();
        for (int i = 1; i < run.options().size(); i++) {
            if (run.options().get(i - 1).equals("--policy")) {
                files.add(Path.of(run.options().get(i)));
            }
        }
        return files;
    }

    boolean includes(String id) {
        return runs.stream().anyMatch(run -> run.run().equals(id));
    }

    boolean had(String host, GuardedEntry entry) {
        String id = entry.id();
        return runs.stream()
                .flatMap(run -> run.entries().orElse(List.of()).stream())
                .anyMatch(group -> group.ids().contains(id) && group.hosts().contains(host));
    }
}
