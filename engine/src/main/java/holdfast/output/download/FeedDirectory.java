package holdfast.output.download;

import holdfast.base.text.Reasons;
import holdfast.model.vulnerability.DebianFeed;
import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.remote.probe.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;

/** Debian's vulnerability data on the controller: the tracker's JSON, or debsecan's file for each release. */
public final class FeedDirectory {

    static final String JSON = "json";

    private FeedDirectory() {}

    /** Reads a directory, or one such file. A release without a readable file has the reason. */
    public static Map<String, Reading<VulnerabilityData.FeedFile>> read(Path path) {
        return DebianFeed.RELEASES.keySet().stream()
                .collect(Collectors.toMap(codename -> codename, codename -> read(path, codename)));
    }

    private static Reading<VulnerabilityData.FeedFile> read(Path path, String codename) {
        try {
            Path file = Files.isRegularFile(path) ? path : choose(path.resolve(JSON), path.resolve(codename));
            if (Files.notExists(file)) {
                return DebianFeed.RELEASES.keySet().stream().map(path::resolve).anyMatch(Files::exists)
                        ? Reading.unknown("%s has neither the file json nor %s", path, codename)
                        : Reading.unknown("%s has none of the files json, bookworm and trixie", path);
            }
            // Only its name shows the release of a file for debsecan.
            String name = String.valueOf(file.getFileName());
            boolean isOfRelease = name.startsWith(codename);
            if (!isOfRelease && !isJson(name)) {
                return Reading.unknown(
                        "the name of %s must end with json, or start with the codename of the node's release", file);
            }
            // An unreadable file is reported before any node is contacted.
            Files.newInputStream(file).close();
            return Reading.known(new VulnerabilityData.FeedFile(
                    modified(file), Files.size(file), () -> switch (parse(file, codename, isOfRelease)) {
                        case Reading.Unknown<DebianFeed>(var why) ->
                            Reading.unknown(
                                    "cannot use %s: %s; if a new download gives the same error, check its source or upgrade holdfast",
                                    file, why);
                        case Reading.Known<DebianFeed> known -> known;
                    }));
        } catch (IOException e) {
            return Reading.unknown("cannot read the data for Debian %s from %s: %s", codename, path, Reasons.of(e));
        }
    }

    /** Whether a file name or an address is that of the tracker's JSON. */
    static boolean isJson(String name) {
        return name.endsWith(JSON) || name.endsWith(JSON + ".gz");
    }

    /** Prefers the JSON, unless only the other file is still being updated. */
    private static Path choose(Path json, Path debsecan) throws IOException {
        return Files.exists(json)
                        && (!Files.exists(debsecan)
                                || modified(json).plus(Duration.ofDays(1)).isAfter(modified(debsecan)))
                ? json
                : debsecan;
    }

    private static Instant modified(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toInstant();
    }

    static Reading<DebianFeed> parse(Path file, String codename, boolean allowsDebsecan) {
        try (InputStream in = Files.newInputStream(file)) {
            Reading<DebianFeed> feed = DebianFeed.parse(codename, in);
            return !allowsDebsecan && feed.matches(DebianFeed::isDebsecan) ? Reading.unknown("it is not JSON") : feed;
        } catch (IOException e) {
            return Reading.unknown("%s", Reasons.of(e));
        }
    }
}
