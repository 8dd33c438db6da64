package holdfast.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.checks.Catalogue;
import holdfast.checks.Library;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** One standalone node's output of the probes that the frameworks' checks read, with one file for each probe. */
final class RecordedFacts {

    static final List<String> NAMES = List.of("pve8-installed", "pve8-fixed", "pve9-installed", "pve9-fixed");

    static final List<Check<?>> CHECKS =
            Library.read(Library.names(), Catalogue.registry())
                    .addTo(Catalogue.registry(), Library.names())
                    .all()
                    .stream()
                    .filter(check -> Library.familyOf(check.id()).isPresent())
                    .toList();

    static final List<ProbeCommand> COMMANDS = ProbeCommand.merge(CHECKS.stream()
            .flatMap(check -> check.probe(FactBench.POLICY).commands())
            // A fix can also read the probes of a default scan, which the recordings have.
            .filter(command -> command.name().matches("fact\\..*|node\\.facts|host\\.cpu"))
            .toList());

    private static final String ORIGINS = "origins.txt";

    /** @param key the {@link CollectProtocol#key} of the command that the output applies to */
    private record Entry(String key, String origin) {}

    private final Path directory;
    private final Map<String, Entry> entries = new TreeMap<>();

    RecordedFacts(Path directory) throws IOException {
        this.directory = directory;
        if (Files.exists(file(ORIGINS))) {
            for (String line : Files.readAllLines(file(ORIGINS))) {
                String[] words = line.split(" ", 3);
                entries.put(words[0], new Entry(words[0] + " " + words[1], words[2]));
            }
        }
    }

    static RecordedFacts named(String name) throws IOException {
        assertThat(name).isIn(NAMES);
        return new RecordedFacts(Path.of("src/test/resources/facts", name));
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Whether this very command printed the output on Proxmox VE. */
    boolean isGenuine(ProbeCommand command) {
        Entry entry = entries.get(command.name());
        return entry != null && entry.key().equals(key(command)) && !Recording.isMarked(entry.origin());
    }

    /** Fails if a command has no output, or only that of an earlier script. */
    FakeSource node(List<ProbeCommand> commands) throws IOException {
        List<String> keys = entries.values().stream().map(Entry::key).toList();
        List<String> missing = commands.stream()
                .map(RecordedFacts::key)
                .filter(key -> !keys.contains(key))
                .toList();
        if (!missing.isEmpty()) {
            throw Recording.lacks(
                    "facts/" + directory.getFileName(), missing, "lab/record --facts NAME ORIGIN ssh root@HOST sh");
        }
        FakeSource node = new FakeSource();
        for (ProbeCommand command : commands) {
            Path err = file(command.name() + ".err");
            node.gives(
                    command.name(),
                    new Output(
                            0,
                            Files.readString(file(command.name() + ".out")),
                            Files.exists(err) ? Files.readString(err) : ""));
        }
        return node;
    }

    /** The probes that have output. */
    Set<String> probes() {
        return Set.copyOf(entries.keySet());
    }

    /** Marks the old output of each changed command as carried over, and deletes that of all other probes. */
    void carryOver(List<ProbeCommand> commands) throws IOException {
        for (ProbeCommand command : commands) {
            Entry old = entries.get(command.name());
            if (old == null) {
                throw Recording.noOutput(command.name());
            }
            if (!old.key().equals(key(command))) {
                note(command, Recording.carriedOverFrom(old.origin()));
            }
        }
        for (String probe : probes()) {
            if (commands.stream().noneMatch(command -> command.name().equals(probe))) {
                entries.remove(probe);
                Files.deleteIfExists(file(probe + ".out"));
                Files.deleteIfExists(file(probe + ".err"));
            }
        }
        writeOrigins();
    }

    /** @param shell a program that runs its input as root on the node */
    void record(ProbeCommand command, String origin, List<String> shell) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(shell)
                .redirectOutput(file("new.out").toFile())
                .redirectError(file("new.err").toFile())
                .start();
        try (OutputStream input = process.getOutputStream()) {
            input.write(("export LC_ALL=C\n" + command.command()).getBytes(UTF_8));
        } catch (IOException e) {
            // The shell has ended early, and its status is reported below.
            process.destroy();
        }
        int status = process.waitFor();
        String out = Files.readString(file("new.out"));
        String err = Files.readString(file("new.err"));
        Files.delete(file("new.out"));
        Files.delete(file("new.err"));
        assertThat(status).as("the exit status of %s: %s", command.name(), err).isZero();
        Files.writeString(file(command.name() + ".out"), out);
        Files.deleteIfExists(file(command.name() + ".err"));
        if (!err.isEmpty()) {
            Files.writeString(file(command.name() + ".err"), err);
        }
        note(command, origin);
    }

    private void note(ProbeCommand command, String origin) throws IOException {
        entries.put(command.name(), new Entry(key(command), origin));
        writeOrigins();
    }

    private void writeOrigins() throws IOException {
        Files.write(
                file(ORIGINS),
                entries.values().stream()
                        .map(entry -> entry.key() + " " + entry.origin())
                        .toList());
    }

    private static String key(ProbeCommand command) {
        return CollectProtocol.key(command.name(), command.command());
    }
}
