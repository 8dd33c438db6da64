package holdfast.cli.baseline;

import holdfast.audit.baseline.ApprovedFleet;
import holdfast.audit.baseline.ApprovedRun;
import holdfast.audit.baseline.BaselineReader;
import holdfast.audit.baseline.BaselineWriter;
import holdfast.audit.result.Run;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Reasons;
import holdfast.base.yaml.TextFile;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A baseline file, as it was when it was read.
 *
 * @param content empty if the file does not exist yet, or is empty
 */
public record BaselineFile(Path path, Optional<ApprovedFleet> content) {

    private static final String LIMIT =
            "the limit of %d MiB; give each site a project of its own, with a new baseline file"
                    .formatted(BaselineReader.MAX_LENGTH >> 20);

    /**
     * Reads a file. One without any content counts as missing.
     *
     * @throws holdfast.base.problem.ProblemsException if it is damaged, or is no baseline file
     */
    public static BaselineFile read(Path path) {
        // The name comes from a project that may not be trusted, and holdfast writes to it.
        if (!path.toString().matches("(?s).+\\.ya?ml")) {
            throw new UsageError("the name of a baseline file must end in .yml or .yaml, but it is " + path);
        }
        if (Files.notExists(path)) {
            return new BaselineFile(path, Optional.empty());
        }
        Problems problems = new Problems();
        SourceLocation where = SourceLocation.in(path.toString());
        Optional<ApprovedFleet> content = Optional.empty();
        try {
            if (!Files.isRegularFile(path)) {
                problems.add(where, "not a regular file");
            } else if (Files.size(path) > BaselineReader.MAX_LENGTH) {
                problems.add(where, "the baseline file exceeds " + LIMIT);
            } else {
                try (Reader text = TextFile.open(path)) {
                    content = BaselineReader.read(path.toString(), text, problems);
                }
            }
        } catch (AccessDeniedException _) {
            problems.add(where, "permission denied: make the file readable");
        } catch (IOException e) {
            problems.add(where, "cannot be read: " + Reasons.of(e));
        }
        problems.throwIfAny();
        return new BaselineFile(path, content);
    }

    /** Returns the file that the settings name for these inventory sources. */
    public static Optional<Path> ofInventory(List<String> sources) {
        return Settings.ofInventory(sources, SettingKey.BASELINE).map(Path::of);
    }

    /** Returns the file of a stored run's project. The run can have started in another directory. */
    public static Optional<Path> ofRun(Run run) {
        List<String> ofProject = Settings.ofProcess()
                .get(SettingKey.INVENTORY)
                .map(Setting::sources)
                .orElse(List.of());
        boolean isOfThisProject = !ofProject.isEmpty()
                && RunIdentity.seriesOf(ofProject)
                        .fleet()
                        .equals(run.context().series().fleet());
        return ofInventory(isOfThisProject ? ofProject : run.context().inventory());
    }

    /** Returns the content, for a command that adds to it. */
    public ApprovedFleet contentOrEmpty() {
        return content.orElse(ApprovedFleet.EMPTY);
    }

    /** Returns the name for reports, which must not depend on the machine. */
    public String name() {
        return String.valueOf(path.getFileName());
    }

    /** Says why the file has no {@link #content}. */
    public String describeAbsence() {
        return "the baseline file %s %s".formatted(name(), Files.exists(path) ? "is empty" : "does not exist yet");
    }

    public String adviceForAbsence() {
        String restore = Files.exists(path) ? "restore it from version control, or " : "";
        return restore + "run a scan, then approve it: holdfast approve last --why '…'";
    }

    /** Returns the error for a command that needs the file although it has no content. */
    public UsageError missing() {
        return new UsageError(describeAbsence() + "; " + adviceForAbsence());
    }

    /** Returns the file as the run that a later one is compared with. */
    public Run asRun(Run later) {
        Instant at = LastCommit.ofChange(path)
                .orElseGet(() -> Instant.ofEpochMilli(path.toFile().lastModified()));
        return ApprovedRun.of(content.orElseThrow(this::missing), name(), at, later);
    }

    /**
     * Replaces the file, unless it has this content already.
     *
     * @return whether the file has changed
     * @throws UsageError if it cannot be written
     */
    public boolean write(ApprovedFleet fleet) {
        if (has(fleet)) {
            return false;
        }
        new OutputFile("baseline", path)
                .check(/* replace= */ true)
                .write(out -> writeTo(out, fleet), /* replace= */ true);
        return true;
    }

    /** An error leaves the file as it was, because the stream belongs to a temporary one. */
    private void writeTo(OutputStream out, ApprovedFleet fleet) throws IOException {
        long length = 0;
        for (Iterator<String> parts = BaselineWriter.parts(fleet).iterator(); parts.hasNext(); ) {
            byte[] bytes = parts.next().getBytes(StandardCharsets.UTF_8);
            length += bytes.length;
            if (length > BaselineReader.MAX_LENGTH) {
                throw new UsageError("%s was not written, because it would exceed %s".formatted(path, LIMIT));
            }
            out.write(bytes);
        }
    }

    boolean has(ApprovedFleet fleet) {
        return content.filter(present -> present.equals(fleet) || haveSameText(present, fleet))
                .isPresent();
    }

    private static boolean haveSameText(ApprovedFleet one, ApprovedFleet other) {
        Iterator<String> ofOther = BaselineWriter.parts(other).iterator();
        return BaselineWriter.parts(one).allMatch(part -> ofOther.hasNext() && part.equals(ofOther.next()))
                && !ofOther.hasNext();
    }

    boolean isAt(Path other) {
        return path.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }
}
