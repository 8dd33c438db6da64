package holdfast.cli.init;

import holdfast.base.yaml.YamlWriter;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Inventory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory that {@code init} sets up. Each file is written atomically, so an existing one is complete. */
public record Project(Path directory) {

    private static final Pattern AUTHORITY = Pattern.compile("(?m)^# SHA-256 fingerprint of the CA certificate: .*");

    private static final String SEED = "# holdfast init started from ";

    private static final String SETTINGS_HEADER =
            "# Default options for holdfast in this directory. To show the effective settings: holdfast config\n";

    public Path inventory() {
        return directory.resolve("fleet.yml").normalize();
    }

    public Path policy() {
        return directory.resolve("policy.yml").normalize();
    }

    public Path settings() {
        return directory.resolve(Settings.PROJECT).normalize();
    }

    public Path sshConfig() {
        return directory.resolve("fleet.ssh_config").normalize();
    }

    public Path knownHosts() {
        return directory.resolve("fleet.known_hosts").normalize();
    }

    /** Adds the patterns of personal files and secrets that .gitignore lacks, and returns the file if it changed. */
    public Optional<Path> ignorePersonalFiles() throws IOException {
        Path file = directory.resolve(".gitignore").normalize();
        String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        String missing = Stream.of(Settings.PERSONAL, "fleet.ssh_config", "*.db", "*.db-*", "*.secret", "*.password")
                .filter(pattern -> text.lines().noneMatch(pattern::equals))
                .map(pattern -> pattern + "\n")
                .collect(Collectors.joining());
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String added = text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + missing;
        new OutputFile("--directory", file).write(added.getBytes(StandardCharsets.ISO_8859_1), true);
        return Optional.of(file);
    }

    /** Creates the directory if it is missing. */
    public void create() throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new UsageError("--directory: %s is not a directory".formatted(directory));
        }
        if (!Files.exists(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
        }
    }

    /** Whether an earlier run completed the first step, the inventory. */
    public boolean isStarted() throws IOException {
        return Files.isRegularFile(inventory()) && inventoryText().contains("\n# Written by holdfast ");
    }

    /** Whether the inventory describes a different cluster than this newly discovered one. */
    public boolean isOtherCluster(String discovered) throws IOException {
        Optional<String> before = authority(inventoryText());
        return before.isPresent()
                && authority(discovered)
                        .filter(now -> !now.equals(before.get()))
                        .isPresent();
    }

    /** Records the host that init started from, because the inventory has no other trace of an alias or a DNS name. */
    public void recordSeed(String host) throws IOException {
        Files.writeString(inventory(), SEED + host + "\n", StandardOpenOption.APPEND);
    }

    /** Whether a host is a name or an address in the inventory, or the host that init started from. */
    public boolean hasHost(String host) throws IOException {
        return inventoryText().lines().anyMatch((SEED + host)::equalsIgnoreCase)
                || Inventory.load(List.of(inventory().toString())).hosts().stream()
                        .anyMatch(one -> one.name().equalsIgnoreCase(host)
                                || one.access()
                                        .host()
                                        .filter(host::equalsIgnoreCase)
                                        .isPresent());
    }

    /** Whether a host is reached as root, and its policy names no other account that a fix of sshd can verify. */
    public boolean dependsOnRoot() {
        return Inventory.load(List.of(inventory().toString()), List.of(), List.of(policy())).hosts().stream()
                .anyMatch(host -> host.access().user().equals(Optional.of("root"))
                        && host.policy().host().accounts().isEmpty()
                        && host.policy().sshd().breakGlass().stream().allMatch("root"::equals));
    }

    /** Returns the text of the inventory; empty if there is none. */
    public String inventoryText() throws IOException {
        return Files.isRegularFile(inventory()) ? Files.readString(inventory(), StandardCharsets.ISO_8859_1) : "";
    }

    private static Optional<String> authority(String inventory) {
        return AUTHORITY
                .matcher(inventory)
                .results()
                .map(found -> found.group())
                .findFirst();
    }

    /** Whether holdfast.yml was written by hand. Not even {@code --force} replaces such a file. */
    public boolean hasForeignSettings() throws IOException {
        return Files.isRegularFile(settings())
                && !Files.readString(settings(), StandardCharsets.ISO_8859_1).startsWith(SETTINGS_HEADER);
    }

    /** Returns a name for the series that is the same in every clone, and that no other fleet has. */
    public String newSeries() {
        String name = String.valueOf(directory.toAbsolutePath().normalize().getFileName());
        return "%s-%08x"
                .formatted(name.matches("[A-Za-z0-9][\\w.-]{0,39}") ? name : "fleet", new SecureRandom().nextInt());
    }

    /** Returns the text of holdfast.yml. */
    public String settingsText(Map<SettingKey, String> settings) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put(SettingKey.INVENTORY.label(), String.valueOf(inventory().getFileName()));
        all.put(SettingKey.POLICY.label(), String.valueOf(policy().getFileName()));
        settings.forEach((key, value) -> all.put(key.label(), value));
        return SETTINGS_HEADER + YamlWriter.write(all);
    }

    /** Returns an SSH configuration that adds a file of host keys to the given configuration, or to the default one. */
    public static String sshConfigText(Path knownHosts, Optional<Path> configuration) {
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
