package holdfast.checks;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.checkfile.CheckFile;
import holdfast.audit.checkfile.DataCheck;
import holdfast.audit.framework.Framework;
import holdfast.audit.framework.FrameworkFile;
import holdfast.base.problem.Problems;
import holdfast.checks.host.Microcode;
import holdfast.checks.updates.FirmwareRepository;
import holdfast.checks.updates.UnattendedUpgrades;
import holdfast.remote.probe.ScriptFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The frameworks, and the checks that run only if one is selected. Reading them takes time, so it is done on demand. */
public final class Library {

    /** The frameworks that only refer to checks of a default scan. */
    public static final List<String> MAPPINGS = List.of("bsi", "iso27001", "nis2");

    /** The names of the framework files. */
    public static final List<String> FRAMEWORKS = Stream.concat(
                    Stream.of("cis-debian12", "cis-debian13", "hse-pve8", "hse-pve9"), MAPPINGS.stream())
            .toList();

    /** The files in {@code library/former}: each is an earlier edition of a framework, which stored runs can have. */
    private static final List<String> FORMER_EDITIONS = List.of("hse-pve9-0.9.1");

    /** The check files of each family. */
    private static final Map<String, List<String>> FILES = Map.of(
            "cis", List.of("accounts", "controls", "kernel", "logging", "logins", "pam", "services", "system"),
            "hse", List.of("hse"));

    private final List<Framework> frameworks = new ArrayList<>();
    private final List<DataCheck> checks = new ArrayList<>();

    private final Map<String, DataCheck> defined = new TreeMap<>();
    private final Set<String> families = new HashSet<>();

    private Library() {}

    /** The names that select frameworks: each family, and each of its versions. */
    public static List<String> names() {
        return names(List.of());
    }

    /** Like {@link #names()}, with the user's frameworks. */
    public static List<String> names(List<FrameworkFile.Source> own) {
        return Stream.concat(FRAMEWORKS.stream(), own.stream().map(FrameworkFile.Source::name))
                .flatMap(name -> Stream.of(name, Framework.familyOf(name)))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the family that a check id or a glob of ids belongs to. */
    public static Optional<String> familyOf(String id) {
        int dot = id.indexOf('.');
        return Optional.of(id.substring(0, Math.max(0, dot))).filter(FILES::containsKey);
    }

    /** Whether a framework has a check with this id. */
    public static boolean defines(String id) {
        return new Library().find(id).isPresent();
    }

    /** Reads the built-in frameworks that these names select. */
    public static Library read(Collection<String> names, CheckRegistry registry) {
        return read(names, registry, List.of());
    }

    /**
     * Reads the frameworks that these names select.
     *
     * @param registry the checks that controls can also refer to
     * @param own the user's frameworks
     * @throws holdfast.base.problem.ProblemsException if a selected file is invalid
     */
    public static Library read(Collection<String> names, CheckRegistry registry, List<FrameworkFile.Source> own) {
        return read(names, Map.of(), registry, own);
    }

    /**
     * Reads the frameworks of a stored run. A framework whose edition is not available is left out.
     *
     * @param editions the editions that the run recorded, by name
     */
    public static Library read(
            Collection<String> names,
            Map<String, String> editions,
            CheckRegistry registry,
            List<FrameworkFile.Source> own) {
        Predicate<String> isSelected = name -> names.contains(name) || names.contains(Framework.familyOf(name));
        Library library = new Library();
        Stream.concat(
                        FRAMEWORKS.stream()
                                .filter(isSelected)
                                .map(name -> builtIn(name, editions.getOrDefault(name, ""))),
                        own.stream().filter(source -> isSelected.test(source.name())))
                .filter(source -> source.edition().equals(editions.getOrDefault(source.name(), source.edition())))
                .forEach(source -> library.frameworks.add(FrameworkFile.parse(
                        source,
                        id -> library.find(id)
                                .<Check<?>>map(DataCheck::check)
                                .or(() -> registry.find(id))
                                .map(check -> check.definition().title()))));
        Set<String> used = library.frameworks.stream()
                .flatMap(framework -> framework.checks().stream())
                .collect(Collectors.toSet());
        library.defined.keySet().retainAll(used);
        library.checks.addAll(library.defined.values());
        return library;
    }

    /** Returns the file of an earlier edition if there is one, and otherwise the current file. */
    private static FrameworkFile.Source builtIn(String name, String edition) {
        String former = name + "-" + edition;
        String file = (FORMER_EDITIONS.contains(former) ? "former/" + former : "frameworks/" + name) + ".yml";
        return FrameworkFile.find(file, text(file)).orElseThrow();
    }

    /** Reads the files of a check's family on first use. */
    private Optional<DataCheck> find(String id) {
        familyOf(id).filter(families::add).ifPresent(family -> {
            Problems problems = new Problems();
            FILES.getOrDefault(family, List.of()).stream()
                    .map(file -> "checks/" + file + ".yml")
                    .flatMap(file -> CheckFile.parse(file, text(file), Facts.ALL, problems).stream())
                    .forEach(check -> defined.put(check.check().id(), check));
            problems.throwIfAny();
        });
        return Optional.ofNullable(defined.get(id));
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
            Check.OfNode<?> conditions = (Check.OfNode<?>) check.check();
            Optional<Check.OfNode<?>> extended = extended(conditions);
            own.put(
                    new FrameworkCheck<>(extended.orElse(conditions), using, Set.copyOf(everywhere)),
                    check.explanation(extended.map(one -> text("fixes/" + one.id() + ".md"))));
        }
        return registry.with(frameworks, own);
    }

    /** Returns the check with its fix, if that is written in Java. Its description is in {@code library/fixes}. */
    private static Optional<Check.OfNode<?>> extended(Check.OfNode<?> conditions) {
        return switch (conditions.id()) {
            case UnattendedUpgrades.ID -> Optional.of(new UnattendedUpgrades(conditions));
            case "hse.firmware-repository" -> Optional.of(new FirmwareRepository(conditions));
            case "hse.microcode" -> Optional.of(new Microcode(conditions, FirmwareRepository.PREPARATION));
            default -> Optional.empty();
        };
    }
}
