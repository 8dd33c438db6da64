package holdfast.base.yaml;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Parses a large map a few entries at a time, because the parser needs about ten times the size of its text. A part ends
 * before a line that starts with a key, as each entry of {@link YamlBlocks} does.
 */
public final class YamlParts {

    private static final int USUAL_LENGTH = 1 << 18;

    /** An entry is never divided. A probe prints at most 1 MiB, so the longest entry is far below this limit. */
    private static final int MAX_LENGTH = 8 << 20;

    private static final Pattern START_OF_KEY = Pattern.compile("[a-z\"']");

    private final String file;
    private final Problems problems;
    private final Consumer<Value> receiver;
    private final int earlierProblems;
    private final Map<String, Integer> linesOfKeys = new HashMap<>();

    private YamlParts(String file, Problems problems, Consumer<Value> receiver) {
        this.file = file;
        this.problems = problems;
        this.receiver = receiver;
        this.earlierProblems = problems.size();
    }

    /** Passes the parts to the receiver in their order, until one has a problem. A blank text has no parts. */
    public static void read(String file, Reader text, Problems problems, Consumer<Value> receiver) throws IOException {
        new YamlParts(file, problems, receiver).readAll(new BufferedReader(text));
    }

    private void readAll(BufferedReader lines) throws IOException {
        StringBuilder part = new StringBuilder();
        int firstLine = 1;
        int nextLine = 1;
        try {
            for (String line = lines.readLine(); line != null && isIntact(); line = lines.readLine()) {
                boolean isComplete = part.length() >= USUAL_LENGTH
                        && START_OF_KEY.matcher(line).lookingAt();
                if (isComplete || part.length() > MAX_LENGTH) {
                    parse(part.toString(), firstLine);
                    part.setLength(0);
                    firstLine = nextLine;
                }
                if (line.indexOf(0) >= 0) {
                    problems.add(new SourceLocation(file, nextLine, line.indexOf(0) + 1), TextFile.NUL_BYTE);
                }
                part.append(line).append('\n');
                nextLine++;
            }
        } catch (CharacterCodingException _) {
            problems.add(
                    new SourceLocation(file, nextLine, 1),
                    "the file has an invalid byte in this line or a later one; save it as UTF-8");
        }
        if (isIntact()) {
            parse(part.toString(), firstLine);
        }
    }

    private boolean isIntact() {
        return problems.size() == earlierProblems;
    }

    private void parse(String text, int firstLine) {
        SourceLocation start = new SourceLocation(file, firstLine, 1);
        if (text.length() > MAX_LENGTH) {
            problems.add(
                    start,
                    "an entry after this line is longer than %d MiB; restore the file".formatted(MAX_LENGTH >> 20));
        } else if (!text.isBlank()) {
            Optional<Value> part = Yaml.readLarge(start, text, MAX_LENGTH, problems);
            if (part.orElse(null) instanceof Value.Mapping map) {
                map.entries().forEach(this::requireNewKey);
            }
            part.ifPresent(receiver);
        }
    }

    private void requireNewKey(String key, Value.Entry entry) {
        Integer firstLine = linesOfKeys.putIfAbsent(key, entry.where().line());
        if (firstLine != null) {
            problems.add(entry.where(), Yaml.duplicateKey(key, firstLine));
        }
    }
}
