package holdfast.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.checkfile.CheckFile;
import holdfast.audit.checkfile.DataCheck;
import holdfast.audit.framework.Framework;
import holdfast.audit.framework.FrameworkFile;
import holdfast.base.problem.Problems;
import holdfast.remote.probe.ScriptFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The frameworks, and the checks that run only if one is selected. Reading them takes time, so it is done on demand. */
public final class Library {

    /** The names of the framework files. */
    public static final List<String> FRAMEWORKS = List.of("cis-debian12", "cis-debian13", "hse-pve8", "hse-pve9");

    /** The check files of each family. */
    private static final Map<String, List<String>> FILES = Map.of(
            "cis", List.of("accounts", "controls", "kernel", "logging", "logins", "pam", "services", "system"),
            "hse", List.of("hse"));

    private final List<Framework> frameworks = new ArrayList<>();
    private final List<DataCheck> checks = new ArrayList<>();

    private Library() {}

    /** The names that select frameworks: each family, and each of its versions. */
    public static List<String> names() {
        return Stream.concat(FILES.keySet().stream(), FRAMEWORKS.stream())
                .sorted()
                .toList();
    }

    /** Returns the family that a check id or a glob of ids belongs to. */
    public static Optional<String> familyOf(String id) {
        int dot = id.indexOf('.');
        return Optional.of(id.substring(0, Math.max(0, dot))).filter(FILES::containsKey);
    }

    /** Whether a framework has a check with this id. */
    public static boolean defines(String id, CheckRegistry builtIn) {
        return familyOf(id).stream()
                .flatMap(family -> read(List.of(family), builtIn).checks.stream())
                .anyMatch(check -> check.check().id().equals(id));
    }

    /**
     * Reads the frameworks that these names select.
     *
     * @param builtIn the checks that controls can also refer to
     */
    public static Library read(Collection<String> names, CheckRegistry builtIn) {
        List<String> selected = FRAMEWORKS.stream()
                .filter(name -> names.contains(name) || names.contains(family(name)))
                .toList();
        Problems problems = new Problems();
        Map<String, DataCheck> byId = new TreeMap<>();
        selected.stream()
                .map(Library::family)
                .distinct()
                .flatMap(family -> FILES.getOrDefault(family, List.of()).stream())
                .map(file -> "checks/" + file + ".yml")
                .flatMap(file -> CheckFile.parse(file, text(file), Facts.ALL, problems).stream())
                .forEach(check -> byId.put(check.check().id(), check));
        problems.throwIfAny();
        Library library = new Library();
        for (String name : selected) {
            String file = "frameworks/" + name + ".yml";
            library.frameworks.add(FrameworkFile.parse(
                    file,
                    text(file),
                    id -> Optional.ofNullable(byId.get(id))
                            .<Check<?>>map(DataCheck::check)
                            .or(() -> builtIn.find(id))
                            .map(check -> check.definition().title())));
        }
        byId.keySet()
                .retainAll(library.frameworks.stream()
                        .flatMap(framework -> framework.checks().stream())
                        .collect(Collectors.toSet()));
        library.checks.addAll(byId.values());
        return library;
    }

    private static String family(String name) {
        return name.substring(0, name.indexOf('-'));
    }

    private static String text(String file) {
        return ScriptFile.beside(Library.class, "library/" + file);
    }

    public List<DataCheck> checks() {
        return List.copyOf(checks);
    }

    /**
     * Returns a registry that also has these frameworks and their checks.
     *
     * @param everywhere the names that apply to all nodes; others apply where a node's policy lists them
     */
    public CheckRegistry addTo(CheckRegistry registry, Collection<String> everywhere) {
        Map<String, List<Framework>> users = new HashMap<>();
        for (Framework framework : frameworks) {
            framework
                    .checks()
                    .forEach(id ->
                            users.computeIfAbsent(id, key -> new ArrayList<>()).add(framework));
        }
        Map<Check<?>, String> own = new LinkedHashMap<>();
        for (DataCheck check : checks) {
            List<Framework> using = users.getOrDefault(check.check().id(), List.of());
            own.put(
                    new FrameworkCheck<>((Check.OfNode<?>) check.check(), using, Set.copyOf(everywhere)),
                    check.explanation());
        }
        return registry.with(frameworks, own);
    }
}
