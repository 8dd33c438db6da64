package holdfast.cli.console;

import holdfast.base.process.Subprocess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * A Git work tree. Its files are read directly where possible, so Git need not be installed. Nothing in its configuration
 * runs.
 */
public record GitCheckout(Path root) {

    private static final String LINK = "gitdir: ";
    private static final String SYMBOLIC = "ref: ";
    /** The branch in the file HEAD of a repository whose references are not files, as with reftable. */
    private static final String STORED_ELSEWHERE = "refs/heads/.invalid";

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int MAX_LINE = 4096;
    private static final long MAX_PACKED_REFS = 32 << 20;

    /** Returns the checkout that contains this file or directory. */
    public static Optional<GitCheckout> around(Path path) {
        for (Path at = path.toAbsolutePath().normalize(); at != null; at = at.getParent()) {
            if (Files.exists(at.resolve(".git"))) {
                return Optional.of(new GitCheckout(at));
            }
        }
        return Optional.empty();
    }

    /** Returns the unvalidated ID of HEAD; empty before the first commit, and if the references cannot be read. */
    Optional<String> head() {
        try {
            Path git = root.resolve(".git");
            Path own = firstLine(git)
                    .filter(line -> line.startsWith(LINK))
                    .map(line -> root.resolve(line.substring(LINK.length())))
                    .orElse(git);
            Optional<String> head = firstLine(own.resolve("HEAD"));
            if (head.isEmpty() || !head.get().startsWith(SYMBOLIC)) {
                return head;
            }
            String branch = head.get().substring(SYMBOLIC.length());
            if (branch.equals(STORED_ELSEWHERE)) {
                return headFromGit();
            }
            if (!branch.startsWith("refs/") || branch.contains("..")) {
                return Optional.empty();
            }
            // A linked work tree shares the branches of its repository.
            Path shared = firstLine(own.resolve("commondir")).map(own::resolve).orElse(own);
            Optional<String> loose = firstLine(shared.resolve(branch));
            return loose.isPresent() ? loose : packed(shared.resolve("packed-refs"), branch);
        } catch (IOException | InvalidPathException e) {
            // A label must not stop a run.
            return Optional.empty();
        }
    }

    private Optional<String> headFromGit() throws IOException {
        Subprocess.Result result = git("", List.of("rev-parse", "--verify", "--quiet", "HEAD"), MAX_LINE);
        return result.exitStatus() == 0
                ? new String(result.output(), StandardCharsets.UTF_8).lines().findFirst()
                : Optional.empty();
    }

    /** Runs a command of Git that only reads this checkout. */
    public Subprocess.Result git(String input, List<String> arguments, int maxOutput) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("git", "-C", root.toString(), "-c", "core.fsmonitor=false", "--literal-pathspecs"));
        command.addAll(arguments);
        ProcessBuilder git = new ProcessBuilder(command);
        // A hook of another repository can have set these.
        git.environment().keySet().removeAll(List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
        // Otherwise a partial clone would connect to its remote.
        git.environment().put("GIT_ALLOW_PROTOCOL", "none");
        try {
            return Subprocess.run(git, input, LIMIT, maxOutput, maxOutput);
        } catch (TimeoutException e) {
            throw new IOException("git %s timed out".formatted(arguments.getFirst()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static Optional<String> packed(Path file, String branch) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_PACKED_REFS) {
            return Optional.empty();
        }
        String ending = " " + new String(branch.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.endsWith(ending)) {
                    return Optional.of(line.substring(0, line.length() - ending.length()));
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> firstLine(Path file) throws IOException {
        // Opening a named pipe would block.
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_LINE), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst();
        }
    }
}
