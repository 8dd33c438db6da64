package holdfast.cli.init;

import holdfast.base.problem.Problem;
import holdfast.base.problem.ProblemsException;
import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.settings.Trust;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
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

/**
 * Loads an inventory for {@code init}, and selects the Proxmox VE hosts in an existing one.
 *
 * @param grantsTrust whether {@code --trust} was given
 */
record InventoryChoice(InventorySourceOptions given, boolean grantsTrust) {

    static final Pattern USUAL_GROUP =
            Pattern.compile("(?i)(proxmox|pve)([_-]?(ve|nodes|hosts|servers|clusters?))?|hypervisors?");

    Inventory load(List<String> from, List<Path> policies, boolean isTrusted) {
        InventoryContext context = given.ansible.inventoryContext(/* forInventory= */ false);
        Inventory loaded = Inventory.load(from, given.extraVars, policies, isTrusted ? context : context.untrusted());
        given.ansible.vault.promptFor(loaded, isTrusted ? context.ansible() : AnsibleConfig.NONE);
        return loaded;
    }

    /** Returns the options of a command that reads the fleet. An inventory that the command line names is trusted. */
    InventoryLoader loader(Environment environment, Fleet fleet, boolean isTrusted) {
        InventoryLoader loader = new InventoryLoader(environment);
        loader.options.sources = fleet.sources();
        loader.options.ansible = given.ansible;
        loader.options.use(fleet.policies(), given.extraVars);
        loader.options.trust(isTrusted || !given.sources.isEmpty(), isTrusted);
        return loader;
    }

    /** Returns the validated sources, once the user has consented to their use. */
    List<String> confirmSources(Project project, Prompts prompts) throws IOException {
        if (!prompts.enabled() && given.limit == null) {
            throw new UsageError(
                    "without prompts, init needs the hosts to connect to; name their group, for example: -l proxmox");
        }
        List<String> sources =
                given.sources.isEmpty() ? given.ansible.configuration().inventory() : given.sources;
        Path directory = project.directory().toAbsolutePath().normalize();
        if (Files.exists(Path.of("ansible.cfg"))
                && !given.ansible.noConfig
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
        confirmPrograms(sources, project, prompts);
        if (given.sources.isEmpty()) {
            requireConsent(
                    "the inventory %s from %s"
                            .formatted(
                                    String.join(", ", sources),
                                    given.ansible.configuration().source()),
                    "name the inventory with -i",
                    project.directory(),
                    prompts);
        }
        return sources;
    }

    /**
     * Whether the project's files may run programs after a discovery. Those that were there before may come from another
     * person. The working directory's ansible.cfg also applies to the discovered hosts, so this stops without consent to it.
     *
     * @param force whether init replaces its own files
     */
    boolean confirmDiscovery(Project project, boolean force, Prompts prompts, Notices notices) {
        boolean hasConsent = grantsTrust || Trust.covers(project.directory()) || Trust.covers(project.settings());
        if (given.ansible.config == null && given.ansible.usesFileHere()) {
            requireConsent(
                    given.ansible.configuration().source(), "ignore it with --no-ansible-config", Path.of(""), prompts);
            hasConsent |= ProjectWriter.isSame(project.directory(), Path.of(""));
        }
        if (hasConsent || !project.hasEarlierFiles(force)) {
            return true;
        }
        AnsibleConfig ignored = given.ansible.configuration();
        if (!ignored.hasNoConnectionSettings()) {
            notices.accept("ignoring %s, because the project is not trusted; to use it, add --trust"
                    .formatted(ignored.source()));
        }
        return false;
    }

    /**
     * Stops unless the user consents to files that init has found by itself. Their content does not matter,
     * because they have too many means of running a program or changing a login.
     */
    void requireConsent(String files, String alternative, Path directory, Prompts prompts) {
        if (grantsTrust || Trust.covers(directory)) {
            return;
        }
        String shown = Clean.line(files, TextSize.MESSAGE);
        if (!prompts.confirm(
                "Use %s? This directory is not trusted, and its files can run programs.".formatted(shown), false)) {
            throw new UsageError(
                    "init did not use %s, because this directory is not trusted and its files can run programs; review them, then add --trust, or %s"
                            .formatted(shown, alternative));
        }
    }

    /** Validates the sources. With {@code -i}, it prompts before an inventory script or a vault password script runs. */
    void confirmPrograms(List<String> sources, Project project, Prompts prompts) throws IOException {
        Path directory = project.directory().toAbsolutePath().normalize();
        List<Path> files = new ArrayList<>(given.ansible.configuration().vaultIds().stream()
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
                        .formatted(source, Clean.line(String.valueOf(e.getMessage()), TextSize.VALUE)));
            }
        }
        List<String> programs = files.stream()
                .filter(Subprocess::isProgram)
                .map(project::relative)
                .map(Clean::line)
                .toList();
        if (prompts.enabled()
                && !given.sources.isEmpty()
                && !programs.isEmpty()
                && !prompts.confirm(
                        "Reading the inventory runs %s. Continue?".formatted(String.join(", ", programs)), false)) {
            throw new UsageError("the inventory was not read; to use another one, add -i SOURCE");
        }
    }

    /** The hosts to connect to, and the pattern that selects them. */
    record Selection(String pattern, List<Host> hosts) {}

    Selection choose(List<String> sources, Inventory inventory, Prompts prompts) {
        Map<String, List<String>> groups = HostGroups.of(inventory.hosts());
        if (prompts.enabled()) {
            groups.put("all", names(inventory.hosts()));
            int width = groups.keySet().stream().mapToInt(String::length).max().orElse(0);
            prompts.terminal().out().line("Groups in %s:", String.join(", ", sources));
            groups.forEach((name, hosts) -> prompts.terminal()
                    .out()
                    .line("  %s%s%s", name, " ".repeat(width + 2 - name.length()), Plural.list(hosts, 6)));
        }
        Selection selection = given.limit != null
                ? select(inventory, given.limit)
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
                                .formatted(Plural.list(names(selection.hosts()), 12)),
                        true)) {
            throw new UsageError("no host was contacted; run init again to select other hosts");
        }
        return selection;
    }

    private Selection select(Inventory inventory, String pattern) {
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
            return new Selection(pattern, hosts);
        } catch (ProblemsException e) {
            throw given.limit != null
                    ? e
                    : new UsageError(e.problems().stream().map(Problem::message).collect(Collectors.joining("; ")));
        }
    }

    /** Returns the limit to store: the user's selection, without its other hosts. */
    static String limitFor(Inventory inventory, String limit, List<Host> hosts) {
        List<String> kept = names(hosts);
        // A file of names may be missing in a clone, and in the timer's directory.
        if (limit.contains("@") || namesOnlyHosts(inventory, limit)) {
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
    static boolean namesOnlyHosts(Inventory inventory, String pattern) {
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
    List<Host> within(Fleet fleet, Inventory inventory, Project project) {
        if (given.limit == null) {
            return fleet.hosts();
        }
        List<Host> hosts = inventory.select(given.limit).stream()
                .filter(fleet.hosts()::contains)
                .toList();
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
