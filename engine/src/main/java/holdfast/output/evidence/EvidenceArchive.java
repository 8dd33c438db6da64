package holdfast.output.evidence;

import holdfast.audit.framework.Framework;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.remote.probe.ScriptFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files of an evidence archive. Their names are fixed, so no text from a node or user becomes a path. */
public final class EvidenceArchive {

    /** The namespace of the SSH signature, which keeps it from being valid for another purpose. */
    public static final String NAMESPACE = "holdfast-evidence";

    public static final String MANIFEST = "MANIFEST";

    private final Map<String, byte[]> files = new LinkedHashMap<>();
    private final Instant at;
    private final String manifest;

    public EvidenceArchive(Evidence evidence, Export export) {
        this.at = export.at();
        // The versions for other Debian releases are left out, unless no version applies.
        Predicate<Framework> applies = one -> one.debian().isEmpty() || evidence.fleet.releases.contains(one.debian());
        List<Framework> shown = export.frameworks().stream()
                .filter(applies.or(one -> export.frameworks().stream()
                        .filter(applies)
                        .noneMatch(other -> other.family().equals(one.family()))))
                .toList();
        CheckTables checks = new CheckTables(evidence, shown);
        add("index.html", new EvidencePage(evidence, export, checks).render());
        add("README.txt", ScriptFile.beside(EvidenceArchive.class, "README.txt"));
        new FleetTables(evidence).all().forEach(table -> add(table.file(), table.csv()));
        checks.all().forEach(table -> add(table.file(), table.csv()));
        evidence.policies.forEachFile(this::add);
        // sha256sum ignores lines that start with #.
        StringBuilder text = new StringBuilder();
        Stream.of(
                        "format: holdfast.evidence/1",
                        "period: " + evidence.period,
                        "series: " + evidence.selection.fleet(),
                        "exported: %s by %s".formatted(at.truncatedTo(ChronoUnit.SECONDS), export.by()),
                        "history head: " + export.history().head().orElse("none"),
                        "history verification: " + (export.history().intact() ? "intact" : "FAILED"))
                .forEach(
                        line -> text.append("# ").append(Clean.line(line, 1000)).append('\n'));
        files.forEach((name, content) ->
                text.append(Digests.sha256(content)).append("  ").append(name).append('\n'));
        manifest = text.toString();
        add(MANIFEST, manifest);
    }

    private void add(String name, String text) {
        files.put(name, text.getBytes(StandardCharsets.UTF_8));
    }

    public String manifest() {
        return manifest;
    }

    public void addSignature(String signature) {
        add(MANIFEST + ".sig", signature);
    }

    public void write(OutputStream out) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTime(at.toEpochMilli());
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }
}
