package holdfast.output.backup;

import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.output.store.SqliteImage;
import holdfast.output.store.StoreException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;

/**
 * Reads an entire configuration backup and verifies it against the manifest that the node wrote. The backup contains
 * secrets, so nothing is written to disk.
 */
public final class ConfigBackupReader {

    /** The maximum size of a file that is parsed in memory. pmxcfs allows 128 MiB (pve-cluster, src/pmxcfs/memdb.h). */
    private static final int MAX_PARSED_SIZE = 160 << 20;

    /** File names are arbitrary bytes. Mapping each byte to one character keeps them distinct. */
    static final Charset NAMES = StandardCharsets.ISO_8859_1;

    private static final Set<String> PARSED_FILES = Set.of("config.db", "pve/user.cfg", "pve/storage.cfg");

    private static final int MAX_ENTRIES = 200_000;

    private static final Pattern GUEST = Pattern.compile("nodes/[^/]+/(?:qemu-server|lxc)/\\d+\\.conf");

    private ConfigBackupReader() {}

    /**
     * Reads and verifies a backup.
     *
     * @param file the decrypted backup; it is read to the end and closed
     * @throws InvalidBackupException if it is not a configuration backup
     */
    public static ConfigBackupSummary read(InputStream file) throws InvalidBackupException {
        Map<String, String> digests = new LinkedHashMap<>();
        Map<String, byte[]> wanted = new HashMap<>();
        List<String> faults = new ArrayList<>();
        Manifest manifest = null;
        try (InputStream unpacked = GzipCompressorInputStream.builder()
                        .setInputStream(file)
                        .setDecompressConcatenated(true)
                        .get();
                TarArchiveInputStream tar = new TarArchiveInputStream(unpacked, NAMES.name())) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                String name = entry.getName();
                if (digests.size() > MAX_ENTRIES
                        || (PARSED_FILES.contains(name) && entry.getSize() > MAX_PARSED_SIZE)) {
                    throw new InvalidBackupException(
                            "the archive is too large to be a configuration backup (at %s)".formatted(name));
                }
                if (manifest == null) {
                    if (!name.equals(Manifest.NAME) || !entry.isFile() || entry.getSize() > MAX_PARSED_SIZE) {
                        throw new InvalidBackupException("the first file in the archive is not a holdfast manifest");
                    }
                    manifest = Manifest.parse(new String(tar.readAllBytes(), NAMES));
                } else if (entry.isLink()) {
                    // A hard link to an earlier file.
                    digests.put(name, digests.getOrDefault(entry.getLinkName(), ""));
                } else if (PARSED_FILES.contains(name)) {
                    byte[] content = new byte[(int) entry.getSize()];
                    if (tar.readNBytes(content, 0, content.length) < content.length) {
                        throw new EOFException(name + " is truncated");
                    }
                    digests.put(name, Digests.sha256(content));
                    wanted.put(name, content);
                } else if (entry.isFile()) {
                    digests.put(name, Digests.sha256(tar));
                }
            }
            // The gzip checksum follows the last block.
            unpacked.transferTo(OutputStream.nullOutputStream());
        } catch (IOException | IllegalArgumentException e) {
            if (manifest == null) {
                throw new InvalidBackupException("not a valid tar.gz archive: " + reason(e));
            }
            faults.add("the archive is truncated or corrupt after %s: %s"
                    .formatted(Plural.count(digests.size(), "file"), reason(e)));
        }
        if (manifest == null) {
            throw new InvalidBackupException("the archive is empty");
        }
        compare(manifest, digests, faults);
        Set<String> inDatabase = database(wanted.get("config.db"), digests, faults);
        return copy(manifest, digests, wanted, inDatabase, faults);
    }

    private static String reason(Exception problem) {
        return problem instanceof EOFException || problem.getMessage() == null
                ? "unexpected end of file"
                : problem.getMessage();
    }

    private static void compare(Manifest manifest, Map<String, String> digests, List<String> faults) {
        List<String> missing = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        manifest.digests().forEach((name, digest) -> {
            String found = digests.get(name);
            if (found == null) {
                missing.add(name);
            } else if (!found.equals(digest)) {
                changed.add(name);
            }
        });
        List<String> added = digests.keySet().stream()
                .filter(name -> !manifest.digests().containsKey(name))
                .toList();
        fault("is missing", "are missing", missing, faults);
        fault("was modified after the backup", "were modified after the backup", changed, faults);
        fault("was added after the backup", "were added after the backup", added, faults);
        for (String needed : List.of("config.db", "host/etc/hosts")) {
            if (!manifest.digests().containsKey(needed)) {
                faults.add("the backup does not contain %s".formatted(needed));
            }
        }
    }

    private static void fault(String one, String several, List<String> names, List<String> faults) {
        if (!names.isEmpty()) {
            String first = new String(names.getFirst().getBytes(NAMES), StandardCharsets.UTF_8);
            faults.add(
                    names.size() == 1
                            ? first + " " + one
                            : "%d files %s, including %s".formatted(names.size(), several, first));
        }
    }

    /** Returns the paths, relative to {@code /etc/pve}, of the files in the cluster database. */
    private static Set<String> database(
            byte @org.jspecify.annotations.Nullable [] file, Map<String, String> digests, List<String> faults) {
        Set<String> paths = new TreeSet<>();
        if (file == null) {
            return paths;
        }
        try (SqliteImage image = SqliteImage.open(file)) {
            List<String> damage = image.integrityErrors();
            if (!damage.isEmpty()) {
                faults.add("config.db is corrupt: " + damage.getFirst());
                return paths;
            }
            Map<String, String> files = ClusterDatabase.files(image);
            List<String> other = files.entrySet().stream()
                    .filter(entry -> !entry.getValue().equals(digests.get("pve/" + entry.getKey())))
                    .map(Map.Entry::getKey)
                    .toList();
            fault(
                    "differs between config.db and the archive",
                    "differ between config.db and the archive",
                    other,
                    faults);
            List<String> unknown = digests.keySet().stream()
                    .filter(name -> name.startsWith("pve/") && !files.containsKey(name.substring(4)))
                    .toList();
            fault("is not in config.db", "are not in config.db", unknown, faults);
            if (files.isEmpty()) {
                faults.add("config.db contains no files");
            }
            paths.addAll(files.keySet());
        } catch (StoreException e) {
            faults.add("cannot open config.db: " + e.why());
        }
        return paths;
    }

    private static ConfigBackupSummary copy(
            Manifest manifest,
            Map<String, String> digests,
            Map<String, byte[]> wanted,
            Set<String> inDatabase,
            List<String> faults) {
        Set<String> members = inDatabase.stream()
                .filter(path -> path.startsWith("nodes/"))
                .map(path -> path.split("/")[1])
                .collect(Collectors.toCollection(TreeSet::new));
        if (manifest.made().isEmpty()) {
            faults.add("the manifest has no creation time");
        }
        return new ConfigBackupSummary(
                manifest.fact("node").orElse("?"),
                manifest.fact("cluster"),
                manifest.made().orElse(Instant.EPOCH),
                manifest.fact("proxmox"),
                (int) digests.keySet().stream()
                        .filter(name -> name.startsWith("pve/"))
                        .count(),
                (int) digests.keySet().stream()
                        .filter(name -> name.startsWith("host/"))
                        .count(),
                List.copyOf(members),
                lines(wanted.get("pve/user.cfg"), "user:"),
                lines(wanted.get("pve/user.cfg"), "token:"),
                (int) inDatabase.stream()
                        .filter(path -> GUEST.matcher(path).matches())
                        .count(),
                sections(wanted.get("pve/storage.cfg")),
                faults);
    }

    private static int lines(byte @org.jspecify.annotations.Nullable [] file, String start) {
        return (int) text(file).lines().filter(line -> line.startsWith(start)).count();
    }

    private static int sections(byte @org.jspecify.annotations.Nullable [] file) {
        return (int) text(file)
                .lines()
                .filter(line -> line.matches("[a-z][a-z0-9]*:\\s*\\S+\\s*"))
                .count();
    }

    private static String text(byte @org.jspecify.annotations.Nullable [] file) {
        return Optional.ofNullable(file)
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .orElse("");
    }
}
