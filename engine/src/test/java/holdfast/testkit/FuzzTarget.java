package holdfast.testkit;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A line of {@code bench/fuzz.targets}.
 *
 * @param type the class {@code XFuzz}
 * @param seeds the initial inputs
 */
public record FuzzTarget(String type, List<byte[]> seeds) {

    /** The maximum size of a node's output. */
    private static final int LARGEST = 1024 * 1024;

    private static final int TRIES = 200;

    public FuzzTarget {
        seeds = List.copyOf(seeds);
    }

    /** Returns the targets of the current module, whose directory is the working directory. */
    public static List<FuzzTarget> ofThisModule() throws IOException {
        Path project = Path.of("..").toAbsolutePath().normalize();
        List<FuzzTarget> targets = new ArrayList<>();
        for (String line : Files.readAllLines(project.resolve("bench/fuzz.targets"))) {
            String[] words = line.strip().split("\\s+");
            if (words.length > 1 && !line.startsWith("#") && Files.exists(source(words[0]))) {
                List<byte[]> seeds = new ArrayList<>();
                for (String pattern : Arrays.copyOfRange(words, 1, words.length)) {
                    seeds.addAll(matching(project, pattern));
                }
                targets.add(new FuzzTarget(words[0], seeds));
            }
        }
        return targets;
    }

    private static Path source(String type) {
        return Path.of("src/test/java", type.replace('.', '/') + ".java");
    }

    private static List<byte[]> matching(Path project, String pattern) throws IOException {
        Path start = project.resolve(pattern.replaceFirst("[^/]*\\*.*", ""));
        PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + project.resolve(pattern));
        List<byte[]> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(start)) {
            for (Path file : files.filter(matcher::matches).sorted().toList()) {
                found.add(Files.readAllBytes(file));
            }
        }
        return found;
    }

    /** Runs the target on a seed repeated to the maximum size, on each seed, and on small mutations of each seed. */
    public void run() throws Throwable {
        Random random = new Random(type.hashCode());
        on(repeated(seeds.getFirst(), LARGEST));
        for (byte[] seed : seeds) {
            on(seed);
            for (int i = 0; i < TRIES / seeds.size(); i++) {
                on(changed(seed, random));
            }
        }
    }

    private static byte[] repeated(byte[] seed, int length) {
        byte[] text = new byte[length];
        for (int i = 0; i < length; i++) {
            text[i] = seed[i % seed.length];
        }
        return text;
    }

    /** Deletes, duplicates or overwrites a part of the seed. */
    private static byte[] changed(byte[] seed, Random random) {
        int from = random.nextInt(seed.length);
        int to = from + random.nextInt(Math.min(20, seed.length - from)) + 1;
        return switch (random.nextInt(3)) {
            case 0 -> joined(seed, from, to);
            case 1 -> joined(seed, to, from);
            default -> {
                byte[] text = seed.clone();
                text[from] = (byte) random.nextInt(256);
                yield text;
            }
        };
    }

    private static byte[] joined(byte[] seed, int end, int start) {
        byte[] text = Arrays.copyOf(seed, end + seed.length - start);
        System.arraycopy(seed, start, text, end, seed.length - start);
        return text;
    }

    private void on(byte[] data) throws Throwable {
        Method target = Class.forName(type).getMethod("fuzzerTestOneInput", byte[].class);
        try {
            target.invoke(null, (Object) data);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    @Override
    public String toString() {
        return type;
    }
}
