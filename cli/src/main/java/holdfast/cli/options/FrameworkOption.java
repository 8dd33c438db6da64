package holdfast.cli.options;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.framework.Framework;
import holdfast.base.problem.Problems;
import holdfast.checks.Library;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.policy.PolicyKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The option that adds the checks of a benchmark or guide. */
public final class FrameworkOption {

    @Option(
            names = "--framework",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Report by the controls of a framework, and add its checks: cis, hse, iso27001, nis2, bsi or your own (repeatable)",
            completionCandidates = Names.class)
    @Repeated(journal = Journal.RESUME, timer = true, hint = Hint.CHECKS)
    private List<String> given = new ArrayList<>();

    /** The candidates for completion. */
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Library.names().iterator();
        }
    }

    List<String> given() {
        return List.copyOf(given);
    }

    void unlessGiven(List<String> names) {
        if (given.isEmpty()) {
            given = names;
        }
    }

    /** Returns the names for a series. A mapping adds no check, so its runs are compared with the others. */
    Optional<String> addingChecks() {
        Set<String> adding = new TreeSet<>(given);
        adding.removeAll(Library.MAPPINGS);
        return adding.isEmpty() ? Optional.empty() : Optional.of(String.join(",", adding));
    }

    /**
     * Adds the frameworks of this option and of the hosts' policies to a registry.
     *
     * @param mentioned check ids and globs; one from a framework's area selects it, unless a policy does
     */
    public CheckRegistry addTo(
            CheckRegistry registry, List<Host> hosts, Collection<String> mentioned, CheckSources sources) {
        Set<String> everywhere = new TreeSet<>(given);
        Set<String> all = new TreeSet<>(everywhere);
        for (Host host : hosts) {
            all.addAll(host.policy().get(PolicyKeys.FRAMEWORKS));
        }
        List<String> known = Library.names(sources.frameworks());
        for (String name : all) {
            if (!known.contains(name)) {
                String hint = Problems.hint(name, known);
                throw new UsageError("unknown framework '%s'%s (valid frameworks: %s)%s"
                        .formatted(
                                name,
                                given.contains(name) ? "" : " in the policy",
                                String.join(", ", known),
                                hint.isEmpty() ? "; to load your own, use --checks-dir" : hint));
            }
        }
        // A run does not record for which hosts a user's framework was selected.
        all.stream().filter(name -> !Library.names().contains(name)).forEach(everywhere::add);
        for (String word : mentioned) {
            Library.familyOf(word.strip())
                    .filter(family -> all.stream()
                            .noneMatch(name -> Framework.familyOf(name).equals(family)))
                    .ifPresent(family -> {
                        everywhere.add(family);
                        all.add(family);
                    });
        }
        if (all.isEmpty()) {
            return registry;
        }
        Library library = Library.read(all, registry, sources.frameworks());
        sources.alsoValidate(library.checks());
        return library.addTo(registry, everywhere);
    }

    /** Adds the frameworks with these names. Unknown names are ignored. */
    public static CheckRegistry including(CheckRegistry registry, Collection<String> names) {
        return names.isEmpty() ? registry : Library.read(names, registry).addTo(registry, names);
    }
}
