package holdfast.cli.token;

import holdfast.base.text.Reasons;
import holdfast.operation.token.SecretSearch;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Searches files and directory trees for secrets, including the gzip and zip files in which CI systems store logs. */
final class LeakFiles {

    /** The compression formats that are recognized but not unpacked, by their first bytes. */
    private static final Map<String, String> UNSUPPORTED =
            Map.of("28b52ffd", "zstd", "fd377a58", "xz", "425a68", "bzip2");

    private final Function<String, SecretSearch.Listener> listeners;
    private final BiConsumer<String, String> unreadable;
    private long searched;

    /**
     * Creates a search.
     *
     * @param listeners returns the listener for a file's name
     * @param unreadable receives the name of each file that could not be read completely, and the reason
     */
    LeakFiles(Function<String, SecretSearch.Listener> listeners, BiConsumer<String, String> unreadable) {
        this.listeners = listeners;
        this.unreadable = unreadable;
    }

    /** The number of files that were read completely. */
    long searched() {
        return searched;
    }

    /** The path itself may be a link or a pipe. Links, pipes and devices below it are skipped. */
    void search(Path path) throws InterruptedException {
        search(path, /* named= */ true);
    }

    private void search(Path path, boolean named) throws InterruptedException {
        try {
            BasicFileAttributes kind = named
                    ? Files.readAttributes(path, BasicFileAttributes.class)
                    : Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (kind.isDirectory()) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                    for (Path child : children) {
                        search(child, /* named= */ false);
                    }
                }
            } else if (named || kind.isRegularFile()) {
                try (InputStream in = kind.isRegularFile()
                        ? Files.newInputStream(path)
                        // A channel's stream seeks, which a pipe does not support.
                        : new java.io.FileInputStream(path.toFile())) {
                    read(path.toString(), new PushbackInputStream(in, 4));
                }
                searched++;
            }
        } catch (IOException | DirectoryIteratorException e) {
            unreadable.accept(path.toString(), Reasons.of(e));
        }
    }

    private void read(String name, PushbackInputStream in) throws IOException, InterruptedException {
        byte[] start = in.readNBytes(4);
        in.unread(start);
        String magic = HexFormat.of().formatHex(start);
        if (magic.startsWith("1f8b08")) {
            try (InputStream unpacked = new GZIPInputStream(in, 16 * 1024)) {
                SecretSearch.search(unpacked, listeners.apply(name));
            }
        } else if (magic.equals("504b0304")) {
            try (ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
                for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                    SecretSearch.search(zip, listeners.apply(name + ":" + entry.getName()));
                }
            } catch (IllegalArgumentException e) {
                throw new IOException("the zip file has an invalid entry name", e);
            }
        } else {
            SecretSearch.search(in, listeners.apply(name));
            for (Map.Entry<String, String> format : UNSUPPORTED.entrySet()) {
                if (magic.startsWith(format.getKey())) {
                    throw new IOException("it is compressed with %s; decompress it first".formatted(format.getValue()));
                }
            }
        }
    }
}
