package holdfast.cli.fix;

import holdfast.audit.result.PlanDocument;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.Reasons;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.TextFile;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.UsageError;
import holdfast.output.report.json.PlanJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads and writes the file of a saved plan. */
final class PlanFile {
    private static final int MAX_MIB = 24;
    /** Many short values need more memory than their size suggests. A plan has about one token for every 20 bytes. */
    private static final int MAX_TOKENS = 1_300_000;

    static final String TO_SAVE = "to save a new one: holdfast fix --check --out FILE";

    private PlanFile() {}

    static PlanDocument read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes((MAX_MIB << 20) + 1);
            if (bytes.length > MAX_MIB << 20) {
                throw new IllegalArgumentException("it is larger than %d MiB".formatted(MAX_MIB));
            }
            Problems problems = new Problems();
            return PlanJson.read(TextFile.decode(bytes, file.toString(), problems)
                    .flatMap(text -> Json.read(file.toString(), text, MAX_TOKENS, problems))
                    .orElseThrow(() -> new IllegalArgumentException(
                            problems.list().getFirst().message())));
        } catch (IOException e) {
            throw new UsageError("--plan: cannot read %s: %s; %s".formatted(file, Reasons.of(e), TO_SAVE));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--plan: %s is not a valid plan: %s; %s"
                    .formatted(file, Clean.line(String.valueOf(e.getMessage()), TextSize.VALUE), TO_SAVE));
        }
    }

    /** Returns the message for a saved plan. After an error, the plan is still shown and reported. */
    static Optional<String> save(Path file, PlanDocument document, Notices notices) {
        try {
            write(file, document);
            return Optional.of("saved the plan to " + file);
        } catch (UsageError e) {
            notices.error(e.why());
            return Optional.empty();
        }
    }

    private static void write(Path file, PlanDocument document) {
        byte[] content = PlanJson.render(document).getBytes(StandardCharsets.UTF_8);
        if (content.length > MAX_MIB << 20) {
            throw new UsageError(
                    "--out: the plan is larger than %d MiB; divide the fleet with --limit".formatted(MAX_MIB));
        }
        new OutputFile("--out", file).write(content, /* replace= */ true);
    }
}
