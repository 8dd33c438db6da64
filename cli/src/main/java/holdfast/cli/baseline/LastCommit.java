package holdfast.cli.baseline;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.cached.Review;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds commits in the repository of a baseline file. */
final class LastCommit {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int MAX_OUTPUT = 4096;
    private static final Pattern COMMIT = Pattern.compile("(?<time>\\d{1,11})\t(?<parents>[^\t]*)\t(?<author>.*)");

    private LastCommit() {}

    /** Returns when the present branch last changed the file; empty if it is not committed, or if a shallow clone lacks that commit. */
    static Optional<Instant> ofChange(Path file) {
        Matcher commit =
                latest(file, "--first-parent", "--", file.toAbsolutePath().toString());
        // The oldest commit of a shallow clone seems to have added every file.
        boolean isKnown = commit.matches() && (!commit.group("parents").isEmpty() || hasEntireHistory(file));
        return isKnown ? Optional.of(time(commit)) : Optional.empty();
    }

    /** Returns the latest commit that records an access review. An ordinary change of the file is none. */
    static Review ofReview(Path file) {
        Matcher commit = latest(file, "--regexp-ignore-case", "--grep=^" + Review.COMMIT_SUBJECT);
        if (commit.matches()) {
            return Review.ofCommit(Clean.line(commit.group("author"), TextSize.NAME), time(commit));
        }
        return hasEntireHistory(file) ? Review.NO_COMMIT : Review.UNKNOWN_COMMIT;
    }

    private static Matcher latest(Path file, String... selection) {
        List<String> log = new ArrayList<>(List.of("log", "-1", "--no-show-signature", "--format=%ct%x09%p%x09%an"));
        log.addAll(List.of(selection));
        return COMMIT.matcher(git(file, log));
    }

    private static Instant time(Matcher commit) {
        return Instant.ofEpochSecond(Long.parseLong(commit.group("time")));
    }

    private static boolean hasEntireHistory(Path file) {
        return git(file, List.of("rev-parse", "--is-shallow-repository")).equals("false");
    }

    private static String git(Path file, List<String> arguments) {
        List<String> command = new ArrayList<>(
                List.of("git", "-C", String.valueOf(file.toAbsolutePath().getParent())));
        command.addAll(arguments);
        try {
            Subprocess.Result result = Subprocess.run(new ProcessBuilder(command), LIMIT, MAX_OUTPUT, MAX_OUTPUT);
            return result.exitStatus() == 0 ? new String(result.output(), StandardCharsets.UTF_8).strip() : "";
        } catch (IOException | TimeoutException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
