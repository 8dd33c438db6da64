package holdfast.cli.init;

import holdfast.base.yaml.YamlEditor;
import holdfast.base.yaml.YamlWriter;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.node.ProjectKeyFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory that {@code init} sets up. Each file is written atomically, so an existing one is complete. */
record Project(Path directory) {

    private static final String SEED = "# holdfast init started from ";

    private static final String SETTINGS_HEADER =
            "# Default options for holdfast in this directory. To show the effective settings: holdfast config\n";

    Path inventory() {
        return directory.resolve("fleet.yml").normalize();
    }

    /** Returns the inventory that init writes, as the sources of a command. */
    List<String> sources() {
        return List.of(inventory().toString());
    }

    Path policy() {
        return directory.resolve("policy.yml").normalize();
    }

    Path settings() {
        return directory.resolve(Settings.PROJECT).normalize();
    }

    Path sshConfig() {
        return directory.resolve("fleet.ssh_config").normalize();
    }

    /**
     * Returns the host keys that this project has now. A project in a parent or in the working directory does not count.
     *
     * @param grantsTrust whether {@code --trust} was given
     */
    List<ProjectKeyFile> hostKeys(boolean grantsTrust) {
        boolean isTrusted = grantsTrust || isTrusted();
        List<ProjectKeyFile> files = new ArrayList<>();
        if (Files.isRegularFile(settings())) {
            Settings.in(directory)
                    .hostKeys()
                    .forEach(file -> files.add(new ProjectKeyFile(file.path(), file.isTrusted() || isTrusted)));
            return files;
        }
        // An interrupted run has written the keys, but not the settings.
        if (Files.isRegularFile(knownHosts())) {
            files.add(new ProjectKeyFile(knownHosts(), isTrusted));
        }
        Settings.ofProcess()
                .get(SettingKey.KNOWN_HOSTS)
                .filter(setting -> setting.level() != Setting.Level.PROJECT)
                .ifPresent(setting -> files.add(new ProjectKeyFile(Path.of(setting.value()), /* isTrusted= */ true)));
        return files;
    }

    boolean isTrusted() {
        return Trust.covers(directory) || Trust.covers(settings());
    }

    Path knownHosts() {
        return directory.resolve("fleet.known_hosts").normalize();
    }

    /** Adds the patterns of personal files and secrets that .gitignore lacks, and returns the file if it changed. */
    Optional<Path> ignorePersonalFiles() throws IOException {
        Path file = directory.resolve(".gitignore").normalize();
        Optional<String> before = Files.exists(file)
                ? Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1))
                : Optional.empty();
        String text = before.orElse("");
        String missing = Stream.of(
                        Settings.PERSONAL, "fleet.ssh_config", "*.db", "*.db-*", "*.secret", "*.password", "/state/")
                .filter(pattern -> text.lines().noneMatch(pattern::equals))
                .map(pattern -> pattern + "\n")
                .collect(Collectors.joining());
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String added = text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + missing;
        OutputFile.shared("--directory", file).editOrCreate(before, added, StandardCharsets.ISO_8859_1);
        return Optional.of(file);
    }

    /** Creates the directory if it is missing. */
    void create() throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new UsageError("--directory: %s is not a directory".formatted(directory));
        }
        if (!Files.exists(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
        }
    }

    /** Whether the directory has an inventory, a policy or variables that this run reads, and does not write itself. */
    boolean hasEarlierFiles(boolean force) {
        boolean hasVariables =
                Files.exists(directory.resolve("group_vars")) || Files.exists(directory.resolve("host_vars"));
        return hasVariables || (!force && (Files.exists(inventory()) || Files.exists(policy()) || namesPolicy()));
    }

    private boolean namesPolicy() {
        return Files.isRegularFile(settings())
                && Settings.in(directory)
                        .get(SettingKey.POLICY)
                        .filter(setting -> setting.level() == Setting.Level.PROJECT)
                        .isPresent();
    }

    /** Whether an earlier run completed the first step, the inventory. */
    boolean isStarted() throws IOException {
        return Files.isRegularFile(inventory()) && inventoryText().contains("\n# Written by holdfast ");
    }

    /** Whether the inventory has a newly discovered cluster. A cloned node has the CA of its original. */
    boolean hasCluster(Discovered found, Inventory present) throws IOException {
        boolean hasAuthority =
                found.roster().authority().map(inventoryText()::contains).orElse(true);
        for (Host host : present.hosts()) {
            boolean hasName =
                    found.members().stream().anyMatch(member -> member.name().equals(host.name()));
            boolean hasAddress = found.members().stream().anyMatch(member -> isAt(host, member));
            if (hasAuthority ? (hasName || hasAddress) : (hasName && hasAddress)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAt(Host host, Discovered.Member member) {
        return member.host().equals(host.access().host().orElse(host.name()))
                && member.endpoint().stream()
                        .allMatch(endpoint ->
                                endpoint.port() == host.access().port().orElse(endpoint.port()));
    }

    /**
     * Adds a discovered cluster to the inventory. The policy is edited first, so that an interruption cannot leave the
     * cluster with another one's approvals.
     *
     * @param policies the files that are kept
     */
    void add(Discovered.Addition cluster, Inventory present, List<Path> policies, Prompts prompts) {
        EditedFile file = EditedFile.read(inventory());
        String extended = YamlEditor.add(file.text(), cluster.path(), cluster.yaml())
                .orElseThrow(() -> new UsageError(
                        "cannot edit %s safely; add the output of 'holdfast inventory discover HOST' to it, then run: holdfast init"
                                .formatted(file.path())));
        if (!policies.isEmpty()) {
            EditedFile policy = EditedFile.read(policies.getFirst());
            PolicyDraft draft =
                    new PolicyDraft(Fleet.own(List.of(), policies, present.hosts()), policy.text(), prompts);
            draft.separate(clusters(file.text(), present));
            policy.write(draft.text());
        }
        file.write(extended);
    }

    /** Names each host by the group that has its entry, as init writes a cluster, and not by one that only lists it. */
    private static String clusters(String inventory, Inventory present) {
        Set<List<String>> paths =
                YamlEditor.leaves(inventory).stream().map(YamlEditor.Leaf::path).collect(Collectors.toSet());
        return present.hosts().stream()
                .map(host -> host.groups().stream()
                        .filter(group ->
                                paths.contains(List.of("all", "children", group, "hosts", host.name(), "ring0_addr")))
                        .findFirst()
                        .orElse(host.name()))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Whether init wrote the policy. In an Ansible repository, a playbook can have the same name. */
    boolean hasOwnPolicy() {
        return Files.isRegularFile(policy()) && EditedFile.read(policy()).text().startsWith(PolicyDraft.HEADER);
    }

    /** Returns a path as the settings store it, so that it is valid in every clone. */
    String relative(Path file) {
        Path base = directory.toAbsolutePath().normalize();
        Path full = file.toAbsolutePath().normalize();
        return file.isAbsolute() && !full.startsWith(base)
                ? full.toString()
                : base.relativize(full).toString();
    }

    /** Records the host that init started from, because the inventory has no other trace of an alias or a DNS name. */
    void recordSeed(String host) throws IOException {
        EditedFile file = EditedFile.read(inventory());
        file.write(file.text().stripTrailing() + "\n" + SEED + host + "\n");
    }

    /** Whether a host is a name or an address in the inventory, or the host that init started from. */
    boolean hasHost(String host, Inventory present) throws IOException {
        return inventoryText().lines().anyMatch((SEED + host)::equalsIgnoreCase)
                || present.hosts().stream()
                        .anyMatch(one -> one.name().equalsIgnoreCase(host)
                                || one.access()
                                        .host()
                                        .filter(host::equalsIgnoreCase)
                                        .isPresent());
    }

    /** Returns the text of the inventory; empty if there is none. */
    String inventoryText() throws IOException {
        return Files.isRegularFile(inventory()) ? Files.readString(inventory(), StandardCharsets.ISO_8859_1) : "";
    }

    /** Whether holdfast.yml was written by hand. Not even {@code --force} replaces such a file. */
    boolean hasForeignSettings() throws IOException {
        return Files.isRegularFile(settings())
                && !Files.readString(settings(), StandardCharsets.ISO_8859_1).startsWith(SETTINGS_HEADER);
    }

    String directoryName() {
        return String.valueOf(directory.toAbsolutePath().normalize().getFileName());
    }

    /** Returns a name for the series that is the same in every clone, and that no other fleet has. */
    String newSeries() {
        String name = directoryName();
        return "%s-%08x"
                .formatted(name.matches("[A-Za-z0-9][\\w.-]{0,39}") ? name : "fleet", new SecureRandom().nextInt());
    }

    /** Returns the text of holdfast.yml. */
    String settingsText(List<String> sources, Map<SettingKey, String> settings) {
        List<String> stored = sources.stream()
                .map(source -> source.contains(",") ? source : relative(Path.of(source)))
                .toList();
        Map<String, Object> all = new LinkedHashMap<>();
        all.put(SettingKey.INVENTORY.label(), stored.size() == 1 ? stored.getFirst() : stored);
        all.put(SettingKey.POLICY.label(), String.valueOf(policy().getFileName()));
        settings.forEach((key, value) -> all.put(key.label(), value));
        return SETTINGS_HEADER + YamlWriter.write(all);
    }

    /** Returns an SSH configuration that adds a file of host keys to the given configuration, or to the default one. */
    static String sshConfigText(Path knownHosts, Optional<Path> configuration) {
        return """
                # Written by holdfast init: your SSH configuration, and the host keys of this fleet.
                GlobalKnownHostsFile /etc/ssh/ssh_known_hosts "%s"
                Include %s
                """.formatted(
                knownHosts.toAbsolutePath().normalize(),
                configuration
                        .map(file -> '"' + file.toAbsolutePath().normalize().toString() + '"')
                        .orElse("~/.ssh/config /etc/ssh/ssh_config"));
    }
}
