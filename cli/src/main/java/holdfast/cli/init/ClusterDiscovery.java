package holdfast.cli.init;

import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.inventory.DiscoverCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes and extends a project's own inventory with {@code inventory discover}.
 *
 * @param options the connection options of that command
 * @param command runs it with the given terminal, and returns its exit code
 */
public record ClusterDiscovery(
        Project project,
        @Nullable Path knownHosts,
        List<String> options,
        Terminal terminal,
        ToIntBiFunction<Terminal, List<String>> command) {

    /**
     * The result of a discovery.
     *
     * @param inventory empty if the member could not be read
     */
    public record Found(int exitCode, String inventory) {}

    /** Writes the inventory of the first cluster, and returns the exit code. */
    public int start(String member, boolean force) throws IOException {
        List<String> words = words(member);
        words.addAll(List.of("-o", project.inventory().toString()));
        if (force) {
            words.add("--force");
        }
        String before = project.inventoryText();
        int found = command.applyAsInt(terminal, words);
        // A failed discovery writes nothing, and may leave the inventory of another cluster.
        if (!project.inventoryText().equals(before)) {
            project.recordSeed(DiscoverCommand.hostOf(member));
        }
        return found;
    }

    /** Adds the host keys of a cluster, and leaves the inventory as it is. */
    public Found read(String member) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int found = command.applyAsInt(
                terminal.withOut(new PrintStream(output, true, StandardCharsets.UTF_8)), words(member));
        return new Found(found, output.toString(StandardCharsets.UTF_8));
    }

    private List<String> words(String member) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("inventory", "discover", member, "--known-hosts", keys().toString()));
        words.addAll(List.of("--project-keys", project.knownHosts().toString()));
        words.addAll(options);
        return words;
    }

    public static Path defaultKnownHosts() {
        return Path.of(System.getProperty("user.home", ""), ".ssh", "known_hosts");
    }

    private Path keys() throws IOException {
        if (knownHosts != null) {
            return knownHosts;
        }
        Path file = defaultKnownHosts();
        Path parent = file.getParent();
        if (parent != null
                && terminal.canPrompt()
                && Files.notExists(parent)
                && Files.isWritable(parent.resolveSibling(""))) {
            Files.createDirectory(
                    parent, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        if (parent == null || !Files.isDirectory(parent)) {
            throw new UsageError("cannot save host keys: directory %s does not exist; create it or use --known-hosts"
                    .formatted(parent));
        }
        return file;
    }
}
