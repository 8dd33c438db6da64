package holdfast.cli.init;

import holdfast.base.problem.Problem;
import holdfast.base.problem.ProblemsException;
import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.AnsibleOptions;
import holdfast.cli.options.InventoryOptions;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
import holdfast.inventory.InventoryPlugins;
import holdfast.inventory.ansible.AnsibleConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The inventory options of {@code init}, and the selection of the Proxmox VE hosts in an existing inventory. */
public final class InventoryChoice {

    static final Pattern USUAL_GROUP =
            Pattern.compile("(?i)(proxmox|pve)([_-]?(ve|nodes|hosts|servers|clusters?))?|hypervisors?");

    @Option(
            names = {"-i", "--inventory"},
            paramLabel = "SOURCE",
            description =
                    "Existing inventory file, directory or script (repeatable; default in a terminal: that of ansible.cfg)")
    @NotRepeated
    public List<String> sources = new ArrayList<>();

    @Option(
            names = {"-l", "--limit"},
            paramLabel = "PATTERN",
            description =
                    "Hosts of that inventory to connect to; stored as the project's limit, without the hosts that are not Proxmox VE")
    @NotRepeated
    public @Nullable String limit;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "VARS",
            description =
                    "Variables as key=value or @FILE; they override the inventory, and are not stored (repeatable)")
    @NotRepeated
    public List<String> extraVars = new ArrayList<>();

    @Mixin
    public AnsibleOptions ansible = new AnsibleOptions();

    public Inventory load(List<String> from, List<Path> policies, boolean isTrusted) {
        InventoryContext context = ansible.inventoryContext(/* forInventory= */ false);
        Inventory loaded = Inventory.load(from, extraVars, policies, isTrusted ? context : context.untrusted());
        ansible.vault.promptFor(loaded, isTrusted ? context.ansible() : AnsibleConfig.NONE);
        return loaded;
    }

    /** Returns the options of a command that reads the fleet. An inventory that the command line names is trusted. */
    public InventoryOptions options(Environment environment, Fleet fleet, boolean isTrusted) {
        InventoryOptions options = new InventoryOptions(environment);
        options.sources = fleet.sources();
        options.ansible = ansible;
        options.use(fleet.policies(), extraVars);
        options.trust(isTrusted || !sources.isEmpty(), isTrusted);
        return options;
    }

    /** Validates the sources, and prompts before a program of the repository runs. */
    public void confirmSources(Project project, Prompts prompts) throws IOException {
        if (!prompts.enabled() && (sources.isEmpty() || limit == null)) {
            throw new UsageError(
                    "without prompts, init needs both the inventory and the hosts to connect to, for example: holdfast init -i hosts.ini -l proxmox");
        }
        sources = sources.isEmpty() ? ansible.configuration().inventory() : sources;
        Path directory = project.directory().toAbsolutePath().normalize();
        if (Files.exists(Path.of("ansible.cfg"))
                && !ansible.noConfig
                && !directory.equals(Path.of("").toAbsolutePath())) {
            throw new UsageError(
                    "commands in %s would not read this directory's ansible.cfg; omit -d, or add --no-ansible-config"
                            .formatted(project.directory()));
        }
        if (!directory.equals(Path.of("").toAbsolutePath())
                && !Path.of(sources.getFirst()).toAbsolutePath().normalize().startsWith(directory)) {
            throw new UsageError(
                    "the inventory is outside %s, so its limit would not apply from here; run init in that directory, without -d"
                            .formatted(project.directory()));
        }
        confirmPrograms(project, prompts);
    }

    /** Prompts before an inventory script or a vault password script runs. */
    public void confirmPrograms(Project project, Prompts prompts) throws IOException {
        Path directory = project.directory().toAbsolutePath().normalize();
        List<Path> files = new ArrayList<>(ansible.configuration().vaultIds().stream()
                .map(AnsibleConfig.VaultId::file)
                .toList());
        for (Path source : sources.stream().map(Path::of).filter(Files::exists).toList()) {
            if (directory.startsWith(source.toAbsolutePath().normalize())) {
                throw new UsageError(
                        "Ansible would read holdfast's files as part of the inventory %s; run init outside that directory, or name the inventory file with -i"
                                .formatted(source));
            }
            try (Stream<Path> all = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
                files.addAll(all.toList());
            } catch (UncheckedIOException e) {
                throw new UsageError("cannot read the inventory %s: %s"
                        .formatted(source, Clean.line(String.valueOf(e.getMessage()), 300)));
            }
        }
        List<String> programs = files.stream()
                .filter(file -> Subprocess.isProgram(file) || InventoryPlugins.mayRun(file))
                .map(project::relative)
                .map(Clean::line)
                .toList();
        if (prompts.enabled()
                && !programs.isEmpty()
                && !prompts.confirm(
                        "Reading the inventory runs %s. Continue?".formatted(String.join(", ", programs)), false)) {
            throw new UsageError("the inventory was not read; to use another one, add -i SOURCE");
        }
    }

    /** Returns the hosts to connect to. */
    public List<Host> choose(Inventory inventory, Prompts prompts) {
        Map<String, List<String>> groups = HostGroups.of(inventory.hosts());
        if (prompts.enabled()) {
            groups.put("all", names(inventory.hosts()));
            int width = groups.keySet().stream().mapToInt(String::length).max().orElse(0);
            prompts.terminal().out().println("Groups in %s:".formatted(Clean.line(String.join(", ", sources))));
            groups.forEach((name, hosts) -> prompts.terminal()
                    .out()
                    .println(Clean.line("  " + name + " ".repeat(width + 2 - name.length()) + Plural.list(hosts, 6))));
        }
        List<Host> hosts = limit != null
                ? select(inventory, limit)
                : prompts.value(
                        "Proxmox VE hosts (groups or names, separated by commas)",
                        groups.keySet().stream()
                                .filter(USUAL_GROUP.asMatchPredicate())
                                .findFirst()
                                .orElse(
                                        inventory.hosts().size() == 1
                                                ? Clean.line(inventory
                                                        .hosts()
                                                        .getFirst()
                                                        .name())
                                                : ""),
                        answer -> select(inventory, answer));
        if (prompts.enabled()
                && !prompts.confirm(
                        "Connect to %s, without changing anything?"
                                .formatted(Clean.line(Plural.list(names(hosts), 12))),
                        true)) {
            throw new UsageError("no host was contacted; run init again to select other hosts");
        }
        return hosts;
    }

    private List<Host> select(Inventory inventory, String pattern) {
        if (pattern.isBlank()) {
            throw new UsageError("name at least one group or host; those without Proxmox VE are then left out");
        }
        try {
            List<Host> hosts = inventory.select(pattern).stream()
                    .filter(host -> !host.access().foreign())
                    .toList();
            if (hosts.isEmpty()) {
                throw new UsageError("none of these hosts uses SSH; select the Proxmox VE hosts");
            }
            limit = pattern;
            return hosts;
        } catch (ProblemsException e) {
            throw limit != null
                    ? e
                    : new UsageError(e.problems().stream().map(Problem::message).collect(Collectors.joining("; ")));
        }
    }

    /** Returns the limit to store: the user's selection, without its other hosts. */
    public String limitFor(Inventory inventory, List<Host> hosts) {
        List<String> kept = names(hosts);
        // A file of names may be missing in a clone, and in the timer's directory.
        if (limit == null || limit.contains("@") || namesOnlyHosts(inventory, limit)) {
            return String.join(",", kept);
        }
        String separator = limit.contains(",") ? "," : ":";
        String pattern = limit
                + names(inventory.select(limit)).stream()
                        .filter(name -> !kept.contains(name))
                        .map(name -> separator + "!" + name)
                        .collect(Collectors.joining());
        // A name with a colon needs commas, and a host that has the name of a group cannot be excluded.
        return Stream.of(pattern, pattern.replace(":!", ",!"))
                .filter(one -> selects(inventory, one, kept))
                .findFirst()
                .orElse(String.join(",", kept));
    }

    /** Whether a pattern cannot select a node that is added later. */
    public static boolean namesOnlyHosts(Inventory inventory, String pattern) {
        return names(inventory.hosts()).containsAll(List.of(pattern.split("[\\s,:]+")));
    }

    private static boolean selects(Inventory inventory, String pattern, List<String> hosts) {
        try {
            return names(inventory.select(pattern)).equals(hosts);
        } catch (ProblemsException e) {
            return false;
        }
    }

    /** Returns the hosts of an existing project that {@code -l} selects. */
    public List<Host> within(Fleet fleet, Inventory inventory, Project project) {
        if (limit == null) {
            return fleet.hosts();
        }
        List<Host> hosts =
                inventory.select(limit).stream().filter(fleet.hosts()::contains).toList();
        if (hosts.isEmpty()) {
            throw new UsageError(
                    "--limit selects no host of this project; add these hosts to the limit in %s, and run init again. An installed timer keeps the old limit until you run: holdfast schedule install"
                            .formatted(project.settings()));
        }
        return hosts;
    }

    private static List<String> names(List<Host> hosts) {
        return hosts.stream().map(Host::name).toList();
    }
}
