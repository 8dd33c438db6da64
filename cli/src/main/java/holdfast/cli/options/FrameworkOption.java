package holdfast.cli.options;

import holdfast.audit.check.CheckRegistry;
import holdfast.base.problem.Problems;
import holdfast.checks.Library;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The option that adds the checks of a benchmark or guide. */
public final class FrameworkOption {

    @Option(
            names = "--framework",
            paramLabel = "NAME",
            split = ",",
            description = "Add the checks of a benchmark or guide: cis or hse (repeatable)",
            completionCandidates = Names.class)
    private List<String> given = new ArrayList<>();

    /** The candidates for completion. */
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Library.names().iterator();
        }
    }

    /** Copies the option if the command line does not set it. */
    public void unlessGiven(FrameworkOption other) {
        given = given.isEmpty() ? other.given : given;
    }

    /** The valid names on the command line, sorted. */
    public List<String> names() {
        for (String name : given) {
            if (!Library.names().contains(name)) {
                throw new UsageError("unknown framework '%s' (valid frameworks: %s)%s"
                        .formatted(name, String.join(", ", Library.names()), Problems.hint(name, Library.names())));
            }
        }
        return List.copyOf(new TreeSet<>(given));
    }

    /** Returns the option as arguments. */
    public List<String> arguments() {
        return given.isEmpty() ? List.of() : List.of("--framework", String.join(",", new TreeSet<>(given)));
    }

    /**
     * Adds the frameworks of this option and of the hosts' policies to a registry.
     *
     * @param mentioned check ids and globs; one from a framework's area selects it, unless a policy does
     */
    public CheckRegistry addTo(
            CheckRegistry registry, List<Host> hosts, Collection<String> mentioned, CheckSources sources) {
        Set<String> everywhere = new TreeSet<>(names());
        Set<String> all = new TreeSet<>(everywhere);
        for (Host host : hosts) {
            all.addAll(host.policy().frameworks());
        }
        for (String word : mentioned) {
            Library.familyOf(word.strip())
                    .filter(family -> all.stream().noneMatch(name -> name.startsWith(family)))
                    .ifPresent(family -> {
                        everywhere.add(family);
                        all.add(family);
                    });
        }
        if (all.isEmpty()) {
            return registry;
        }
        Library library = Library.read(all, registry);
        sources.alsoValidate(library.checks());
        return library.addTo(registry, everywhere);
    }

    /** Adds the frameworks with these names, as a stored run has them. Names of other versions are ignored. */
    public static CheckRegistry including(CheckRegistry registry, Collection<String> names) {
        return names.isEmpty() ? registry : Library.read(names, registry).addTo(registry, names);
    }
}
