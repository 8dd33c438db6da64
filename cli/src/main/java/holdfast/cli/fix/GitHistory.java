package holdfast.cli.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.process.Subprocess;
import holdfast.cli.console.GitCheckout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the committed versions of some files with Git. No command runs a program that the repository configures.
 *
 * @param paths the files and directories, relative to the root
 */
record GitHistory(Path root, List<String> paths) {

    private static final int MAX_OUTPUT = 64 << 20;
    private static final Pattern COMMIT = Pattern.compile("(?<time>\\d{1,11}) (?<id>[0-9a-f]+)");
    private static final Pattern FILE = Pattern.compile("(?s)100\\d{3} blob (?<id>[0-9a-f]+)\t(?<path>.+)");
    private static final Pattern BLOB = Pattern.compile("[0-9a-f]+ blob (?<size>\\d{1,9})\n");

    /**
     * One commit.
     *
     * @param authored a rebase does not change it
     */
    record Commit(String id, Instant authored) {}

    /** Returns the commits that have changed the files and are reachable from HEAD, newest first. */
    List<Commit> changes() throws IOException {
        return log("--full-history");
    }

    /** As {@link #changes}, but a merge stands for the commits of its branch. */
    List<Commit> changesOfBranch() throws IOException {
        return log("--first-parent");
    }

    private List<Commit> log(String selection) throws IOException {
        // A new repository has no HEAD yet.
        return ofPaths("rev-list", "--ignore-missing", selection, "--format=%at %H", "HEAD")
                .lines()
                .map(COMMIT::matcher)
                .filter(Matcher::matches)
                .map(line -> new Commit(line.group("id"), Instant.ofEpochSecond(Long.parseLong(line.group("time")))))
                .toList();
    }

    boolean isReachable(String commit) throws IOException {
        return run("", List.of("merge-base", "--is-ancestor", commit, "HEAD")).exitStatus() == 0;
    }

    boolean isShallow() throws IOException {
        return new String(output("", List.of("rev-parse", "--is-shallow-repository")), UTF_8).startsWith("true");
    }

    boolean hasUntrackedFiles() throws IOException {
        return !ofPaths("ls-files", "--others").isEmpty();
    }

    /** Returns the content of each regular file in a commit, by its path. */
    Map<String, byte[]> files(String commit) throws IOException {
        Map<String, String> blobs = new LinkedHashMap<>();
        Arrays.stream(ofPaths("ls-tree", "-r", "-z", commit).split("\0"))
                .map(FILE::matcher)
                .filter(Matcher::matches)
                .forEach(file -> blobs.put(file.group("path"), file.group("id")));
        Map<String, byte[]> files = new LinkedHashMap<>();
        if (blobs.isEmpty()) {
            return files;
        }
        byte[] batch = output(String.join("\n", blobs.values()) + "\n", List.of("cat-file", "--batch"));
        Matcher header = BLOB.matcher(new String(batch, ISO_8859_1));
        int position = 0;
        for (String path : blobs.keySet()) {
            if (position > batch.length
                    || !header.region(position, batch.length).lookingAt()) {
                throw new IOException("the repository lacks a version of " + path);
            }
            int end = header.end() + Integer.parseInt(header.group("size"));
            files.put(path, Arrays.copyOfRange(batch, header.end(), end));
            position = end + 1;
        }
        return files;
    }

    private String ofPaths(String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--");
        all.addAll(paths);
        return new String(output("", all), UTF_8);
    }

    private byte[] output(String input, List<String> arguments) throws IOException {
        Subprocess.Result result = run(input, arguments);
        if (result.exitStatus() != 0 || result.output().length > MAX_OUTPUT) {
            throw new IOException("git %s failed".formatted(arguments.getFirst()));
        }
        return result.output();
    }

    private Subprocess.Result run(String input, List<String> arguments) throws IOException {
        return new GitCheckout(root).git(input, arguments, MAX_OUTPUT);
    }
}
