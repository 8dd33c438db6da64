package holdfast.model.fact.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.model.fact.Fact;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Runs the script of a fact on files in a temporary directory that stands in for the root. */
final class FileTree {

    private static final Policy POLICY = Policies.builtIn().base();

    private final Path root;
    private String lastOutput = "";

    FileTree(Path root) {
        this.root = root;
    }

    FileTree with(String path, String text) {
        try {
            Path file = Path.of(root + path);
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Everything that left the node in the last read. */
    String lastOutput() {
        return lastOutput;
    }

    <S> S read(Fact<S> fact, Query query) {
        Probe.Batch<S> probe = (Probe.Batch<S>) fact.probe(query, POLICY);
        String command = ProbeCommand.merge(probe.commands().toList())
                .getFirst()
                .command()
                .replaceAll("(?<=[\" ])/(etc|usr/lib|lib)\\b", root + "/$1");
        try {
            Process process = new ProcessBuilder("sh", "-c", command)
                    .redirectErrorStream(true)
                    .start();
            lastOutput = new String(process.getInputStream().readAllBytes(), UTF_8).replace(root.toString(), "");
            Reading<S> state = probe.all().parse().apply(new Output(process.waitFor(), lastOutput, "", false));
            if (state instanceof Reading.Known<S>(var known)) {
                return known;
            }
            throw new AssertionError(lastOutput);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns "LABEL = VALUE (ORIGIN)" for each observation, or the reason why they are unknown. */
    <S> List<String> observed(Fact<S> fact, Query query, String attribute) {
        return switch (fact.observe(read(fact, query), query)) {
            case Reading.Known<List<Observation>>(var all) ->
                all.stream()
                        .map(one -> "%s = %s (%s)"
                                .formatted(
                                        one.label(),
                                        one.value(attribute) instanceof Reading.Known<String>(var value)
                                                ? value
                                                : "unknown",
                                        one.origin()))
                        .toList();
            case Reading.Unknown<List<Observation>>(var why) -> List.of("unknown: " + why);
        };
    }
}
