package holdfast.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Runs an executable inventory with time and size limits, and shows its error output if it fails. */
final class InventoryProgram {

    static final int MAX_OUTPUT = 16 << 20;
    static final int MAX_STDERR = 64 << 10;
    /** For {@code --list}, and again for all calls of {@code --host} together. */
    static final Duration LIMIT = Duration.ofSeconds(30);

    private final Path program;
    private final Problems problems;

    private InventoryProgram(Path program, Problems problems) {
        this.program = program;
        this.problems = problems;
    }

    /** Whether a failing program looks like an inventory script, in which case hosts may be missing. */
    static boolean looksLikeInventory(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Unrelated.isInventoryProgram(new String(in.readNBytes(MAX_OUTPUT), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns the output of {@code --list}. On failure, adds a problem and returns empty. */
    static Optional<Value> list(Path program, Problems problems) {
        return new InventoryProgram(program, problems).query(System.nanoTime() + LIMIT.toNanos(), "--list");
    }

    /** Adds the output of {@code --list} to the draft, and queries each host whose variables it does not contain. */
    static void read(Path program, Value output, InventoryDraft draft) {
        new InventoryProgram(program, draft.problems).read(output, draft);
    }

    private void read(Value output, InventoryDraft draft) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        for (String host : JsonInventory.read(output, draft)) {
            Optional<Value> vars = query(deadline, "--host", host);
            if (vars.isEmpty()) {
                return;
            }
            Optional.ofNullable(draft.hosts.get(host))
                    .ifPresent(known -> InventoryDraft.merge(
                            known.vars, YamlInventory.variables(vars.get(), "output of --host " + host, problems)));
        }
    }

    private Optional<Value> query(long deadline, String... arguments) {
        String command = program + " " + String.join(" ", arguments);
        return run(deadline, command, arguments)
                .flatMap(text -> text.isBlank() && arguments.length > 1
                        // As in Ansible, this means a host without variables.
                        ? Optional.of(new Value.Scalar(SourceLocation.in(command), "", Value.Kind.NULL))
                        : Json.read(command, text, problems));
    }

    private Optional<String> run(long deadline, String command, String... arguments) {
        SourceLocation where = SourceLocation.in(command);
        List<String> words = new ArrayList<>(List.of(program.toAbsolutePath().toString()));
        words.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(words).redirectInput(new File("/dev/null"));
        try {
            Duration left = Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
            Subprocess.Result result = Subprocess.run(builder, left, MAX_OUTPUT, MAX_STDERR);
            if (result.output().length > MAX_OUTPUT) {
                problems.add(where, "the output exceeds " + MAX_OUTPUT + " bytes");
                return Optional.empty();
            }
            if (result.exitStatus() != 0) {
                problems.add(
                        where,
                        "failed with exit status " + result.exitStatus() + ": " + errorText(result.errors())
                                + interpreter().map(why -> "; " + why).orElse(""));
                return Optional.empty();
            }
            return TextFile.decode(result.output(), command, problems);
        } catch (TimeoutException e) {
            problems.add(where, "the inventory script timed out after " + LIMIT.toSeconds() + " s");
        } catch (IOException e) {
            problems.add(
                    where,
                    "cannot start the inventory script: "
                            + interpreter().orElseGet(() -> String.valueOf(e.getMessage())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problems.add(where, "interrupted");
        }
        return Optional.empty();
    }

    /** Diagnoses the shebang line, since the system only reports that there is no such file. */
    private Optional<String> interpreter() {
        String first;
        try (InputStream in = Files.newInputStream(program)) {
            first = new String(in.readNBytes(256), StandardCharsets.UTF_8).split("\n", 2)[0];
        } catch (IOException e) {
            return Optional.empty();
        }
        if (!first.startsWith("#!")) {
            return Optional.empty();
        }
        if (first.endsWith("\r")) {
            return Optional.of("the script has Windows (CRLF) line endings: convert them to LF");
        }
        String path = first.substring(2).strip().split("\\s", 2)[0];
        return path.startsWith("/") && !Files.exists(Path.of(path))
                ? Optional.of("the interpreter %s in its first line does not exist".formatted(path))
                : Optional.empty();
    }

    private static String errorText(byte[] stderr) {
        String text = new String(stderr, StandardCharsets.UTF_8).strip();
        return text.isEmpty()
                ? "no error output"
                : Clean.line(text.substring(Math.max(0, text.length() - 600)).replace('\n', ' '));
    }
}
