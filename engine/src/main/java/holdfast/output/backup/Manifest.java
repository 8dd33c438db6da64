package holdfast.output.backup;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first file in a backup: its metadata and the digests of all other files.
 *
 * @param facts metadata such as {@code node} and {@code made}
 * @param digests the hexadecimal SHA-256 of each file, by name
 */
record Manifest(Map<String, String> facts, Map<String, String> digests) {

    static final String NAME = "manifest";

    /** The first line written by {@code templates/backup/copy.sh.ftl}. */
    private static final String FORMAT = "holdfast.backup/1";

    private static final Pattern DIGEST = Pattern.compile("([0-9a-f]{64}) [ *](.+)");

    /**
     * Parses a manifest.
     *
     * @throws InvalidBackupException if the format is not supported
     */
    static Manifest parse(String text) throws InvalidBackupException {
        if (text.startsWith("holdfast.backup/") && !text.startsWith(FORMAT + "\n")) {
            throw new InvalidBackupException(
                    "the backup was created by a newer holdfast (%s): upgrade holdfast on this machine"
                            .formatted(text.lines().findFirst().orElse("")));
        }
        int end = text.indexOf("\n\n");
        if (!text.startsWith(FORMAT + "\n") || end < 0) {
            throw new InvalidBackupException("the first file in the archive is not a holdfast manifest");
        }
        Map<String, String> facts = new HashMap<>();
        text.substring(0, end).lines().skip(1).forEach(line -> {
            int blank = line.indexOf(' ');
            facts.put(blank < 0 ? line : line.substring(0, blank), blank < 0 ? "" : line.substring(blank + 1));
        });
        Map<String, String> digests = new LinkedHashMap<>();
        text.substring(end).lines().filter(line -> !line.isEmpty()).forEach(line -> {
            Matcher match = DIGEST.matcher(line);
            if (match.matches()) {
                digests.put(match.group(2), match.group(1));
            }
        });
        return new Manifest(facts, digests);
    }

    Optional<String> fact(String name) {
        return Optional.ofNullable(facts.get(name)).filter(value -> !value.isBlank());
    }

    Optional<Instant> made() {
        try {
            return fact("made").map(Instant::parse);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
