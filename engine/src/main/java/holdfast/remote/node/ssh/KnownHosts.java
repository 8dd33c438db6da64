package holdfast.remote.node.ssh;

import holdfast.remote.node.ssh.config.SshPatterns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A known_hosts file. Reading only indexes the lines by host field; a line is parsed when its host is looked up, so
 * large files are cheap.
 */
final class KnownHosts {

    private static final long SIZE_LIMIT = 64 << 20;

    private final Path file;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, List<Raw>> exact = new HashMap<>();
    private final HashedHosts<Raw> hashed = new HashedHosts<>();
    private final List<Raw> patterns = new ArrayList<>();
    private int lines;

    private KnownHosts(Path file) {
        this.file = file;
    }

    /** The marker at the start of a line. */
    enum Marker {
        PLAIN,
        AUTHORITY,
        REVOKED
    }

    /**
     * A line that applies to a host.
     *
     * @param blob the key in SSH wire format
     */
    record Entry(Marker marker, String type, byte[] blob, Path file, int line) {

        String place() {
            return "line %d (%s)".formatted(line, file);
        }
    }

    private record Raw(Marker marker, String hosts, String key, int line) {}

    /** Reads a file; a missing file is treated as empty. */
    static KnownHosts read(Path file) throws IOException {
        KnownHosts known = new KnownHosts(file);
        try {
            if (Files.size(file) > SIZE_LIMIT) {
                throw new IOException("the file is larger than 64 MiB");
            }
            // Decode byte by byte, so that non-ASCII lines can be skipped safely.
            known.index(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            return known;
        }
        return known;
    }

    /** Parses text that is not from a local file; {@code place} is its origin. */
    static KnownHosts of(String text, Path place) {
        KnownHosts known = new KnownHosts(place);
        known.index(text);
        return known;
    }

    private void index(String text) {
        int start = 0;
        while (start < text.length()) {
            int end = text.indexOf('\n', start);
            if (end < 0) {
                end = text.length();
            }
            index(text.substring(start, end), ++lines);
            start = end + 1;
        }
    }

    Path file() {
        return file;
    }

    /** Returns the lines that apply to a name, in file order. */
    List<Entry> find(String name) {
        List<Raw> found = new ArrayList<>(hashed.find(name));
        lock.lock();
        try {
            found.addAll(exact.getOrDefault(name.toLowerCase(Locale.ROOT), List.of()));
            for (Raw raw : patterns) {
                if (SshPatterns.matchesHost(name, raw.hosts)) {
                    found.add(raw);
                }
            }
        } finally {
            lock.unlock();
        }
        return found.stream()
                .sorted((a, b) -> Integer.compare(a.line, b.line))
                .flatMap(raw -> decode(raw).stream())
                .toList();
    }

    /** Appends a line as {@code ssh} does, creating the file and its directory if necessary. */
    void add(String name, String type, byte[] blob, boolean hash) throws IOException {
        String host = hash ? HashedHosts.hash(name) : name;
        String line = host + " " + type + " " + Base64.getEncoder().encodeToString(blob);
        lock.lock();
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null && !Files.isDirectory(directory)) {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            if (!Files.exists(file)) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            boolean open = false;
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                long size = channel.size();
                if (size > 0) {
                    ByteBuffer last = ByteBuffer.allocate(1);
                    channel.read(last, size - 1);
                    open = last.get(0) != '\n';
                }
            }
            // Append in a single write, so that another program's line is neither interleaved nor overwritten.
            Files.write(
                    file,
                    ((open ? "\n" : "") + line + "\n").getBytes(StandardCharsets.ISO_8859_1),
                    StandardOpenOption.APPEND,
                    StandardOpenOption.SYNC);
            index(line, ++lines);
        } finally {
            lock.unlock();
        }
    }

    private void index(String text, int number) {
        String line = text.strip();
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        Marker marker = Marker.PLAIN;
        if (line.startsWith("@")) {
            int end = blank(line, 0);
            marker = switch (line.substring(0, end)) {
                case "@cert-authority" -> Marker.AUTHORITY;
                case "@revoked" -> Marker.REVOKED;
                default -> null;
            };
            if (marker == null) {
                return;
            }
            line = line.substring(end).strip();
        }
        int end = blank(line, 0);
        if (end == line.length()) {
            return;
        }
        String hosts = line.substring(0, end);
        Raw raw = new Raw(marker, hosts, line.substring(end), number);
        if (hosts.startsWith("|")) {
            hashed.add(hosts, raw);
            return;
        }
        String[] names = hosts.split(",", -1);
        for (String name : names) {
            if (SshPatterns.isPattern(name)) {
                patterns.add(raw);
                return;
            }
        }
        for (String name : names) {
            List<Raw> same = exact.computeIfAbsent(name.toLowerCase(Locale.ROOT), key -> new ArrayList<>(2));
            // A line may list a host twice. Check only the last entry: a full search would be quadratic on a malicious
            // file.
            if (same.isEmpty() || !same.get(same.size() - 1).equals(raw)) {
                same.add(raw);
            }
        }
    }

    private List<Entry> decode(Raw raw) {
        String[] words = raw.key.strip().split("[ \t]+", 3);
        if (words.length < 2) {
            return List.of();
        }
        try {
            byte[] blob = Base64.getDecoder().decode(words[1]);
            // The blob repeats the type; if the two differ, the line is invalid.
            return Blobs.typeOf(blob).equals(words[0])
                    ? List.of(new Entry(raw.marker, words[0], blob, file, raw.line))
                    : List.of();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private static int blank(String line, int from) {
        int at = from;
        while (at < line.length() && line.charAt(at) != ' ' && line.charAt(at) != '\t') {
            at++;
        }
        return at;
    }
}
