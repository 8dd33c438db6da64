package holdfast.cli.init;

import holdfast.base.problem.ProblemsException;
import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.AnsibleOptions;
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
    public List<String> sources = new ArrayList<>();

    @Option(
            names = {"-l", "--limit"},
            paramLabel = "PATTERN",
            description = "Hosts of that inventory to connect to; those with Proxmox VE become the project's limit")
    public @Nullable String limit;

    @Mixin
    public AnsibleOptions ansible = new AnsibleOptions();

    public Inventory load(List<String> from, List<Path> policies, boolean isTrusted) {
        InventoryContext context = ansible.inventoryContext(/* forInventory= */ false);
        Inventory loaded = Inventory.load(from, List.of(), policies, isTrusted ? context : context.untrusted());
        ansible.vault.promptFor(loaded, isTrusted ? context.ansible() : AnsibleConfig.NONE);
        return loaded;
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
                                .orElse(""),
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
            throw limit != null ? e : new UsageError(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the limit to store for these hosts. It is never {@code all}, which would include the next guest. */
    public String limitFor(Inventory inventory, List<Host> hosts) {
        Map<String, List<String>> groups = HostGroups.of(inventory.hosts());
        return limit != null && names(hosts).equals(groups.get(limit))
                ? limit
                : String.join(",", HostGroups.covering(names(hosts), groups));
    }

    private static List<String> names(List<Host> hosts) {
        return hosts.stream().map(Host::name).toList();
    }
}
