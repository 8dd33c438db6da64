package holdfast.testkit;

import holdfast.base.text.Glob;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A declaration that part of a probe's output cannot change the result of some checks. lab/README.md describes the files.
 *
 * @param checks globs; one that starts with {@code -} excludes, one that ends with {@code :skip} applies where the check is skipped
 * @param places globs for {@code PROBE/SECTION}
 * @param line searched for in the mutated line
 */
record IrrelevantInput(List<String> checks, List<String> places, List<String> kinds, Pattern line) {

    /** Relative to any module, which is the working directory of its tests. */
    static final Path DIRECTORY = Path.of("../checks/src/test/resources/irrelevant");

    static final List<IrrelevantInput> ALL = read();

    boolean concerns(String check, boolean isSkipped) {
        return checks.stream()
                        .anyMatch(
                                glob -> Glob.matches(glob, check) || (isSkipped && Glob.matches(glob, check + ":skip")))
                && checks.stream().noneMatch(glob -> glob.startsWith("-") && Glob.matches(glob.substring(1), check));
    }

    boolean covers(String probe, Mutation mutation) {
        return (kinds.contains("any") || kinds.contains(mutation.kind().label()))
                && places.stream().anyMatch(glob -> Glob.matches(glob, place(probe, mutation)))
                && line.matcher(mutation.line()).find();
    }

    static String place(String probe, Mutation mutation) {
        return mutation.section().isEmpty()
                ? probe
                : probe + "/" + mutation.section().replace(' ', '_');
    }

    private static List<IrrelevantInput> read() {
        List<IrrelevantInput> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            for (Path file : files.toList()) {
                boolean hasReason = false;
                for (String line : Files.readAllLines(file)) {
                    if (line.isBlank() || line.startsWith("#")) {
                        hasReason = !line.isBlank();
                        continue;
                    }
                    String[] fields = line.split(" +", 4);
                    if (!hasReason || fields.length < 3) {
                        throw new AssertionError(
                                "%s: expected a comment with the reason, then CHECKS PLACES KINDS [REGEX]: %s"
                                        .formatted(file, line));
                    }
                    all.add(new IrrelevantInput(
                            List.of(fields[0].split(",")),
                            List.of(fields[1].split(",")),
                            List.of(fields[2].split(",")),
                            Pattern.compile(fields.length == 4 ? fields[3] : "")));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }
}
