package holdfast.cli.fix;

import holdfast.base.problem.Problems;
import holdfast.base.problem.ProblemsException;
import holdfast.cli.console.GitCheckout;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The policy of each host in earlier commits. The project's files of such a commit are loaded like the present ones, so
 * that overrides and {@code holdfast:} maps count for the right hosts. No inventory program is run.
 */
final class CommittedPolicies {

    /** The files and options from which the inventory was loaded. */
    record Inputs(List<String> sources, List<String> extraVars, List<Path> policies, InventoryContext context) {}

    /**
     * A host's policy in one commit.
     *
     * @param ids those of its entries
     * @param isComplete false if a part could not be loaded, so that an entry which is not listed may have been there
     */
    record Version(Set<String> ids, boolean isComplete) {
        boolean has(GuardedEntry entry) {
            return ids.contains(entry.id());
        }

        boolean lacks(GuardedEntry entry) {
            return isComplete && !has(entry);
        }
    }

    private static final Version UNKNOWN = new Version(Set.of(), /* isComplete= */ false);

    private final Inputs inputs;
    private final Inventory present;
    private final InventoryContext context;
    private final GitHistory git;
    private final Map<String, Map<String, Version>> byCommit = new HashMap<>();

    private CommittedPolicies(Inputs inputs, Inventory present, Path root) {
        this.inputs = inputs;
        this.present = present;
        this.context = inputs.context();
        this.git = new GitHistory(root, paths(root));
    }

    /** Returns empty if the policy, or else the inventory, is in no repository. */
    static Optional<CommittedPolicies> of(Inputs inputs, Inventory present) {
        return files(inputs).stream()
                .flatMap(file -> GitCheckout.around(file).stream())
                .findFirst()
                .map(checkout -> new CommittedPolicies(inputs, present, checkout.root()));
    }

    private static List<Path> files(Inputs inputs) {
        return Stream.concat(inputs.policies().stream(), sourceFiles(inputs))
                .map(CommittedPolicies::real)
                .toList();
    }

    private static Stream<Path> sourceFiles(Inputs inputs) {
        return inputs.sources().stream().filter(CommittedPolicies::isFile).map(Path::of);
    }

    private static boolean isFile(String source) {
        return !source.contains(",") && Files.exists(Path.of(source));
    }

    static Path real(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException e) {
            return file.toAbsolutePath().normalize();
        }
    }

    private List<String> paths(Path root) {
        List<Path> all = new ArrayList<>(files(inputs));
        Stream.concat(sourceFiles(inputs).map(file -> real(file).getParent()), context.project().stream())
                .flatMap(directory -> Stream.ofNullable(directory).map(CommittedPolicies::real))
                .forEach(directory ->
                        all.addAll(List.of(directory.resolve("group_vars"), directory.resolve("host_vars"))));
        return all.stream()
                .filter(path -> path.startsWith(root))
                .map(path -> path.equals(root) ? "." : root.relativize(path).toString())
                .distinct()
                .toList();
    }

    GitHistory git() {
        return git;
    }

    Version in(String commit, String host) throws IOException {
        Map<String, Version> versions = byCommit.get(commit);
        if (versions == null) {
            versions = load(commit);
            byCommit.put(commit, versions);
        }
        return versions.getOrDefault(host, UNKNOWN);
    }

    private Map<String, Version> load(String commit) throws IOException {
        Path copy = Files.createTempDirectory("holdfast-commit-");
        try {
            for (Map.Entry<String, byte[]> file : git.files(commit).entrySet()) {
                Path target = copy.resolve(file.getKey()).normalize();
                if (target.startsWith(copy)) {
                    Files.createDirectories(Objects.requireNonNull(target.getParent()));
                    Files.write(target, file.getValue());
                }
            }
            return versions(copy);
        } finally {
            delete(copy);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** A host that the commit's inventory lacks, or that cannot be loaded, gets the policy files with its present groups. */
    private Map<String, Version> versions(Path copy) {
        List<Path> policyFiles = inputs.policies().stream()
                .map(file -> inCopy(file, copy))
                .filter(Files::exists)
                .toList();
        boolean hasAllFiles = policyFiles.size() == inputs.policies().size();
        Problems problems = new Problems();
        Policies policies = Policies.read(policyFiles, problems);
        Optional<Inventory> inventory = inventory(policyFiles, copy);
        Map<Policy, Set<String>> ids = new HashMap<>();
        Map<String, Version> versions = new HashMap<>();
        for (Host host : present.hosts()) {
            Optional<Host> earlier = inventory.flatMap(loaded -> loaded.host(host.name()));
            Policy policy = earlier.map(Host::policy)
                    .orElseGet(
                            () -> policies.forHost(host.name(), host.groups()).base());
            boolean isLoaded = earlier.map(loaded -> loaded.errors().isEmpty())
                    .orElse(problems.isEmpty() && !host.vars().containsKey("holdfast"));
            versions.put(
                    host.name(),
                    new Version(ids.computeIfAbsent(policy, GuardedEntry::idsOf), hasAllFiles && isLoaded));
        }
        return versions;
    }

    private Optional<Inventory> inventory(List<Path> policyFiles, Path copy) {
        List<String> sources = inputs.sources().stream()
                .map(source -> isFile(source) ? inCopy(Path.of(source), copy).toString() : source)
                .toList();
        InventoryContext withoutPrograms = new InventoryContext(
                context.home(),
                context.environment(),
                context.ansible(),
                context.vault(),
                context.project().map(directory -> inCopy(directory, copy)),
                List.of(),
                /* trusted= */ false,
                Optional::empty);
        try {
            return Optional.of(Inventory.load(sources, inputs.extraVars(), policyFiles, withoutPrograms));
        } catch (ProblemsException e) {
            return Optional.empty();
        }
    }

    /** A file outside the repository has only its present version. */
    private Path inCopy(Path file, Path copy) {
        Path real = real(file);
        return real.startsWith(git.root()) ? copy.resolve(git.root().relativize(real)) : real;
    }
}
