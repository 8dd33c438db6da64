package holdfast.output.evidence;

import holdfast.audit.framework.Framework;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.ScriptFile;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files of an evidence archive. Their names are fixed, so no text from a node or user becomes a path. */
public final class EvidenceArchive {

    /** The namespace of the SSH signature, which keeps it from being valid for another purpose. */
    public static final String NAMESPACE = "holdfast-evidence";

    public static final String MANIFEST = "MANIFEST";

    private final Evidence evidence;
    private final Export export;
    private final ZipOutputStream zip;

    /** The digest of each file that has been written, by name. */
    private final Map<String, String> digests = new LinkedHashMap<>();

    public interface Signer {
        /** Returns the signature. */
        String sign(String manifest) throws IOException;
    }

    private interface Content {
        void write(Writer out) throws IOException;
    }

    private EvidenceArchive(Evidence evidence, Export export, ZipOutputStream zip) {
        this.evidence = evidence;
        this.export = export;
        this.zip = zip;
    }

    /**
     * Writes an archive. No file is held in memory, because those of a large fleet have hundreds of megabytes.
     */
    public static void write(Evidence evidence, Export export, Optional<Signer> signer, OutputStream out)
            throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            EvidenceArchive archive = new EvidenceArchive(evidence, export, zip);
            archive.addContent();
            String manifest = archive.manifest();
            archive.add(MANIFEST, manifest);
            if (signer.isPresent()) {
                archive.add(MANIFEST + ".sig", signer.get().sign(manifest));
            }
        }
    }

    private void addContent() throws IOException {
        CheckTables checks = new CheckTables(evidence, frameworks());
        add("index.html", new EvidencePage(evidence, export, checks)::write);
        add("README.txt", ScriptFile.beside(EvidenceArchive.class, "README.txt"));
        for (Table table : new FleetTables(evidence).all()) {
            add(table.file(), table.asFile()::write);
        }
        for (TableFile table : checks.all()) {
            add(table.file(), table::write);
        }
        for (Map.Entry<String, String> policy : evidence.policies.files().entrySet()) {
            add(policy.getKey(), policy.getValue());
        }
    }

    /** The versions for other Debian releases are left out, unless no version applies. */
    private List<Framework> frameworks() {
        Predicate<Framework> applies = one -> one.debian().isEmpty() || evidence.fleet.releases.contains(one.debian());
        return export.frameworks().stream()
                .filter(applies.or(one -> export.frameworks().stream()
                        .filter(applies)
                        .noneMatch(other -> other.family().equals(one.family()))))
                .toList();
    }

    private String manifest() {
        // sha256sum ignores lines that start with #.
        StringBuilder text = new StringBuilder();
        Stream.of(
                        "format: holdfast.evidence/1",
                        "period: " + evidence.period,
                        "series: " + evidence.selection.fleet(),
                        "exported: %s by %s".formatted(export.at().truncatedTo(ChronoUnit.SECONDS), export.by()),
                        "history head: " + export.history().head().orElse("none"),
                        "history verification: " + (export.history().intact() ? "intact" : "FAILED"))
                .forEach(line -> text.append("# ")
                        .append(Clean.line(line, TextSize.MESSAGE))
                        .append('\n'));
        digests.forEach(
                (name, digest) -> text.append(digest).append("  ").append(name).append('\n'));
        return text.toString();
    }

    private void add(String name, String text) throws IOException {
        add(name, out -> out.write(text));
    }

    private void add(String name, Content content) throws IOException {
        ZipEntry entry = new ZipEntry(name);
        entry.setTime(export.at().toEpochMilli());
        zip.putNextEntry(entry);
        MessageDigest digest = Digests.newSha256();
        // Closing the writer would close the archive.
        Writer out =
                new BufferedWriter(new OutputStreamWriter(new DigestOutputStream(zip, digest), StandardCharsets.UTF_8));
        content.write(out);
        out.flush();
        digests.put(name, HexFormat.of().formatHex(digest.digest()));
    }
}
