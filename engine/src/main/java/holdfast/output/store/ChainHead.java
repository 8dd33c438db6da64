package holdfast.output.store;

import holdfast.base.text.AtomicFile;
import holdfast.base.text.Digests;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records this controller's last history entry outside the database, because a hash chain cannot reveal that it was
 * truncated. There is one file per database. It is replaced atomically, so concurrent writers cannot corrupt it: either
 * digest is in the chain.
 */
final class ChainHead {

    private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) ([0-9]{1,18}) .*\n");

    private final StoreAddress address;
    private final Path file;
    private final Path state;

    /**
     * Locates the file for a database.
     *
     * @param state holdfast's state directory
     */
    ChainHead(StoreAddress address, Path state) {
        this.address = address;
        this.state = state;
        this.file = state.resolve("history-heads")
                .resolve(Digests.sha256(address.text()).substring(0, 16));
    }

    /** Returns the recorded digest; empty if this controller has never written to the database. */
    Optional<String> digest() throws StoreException {
        try {
            Matcher line = LINE.matcher(Files.readString(file));
            if (!line.matches()) {
                throw new StoreException(
                        "%s, which records the last entry written to the history database %s, has been modified; remove the file to continue without it",
                        file, address.text());
            }
            return Optional.of(line.group(1));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StoreException(e, "cannot read %s: %s; check the file's permissions", file, e);
        }
    }

    /** Whether only this user writes to the database, so that any entry after the recorded one indicates tampering. */
    boolean isExclusive() {
        return address instanceof StoreAddress.File named
                && file.getParent() != null
                && named.path().getParent() != null
                && named.path().getParent().equals(state.toAbsolutePath().normalize());
    }

    /** Records the digest of an entry, unless a concurrent run has already recorded a later one. */
    void record(long seq, String digest) throws StoreException {
        Path directory = Objects.requireNonNull(file.getParent(), "parent directory");
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.isSymbolicLink(directory)) {
                throw new StoreException("%s is a symbolic link; replace it with a directory", directory);
            }
            try (FileChannel channel = FileChannel.open(
                            file.resolveSibling(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock held = lock(channel)) {
                if (held.isValid() && seq > recordedSequence()) {
                    replace(seq, digest);
                }
            }
        } catch (IOException e) {
            throw new StoreException(
                    e,
                    "the history database %s was updated, but its integrity record %s could not be written: %s; check the directory's permissions",
                    address.text(),
                    file,
                    e);
        }
    }

    /** Acquires the lock, also waiting for other threads: file locks only block other processes. */
    private static FileLock lock(FileChannel channel) throws IOException {
        while (true) {
            try {
                return channel.lock();
            } catch (OverlappingFileLockException e) {
                Thread.onSpinWait();
            }
        }
    }

    private long recordedSequence() throws IOException {
        try {
            Matcher line = LINE.matcher(Files.readString(file));
            return line.matches() ? Long.parseLong(line.group(2)) : 0;
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private void replace(long seq, String digest) throws IOException {
        AtomicFile.replace(
                file, temporary -> Files.writeString(temporary, "%s %d %s\n".formatted(digest, seq, address.text())));
    }
}
